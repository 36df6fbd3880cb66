//! What a wrapper says of a line: when it was written, and by whom.

use smol_str::SmolStr;

use super::header::Level;
use super::stamp::{Stamp, number};

/// Most bytes of a label.
const MAX_LABEL: usize = 253;

/// What a key of an export or a column of a table holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Key {
    Text,
    Time,
    Pod,
    Namespace,
    Container,
    Host,
    Program,
    Pid,
    Priority,
    Other,
}

impl Key {
    pub(super) fn named(name: &str) -> Self {
        // Exports to CSV flatten `kubernetes.pod_name`.
        match name.rsplit('.').next().unwrap_or(name).trim_start_matches('@') {
            "log" | "line" | "Line" | "MESSAGE" | "message" | "Message" | "textPayload"
            | "LogMessage" | "LogEntry" | "_raw" | "_msg" | "short_message" => Self::Text,
            "time"
            | "Time"
            | "timestamp"
            | "ts"
            | "tsNs"
            | "Date"
            | "__REALTIME_TIMESTAMP"
            | "TimeGenerated"
            | "TimeGenerated [UTC]"
            | "_time" => Self::Time,
            "pod" | "pod_name" | "podName" | "PodName" | "k8s_pod_name" => Self::Pod,
            "namespace" | "namespace_name" | "PodNamespace" | "k8s_namespace_name" => {
                Self::Namespace
            }
            "container" | "container_name" | "containerName" | "ContainerName"
            | "k8s_container_name" | "CONTAINER_NAME" | "compose_service" => Self::Container,
            "_HOSTNAME" | "host" | "hostname" | "instance" | "logStreamName" | "logStream"
            | "Computer" => Self::Host,
            "SYSLOG_IDENTIFIER" => Self::Program,
            "_PID" => Self::Pid,
            "PRIORITY" => Self::Priority,
            _ => Self::Other,
        }
    }
}

/// The facts about one line.
#[derive(Clone, Debug, Default)]
pub(super) struct Record {
    pub(super) stamp: Option<Stamp>,
    pub(super) pod: SmolStr,
    pub(super) namespace: SmolStr,
    pub(super) container: SmolStr,
    pub(super) host: SmolStr,
    /// The tag of syslog.
    pub(super) program: SmolStr,
    pub(super) pid: Option<i64>,
    pub(super) level: Option<Level>,
    /// The level in the record of a logger, and whether the text stood under `msg`, which log stores do not use.
    pub(super) logger_level: Option<Level>,
    pub(super) has_msg: bool,
    /// Whether a container runtime cut the line, so that the next one is its rest.
    pub(super) is_partial: bool,
}

impl Record {
    pub(super) fn set(&mut self, key: Key, value: &[u8]) {
        let label = || SmolStr::from(String::from_utf8_lossy(&value[..value.len().min(MAX_LABEL)]));
        match key {
            Key::Time if self.stamp.is_none_or(|known| known.offset.is_none()) => {
                self.stamp = Stamp::parse(value).map(|(stamp, _)| stamp).or(self.stamp);
            }
            Key::Pod => self.pod = label(),
            Key::Namespace => self.namespace = label(),
            Key::Container => self.container = label(),
            Key::Host => self.host = label(),
            Key::Program => self.program = label(),
            Key::Pid => self.pid = number(value),
            Key::Priority => self.level = number(value).and_then(Level::of_priority),
            Key::Text | Key::Time | Key::Other => {}
        }
    }

    /// What also holds for a record inside this one. Any other tag of syslog than the server's is that of a log shipper.
    pub(super) fn inherited(&self) -> Self {
        if self.is_server() {
            return self.clone();
        }
        Self { program: SmolStr::default(), pid: None, level: None, ..self.clone() }
    }

    /// The pod, container or host that wrote the line, and what tells it from others of that name.
    pub(super) fn label(&self) -> (&str, [&str; 2]) {
        if !self.pod.is_empty() {
            (&self.pod, [&self.namespace, &self.container])
        } else if !self.container.is_empty() {
            (self.container.trim_start_matches('/'), [&self.host, ""])
        } else {
            // The lines of systemd belong to the server on their host.
            let is_own = self.is_supervisor() || self.program.contains("nats");
            (&self.host, ["", if is_own { "" } else { &self.program }])
        }
    }

    pub(super) fn is_supervisor(&self) -> bool {
        ["systemd", "kernel"].contains(&self.program.as_str())
    }

    /// Whether the tag of syslog is that of the server, which is the name of its binary.
    pub(super) fn is_server(&self) -> bool {
        self.program.starts_with("nats-server") && !self.program.contains("reloader")
    }
}
