//! Links findings to the findings that explain them.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::order::IntoMap as _;

use super::advice::advises;
use super::caveat::SERVER_LOST;
use crate::engine::display::by_ids;
use crate::registry::Rules;
use crate::report::{Finding, Subject};
use crate::words::between;

/// How long after the end of one finding a log may tell the beginning of another that belongs to it.
const LOGGED_APART_MS: i64 = 5_000;

/// The longest time until the routes to a hung server close, with the default pings.
const STALE_MS: i64 = 120_000;

/// Positions of findings, by check and subject. Claims know accounts by their ids, and findings show their names.
type Places<'a> = BTreeMap<(&'a str, Subject), Vec<usize>>;

/// Sets `explained_by` where the claim of a finding names its cause, and `told_by` where another
/// check already reports the same.
pub(super) fn link(findings: &mut [Finding]) {
    let mut places = Places::new();
    for (at, finding) in findings.iter().enumerate() {
        places.entry((finding.code, by_ids(&finding.subject))).or_default().push(at);
    }
    let told_by: BTreeMap<&str, &[&str]> =
        Rules::default().checks().iter().map(|check| (check.code, check.told_by())).into_map();
    let links: Vec<(Vec<usize>, Option<usize>)> = findings
        .iter()
        .map(|finding| {
            let find =
                |code: &str, subject| at_that_time(findings, &places, finding, (code, subject));
            // Advice goes with what would be acted on first, whichever was seen first.
            let is_advice = advises(finding.code, finding.worst_severity);
            let earlier = |code, subject| {
                find(code, subject).filter(|at| is_advice || !is_later(&findings[*at], finding))
            };
            let own = |code: &&str| find(code, &finding.subject);
            let mut told = told_by.get(finding.code).copied().unwrap_or_default().iter();
            // The milder finding may outlast the severe one, and then it has to be seen.
            let outlasts = |at: &usize| {
                findings[*at].last_seen.epoch >= finding.last_seen.epoch
                    || (finding.momentary && finding.last_seen.at.is_some())
            };
            let mut same = finding.claim.told_by().iter().filter_map(own);
            (causes(finding, earlier), told.find_map(own).or_else(|| same.find(outlasts)))
        })
        .collect();
    let ids: Vec<String> = findings.iter().map(|finding| finding.id.clone()).collect();
    // A finding that another one stands for is in no event, so links lead to that other one.
    let shown = |at: usize| {
        let chain = std::iter::successors(Some(at), |at| links[*at].1);
        chain.take(links.len()).last().unwrap_or(at)
    };
    for (at, (finding, (causes, told))) in findings.iter_mut().zip(&links).enumerate() {
        let mut all: Vec<usize> = Vec::new();
        for cause in causes.iter().map(|cause| shown(*cause)).filter(|cause| *cause != at) {
            if !all.contains(&cause) {
                all.push(cause);
            }
        }
        let mut all = all.into_iter().map(|cause| ids[cause].clone());
        finding.explained_by = all.next();
        finding.also_explained_by = all.collect();
        finding.told_by = told.map(|told| ids[shown(told)].clone());
    }
}

/// The findings of the first check that the claim names as a cause and that has any.
fn causes<'a>(
    finding: &'a Finding,
    find: impl Fn(&'a str, &'a Subject) -> Option<usize>,
) -> Vec<usize> {
    let named = finding.claim.causes().iter();
    let mut found =
        named.filter_map(|(code, subject)| Some((*code, find(code, subject)?))).peekable();
    let first = found.peek().map(|(code, _)| *code);
    found.filter(|(code, _)| Some(*code) == first).map(|(_, at)| at).collect()
}

/// The last finding of a check and subject that lasted at the same time as another one.
fn at_that_time(
    findings: &[Finding],
    places: &Places<'_>,
    finding: &Finding,
    of: (&str, &Subject),
) -> Option<usize> {
    let candidates = places.get(&(of.0, by_ids(of.1)))?.iter().map(|at| (*at, &findings[*at]));
    let overlapping =
        candidates.filter(|(_, other)| other.id != finding.id && overlap(finding, other));
    overlapping
        .max_by_key(|(_, other)| (other.opened.moment.epoch, &other.opened.moment.at))
        .map(|(at, _)| at)
}

/// Whether a supposed cause was still good when its effect had begun.
fn is_later(cause: &Finding, effect: &Finding) -> bool {
    if let Some((cause, effect)) =
        cause.opened.moment.at.as_ref().zip(effect.opened.moment.at.as_ref())
    {
        // Peers log a hang only when their routes go stale.
        return between(effect, cause).is_some_and(|ms| ms > STALE_MS);
    }
    cause.opened.last_good.as_ref().is_some_and(|good| good.epoch >= effect.opened.moment.epoch)
}

/// The servers without a reply that the peers in a Raft group do not hear at the end, as `silent` in the details of
/// a finding lists them. A single archive has no finding about such a server, because it never showed that it was there.
pub(super) fn offline_servers(finding: &Finding) -> impl Iterator<Item = &Subject> {
    let silent = finding.details["silent"].as_array().filter(|_| finding.is_current());
    let is_silent = move |server: &&Subject| {
        silent.into_iter().flatten().any(|one| one["server"] == server.short_name())
    };
    let lost = finding.claim.causes().iter().filter(|(code, _)| *code == SERVER_LOST);
    lost.map(|(_, server)| server).filter(is_silent)
}

/// Whether the brackets of two findings overlap.
fn overlap(a: &Finding, b: &Finding) -> bool {
    if a.last_seen.at.is_some() || b.last_seen.at.is_some() {
        let (one, other) = (span(a), span(b));
        return a.clock == b.clock && one.0 <= other.1 && other.0 <= one.1;
    }
    let (a, b) = (bracket(a), bracket(b));
    a.0 <= b.1 && b.0 <= a.1
}

/// The same in milliseconds, beside a finding of a log, which may lie between two epochs. An effect is often logged
/// a little before its cause, and a little after its end.
fn span(finding: &Finding) -> (i64, i64) {
    let millis = |time: &str| time.parse().map_or(0, Timestamp::as_millisecond);
    let good = finding.opened.last_good.as_ref().map(|good| good.time.as_str());
    let from = finding.opened.moment.at.as_deref().or(good).map_or(i64::MIN, millis);
    let seen = finding.last_seen.at.as_deref().filter(|_| finding.momentary);
    let to = finding.closed.as_ref().map(|closed| closed.moment.when()).or(seen);
    (from, to.map_or(i64::MAX, |to| millis(to) + LOGGED_APART_MS))
}

/// The earliest epoch in which a finding may have begun, and the last one in which it may have
/// lasted.
fn bracket(finding: &Finding) -> (usize, usize) {
    let good = finding.opened.last_good.as_ref().map_or(0, |good| good.epoch);
    (good, finding.closed.as_ref().map_or(usize::MAX, |closed| closed.moment.epoch))
}
