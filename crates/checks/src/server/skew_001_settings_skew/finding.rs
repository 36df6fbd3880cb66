//! The finding of a cluster with different settings.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::settings::{ComparableSetting, FEATURE_FLAGS, SETTINGS, Settings, Unit};
use nats_hindsight_snapshot::Endpoint;
use serde::Serialize;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::skew::{Difference, Skew};
use crate::disagreement::{Lasting, Stage, who_has_what};
use crate::report::{Sentence, Severity};
use crate::server::steps::{find_in_logs, with_reload};
use crate::verdict::{Citation, Claim, Command, Fact, FindingDraft, Phrase, Verb};
use crate::words;

/// Most settings, and most servers per value, that are listed; the rest is counted.
const MAX_LISTED: usize = 50;
/// Most settings in the summary; the rest is counted.
const MAX_SUMMARIZED: usize = 3;
/// Most settings in the claim, and one more if it is the last.
const MAX_DETAILED: usize = 1;
/// Most values of a setting in the summary, and most names of servers beside a value.
const MAX_NAMES: usize = 4;

#[derive(Serialize)]
struct Details<'a> {
    stage: &'static str,
    differing: usize,
    settings: Vec<Row<'a>>,
    outliers: Vec<Outlier<'a>>,
    silent: Vec<&'a str>,
    unseen: Vec<&'a str>,
    lasting_s: Option<i64>,
    lasting_at_least_s: i64,
}

/// One setting.
#[derive(Serialize)]
struct Row<'a> {
    name: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    within: Option<&'a str>,
    unit: &'static str,
    majority: Option<&'a Value>,
    values: Vec<Group<'a>>,
}

#[derive(Serialize)]
struct Group<'a> {
    value: &'a Value,
    text: SmolStr,
    count: usize,
    servers: Vec<&'a str>,
}

#[derive(Serialize)]
struct Outlier<'a> {
    server: &'a str,
    setting: &'a str,
    text: SmolStr,
    config_age_s: Option<i64>,
}

pub(super) fn draft(skew: &Skew<'_>, stage: Stage, lasting: Lasting) -> FindingDraft {
    let stage_name = stage.name("standing");
    let listed = &skew.differences[..skew.differences.len().min(MAX_LISTED)];
    let details = Details {
        stage: stage_name,
        differing: skew.differences.len(),
        settings: listed.iter().map(|difference| row(skew, difference)).collect(),
        outliers: outliers(skew),
        silent: skew.cluster.silent.values().map(|member| member.name.as_str()).collect(),
        unseen: skew.unseen.keys().map(|id| skew.name(id)).collect(),
        lasting_s: lasting.ms.map(|ms| ms / 1000),
        lasting_at_least_s: lasting.at_least_ms / 1000,
    };
    let names: BTreeSet<&str> = listed.iter().map(|d| d.setting.path.as_str()).collect();
    FindingDraft {
        severity: if stage == Stage::Rolling { Severity::Info } else { Severity::Warning },
        claim: claim(skew, stage),
        summary: summary(skew, stage),
        key_fields: BTreeMap::from([("stage", stage_name.into()), ("settings", json!(names))]),
        details: serde_json::to_value(details).unwrap_or_default(),
        evidence: evidence(skew),
        members: skew.cluster.seats.values().cloned().collect(),
    }
}

fn claim(skew: &Skew<'_>, stage: Stage) -> Claim {
    let paths: Vec<&str> = skew.differences.iter().map(|d| d.setting.path.as_str()).collect();
    let outliers = skew.outliers();
    let mut odd: Vec<&str> = outliers.iter().map(|(server, ..)| *server).collect();
    odd.dedup();
    let step = match stage {
        Stage::Rolling => {
            Phrase::from("if the change is intended, roll it out to all servers of ").subject()
        }
        _ if odd.is_empty() => Phrase::from("choose one value of ")
            .names(&paths)
            .text(" for all servers of ")
            .subject(),
        _ => Phrase::from("check whether the difference in ")
            .names(&paths)
            .text(" on ")
            .names(&odd)
            .text(" is intended"),
    };
    let what = Phrase::from("different values for ")
        .sentence(&Sentence::default().names(&paths, MAX_DETAILED));
    let claim = Claim::new(Verb::HAVE, what, step)
        .run(Command::new("nats server request variables --cluster={cluster}"))
        .together("different settings")
        .detail(values(skew))
        .afterwards(find_in_logs("Reloaded"))
        .in_part_if_silent(skew.cluster.silent.len() + skew.unseen.len());
    // During a rollout, the odd server may be the only one that is right.
    let Some((server, id, ..)) = outliers.first().filter(|_| stage == Stage::Standing) else {
        return claim;
    };
    let reload = Phrase::from("if ").name(server).text(
        " is wrong, correct its configuration and reload it; this applies all edits to \
         the file, and some settings need a restart",
    );
    with_reload(claim.then(reload), id)
}

/// `8 MiB on a3, 1 MiB on a1 and a2`, with the name of each setting if several differ.
fn values(skew: &Skew<'_>) -> Phrase {
    let mut all = Phrase::default();
    // As many as the list of their names shows.
    let count =
        if skew.differences.len() > MAX_DETAILED + 1 { MAX_DETAILED } else { MAX_DETAILED + 1 };
    for (at, difference) in skew.differences.iter().take(count).enumerate() {
        if skew.differences.len() > 1 {
            all =
                all.text(if at == 0 { "" } else { "; " }).name(&difference.setting.path).text(" ");
        }
        let sides = difference.groups.iter().map(|(value, ids)| {
            (shown(difference.setting.unit(), value), ids.iter().map(|id| skew.name(id)).collect())
        });
        all = all.sentence(&who_has_what(&sides.collect::<Vec<_>>()));
    }
    all
}

fn row<'a>(skew: &Skew<'a>, difference: &Difference<'a>) -> Row<'a> {
    let group = |(value, ids): &(&'a Value, Vec<&'a str>)| Group {
        value,
        text: shown(difference.setting.unit(), value).into(),
        count: ids.len(),
        servers: ids.iter().take(MAX_LISTED).map(|id| skew.name(id)).collect(),
    };
    Row {
        name: &difference.setting.path,
        within: difference.setting.within.as_deref(),
        unit: unit(difference.setting),
        majority: difference.majority(),
        values: difference.groups.iter().take(MAX_LISTED).map(group).collect(),
    }
}

fn outliers<'a>(skew: &Skew<'a>) -> Vec<Outlier<'a>> {
    let odd = skew.outliers().into_iter().take(MAX_LISTED);
    odd.map(|(server, id, setting, value)| Outlier {
        server,
        setting: &setting.path,
        text: shown(setting.unit(), value).into(),
        config_age_s: skew.settings(id).and_then(Settings::age_ms).map(|ms| ms / 1000),
    })
    .collect()
}

fn unit(setting: &ComparableSetting) -> &'static str {
    match setting.unit() {
        Unit::Bytes => "bytes",
        Unit::Count => "count",
        Unit::Nanoseconds => "nanoseconds",
        Unit::Seconds => "seconds",
        Unit::Flag => "flag",
        Unit::Text => "text",
    }
}

/// A value in words: `8 MiB`, `2m`, `none`.
fn shown(unit: Unit, value: &Value) -> String {
    let whole = |steps: &[(u64, &str)]| {
        let number = value.as_u64().filter(|number| *number > 0)?;
        let (size, name) = steps.iter().find(|(size, _)| number.is_multiple_of(*size))?;
        Some(format!("{}{name}", number / size))
    };
    let words = match unit {
        Unit::Bytes => whole(&[(1 << 30, " GiB"), (1 << 20, " MiB"), (1 << 10, " KiB"), (1, " B")]),
        Unit::Nanoseconds => whole(&[
            (3_600_000_000_000, "h"),
            (60_000_000_000, "m"),
            (1_000_000_000, "s"),
            (1_000_000, "ms"),
            (1, "ns"),
        ]),
        Unit::Seconds => Some(format!("{value}s")),
        Unit::Flag => Some((if *value == true { "on" } else { "off" }).to_owned()),
        Unit::Text => value.as_str().map(|text| if text.is_empty() { "none" } else { text }.into()),
        Unit::Count => None,
    };
    words.unwrap_or_else(|| value.to_string())
}

fn summary(skew: &Skew<'_>, stage: Stage) -> String {
    let first = skew.differences.iter().take(MAX_SUMMARIZED);
    let mut parts: Vec<String> = first.map(|difference| sentence(skew, difference)).collect();
    match skew.differences.len().saturating_sub(MAX_SUMMARIZED) {
        0 => {}
        1 => parts.push("and 1 more setting".to_owned()),
        more => parts.push(format!("and {more} more settings")),
    }
    match stage {
        Stage::Rolling => parts.push("a change is being rolled out".to_owned()),
        Stage::Unknown => {
            parts.push("it is not known whether a change is being rolled out".to_owned());
        }
        Stage::Standing => {}
    }
    match skew.cluster.silent.len() {
        0 => {}
        count => {
            parts
                .push(format!("{} not checked", words::count(count, "server was", "servers were")));
        }
    }
    parts.join("; ")
}

/// `max_payload is 1 MiB on 2 servers, 8 MiB on a3`.
fn sentence(skew: &Skew<'_>, difference: &Difference<'_>) -> String {
    let majority = difference.majority();
    let groups = difference.groups.iter().take(MAX_NAMES).map(|(value, ids)| {
        let names: Vec<&str> = ids.iter().map(|id| skew.name(id)).collect();
        let value_shown = shown(difference.setting.unit(), value);
        if Some(*value) == majority || names.len() > MAX_NAMES {
            format!("{value_shown} on {}", words::count(ids.len(), "server", "servers"))
        } else {
            format!("{value_shown} on {}", names.join(" and "))
        }
    });
    let mut groups: Vec<String> = groups.collect();
    if difference.groups.len() > MAX_NAMES {
        groups.push(format!("and {} more values", difference.groups.len() - MAX_NAMES));
    }
    let within = difference.setting.within.as_deref();
    let among = within.map(|release| format!(" among {release}")).unwrap_or_default();
    format!("{} is {}{among}", difference.setting.path, groups.join(", "))
}

/// The odd servers of each setting first, then the others.
fn evidence(skew: &Skew<'_>) -> Vec<Fact> {
    let mut facts: Vec<(bool, Fact)> = Vec::new();
    for difference in &skew.differences {
        for (rank, (value, ids)) in difference.groups.iter().enumerate() {
            let odd = rank > 0 || difference.majority().is_none();
            for id in ids {
                let bare = skew.varz.get(*id).is_some_and(|varz| varz.bare);
                let varz = Citation::data(Endpoint::VARZ, skew.name(id), bare);
                let sent = difference.setting.as_sent(value);
                facts.push((
                    odd,
                    varz.fact(fact_name(difference.setting), sent, &difference.setting.path),
                ));
            }
        }
    }
    facts.order_by_key(|(odd, _)| !odd);
    facts.into_iter().map(|(_, fact)| fact).collect()
}

/// The name of a fact: the path of its setting, or one name for all feature flags.
fn fact_name(of: &ComparableSetting) -> &'static str {
    let known = SETTINGS.iter().find(|setting| setting.path == of.path);
    known.map_or(FEATURE_FLAGS, |setting| setting.path)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{Unit, shown};

    #[test]
    fn values_are_shown_in_words() {
        for (unit, value, words) in [
            (Unit::Bytes, json!(8_388_608), "8 MiB"),
            (Unit::Bytes, json!(4096), "4 KiB"),
            (Unit::Bytes, json!(1_048_577), "1048577 B"),
            (Unit::Bytes, json!(u64::MAX), "18446744073709551615 B"),
            (Unit::Bytes, json!(0), "0"),
            (Unit::Nanoseconds, json!(120_000_000_000_u64), "2m"),
            (Unit::Nanoseconds, json!(1_500_000_000), "1500ms"),
            (Unit::Seconds, json!(0.5), "0.5s"),
            (Unit::Count, json!(-1), "-1"),
            (Unit::Flag, json!(false), "off"),
            (Unit::Text, json!(""), "none"),
            (Unit::Text, json!("SYS"), "SYS"),
        ] {
            assert_eq!(shown(unit, &value), words);
        }
    }
}
