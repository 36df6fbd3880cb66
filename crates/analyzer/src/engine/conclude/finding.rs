//! Writes the finding of each episode. Nothing changes it afterwards.

use std::cmp::Reverse;

use nats_hindsight_model::order::Order as _;

use super::Context;
use super::diagnosis::Linked;
use crate::aliases;
use crate::engine::display::show_name;
use crate::engine::episode::Episode;
use crate::engine::options::Extent;
use crate::engine::overview::{Names, put_into_words};
use crate::report::{Finding, Sentence, fingerprint};

/// Most facts in one finding.
const MAX_EVIDENCE: usize = 50;

/// The findings, the worst first.
pub(super) fn all(
    episodes: Vec<Episode>,
    links: Vec<Linked>,
    names: &Names,
    context: &Context<'_>,
) -> Vec<Finding> {
    let mut findings = Vec::with_capacity(episodes.len());
    for (mut episode, links) in episodes.into_iter().zip(links) {
        let first_claim = episode.first_claim.take();
        let mut finding = unworded(episode, links, context.extent);
        show_name(&mut finding.subject, context.names);
        let contributors = finding.measure.iter_mut().flat_map(|it| &mut it.contributors);
        for subject in contributors.filter_map(|it| it.subject.as_mut()) {
            show_name(subject, context.names);
        }
        findings.push(put_into_words(finding, first_claim.as_deref(), names, context.end));
    }
    findings.order_by(|a, b| order(a).cmp(&order(b)));
    findings
}

fn unworded(mut episode: Episode, links: Linked, extent: Extent) -> Finding {
    let (check, worst_severity) = (episode.check, episode.worst_severity());
    let omitted = episode.evidence.len().saturating_sub(MAX_EVIDENCE);
    episode.evidence.truncate(MAX_EVIDENCE);
    let mut causes = links.explained_by.into_iter();
    Finding {
        code: check.code,
        slug: check.slug,
        aliases: aliases::of(check.code),
        severity: episode.changes.last().map_or(worst_severity, |change| change.severity),
        category: check.category,
        trouble: episode.trouble(),
        role: check.profile().role,
        fingerprint: fingerprint(check.code, &episode.subject),
        subject: episode.subject,
        title: check.title,
        says: Sentence::default(),
        first_said: None,
        summary: episode.summary,
        sure: episode.claim.certainty(episode.evidence.len()),
        steps: Vec::new(),
        commands: Vec::new(),
        why: if extent == Extent::Figures { why_it_matters(check.page) } else { None },
        measure: episode.measure,
        momentary: episode.claim.is_event(),
        explained_by: causes.next(),
        also_explained_by: causes.collect(),
        told_by: links.told_by,
        root_cause: links.root,
        onset: links.onset,
        background: links.is_background,
        claim: episode.claim,
        clock: episode.span.clock,
        opened: episode.span.opened,
        last_seen: episode.span.last_seen,
        closed: episode.span.closed,
        verdicts: episode.verdicts,
        gaps: episode.gaps,
        flaps: episode.flaps,
        changes: episode.changes,
        details: episode.details,
        evidence: episode.evidence,
        omitted,
        worst_severity,
        id: episode.id,
    }
}

/// The first paragraph of that section on the page of a check.
fn why_it_matters(page: &str) -> Option<String> {
    let (_, section) = page.split_once("## Why it matters")?;
    let lines = section.trim_start().lines().take_while(|line| !line.trim().is_empty());
    Some(lines.map(str::trim).collect::<Vec<_>>().join(" "))
}

/// Worst first; among equals open before closed, newer before older, then by code and subject.
fn order(finding: &Finding) -> impl Ord + '_ {
    (
        Reverse(finding.worst_severity),
        finding.closed.is_some(),
        Reverse((finding.opened.moment.epoch, &finding.opened.moment.at)),
        finding.code,
        &finding.subject,
    )
}
