//! Makes objects of their decoded fields.

use std::sync::Arc;

use jiff::Timestamp;
use serde_json::Value;
use smol_str::{SmolStr, ToSmolStr as _};

use super::objects::{
    Condition, Container, Controller, Event, EventKind, Kind, Meta, Node, Objects, Pod, Run,
};

impl Objects {
    /// Adds an object. One without a `uid` is a manifest, which shows nothing that ran.
    pub(super) fn add(&mut self, object: &Value) {
        if text(&object["metadata"]["uid"]).is_empty() {
            return;
        }
        self.count += 1;
        let Some(kind) = object["kind"].as_str().map_or_else(|| kind_by_shape(object), Kind::named)
        else {
            return;
        };
        let meta = meta(object);
        self.kinds.insert(kind);
        self.newest = self.newest.max(meta.newest);
        match kind {
            Kind::Pod => self.pods.push(pod(meta, object)),
            Kind::Event => self.events.extend(event(meta, object)),
            Kind::Node => {
                let status = &object["status"];
                self.nodes.push(Node {
                    meta,
                    architecture: word(&status["nodeInfo"]["architecture"]),
                    conditions: conditions(status),
                });
            }
            _ => self.controllers.push(controller(meta, kind, object)),
        }
    }
}

/// The items of a typed list have no kind, and that of the list may come after them.
fn kind_by_shape(object: &Value) -> Option<Kind> {
    let spec = &object["spec"];
    let is_scaled = spec["template"].is_object() && spec["replicas"].is_number();
    let signs = [
        (spec["containers"].is_array(), Kind::Pod),
        (object["involvedObject"].is_object() || object["regarding"].is_object(), Kind::Event),
        (object["status"]["nodeInfo"].is_object(), Kind::Node),
        (is_scaled && spec["updateStrategy"].is_object(), Kind::StatefulSet),
        (is_scaled && spec["strategy"].is_object(), Kind::Deployment),
        (is_scaled, Kind::ReplicaSet),
    ];
    signs.into_iter().find_map(|(is, kind)| is.then_some(kind))
}

/// YAML reads a name or a quantity of digits as a number.
fn text(value: &Value) -> SmolStr {
    match value {
        Value::String(text) => text.into(),
        Value::Number(number) => number.to_smolstr(),
        _ => SmolStr::default(),
    }
}

/// A reason is kept only if it is one word, because some controllers write a message there.
fn word(value: &Value) -> SmolStr {
    let is_word =
        |text: &&str| text.len() <= 64 && text.bytes().all(|byte| byte.is_ascii_alphanumeric());
    value.as_str().filter(is_word).unwrap_or_default().into()
}

/// Runtimes write the start of 1970 for a container that never started.
fn time(value: &Value) -> Option<Timestamp> {
    value.as_str()?.parse().ok().filter(|time| *time > Timestamp::UNIX_EPOCH)
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// A deletion time lies in the future while the grace period lasts.
fn newest(value: &Value) -> Option<Timestamp> {
    match value {
        Value::Array(entries) => entries.iter().filter_map(newest).max(),
        Value::Object(fields) => fields
            .iter()
            .filter(|(name, _)| *name != "deletionTimestamp")
            .filter_map(|(_, it)| newest(it))
            .max(),
        Value::String(text) if text.ends_with('Z') => time(value),
        _ => None,
    }
}

fn meta(object: &Value) -> Meta {
    let meta = &object["metadata"];
    let (labels, owners) = (&meta["labels"], list(&meta["ownerReferences"]));
    let owner = owners.iter().find(|owner| owner["controller"] == true).or(owners.first());
    Meta {
        namespace: text(&meta["namespace"]),
        name: text(&meta["name"]),
        uid: text(&meta["uid"]),
        created: time(&meta["creationTimestamp"]),
        deleted: time(&meta["deletionTimestamp"]),
        owner: owner.map(|owner| (word(&owner["kind"]), text(&owner["name"]))),
        apps: [text(&labels["app"]), text(&labels["app.kubernetes.io/name"])],
        component: text(&labels["app.kubernetes.io/component"]),
        revision: text(&labels["controller-revision-hash"]).max(text(&labels["pod-template-hash"])),
        newest: newest(object),
        file: Arc::default(),
    }
}

fn conditions(status: &Value) -> Vec<Condition> {
    let condition = |it: &Value| Condition {
        name: word(&it["type"]),
        is_true: it["status"] == "True" || it["status"] == true,
        reason: word(&it["reason"]),
        since: time(&it["lastTransitionTime"]),
    };
    // The others only repeat what the containers say, and a dump has many pods.
    let is_read = |it: &Condition| {
        ["Ready", "PodScheduled", "DisruptionTarget", "Progressing"].contains(&it.name.as_str())
    };
    list(&status["conditions"]).iter().map(condition).filter(is_read).collect()
}

fn pod(meta: Meta, object: &Value) -> Pod {
    let (spec, status) = (&object["spec"], &object["status"]);
    let of = |specs: &str, statuses: &'static str, is_init| {
        let own = move |spec: &Value| {
            list(&status[statuses]).iter().find(|it| it["name"] == spec["name"])
        };
        list(&spec[specs])
            .iter()
            .map(move |spec| container(spec, own(spec).unwrap_or(&Value::Null), is_init))
    };
    let ips = list(&status["podIPs"]).iter().map(|it| &it["ip"]).chain([&status["podIP"]]);
    let mut ips: Vec<SmolStr> = ips.map(text).filter(|ip| !ip.is_empty()).collect();
    ips.sort();
    ips.dedup();
    Pod {
        meta,
        node: text(&spec["nodeName"]),
        host_network: spec["hostNetwork"] == true,
        phase: word(&status["phase"]),
        reason: word(&status["reason"]),
        resource: text(&status["message"]),
        start: time(&status["startTime"]),
        ips,
        printed: serde_json::from_value(object["printed"].clone()).unwrap_or_default(),
        conditions: conditions(status),
        containers: of("containers", "containerStatuses", false)
            .chain(of("initContainers", "initContainerStatuses", true))
            .collect(),
    }
}

fn container(spec: &Value, status: &Value, is_init: bool) -> Container {
    let run = |field: &'static str| {
        let ended = status[field].get("terminated");
        let run = ended.or(status[field].get("running"))?;
        let exit_code = ended.map(|run| run["exitCode"].as_i64().unwrap_or(-1));
        Some(Run {
            field,
            started: time(&run["startedAt"]),
            finished: time(&run["finishedAt"]),
            reason: word(&run["reason"]),
            exit_code,
        })
    };
    // The status has the limit in effect, which differs from the spec during a resize.
    let limits = [status, spec].map(|it| text(&it["resources"]["limits"]["memory"]));
    Container {
        name: text(&spec["name"]),
        image: text(&spec["image"]),
        image_id: text(&status["imageID"]),
        limit: limits.into_iter().find(|limit| !limit.is_empty()).unwrap_or_default(),
        is_init,
        is_ready: status["ready"] == true,
        restarts: status["restartCount"].as_u64().unwrap_or(0),
        waiting: word(&status["state"]["waiting"]["reason"]),
        runs: ["lastState", "state"].into_iter().filter_map(run).collect(),
    }
}

fn controller(meta: Meta, kind: Kind, object: &Value) -> Controller {
    let spec = &object["spec"];
    let is_observed = object["status"]["observedGeneration"].as_u64()
        >= object["metadata"]["generation"].as_u64();
    let status = if is_observed { &object["status"] } else { &Value::Null };
    let images = list(&spec["template"]["spec"]["containers"]).iter();
    Controller {
        meta,
        kind,
        replicas: spec["replicas"].as_u64(),
        is_paused: spec["paused"] == true,
        is_on_delete: spec["updateStrategy"]["type"] == "OnDelete",
        partition: spec["updateStrategy"]["rollingUpdate"]["partition"].as_u64().unwrap_or(0),
        images: images.map(|it| (text(&it["name"]), text(&it["image"]))).collect(),
        current_revision: text(&status["currentRevision"]),
        update_revision: text(&status["updateRevision"]),
        conditions: conditions(status),
    }
}

fn event(meta: Meta, object: &Value) -> Option<Event> {
    let either = |core: &str, newer: &str| object.get(core).unwrap_or(&object[newer]);
    let (about, reason, found) = (
        either("involvedObject", "regarding"),
        word(&object["reason"]),
        text(either("message", "note")),
    );
    if about["kind"] != "Pod" {
        return None;
    }
    // An eviction by the kubelet is a `Warning`. Karpenter reports its drains as `Normal`.
    let is_drain = reason == "Evicted" && object["type"] == "Normal";
    let times = [
        either("firstTimestamp", "deprecatedFirstTimestamp"),
        either("lastTimestamp", "deprecatedLastTimestamp"),
        &object["eventTime"],
        &object["series"]["lastObservedTime"],
    ];
    let mut times: Vec<Timestamp> = times.into_iter().filter_map(time).collect();
    times.extend(meta.created.filter(|_| times.is_empty()));
    times.sort();
    times.dedup();
    let container =
        about["fieldPath"].as_str().and_then(|path| path.split_once('{')?.1.strip_suffix('}'));
    let event = Event {
        meta,
        pod: text(&about["name"]),
        pod_uid: text(&about["uid"]),
        container: container.unwrap_or_default().into(),
        reason: if is_drain { Event::DRAINED.into() } else { reason },
        word: found,
        node: text(&either("source", "deprecatedSource")["host"]),
        times,
    };
    // The conditions of a pod say the same as these, and a dump has many of them.
    let is_redundant = matches!(event.kind()?, EventKind::NotScheduled | EventKind::Unhealthy)
        && !event.pod_uid.is_empty();
    (!is_redundant).then_some(event)
}
