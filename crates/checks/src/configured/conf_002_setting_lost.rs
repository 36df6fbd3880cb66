//! `CONF_002`: a setting is lost, or is not read as it was meant.

use std::collections::BTreeSet;

use nats_hindsight_model::conf::{Flaw, FlawKind, Form, Place, Value};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_verdict::configured::ConfigFinding;
use smol_str::SmolStr;

use super::credentials::{Users, logins};
use super::one_server::{OneServer, SECOND, judge_each, key_in_words, step_at};
use crate::check::Check;
use crate::internal::{Logins, Role, Trouble};
use crate::kit::{Bad, Judged, ON_SERVERS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};
use crate::words::{duration_ms, first_of};

pub(super) static CHECK: Check = Check {
    code: "CONF_002",
    slug: "setting-lost-or-misread",
    title: "a setting is lost or misread",
    category: "Consistency",
    scan: scan::<MisreadDuration>()
        .and_configuration(|setup| judge_each(setup, judge))
        .finds(Trouble::Configuration)
        .or_by_kind(&[
            ("replaced_routes", Trouble::RouteSetting),
            ("replaced_logins", Trouble::LoginSetting),
            ("variable_in_route", Trouble::RouteSetting),
            ("variable_in_gateway", Trouble::GatewaySetting),
            ("variable_in_leaf", Trouble::LeafSetting),
            ("variable_in_login", Trouble::LoginSetting),
        ])
        .role(Role::Risk),
    page: include_str!("conf_002_setting_lost.md"),
    ..ON_SERVERS
};

const LOSE: Verb = Verb::state("loses", "lose", "lost");
const LOGIN_KEYS: [&str; 5] = ["users", "user", "password", "token", "nkey"];

const FIND_STREAMS: &str = "before you restart the server, check which directory has the streams, because a changed store_dir does not move them";

/// The settings on which stored data depends, each with what to do when a correction changes the value in effect.
const PRECAUTIONS: [(&str, &str); 4] = [
    ("config.cluster.name", "; this renames a running cluster, so back up its streams first"),
    (
        "jetstream.key",
        "; set prev_key to the value that is in effect now, or the existing store cannot be decrypted",
    ),
    ("jetstream.store_dir", "; the server does not move its streams to a new directory"),
    (
        "server_name",
        "; a JetStream cluster takes a renamed server for a new peer, so back up its streams first",
    ),
];

fn precaution(flaw: &Flaw) -> &'static str {
    PRECAUTIONS.iter().find(|(key, _)| *key == flaw.key).map_or("", |(_, words)| words)
}

/// Most lost settings in a sentence.
const NAMED: usize = 4;

/// What `1m` means without quotes.
const MILLION_SECONDS: i64 = 1_000_000 * SECOND;

fn judge(one: &OneServer<'_>) -> Vec<ConfigFinding> {
    let flaws = &one.config.flaws;
    let mut users: Vec<_> = Users::of_clients(one.config).by_name.into_values().collect();
    let defined: Option<_> = users.iter().map(|it| it.name.user_name.clone()).collect();
    let literal: BTreeSet<_> = flaws
        .iter()
        .filter(|it| it.kind == FlawKind::UnexpandedVariable)
        .map(|it| &it.place)
        .collect();
    users.retain(|user| {
        user.password.is_some_and(|it| it.value == Value::Unknown && literal.contains(&it.place))
    });
    let (with_literal_secret, undefined) = (logins(&users), defined.map(Logins::OtherThan));
    let of_flaw = |flaw: &Flaw| {
        let mut found = finding(one, flaw)?;
        found.claim.circumstances_mut().logins = match flaw.key.rsplit('.').next() {
            Some("password" | "token") => Some(with_literal_secret.clone()),
            _ => undefined.clone(),
        };
        Some(found.key(flaw.key.as_str()).detail("setting", flaw.key.as_str()))
    };
    flaws.iter().filter_map(of_flaw).collect()
}

fn finding(one: &OneServer<'_>, flaw: &Flaw) -> Option<ConfigFinding> {
    let key = key_in_words(&flaw.key);
    let is_of_chart = one.config.form == Form::HelmValues;
    let step = |step: &str| step_at(&flaw.place, step);
    let warning = |kind, fact: &str, claim| {
        one.server.finding(kind, Severity::Warning, claim).cite_line(&key, fact, &flaw.place)
    };
    Some(match &flaw.kind {
        FlawKind::Replaced { earlier, lost } => replaced(one, flaw, earlier, lost),
        FlawKind::Aliases { other } => {
            let step = step("keep either this value or the one at ")
                .name(&other.to_string())
                .text(precaution(flaw));
            let claim =
                Claim::new(Verb::HAVE, format!("two values for {key} under different names"), step)
                    .detail("the server picks one at random each time it loads the file");
            warning("aliases", "set again", claim).cite_line(&key, "set", other)
        }
        FlawKind::DroppedValue => {
            let step =
                step("use a suffix such as KB, MB or GB, or add quotes if the value is a string");
            warning(
                "dropped_value",
                "dropped",
                Claim::new(
                    LOSE,
                    format!("the value of {key}, because its size suffix is invalid"),
                    step,
                ),
            )
        }
        FlawKind::UnexpandedVariable => {
            warning(variable_kind(&flaw.key), "literal text", unexpanded(flaw, is_of_chart))
        }
        FlawKind::BracedVariable => warning("braces", "in braces", braced_variable(flaw)),
        FlawKind::SizeAsDuration { seconds } => {
            let remedy = if is_of_chart {
                "write the duration without << and >>"
            } else {
                "put the duration in quotes"
            };
            let claim = misread_duration(&key, *seconds, step(remedy));
            warning("unit", &format!("{seconds} seconds"), claim)
        }
        FlawKind::IgnoredByChart { instead } => {
            let step = step(&format!(
                "move the value to {instead}, and compare the output of `helm template` before you upgrade"
            )).text(precaution(flaw));
            let claim = Claim::new(
                Verb::HAVE,
                format!("the Helm value {key}, which the chart ignores"),
                step,
            )
            .detail(format!("from 1.0 on, the chart reads {instead}"));
            warning("ignored_by_chart", "ignored", claim)
        }
        _ => return None,
    })
}

fn unexpanded(flaw: &Flaw, is_of_chart: bool) -> Claim {
    let key = key_in_words(&flaw.key);
    let value = if key.contains("url") || key.contains("routes") { "URL" } else { "value" };
    let notation = if is_of_chart {
        "<< $NAME >>, because the chart quotes all other strings"
    } else {
        "$NAME without quotes or braces"
    };
    let remedy = format!("put the whole {value} in one variable, and write it as {notation}");
    let step = step_at(&flaw.place, &remedy).text(precaution(flaw));
    let claim = Claim::new(Verb::HAVE, format!("a variable in {key} that is not expanded"), step)
        .detail("in quotes or inside a longer value, it is literal text")
        .concluded("this holds unless the dollar sign is meant literally, or another program fills in the file first");
    if key.ends_with("store_dir") { claim.then(FIND_STREAMS) } else { claim }
}

fn is_client_login(key: &str) -> bool {
    let is_of_clients =
        matches!(key.split('.').next(), Some("accounts" | "authorization" | "websocket" | "mqtt"));
    is_of_clients
        && key
            .rsplit('.')
            .find(|it| *it != "*")
            .is_some_and(|it| it == "accounts" || LOGIN_KEYS.contains(&it))
}

fn braced_variable(flaw: &Flaw) -> Claim {
    let step =
        step_at(&flaw.place, "write each variable as $NAME, without braces, and as a whole value");
    Claim::new(Verb::HAVE, "a variable written as ${NAME}, which the server does not expand", step)
        .detail("as a whole value, it keeps the server from starting")
        .concluded("this holds unless another program, such as envsubst, fills in the file first")
}

fn variable_kind(key: &str) -> &'static str {
    match key.split('.').next() {
        Some("cluster") => "variable_in_route",
        Some("gateway") => "variable_in_gateway",
        Some("leafnodes") => "variable_in_leaf",
        _ if is_client_login(key) => "variable_in_login",
        _ => "variable",
    }
}

fn replaced(one: &OneServer<'_>, flaw: &Flaw, earlier: &Place, lost: &[SmolStr]) -> ConfigFinding {
    let key = key_in_words(&flaw.key);
    let name = |lost: &SmolStr| match lost.rsplit_once('.') {
        Some((list, "*")) => format!("entries of {}", list.rsplit('.').next().unwrap_or(list)),
        Some((_, name)) => name.to_owned(),
        None => lost.to_string(),
    };
    let mut names: Vec<String> = lost.iter().map(name).collect();
    names.sort_by_key(|it| it != "store_dir");
    let loses_logins = lost.iter().any(|it| is_client_login(it));
    let is_open = loses_logins && one.accounts().is_some() && !one.has_logins();
    let names = first_of(&names, NAMED);
    let loss = if is_open { format!("all authentication ({names})") } else { names };
    let what = format!("{loss}, because a second {key} block replaces the first");
    let step = step_at(&flaw.place, "merge this block with the one at ").name(&earlier.to_string());
    let mut claim = Claim::new(LOSE, what, step);
    let mut kind = "replaced";
    if lost.iter().any(|it| it == "jetstream.store_dir") {
        claim = claim.then(FIND_STREAMS);
    } else if lost.iter().any(|it| {
        it.starts_with("cluster.routes") || it == "cluster.port" || it == "cluster.authorization"
    }) {
        kind = "replaced_routes";
    } else if loses_logins {
        kind = "replaced_logins";
        if is_open {
            claim = claim
                .detail("no login is left in the file, so clients connect without credentials");
        }
    }
    // A ticket may show the same block of several servers, or one block before and after a change.
    let may_be_several = one.config.is_fragment && one.config.form == Form::Pasted;
    let severity = if may_be_several { Severity::Info } else { Severity::Warning };
    one.server
        .finding(kind, severity, claim)
        .detail("lost", lost.iter().map(SmolStr::as_str).collect::<Vec<_>>())
        .cite_line(&key, "set again", &flaw.place)
        .cite_line(&key, "replaced", earlier)
}

fn misread_duration(key: &str, seconds: i64, step: Phrase) -> Claim {
    Claim::new(
        Verb::state("reads", "read", "read"),
        format!("{key} as {}", duration_ms(seconds.saturating_mul(1000))),
        step,
    )
    .detail("without quotes, the suffix m means a million seconds and not minutes")
}

struct MisreadDuration;

impl RowCheck for MisreadDuration {
    type Table = Server;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        server::PING_INTERVAL.declared(),
        server::WRITE_DEADLINE.declared(),
        server::JS_SYNC_INTERVAL.declared(),
    ];

    fn judge(server: &Seen<'_, Server>, (): &mut (), _: &Judging<'_>) -> Judged {
        let row = server.row()?;
        for column in [server::PING_INTERVAL, server::WRITE_DEADLINE, server::JS_SYNC_INTERVAL] {
            let Ok(duration @ 1..) = row.get(column) else { continue };
            if duration % MILLION_SECONDS == 0 {
                let key = column.declared().path.replace(".config", "");
                let step = Phrase::from(format!(
                    "write {key} as \"{}m\", with the quotes, in the configuration of ",
                    duration / MILLION_SECONDS
                ))
                .subject();
                let claim = misread_duration(&key, duration / SECOND, step)
                    .concluded("the duration is an exact multiple of a million seconds");
                return Bad::of(Severity::Warning, claim)
                    .kind("unit")
                    .columns(vec![column.declared()])
                    .into();
            }
        }
        // Every server reports these two, while `sync_interval` needs JetStream.
        row.get(server::PING_INTERVAL)?;
        row.get(server::WRITE_DEADLINE)?;
        Ok(Outcome::Ok)
    }
}
