//! The headline: what is wrong, since when, how sure, and what to do first.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::order::IntoMap as _;

use super::events::is_advice;
use super::not_seen;
use super::says::{common_detail, names, names_with_kind, width};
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

pub(super) fn headline(report: &SystemReport) -> Headline {
    let findings: BTreeMap<&str, &Finding> =
        report.findings.iter().map(|finding| (finding.id.as_str(), finding)).into_map();
    let is_judged = report.checks.iter().any(|check| check.ok + check.finding > 0);
    let says = if is_judged {
        "Nothing wrong in what could be judged."
    } else {
        "Nothing could be judged."
    };
    let base = Headline {
        says: says.into(),
        not_seen: not_seen::not_seen(report),
        complete: report.epochs.iter().all(|epoch| epoch.complete)
            && not_seen::missing(report) == 0,
        looked_at: looked_at(report),
        judged: judged(report),
        ..Headline::default()
    };
    let Some(lead) = Lead::of(report, &findings) else {
        return Headline { also: advice(report), ..base };
    };
    let root = lead.root(report, &findings);
    let end = report.epochs.last().map_or("", |epoch| epoch.time.as_str());
    Headline {
        says: lead.says(root, report),
        also: lead.also(report),
        severity: Some(lead.severity),
        open: lead.open,
        since: lead.since(end),
        sure: lead.sure(),
        first_step: lead.first_step(root, report, &findings),
        ..base
    }
}

/// What could be better in a system in which nothing is wrong.
fn advice(report: &SystemReport) -> Sentence {
    let mut lines = report.events.iter().flat_map(|event| &event.lines);
    let Some(first) = lines.next() else { return Sentence::default() };
    let more = match lines.count() {
        0 => ".".to_owned(),
        more => format!("; {more} more."),
    };
    Sentence::from("Could be better: ").then(&first.says).text(&more)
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
            let words = finding.claim.short(&any, false, !self.open).to_string();
            match groups.iter_mut().find(|(known, _)| *known == words) {
                Some((_, group)) => group.push(finding),
                None => groups.push((words, vec![finding])),
            }
        }
        groups.into_iter().map(|(_, group)| group).collect()
    }

    fn says(&self, root: &Finding, report: &SystemReport) -> Sentence {
        let groups = self.groups();
        let mut says = Sentence::default();
        for (at, group) in groups.iter().take(CLAIMS).enumerate() {
            let subjects: Vec<&Subject> = group.iter().map(|finding| &finding.subject).collect();
            let named = names_with_kind(&subjects);
            let short = group[0].claim.short(&named, group.len() > 1, !self.open);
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
            let named = names_with_kind(&[&root.subject]);
            says = says.text("; ").then(&root.claim.short(&named, false, root.closed.is_some()));
        }
        says.capitalized().text(".")
    }

    /// Whether a finding explains all others of the headline, and is not about a server. Then only its detail can name
    /// the server behind them: an archive does not prove that a server is lost, but its meta group misses it.
    fn stands_in(&self, root: &Finding, report: &SystemReport) -> bool {
        let event = report.events.iter().find(|event| event.root == root.id);
        let explained: BTreeSet<&String> =
            event.iter().flat_map(|event| event.rows.iter().flatten()).collect();
        !matches!(root.subject, Subject::Server { .. })
            && self.findings.iter().all(|lead| explained.contains(&lead.id))
    }

    /// What is open besides.
    fn also(&self, report: &SystemReport) -> Sentence {
        let lead = |line: &Line| (line.severity, line.open) == (self.severity, self.open);
        let others =
            report.events.iter().filter(|event| !event.lines.iter().any(lead) || !self.open);
        let lines = others.flat_map(|event| &event.lines);
        // While something worse is open, nobody needs to know what is only worth knowing.
        let counts =
            |line: &Line| !is_advice(line) && (!self.open || line.severity > Severity::Info);
        let open: Vec<&Line> = lines.filter(|line| line.open && counts(line)).collect();
        match open.as_slice() {
            [] if self.open => Sentence::default(),
            [] => "Nothing is open at the end.".into(),
            all if self.open => {
                let all: Vec<Severity> = all.iter().map(|line| line.severity).collect();
                format!("Also open: {}.", severities(&all)).into()
            }
            [only] => Sentence::from("Still open: ").then(&only.says).text("."),
            [first, rest @ ..] => {
                let more = format!("; {} more.", rest.len());
                Sentence::from("Still open: ").then(&first.says).text(&more)
            }
        }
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
            open => open.unwrap_or(root).steps.first().cloned().unwrap_or_default(),
        }
    }

    /// Whether the findings were seen in the last epoch only, and their beginning is not known.
    fn is_single(&self, end: &str) -> bool {
        let unknown = |finding: &&Finding| {
            finding.opened.last_good.is_none() && finding.opened.moment.time == end
        };
        self.findings.iter().all(unknown)
    }

    /// When it began, with a bracket for each event, and whether it is over.
    fn since(&self, end: &str) -> Sentence {
        let mut brackets: Vec<(String, Vec<&Subject>)> = Vec::new();
        for finding in &self.findings {
            let bracket = began(finding, end);
            match brackets.iter_mut().find(|(known, _)| *known == bracket) {
                Some((_, subjects)) => subjects.push(&finding.subject),
                None => brackets.push((bracket, vec![&finding.subject])),
            }
        }
        let several = brackets.len() > 1;
        let mut since = Sentence::default();
        for (bracket, subjects) in brackets.iter().take(CLAIMS) {
            if several {
                since = since.then(&names(subjects)).text(": ");
            }
            since = since.text(bracket).text("; ");
        }
        let more: usize = brackets.iter().skip(CLAIMS).map(|(_, subjects)| subjects.len()).sum();
        if more > 0 {
            since = since.text(&format!("{more} more at other times; "));
        }
        // With a single epoch there is no later time at which it could still be so.
        if self.is_single(end) {
            return Sentence::from(brackets[0].0.as_str());
        }
        let closed = self.findings.iter().filter_map(|finding| finding.closed.as_ref());
        match closed.map(|closed| closed.moment.time.as_str()).max() {
            Some(last) if !self.open => {
                since.text(&format!("over by {}", second_beside(last, end)))
            }
            _ => since.text(&format!("still so at the end, {}", second_beside(end, end))),
        }
    }
}

fn with_detail(says: Sentence, group: &[&Finding], named: &Sentence) -> Sentence {
    match common_detail(group, named) {
        Some(detail) if width(&says) + width(&detail) + 2 <= COLUMNS => {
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

/// The times between which a finding began, beside the end of the recording.
fn began(finding: &Finding, end: &str) -> String {
    let first = second_beside(&finding.opened.moment.time, end);
    match &finding.opened.last_good {
        Some(good) => format!("between {} and {first}", second_beside(&good.time, end)),
        None => format!("at or before {first}"),
    }
}

fn looked_at(report: &SystemReport) -> Sentence {
    let mut parts = vec![count(report.servers.len(), "server", "servers")];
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
