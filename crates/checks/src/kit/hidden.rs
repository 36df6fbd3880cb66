//! Why a subject cannot be judged.

use nats_hindsight_model::rows::Missing;

use crate::report::Subject;
use crate::verdict::{Reason, Suspicion};

/// Why a subject cannot be judged, and who hides the answer.
#[derive(Clone, Debug)]
pub(crate) struct Hidden {
    pub(super) reason: Reason,
    pub(super) by: Vec<Subject>,
    /// Trouble that the epoch shows all the same.
    pub(super) suspicion: Option<Box<Suspicion>>,
}

impl Hidden {
    /// Why these servers hide something. A verdict has one reason, so the first in the order of reasons counts,
    /// with the servers that have it.
    pub(crate) fn of_servers(servers: impl IntoIterator<Item = (Subject, Reason)>) -> Option<Self> {
        let servers: Vec<(Subject, Reason)> = servers.into_iter().collect();
        let reason = servers.iter().map(|(_, reason)| *reason).min()?;
        let by = servers.into_iter().filter(|(_, own)| *own == reason).map(|(server, _)| server);
        Some(Self::behind_all(reason, by.collect()))
    }

    /// Hidden by some subjects.
    pub(super) fn behind_all(reason: Reason, by: Vec<Subject>) -> Self {
        Self { reason, by, suspicion: None }
    }

    /// The same, with trouble that the epoch shows and cannot prove.
    pub(crate) fn suspecting(self, suspicion: impl Into<Option<Suspicion>>) -> Self {
        Self { suspicion: suspicion.into().map(Box::new), ..self }
    }

    /// Who hides the answer.
    pub(crate) fn by(&self) -> &[Subject] {
        &self.by
    }

    /// The same, hidden by another subject.
    pub(crate) fn behind(self, other: &Subject) -> Self {
        Self { by: vec![other.clone()], ..self }
    }
}

impl From<Reason> for Hidden {
    fn from(reason: Reason) -> Self {
        Self::behind_all(reason, Vec::new())
    }
}

impl From<Missing> for Hidden {
    fn from(_: Missing) -> Self {
        Reason::FieldUnseen.into()
    }
}
