//! The text of `kubectl describe pod` up to its events, or an excerpt of it. Keys decide what a line is, because a paste
//! may have lost its indentation.

use std::borrow::Cow;

use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;
use smol_str::SmolStr;

use super::PodName;
use super::values::{name, pod_named, word};
use crate::platform::objects::{Container, Form, Pod, Run};

/// Most containers of a pod, and most bytes of an image or a quantity.
const MAX_CONTAINERS: usize = 64;
const MAX_VALUE: usize = 512;

/// Lines after a title in which a key of a pod is expected.
const LOOKAHEAD: usize = 8;

fn pair(text: &str) -> (&str, &str) {
    text.split_once(':').map_or(("", ""), |(key, value)| (key.trim(), value.trim()))
}

/// Whether a line is the first of the description of a pod. Other objects and streams also have a `Name:`.
pub(super) fn is_title<'a>(text: &str, next: impl Iterator<Item = Cow<'a, str>>) -> bool {
    text.strip_prefix("Name:").is_some_and(|it| !name(it.trim()).is_empty())
        && next.take(LOOKAHEAD).take_while(|line| pair(line).0 != "Name").any(|line| {
            matches!(
                pair(&line),
                ("Service Account" | "Containers", _) | ("Status", "Running") | ("Node", "<none>")
            ) || matches!(pair(&line), ("Node", node) if node.contains('/'))
        })
}

pub(super) fn begins_excerpt(text: &str) -> bool {
    match pair(text) {
        ("State", "Waiting" | "Terminated") | ("Last State", "Terminated") => true,
        ("Container ID", id) => id.contains("://"),
        _ => false,
    }
}

fn time(text: &str) -> Option<Timestamp> {
    let time = DateTimeParser::new().relaxed_weekday(true).parse_timestamp(text).ok();
    time.filter(|time| *time > Timestamp::UNIX_EPOCH)
}

fn token(text: &str) -> SmolStr {
    let is_token = text.len() <= MAX_VALUE
        && text.bytes().all(|it| it.is_ascii_alphanumeric() || b"._-/:@".contains(&it));
    if is_token { text.into() } else { SmolStr::default() }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Section {
    Pod,
    Containers,
    InitContainers,
    Other,
}

/// The part of a container that the next lines belong to.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Part {
    Waiting,
    Run,
    Limits,
    Other,
}

/// A key under which users write what they like.
#[derive(Clone, Copy)]
struct FreeText {
    indent: usize,
    is_environment: bool,
}

pub(super) struct Description {
    pod: Pod,
    /// The indentation of the first line, and whether another line had more.
    margin: usize,
    is_indented: bool,
    after_blank: bool,
    section: Section,
    part: Part,
    free_text: Option<FreeText>,
}

impl Description {
    pub(super) fn new(mut implied: PodName, first: &str) -> Self {
        let (mut section, mut margin) = (Section::Containers, 0);
        if let ("Name", pod) = pair(first) {
            (section, margin) = (Section::Pod, first.len() - first.trim_start().len());
            implied.name = name(pod);
        }
        let mut description = Self {
            pod: pod_named(implied, Form::Description),
            margin,
            is_indented: false,
            after_blank: false,
            section,
            part: Part::Other,
            free_text: None,
        };
        description.add(first);
        description
    }

    /// Returns `false` if the description has ended before this line.
    pub(super) fn add(&mut self, line: &str) -> bool {
        let text = line.trim_start();
        let (indent, (key, value)) = (line.len() - text.len(), pair(text));
        let after_blank = std::mem::replace(&mut self.after_blank, text.is_empty());
        if ["", "...", "…", "[...]"].contains(&text) {
            return true;
        }
        if text.starts_with("```") || text.starts_with("$ ") {
            return false;
        }
        if let Some(free) = self.free_text {
            // The further lines of a value may begin at the margin.
            let is_variable = free.is_environment
                && indent <= self.margin
                && !after_blank
                && !["Mounts", "Conditions", "QoS Class", "Events"].contains(&key);
            if indent > free.indent || is_variable {
                return true;
            }
            self.free_text = None;
        }
        let is_key = key.starts_with(char::is_uppercase)
            && key.split(' ').count() <= 3
            && key.bytes().all(|it| it.is_ascii_alphabetic() || b" -".contains(&it))
            && !key.eq_ignore_ascii_case("error");
        let may_end = self.is_indented || after_blank || text.starts_with('[');
        if key == "Events" || (!is_key && may_end && indent <= self.margin) {
            return false;
        }
        self.is_indented |= indent > self.margin;
        match (key, self.section) {
            ("Environment" | "Annotations" | "Args" | "Command" | "Message", section) => {
                self.free_text = Some(FreeText { indent, is_environment: key == "Environment" });
                if key == "Message" && section == Section::Pod {
                    self.pod.resource =
                        crate::platform::fields::word_in(value).unwrap_or("").into();
                }
            }
            ("Containers", _) => self.section = Section::Containers,
            ("Init Containers", _) => self.section = Section::InitContainers,
            ("Conditions" | "Volumes" | "Ephemeral Containers" | "QoS Class", _) => {
                self.section = Section::Other;
            }
            (_, Section::Pod) => self.of_pod(key, value),
            (_, Section::Other) => return !after_blank || is_key,
            _ if value.is_empty() && !name(key).is_empty() => self.begin_container(key),
            _ => self.of_container(key, value),
        }
        true
    }

    fn of_pod(&mut self, key: &str, value: &str) {
        let (pod, (front, back)) = (&mut self.pod, value.split_once('/').unwrap_or((value, "")));
        match key {
            "Namespace" => pod.meta.namespace = name(value),
            "Node" => pod.node = name(front),
            "Start Time" => pod.start = time(value),
            "Status" if value.starts_with("Terminating") => pod.reason = "Terminating".into(),
            "Status" => pod.phase = word(value),
            "Reason" => pod.reason = word(value),
            "IP" if value.parse::<std::net::IpAddr>().is_ok() => pod.ips = vec![value.into()],
            "Controlled By" if front != "ReplicaSet" => {
                pod.meta.owner = Some((word(front), name(back)));
            }
            _ => {}
        }
    }

    fn begin_container(&mut self, name: &str) {
        let containers = &mut self.pod.containers;
        containers.retain(|it| *it != Container::default());
        if containers.len() == MAX_CONTAINERS {
            self.section = Section::Other;
            return;
        }
        let is_init = self.section == Section::InitContainers;
        // An excerpt without the line `Ready:` does not show that a container is not ready.
        containers.push(Container {
            name: name.into(),
            is_init,
            is_ready: true,
            ..Container::default()
        });
        self.part = Part::Other;
    }

    fn of_container(&mut self, key: &str, value: &str) {
        if self.pod.containers == [Container::default()] {
            self.begin_container("");
        }
        let Some(container) = self.pod.containers.last_mut() else { return };
        match (key, self.part, container.runs.last_mut()) {
            ("Image", ..) => container.image = token(value),
            ("Image ID", ..) => container.image_id = token(value),
            ("Ready", ..) => container.is_ready = value != "False",
            ("Restart Count", ..) => container.restarts = value.parse().unwrap_or(0),
            ("Limits", ..) => self.part = Part::Limits,
            ("memory", Part::Limits, _) => container.limit = token(value),
            ("State", ..) if value == "Waiting" => self.part = Part::Waiting,
            ("State" | "Last State", ..) if ["Running", "Terminated"].contains(&value) => {
                let field = if key == "State" { "state" } else { "lastState" };
                let exit_code = (value == "Terminated").then_some(-1);
                container.runs.retain(|run| run.field != field);
                container.runs.push(Run { field, exit_code, ..Run::default() });
                self.part = Part::Run;
            }
            ("Requests" | "Last State", ..) => self.part = Part::Other,
            ("Reason", Part::Waiting, _) => container.waiting = word(value),
            ("Reason", Part::Run, Some(run)) => run.reason = word(value),
            ("Exit Code", Part::Run, Some(run)) => {
                run.exit_code = value.parse().ok().or(run.exit_code);
            }
            ("Started", Part::Run, Some(run)) => run.started = time(value),
            ("Finished", Part::Run, Some(run)) => run.finished = time(value),
            _ => {}
        }
    }

    pub(super) fn finish(self) -> Pod {
        let mut pod = self.pod;
        pod.containers.sort_by_key(|it| it.is_init);
        for container in &mut pod.containers {
            container.runs.sort_by_key(|run| run.field == "state");
            container.is_ready &= container.waiting.is_empty();
        }
        // An image says more than the name of the pod.
        if pod.containers.iter().all(|it| !it.image.is_empty() && !it.image.contains("nats")) {
            pod.meta.component = SmolStr::default();
        }
        let runs = pod.containers.iter().flat_map(|it| &it.runs);
        pod.meta.newest =
            runs.filter_map(|run| run.started.max(run.finished)).chain(pod.start).max();
        pod
    }
}
