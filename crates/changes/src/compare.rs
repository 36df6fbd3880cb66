//! What differs between two lists of things.

use std::collections::BTreeMap;

use nats_hindsight_analyzer::report::Sentence;
use nats_hindsight_export::table::{Role, Value};
use schemars::JsonSchema;
use serde::Serialize;

use crate::things::{Facts, INSTANCES, LEADER, LOADED, PROCESS, Thing, Things};

/// Something that changed.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct Change {
    /// What it is about.
    pub thing: Thing,
    /// What changed of it.
    #[serde(flatten)]
    pub what: What,
}

/// What changed of a thing.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
#[serde(tag = "change", rename_all = "snake_case")]
pub enum What {
    /// It is new, and everybody who could have told of it before answered.
    Appeared,
    /// It is gone, and everybody who could tell of it answered.
    Disappeared,
    /// It is not told of any more, and somebody who could tell of it did not answer.
    NotSeen,
    /// One of its values is another one.
    Changed {
        /// Name of the value.
        field: String,
        /// What it was.
        from: String,
        /// What it is.
        to: String,
    },
}

impl Change {
    /// The change as a sentence.
    pub fn says(&self) -> Sentence {
        let thing = Sentence::from(self.thing.kind).text(" ").name(self.thing.name());
        match &self.what {
            What::Appeared => thing.text(" appeared"),
            What::Disappeared => thing.text(" disappeared"),
            What::NotSeen => thing.text(" is not seen any more; not everybody answered"),
            What::Changed { field, from, to } => match field.as_str() {
                PROCESS => thing.text(" restarted"),
                LOADED => thing.text(" read its configuration again"),
                LEADER if to.is_empty() => thing.text(" lost its leader ").name(from),
                LEADER => thing.text(" is led by ").name(to).text(", before by ").name(from),
                INSTANCES => thing.text(" runs ").name(to).text(", before ").name(from),
                _ => thing.text(&format!(": {field} is ")).name(to).text(", was ").name(from),
            },
        }
    }
}

/// What changed from one list to the next. Each comes with whether everybody answered who could tell of more:
/// otherwise who is missing from the later list may still be there, and who is new may have been there.
pub(crate) fn compare(
    (before, all_told_before): (&Things, bool),
    (after, all_told): (&Things, bool),
) -> Vec<Change> {
    let mut changes = Vec::new();
    for (thing, facts) in after {
        let change = |what| Change { thing: thing.clone(), what };
        match before.get(thing) {
            None if all_told_before => changes.push(change(What::Appeared)),
            None => {}
            Some(known) => changes.extend(changed(known, facts).into_iter().map(change)),
        }
    }
    let gone = before.keys().filter(|thing| !after.contains_key(*thing));
    let what = if all_told { What::Disappeared } else { What::NotSeen };
    changes.extend(gone.map(|thing| Change { thing: thing.clone(), what: what.clone() }));
    changes.sort_by(|a, b| a.thing.cmp(&b.thing));
    changes
}

/// Values that both lists tell and that differ. Those of the moment change all the time, so only some
/// count; counters are no changes at all.
fn changed(before: &Facts, after: &Facts) -> Vec<What> {
    let counts = |name: &str, role: Role| {
        role == Role::Setting
            || [PROCESS, LOADED, LEADER, INSTANCES, "version", "created", "paused"].contains(&name)
    };
    let restarted =
        before.get(PROCESS).map(|fact| &fact.value) != after.get(PROCESS).map(|fact| &fact.value);
    let both = after.iter().filter_map(|(name, fact)| Some((name, before.get(name)?, fact)));
    both.filter(|(name, before, after)| before.value != after.value && counts(name, after.role))
        // A new process has read its configuration, too.
        .filter(|(name, _, _)| !(restarted && *name == LOADED))
        .map(|(name, before, after)| What::Changed {
            field: name.to_string(),
            from: shown(&before.value),
            to: shown(&after.value),
        })
        .collect()
}

/// A value as text. Instances by version are shown as `1.2.0 ×3`.
fn shown(value: &Value) -> String {
    match value {
        Value::Text(text) => instances(text).unwrap_or_else(|| text.to_string()),
        other => other.to_string(),
    }
}

fn instances(text: &str) -> Option<String> {
    let versions: BTreeMap<String, u64> =
        serde_json::from_str(text.strip_prefix('{').map(|_| text)?).ok()?;
    let shown = versions.iter().map(|(version, count)| format!("{version} ×{count}"));
    Some(shown.collect::<Vec<_>>().join(" and "))
}
