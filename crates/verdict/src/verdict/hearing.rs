//! What a check says about server logs. A log has no epochs, so a check gives episodes with their own times.

use nats_hindsight_model::logs::{Burst, Kind, Place, SECOND, Server};
use serde_json::{Map, Value};
use smol_str::SmolStr;

use crate::report::{Claim, Severity, Subject};
use crate::settings::{CheckSettings, Threshold};

/// Episodes of one subject and kind with less time between them are one.
const APART: i64 = 60 * SECOND;

/// Most lines that one episode quotes.
const MAX_QUOTES: usize = 50;

/// A line that an episode rests on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quote {
    /// What it shows.
    pub name: &'static str,
    /// The server that logged it.
    pub server: SmolStr,
    /// Its kind in the catalogue of log lines.
    pub kind: Kind,
    /// Microseconds since 1970, by the clock of the scene.
    pub time: i64,
    /// `FILE:LINE`.
    pub place: String,
    /// Its message, with secrets masked.
    pub text: String,
}

impl Quote {
    /// Quotes one line of a burst.
    pub fn of(name: &'static str, server: &Server, burst: &Burst, line: &Place) -> Self {
        let place = format!("{}:{}", burst.file, line.line);
        Self {
            name,
            server: server.name.clone(),
            kind: burst.kind,
            time: line.time,
            place,
            text: line.text.clone(),
        }
    }
}

/// Something that was wrong for a time. Times are microseconds on the clock of its scene.
#[derive(Clone, Debug)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub struct Episode {
    /// What it is about.
    pub subject: Subject,
    /// The `kind` in the details of its finding.
    pub kind: &'static str,
    /// Its severity, unless the configuration sets another.
    pub severity: Severity,
    /// What its finding says.
    pub claim: Claim,
    /// The details of its finding.
    pub details: Map<String, Value>,
    /// The evidence of its finding.
    pub quotes: Vec<Quote>,
    /// When it began, in microseconds since 1970 by the clock of the scene.
    pub from: i64,
    /// The last time at which it is known to have lasted.
    pub seen: i64,
    /// When it was over, if the logs show that.
    pub until: Option<i64>,
    /// Whether it is too little for a finding, and only adds to one that the epochs have.
    pub only_confirms: bool,
    /// Whether it knows the cause, so that its claim replaces that of the epochs.
    pub explains: bool,
    /// Whether its subject is only an address, which may be any subject of the epochs.
    pub is_vague: bool,
    /// Whether it is reported only if nothing else is wrong, and then as info.
    #[doc(hidden)]
    pub is_fallback: bool,
}

impl Episode {
    /// An episode that is known at one time only.
    pub fn new(
        subject: Subject,
        (kind, severity): (&'static str, Severity),
        claim: Claim,
        from: i64,
    ) -> Self {
        let (details, quotes) = (Map::new(), Vec::new());
        let (only_confirms, explains, is_vague) = (false, false, false);
        Self {
            subject,
            kind,
            severity,
            claim,
            details,
            quotes,
            from,
            seen: from,
            until: None,
            only_confirms,
            explains,
            is_vague,
            is_fallback: false,
        }
    }

    /// It lasted at least until `seen`, and was over at `until`.
    #[must_use]
    pub fn lasting(self, seen: i64, until: Option<i64>) -> Self {
        let until = until.map(|until| until.max(self.from));
        Self { seen: seen.min(until.unwrap_or(seen)).max(self.from), until, ..self }
    }

    /// Adds lines as evidence.
    #[must_use]
    pub fn quoting(mut self, quotes: impl IntoIterator<Item = Quote>) -> Self {
        self.quotes.extend(quotes.into_iter().take(MAX_QUOTES.saturating_sub(self.quotes.len())));
        self
    }

    /// Adds a field to the details of its finding.
    #[must_use]
    pub fn detail(mut self, name: &str, value: impl Into<Value>) -> Self {
        self.details.insert(name.to_owned(), value.into());
        self
    }

    /// It is a finding of its own only if this holds.
    #[must_use]
    pub fn if_enough(self, is_enough: bool) -> Self {
        Self { only_confirms: !is_enough, ..self }
    }

    /// Sets whether its claim names the cause of a finding that the epochs have.
    #[must_use]
    pub fn explaining(self, explains: bool) -> Self {
        Self { explains, ..self }
    }

    /// Whether a later episode goes on with this one, as the same trouble in the log of another server does.
    fn is_continued_by(&self, next: &Self) -> bool {
        let reach = if self.claim.is_event() {
            self.seen - 1
        } else {
            self.until.unwrap_or(self.seen + APART)
        };
        (&self.subject, self.kind) == (&next.subject, next.kind)
            && self.is_fallback == next.is_fallback
            && next.from <= reach
    }

    fn absorb(&mut self, mut next: Self) {
        if next.until.unwrap_or(next.seen) > self.until.unwrap_or(self.seen) {
            self.until = next.until;
        }
        self.seen = self.seen.max(next.seen);
        if (!next.only_confirms, next.severity) > (!self.only_confirms, self.severity) {
            (self.severity, self.only_confirms, self.explains) =
                (next.severity, next.only_confirms, next.explains);
            (self.claim, self.details) = (next.claim, next.details);
        }
        next.quotes.retain(|quote| !self.quotes.contains(quote));
        self.quotes.extend(next.quotes);
        self.quotes.truncate(MAX_QUOTES);
    }
}

/// Everything that a check says about one scene.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Heard {
    /// By subject, kind and time.
    pub episodes: Vec<Episode>,
    /// Subjects with the times in which a log would show their fault.
    pub watched: Vec<(Subject, i64, i64)>,
}

/// The settings of a check, and what it has said about a scene so far.
#[derive(Debug)]
pub struct Hearing<'a> {
    /// The thresholds of the check.
    pub settings: CheckSettings<'a>,
    heard: Heard,
}

impl<'a> Hearing<'a> {
    /// A hearing in which nothing has been said yet.
    pub fn new(settings: CheckSettings<'a>) -> Self {
        Self { settings, heard: Heard::default() }
    }

    /// A threshold in the unit of the times of a scene.
    pub fn micros(&self, threshold: &Threshold) -> i64 {
        // No log is this long, and a time may be added to it.
        self.settings.millis(threshold).saturating_mul(1000).min(i64::MAX / 4)
    }

    /// Reports an episode.
    pub fn tell(&mut self, episode: Episode) {
        self.heard.episodes.push(episode);
    }

    /// The fault of this check always writes a line, so a subject is good wherever this log has no episode.
    pub fn watched(&mut self, subject: Subject, log: &Server) {
        if log.is_whole() {
            self.heard.watched.push((subject, log.from, log.to));
        }
    }

    /// All that was said, with overlapping episodes of one subject and kind merged.
    pub fn finish(self) -> Heard {
        let mut all = self.heard.episodes;
        all.sort_by(|a, b| (&a.subject, a.kind, a.from).cmp(&(&b.subject, b.kind, b.from)));
        let mut episodes: Vec<Episode> = Vec::new();
        for next in all {
            match episodes.last_mut().filter(|last| last.is_continued_by(&next)) {
                Some(last) => last.absorb(next),
                None => episodes.push(next),
            }
        }
        Heard { episodes, ..self.heard }
    }
}
