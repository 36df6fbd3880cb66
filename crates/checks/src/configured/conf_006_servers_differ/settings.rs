//! The settings of `SKEW_001`, compared between the files of a cluster.

use std::collections::BTreeMap;

use nats_hindsight_model::conf::{Place, Value};
use nats_hindsight_verdict::configured::{ConfigFinding, ConfiguredServer, shown};

use super::{ONE_CLUSTER, Outlier, outliers};
use crate::report::Severity;
use crate::verdict::{Claim, Phrase, Verb};

const SECOND: i64 = 1_000_000_000;
const OFF: Option<Value> = Some(Value::Switch(false));
/// The default depends on the release or on other settings.
const VARIES: Option<Value> = Some(Value::Unknown);

/// Each key with its default. `CONF_005` compares the TLS of routes and gateways.
static COMPARED: &[(&str, Option<Value>)] = &[
    ("max_payload", Some(Value::Bytes(1 << 20))),
    ("max_control_line", Some(Value::Bytes(4096))),
    ("max_connections", Some(Value::Number(65_536))),
    ("max_subscriptions", None),
    ("max_pending", Some(Value::Bytes(64 << 20))),
    ("write_deadline", Some(Value::Nanoseconds(10 * SECOND))),
    ("ping_interval", Some(Value::Nanoseconds(120 * SECOND))),
    ("ping_max", Some(Value::Number(2))),
    ("authorization.timeout", VARIES),
    ("no_auth_user", None),
    ("tls", None),
    ("tls.verify", OFF),
    ("tls.timeout", Some(Value::Nanoseconds(2 * SECOND))),
    ("system_account", Some(Value::Name(smol_str::SmolStr::new_static("$SYS")))),
    ("cluster.pool_size", Some(Value::Number(3))),
    ("gateway.reject_unknown_cluster", OFF),
    ("leafnodes.tls", None),
    ("leafnodes.tls.verify", OFF),
    ("mqtt.no_auth_user", None),
    ("websocket.no_auth_user", None),
    ("websocket.no_tls", OFF),
    ("websocket.same_origin", OFF),
    ("jetstream.domain", None),
    ("jetstream.unique_tag", None),
    ("jetstream.strict", VARIES),
    ("jetstream.sync_interval", Some(Value::Nanoseconds(120 * SECOND))),
    ("jetstream.limits.max_ack_pending", None),
    ("jetstream.limits.max_request_batch", None),
    ("jetstream.limits.duplicate_window", None),
];

/// What one server uses for a key.
#[derive(Clone, Copy)]
struct Effective<'a> {
    member: usize,
    key: &'static str,
    value: Option<&'a Value>,
    place: &'a Place,
}

impl Effective<'_> {
    fn shown(&self) -> String {
        self.value.map_or_else(|| "not set".to_owned(), shown)
    }
}

pub(super) fn differences(members: &[&ConfiguredServer<'_>]) -> Vec<ConfigFinding> {
    // SKEW_001 compares what servers report, and CONF_008 compares that with their files.
    let is_recorded = |it: &Effective<'_>| {
        it.key != "no_auth_user"
            && members[it.member].processes.iter().any(|it| !it.server.values.is_empty())
    };
    let mut by_member: BTreeMap<usize, Vec<[Effective<'_>; 2]>> = BTreeMap::new();
    for (key, default) in COMPARED {
        let values: Vec<_> = members
            .iter()
            .enumerate()
            .filter_map(|(member, server)| effective(member, server, key, default.as_ref()))
            .collect();
        for Outlier { odd, usual, .. } in outliers(&values, |it| Some(it.value)) {
            if !is_recorded(odd) || !is_recorded(usual) {
                by_member.entry(odd.member).or_default().push([*odd, *usual]);
            }
        }
    }
    by_member.values().map(|pairs| finding(members, pairs)).collect()
}

/// There is none if the value is unknown, or if the server does not have the feature.
fn effective<'a>(
    member: usize,
    server: &ConfiguredServer<'a>,
    key: &'static str,
    default: Option<&'a Value>,
) -> Option<Effective<'a>> {
    let (config, root) = (server.config, &server.config.settings);
    let mut place = &config.place;
    for (at, _) in key.match_indices('.') {
        let path = key.split_at(at).0;
        match root.get(path) {
            Some(block) if matches!(block.value, Value::Block | Value::Switch(true)) => {
                place = &block.place;
            }
            None if path == "jetstream.limits" => (),
            _ => return None,
        }
    }
    let is_implied = match key {
        "system_account" => root.get("operator").is_some(),
        "tls.verify" | "leafnodes.tls.verify" => root.get(&format!("{key}_and_map")).is_some(),
        "leafnodes.tls" => root.get("leafnodes.port").is_none(),
        _ => false,
    };
    let (value, place) = match root.get(key) {
        Some(setting) if setting.number() == Some(0) => (default, &setting.place),
        Some(setting) => (Some(&setting.value), &setting.place),
        None if config.is_whole() && !is_implied => (default, place),
        None => return None,
    };
    (value != Some(&Value::Unknown)).then_some(Effective { member, key, value, place })
}

/// Each pair is the odd value of one server and the usual one. There is at least one.
fn finding(members: &[&ConfiguredServer<'_>], pairs: &[[Effective<'_>; 2]]) -> ConfigFinding {
    let [odd, usual] = pairs[0];
    let keys: Vec<&str> = pairs.iter().map(|[odd, _]| odd.key).collect();
    let what = Phrase::from(format!("a different {} setting than ", odd.key))
        .name(members[usual.member].subject.short_name());
    let mut detail = match [odd, usual].map(|it| it.shown()) {
        [own, other] if own == other => Phrase::from("both set it"),
        [own, other] => Phrase::default().name(&own).text(" instead of ").name(&other),
    };
    if keys.len() > 1 {
        detail = detail.text(&format!("; also {}", keys[1..].join(", ")));
    }
    let step = Phrase::from("decide which value is intended, and set it at both ")
        .name(&odd.place.to_string())
        .text(" and ")
        .name(&usual.place.to_string());
    let claim = Claim::new(Verb::HAVE, what, step).detail(detail);
    let may_be_flag = matches!(odd.key, "tls" | "tls.verify")
        && [odd, usual].iter().any(|it| !members[it.member].config.has_command_line);
    let claim = if may_be_flag {
        claim.in_part("the flag --tls or --tlsverify could supply the setting")
    } else {
        claim.concluded(ONE_CLUSTER)
    };
    let finding =
        members[odd.member].finding("settings", Severity::Warning, claim).detail("settings", keys);
    pairs
        .iter()
        .flatten()
        .fold(finding, |finding, it| finding.cite_line(it.key, it.shown(), it.place))
}

#[cfg(test)]
mod tests {
    #[test]
    fn all_compared_keys_are_declared() {
        for (key, _) in super::COMPARED {
            assert!(nats_hindsight_model::conf::is_declared(key), "{key}");
        }
    }
}
