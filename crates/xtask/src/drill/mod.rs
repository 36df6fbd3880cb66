//! `cargo xtask drill`: does the report name the cause of an incident?

mod judge;
mod score;
#[cfg(test)]
mod tests;

use std::fs;
use std::io::{self, Write};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf, absolute};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::thread;

use clap::Args;
use nats_hindsight_testkit::drill::{self, Kind, Plan, kinds};
use nats_hindsight_testkit::metrics::{exporter_binary, prometheus_binary};
use nats_hindsight_testkit::{KitError, catch_interrupts, hindsight};

use crate::Outcome;

/// Inject incidents into real servers, and score whether the report names their cause
#[derive(Args)]
#[command(after_help = "Examples:
  cargo xtask drill --keep drills
  cargo xtask drill --kind link-cut,flood --seeds 7-9
  cargo xtask drill --judge drills

A drill takes two to three minutes and needs Linux, with `unshare` and `prlimit`.
If Prometheus is installed, its metrics are scored as one more input.
The task fails if a drill could not be run or had no effect, not for a low score.")]
pub(crate) struct Drill {
    /// A seed or a range, such as 100-140. Consecutive seeds go through all kinds [default: one
    /// drill of each kind]
    #[arg(long, value_name = "RANGE", value_parser = seeds)]
    seeds: Option<RangeInclusive<u32>>,
    /// Run these kinds with each seed, instead of the kind that the seed picks
    #[arg(long, value_delimiter = ',', value_parser = kind)]
    kind: Vec<&'static Kind>,
    /// How many drills run at once
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u8).range(1..))]
    jobs: u8,
    /// Keep the recording, logs, metrics and truth of each drill in this folder
    #[arg(long, value_name = "DIR")]
    keep: Option<PathBuf>,
    /// Score the drills in this folder again, or one drill
    #[arg(long, value_name = "DIR", conflicts_with_all = ["seeds", "kind", "keep"])]
    judge: Option<PathBuf>,
    /// A built `hindsight` to use, instead of building it first
    #[arg(long, value_name = "FILE")]
    hindsight: Option<PathBuf>,
    /// List the kinds of drill
    #[arg(long, exclusive = true)]
    list: bool,
}

impl Drill {
    pub(crate) fn run(self) -> Outcome {
        if self.list {
            kinds().iter().try_for_each(|kind| writeln!(io::stdout(), "{}", kind.name))?;
            return Ok(true);
        }
        let hindsight = absolute(self.hindsight.clone().map_or_else(hindsight, Ok)?)?;
        if let Some(folder) = &self.judge {
            return judge::judge(&hindsight, folder);
        }
        let scratch = tempfile::tempdir()?;
        let folder = self.keep.as_deref().unwrap_or(scratch.path());
        fs::create_dir_all(folder)?;
        if let Err(missing) = prometheus_binary() {
            writeln!(io::stderr(), "the drills run without metrics, because {missing}")?;
        } else {
            writeln!(
                io::stderr(),
                "preparing the exporter; its first build takes a minute or two"
            )?;
            exporter_binary()?;
        }
        catch_interrupts()?;
        let all_ran = self.record(&hindsight, folder);
        Ok(judge::judge(&hindsight, folder)? && all_ran)
    }

    fn plans(&self) -> Vec<Plan> {
        let seeds: Vec<u64> = match &self.seeds {
            Some(seeds) => seeds.clone().map(u64::from).collect(),
            None if self.kind.is_empty() => (0..).take(kinds().len()).collect(),
            None => vec![0],
        };
        if self.kind.is_empty() {
            return seeds.iter().map(|&seed| Plan::new(seed, None)).collect();
        }
        seeds
            .iter()
            .flat_map(|&seed| self.kind.iter().map(move |kind| Plan::new(seed, Some(kind))))
            .collect()
    }

    /// Returns whether every drill ran and took effect.
    fn record(&self, hindsight: &Path, folder: &Path) -> bool {
        let plans = self.plans();
        let (next, all_ran) = (AtomicUsize::new(0), AtomicBool::new(true));
        let work = || {
            while let Some(plan) = plans.get(next.fetch_add(1, Relaxed)) {
                let outcome = drill::run(plan, hindsight, &folder.join(plan.name()));
                all_ran.fetch_and(outcome.is_ok(), Relaxed);
                let progress = match outcome {
                    Ok(()) => "recorded".to_owned(),
                    Err(KitError::Interrupted) => return,
                    Err(error) => format!("failed: {error}"),
                };
                // The drills are worth finishing even if nobody reads their progress.
                let _ = writeln!(io::stderr(), "{} ({plan}) {progress}", plan.name());
            }
        };
        thread::scope(|scope| {
            for _ in 0..self.jobs {
                scope.spawn(work);
            }
        });
        all_ran.into_inner()
    }
}

fn seeds(text: &str) -> Result<RangeInclusive<u32>, &'static str> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    match (first.parse::<u32>(), last.parse::<u32>()) {
        (Ok(first), Ok(last)) if first <= last && last - first < 300 => Ok(first..=last),
        // The test kit never reuses a port within one process.
        _ => Err("expected a number, or a range of at most 300 seeds such as 100-140"),
    }
}

fn kind(name: &str) -> Result<&'static Kind, &'static str> {
    kinds().into_iter().find(|kind| kind.name == name).ok_or("no such kind; --list names them")
}
