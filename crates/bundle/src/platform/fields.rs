//! The only fields of an object that are decoded. Environment, arguments, annotations and the data of Secrets and
//! `ConfigMaps` are not listed here, so they cannot reach any output.

use std::fmt;

use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};

/// Most bytes of a text that is kept. Names have up to 253, and an image with its digest a few more.
const MAX_TEXT: usize = 512;

/// Most entries of a list within an object.
const MAX_ENTRIES: usize = 64;

/// What is kept of a value. A list keeps the same of each entry.
#[derive(Clone, Copy)]
pub(super) enum Kept {
    Scalar,
    /// One word of [`WORDS`] that a message has. Messages can hold the end of a log or the output of a probe.
    Word,
    Fields(&'static [(&'static str, Kept)]),
}

use Kept::{Fields, Scalar, Word};

/// What is searched for in a message, and the word that is kept for it.
const WORDS: [(&str, &str); 18] = [
    ("low on resource: memory", "memory"),
    ("low on resource: ephemeral-storage", "ephemeral-storage"),
    ("low on resource: pids", "pids"),
    ("low on resource: inodes", "inodes"),
    ("liveness probe", "liveness"),
    ("startup probe", "startup"),
    ("Cancelling deletion", "cancelled"),
    ("Liveness probe", "liveness"),
    ("Startup probe", "startup"),
    ("Readiness probe", "readiness"),
    ("PersistentVolumeClaims", "claim"),
    ("persistent volumes to bind", "claim"),
    ("Insufficient memory", "ram"),
    ("Insufficient cpu", "cpu"),
    ("volume node affinity", "zone"),
    ("affinity", "affinity"),
    ("topology spread", "affinity"),
    ("taint ", "taint"),
];

pub(super) fn word_in(message: &str) -> Option<&'static str> {
    WORDS.iter().find(|(sign, _)| message.contains(sign)).map(|(_, word)| *word)
}

/// A message of which this word is kept.
pub fn message_with(word: &str) -> Option<&'static str> {
    WORDS.iter().find(|(_, kept)| *kept == word).map(|(sign, _)| *sign)
}

const RESOURCES: Kept = Fields(&[("limits", Fields(&[("memory", Scalar)]))]);
const CONTAINERS: Kept = Fields(&[("name", Scalar), ("image", Scalar), ("resources", RESOURCES)]);
const RUN: Kept = Fields(&[
    ("reason", Scalar),
    ("exitCode", Scalar),
    ("startedAt", Scalar),
    ("finishedAt", Scalar),
]);
const STATE: Kept = Fields(&[("waiting", RUN), ("running", RUN), ("terminated", RUN)]);
const STATUSES: Kept = Fields(&[
    ("name", Scalar),
    ("imageID", Scalar),
    ("ready", Scalar),
    ("restartCount", Scalar),
    ("resources", RESOURCES),
    ("state", STATE),
    ("lastState", STATE),
]);
const REFERENCE: Kept = Fields(&[
    ("kind", Scalar),
    ("namespace", Scalar),
    ("name", Scalar),
    ("uid", Scalar),
    ("fieldPath", Scalar),
    ("controller", Scalar),
]);
const SOURCE: Kept = Fields(&[("host", Scalar)]);

const LABELS: Kept = Fields(&[
    ("app", Scalar),
    ("app.kubernetes.io/name", Scalar),
    ("app.kubernetes.io/component", Scalar),
    ("controller-revision-hash", Scalar),
    ("pod-template-hash", Scalar),
]);

const METADATA: Kept = Fields(&[
    ("name", Scalar),
    ("namespace", Scalar),
    ("uid", Scalar),
    ("creationTimestamp", Scalar),
    ("deletionTimestamp", Scalar),
    ("generation", Scalar),
    ("ownerReferences", REFERENCE),
    ("labels", LABELS),
]);

const SPEC: Kept = Fields(&[
    ("nodeName", Scalar),
    ("hostNetwork", Scalar),
    ("containers", CONTAINERS),
    ("initContainers", CONTAINERS),
    ("replicas", Scalar),
    ("paused", Scalar),
    ("strategy", Fields(&[("type", Scalar)])),
    (
        "updateStrategy",
        Fields(&[("type", Scalar), ("rollingUpdate", Fields(&[("partition", Scalar)]))]),
    ),
    (
        "template",
        Fields(&[(
            "spec",
            Fields(&[("containers", Fields(&[("name", Scalar), ("image", Scalar)]))]),
        )]),
    ),
]);

const STATUS: Kept = Fields(&[
    ("phase", Scalar),
    ("reason", Scalar),
    ("message", Word),
    ("startTime", Scalar),
    ("podIP", Scalar),
    ("podIPs", Fields(&[("ip", Scalar)])),
    (
        "conditions",
        Fields(&[
            ("type", Scalar),
            ("status", Scalar),
            ("reason", Scalar),
            ("lastTransitionTime", Scalar),
        ]),
    ),
    ("containerStatuses", STATUSES),
    ("initContainerStatuses", STATUSES),
    ("observedGeneration", Scalar),
    ("updateRevision", Scalar),
    ("currentRevision", Scalar),
    ("nodeInfo", Fields(&[("architecture", Scalar)])),
]);

/// The fields of all kinds together, because the items of a typed list do not state their kind.
pub(super) const OBJECT: &[(&str, Kept)] = &[
    ("apiVersion", Scalar),
    ("kind", Scalar),
    ("metadata", METADATA),
    ("spec", SPEC),
    ("status", STATUS),
    ("printed", Fields(&[("form", Scalar), ("age", Scalar), ("since_restart", Scalar)])),
    ("reason", Scalar),
    ("message", Word),
    ("note", Word),
    ("type", Scalar),
    ("involvedObject", REFERENCE),
    ("regarding", REFERENCE),
    ("source", SOURCE),
    ("deprecatedSource", SOURCE),
    ("firstTimestamp", Scalar),
    ("lastTimestamp", Scalar),
    ("deprecatedFirstTimestamp", Scalar),
    ("deprecatedLastTimestamp", Scalar),
    ("eventTime", Scalar),
    ("series", Fields(&[("lastObservedTime", Scalar)])),
];

/// Takes the value of a key into `kept` if `fields` has that key, and skips it otherwise.
pub(super) fn take<'de, A: MapAccess<'de>>(
    fields: &[(&str, Kept)],
    key: &str,
    map: &mut A,
    kept: &mut Map<String, Value>,
) -> Result<(), A::Error> {
    match fields.iter().find(|(name, _)| *name == key) {
        Some((name, what)) => drop(kept.insert((*name).to_owned(), map.next_value_seed(*what)?)),
        None => drop(map.next_value::<IgnoredAny>()?),
    }
    Ok(())
}

impl<'de> DeserializeSeed<'de> for Kept {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, source: D) -> Result<Value, D::Error> {
        source.deserialize_any(self)
    }
}

/// A value of another shape than expected is null, so that no error has to quote it.
impl<'de> Visitor<'de> for Kept {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any value")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }
    fn visit_none<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }
    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        Ok(value.into())
    }
    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }
    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }
    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_str<E>(self, text: &str) -> Result<Value, E> {
        Ok(match self {
            // Support bundles write `***HIDDEN***` for what they have redacted.
            Scalar if text.len() <= MAX_TEXT && !text.contains("***") => text.into(),
            Word => word_in(text).into(),
            Scalar | Fields(_) => Value::Null,
        })
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut entries: A) -> Result<Value, A::Error> {
        let mut kept = Vec::new();
        while kept.len() < MAX_ENTRIES {
            let Some(entry) = entries.next_element_seed(self)? else { return Ok(kept.into()) };
            // Lists within lists would multiply the limit.
            kept.push(if entry.is_array() { Value::Null } else { entry });
        }
        while entries.next_element::<IgnoredAny>()?.is_some() {}
        Ok(kept.into())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Value, A::Error> {
        let (fields, mut kept) = (if let Fields(fields) = self { fields } else { &[] }, Map::new());
        while let Some(key) = map.next_key_seed(Scalar)? {
            take(fields, key.as_str().unwrap_or_default(), &mut map, &mut kept)?;
        }
        Ok(kept.into())
    }
}
