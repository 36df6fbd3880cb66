//! Compares the parser with what `nats-server -t` answered for generated files.
//!
//! To record the answers again, set `HINDSIGHT_RECORD_DIGESTS` to a folder that has `RELEASE/nats-server`.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use sha2::{Digest, Sha256};

use super::{Case, generator};
use crate::FlawKind;
use crate::syntax::{Data, DigestSource, DigestStyle};

const CASES: u64 = 600;
const DIGITS: usize = 12;
const REFUSED: &str = "refused";
/// The syntax is valid but a setting is not, so the server prints no digest.
const PARSED: &str = "parsed";

fn ask(server: &Path, case: &Case) -> String {
    let folder = tempfile::tempdir().unwrap();
    for (name, content) in &case.files {
        fs::write(folder.path().join(name), content).unwrap();
    }
    let mut command = Command::new(server);
    command
        .args(["-t", "-c", "nats.conf"])
        .current_dir(&folder)
        .env_clear()
        .envs(&case.environment);
    let output = String::from_utf8_lossy(&command.output().unwrap().stderr).into_owned();
    match output.split_once("is valid (sha256:") {
        Some((_, digest)) => digest[..DIGITS].to_owned(),
        None if output.starts_with("nats-server: nats.conf:") => PARSED.to_owned(),
        None => REFUSED.to_owned(),
    }
}

fn has_lost_bytes(data: &Data) -> bool {
    match data {
        Data::Map(entries) => entries.iter().any(|it| has_lost_bytes(&it.value.data)),
        Data::List(items) => items.iter().any(|it| has_lost_bytes(&it.data)),
        Data::Text(text) => text.contains(char::REPLACEMENT_CHARACTER),
        _ => false,
    }
}

fn compare(release: &str, style: DigestStyle) {
    let cases: Vec<Case> = (0..CASES).map(generator::case).collect();
    let inputs: String = cases
        .iter()
        .flat_map(|it| it.files.values().chain(it.environment.values()))
        .cloned()
        .collect();
    let heading = format!(
        "# Recorded from nats-server {release} -t, for inputs {:x}",
        Sha256::digest(inputs)
    );
    let path =
        Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("fixtures/digests-{release}.txt"));
    if let Some(folder) = env::var_os("HINDSIGHT_RECORD_DIGESTS") {
        let server = Path::new(&folder).join(release).join("nats-server").canonicalize().unwrap();
        let answers: Vec<String> = cases.iter().map(|it| ask(&server, it)).collect();
        let lines: Vec<String> = answers.chunks(10).map(|it| it.join(" ")).collect();
        fs::write(&path, format!("{heading}\n{}\n", lines.join("\n"))).unwrap();
    }
    let recorded = fs::read_to_string(path).unwrap();
    let answers: Vec<&str> = recorded
        .strip_prefix(&heading)
        .expect("the generator changed")
        .split_whitespace()
        .collect();
    assert_eq!(answers.len(), cases.len());
    let mut counts = BTreeMap::<&str, u64>::new();
    let mut differences = Vec::new();
    for (case, answer) in cases.iter().zip(answers) {
        let parsed = case.parse();
        let has = |kind: FlawKind| parsed.flaws.iter().any(|it| it.kind == kind);
        let is_refused = !parsed.holes.is_empty()
            || parsed.flaws.iter().any(|it| matches!(it.kind, FlawKind::Syntax { .. }))
            || (style == DigestStyle::WithoutVariables && has(FlawKind::NumberLikeString));
        let digest = DigestSource::of(&parsed).map(|it| it.digest("", style));
        let (outcome, agrees) = if has(FlawKind::DroppedValue) {
            // The server's tree is corrupt from there on, which we report and do not imitate.
            ("dropped", digest.is_none())
        } else if is_refused {
            (REFUSED, answer == REFUSED)
        } else if answer == PARSED {
            (PARSED, true)
        } else if parsed.entries.iter().any(|it| has_lost_bytes(&it.value.data)) {
            ("not UTF-8", digest.is_none() && answer != REFUSED)
        } else {
            ("digest", digest.is_some_and(|it| it.starts_with(&format!("sha256:{answer}"))))
        };
        *counts.entry(outcome).or_default() += 1;
        if !agrees {
            differences
                .push(format!("{outcome}, but the server: {answer}: {case:?} {:?}", parsed.flaws));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
    assert!(counts["digest"] > CASES / 2 && counts[REFUSED] > CASES / 10, "{counts:?}");
}

#[test]
fn agrees_with_a_server_that_keeps_variables() {
    compare("2.15.1", DigestStyle::WithVariables);
}

#[test]
fn agrees_with_a_server_that_removes_variables() {
    compare("2.11.11", DigestStyle::WithoutVariables);
}
