//! The rows of `kubectl get events`, of `kubectl events`, and of the block `Events:` in a description.

use std::sync::Arc;

use smol_str::{SmolStr, format_smolstr};

use super::values::{name, pod_named, seconds, word};
use super::{PodName, UNNAMED};
use crate::platform::fields::word_in;
use crate::platform::objects::{Container, Event, Form, Meta, Pod, Printed, Run};

/// The kubelet repeats an event about every five minutes while its cause lasts. After this many seconds it is over.
const STALE: u64 = 900;

pub(super) enum About {
    Pod(PodName),
    /// The object whose description has the row.
    Described,
    Other,
}

/// What an event says about the state of its pod.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sign {
    Unscheduled,
    Scheduled,
    Waiting(&'static str),
    Started,
    Unhealthy,
    Stopped,
}

const CRASHING: Sign = Sign::Waiting("CrashLoopBackOff");

pub(super) struct EventRow {
    pub(super) about: About,
    /// The pod that its message names.
    pub(super) mentioned: Option<PodName>,
    /// In seconds before the command ran.
    pub(super) first_seen: u64,
    pub(super) last_seen: u64,
    reason: SmolStr,
    word: &'static str,
    container: SmolStr,
    sign: Option<Sign>,
}

/// The first and the last time in `2m` or `2m (x7 over 9m)`, and the cells after it.
fn ages<'a>(words: &'a [&'a str]) -> Option<([u64; 2], &'a [&'a str])> {
    match words {
        [last, _, "over", first, rest @ ..] => {
            Some(([seconds(first.strip_suffix(')')?)?, seconds(last).unwrap_or(0)], rest))
        }
        ["<unknown>" | "<invalid>", rest @ ..] => Some(([0; 2], rest)),
        [last, rest @ ..] => Some(([seconds(last)?; 2], rest)),
        [] => None,
    }
}

fn sign(reason: &str, message: &str) -> Option<Sign> {
    Some(match reason {
        "FailedScheduling" => Sign::Unscheduled,
        "Scheduled" => Sign::Scheduled,
        "Started" => Sign::Started,
        "Unhealthy" => Sign::Unhealthy,
        "Killing" if message.contains("Stopping container") => Sign::Stopped,
        "BackOff" if message.contains("restarting failed") => CRASHING,
        "BackOff" | "Failed" if message.contains("pull") || message.contains("ImagePull") => {
            Sign::Waiting("ImagePullBackOff")
        }
        "FailedMount" | "FailedAttachVolume" | "FailedCreatePodSandBox" => {
            Sign::Waiting("ContainerCreating")
        }
        _ => return None,
    })
}

/// `assigned NAMESPACE/POD` of the scheduler, or `pod POD_NAMESPACE(UID)` of the kubelet.
fn mentioned_pod(pair: &[&str]) -> Option<PodName> {
    let (namespace, pod) = match pair {
        ["assigned", both] => both.split_once('/')?,
        ["pod", both] => {
            both.split_once('(')?.0.split_once('_').map(|(pod, space)| (space, pod))?
        }
        _ => return None,
    };
    Some(PodName { namespace: name(namespace), name: name(pod) }).filter(|it| !it.name.is_empty())
}

impl EventRow {
    /// `TYPE REASON AGE FROM MESSAGE`, or `[NAMESPACE] AGE TYPE REASON OBJECT MESSAGE`.
    pub(super) fn parse(words: &[&str], namespace: &SmolStr) -> Option<Self> {
        let at = words.iter().take(6).position(|it| ["Normal", "Warning"].contains(it))?;
        let (front, [severity, reason, rest @ ..]) = words.split_at(at) else { return None };
        let (about, [first_seen, last_seen], message) = if front.is_empty() {
            let (ages, message) = ages(rest)?;
            (About::Described, ages, message)
        } else {
            let has_namespace = matches!(front.len(), 2 | 5);
            let namespace = if has_namespace { name(front[0]) } else { namespace.clone() };
            let about = match rest.first()?.split_once('/')? {
                ("pod" | "Pod", pod) => About::Pod(PodName { namespace, name: name(pod) }),
                _ => About::Other,
            };
            (about, ages(&front[usize::from(has_namespace)..])?.0, rest)
        };
        let container = message.windows(3).find_map(|words| match words {
            ["Container", it, "failed"]
            | ["Started" | "Created" | "failed", "container" | "container:", it] => Some(name(it)),
            _ => None,
        });
        let (text, is_drain) = (message.join(" "), *reason == "Evicted" && *severity == "Normal");
        Some(Self {
            about,
            mentioned: message.windows(2).find_map(mentioned_pod),
            first_seen,
            last_seen,
            reason: word(if is_drain { Event::DRAINED } else { reason }),
            word: word_in(&text).unwrap_or_default(),
            container: container.unwrap_or_default(),
            sign: sign(reason, &text),
        })
    }

    /// The descriptions of other objects have events too.
    pub(super) fn is_of_pod(&self) -> bool {
        self.sign.is_some() || ["Killing", "Evicted", "Preempted"].contains(&self.reason.as_str())
    }

    pub(super) fn event(&self, pod: &PodName, file: &Arc<str>) -> Option<Event> {
        let (PodName { namespace, name }, Self { reason, word, container, .. }) = (pod, self);
        let meta = Meta {
            uid: format_smolstr!("{namespace}.{name}.{container}.{reason}.{word}"),
            namespace: namespace.clone(),
            name: name.clone(),
            file: Arc::clone(file),
            ..Meta::default()
        };
        let event = Event {
            meta,
            pod: name.clone(),
            container: container.clone(),
            reason: reason.clone(),
            word: (*word).into(),
            ..Event::default()
        };
        event.kind().is_some().then_some(event)
    }
}

/// The event that describes the present state, of rows with the oldest first.
fn deciding(rows: &[EventRow]) -> Option<&EventRow> {
    let mut state: Option<&EventRow> = None;
    for row in rows {
        let Some(sign) = row.sign else { continue };
        let stays = match (state.and_then(|it| it.sign), sign) {
            // A container in a crash loop starts again and again.
            (Some(CRASHING), Sign::Started) => row.last_seen < 60,
            // Probes also fail between crashes, and in lame duck mode.
            (Some(CRASHING | Sign::Stopped), Sign::Unhealthy) => true,
            // Old releases print no age for the events of the scheduler.
            (Some(_), Sign::Scheduled | Sign::Unscheduled) if row.first_seen == 0 => {
                state.is_some_and(|it| it.sign != Some(Sign::Unscheduled))
            }
            _ => false,
        };
        if !stays {
            state = Some(row);
        }
    }
    state.filter(|row| row.last_seen < STALE || row.sign == Some(Sign::Unscheduled))
}

/// What its events alone show of a pod.
pub(super) fn pod(name: &PodName, rows: &[EventRow]) -> Pod {
    let (mut pod, mut container) = (pod_named(name.clone(), Form::Events), Container::default());
    if rows.iter().any(|row| row.container == "nats") {
        pod.meta.component = "nats".into();
    } else if name.name == UNNAMED && rows.iter().any(|row| !row.container.is_empty()) {
        pod.meta.component = SmolStr::default();
    }
    let Some(row) = deciding(rows) else { return pod };
    let mut age = row.first_seen;
    match row.sign {
        Some(Sign::Unscheduled) => pod.phase = "Pending".into(),
        Some(Sign::Waiting(reason)) => container.waiting = reason.into(),
        // No event says that a probe succeeds again, and a few failures are part of many starts.
        Some(Sign::Unhealthy) if row.last_seen < 60 || row.first_seen / 2 > row.last_seen => {
            age = row.first_seen.saturating_sub(row.last_seen);
            container.runs.push(Run { field: "state", ..Run::default() });
        }
        _ => {}
    }
    let printed = Some(Printed { form: Form::Events, age: Some(age), since_restart: None });
    Pod { containers: vec![container], printed, ..pod }
}
