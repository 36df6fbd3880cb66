//! Sums up the checks of this family in one answer.

use super::{upgrade_001_settings, upgrade_002_path, upgrade_003_defects, upgrade_004_restart};
use crate::check::Check;
use crate::internal::{Bearing, Trouble};
use crate::releases::{Release, Releases};
use crate::report::{Finding, Readiness, Sentence, Severity, SystemReport};

/// A part of the answer.
struct Topic {
    check: &'static Check,
    name: &'static str,
    needs: &'static str,
}

const VERSIONS: &str = "a known version for every server";

static TOPICS: [Topic; 4] = [
    Topic {
        check: &upgrade_001_settings::CHECK,
        name: "the settings",
        needs: "every server's whole configuration, and release data on its keys",
    },
    Topic { check: &upgrade_002_path::CHECK, name: "the upgrade path", needs: VERSIONS },
    Topic { check: &upgrade_003_defects::CHECK, name: "the fixes", needs: VERSIONS },
    Topic {
        check: &upgrade_004_restart::CHECK,
        name: "R1 streams",
        needs: "a recording or archive with all streams and consumers",
    },
];

/// Whether a system can move to a release. `ran` are the checks that were selected.
pub fn readiness(
    report: &SystemReport,
    target: Release,
    data: &Releases,
    ran: &[&Check],
) -> Readiness {
    let is_checked = |topic: &&Topic| {
        report.checks.iter().any(|it| it.code == topic.check.code && it.unknown == 0)
    };
    let unchecked: Vec<&Topic> = TOPICS.iter().filter(|it| !is_checked(it)).collect();
    let is_accepted =
        report.exceptions.iter().any(|it| TOPICS.iter().any(|topic| topic.check.code == it.code));
    let nothing = if is_accepted { "Apart from accepted findings, nothing" } else { "Nothing" };
    let (answer, says) = if data.is_newer(target) {
        (
            "unknown",
            format!(
                "Cannot tell whether {target} is safe: it is newer than the release data of {}.",
                data.date
            ),
        )
    } else if report.findings.iter().any(blocks) {
        ("blocked", format!("Not ready for {target}."))
    } else if report.findings.iter().any(is_open_problem) {
        ("blocked", format!("Resolve the open problems before the move to {target}."))
    } else if unchecked.is_empty() {
        ("ready", format!("{nothing} blocks the move to {target}."))
    } else if unchecked.len() == TOPICS.len() {
        ("unknown", format!("Cannot tell from this input whether the move to {target} is safe."))
    } else {
        (
            "unknown",
            format!(
                "{nothing} in the input blocks the move to {target}, but {} could not be fully checked.",
                names(&unchecked)
            ),
        )
    };
    let gaps = if data.is_newer(target) {
        vec![format!("the changes and defects of {target}").into()]
    } else {
        gaps(&unchecked, ran)
    };
    let notes = notes_besides(report, &[]);
    Readiness {
        target: target.to_string(),
        answer: answer.to_owned(),
        says: says.into(),
        notes,
        gaps,
    }
}

/// Whether a finding has to be resolved before the move.
pub fn prevents_move(finding: &Finding) -> bool {
    blocks(finding) || is_open_problem(finding)
}

/// One note for each topic, unless its finding is among those that are already `told`.
pub fn notes_besides(report: &SystemReport, told: &[&Finding]) -> Vec<Sentence> {
    TOPICS.iter().filter_map(|topic| note(report, topic, told)).collect()
}

fn blocks(finding: &Finding) -> bool {
    finding.claim.circumstances().bearing == Bearing::Blocks
}

/// A restart on top of these can cost a quorum. Trouble with the present release is a reason for the move.
fn is_open_problem(finding: &Finding) -> bool {
    let lowers_redundancy = matches!(
        finding.trouble,
        Trouble::ServerDown
            | Trouble::NoLeader
            | Trouble::ReplicaOffline
            | Trouble::ReplicaLag
            | Trouble::RouteMissing
            | Trouble::NotReady
    );
    let least = if lowers_redundancy { Severity::Warning } else { Severity::Critical };
    finding.is_current()
        && finding.severity >= least
        && !matches!(
            finding.trouble,
            Trouble::Release | Trouble::Downgrade | Trouble::MixedVersions
        )
}

fn names(topics: &[&Topic]) -> Sentence {
    Sentence::default().list(topics, TOPICS.len(), |all, it| all.text(it.name))
}

fn gaps(unchecked: &[&Topic], ran: &[&Check]) -> Vec<Sentence> {
    let needs = |topic: &Topic| {
        if ran.iter().any(|it| it.code == topic.check.code) {
            topic.needs
        } else {
            topic.check.code
        }
    };
    let alike = unchecked.chunk_by(|one, next| needs(one) == needs(next));
    alike
        .map(|topics| format!("checking {} needs {}", names(topics), needs(topics[0])).into())
        .collect()
}

/// The most important finding of a topic, which the rows of other problems could push off the first screen.
fn note(report: &SystemReport, topic: &Topic, told: &[&Finding]) -> Option<Sentence> {
    let findings = report.findings.iter().filter(|it| it.code == topic.check.code);
    let first = findings
        .clone()
        .min_by_key(|it| (it.claim.circumstances().bearing, &it.subject))
        .filter(|first| told.iter().all(|it| it.id != first.id))?;
    let alike = findings.filter(|it| it.claim.statement() == first.claim.statement());
    let mut servers: Vec<&str> = alike.map(|it| it.subject.short_name()).collect();
    servers.sort_unstable();
    Some(first.claim.short(&Sentence::default().names(&servers, 3), servers.len() > 1, false))
}
