//! `cargo xtask mutants`: replaces each kind of verdict of each check in turn, and lists those that no
//! case notices.
//!
//! The kinds are found by running the check: all verdicts in its cases, and the findings in
//! `fixtures/`. A branch that none of these inputs reaches has no mutant.

mod replay;
mod wrapped;

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::path::PathBuf;
use std::{fmt, fs};

use clap::Args;
use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::registry;
use nats_hindsight_tests::cases::{self, Case};
use nats_hindsight_tests::recording::{fixtures, open_folder, scenarios};
use nats_hindsight_tests::verdicts::judge_opened;
use nats_hindsight_tests::workers::on_all_cores;

use self::wrapped::WrappedCheck;
use crate::Outcome;

/// Replace each kind of verdict of each check in turn, and see whether a case fails
#[derive(Args)]
#[command(after_help = "Examples:
  cargo xtask mutants
  cargo xtask mutants --check SERVER_002
  cargo xtask mutants --list")]
pub(crate) struct Mutants {
    /// Only the verdicts of this check
    #[arg(long, value_name = "CODE")]
    check: Option<String>,
    /// Only say which there are
    #[arg(long)]
    list: bool,
}

/// The verdicts of a check that are replaced together: `ok` by another verdict, all others by `ok`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Mutant {
    /// `epochs`, `logs`, `pods`, `texts` or `configuration`.
    source: &'static str,
    verdict: &'static str,
    /// The kind of a finding, if the check has several.
    kind: Option<String>,
}

impl Mutant {
    fn is_finding(&self) -> bool {
        self.verdict == "finding"
    }
}

impl fmt::Display for Mutant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.kind {
            Some(kind) => write!(f, "{} ({kind}) from {}", self.verdict, self.source),
            None => write!(f, "{} from {}", self.verdict, self.source),
        }
    }
}

impl Mutants {
    pub(crate) fn run(self) -> Outcome {
        let checks = match &self.check {
            Some(code) => {
                vec![registry::find(code).map_err(|_| format!("there is no check {code}"))?]
            }
            None => registry::all(),
        };
        let checks: Vec<WrappedCheck> = checks.into_iter().map(WrappedCheck::new).collect();
        on_all_cores(&recordings()?, |folder| {
            let checks = checks.iter().map(|wrapped| wrapped.check).collect();
            judge_opened(&open_folder(folder), Options { checks, ..Options::default() });
        });
        let cases = cases::all();
        let mut output = io::stdout();
        let (mut caught, mut survived) = (0, 0);
        for wrapped in &checks {
            let code = wrapped.check.code;
            let mut mutants = wrapped.take_seen();
            mutants.retain(Mutant::is_finding);
            let own = cases.iter().filter(|case| case.code == code);
            let own: Vec<PassingCase<'_>> =
                own.map(|case| PassingCase::new(case, wrapped)).collect::<Result<_, _>>()?;
            mutants.extend(own.iter().flat_map(|case| case.mutants.clone()));
            for mutant in &mutants {
                if self.list {
                    writeln!(output, "{code} {mutant}")?;
                } else if own.iter().any(|case| case.catches(mutant)) {
                    caught += 1;
                    writeln!(output, "caught   {code} {mutant}")?;
                } else {
                    survived += 1;
                    writeln!(output, "SURVIVED {code} {mutant}")?;
                }
            }
        }
        if self.list {
            return Ok(true);
        }
        writeln!(output, "{caught} caught, {survived} survived")?;
        Ok(caught > 0 && survived == 0)
    }
}

/// The folders with recorded epochs, logs and Kubernetes objects.
fn recordings() -> io::Result<Vec<PathBuf>> {
    let mut folders: Vec<PathBuf> = scenarios().iter().map(|name| fixtures().join(name)).collect();
    for group in ["incidents", "logs", "platform"] {
        for entry in fs::read_dir(fixtures().join(group))? {
            folders.push(entry?.path());
        }
    }
    folders.retain(|folder| folder.is_dir());
    Ok(folders)
}

/// A case that passes without a mutant, and the mutants that change one of its verdicts.
struct PassingCase<'a> {
    case: &'a Case,
    wrapped: &'a WrappedCheck,
    mutants: BTreeSet<Mutant>,
}

impl<'a> PassingCase<'a> {
    fn new(case: &'a Case, wrapped: &'a WrappedCheck) -> Result<Self, String> {
        wrapped.activate(None);
        let failed = |why: &str| format!("{} fails without a mutant: {why}", case.path.display());
        let ran = case.run_with(wrapped.check).map_err(|why| failed(&why))?;
        match ran.wrong.first() {
            Some(wrong) => Err(failed(&wrong.text)),
            None => Ok(Self { case, wrapped, mutants: wrapped.take_seen() }),
        }
    }

    fn catches(&self, mutant: &Mutant) -> bool {
        if !self.mutants.contains(mutant) {
            return false;
        }
        self.wrapped.activate(Some(mutant.clone()));
        self.case.run_with(self.wrapped.check).is_ok_and(|ran| !ran.wrong.is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::{PassingCase, WrappedCheck, cases, on_all_cores, registry};

    #[test]
    fn every_rule_of_every_check_has_a_mutant_that_a_case_catches() {
        let cases = cases::all();
        let unreached = on_all_cores(&registry::all(), |check| {
            let mut sources = Vec::new();
            sources.extend(check.reads_epochs().then_some("epochs"));
            sources.extend(check.log_rule().map(|_| "logs"));
            sources.extend(check.platform_rule().map(|_| "pods"));
            sources.extend(check.error_rule().map(|_| "texts"));
            sources.extend(check.config_rule().map(|_| "configuration"));
            let wrapped = WrappedCheck::new(check);
            for case in cases.iter().filter(|case| case.code == check.code && case.kind == "fires")
            {
                let case = PassingCase::new(case, &wrapped).unwrap();
                for mutant in case.mutants.iter().filter(|mutant| mutant.is_finding()) {
                    if sources.contains(&mutant.source) && case.catches(mutant) {
                        sources.retain(|source| *source != mutant.source);
                    }
                }
                if sources.is_empty() {
                    return None;
                }
            }
            Some(format!("{} needs a case that fires on {}", check.code, sources.join(" and ")))
        });
        let unreached: Vec<String> = unreached.into_iter().flatten().collect();
        assert!(unreached.is_empty(), "{unreached:#?}");
    }
}
