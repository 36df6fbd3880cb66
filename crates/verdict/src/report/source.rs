//! What each source of evidence covers.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Sentence, SystemReport};
use crate::words::count;

/// One kind of evidence about a system.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[doc(hidden)]
pub struct SourceCoverage {
    /// `epochs`, `metrics`, `logs`, `quoted errors`, `heap profiles`, `configuration files` or `Kubernetes objects`.
    pub name: String,
    /// How much of it there is, such as `3 logs`.
    pub extent: String,
    /// Whether it shows the state of the system at known moments, which most checks need.
    pub shows_state: bool,
    /// Whether it comes from NATS itself, and not from the platform that runs it.
    pub shows_nats: bool,
    /// What it refers to and the input lacks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gaps: Vec<Sentence>,
    /// The positions of its server configurations among those of the input.
    #[serde(skip)]
    pub configurations: Vec<usize>,
}

impl SourceCoverage {
    pub fn of_epochs(epochs: usize) -> Self {
        Self {
            name: "epochs".into(),
            extent: count(epochs, "epoch", "epochs"),
            shows_state: true,
            shows_nats: true,
            gaps: Vec::new(),
            configurations: Vec::new(),
        }
    }

    pub fn of_metrics(epochs: usize, gaps: Vec<Sentence>) -> Self {
        let extent = count(epochs, "scrape interval", "scrape intervals");
        Self { name: "metrics".into(), extent, gaps, ..Self::of_epochs(epochs) }
    }

    pub fn of_logs(logs: usize) -> Self {
        Self {
            name: "logs".into(),
            extent: count(logs, "log", "logs"),
            shows_state: false,
            shows_nats: true,
            gaps: Vec::new(),
            configurations: Vec::new(),
        }
    }

    pub fn of_errors(errors: usize) -> Self {
        Self {
            name: "quoted errors".into(),
            extent: count(errors, "quoted error", "quoted errors"),
            shows_state: false,
            shows_nats: true,
            gaps: Vec::new(),
            configurations: Vec::new(),
        }
    }

    pub fn of_configurations(configurations: Vec<usize>, gaps: Vec<Sentence>) -> Self {
        Self {
            name: "configuration files".into(),
            extent: count(configurations.len(), "server configuration", "server configurations"),
            shows_state: false,
            shows_nats: true,
            gaps,
            configurations,
        }
    }

    pub fn of_profiles(profiles: usize) -> Self {
        let extent = count(profiles, "heap profile", "heap profiles");
        Self { name: "heap profiles".into(), extent, ..Self::of_logs(0) }
    }

    pub fn of_pods(pods: usize) -> Self {
        Self {
            name: "Kubernetes objects".into(),
            extent: count(pods, "pod", "pods"),
            shows_state: false,
            shows_nats: false,
            gaps: Vec::new(),
            configurations: Vec::new(),
        }
    }
}

impl SystemReport {
    /// Lists a source. If it is the first, its extent is also the overview.
    #[doc(hidden)]
    pub fn add_source(&mut self, coverage: SourceCoverage) {
        if self.sources.is_empty() {
            let part = Sentence::from(coverage.extent.as_str());
            (self.overview.says, self.overview.parts) = (part.clone(), vec![part]);
        }
        self.sources.push(coverage);
    }

    /// Whether it has evidence, and none of that shows the state of the system.
    #[doc(hidden)]
    pub fn lacks_state(&self) -> bool {
        !self.sources.is_empty() && !self.sources.iter().any(|source| source.shows_state)
    }

    /// Whether it has evidence, and none of that comes from NATS itself.
    #[doc(hidden)]
    pub fn lacks_nats(&self) -> bool {
        !self.sources.is_empty() && !self.sources.iter().any(|source| source.shows_nats)
    }

    /// Its kinds of evidence, such as `logs and Kubernetes objects`.
    #[doc(hidden)]
    pub fn source_names(&self) -> String {
        let names: Vec<&str> = self.sources.iter().map(|source| source.name.as_str()).collect();
        names.join(" and ")
    }
}
