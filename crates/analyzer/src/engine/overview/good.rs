//! What looks good in a system without warnings. Each line needs checks that passed.

use nats_hindsight_checks::healthy::{HEALTH_CHECK, RESPONDED, TOPICS};

use crate::report::{Good, SystemReport};

pub(super) fn good(report: &SystemReport) -> Vec<Good> {
    let mut all = Vec::new();
    if passed(report, RESPONDED) {
        let who = match report.overview.servers {
            Some(1) => "The server".to_owned(),
            Some(several) => format!("All {several} servers"),
            None => "All servers".to_owned(),
        };
        let healthy = passed(report, HEALTH_CHECK);
        let rest = if healthy { " and passed the health check" } else { "" };
        all.push(Good {
            topic: "Servers".to_owned(),
            says: format!("{who} responded{rest}.").into(),
        });
    }
    for topic in TOPICS {
        if report.overview.servers.unwrap_or(0) >= topic.least_servers
            && passed(report, topic.checks)
        {
            all.push(Good { topic: topic.name.to_owned(), says: topic.statement.into() });
        }
    }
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
