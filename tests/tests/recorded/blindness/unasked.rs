//! Endpoints that the collector never requested. A check does not notice missing endpoints that it
//! does not declare. Without declared ones it never turns good into bad or bad into good. Without
//! required ones it is never `ok`.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::engine::VerdictRow;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_tests::lattice::falls_back_on_statsz;
use nats_hindsight_tests::recording::{Epoch, Recording};
use nats_hindsight_tests::verdicts::{subject_kind, subject_name};

use super::Judge;
use super::selection::endpoints;

type Endpoints = BTreeSet<Endpoint>;

pub(super) fn wrong(judge: &Judge, whole: &Recording) -> Vec<String> {
    let before = judge.judge(&whole.open());
    let before = before.log_by_check();
    let asked = endpoints(whole);
    let mut wrong = Vec::new();
    for unasked in sets(&asked, &judge.options.checks) {
        let drop = |epoch: &mut Epoch| unasked.iter().for_each(|e| epoch.drop_endpoint(e));
        let after = judge.judge(&whole.clone().each(drop).open());
        let now = after.log_by_check();
        let left: Endpoints = asked.difference(&unasked).cloned().collect();
        let moves = judge.options.checks.iter().flat_map(|check| {
            let rows = [&before, &now]
                .map(|log| log.get(check.code).map(Vec::as_slice).unwrap_or_default());
            if unasked.iter().any(|endpoint| check.declares(endpoint)) {
                moves(check, &unasked, &left, rows)
            } else if rows[0] == rows[1] {
                Vec::new()
            } else {
                vec![format!("{} says something else", check.code)]
            }
        });
        wrong.extend(moves.map(|wrong| format!("without {unasked:?}: {wrong}")));
    }
    wrong
}

/// Every declared endpoint alone, every required group, and all endpoints together that no check
/// declares.
fn sets(asked: &Endpoints, checks: &[&Check]) -> BTreeSet<Endpoints> {
    let (declared, undeclared): (Endpoints, Endpoints) =
        asked.iter().cloned().partition(|e| checks.iter().any(|check| check.declares(e)));
    let groups = checks.iter().flat_map(|check| check.kinds()).flat_map(|kind| kind.required);
    let groups = groups.map(|group| group.iter().filter(|e| asked.contains(e)).cloned().collect());
    let each = declared.into_iter().map(|endpoint| BTreeSet::from([endpoint]));
    each.chain(groups).chain([undeclared]).collect()
}

/// The changes of a check's verdicts that are not allowed.
fn moves(
    check: &Check,
    unasked: &Endpoints,
    left: &Endpoints,
    [before, after]: [&[&VerdictRow]; 2],
) -> Vec<String> {
    // Without any request for connections, SERVICE_001 names the facets that only they show as
    // unseen. A service that got no request counts as present by its subscriptions.
    let judges_less = check.code == "SERVICE_001" && unasked.contains(&Endpoint::CONNZ)
        || check.code == "SERVICE_002" && unasked.contains(&Endpoint::SRV_PING);
    let now: BTreeMap<_, _> =
        after.iter().map(|row| ((&row.subject, row.epoch), row.verdict)).collect();
    let mut wrong = Vec::new();
    for row in before {
        let is_found_next = unasked.contains(&Endpoint::VARZ)
            && falls_back_on_statsz(check)
            && now.get(&(&row.subject, row.epoch + 1)) == Some(&"finding");
        let now = now.get(&(&row.subject, row.epoch)).copied();
        let why = match (row.verdict, now) {
            ("finding", Some("ok")) if is_found_next && !lacks_group(check, row, left) => continue,
            ("ok", Some("finding")) | ("finding", Some("ok")) if !judges_less => "turned",
            (before, Some(now)) if now == "ok" || (now == "finding" && before != now) => {
                if !lacks_group(check, row, left) {
                    continue;
                }
                "is certain without a required group"
            }
            _ => continue,
        };
        let (subject, epoch, verdict) = (subject_name(&row.subject), row.epoch, row.verdict);
        let code = check.code;
        wrong.push(format!("{code} on {subject} in epoch {epoch} {why}: {verdict} to {now:?}"));
    }
    wrong
}

/// Whether a whole group of endpoints is missing that the check requires for this kind of subject.
fn lacks_group(check: &Check, row: &VerdictRow, left: &Endpoints) -> bool {
    let kinds = check.kinds();
    let own = kinds.iter().filter(|of| of.subject == subject_kind(&row.subject));
    own.flat_map(|kind| kind.required).any(|group| !group.iter().any(|e| left.contains(e)))
}
