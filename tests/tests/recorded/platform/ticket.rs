//! The healthy recording and its objects, to be edited together.
//!
//! The servers started at 02:54:31, and the two epochs at 02:54:44 and 02:54:50.

use std::fs;

use jiff::SignedDuration;
use nats_hindsight_tests::recording::{Epoch, Recording};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{case, has};
use crate::logs::{finding, folder, listed, report, run};

pub(super) const BILLING: [&str; 2] = ["billing-7875ff6f8d-wk82c", "billing-7875ff6f8d-wrngl"];

/// A second of the minute of the recording.
pub(super) fn at(second: u32) -> String {
    format!("2026-12-26T02:54:{second:02}Z")
}

pub(super) fn ended(reason: &str, code: u32, [from, to]: [u32; 2]) -> Value {
    json!({"terminated": {"reason": reason, "exitCode": code, "startedAt": at(from), "finishedAt": at(to)}})
}

pub(super) fn running(since: u32) -> Value {
    json!({"running": {"startedAt": at(since)}})
}

pub(super) fn waiting(reason: &str) -> Value {
    json!({"waiting": {"reason": reason, "message": "PLANTED-message"}})
}

pub(super) struct Ticket {
    recording: Recording,
    pub(super) items: Vec<Value>,
}

impl Ticket {
    pub(super) fn healthy() -> Self {
        let list = fs::read(case("healthy").join("kubectl-get.json")).unwrap();
        let mut list: Value = serde_json::from_slice(&list).unwrap();
        let items = serde_json::from_value(list["items"].take()).unwrap();
        Self { recording: Recording::fixture("platform/healthy/recordings"), items }
    }

    /// Edits the second epoch.
    pub(super) fn then(edit: impl FnOnce(&mut Epoch)) -> Self {
        let Self { recording, items } = Self::healthy();
        Self { recording: recording.at(1, edit), items }
    }

    pub(super) fn always(edit: impl Fn(&mut Epoch)) -> Self {
        let Self { recording, items } = Self::healthy();
        Self { recording: recording.each(edit), items }
    }

    /// `nats-1` started again at 02:54:48.
    pub(super) fn restarted() -> Self {
        Self::then(|epoch| epoch.restart("nats-1", 1, SignedDuration::from_secs(2)))
    }

    pub(super) fn object(&mut self, kind: &str, name: &str) -> &mut Value {
        let is_it = |it: &&mut Value| {
            let meta = &it["metadata"];
            it["kind"] == kind && meta["name"] == name && meta["namespace"] != "staging"
        };
        self.items.iter_mut().find(is_it).unwrap()
    }

    pub(super) fn pod(&mut self, name: &str) -> &mut Value {
        self.object("Pod", name)
    }

    /// The status of the first container.
    pub(super) fn status(&mut self, pod: &str) -> &mut Value {
        &mut self.pod(pod)["status"]["containerStatuses"][0]
    }

    pub(super) fn runs(&mut self, pod: &str, last: Value, present: Value) {
        let status = self.status(pod);
        status["ready"] = present["running"].is_object().into();
        status["restartCount"] = u32::from(last.is_object()).into();
        (status["lastState"], status["state"]) = (last, present);
    }

    /// Replaces a pod by a new one of the same name.
    pub(super) fn recreate(&mut self, name: &str, second: u32) {
        self.runs(name, Value::Null, running(second));
        let pod = self.pod(name);
        pod["metadata"]["uid"] = format!("new-{name}").into();
        pod["metadata"]["creationTimestamp"] = at(second).into();
        pod["status"]["startTime"] = at(second).into();
    }

    pub(super) fn unschedulable(&mut self, name: &str) {
        self.recreate(name, 47);
        let condition =
            json!({"type": "PodScheduled", "status": "False", "reason": "Unschedulable"});
        self.pod(name)["status"] = json!({"phase": "Pending", "conditions": [condition]});
        self.pod(name)["spec"]["nodeName"] = Value::Null;
    }

    /// Gives a pod another revision and image.
    pub(super) fn revise(&mut self, name: &str, image: &str) {
        let pod = self.pod(name);
        pod["spec"]["containers"][0]["image"] = image.into();
        for label in ["controller-revision-hash", "pod-template-hash"] {
            if let Some(hash) = pod["metadata"]["labels"].get_mut(label) {
                *hash = "new".into();
            }
        }
        if pod["metadata"]["ownerReferences"][0]["kind"] == "ReplicaSet" {
            pod["metadata"]["ownerReferences"][0]["name"] = "billing-new".into();
            pod["metadata"]["ownerReferences"][0]["uid"] = "billing-new".into();
        }
    }

    pub(super) fn move_tag(&mut self, pod: &str) {
        let id = self.status(pod)["imageID"].as_str().unwrap().to_owned();
        let repository = id.split('@').next().unwrap();
        self.status(pod)["imageID"] =
            format!("docker-pullable://{repository}@sha256:{}", "ab".repeat(32)).into();
    }

    pub(super) fn remove(&mut self, pod: &str) {
        self.items.retain(|it| it["kind"] != "Pod" || it["metadata"]["name"] != pod);
    }

    /// Adds an event about a pod as it is now, at 02:54:46.
    pub(super) fn event(&mut self, pod: &str, reason: &str, message: &str) {
        let (about, node) =
            (self.pod(pod)["metadata"].clone(), self.pod(pod)["spec"]["nodeName"].clone());
        let name = format!("{pod}.{reason}");
        self.items.push(json!({
            "apiVersion": "v1", "kind": "Event", "reason": reason, "message": format!("{message} PLANTED-event"),
            "metadata": {"name": name, "uid": name, "namespace": about["namespace"], "creationTimestamp": at(46)},
            "involvedObject": {"kind": "Pod", "name": pod, "namespace": about["namespace"], "uid": about["uid"]},
            "source": {"host": node}, "count": 1, "firstTimestamp": at(46), "lastTimestamp": at(46),
        }));
    }

    pub(super) fn node(&mut self, name: &str, architecture: &str, is_ready: bool) {
        let ready = json!({
            "type": "Ready", "status": if is_ready { "True" } else { "Unknown" }, "lastTransitionTime": at(47),
            "reason": if is_ready { "KubeletReady" } else { "NodeStatusUnknown" },
        });
        self.items.push(json!({
            "apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "uid": name, "creationTimestamp": at(0)},
            "status": {"nodeInfo": {"architecture": architecture}, "conditions": [ready]},
        }));
    }

    pub(super) fn list(&self) -> Value {
        json!({"apiVersion": "v1", "items": self.items, "kind": "List"})
    }

    /// The recording beside one more file.
    pub(super) fn with(&self, name: &str, bytes: impl Into<Vec<u8>>) -> TempDir {
        folder([("recording.ndjson.zst", self.recording.to_bytes()), (name, bytes.into())])
    }

    pub(super) fn folder(&self) -> TempDir {
        self.with("objects.json", self.list().to_string())
    }

    pub(super) fn report(&self) -> Value {
        report(self.folder(), &[])
    }

    /// Asserts the cause of the finding of a check, and the words of the report. Without the objects, it is the same finding.
    #[track_caller]
    pub(super) fn tells(&self, code: &str, reason: &str, words: &[&str]) -> Value {
        let folder = self.folder();
        let text = run(&folder, &["analyze", ".", "--full"]).stdout;
        let with = report(&folder, &[]);
        let found = finding(&with, code);
        assert_eq!(found["details"]["platform"]["reason"], reason, "{text}");
        has(&text, words);
        assert!(!format!("{text}{with}").contains("PLANTED"));
        let without = report(self.with("empty", ""), &[]);
        for field in ["id", "fingerprint", "worst_severity", "opened", "closed"] {
            assert_eq!(found[field], finding(&without, code)[field], "{field}");
        }
        with
    }

    /// Asserts that the finding of a check has no cause from the objects.
    #[track_caller]
    pub(super) fn tells_nothing(&self, code: &str) {
        assert_eq!(finding(&self.report(), code)["details"]["platform"], Value::Null);
    }
}

pub(super) fn fires(report: &Value, code: &str) -> bool {
    listed(report, "findings").any(|it| it["code"] == code)
}
