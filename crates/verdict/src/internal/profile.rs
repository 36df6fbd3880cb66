//! What a check declares about the meaning of its findings.

use serde::{Deserialize, Serialize};

use super::Trouble;
use crate::report::Severity;

/// The place that the findings of a check take in a report.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// A fault that leads among those of its severity.
    DataLoss,
    /// At info, a suggestion. Above that, a fault.
    Advice,
    /// Something that could happen. What did happen comes first.
    Risk,
    /// At info, a suggestion. Above that, a risk.
    Advisory,
    /// Something that is or was wrong.
    #[default]
    #[serde(other)]
    Fault,
}

impl Role {
    /// All roles, by their names in files and reports.
    pub const NAMED: [(&str, Self); 5] = [
        ("fault", Self::Fault),
        ("data_loss", Self::DataLoss),
        ("advice", Self::Advice),
        ("risk", Self::Risk),
        ("advisory", Self::Advisory),
    ];

    /// Whether a finding of this severity only says what could be better.
    pub const fn advises(self, severity: Severity) -> bool {
        matches!((self, severity), (Self::Advice | Self::Advisory, Severity::Info))
    }

    pub const fn is_risk(self) -> bool {
        matches!(self, Self::Risk | Self::Advisory)
    }

    pub const fn is_fault(&self) -> bool {
        matches!(self, Self::Fault)
    }
}

/// The values in the tables of a report that a finding highlights, by their fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Marks {
    /// In the row of its subject.
    pub field: Option<&'static str>,
    /// Whether it also marks the connections that its evidence cites.
    pub connections: bool,
    /// In the rows of these connections.
    pub connection_field: Option<&'static str>,
}

/// The role of a check, its class of trouble, and what it marks in tables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Profile {
    pub role: Role,
    pub trouble: Trouble,
    /// The kinds of its findings that belong to another class.
    pub kinds: &'static [(&'static str, Trouble)],
    pub marks: Marks,
    /// Whether it reports consumers without a client, which `may_be_zero` can allow.
    pub misses_clients: bool,
}

impl Profile {
    /// For a check that declares nothing.
    pub const PLAIN: Self = Self {
        role: Role::Fault,
        trouble: Trouble::Other,
        kinds: &[],
        marks: Marks { field: None, connections: false, connection_field: None },
        misses_clients: false,
    };

    /// The class of a finding of this kind.
    pub fn trouble_of(&self, kind: &str) -> Trouble {
        let other = self.kinds.iter().find(|(known, _)| *known == kind);
        other.map_or(self.trouble, |(_, trouble)| *trouble)
    }
}
