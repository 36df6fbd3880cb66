//! The services of a compose file that run nats-server.

use super::command::{self, Word};
use super::files::{File, Files};
use super::launch::{self, Launch};
use super::paths;
use super::yaml::Yaml;
use crate::Form;
use crate::settings::Argument;

/// A ticket often shows a service without the key `services` above it.
fn services(root: &Yaml) -> &Yaml {
    root.get("services").unwrap_or(root)
}

pub(super) fn has_server(root: &Yaml) -> bool {
    let is_service = |it: &Yaml| root.has("services") || it.has("command") || it.has("volumes");
    services(root).fields().any(|(_, it)| is_service(it) && arguments(it).is_some())
}

pub(super) fn launches(root: &Yaml, files: &mut Files<'_>) -> Vec<Launch> {
    for section in ["configs", "secrets"] {
        for (name, content) in
            root.map(section).filter_map(|(name, it)| Some((name, it.get("content")?)))
        {
            let text = interpolate(content.scalar().unwrap_or_default());
            files.add(File::embedded(inline_path(root, name), content, &text, Form::Compose));
        }
    }
    services(root).fields().filter_map(|(name, service)| launch_of(name, service, root)).collect()
}

fn inline_path(root: &Yaml, name: &str) -> String {
    paths::normal(&format!("{}/{name}", root.place))
}

/// Replaces `$$` by `$`, and each variable by a placeholder: its value is in the environment of whoever runs compose.
fn interpolate(text: &str) -> String {
    let (mut result, mut rest) = (String::new(), text);
    while let Some((before, after)) = rest.split_once('$') {
        result.push_str(before);
        if after.starts_with('{') {
            result.push_str("{{}}");
            rest = after.split_once('}').map_or("", |(_, rest)| rest);
        } else if after.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_') {
            result.push_str("{{}}");
            rest = after.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '_');
        } else {
            result.push('$');
            rest = after.strip_prefix('$').unwrap_or(after);
        }
    }
    result + rest
}

fn known(text: &str) -> Option<String> {
    Some(interpolate(text)).filter(|it| !it.contains("{{") && it != "...")
}

fn arguments(service: &Yaml) -> Option<Vec<Argument>> {
    let mut words = Vec::new();
    for value in ["entrypoint", "command"].iter().filter_map(|key| service.get(key)) {
        if let Some(line) = value.scalar() {
            words.extend(command::words(line, &value.place)?);
        }
        words.extend(value.items().iter().map(Word::of));
    }
    command::in_container(&words, service.text("image").unwrap_or_default(), &known)
}

fn launch_of(name: &str, service: &Yaml, root: &Yaml) -> Option<Launch> {
    let mut launch = Launch {
        label: name.into(),
        place: service.place.clone(),
        form: Form::Compose,
        arguments: arguments(service)?,
        working_directory: service.text("working_dir").unwrap_or_default().to_owned(),
        ..Launch::default()
    };
    let container = launch.container();
    let aliases = service.map("networks").flat_map(|(_, it)| it.list("aliases"));
    let hosts =
        ["container_name", "hostname"].iter().filter_map(|key| service.get(key)).chain(aliases);
    container.hosts.push(name.into());
    container.hosts.extend(hosts.filter_map(|it| known(it.scalar()?)).map(Into::into));
    container.hosts.dedup();
    container.release =
        service.text("image").filter(|it| launch::is_server_image(it)).and_then(launch::release);
    if service.text("deploy.mode") != Some("global") {
        container.replicas =
            service.text("deploy.replicas").or(service.text("scale")).unwrap_or("1").parse().ok();
    }
    container.memory_limit = ["deploy.resources.limits.memory", "mem_limit"]
        .iter()
        .find_map(|key| launch::docker_memory(key, service.text(key)?, &service.get(key)?.place));
    if service.has("env_file") {
        launch.set_variable("GOMEMLIMIT", None, &service.place);
    }
    for (name, value) in service.map("environment") {
        launch.set_variable(name, value.scalar().and_then(known), &value.place);
    }
    for item in service.list("environment") {
        let text = item.scalar().unwrap_or_default();
        let (name, value) =
            text.split_once('=').map_or((text, None), |(name, value)| (name, known(value)));
        launch.set_variable(name, value, &item.place);
    }
    add_volumes(&mut launch, service);
    add_configs(&mut launch, service, root);
    Some(launch)
}

fn add_volumes(launch: &mut Launch, service: &Yaml) {
    for volume in service.list("volumes") {
        let target = volume.text("target").unwrap_or_default();
        if let Some(text) = volume.scalar() {
            launch.add_short_volume(text, &volume.place);
        } else if volume.text("type") == Some("tmpfs") {
            launch.add_mount(target, &volume.place, false, None);
        } else {
            let is_read_only = volume.switch("read_only") == Some(true);
            launch.add_volume(
                volume.text("source").unwrap_or_default(),
                target,
                is_read_only,
                &volume.place,
            );
            if let (Some(folder), Some(identity)) =
                (volume.text("volume.subpath"), launch.volumes.get_mut(target))
            {
                identity.extend(["/", folder]);
            }
        }
    }
    for item in service.list("tmpfs").iter().chain(service.get("tmpfs")) {
        if let Some(path) = item.scalar().and_then(|it| it.split(':').next()) {
            launch.add_mount(path, &item.place, false, None);
        }
    }
    // The volumes of another service may hold any directory.
    if let Some(other) = service.get("extends").or(service.get("volumes_from")) {
        launch.add_mount("/", &other.place, true, None);
    }
    // Services of different profiles are alternatives, which take turns on a volume.
    for identity in launch.volumes.values_mut() {
        identity.extend(
            service.list("profiles").iter().filter_map(Yaml::scalar).flat_map(|it| [":", it]),
        );
    }
    // In a swarm, each node has its own volume of a name.
    if service.has("deploy.placement") || service.has("deploy.mode") {
        launch.volumes.clear();
    }
}

fn add_configs(launch: &mut Launch, service: &Yaml, root: &Yaml) {
    for (section, folder) in [("configs", ""), ("secrets", "/run/secrets")] {
        for item in service.list(section) {
            let Some(name) = item.scalar().or(item.text("source")) else { continue };
            let file = root.get(section).and_then(|all| all.field(name)?.text("file"));
            let source = file
                .map_or_else(|| inline_path(root, name), |it| paths::beside(&root.place.file, it));
            let target = item.text("target").unwrap_or(name);
            let folder = if target.starts_with('/') { "" } else { folder };
            launch.bind(&source, &format!("{folder}/{target}"));
        }
    }
}
