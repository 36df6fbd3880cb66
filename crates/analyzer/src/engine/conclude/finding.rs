//! Writes the finding of each episode. Nothing changes it afterwards.

use std::cmp::Reverse;

use nats_hindsight_model::order::Order as _;

use super::Context;
use super::link::Links;
use crate::aliases;
use crate::engine::display::{by_ids, show_name};
use crate::engine::episode::Episode;
use crate::engine::options::Extent;
use crate::engine::overview::{Names, put_into_words};
use crate::report::{Finding, Sentence, fingerprint};

/// Most facts in one finding.
const MAX_EVIDENCE: usize = 50;

/// The findings, the worst first.
pub(super) fn all(
    mut episodes: Vec<Episode>,
    links: &[Links],
    context: &Context<'_>,
) -> Vec<Finding> {
    for episode in &mut episodes {
        show_name(&mut episode.subject, context.names);
    }
    let names = Names::in_claims(episodes.iter().map(|episode| (&episode.subject, &episode.claim)));
    let ids: Vec<String> = episodes.iter().map(|episode| episode.id.clone()).collect();
    let mut findings = Vec::with_capacity(episodes.len());
    for (mut episode, links) in episodes.into_iter().zip(links) {
        let first_claim = episode.first_claim.take();
        let finding = unworded(episode, links, &ids, context.extent);
        findings.push(put_into_words(finding, first_claim.as_deref(), &names, context.end));
    }
    findings.order_by(|a, b| order(a).cmp(&order(b)));
    findings
}

fn unworded(mut episode: Episode, links: &Links, ids: &[String], extent: Extent) -> Finding {
    let (check, worst_severity) = (episode.check, episode.worst_severity());
    let omitted = episode.evidence.len().saturating_sub(MAX_EVIDENCE);
    episode.evidence.truncate(MAX_EVIDENCE);
    let mut causes = links.causes.iter().map(|at| ids[*at].clone());
    Finding {
        code: check.code,
        slug: check.slug,
        aliases: aliases::of(check.code),
        severity: episode.changes.last().map_or(worst_severity, |change| change.severity),
        category: check.category,
        trouble: episode.trouble(),
        role: check.profile().role,
        fingerprint: fingerprint(check.code, &by_ids(&episode.subject)),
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
        told_by: links.told_by.map(|at| ids[at].clone()),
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
