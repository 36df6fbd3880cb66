//! Runs commands in turns and takes the median, so that noise affects all of them alike.

use std::ffi::{OsStr, OsString};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde::Deserialize;

use super::Any;

/// A command, and the name of its row in a table.
pub(super) struct Contender {
    name: String,
    command: Vec<OsString>,
    /// The highest exit status that is not a failure.
    highest_status: i32,
}

impl Contender {
    pub(super) fn new(name: &str, program: impl AsRef<OsStr>, arguments: &[&str]) -> Self {
        let mut command = vec![program.as_ref().to_owned()];
        command.extend(arguments.iter().map(OsString::from));
        Self { name: name.to_owned(), command, highest_status: 0 }
    }

    pub(super) fn arg(mut self, argument: impl AsRef<OsStr>) -> Self {
        self.command.push(argument.as_ref().to_owned());
        self
    }

    /// For commands that exit with 1 if they find something.
    pub(super) fn with_findings(self) -> Self {
        Self { highest_status: 1, ..self }
    }

    fn run(&self, output: &Path) -> Any<Run> {
        let mut command = Command::new("python3");
        command.args(["-c", include_str!("measure.py")]).arg(output).args(&self.command);
        let measured = command.stderr(Stdio::inherit()).output();
        let measured = measured.map_err(|error| format!("cannot start python3: {error}"))?;
        let run: Run = serde_json::from_slice(&measured.stdout)
            .map_err(|_| format!("cannot run {}, see above", self.name))?;
        if !(0..=self.highest_status).contains(&run.status) {
            return Err(format!("{} failed with status {}", self.name, run.status).into());
        }
        writeln!(io::stderr(), "{:8.2} s  {}", run.wall, self.name)?;
        Ok(run)
    }
}

/// Measurements of one run.
#[derive(Clone, Copy, Debug, Deserialize)]
struct Run {
    wall: f64,
    cpu: f64,
    memory: u64,
    status: i32,
}

/// Measurements of a command.
#[derive(Clone, Debug)]
pub(super) struct Taken {
    pub(super) name: String,
    /// Median of wall-clock seconds.
    pub(super) wall: f64,
    /// Median of processor seconds.
    pub(super) cpu: f64,
    /// Largest resident set of all runs, in bytes.
    pub(super) memory: u64,
    /// Output of the last run. The next contest in the same folder overwrites it.
    pub(super) output: PathBuf,
}

/// Runs each contender `runs` times, with its output in `folder`. There is one result for each.
pub(super) fn run(contenders: &[Contender], runs: u32, folder: &Path) -> Any<Vec<Taken>> {
    let output = |at: usize| folder.join(format!("{at}.out"));
    let mut all: Vec<Vec<Run>> = vec![Vec::new(); contenders.len()];
    for _ in 0..runs {
        for (at, contender) in contenders.iter().enumerate() {
            all[at].push(contender.run(&output(at))?);
        }
    }
    let taken = all.iter().enumerate().map(|(at, runs)| Taken {
        name: contenders[at].name.clone(),
        wall: median(runs.iter().map(|run| run.wall)),
        cpu: median(runs.iter().map(|run| run.cpu)),
        memory: runs.iter().map(|run| run.memory).max().unwrap_or(0),
        output: output(at),
    });
    Ok(taken.collect())
}

fn median(values: impl Iterator<Item = f64>) -> f64 {
    let mut values: Vec<f64> = values.collect();
    values.sort_by(f64::total_cmp);
    values.get(values.len() / 2).copied().unwrap_or(f64::NAN)
}

#[cfg(test)]
mod tests {
    use super::median;

    #[test]
    fn the_median_is_in_the_middle() {
        assert_eq!(median([3.0, 1.0, 2.0].into_iter()).to_string(), "2");
        assert!(median([].into_iter()).is_nan());
    }
}
