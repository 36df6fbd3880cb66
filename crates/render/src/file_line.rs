//! The line of a configuration file that a finding is about, for tools that annotate a repository.

use nats_hindsight_analyzer::report::Finding;
use nats_hindsight_verdict::configured::CONFIG;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct FileLine {
    /// A relative path with `/` between its parts.
    pub(crate) file: String,
    pub(crate) line: u32,
}

impl FileLine {
    pub(crate) fn of(finding: &Finding) -> Option<Self> {
        let fact = finding.evidence.iter().find(|fact| fact.endpoint == CONFIG)?;
        let (file, line) = fact.path.rsplit_once(':')?;
        // Code scanning refuses a whole upload for one path that leads out of the repository.
        let parts = file.split(['/', '\\']).filter(|part| !["", ".", ".."].contains(part));
        let file = parts.collect::<Vec<_>>().join("/");
        if file.is_empty() {
            return None;
        }
        Some(Self { file, line: line.parse::<u32>().ok()?.max(1) })
    }
}
