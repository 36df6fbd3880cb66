//! Single values in the text of `kubectl`, and what the name of a pod implies.

use smol_str::SmolStr;

use super::{PodName, UNNAMED};
use crate::platform::objects::{Container, Form, Kind, Meta, Pod, Printed};

/// Words after `nats` in the names of pods that run something else than a server.
const COMPANIONS: [&str; 22] = [
    "box",
    "exporter",
    "surveyor",
    "operator",
    "controller",
    "streaming",
    "stan",
    "client",
    "consumer",
    "producer",
    "publisher",
    "subscriber",
    "worker",
    "bridge",
    "connector",
    "kafka",
    "bench",
    "ui",
    "dashboard",
    "account",
    "callout",
    "hindsight",
];

/// The text if it is a valid name of an object, and otherwise nothing.
pub(super) fn name(text: &str) -> SmolStr {
    let is_name = text.len() <= 253
        && text.starts_with(|c: char| c.is_ascii_alphanumeric())
        && text.bytes().all(|it| matches!(it, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.'));
    if is_name { text.into() } else { SmolStr::default() }
}

/// The same for a reason or a state, such as `OOMKilled`.
pub(super) fn word(text: &str) -> SmolStr {
    let is_word = text.len() <= 64
        && text.starts_with(|c: char| c.is_ascii_uppercase())
        && text.bytes().all(|it| it.is_ascii_alphanumeric());
    if is_word { text.into() } else { SmolStr::default() }
}

/// The seconds of an age such as `6d2h`.
pub(super) fn seconds(age: &str) -> Option<u64> {
    let units = [('s', 1), ('m', 60), ('h', 3600), ('d', 86_400), ('y', 365 * 86_400)];
    let mut sum = None;
    for part in age.split_inclusive(char::is_alphabetic) {
        let (count, unit) =
            units.iter().find_map(|(sign, unit)| Some((part.strip_suffix(*sign)?, *unit)))?;
        sum = Some(count.parse::<u64>().ok()?.checked_mul(unit)?.checked_add(sum.unwrap_or(0))?);
    }
    sum
}

/// A `StatefulSet` appends a number to its name, and a Deployment two hashes without vowels.
fn owner(pod: &str) -> Option<(Kind, &str)> {
    let (front, last) = pod.rsplit_once('-')?;
    if last.len() < 4 && last.parse::<u16>().is_ok() {
        return Some((Kind::StatefulSet, front));
    }
    let (name, hash) = front.rsplit_once('-')?;
    let is_hash = (6..=10).contains(&hash.len()) && !hash.contains(['a', 'e', 'i', 'o', 'u']);
    (is_hash && last.len() == 5).then_some((Kind::Deployment, name))
}

/// Applications are often named after NATS too, but they are rarely a `StatefulSet`.
pub(super) fn is_server_name(pod: &str) -> bool {
    let (kind, workload) = owner(pod).unwrap_or((Kind::Pod, pod));
    let mut words = workload.split('-').skip_while(|it| !["nats", "jetstream"].contains(it));
    if words.next().is_none() {
        return false;
    }
    if kind == Kind::StatefulSet {
        return words.all(|word| !COMPANIONS.contains(&word));
    }
    words.all(|word| ["nats", "server", "jetstream", "leaf", "leafnode", "cluster"].contains(&word))
}

/// A pod of which only the name is known. One container without a name stands for all of its containers.
pub(super) fn pod_named(PodName { namespace, name }: PodName, form: Form) -> Pod {
    let owner = owner(&name).map(|(kind, name)| (kind.name().into(), name.into()));
    let component = if name == UNNAMED || is_server_name(&name) { "nats" } else { "" };
    Pod {
        meta: Meta { namespace, name, owner, component: component.into(), ..Meta::default() },
        containers: vec![Container::default()],
        printed: Some(Printed { form, age: None, since_restart: None }),
        ..Pod::default()
    }
}
