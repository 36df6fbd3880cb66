//! How a server is started: what command lines, compose services and pods have in common.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use super::paths;
use crate::settings::{self, Argument};
use crate::{Container, Form, MemoryLimit, Mount, Place, Setting, Value};

/// The files that the variants of the official image read when they get no arguments.
const IMAGE_FILES: [&str; 2] = ["/etc/nats/nats-server.conf", "/nats-server.conf"];

#[derive(Default)]
pub(super) struct Launch {
    pub(super) label: SmolStr,
    pub(super) place: Place,
    pub(super) form: Form,
    pub(super) arguments: Vec<Argument>,
    /// The variables whose values are known.
    pub(super) environment: BTreeMap<String, String>,
    pub(super) bindings: Vec<Binding>,
    pub(super) working_directory: String,
    pub(super) container: Option<Container>,
    /// What identifies the volume of a mount, by its path, if other containers may mount it too.
    pub(super) volumes: BTreeMap<SmolStr, String>,
    /// Whether a sentence only mentions it, so that it counts only together with its file.
    pub(super) is_mention: bool,
}

/// A file or folder of the input, and where a container sees it.
pub(super) struct Binding {
    source: String,
    target: String,
}

impl Launch {
    pub(super) fn bind(&mut self, source: &str, target: &str) {
        self.bindings
            .push(Binding { source: paths::normal(source), target: paths::normal(target) });
    }

    /// The path in the input of a path in the container.
    pub(super) fn outside(&self, path: &str) -> Option<String> {
        let path = paths::normal(path);
        let matches =
            self.bindings.iter().filter_map(|it| Some((it, paths::below(&path, &it.target)?)));
        let (binding, rest) = matches.min_by_key(|(_, rest)| rest.len())?;
        Some(paths::normal(&format!("{}/{rest}", binding.source)))
    }

    /// The path in the container of a path in the input.
    pub(super) fn inside(&self, path: &str) -> Option<String> {
        let matches =
            self.bindings.iter().filter_map(|it| Some((it, paths::below(path, &it.source)?)));
        let (binding, rest) = matches.min_by_key(|(_, rest)| rest.len())?;
        Some(format!("{}/{rest}", binding.target))
    }

    /// Where the input should have its configuration file.
    pub(super) fn config_path(&self) -> Option<String> {
        if self.arguments.is_empty() {
            return IMAGE_FILES.iter().find_map(|path| self.outside(path));
        }
        let path = settings::config_path(&self.arguments)?.text?;
        if self.container.is_none() {
            Some(paths::beside(&self.place.file, &path))
        } else if path.starts_with('/') {
            self.outside(&path)
        } else {
            self.outside(&format!("{}/{path}", self.working_directory))
        }
    }

    pub(super) fn container(&mut self) -> &mut Container {
        self.container.get_or_insert_default()
    }

    pub(super) fn set_variable(&mut self, name: &str, value: Option<String>, place: &Place) {
        if name == "GOMEMLIMIT"
            && let Some(container) = &mut self.container
        {
            container.go_memory_limit =
                value.as_deref().map_or(Some(MemoryLimit::Unknown), |it| go_limit(it, place));
        }
        match value {
            Some(value) => self.environment.insert(name.to_owned(), value),
            None => self.environment.remove(name),
        };
    }

    pub(super) fn add_mount(
        &mut self,
        path: &str,
        place: &Place,
        is_persistent: bool,
        claim_bytes: Option<i64>,
    ) {
        let mount = Mount {
            path: path.into(),
            place: place.clone(),
            is_persistent,
            shared_volume: None,
            claim_bytes,
        };
        self.container().mounts.push(mount);
    }

    /// Adds a volume of Docker that is written `SOURCE:TARGET:OPTIONS`.
    pub(super) fn add_short_volume(&mut self, text: &str, place: &Place) {
        let (source, rest) =
            text.rfind(":/").map_or(("", text), |at| (&text[..at], &text[at + 1..]));
        let (target, options) = rest.split_once(':').unwrap_or((rest, ""));
        self.add_volume(source, target, options.split(',').any(|it| it == "ro"), place);
    }

    pub(super) fn add_volume(
        &mut self,
        source: &str,
        target: &str,
        is_read_only: bool,
        place: &Place,
    ) {
        let source = ["${PWD}", "$PWD", "$(pwd)"]
            .iter()
            .fold(source.to_owned(), |path, it| path.replace(it, "."));
        let path = paths::beside(&self.place.file, &source);
        if source.contains(['.', '/', '\\']) {
            self.bind(&path, target);
        }
        if is_read_only
            || paths::is_conf(target)
            || paths::has_extension(target, &["pem", "crt", "key", "creds", "jwt", "json"])
        {
            return;
        }
        if !target.starts_with('/') || target.contains('$') {
            // A volume at an unknown path may hold any directory.
            return self.add_mount("/", place, true, None);
        }
        self.add_mount(target, place, true, None);
        // Two command lines or two compose files may be for different hosts.
        if self.form == Form::Compose && !source.is_empty() && !source.contains(['$', '{']) {
            self.volumes.insert(target.into(), format!("{}:{path}", self.place.file));
        }
    }
}

/// The name of an image without its registry, and its tag.
fn name_and_tag(image: &str) -> (&str, &str) {
    let name = paths::file_name(image.split('@').next().unwrap_or(image));
    let name = name
        .split_once(":-")
        .filter(|(variable, _)| !variable.contains(':'))
        .map_or(name, |(_, default)| default);
    name.split_once(':').unwrap_or((name, ""))
}

/// Bitnami's image writes its own configuration from variables, which is not imitated.
pub(super) fn is_server_image(image: &str) -> bool {
    matches!(name_and_tag(image).0, "nats" | "nats-server") && !image.contains("bitnami")
}

pub(super) fn release(image: &str) -> Option<SmolStr> {
    let number = name_and_tag(image).1.trim_start_matches('v').split('-').next()?;
    // An image that somebody built may have a version of its own, such as 1.0.
    let is_release = number.starts_with("2.")
        && matches!(number.split('.').count(), 2 | 3)
        && number.split('.').all(|it| it.parse::<u16>().is_ok());
    (is_release && !image.contains('$')).then(|| number.into())
}

pub(super) fn setting(name: &str, value: Value, place: &Place) -> Setting {
    Setting {
        name: name.into(),
        key: name.into(),
        written: name.into(),
        value,
        place: place.clone(),
        ..Setting::default()
    }
}

/// A size of Kubernetes, in which `1G` is 10⁹ and `1Gi` is 2³⁰.
pub(super) fn quantity(text: &str) -> Option<i64> {
    match text.strip_suffix('i') {
        Some(text) => scaled(text, 1024),
        None => scaled(&text.replace('k', "K"), 1000),
    }
}

/// A memory limit of Docker, whose units are all binary. Zero means that there is none.
pub(super) fn docker_memory(name: &str, text: &str, place: &Place) -> Option<Setting> {
    let bytes = scaled(text.to_ascii_uppercase().trim_end_matches(['B', 'I']), 1024);
    (bytes != Some(0)).then(|| setting(name, bytes.map_or(Value::Unknown, Value::Bytes), place))
}

fn scaled(text: &str, base: i128) -> Option<i64> {
    let mut units = "KMGTP".chars().zip(1..);
    let (number, power) = units
        .find_map(|(unit, power)| Some((text.strip_suffix(unit)?, power)))
        .unwrap_or((text, 0));
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits: u64 = format!("{whole}{fraction}").parse().ok()?;
    let divisor = 10_i128.checked_pow(fraction.len().try_into().ok()?)?;
    (i128::from(digits) * base.pow(power) / divisor).try_into().ok()
}

fn go_limit(text: &str, place: &Place) -> Option<MemoryLimit> {
    if matches!(text, "" | "off") {
        return None;
    }
    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit());
    if unit == text {
        return Some(MemoryLimit::Unknown);
    }
    let is_valid = matches!(unit, "" | "B" | "KiB" | "MiB" | "GiB" | "TiB");
    Some(match quantity(text.trim_end_matches('B')) {
        Some(bytes) if is_valid => MemoryLimit::Bytes(bytes, place.clone()),
        _ => MemoryLimit::Malformed(place.clone()),
    })
}
