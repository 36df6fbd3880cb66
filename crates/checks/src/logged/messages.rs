//! Warnings and errors that no other rule judges, as the catalogue of messages explains them.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_messages::{Explanation, Specificity};
use nats_hindsight_model::logs::{Burst, Kind, Normal, Scene, Server};

use super::kit::{MINUTE, Restarts, SEVERAL, asset_in_words, is_leaving, place, quotes, seat};
use crate::explained;
use crate::report::{Severity, Subject};
use crate::server::hint_035_logged_error::UNKNOWN_LINES;
use crate::verdict::{Claim, Episode, Hearing, Phrase, Verb};
use crate::words::{duration_ms, quantity};

const CHOSEN_LINES: u64 = 30;

/// The kinds of line that end with an error, which knows better what to do than their rule.
const WITH_CAUSE: [Kind; 14] = [
    Kind::Fatal,
    Kind::ConfigRefused,
    Kind::ReloadRefused,
    Kind::LinkTls,
    Kind::LinkError,
    Kind::ClientTls,
    Kind::AccountFetch,
    Kind::HealthFailed,
    Kind::CatchupFailed,
    Kind::ReplicaReset,
    Kind::WriteError,
    Kind::StoreCorrupt,
    Kind::NotRecovered,
    Kind::SourceFailed,
];

/// The explanation of a burst, if it names a cause.
pub(super) fn with_cause(burst: &Burst) -> Option<Explanation<'static, '_>> {
    if !WITH_CAUSE.contains(&burst.kind) {
        return None;
    }
    let known = burst.explanation()?;
    // The steps of an API error are for the client that made the request, and a downgrade has its own.
    if (burst.kind == Kind::SourceFailed
        && !known.advice().codes.is_empty()
        && known.advice().specificity < Specificity::Cause)
        || burst.class == "it needs a newer server"
    {
        return None;
    }
    let is_cause = match known.advice().specificity {
        Specificity::Symptom => false,
        Specificity::Normal => {
            known.cause.is_some()
                || matches!(burst.kind, Kind::Fatal | Kind::ConfigRefused | Kind::ReplicaReset)
        }
        Specificity::Cause => true,
    };
    (is_cause && explained::severity(&known).is_some()).then_some(known)
}

/// A claim with the steps and the meaning of the cause that a burst names.
pub(super) fn advised(claim: Claim, burst: &Burst) -> Claim {
    match with_cause(burst) {
        Some(known) => {
            let mut remedy = explained::remedy(&known);
            if known.advice().specificity == Specificity::Cause
                && let Some(meaning) = &mut remedy.circumstances_mut().meaning
            {
                meaning.cause = known
                    .cause
                    .as_ref()
                    .map(|cause| explained::filled(&known, cause.entry, &cause.entry.says));
            }
            claim.advised_by(remedy)
        }
        None => claim,
    }
}

/// `HINT_035`.
pub(crate) fn logged_errors(scene: &Scene, out: &mut Hearing<'_>) {
    let restarts = Restarts::of(scene);
    for server in &scene.servers {
        out.watched(seat(server), server);
        let is_chosen = is_chosen(server);
        let mut alike: BTreeMap<_, Vec<&Burst>> = BTreeMap::new();
        for burst in server
            .all_bursts()
            .iter()
            .filter(|it| may_be_trouble(it) && (is_chosen || !is_leaving(server, it)))
        {
            alike.entry((burst.kind, &burst.class, burst.cause())).or_default().push(burst);
        }
        for bursts in alike.values() {
            for bursts in bursts.chunk_by(|a, b| b.first.time - a.last().time < MINUTE) {
                let lines = Lines { server, bursts, is_chosen };
                let episode = match bursts[0].explanation() {
                    Some(known) => lines.explained(&known, &restarts),
                    None => lines.unknown(out.settings.count(&UNKNOWN_LINES)),
                };
                let Some(episode) = episode else { continue };
                out.tell(episode);
                // Of the kinds that other rules judge, one example is enough.
                if lines.have_own_rule() {
                    break;
                }
            }
        }
    }
}

/// Whether somebody picked a few lines from the middle of a log, and so asks about them even if they are routine.
fn is_chosen(server: &Server) -> bool {
    server.runs.iter().all(|run| !run.has_start)
        && server.runs.iter().map(|run| run.lines).sum::<u64>() <= CHOSEN_LINES
}

fn may_be_trouble(burst: &Burst) -> bool {
    burst.kind.entry().normal != Normal::Always
        && !matches!(burst.kind, Kind::CrashDump | Kind::Supervisor)
        && burst.class != "probe"
}

/// Bursts of one message that follow each other, about any streams and consumers. There is at least one.
struct Lines<'a> {
    server: &'a Server,
    bursts: &'a [&'a Burst],
    is_chosen: bool,
}

impl Lines<'_> {
    fn have_own_rule(&self) -> bool {
        !matches!(self.bursts[0].kind, Kind::Other | Kind::Unknown)
    }

    fn count(&self) -> u64 {
        self.bursts.iter().map(|burst| burst.count).sum()
    }

    fn last_time(&self) -> i64 {
        self.bursts.iter().map(|burst| burst.last().time).max().unwrap_or(0)
    }

    /// Whether it began and ended around a start or a shutdown.
    fn is_at_restart(&self, restarts: &Restarts) -> bool {
        let is_near = |time: i64| restarts.any_between(time - MINUTE, time + MINUTE);
        // How long the other kinds may go on is for their rules to say.
        is_near(self.bursts[0].first.time) && (self.have_own_rule() || is_near(self.last_time()))
    }

    fn explained(&self, known: &Explanation<'static, '_>, restarts: &Restarts) -> Option<Episode> {
        let (first, entry) = (self.bursts[0], known.operation.entry);
        let mut severity = explained::severity(known)?;
        let advice = known.advice();
        let is_routine = if advice.specificity == Specificity::Cause && severity > Severity::Info {
            advice.at_restarts
        } else {
            first.kind.entry().normal == Normal::AtRestarts
                || known.matches().any(|it| it.entry.at_restarts)
        };
        if (is_routine && self.is_at_restart(restarts)) || is_leaving(self.server, first) {
            if !self.is_chosen {
                return None;
            }
            severity = Severity::Info;
        }
        let longest = self.bursts.iter().map(|burst| burst.most).max().unwrap_or(0);
        let most_lines = self.bursts.iter().map(|burst| burst.count).max().unwrap_or(0);
        let is_rare = entry.if_repeated
            && most_lines < SEVERAL
            && (advice.if_repeated || advice.specificity < Specificity::Cause);
        if is_rare || entry.slow_from.is_some_and(|seconds| longest < u64::from(seconds) * 1000) {
            severity = Severity::Info;
        }
        let mut opening = if Subject::is_stand_in(&self.server.name) {
            Phrase::default()
        } else {
            Phrase::from("on ").subject().text(", ")
        };
        if first.kind == Kind::Unknown {
            opening = opening
                .text("an operation of ")
                .sentence(&asset_in_words(&first.about, "the server"))
                .text(" failed: ");
            severity =
                severity.min(if most_lines < SEVERAL && advice.specificity < Specificity::Cause {
                    Severity::Info
                } else {
                    Severity::Warning
                });
        }
        let mut detail = self.extent();
        if entry.slow_from.is_some() && self.count() > 1 {
            detail = detail.text(&format!(
                ", for up to {}",
                duration_ms(i64::try_from(longest).unwrap_or(i64::MAX))
            ));
        }
        let claim = explained::claim(known, opening).detail(detail);
        let mut episode = self
            .episode(&entry.name, severity, claim)
            .detail("family", entry.family.as_str())
            .detail("cause", known.cause.as_ref().map(|cause| cause.entry.name.as_str()));
        episode.is_fallback = severity == Severity::Info || first.is_debug || self.have_own_rule();
        Some(episode)
    }

    fn unknown(&self, least: u64) -> Option<Episode> {
        let first = self.bursts[0];
        if first.kind != Kind::Unknown || first.class != "error" || self.count() < least {
            return None;
        }
        let step = Phrase::from("read the log from ").name(&place(first));
        let claim = Claim::new(
            Verb::event("logged"),
            format!("{} of no known kind", quantity(self.count(), "error", "errors")),
            step,
        )
        .together("errors of no known kind")
        .detail(Phrase::default().name(&first.first.text));
        Some(self.episode("unknown", Severity::Warning, claim))
    }

    fn extent(&self) -> Phrase {
        let assets: BTreeSet<_> = self
            .bursts
            .iter()
            .map(|it| (&it.about.account, &it.about.stream, &it.about.consumer))
            .filter(|(_, stream, _)| !stream.is_empty())
            .collect();
        let lines = quantity(self.count(), "line", "lines");
        match (self.count(), assets.len()) {
            (1, _) => Phrase::default(),
            (_, 0 | 1) => lines.into(),
            (_, assets) => format!("{lines} about {assets} streams or consumers").into(),
        }
    }

    fn episode(&self, kind: &'static str, severity: Severity, claim: Claim) -> Episode {
        let (server, last) = (self.server, self.last_time());
        Episode::new(seat(server), (kind, severity), claim, self.bursts[0].first.time)
            .lasting(last, (server.to >= last + MINUTE).then_some(last))
            .quoting(self.bursts.iter().flat_map(|burst| quotes("message", server, burst)))
            .detail("lines", self.count())
    }
}
