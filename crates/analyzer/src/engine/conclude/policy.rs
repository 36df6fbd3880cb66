//! What the configuration makes of what checks find: severities, exceptions and the baseline.

use jiff::Timestamp;

use crate::check::Check;
use crate::engine::episode::Episode;
use crate::report::{Exception, Severity, Subject};
use crate::settings::Settings;

#[derive(Clone, Copy)]
pub(in crate::engine) struct Policy<'a> {
    settings: &'a Settings,
}

/// Why the configuration keeps something out of the report.
pub(in crate::engine) struct Acceptance {
    pub(in crate::engine) kind: &'static str,
    pub(in crate::engine) reason: String,
}

impl<'a> Policy<'a> {
    pub(in crate::engine) const fn new(settings: &'a Settings) -> Self {
        Self { settings }
    }

    fn severity(self, check: &Check) -> Option<Severity> {
        self.settings.severities.get(check.code).copied()
    }

    /// The fold asks this in each epoch, because an exception may expire while the trouble lasts.
    pub(in crate::engine) fn accepts(
        self,
        check: &Check,
        subject: &Subject,
        severity: Severity,
        time: Timestamp,
    ) -> Option<Acceptance> {
        let severity = self.severity(check).unwrap_or(severity);
        let exceptions = &self.settings.exceptions;
        if let Some((kind, reason)) = exceptions.accept(check.code, subject, (severity, time)) {
            return Some(Acceptance { kind, reason });
        }
        if !check.profile().misses_clients {
            return None;
        }
        let reason = exceptions.without_client(subject)?.reason.clone();
        Some(Acceptance { kind: "may_be_zero", reason })
    }

    /// The entry in the report of an episode that is accepted as a whole.
    pub(super) fn exception(self, episode: &Episode) -> Option<Exception> {
        let Episode { check, subject, span, .. } = episode;
        let time = span.opened.moment.when().parse().ok()?;
        let Acceptance { kind, reason } =
            self.accepts(check, subject, episode.worst_severity(), time)?;
        let epochs = vec![[span.opened.moment.epoch, span.last_seen.epoch]];
        Some(Exception { kind, code: check.code, subject: subject.clone(), reason, epochs })
    }

    pub(super) fn apply(self, episode: &mut Episode) {
        if let Some(severity) = self.severity(episode.check) {
            episode.set_severity(severity);
        }
    }
}
