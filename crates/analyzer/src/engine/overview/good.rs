//! What looks good in a system without warnings. Each line needs checks that passed.

use crate::report::{Good, SystemReport};

/// Topic, statement, and the checks behind it. The first check must have passed, and the others must not object.
const TOPICS: [(&str, &str, &[&str]); 8] = [
    ("Routes", "Every server has routes to all of its peers.", &["CLUSTER_005"]),
    ("Gateways", "All gateways are connected.", &["CLUSTER_007"]),
    (
        "Meta group",
        "The meta group has a leader, and all of its peers are online.",
        &["META_001", "META_002", "META_006"],
    ),
    (
        "Replicas",
        "All replicas are online, and none lags behind its leader.",
        &[
            "HINT_005",
            "HINT_017",
            "JETSTREAM_001",
            "JETSTREAM_008",
            "CONSUMER_001",
            "CONSUMER_002",
            "CONSUMER_003",
        ],
    ),
    (
        "Storage",
        "JetStream storage is within its limits on every server.",
        &["JETSTREAM_016", "JETSTREAM_007", "JETSTREAM_012", "SERVER_005", "SERVER_019"],
    ),
    ("Consumers", "No consumer is blocked by outstanding acks.", &["HINT_012", "OPT_SYS_003"]),
    ("Clients", "The servers report no new slow consumers.", &["SERVER_004", "CONN_002"]),
    ("Services", "Every service that the input shows has a running instance.", &["SERVICE_002"]),
];

pub(super) fn good(report: &SystemReport) -> Vec<Good> {
    let mut all = Vec::new();
    if passed(report, &["HINT_001"]) {
        let who = match report.overview.servers {
            Some(1) => "The server".to_owned(),
            Some(several) => format!("All {several} servers"),
            None => "All servers".to_owned(),
        };
        let healthy = passed(report, &["SERVER_001", "SERVER_014", "SERVER_015"]);
        let rest = if healthy { " and passed the health check" } else { "" };
        all.push(Good {
            topic: "Servers".to_owned(),
            says: format!("{who} responded{rest}.").into(),
        });
    }
    let applies = |topic: &str| topic != "Routes" || report.overview.servers > Some(1);
    let topics = TOPICS.iter().filter(|(topic, _, codes)| applies(topic) && passed(report, codes));
    all.extend(
        topics.map(|(topic, says, _)| Good { topic: (*topic).to_owned(), says: (*says).into() }),
    );
    all
}

fn passed(report: &SystemReport, codes: &[&str]) -> bool {
    let totals = |code: &&str| report.checks.iter().find(|check| check.code == *code);
    let last = report.epochs.len().saturating_sub(1);
    let mut unknowns = report.unknowns.iter().filter(|unknown| codes.contains(&unknown.code));
    codes.first().and_then(totals).is_some_and(|check| check.ok > 0)
        && codes.iter().all(|code| totals(code).is_some_and(|check| check.finding == 0))
        && !unknowns.any(|it| it.is_gap() || it.epochs.last().is_some_and(|[_, to]| *to == last))
        && !report.exceptions.iter().any(|exception| codes.contains(&exception.code))
}
