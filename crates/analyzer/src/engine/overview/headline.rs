//! The headline: what is wrong, since when, how sure, and what to do first.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::order::IntoMap as _;

use super::caveat::{Caveat, SERVER_LOST, joined};
use super::events::is_advice;
use super::names::Names;
use super::not_seen;
use super::says::common_detail;
use super::since::since;
use crate::report::{
    Certainty, Finding, Headline, Line, Piece, Sentence, Severity, Subject, SystemReport,
};
use crate::words::{count, second_beside, severities, severity_word};

/// Most columns of the headline with a detail.
const COLUMNS: usize = 78;
/// Most claims in the headline; further findings are counted.
const CLAIMS: usize = 2;
/// Most checks that are named because they had nothing to judge.
const IDLE: usize = 3;

pub(super) fn headline(report: &SystemReport, caveat: &Caveat) -> Headline {
    let findings: BTreeMap<&str, &Finding> =
        report.findings.iter().map(|finding| (finding.id.as_str(), finding)).into_map();
    let base = without_findings(report, caveat);
    let lead = Lead::of(report, &findings);
    let base =
        if lead.as_ref().is_some_and(Lead::is_urgent) { base } else { with_unproven(base, report) };
    let Some(lead) = lead else {
        return Headline { also: advice(report), ..base };
    };
    let root = lead.root(report, &findings);
    let end = report.epochs.last().map_or("", |epoch| epoch.time.as_str());
    let first_step = if lead.is_urgent() || base.first_step.is_empty() {
        lead.first_step(root, report, &findings)
    } else {
        base.first_step.clone()
    };
    Headline {
        says: joined(
            if lead.is_urgent() { Sentence::default() } else { unproven(report) },
            &lead.first_line(root, report, caveat),
        ),
        also: lead.also(report, base.caveat.is_empty()),
        severity: Some(lead.severity),
        open: lead.open,
        since: since(&lead.findings, end),
        sure: lead.sure(),
        first_step,
        ..base
    }
}

/// The headline if nothing was found. It is an all-clear only if the input can prove one.
fn without_findings(report: &SystemReport, of_input: &Caveat) -> Headline {
    let is_judged = report.checks.iter().any(|check| check.ok + check.finding > 0);
    let nothing = Sentence::from(if is_judged || !report.unproven.is_empty() {
        ""
    } else {
        "Nothing could be judged."
    });
    let caveat = joined(nothing, &of_input.sentences(&[]));
    let is_clear = caveat.is_empty() && report.unproven.is_empty();
    Headline {
        says: if is_clear {
            "Nothing wrong in what could be judged.".into()
        } else if of_input.judged.is_empty() || !report.findings.is_empty() {
            caveat.clone()
        } else {
            let none = Sentence::from("No findings for ")
                .then(&Names::default().of(&of_input.judged.iter().collect::<Vec<_>>()));
            joined(caveat.clone(), &none.text("."))
        },
        caveat,
        first_step: of_input.first_step(),
        not_seen: not_seen::not_seen(report, is_clear),
        complete: is_clear
            && report.epochs.iter().all(|epoch| epoch.complete)
            && not_seen::missing(report) == 0,
        looked_at: looked_at(report, &of_input.judged),
        judged: judged(report),
        ..Headline::default()
    }
}

/// What the input shows and cannot prove comes first, unless something urgent is proven.
fn with_unproven(headline: Headline, report: &SystemReport) -> Headline {
    let Some(first) = report.unproven.first() else { return headline };
    let caveat = joined(unproven(report), &headline.caveat);
    Headline { says: caveat.clone(), caveat, first_step: first.proof.clone(), ..headline }
}

fn unproven(report: &SystemReport) -> Sentence {
    let Some((first, rest)) = report.unproven.split_first() else { return Sentence::default() };
    let more = if rest.is_empty() { ".".to_owned() } else { format!("; {} more.", rest.len()) };
    Sentence::from("Not proven: ").then(&first.says).text(&more)
}

/// What could be better in a system in which nothing is wrong.
fn advice(report: &SystemReport) -> Sentence {
    let lines: Vec<&Line> = report.events.iter().flat_map(|event| &event.lines).collect();
    first_of("Could be better", &lines)
}

/// The findings that the headline is about: the worst, and of these the open ones, if there are any.
struct Lead<'a> {
    severity: Severity,
    open: bool,
    findings: Vec<&'a Finding>,
}

impl<'a> Lead<'a> {
    fn of(report: &SystemReport, findings: &BTreeMap<&str, &'a Finding>) -> Option<Self> {
        let lines =
            || report.events.iter().flat_map(|event| &event.lines).filter(|l| !is_advice(l));
        let (severity, open) = lines().map(|line| (line.severity, line.open)).max()?;
        let rows = report.events.iter().flat_map(|event| event.rows.iter().zip(&event.lines));
        let leads = rows
            .filter(|(_, line)| (line.severity, line.open) == (severity, open) && !is_advice(line));
        // Each row has all findings of its subjects. The last one of each subject counts.
        let mut seen: BTreeSet<(&str, &Subject)> = BTreeSet::new();
        let all = leads.flat_map(|(row, _)| row).filter_map(|id| findings.get(id.as_str()));
        let findings = all.copied().filter(|finding| seen.insert((finding.code, &finding.subject)));
        Some(Self { severity, open, findings: findings.collect() })
    }

    /// The finding at the root of the first event, which the first step is about.
    fn root(&self, report: &SystemReport, findings: &BTreeMap<&str, &'a Finding>) -> &'a Finding {
        let first = self.findings[0];
        let of_first = |row: &Vec<String>| row.contains(&first.id);
        let event = report.events.iter().find(|event| event.rows.iter().any(of_first));
        event.and_then(|event| findings.get(event.root.as_str()).copied()).unwrap_or(first)
    }

    /// Findings with the same short claim, in the order of the report.
    fn groups(&self) -> Vec<Vec<&'a Finding>> {
        let mut groups: Vec<(String, Vec<&Finding>)> = Vec::new();
        for finding in &self.findings {
            let any = Sentence::from(finding.subject.kind());
            let words = finding.claim.short(&any, false, !finding.is_current()).to_string();
            match groups.iter_mut().find(|(known, _)| *known == words) {
                Some((_, group)) => group.push(finding),
                None => groups.push((words, vec![finding])),
            }
        }
        groups.into_iter().map(|(_, group)| group).collect()
    }

    /// Whether somebody has to act now.
    fn is_urgent(&self) -> bool {
        self.open && self.severity > Severity::Info
    }

    /// The findings and the caveat. Missing servers come first, because they often are the cause, and
    /// each is named once. That the input is thin comes behind what is urgent.
    fn first_line(&self, root: &'a Finding, report: &SystemReport, caveat: &Caveat) -> Sentence {
        let is_told = |finding: &Finding| self.is_urgent() && caveat.tells(finding);
        let findings = self.findings.iter().copied().filter(|finding| !is_told(finding));
        let rest = Self { findings: findings.collect(), ..*self };
        let Some(first) = rest.findings.first() else { return caveat.sentences(&[]) };
        let (says, said) = rest.says(if is_told(root) { first } else { root }, report);
        let names_loss = said.iter().any(|one| one.code == SERVER_LOST && one.is_current());
        let comes_first = names_loss || (self.is_urgent() && !caveat.misses_servers());
        if comes_first && rest.findings.len() == self.findings.len() {
            joined(says, &caveat.sentences(&said))
        } else {
            joined(caveat.sentences(&said), &says)
        }
    }

    /// The sentence, and the findings that it spells out.
    fn says(&self, root: &'a Finding, report: &SystemReport) -> (Sentence, Vec<&'a Finding>) {
        let groups = self.groups();
        let mut said: Vec<&Finding> = groups.iter().take(CLAIMS).flatten().copied().collect();
        let mut says = Sentence::default();
        for (at, group) in groups.iter().take(CLAIMS).enumerate() {
            let subjects: Vec<&Subject> = group.iter().map(|finding| &finding.subject).collect();
            let named = Names::default().with_kind(&subjects);
            let short = group[0].claim.short(&named, group.len() > 1, !group[0].is_current());
            says = says.text(if at == 0 { "" } else { "; " }).then(&short);
            if groups.len() == 1 || (group[0].id == root.id && self.stands_in(root, report)) {
                says = with_detail(says, group, &named);
            }
        }
        let more: usize = groups.iter().skip(CLAIMS).map(Vec::len).sum();
        if more > 0 {
            says = says.text(&format!("; {more} more {}", severity_word(self.severity, more)));
        } else if !self.findings.iter().any(|lead| lead.id == root.id)
            && !names_subject(&says, root)
        {
            let named = Names::default().with_kind(&[&root.subject]);
            says = says.text("; ").then(&root.claim.short(&named, false, !root.is_current()));
            said.push(root);
        }
        (says.capitalized().text("."), said)
    }

    /// Whether a finding explains all others of the headline, and is not about a server. Then only its detail can name
    /// the server behind them: a single archive does not show that a server was there, but its meta group misses it.
    fn stands_in(&self, root: &Finding, report: &SystemReport) -> bool {
        let event = report.events.iter().find(|event| event.root == root.id);
        let explained: BTreeSet<&String> =
            event.iter().flat_map(|event| event.rows.iter().flatten()).collect();
        !matches!(root.subject, Subject::Server { .. })
            && self.findings.iter().all(|lead| explained.contains(&lead.id))
    }

    /// What is open besides. That nothing is, is an all-clear too, so it needs `is_clear`.
    fn also(&self, report: &SystemReport, is_clear: bool) -> Sentence {
        let lead = |line: &Line| (line.severity, line.open) == (self.severity, self.open);
        let others =
            report.events.iter().filter(|event| !event.lines.iter().any(lead) || !self.open);
        let lines = others.flat_map(|event| &event.lines);
        // While something worse is open, nobody needs to know what is only worth knowing.
        let counts =
            |line: &Line| !is_advice(line) && (!self.open || line.severity > Severity::Info);
        let (current, unseen): (Vec<&Line>, Vec<&Line>) =
            lines.filter(|line| line.open && counts(line)).partition(|line| line.is_current());
        let end = report.epochs.last().map_or("", |epoch| epoch.time.as_str());
        let seen = unseen.first().and_then(|line| line.last_seen.as_ref());
        let seen = seen.map_or_else(String::new, |seen| second_beside(&seen.time, end));
        if self.open {
            return joined(
                counted("Also open", &current),
                &counted("Not judged at the end", &unseen),
            );
        }
        if current.is_empty() && unseen.is_empty() && is_clear {
            return "Nothing is open at the end.".into();
        }
        joined(
            first_of("Still open", &current),
            &first_of(&format!("Last seen at {seen}"), &unseen),
        )
    }

    /// How sure the first thing is that the headline says. Of several findings the least sure one counts.
    fn sure(&self) -> Option<Certainty> {
        let rank = |finding: &&&Finding| {
            ["in_part", "concluded"].iter().position(|level| *level == finding.sure.level)
        };
        let groups = self.groups();
        let least =
            groups.first()?.iter().min_by_key(|finding| rank(finding).unwrap_or(usize::MAX));
        least.map(|finding| finding.sure.clone())
    }

    /// The first step for what is open and matters. If nothing is, a severe problem still has a cause to find.
    fn first_step(
        &self,
        root: &Finding,
        report: &SystemReport,
        findings: &BTreeMap<&str, &Finding>,
    ) -> Sentence {
        let matters =
            |line: &Line| line.severity > Severity::Info || self.severity == Severity::Info;
        let is_open = |line: &Line| line.open && !is_advice(line) && matters(line);
        let mut open = report.events.iter().filter(|event| event.lines.iter().any(is_open));
        let open = open.next().and_then(|event| findings.get(event.root.as_str()).copied());
        match open.filter(|_| !self.open) {
            None if !self.open && self.severity == Severity::Info => "nothing: it is over".into(),
            open => {
                let finding = open.unwrap_or(root);
                let is_stale = finding.closed.is_none() && !finding.is_current();
                let again = if is_stale { "record again; if it is still so, " } else { "" };
                Sentence::from(again).then(&finding.steps.first().cloned().unwrap_or_default())
            }
        }
    }
}

/// `label: 2 warnings.`; empty without lines.
fn counted(label: &str, lines: &[&Line]) -> Sentence {
    let all: Vec<Severity> = lines.iter().map(|line| line.severity).collect();
    if all.is_empty() {
        Sentence::default()
    } else {
        format!("{label}: {}.", severities(&all)).into()
    }
}

/// `label: what the first line says; 2 more.`; empty without lines.
fn first_of(label: &str, lines: &[&Line]) -> Sentence {
    let Some((first, rest)) = lines.split_first() else { return Sentence::default() };
    let more = if rest.is_empty() { ".".to_owned() } else { format!("; {} more.", rest.len()) };
    Sentence::from(label).text(": ").then(&first.says).text(&more)
}

fn with_detail(says: Sentence, group: &[&Finding], named: &Sentence) -> Sentence {
    match common_detail(group, named) {
        Some(detail) if says.to_string().len() + detail.to_string().len() + 2 <= COLUMNS => {
            says.text(": ").then(&detail)
        }
        _ => says,
    }
}

fn names_subject(says: &Sentence, finding: &Finding) -> bool {
    says.pieces().iter().any(|piece| match piece {
        Piece::Name(name) => name == finding.subject.short_name(),
        Piece::Text(_) => false,
    })
}

fn looked_at(report: &SystemReport, assets: &[Subject]) -> Sentence {
    let of_kind = |kind: &str| {
        let number = assets.iter().filter(|subject| subject.kind() == kind).count();
        (number > 0).then(|| count(number, kind, &format!("{kind}s")))
    };
    let mut parts: Vec<String> = ["stream", "consumer"].into_iter().filter_map(of_kind).collect();
    if parts.is_empty() {
        parts.push(count(report.servers.len(), "server", "servers"));
    }
    if !report.services.is_empty() {
        parts.push(count(report.services.len(), "service", "services"));
    }
    let epochs = count(report.epochs.len(), "epoch", "epochs");
    format!("{} in {epochs}", parts.join(" and ")).into()
}

fn judged(report: &SystemReport) -> Sentence {
    let total = |of: fn(&crate::report::CheckTotals) -> usize| -> usize {
        report.checks.iter().map(of).sum()
    };
    let (ok, finding) = (total(|check| check.ok), total(|check| check.finding));
    let busy = report.checks.iter().filter(|check| check.subjects > 0).count();
    let idle: Vec<&str> =
        report.checks.iter().filter(|check| check.subjects == 0).map(|check| check.code).collect();
    let good = match (ok, finding) {
        (0, 0) => String::new(),
        (_, 0) => ", all good".to_owned(),
        _ => format!(", {finding} not good"),
    };
    let judgements = count(ok + finding, "judgement", "judgements");
    let text = format!("{judgements} by {}{good}", count(busy, "check", "checks"));
    match idle.as_slice() {
        [] => text.into(),
        few if few.len() <= IDLE => {
            format!("{text}. {} had nothing to judge", few.join(", ")).into()
        }
        many => format!("{text}. {} checks had nothing to judge", many.len()).into(),
    }
}
