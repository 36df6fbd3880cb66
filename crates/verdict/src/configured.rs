//! How a check judges the configuration of servers, and a move to another release.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::conf::{Place, ServerConfig, Setting, Value as Declared};
use serde_json::{Map, Value};
use smol_str::SmolStr;

use crate::releases::Release;
use crate::report::{Evidence, Severity, Subject};
use crate::settings::CheckSettings;
use crate::verdict::Claim;
use crate::words;

/// The endpoint of evidence from a configuration.
pub const CONFIG: &str = "CONFIG";

/// It is a pure function, like the rest of a check. It returns nothing for a subject that it does not apply to.
pub type ConfigRule = fn(&Setup<'_>) -> Vec<ConfigVerdict>;

/// How servers are configured, and what they are known to run.
#[derive(Clone, Copy)]
pub struct Setup<'a> {
    /// Those of the whole input, because a link may lead to another system. The engine drops the verdicts on these.
    pub servers: &'a [ConfiguredServer<'a>],
    /// The servers of this system in its last epoch or at the end of their logs.
    pub running: &'a [RunningServer],
    /// The endpoints and columns of that epoch that the check declares.
    pub view: Option<View<'a>>,
    /// When the input ends, if it has times.
    pub time: Option<Timestamp>,
    /// `--target-release`.
    pub target: Option<Release>,
    pub settings: CheckSettings<'a>,
    /// For each of `servers`. The first check that needs it fills it in for the others.
    pub release_matches: &'a OnceCell<Vec<Vec<ReleaseMatch>>>,
}

/// The lines of one configuration that a rule of the release data is about.
pub struct ReleaseMatch {
    /// Its position among the rules on settings.
    pub rule: usize,
    pub lines: Vec<Evidence>,
}

pub struct ConfiguredServer<'a> {
    pub config: &'a ServerConfig,
    pub subject: Subject,
    /// Several for a workload.
    pub processes: Vec<Process<'a>>,
}

/// A running server that a configuration belongs to.
#[derive(Clone, Copy)]
pub struct Process<'a> {
    pub server: &'a RunningServer,
    /// Whether the digest that it reports is that of the configuration, if both are known.
    pub has_same_digest: Option<bool>,
    /// Whether they belong together only because the input has no other server.
    pub is_assumed: bool,
}

pub struct RunningServer {
    pub subject: Subject,
    pub name: SmolStr,
    pub cluster: Option<SmolStr>,
    pub version: Option<SmolStr>,
    /// `host:port` for clients.
    pub address: Option<SmolStr>,
    /// Without `sha256:`.
    pub digest: Option<SmolStr>,
    /// Its settings, by their path in VARZ. A log has none.
    pub values: BTreeMap<SmolStr, Value>,
    /// Whether its log shows that the last reload failed.
    pub has_refused_reload: bool,
}

pub enum ConfigVerdict {
    Ok(Subject),
    /// The input lacks something that the verdict depends on.
    Unknown(Subject),
    Finding(Box<ConfigFinding>),
}

pub struct ConfigFinding {
    pub subject: Subject,
    pub kind: &'static str,
    /// Tells it from the others of its kind and subject. It must not depend on a path or a line.
    pub key: String,
    pub severity: Severity,
    pub claim: Claim,
    pub details: Map<String, Value>,
    /// The line to correct comes first.
    pub evidence: Vec<Evidence>,
}

impl ConfiguredServer<'_> {
    /// The version that it runs, or else the tag of its image, which may lack the patch number.
    pub fn version(&self) -> Option<&SmolStr> {
        let running = self.processes.iter().find_map(|it| it.server.version.as_ref());
        running.or_else(|| self.config.container.as_ref()?.release.as_ref())
    }

    pub fn finding(&self, kind: &'static str, severity: Severity, claim: Claim) -> ConfigFinding {
        ConfigFinding::new(self.subject.clone(), kind, severity, claim)
    }
}

impl ConfigFinding {
    pub fn new(subject: Subject, kind: &'static str, severity: Severity, claim: Claim) -> Self {
        Self {
            subject,
            kind,
            key: String::new(),
            severity,
            claim,
            details: Map::new(),
            evidence: Vec::new(),
        }
    }

    #[must_use]
    pub fn key(self, key: impl Into<String>) -> Self {
        Self { key: key.into(), ..self }
    }

    #[must_use]
    pub fn detail(mut self, name: &str, value: impl Into<Value>) -> Self {
        self.details.insert(name.to_owned(), value.into());
        self
    }

    #[must_use]
    pub fn cite(self, setting: &Setting) -> Self {
        self.cite_line(&setting.key, shown(&setting.value), &setting.place)
    }

    #[must_use]
    pub fn cite_line(mut self, name: &str, value: impl Into<Value>, place: &Place) -> Self {
        self.evidence.push(evidence(name, value.into(), place));
        self
    }
}

impl From<ConfigFinding> for ConfigVerdict {
    fn from(finding: ConfigFinding) -> Self {
        Self::Finding(Box::new(finding))
    }
}

/// The engine fills in its epoch.
pub fn evidence(name: &str, value: Value, place: &Place) -> Evidence {
    Evidence {
        name: name.to_owned(),
        value,
        epoch: 0,
        endpoint: CONFIG.to_owned(),
        source: place.file.to_string(),
        path: place.to_string(),
        where_: Some(place.to_string()),
    }
}

/// A value in words, with its unit.
pub fn shown(value: &Declared) -> String {
    match value {
        Declared::Block | Declared::Secret(_) | Declared::Withheld => "set".to_owned(),
        Declared::Unknown => "unknown".to_owned(),
        Declared::Switch(is_on) => is_on.to_string(),
        Declared::Bytes(bytes @ 0..) => words::bytes(bytes.unsigned_abs()),
        Declared::Number(number) | Declared::Bytes(number) => number.to_string(),
        Declared::Nanoseconds(nanoseconds) => words::duration_ms(nanoseconds / 1_000_000),
        Declared::Word(text)
        | Declared::Name(text)
        | Declared::Host(text)
        | Declared::Path(text)
        | Declared::Subject(text) => text.to_string(),
        Declared::Url(url) => match url.port {
            Some(port) => format!("{}://{}:{port}", url.scheme, url.host),
            None => format!("{}://{}", url.scheme, url.host),
        },
    }
}
