//! Analyzes each view of kept drills, and prints the score.

use std::error::Error;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::Command;

use nats_hindsight_testkit::drill::{LOGS, METRICS, RECORDING, TRUTH, Truth};
use serde_json::Value;

use super::score::{Lead, Score, score};
use crate::Outcome;

/// The folders of a drill that are analyzed together.
const VIEWS: [&[&str]; 3] = [&[RECORDING, LOGS], &[RECORDING], &[METRICS]];

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Totals {
    incidents: usize,
    cause_leads: usize,
    wrong_cause: usize,
    false_links: usize,
    routine_runs: usize,
    runs_with_alarms: usize,
    alarms: usize,
}

impl Totals {
    pub(super) fn add(&mut self, truth: &Truth, score: &Score) {
        self.false_links += score.false_links.len();
        if truth.routine {
            self.routine_runs += 1;
            self.runs_with_alarms += usize::from(!score.alarms.is_empty());
            self.alarms += score.alarms.len();
        } else {
            self.incidents += 1;
            self.cause_leads += usize::from(score.lead == Lead::Cause);
            self.wrong_cause += usize::from(score.lead == Lead::Wrong);
        }
    }

    pub(super) fn cells(&self) -> String {
        if *self == Self::default() {
            return "not recorded | – | – | –".to_owned();
        }
        let percent = 100 * self.cause_leads / self.incidents.max(1);
        let leads = format!("{} of {} ({percent} %)", self.cause_leads, self.incidents);
        let alarms =
            format!("{} in {} of {} runs", self.alarms, self.runs_with_alarms, self.routine_runs);
        format!("{leads} | {} | {} | {alarms}", self.wrong_cause, self.false_links)
    }
}

pub(super) fn judge(hindsight: &Path, folder: &Path) -> Outcome {
    let drills = drills(folder)?;
    let mut output = io::stdout();
    let mut rows = Vec::new();
    for inputs in VIEWS {
        let title = inputs.join(" and ");
        writeln!(output, "{title}:")?;
        let mut totals = Totals::default();
        let has_view = |drill: &&PathBuf| inputs.iter().all(|input| drill.join(input).is_dir());
        let present: Vec<&PathBuf> = drills.iter().filter(has_view).collect();
        if present.len() < drills.len() {
            let missing = drills.len() - present.len();
            writeln!(output, "this view is missing in {missing} of {} drills", drills.len())?;
        }
        for drill in present {
            let truth: Truth = serde_json::from_slice(&fs::read(drill.join(TRUTH))?)?;
            let score = score(&truth, &analyze(hindsight, drill, inputs)?["systems"][0]);
            print(&mut output, &truth, &score)?;
            totals.add(&truth, &score);
        }
        writeln!(output)?;
        rows.push(format!("| {title} | {} |", totals.cells()));
    }
    writeln!(
        output,
        "| input | cause leads | wrong cause | false links | alarms for routine work |"
    )?;
    writeln!(output, "|---|--:|--:|--:|--:|\n{}", rows.join("\n"))?;
    Ok(true)
}

fn drills(folder: &Path) -> Result<Vec<PathBuf>, Box<dyn Error>> {
    let mut found = vec![folder.to_owned()];
    for entry in fs::read_dir(folder).map_err(|error| format!("{}: {error}", folder.display()))? {
        found.push(entry?.path());
    }
    found.retain(|path| path.join(TRUTH).is_file());
    found.sort();
    if found.is_empty() {
        return Err(format!("there is no complete drill in {}", folder.display()).into());
    }
    Ok(found)
}

fn analyze(hindsight: &Path, drill: &Path, inputs: &[&str]) -> Result<Value, Box<dyn Error>> {
    let mut command = Command::new(hindsight);
    command.env_clear().current_dir(drill).args(["analyze", "--format", "json"]).args(inputs);
    let output = command.output().map_err(|error| format!("{}: {error}", hindsight.display()))?;
    serde_json::from_slice(&output.stdout).map_err(|_| {
        format!("no report for {}: {}", drill.display(), String::from_utf8_lossy(&output.stderr))
            .into()
    })
}

fn print(output: &mut impl Write, truth: &Truth, score: &Score) -> io::Result<()> {
    let verdict = match score.lead {
        _ if !score.alarms.is_empty() => "ALARM",
        _ if truth.routine => "quiet",
        Lead::Cause => "leads",
        Lead::Wrong => "WRONG",
        Lead::Nothing => "NONE",
    };
    let injected: Vec<&str> = truth.injected.iter().map(|fault| fault.what.as_str()).collect();
    let columns = [injected.join("; ").as_str(), &score.root, &score.sentence].join(" | ");
    writeln!(output, "{verdict:5} {}-{} | {columns}", truth.kind, truth.seed)?;
    for (label, items) in [("false links", &score.false_links), ("alarms", &score.alarms)] {
        if !items.is_empty() {
            writeln!(output, "      {label}: {}", items.join("; "))?;
        }
    }
    Ok(())
}
