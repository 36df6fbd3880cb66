//! The entries of the catalogue and their families, as files have them.

use serde::Deserialize;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Severity {
    /// A healthy system prints it.
    Harmless,
    Info,
    Warning,
    Critical,
}

impl Severity {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Harmless => "harmless",
            Self::Info => "info",
            Self::Warning => "warning",
            Self::Critical => "critical",
        }
    }
}

/// Of several messages about one failure, the most specific one leads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Specificity {
    /// It has many possible causes, like a timeout.
    Symptom,
    #[default]
    Normal,
    /// It names the one thing to correct, like an expired certificate.
    Cause,
}

/// Messages about one part of NATS, with the defaults for those that do not say more.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Family {
    pub name: String,
    pub title: String,
    pub severity: Severity,
    pub means: String,
    pub causes: String,
    #[serde(rename = "do")]
    pub steps: Vec<String>,
}

/// One message, in all its wordings. In a catalogue, it has the defaults of its family.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    pub name: String,
    pub family: String,
    /// The forms that a line of the server begins with.
    #[serde(default)]
    pub log: Vec<String>,
    /// The forms that identify it in any text.
    #[serde(default)]
    pub error: Vec<String>,
    /// Forms in everyday words, which count only in text that is known to come from NATS.
    #[serde(default)]
    pub phrase: Vec<String>,
    /// Its codes in the JetStream API.
    #[serde(default)]
    pub codes: Vec<u16>,
    /// What happened, as a clause that may have fields.
    pub says: String,
    #[serde(default)]
    pub means: String,
    #[serde(default)]
    pub causes: String,
    #[serde(default, rename = "do")]
    pub steps: Vec<String>,
    /// A command for the first step, which only reads.
    pub command: Option<String>,
    pub(crate) severity: Option<Severity>,
    #[serde(default)]
    pub specificity: Specificity,
    /// Its class in the table of causes.
    pub trouble: Option<String>,
    /// Whether a healthy server prints it while it or a peer starts or shuts down.
    #[serde(default)]
    pub at_restarts: bool,
    /// Whether a few lines in a server's log are only information.
    #[serde(default)]
    pub if_repeated: bool,
    /// With a `{duration}` of fewer seconds than this, it is only information.
    pub slow_from: Option<u32>,
}

impl Entry {
    pub fn severity(&self) -> Severity {
        self.severity.unwrap_or(Severity::Warning)
    }

    pub fn forms(&self) -> impl Iterator<Item = &str> {
        self.log.iter().chain(&self.error).chain(&self.phrase).map(String::as_str)
    }

    pub(crate) fn inherit(&mut self, family: &Family) {
        self.severity.get_or_insert(family.severity);
        if self.means.is_empty() {
            self.means.clone_from(&family.means);
        }
        if self.causes.is_empty() {
            self.causes.clone_from(&family.causes);
        }
        if self.steps.is_empty() {
            self.steps.clone_from(&family.steps);
        }
    }
}
