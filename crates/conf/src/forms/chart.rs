//! The configuration and the container that the official Helm chart, 1.0 or later, makes of its values.

use std::collections::BTreeSet;

use super::command::{self, Word};
use super::launch::{self, Launch};
use super::yaml::{Shape, Style, Yaml};
use super::{chart_keys, pod};
use crate::syntax::{self, Data, Entry, Node, Parsed, Surroundings, Text};
use crate::{Form, Hole, HoleKind};

/// The listeners besides that for clients, with their default ports.
const LISTENERS: [(&str, &str); 5] = [
    ("cluster", "6222"),
    ("leafnodes", "7422"),
    ("gateway", "7222"),
    ("websocket", "8080"),
    ("mqtt", "1883"),
];

/// Most routes that are written out for the replicas.
const MAX_ROUTES: u32 = 100;

/// A value that depends on the name of the release or of the pod, or on a patch.
const UNKNOWN: &str = "{{}}";

fn enabled<'a>(parent: &'a Yaml, path: &str) -> Option<&'a Yaml> {
    parent.get(path).filter(|it| it.has("enabled") && it.switch("enabled") != Some(false))
}

/// A default has the line of the block that it belongs to.
fn value_or(block: &Yaml, path: &str, default: &str) -> Yaml {
    let given = block.get(path).filter(|it| it.scalar() != Some("")).unwrap_or(block);
    given.with_text(given.scalar().unwrap_or(default), Style::Plain)
}

fn set_text(block: &mut Yaml, key: &str, text: &str) {
    block.set(key, block.with_text(text, Style::Plain));
}

fn workload_name(values: &Yaml) -> Option<&str> {
    values.text("statefulSet.name").or(values.text("fullnameOverride")).filter(|it| !it.is_empty())
}

fn service_name(values: &Yaml) -> Option<String> {
    let default = || values.text("fullnameOverride").map(|it| format!("{it}-headless"));
    values.text("headlessService.name").map(str::to_owned).or_else(default)
}

fn replicas(values: &Yaml) -> Option<u32> {
    let of_cluster =
        enabled(values, "config.cluster").map_or("1", |it| it.text("replicas").unwrap_or("3"));
    values.text("statefulSet.merge.spec.replicas").unwrap_or(of_cluster).parse().ok()
}

pub(super) fn launch(values: &Yaml) -> Launch {
    let label = workload_name(values).unwrap_or_default().into();
    let mut launch =
        Launch { label, place: values.place.clone(), form: Form::HelmValues, ..Launch::default() };
    let container = launch.container();
    container.hosts = workload_name(values)
        .into_iter()
        .chain(service_name(values).as_deref())
        .map(Into::into)
        .collect();
    container.replicas = replicas(values);
    let tagged = format!("nats:{}", values.text("container.image.tag").unwrap_or_default());
    container.release =
        launch::release(values.text("container.image.fullImageName").unwrap_or(&tagged));
    container.memory_limit =
        ["container.merge", "container"].iter().find_map(|it| pod::memory_limit(values.get(it)?));
    // Earlier charts leave it at 30 seconds. The longer default cannot cause a false alarm.
    container.grace_period = Some(pod::grace_period(
        values.get("podTemplate.merge.spec").unwrap_or(&values.emptied()),
        "60",
    ));
    container.stops_in_lame_duck_mode = !values.has("container.merge.lifecycle.preStop");
    for (name, value) in values.map("container.env") {
        let text = value.scalar().or(value.text("value")).and_then(|it| pod::expand(it, &launch));
        launch.set_variable(name, text, &value.place);
    }
    let words: Vec<Word> = values.list("container.merge.args").iter().map(Word::of).collect();
    launch.arguments =
        command::in_container(&words, "nats", &|it| pod::expand(it, &launch)).unwrap_or_default();
    if let Some(block) = enabled(values, "config.jetstream")
        && has_claim(block)
    {
        let size = value_or(block, "fileStore.pvc.size", "10Gi");
        let merged = block.text("fileStore.pvc.merge.spec.resources.requests.storage");
        let bytes = merged.or(size.scalar()).and_then(launch::quantity);
        launch.add_mount(block.text("fileStore.dir").unwrap_or("/data"), &size.place, true, bytes);
    }
    for mount in values.list("container.merge.volumeMounts") {
        launch.add_mount(mount.text("mountPath").unwrap_or("/"), &mount.place, true, None);
    }
    if workload_patches(values).next().is_some() {
        launch.container = None;
    }
    launch
}

fn workload_patches(values: &Yaml) -> impl Iterator<Item = &Yaml> {
    ["container.patch", "podTemplate.patch", "statefulSet.patch", "configMap.patch"]
        .iter()
        .filter_map(|it| values.list(it).first())
}

fn has_claim(jetstream: &Yaml) -> bool {
    ["fileStore.enabled", "fileStore.pvc.enabled"]
        .iter()
        .all(|it| jetstream.switch(it) != Some(false))
}

pub(super) fn render(values: &Yaml, around: &dyn Surroundings) -> Parsed {
    let mut chart = Chart { values, around, holes: Vec::new(), variables: BTreeSet::new() };
    for patch in workload_patches(values).chain(values.get("configMap.merge.data")) {
        chart.add_hole(HoleKind::Patch, patch);
    }
    let root = chart.root(values.get("config").unwrap_or(&values.emptied()));
    let entries = chart.entries(&root);
    Parsed { entries, holes: chart.holes, flaws: chart_keys::ignored(values), ..Parsed::default() }
}

struct Chart<'a> {
    values: &'a Yaml,
    around: &'a dyn Surroundings,
    holes: Vec<Hole>,
    /// The names in `<< $NAME >>`.
    variables: BTreeSet<String>,
}

impl Chart<'_> {
    fn add_hole(&mut self, kind: HoleKind, at: &Yaml) {
        self.holes.push(Hole { kind, place: at.place.clone() });
    }

    fn root(&mut self, config: &Yaml) -> Yaml {
        let mut root = config.emptied();
        set_text(&mut root, "server_name", UNKNOWN);
        set_text(&mut root, "lame_duck_grace_period", "10s");
        set_text(&mut root, "lame_duck_duration", "30s");
        root.set("port", value_or(config, "nats.port", "4222"));
        if let Some(tls) = enabled(config, "nats.tls") {
            root.set("tls", self.tls(tls));
        }
        if config.switch("monitor.enabled") != Some(false) {
            let key =
                if enabled(config, "monitor.tls").is_some() { "https_port" } else { "http_port" };
            root.set(key, value_or(config, "monitor.port", "8222"));
        }
        if let Some(given) = enabled(config, "profiling") {
            root.set("prof_port", value_or(given, "port", "65432"));
        }
        for (name, port) in LISTENERS {
            if let Some(given) = enabled(config, name) {
                root.set(name, self.listener(name, port, given));
            }
        }
        if let Some(given) = enabled(config, "jetstream") {
            root.set("jetstream", self.merged(jetstream(given), given));
        }
        if let Some(given) = enabled(config, "resolver") {
            let mut block = given.emptied();
            block.set("dir", value_or(given, "dir", "/data/resolver"));
            root.set("resolver", self.merged(block, given));
        }
        self.merged(root, config)
    }

    /// Applies `merge`, and makes unknown what `patch` touches.
    fn merged(&mut self, mut block: Yaml, given: &Yaml) -> Yaml {
        if let Some(merge) = given.get("merge") {
            block.merge(merge);
        }
        for patch in given.list("patch") {
            self.add_hole(HoleKind::Patch, patch);
            if let Some(key) = patch.text("path").and_then(|it| it.split('/').nth(1)) {
                block.set(key, patch.with_text(UNKNOWN, Style::Plain));
            }
        }
        block
    }

    fn tls(&mut self, given: &Yaml) -> Yaml {
        let mut block = given.emptied();
        if given.has("secretName") {
            block.set("cert_file", value_or(given, "cert", "tls.crt"));
            block.set("key_file", value_or(given, "key", "tls.key"));
        }
        if let Some(authority) = enabled(self.values, "tlsCA") {
            block.set("ca_file", value_or(authority, "key", "ca.crt"));
        }
        self.merged(block, given)
    }

    fn listener(&mut self, name: &str, port: &str, given: &Yaml) -> Yaml {
        let mut block = given.emptied();
        block.set("port", value_or(given, "port", port));
        if let Some(tls) = enabled(given, "tls") {
            block.set("tls", self.tls(tls));
        } else if name == "websocket" {
            set_text(&mut block, "no_tls", "true");
        }
        if matches!(name, "cluster" | "gateway") {
            set_text(&mut block, "name", workload_name(self.values).unwrap_or(UNKNOWN));
        }
        if matches!(name, "cluster" | "leafnodes") {
            block.set("no_advertise", value_or(given, "noAdvertise", "true"));
        }
        if name == "cluster" {
            self.add_routes(&mut block, given);
        }
        self.merged(block, given)
    }

    fn add_routes(&self, block: &mut Yaml, given: &Yaml) {
        let mut login = String::new();
        if let (Some(user), Some(password)) =
            (given.text("routeURLs.user"), given.text("routeURLs.password"))
            && !user.is_empty()
            && !password.is_empty()
        {
            let mut authorization = given.get("routeURLs").unwrap_or(given).emptied();
            authorization.set("user", authorization.with_text(user, Style::Quoted));
            authorization.set("password", authorization.with_text(password, Style::Quoted));
            block.set("authorization", authorization);
            login = format!("{}:{}@", escaped(user), escaped(password));
        }
        let scheme = if block.has("tls") { "tls" } else { "nats" };
        let name = workload_name(self.values).unwrap_or(UNKNOWN);
        let service = service_name(self.values).unwrap_or_else(|| UNKNOWN.to_owned());
        let port = block.text("port").unwrap_or(UNKNOWN);
        let route = |at| {
            given.with_text(
                &format!("{scheme}://{login}{name}-{at}.{service}:{port}"),
                Style::Quoted,
            )
        };
        let routes = (0..replicas(self.values).unwrap_or(1).min(MAX_ROUTES)).map(route).collect();
        block.set("routes", Yaml { shape: Shape::List(routes), place: given.place.clone() });
    }

    fn entries(&mut self, block: &Yaml) -> Vec<Entry> {
        let mut entries = Vec::new();
        for (key, value) in block.fields() {
            if key.ends_with("$include") {
                self.add_hole(HoleKind::Include, value);
            } else if key.starts_with("$tplYaml") {
                self.add_hole(HoleKind::Patch, value);
            } else if !matches!(value.shape, Shape::Null) {
                let place = value.place.clone();
                entries.push(Entry {
                    key: key.as_str().into(),
                    place,
                    value: self.node(value),
                    is_used_as_variable: false,
                });
            }
        }
        for entry in &mut entries {
            entry.is_used_as_variable = self.variables.contains(&*entry.key);
        }
        entries
    }

    fn node(&mut self, value: &Yaml) -> Node {
        let data = match &value.shape {
            Shape::Map(_) if !value.has("$tplYaml") && !value.has("$tplYamlSpread") => {
                Data::Map(self.entries(value).into())
            }
            Shape::List(items) => Data::List(items.iter().map(|it| self.node(it)).collect()),
            Shape::Scalar(text, style) => self.scalar(value, text, *style),
            Shape::Map(_) | Shape::Null => Data::Unknown,
        };
        Node { data, place: value.place.clone() }
    }

    fn scalar(&mut self, value: &Yaml, text: &str, style: Style) -> Data {
        if text.contains("{{") || text.contains("${") || text == "..." {
            if !text.contains(UNKNOWN) {
                self.add_hole(HoleKind::Placeholder, value);
            }
            return Data::Unknown;
        }
        if let Some(raw) =
            text.strip_prefix("<< ").and_then(|it| it.strip_suffix(" >>")).map(str::trim)
        {
            self.variables.extend(raw.strip_prefix('$').map(str::to_owned));
            let text = Text {
                name: String::new(),
                file: value.place.file.clone(),
                first_line: value.place.line,
                content: raw.into(),
            };
            let (node, holes) = syntax::parse_value(&text, self.around);
            self.holes.extend(holes);
            return node.map_or(Data::Unknown, |it| it.data);
        }
        if style != Style::Plain {
            return Data::Text(text.into());
        }
        let integer = text.parse().ok().map(|value| Data::Integer { value, has_suffix: false });
        let float = text.parse().ok().filter(|it: &f64| it.is_finite()).map(Data::Float);
        integer
            .or(float)
            .or(value.as_switch().map(Data::Bool))
            .unwrap_or_else(|| Data::Text(text.into()))
    }
}

fn jetstream(given: &Yaml) -> Yaml {
    let size = |value: Yaml| {
        value.with_text(&format!("<< {} >>", value.scalar().unwrap_or(UNKNOWN)), Style::Quoted)
    };
    let mut block = given.emptied();
    match enabled(given, "memoryStore") {
        Some(store) => block.set("max_memory_store", size(value_or(store, "maxSize", "1Gi"))),
        None => set_text(&mut block, "max_memory_store", "0"),
    }
    if given.switch("fileStore.enabled") == Some(false) {
        set_text(&mut block, "max_file_store", "0");
        return block;
    }
    block.set("store_dir", value_or(given, "fileStore.dir", "/data"));
    if let Some(limit) = given.get("fileStore.maxSize").filter(|it| it.scalar() != Some("")) {
        block.set("max_file_store", size(limit.clone()));
    } else if has_claim(given) {
        block.set("max_file_store", size(value_or(given, "fileStore.pvc.size", "10Gi")));
    }
    block
}

fn escaped(text: &str) -> String {
    let escape = |byte: u8| {
        if byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte) {
            char::from(byte).to_string()
        } else {
            format!("%{byte:02X}")
        }
    };
    text.bytes().map(escape).collect()
}
