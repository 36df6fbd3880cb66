//! Changes as sentences, in the simple past and with the server's own terms.

use super::compare::{INSTANCES, LEADER, LOADED, PROCESS};
use super::{Change, Thing, What};
use crate::report::Sentence;
use crate::words::in_unit;

/// Columns whose setting has another name in the configuration.
const SETTINGS: [(&str, &str); 9] = [
    ("js_max_storage", "max_file_store"),
    ("js_max_memory", "max_memory_store"),
    ("js_domain", "domain"),
    ("filter", "filter_subject"),
    ("filters", "filter_subjects"),
    ("replicas", "num_replicas"),
    ("marker_ttl", "subject_delete_marker_ttl"),
    ("consumer_inactive", "consumer_limits.inactive_threshold"),
    ("consumer_ack_pending", "consumer_limits.max_ack_pending"),
];

impl Thing {
    /// Its name as the `nats` tool writes it: a consumer follows its stream.
    #[doc(hidden)]
    pub fn named(&self) -> Sentence {
        match (self.kind, self.path.as_slice()) {
            ("consumer", [.., stream, consumer]) => Sentence::default().consumer(stream, consumer),
            _ => Sentence::default().name(self.name()),
        }
    }

    fn with_kind(&self) -> Sentence {
        match (self.kind, self.name()) {
            ("meta group", "") => "the meta group".into(),
            ("meta group", domain) => Sentence::from("the meta group of domain ").name(domain),
            (kind, _) => Sentence::from(kind).text(" ").then(&self.named()),
        }
    }
}

impl Change {
    pub(crate) fn field(&self) -> Option<&str> {
        if let What::Changed { field, .. } = &self.what { Some(field) } else { None }
    }

    /// `ack_wait from 30 s to 1 s`.
    pub(crate) fn setting(&self) -> Sentence {
        if let What::Changed { field, from, to } = &self.what {
            setting(field, from, to)
        } else {
            Sentence::default()
        }
    }

    /// The change as a sentence.
    pub fn says(&self) -> Sentence {
        let thing = self.thing.with_kind();
        match &self.what {
            What::Appeared => thing.text(" appeared"),
            What::Disappeared if self.with_servers.is_empty() => thing.text(" disappeared"),
            What::Disappeared => {
                thing.text(" was missing after the restart of ").names(&self.with_servers, 3)
            }
            What::NotSeen if self.with_servers.is_empty() => {
                thing.text(" was not seen, but some replies are missing")
            }
            What::NotSeen => thing.text(" went offline with ").names(&self.with_servers, 3),
            What::Changed { field, from, to } => match field.as_str() {
                PROCESS => thing.text(" restarted"),
                LOADED => thing.text(" reloaded its configuration"),
                LEADER if to.is_empty() => thing.text(" lost its leader ").name(from),
                LEADER if from.is_empty() => thing.text(" elected ").name(to).text(" as leader"),
                "created" => thing.text(" was deleted and recreated"),
                "paused" if to == "true" => thing.text(" was paused"),
                "paused" => thing.text(" was resumed"),
                INSTANCES => thing.text(" went from ").name(from).text(" to ").name(to),
                field => thing.text(" changed ").then(&setting(field, from, to)),
            },
        }
    }
}

fn setting(column: &str, from: &str, to: &str) -> Sentence {
    let name = SETTINGS.iter().find(|(known, _)| *known == column).map_or(column, |(_, name)| name);
    let unit = |value: &str| in_unit(name, value.parse().ok()?);
    // Two values that round to the same words are given exactly.
    let is_apart = unit(from) != unit(to);
    let value = |value: &str| match unit(value).filter(|_| is_apart) {
        Some(words) => Sentence::from(words),
        None if value.is_empty() => "none".into(),
        None => Sentence::default().name(value),
    };
    Sentence::from(name).text(" from ").then(&value(from)).text(" to ").then(&value(to))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn says(kind: &'static str, path: &[&str], [field, from, to]: [&str; 3]) -> String {
        let thing = Thing { kind, path: path.iter().map(|name| (*name).into()).collect() };
        let what = What::Changed { field: field.into(), from: from.into(), to: to.into() };
        Change { thing, what, with_servers: Vec::new() }.says().to_string()
    }

    #[test]
    fn settings_have_their_own_names_and_units() {
        let stream = |change| says("stream", &["APP", "ORDERS"], change);
        assert_eq!(
            stream(["max_age", "0", "86400000000000"]),
            "stream ORDERS changed max_age from unlimited to 1 day"
        );
        assert_eq!(
            stream(["max_bytes", "1048576", "1048577"]),
            "stream ORDERS changed max_bytes from 1048576 to 1048577"
        );
        assert_eq!(
            says("server", &["A", "a1"], ["js_max_storage", "1048576", "1073741824"]),
            "server a1 changed max_file_store from 1 MiB to 1 GiB"
        );
        assert_eq!(
            says("consumer", &["APP", "ORDERS", "billing"], ["leader", "a1", "a2"]),
            "consumer ORDERS > billing changed leader from a1 to a2"
        );
        assert_eq!(
            says("meta group", &[""], ["leader", "", "a2"]),
            "the meta group elected a2 as leader"
        );
    }
}
