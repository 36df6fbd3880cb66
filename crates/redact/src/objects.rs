//! Writes the decoded fields of Kubernetes objects as lists that `kubectl` could have printed.

use nats_hindsight_model::platform::{
    Condition, Container, Controller, Event, Kind, Meta, Node, Platform, Pod, message_with,
};
use nats_hindsight_model::rows::Holds;
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::naming::Naming;

/// The names by which the container of a server is known.
const SERVER: [&str; 2] = ["nats", "nats-server"];

impl Naming<'_> {
    /// One list for each kind that the input has. A redacted copy passes all workloads, because they decide which joins
    /// are ambiguous.
    pub(crate) fn objects(
        &self,
        platform: &Platform,
        out: &mut dyn std::io::Write,
    ) -> std::io::Result<()> {
        let (workloads, events, nodes) = platform.all();
        for kind in &platform.kinds {
            let controllers =
                workloads.iter().flat_map(|it| it.object.iter().chain(&it.replica_sets));
            // Nothing else may tell how new the objects are, because most events are not kept.
            let newest = json!({"kind": "Event", "metadata": {"uid": "0", "creationTimestamp": platform.newest}});
            let items: Box<dyn Iterator<Item = Value>> = match kind {
                Kind::Pod => {
                    Box::new(workloads.iter().flat_map(|it| &it.pods).map(|it| self.pod(it)))
                }
                Kind::Event => Box::new(events.iter().map(|it| self.pod_event(it)).chain([newest])),
                Kind::Node => Box::new(nodes.iter().map(|it| self.node(it))),
                _ => Box::new(
                    controllers.filter(|it| it.kind == *kind).map(|it| self.controller(it)),
                ),
            };
            write!(
                out,
                "{{\n  \"apiVersion\":\"v1\",\"kind\":\"{}List\",\"metadata\":{{}},\"items\":[",
                kind.name()
            )?;
            for (at, item) in items.enumerate() {
                write!(out, "{}\n    {item}", if at > 0 { "," } else { "" })?;
            }
            writeln!(out, "]\n}}")?;
        }
        Ok(())
    }

    fn fixed(&self, word: &str) -> SmolStr {
        self.text(Holds::Message, word)
    }

    fn object(&self, kind: Kind, meta: &Meta) -> Value {
        let owner = meta
            .owner
            .iter()
            .map(|(kind, name)| json!({"kind": self.fixed(kind), "name": self.name(name)}));
        let labels = json!({
            "app": self.name(&meta.apps[0]),
            "app.kubernetes.io/name": self.name(&meta.apps[1]),
            "app.kubernetes.io/component": self.container_name(&meta.component),
            "controller-revision-hash": self.name(&meta.revision),
        });
        let metadata = json!({
            "namespace": self.name(&meta.namespace),
            "name": self.name(&meta.name),
            "uid": self.name(&meta.uid),
            "creationTimestamp": meta.created,
            "deletionTimestamp": meta.deleted,
            "ownerReferences": owner.collect::<Value>(),
            "labels": labels,
        });
        json!({"kind": kind.name(), "metadata": metadata, "eventTime": meta.newest.filter(|_| kind != Kind::Event)})
    }

    fn container_name(&self, name: &str) -> String {
        match name.strip_suffix("-proxy") {
            _ if SERVER.contains(&name) => name.to_owned(),
            Some(mesh) => self.name(mesh) + "-proxy",
            None => self.name(name),
        }
    }

    /// `registry/repository:tag@digest`. Runtimes differ in whether they write a scheme and the default registry.
    fn image(&self, image: &str) -> String {
        let image = image.rsplit("://").next().unwrap_or_default();
        if image.starts_with("sha256:") {
            return self.name(image);
        }
        let (image, digest) =
            image.split_once('@').map_or((image, None), |(image, digest)| (image, Some(digest)));
        let (image, tag) = image
            .rsplit_once(':')
            .filter(|(_, tag)| !tag.contains('/'))
            .map_or((image, None), |(image, tag)| (image, Some(tag)));
        let part = |part: &str| {
            let stays = SERVER.contains(&part) || ["docker.io", "library"].contains(&part);
            if stays { part.into() } else { self.text(Holds::Address, part) }
        };
        let tag = tag.map(|tag| format!(":{}", self.text(Holds::Version, tag))).unwrap_or_default();
        let digest = digest.map(|digest| format!("@{}", self.name(digest))).unwrap_or_default();
        image.split('/').map(part).collect::<Vec<_>>().join("/") + &tag + &digest
    }

    fn conditions(&self, conditions: &[Condition]) -> Value {
        let condition = |it: &Condition| {
            let status = if it.is_true { "True" } else { "False" };
            json!({"type": self.fixed(&it.name), "status": status, "reason": self.fixed(&it.reason), "lastTransitionTime": it.since})
        };
        conditions.iter().map(condition).collect()
    }

    fn container(&self, container: &Container) -> (Value, Value) {
        let name = self.container_name(&container.name);
        let limits = json!({"limits": {"memory": self.quantity(&container.limit)}});
        let mut status = json!({
            "name": name,
            "imageID": self.image(&container.image_id),
            "ready": container.is_ready,
            "restartCount": container.restarts,
            "state": {"waiting": {"reason": self.fixed(&container.waiting)}},
        });
        for run in &container.runs {
            let state = if run.exit_code.is_some() { "terminated" } else { "running" };
            status[run.field] = json!({state: {
                "reason": self.fixed(&run.reason), "exitCode": run.exit_code, "startedAt": run.started, "finishedAt": run.finished,
            }});
        }
        (json!({"name": name, "image": self.image(&container.image), "resources": limits}), status)
    }

    fn quantity(&self, text: &str) -> String {
        if nats_hindsight_model::platform::bytes_of(text).is_some() {
            text.to_owned()
        } else {
            self.name(text)
        }
    }

    fn pod(&self, pod: &Pod) -> Value {
        let of = |is_init| -> (Vec<Value>, Vec<Value>) {
            pod.containers
                .iter()
                .filter(|it| it.is_init == is_init)
                .map(|it| self.container(it))
                .unzip()
        };
        let ((containers, statuses), (first, first_statuses)) = (of(false), of(true));
        let mut object = self.object(Kind::Pod, &pod.meta);
        if let Some(printed) = pod.printed {
            object["printed"] = json!(printed);
        }
        object["spec"] = json!({
            "nodeName": self.name(&pod.node), "hostNetwork": pod.host_network, "containers": containers, "initContainers": first,
        });
        object["status"] = json!({
            "phase": self.fixed(&pod.phase),
            "reason": self.fixed(&pod.reason),
            "message": message_with(&pod.resource),
            "startTime": pod.start,
            "podIPs": pod.ips.iter().map(|ip| json!({"ip": self.text(Holds::Address, ip)})).collect::<Value>(),
            "conditions": self.conditions(&pod.conditions),
            "containerStatuses": statuses,
            "initContainerStatuses": first_statuses,
        });
        object
    }

    fn controller(&self, it: &Controller) -> Value {
        let container = |(name, image): &(SmolStr, SmolStr)| json!({"name": self.container_name(name), "image": self.image(image)});
        let strategy = if it.is_on_delete { "OnDelete" } else { "RollingUpdate" };
        let mut object = self.object(it.kind, &it.meta);
        object["spec"] = json!({
            "replicas": it.replicas,
            "paused": it.is_paused,
            "updateStrategy": {"type": strategy, "rollingUpdate": {"partition": it.partition}},
            "template": {"spec": {"containers": it.images.iter().map(container).collect::<Value>()}},
        });
        object["status"] = json!({
            "currentRevision": self.name(&it.current_revision),
            "updateRevision": self.name(&it.update_revision),
            "conditions": self.conditions(&it.conditions),
        });
        object
    }

    fn pod_event(&self, event: &Event) -> Value {
        let mut object = self.object(Kind::Event, &event.meta);
        let path = format!("spec.containers{{{}}}", self.container_name(&event.container));
        object["involvedObject"] = json!({"kind": "Pod", "name": self.name(&event.pod), "uid": self.name(&event.pod_uid), "fieldPath": path});
        object["reason"] = json!(self.fixed(&event.reason));
        object["message"] = json!(message_with(&event.word));
        object["source"] = json!({"host": self.name(&event.node)});
        object["firstTimestamp"] = json!(event.times.first());
        object["eventTime"] = json!(event.times.get(1));
        object["lastTimestamp"] = json!(event.times.last());
        object
    }

    fn node(&self, node: &Node) -> Value {
        let mut object = self.object(Kind::Node, &node.meta);
        object["status"] = json!({"nodeInfo": {"architecture": self.fixed(&node.architecture)}, "conditions": self.conditions(&node.conditions)});
        object
    }
}
