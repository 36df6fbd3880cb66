//! What the first line has to say of the input: known servers that are missing at the end of the
//! recording, and large parts of the system that could not be checked.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::pasted::Pasted;
use super::unread::Unread;
use crate::engine::roll::{Absence, Absent, Lack, Presence};
use crate::internal::Trouble;
use crate::registry::Rules;
use crate::report::{
    Closed, EpochRow, Exception, Finding, Invocation, Sentence, Step, Subject, SystemReport,
};
use crate::words::{between, count};

/// Most names in a list, and one more if it is the last.
const NAMES: usize = 3;
/// Epochs of two collectors that are at most this far apart show the same moment.
const SAME_MOMENT_MS: i64 = 60_000;

/// What the end of a recording does not show.
#[derive(Default)]
pub(crate) struct Caveat {
    presence: Presence,
    /// The last epoch that the report covers.
    last: usize,
    unread: Unread,
    /// What the input has, if it has no epoch.
    only: Option<String>,
    /// The streams and consumers that were judged, if no server was.
    pub(super) judged: Vec<Subject>,
    pub(super) pasted: Pasted,
}

impl Caveat {
    /// `presences` has one entry for each epoch, and `last` is the last epoch that the report covers.
    pub(crate) fn of(report: &SystemReport, presences: &[Arc<Presence>], last: usize) -> Self {
        let epochs: Vec<(&EpochRow, &Presence)> =
            report.epochs.iter().zip(presences.iter().map(Arc::as_ref)).take(last + 1).collect();
        let mut presence = at_end(&epochs).cloned().unwrap_or_default();
        let explained = explained(report);
        presence.absent.retain(|one| {
            let server = Subject::Server { cluster: one.cluster.clone(), server: one.seat.clone() };
            !(matches!(one.absence, Absence::Silent | Absence::Gone) && explained.contains(&server))
        });
        let only = report.lacks_state().then(|| {
            if report.lacks_nats() {
                format!("Only {}: nothing here shows NATS itself", report.source_names())
            } else {
                format!("Only {} were checked", report.source_names())
            }
        });
        Self { presence, last, only, ..Self::default() }
    }

    /// The same, with what the files hold besides the epochs, and the subjects that stand in for servers.
    pub(crate) fn with(self, unread: &Unread, judged: Vec<Subject>) -> Self {
        Self { unread: unread.clone(), judged, ..self }
    }

    /// The same, with what was pasted.
    pub(crate) fn about(self, pasted: Pasted) -> Self {
        Self { pasted, ..self }
    }

    /// Whether all that it says is that the input is metrics.
    pub(super) fn is_only_about_metrics(&self) -> bool {
        let others = Presence { lacks: Vec::new(), ..self.presence.clone() };
        matches!(self.presence.lacks[..], [Lack::Metrics { .. }])
            && others.is_full()
            && self.unread.not_fetched().next().is_none()
            && self.unread.files().is_none()
    }

    /// Whether the input itself states trouble.
    pub(super) fn has_troubles(&self) -> bool {
        self.unread.troubles().is_some()
    }

    /// Whether a server is missing and may be down. One that nobody asked is only not included.
    pub(super) fn misses(&self, server: &Subject) -> bool {
        self.absent_as(server).any(|one| one.absence < Absence::NotScraped)
    }

    /// The missing servers of any cluster whose seat has the name of this subject.
    fn absent_as(&self, server: &Subject) -> impl Iterator<Item = &Absent> {
        let (all, name) = (&self.presence.absent, server.short_name());
        let first = all.partition_point(|one| one.seat.as_str() < name);
        all[first..].iter().take_while(move |one| one.seat == name)
    }

    /// Whether a finding is about the loss of a server that is missing in the last epoch of the report.
    pub(super) fn names(&self, finding: &Finding) -> bool {
        let is_there = |end: &Closed| end.moment.epoch <= self.last;
        !finding.closed.as_ref().is_some_and(is_there)
            && self.absent_as(&finding.subject).any(|server| is_about(finding, server))
    }

    /// Whether a finding is about one of the servers that hang, and so says what the caveat says.
    pub(super) fn tells(&self, finding: &Finding) -> bool {
        let is_hung = |server: &&Absent| server.absence == Absence::Hung;
        finding.is_current()
            && self.absent_as(&finding.subject).filter(is_hung).any(|one| is_about(finding, one))
    }

    /// The caveat in whole sentences, without the servers in `said`.
    pub(crate) fn sentences(&self, said: &[&Subject]) -> Sentence {
        let Presence { absent, unnamed, clusters, ports, lacks, .. } = &self.presence;
        // Raft groups know a server by its name alone.
        let said: BTreeSet<&str> = said.iter().map(|it| it.short_name()).collect();
        let mut groups: BTreeMap<Absence, Vec<&str>> = BTreeMap::new();
        for server in absent.iter().filter(|server| !said.contains(server.seat.as_str())) {
            groups.entry(server.absence).or_default().push(&server.seat);
        }
        // Where only some of them have a name, one sentence counts them all.
        let named = (*unnamed > 0).then(|| groups.remove(&Absence::NotIncluded)).flatten();
        let unnamed = unnamed + named.map_or(0, |names| names.len());
        let mut all: Vec<Sentence> =
            groups.iter().map(|(why, names)| missing(*why, names)).collect();
        if !ports.is_empty() {
            all.insert(0, list(ports).text(" did not answer"));
        }
        if unnamed > 0 {
            let (servers, are) = (count(unnamed, "server", "servers"), be(unnamed));
            all.push(format!("{servers} of the cluster {are} not included").into());
        }
        if !clusters.is_empty() {
            let kind = if clusters.len() > 1 { "Clusters " } else { "Cluster " };
            let rest = format!(" {} not included", be(clusters.len()));
            all.push(Sentence::from(kind).then(&list(clusters)).text(&rest));
        }
        all.extend(self.checked());
        all.extend(lacks.iter().filter_map(|lack| self.lacking(lack)));
        all.extend(self.only.as_deref().map(Sentence::from));
        all.splice(0..0, self.unread.troubles());
        all.extend(self.unread.not_fetched());
        all.extend(self.unread.files());
        all.iter().fold(Sentence::default(), |text, next| joined(text, &next.clone().text(".")))
    }

    /// What to do to get the rest.
    pub(super) fn first_step(&self) -> Option<Step> {
        let asked = self.presence.absent.iter().filter(|server| server.absence < Absence::Unusable);
        let names: Vec<&SmolStr> =
            asked.map(|server| &server.seat).chain(&self.presence.ports).collect();
        let words = |line: &str| line.split(' ').map(str::to_owned).collect();
        let in_system = |line| Invocation {
            command: words(line),
            system_account: true,
            ..Invocation::default()
        };
        let (says, run) = if !names.is_empty() {
            let says = Sentence::from("check the process and the log of ").then(&list(&names));
            (says, Invocation::default())
        } else if let Some(says) = self.unread.step() {
            (says.into(), Invocation::default())
        } else if self.presence.is_full() && self.only.is_none() {
            return None;
        } else {
            (
                "gather an archive of the whole system, and analyze that".into(),
                in_system("nats audit gather"),
            )
        };
        Some(Step { says, run, finding: None })
    }

    /// How many of the known servers answered, if some did not.
    fn checked(&self) -> Option<Sentence> {
        let Presence { checked, absent, unnamed, .. } = &self.presence;
        let known = checked.saturating_add(absent.len()).saturating_add(*unnamed);
        let were = if *checked == 1 { "was" } else { "were" };
        match checked {
            _ if known == *checked => None,
            0 => Some("No server was checked".into()),
            _ => Some(format!("{checked} of {known} servers {were} checked").into()),
        }
    }

    fn lacking(&self, lack: &Lack) -> Option<Sentence> {
        let on = |names: &[SmolStr]| {
            if names.len() == self.presence.checked {
                Sentence::default()
            } else {
                Sentence::from(" on ").then(&list(names))
            }
        };
        let not_checked = |what: &str, names: &[SmolStr], why: &str| {
            Sentence::from(format!("{what} not checked")).then(&on(names)).text(": ").text(why)
        };
        Some(match lack {
            Lack::Servers { has_account: true } => {
                "Servers were not checked: only an account was recorded".into()
            }
            Lack::Servers { .. } if self.checked().is_some() => return None,
            Lack::Servers { .. } => "No server was checked".into(),
            Lack::JetStream(names) => Sentence::from("JetStream is disabled")
                .then(&on(names))
                .text(": it is not configured, or the server shut it down after a storage error"),
            Lack::AllBut(_) if (1..=NAMES).contains(&self.pasted.sources.len()) => {
                let names = list(&self.pasted.sources);
                format!("Only part of the checks could run on the output of {names}").into()
            }
            Lack::AllBut(endpoints) if endpoints.is_empty() => {
                "Only part of the checks could run on this input".into()
            }
            Lack::AllBut(endpoints) => {
                let names: Vec<&str> = endpoints.iter().map(Endpoint::as_str).collect();
                let names = Sentence::default().names(&names, NAMES);
                format!("Only part of the checks could run: the input has only {names}").into()
            }
            Lack::Varz(names) => not_checked("Load and settings were", names, "VARZ is missing"),
            Lack::Jsz(names) => not_checked("JetStream was", names, "JSZ is missing"),
            Lack::Streams(names) => not_checked("Streams were", names, "no JSZ lists them"),
            Lack::OtherStreams => "Other streams were not checked: no JSZ lists them all".into(),
            Lack::Metrics { without_streams: false } => {
                "Only part of the checks could run on metrics".into()
            }
            Lack::Metrics { without_streams: true } => {
                "Only part of the checks could run on metrics, in which streams are missing".into()
            }
            Lack::Verdicts { .. } => "Most checks had too little data".into(),
        })
    }
}

/// The epoch that stands for the end of the recording. That is the last one, unless Ctrl-C cut it
/// short, or another collector saw the whole system at the same time.
fn at_end<'a>(epochs: &[(&EpochRow, &'a Presence)]) -> Option<&'a Presence> {
    let counts = |presence: &Presence| !presence.interrupted || presence.has_silence();
    let at = epochs.iter().rposition(|(_, presence)| counts(presence));
    let ((last, presence), before) =
        epochs.get(..=at.or(epochs.len().checked_sub(1))?)?.split_last()?;
    if presence.is_full() || presence.has_silence() {
        return Some(presence);
    }
    let own = before.iter().rposition(|(row, _)| row.collector == last.collector);
    let is_concurrent = |row: &EpochRow| {
        let is_near = between(&row.time, &last.time).is_some_and(|ms| ms <= SAME_MOMENT_MS);
        own.is_some() || is_near
    };
    let others = before[own.map_or(0, |own| own + 1)..].last();
    let full = others.filter(|(row, other)| is_concurrent(row) && other.is_full());
    Some(full.map_or(presence, |(_, other)| other))
}

/// The servers that are no loss if they left: they were replaced or scaled in, or the configuration accepts it.
fn explained(report: &SystemReport) -> BTreeSet<&Subject> {
    let is_replaced = |finding: &&Finding| {
        finding.is_current()
            && finding.trouble == Trouble::ServerDown
            && (finding.claim.circumstances().kind == "replaced"
                || finding.root_cause.as_ref().is_some_and(|root| root.kind == Trouble::ScaleIn))
    };
    let is_accepted = |one: &&Exception| {
        matches!(one.subject, Subject::Server { .. })
            && Rules::default()
                .find(one.code)
                .is_ok_and(|check| check.profile().trouble == Trouble::ServerDown)
    };
    let replaced = report.findings.iter().filter(is_replaced).map(|it| &it.subject);
    replaced.chain(report.exceptions.iter().filter(is_accepted).map(|it| &it.subject)).collect()
}

fn is_about(finding: &Finding, server: &Absent) -> bool {
    finding.trouble == Trouble::ServerDown && is(&finding.subject, server)
}

fn is(subject: &Subject, absent: &Absent) -> bool {
    matches!(subject, Subject::Server { cluster, server }
        if *cluster == absent.cluster && *server == absent.seat)
}

fn missing(absence: Absence, names: &[&str]) -> Sentence {
    let (are, its, it) =
        if names.len() > 1 { ("are", "their", "them") } else { ("is", "its", "it") };
    let rest = match absence {
        Absence::Hung => format!(" did not answer, though {its} peers still list {it}"),
        Absence::Silent => " did not answer".to_owned(),
        Absence::Unreachable => {
            format!(" could not be reached, though {its} peers still list {it}")
        }
        Absence::Offline => format!(" {are} missing, though the meta group still lists {it}"),
        Absence::Gone => format!(" {are} missing, and no peer lists {it} any more"),
        Absence::Unusable => " could not be checked: no reply is usable".to_owned(),
        Absence::NotScraped => " could not be checked: the scrape failed or is missing".to_owned(),
        Absence::NotIncluded => format!(" {are} not included"),
    };
    list(names).text(&rest)
}

fn list<T: AsRef<str>>(names: &[T]) -> Sentence {
    Sentence::default().names(names, NAMES)
}

const fn be(number: usize) -> &'static str {
    if number == 1 { "is" } else { "are" }
}

/// One sentence after the other; either may be empty.
pub(super) fn joined(first: Sentence, second: &Sentence) -> Sentence {
    let space = if first.is_empty() || second.is_empty() { "" } else { " " };
    first.text(space).then(second)
}
