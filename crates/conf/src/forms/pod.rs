//! The container of nats-server in a pod or in the template of a workload.

use super::command::{self, Word};
use super::kubernetes::{self, Index};
use super::launch::{self, Launch};
use super::yaml::Yaml;
use crate::{Form, Setting, Value};

/// Most bytes of a variable or an argument with its references expanded.
const MAX_EXPANDED: usize = 16 << 10;

pub(super) fn launch<'a>(workload: &'a Yaml, label: &str, index: &Index<'a>) -> Option<Launch> {
    let spec = workload.get("spec.template.spec").or(workload.get("spec"))?;
    let server = spec
        .list("containers")
        .iter()
        .find(|it| command::in_container(&words(it), image(it), &|_| None).is_some())?;
    let mut launch = Launch {
        label: label.into(),
        place: workload.place.clone(),
        form: Form::Kubernetes,
        working_directory: server.text("workingDir").unwrap_or_default().to_owned(),
        ..Launch::default()
    };
    let container = launch.container();
    container.hosts = [label]
        .into_iter()
        .chain(workload.text("spec.serviceName"))
        .chain(spec.text("subdomain"))
        .map(Into::into)
        .collect();
    container.hosts.dedup();
    if launch::is_server_image(image(server)) {
        container.release = launch::release(image(server));
    }
    container.memory_limit = memory_limit(server);
    container.grace_period = Some(grace_period(spec, "30"));
    let mut stop = server.list("lifecycle.preStop.exec.command").iter().filter_map(Yaml::scalar);
    container.stops_in_lame_duck_mode = stop.any(|it| it.contains("ldm") || it.contains("USR2"));
    add_environment(&mut launch, server, workload, index);
    launch.arguments =
        command::in_container(&words(server), image(server), &|it| expand(it, &launch))?;
    for mount in server.list("volumeMounts") {
        let volume = spec.list("volumes").iter().find(|it| it.text("name") == mount.text("name"));
        add_mount(&mut launch, mount, volume, workload, index);
    }
    Some(launch)
}

fn image(container: &Yaml) -> &str {
    container.text("image").unwrap_or_default()
}

fn words(container: &Yaml) -> Vec<Word> {
    container.list("command").iter().chain(container.list("args")).map(Word::of).collect()
}

pub(super) fn memory_limit(container: &Yaml) -> Option<Setting> {
    let key = "resources.limits.memory";
    let limit = container.get(key)?;
    Some(launch::setting(
        key,
        launch::quantity(limit.scalar()?).map_or(Value::Unknown, Value::Bytes),
        &limit.place,
    ))
}

pub(super) fn grace_period(spec: &Yaml, default: &str) -> Setting {
    let key = "terminationGracePeriodSeconds";
    let seconds = spec.text(key).unwrap_or(default).parse::<u32>();
    let value =
        seconds.map_or(Value::Unknown, |it| Value::Nanoseconds(i64::from(it) * 1_000_000_000));
    launch::setting(key, value, &spec.get(key).unwrap_or(spec).place)
}

/// Expands `$(NAME)`. The result is unknown if a variable is, such as the name of the pod.
pub(super) fn expand(text: &str, launch: &Launch) -> Option<String> {
    let (mut result, mut rest) = (String::new(), text);
    while let Some((before, after)) = rest.split_once("$(") {
        let name;
        (name, rest) = after.split_once(')')?;
        result.extend([before, launch.environment.get(name)?]);
        if result.len() > MAX_EXPANDED {
            return None;
        }
    }
    (!text.contains("{{") && !text.contains("${")).then(|| result + rest)
}

fn add_environment<'a>(launch: &mut Launch, server: &'a Yaml, workload: &Yaml, index: &Index<'a>) {
    let data = |name: Option<&'a str>| index.find("ConfigMap", name?, workload)?.get("data");
    for source in server.list("envFrom") {
        let Some(data) = data(source.text("configMapRef.name")) else {
            launch.set_variable("GOMEMLIMIT", None, &source.place);
            continue;
        };
        for (name, value) in data.fields() {
            let name = format!("{}{name}", source.text("prefix").unwrap_or_default());
            launch.set_variable(&name, value.scalar().map(str::to_owned), &value.place);
        }
    }
    for variable in server.list("env") {
        let referred = || {
            let reference = variable.get("valueFrom.configMapKeyRef")?;
            data(reference.text("name"))?.field(reference.text("key")?)
        };
        let value = variable.get("value").or_else(referred).unwrap_or(variable);
        let text = value.scalar().and_then(|it| expand(it, launch));
        launch.set_variable(variable.text("name").unwrap_or_default(), text, &value.place);
    }
}

fn add_mount<'a>(
    launch: &mut Launch,
    mount: &Yaml,
    volume: Option<&'a Yaml>,
    workload: &Yaml,
    index: &Index<'a>,
) {
    let Some(path) = mount.text("mountPath") else { return };
    let size = |claim: &Yaml| launch::quantity(claim.text("spec.resources.requests.storage")?);
    let template = workload
        .list("spec.volumeClaimTemplates")
        .iter()
        .find(|it| it.text("metadata.name") == mount.text("name"));
    let (None, Some(volume)) = (template, volume) else {
        return launch.add_mount(path, &mount.place, true, template.and_then(size));
    };
    if ["configMap", "secret", "projected", "downwardAPI"].iter().any(|it| volume.has(it)) {
        for source in volume.list("projected.sources").iter().chain([volume]) {
            for (key, kind) in [("configMap", "ConfigMap"), ("secret", "Secret")] {
                if let Some(reference) = source.get(key)
                    && let Some(name) = reference.text("name").or(reference.text("secretName"))
                    && let Some(object) = index.find(kind, name, workload)
                {
                    bind(launch, mount, reference, object);
                }
            }
        }
        return;
    }
    let claim = volume.text("persistentVolumeClaim.claimName");
    let is_persistent =
        volume.fields().any(|(key, _)| !matches!(key.as_str(), "name" | "emptyDir" | "ephemeral"));
    let bytes = claim.and_then(|name| size(index.find("PersistentVolumeClaim", name, workload)?));
    launch.add_mount(path, &mount.place, is_persistent, bytes);
    let is_replica = workload.has("spec.containers") && workload.has("metadata.ownerReferences");
    if let Some(claim) = claim
        && !is_replica
        && !mount.has("subPathExpr")
    {
        let folder = super::paths::beside(&workload.place.file, "");
        let namespace = workload.text("metadata.namespace").unwrap_or_default();
        let identity =
            format!("{folder}:{namespace}/{claim}/{}", mount.text("subPath").unwrap_or_default());
        launch.volumes.insert(path.into(), identity);
    }
}

/// Makes the entries of an object the files of a mount.
fn bind(launch: &mut Launch, mount: &Yaml, reference: &Yaml, object: &Yaml) {
    let (target, items) = (mount.text("mountPath").unwrap_or_default(), reference.list("items"));
    let names: Vec<(&str, &str)> = if items.is_empty() {
        kubernetes::data(object)
            .into_iter()
            .flat_map(Yaml::fields)
            .map(|(key, _)| (key.as_str(), key.as_str()))
            .collect()
    } else {
        items.iter().filter_map(|it| it.text("key").zip(it.text("path"))).collect()
    };
    for (key, name) in names {
        if let Some(rest) = super::paths::below(name, mount.text("subPath").unwrap_or_default()) {
            launch.bind(&kubernetes::path_of(object, key), &format!("{target}/{rest}"));
        }
    }
}
