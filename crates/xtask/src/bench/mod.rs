//! `cargo xtask bench`: how long users wait, with all checks and the release build.
//!
//! The inputs are scaled up from recordings, the same way every time. Machines are noisy, so each
//! part runs Hindsight and its baselines in turns and reports ratios. `docs/performance.md` has the
//! method and the tables.

mod archives;
mod chance;
mod contest;
mod day;
mod floor;
mod input;
mod log;
mod metrics;
mod pods;
mod sql;
mod table;

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use clap::{Args, ValueEnum};
use nats_hindsight_testkit::{cargo, nats_binary, workspace_root};

use crate::Outcome;
use contest::{Contender, Taken};
use floor::Floor;

type Any<T> = Result<T, Box<dyn std::error::Error>>;

/// Pods of the large list.
const PODS: usize = 20_000;

/// Measure how long users wait, as ratios against baselines in the same run
#[derive(Args)]
#[command(after_help = "Examples:
  cargo xtask bench
  cargo xtask bench --parts day --epochs 120
  cargo xtask bench --parts metrics --hours 8
  cargo xtask bench --parts archive,day,tenfold,sql --runs 3 --keep ../bench
  cargo xtask bench --archives --beside target/dist/hindsight")]
pub(crate) struct Bench {
    /// What to measure
    #[arg(
        long,
        value_enum,
        value_delimiter = ',',
        default_value = "archive,day,idle,log,pods,metrics"
    )]
    parts: Vec<Part>,
    /// The same as `--parts archive`
    #[arg(long, conflicts_with_all = ["parts", "epochs"])]
    archives: bool,
    /// How often each command is run; the median counts. With 0, the inputs are only generated
    #[arg(long, default_value_t = 5)]
    runs: u32,
    /// Epochs of the day, one minute apart
    #[arg(long, default_value_t = 1440, value_parser = clap::value_parser!(u16).range(1..))]
    epochs: u16,
    /// Hours of the history from Prometheus
    #[arg(long, default_value_t = 24, value_parser = clap::value_parser!(u16).range(4..))]
    hours: u16,
    /// Megabytes of the server log
    #[arg(long, default_value_t = 1000)]
    log_size: u32,
    /// Keep the inputs here, and reuse those that are complete
    #[arg(long, value_name = "DIR")]
    keep: Option<PathBuf>,
    /// Measure `audit analyze` of this `nats`, instead of the pinned one
    #[arg(long, value_name = "NATS")]
    against: Option<PathBuf>,
    /// A built `hindsight` to use, instead of the release build
    #[arg(long, value_name = "FILE")]
    hindsight: Option<PathBuf>,
    /// Also measure this `hindsight`, in the parts `archive`, `day` and `idle`
    #[arg(long, value_name = "FILE")]
    beside: Option<PathBuf>,
    /// A built `hindsight-query` to use, instead of building it first
    #[arg(long, value_name = "FILE")]
    query: Option<PathBuf>,
    /// Run a baseline instead
    #[arg(long, value_enum, requires = "of", hide = true)]
    floor: Option<Floor>,
    /// The recording that the baseline reads
    #[arg(long, value_name = "DIR", hide = true)]
    of: Option<PathBuf>,
}

/// One table of results.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Part {
    /// Archive L, against `nats audit analyze` and `unzip -p`
    Archive,
    /// A day of recordings, against unpacking it and passing over its JSON
    Day,
    /// The same with nine of ten streams idle
    Idle,
    /// The HTML page of the day, against the text report
    Formats,
    /// A large server log on one thread, against `grep -c`
    Log,
    /// A list of 20,000 Kubernetes pods, against a tenth of it
    Pods,
    /// A day of metrics from Prometheus, against a pass over its JSON and against a quarter of it
    Metrics,
    /// A redacted copy of the archive, the day and the log, against their analysis
    Redact,
    /// One run over ten times as many epochs, against the day
    Tenfold,
    /// Questions about the day in SQL, against DuckDB
    Sql,
}

impl Bench {
    pub(crate) fn run(self) -> Outcome {
        if let (Some(floor), Some(folder)) = (self.floor, &self.of) {
            writeln!(io::stdout(), "{}", floor.run(folder)?)?;
            return Ok(true);
        }
        let xtask = env::current_exe()?;
        if cfg!(debug_assertions) {
            // The baselines and the generator are part of this program, so it has to be optimised.
            let mut optimised = Command::new(build_release(&xtask)?.join("xtask"));
            return Ok(optimised.args(env::args_os().skip(1)).status()?.success());
        }
        let hindsight = match &self.hindsight {
            Some(hindsight) => hindsight.clone(),
            None => build_release(&xtask)?.join("hindsight"),
        };
        let scratch = tempfile::tempdir()?;
        let inputs = self.keep.as_deref().unwrap_or(scratch.path());
        fs::create_dir_all(inputs)?;
        let stage = Stage { bench: &self, xtask, hindsight, inputs, outputs: scratch.path() };
        let parts = if self.archives { &[Part::Archive] } else { &self.parts[..] };
        for part in parts {
            stage.run(*part)?;
        }
        Ok(true)
    }
}

/// Builds `hindsight` and this program in the release profile, and returns their folder. A single
/// command builds both, so that they share their libraries.
fn build_release(xtask: &Path) -> Any<PathBuf> {
    let build = ["build", "--release", "--package", "nats-hindsight", "--package", "xtask"];
    if !cargo().args(build).status()?.success() {
        return Err("cargo could not make the release build, see above".into());
    }
    let target = xtask.ancestors().nth(2).ok_or("this program is not in a target folder")?;
    Ok(target.join("release"))
}

/// The programs and folders of a run.
struct Stage<'a> {
    bench: &'a Bench,
    xtask: PathBuf,
    hindsight: PathBuf,
    inputs: &'a Path,
    outputs: &'a Path,
}

impl Stage<'_> {
    /// Generates the input of a part, measures it and prints its table.
    fn run(&self, part: Part) -> Any<()> {
        let Bench { runs, epochs, ref query, .. } = *self.bench;
        let input = match part {
            Part::Archive => archives::large(self.inputs)?,
            Part::Idle => day::idle_recording(self.inputs, epochs.into())?,
            Part::Day | Part::Formats | Part::Redact | Part::Sql => {
                day::recording(self.inputs, epochs.into())?
            }
            Part::Log => log::large(self.inputs, self.bench.log_size)?,
            Part::Pods => pods::list(self.inputs, PODS)?,
            Part::Metrics => metrics::history(self.inputs, self.bench.hours.into())?,
            Part::Tenfold => day::recording(self.inputs, usize::from(epochs) * 10)?,
        };
        if runs == 0 {
            return Ok(writeln!(io::stdout(), "{}: {}", input.path.display(), input.description)?);
        }
        let groups = match part {
            Part::Archive => vec![self.archive(&input.path)?],
            Part::Day | Part::Idle => vec![self.day(&input.path)?],
            Part::Formats => vec![self.formats(&input.path)?],
            Part::Log => vec![self.log(&input.path)?],
            Part::Pods => vec![self.pods()?],
            Part::Metrics => vec![self.metrics(&input.path)?],
            Part::Redact => {
                let archive = archives::large(self.inputs)?.path;
                let log = log::large(self.inputs, self.bench.log_size)?.path;
                let all = [("recordings", &input.path), ("archive L", &archive), ("the log", &log)];
                all.into_iter().map(|(name, path)| self.redact(name, path)).collect::<Any<_>>()?
            }
            Part::Tenfold => vec![self.tenfold(&input.path)?],
            Part::Sql => {
                let query = query.clone().map_or_else(sql::build_query, Ok)?;
                sql::measure(&query, &input.path, runs, self.outputs)?
            }
        };
        Ok(table::write(&mut io::stdout(), &input.description, &groups)?)
    }

    fn archive(&self, archive: &Path) -> Any<Vec<Taken>> {
        let nats = self.bench.against.clone().map_or_else(nats_binary, Ok)?;
        let unzip = Contender::new("`unzip -p`", "sh", &["-c", r#"unzip -p "$0" > /dev/null"#]);
        let mut taken = self.against(archive, [unzip.arg(archive)])?;
        // It takes more than a minute, so once is enough.
        let nats = Contender::new("`nats audit analyze`", nats, &["audit", "analyze", "--json"]);
        taken.extend(contest::run(&[nats.arg(archive).with_findings()], 1, self.outputs)?);
        Ok(taken)
    }

    fn day(&self, day: &Path) -> Any<Vec<Taken>> {
        let [unpack, pass_over] = self.floors(day);
        let at = format!("{}m", self.bench.epochs / 2);
        let arguments = ["show", "streams", "--quick", "--at", &at];
        let show =
            Contender::new("`hindsight show streams --quick --at …`", &self.hindsight, &arguments);
        self.against(day, [unpack, pass_over, show.arg(day)])
    }

    fn metrics(&self, history: &Path) -> Any<Vec<Taken>> {
        let hours = usize::from(self.bench.hours);
        let of = |slices: usize| -> Any<Contender> {
            let name = format!("`hindsight analyze`, {slices} slices");
            Ok(analyze(&name, &self.hindsight, &metrics::history(self.inputs, slices)?.path))
        };
        let [unpack, pass_over] = self.floors(history);
        let all = [of(hours)?, unpack, pass_over, of(hours / 4)?];
        contest::run(&all, self.bench.runs, self.outputs)
    }

    fn floors(&self, folder: &Path) -> [Contender; 2] {
        let floors =
            [("unpacking", "unpack"), ("unpacking and passing over the JSON", "pass-over")];
        floors.map(|(name, floor)| {
            Contender::new(name, &self.xtask, &["bench", "--floor", floor, "--of"]).arg(folder)
        })
    }

    fn log(&self, log: &Path) -> Any<Vec<Taken>> {
        let own =
            analyze("`hindsight analyze --threads 1`", &self.hindsight, log).arg("--threads=1");
        let grep = Contender::new("`grep -c WRN`", "grep", &["-c", "WRN"]).arg(log);
        contest::run(&[own, grep], self.bench.runs, self.outputs)
    }

    fn pods(&self) -> Any<Vec<Taken>> {
        let recording = workspace_root().join("fixtures/platform/healthy/recordings");
        let of = |count: usize| -> Any<Contender> {
            let name = format!("`hindsight analyze`, {count} pods");
            Ok(analyze(&name, &self.hindsight, &recording)
                .arg(pods::list(self.inputs, count)?.path))
        };
        contest::run(&[of(PODS / 10)?, of(PODS)?], self.bench.runs, self.outputs)
    }

    fn redact(&self, name: &str, input: &Path) -> Any<Vec<Taken>> {
        // The folder has to be empty for each run. Emptying it takes milliseconds.
        let script = r#"rm -rf "$1" && exec "$0" redact --out "$@""#;
        let redact = Contender::new(&format!("{name}: `hindsight redact`"), "sh", &["-c", script]);
        let both = [
            analyze(&format!("{name}: `hindsight analyze`"), &self.hindsight, input),
            redact.arg(&self.hindsight).arg(self.outputs.join("redacted")).arg(input),
        ];
        contest::run(&both, self.bench.runs, self.outputs)
    }

    /// What the page costs beyond the text report, which collects no figures.
    fn formats(&self, day: &Path) -> Any<Vec<Taken>> {
        let both = ["text", "html"].map(|format| {
            let name = format!("`hindsight analyze --format {format}`");
            let arguments = ["analyze", "--format", format];
            Contender::new(&name, &self.hindsight, &arguments).arg(day).with_findings()
        });
        contest::run(&both, self.bench.runs, self.outputs)
    }

    fn tenfold(&self, tenfold: &Path) -> Any<Vec<Taken>> {
        let epochs = usize::from(self.bench.epochs);
        let day = day::recording(self.inputs, epochs)?;
        let both = [(epochs, &*day.path), (epochs * 10, tenfold)].map(|(epochs, input)| {
            analyze(&format!("`hindsight analyze`, {epochs} epochs"), &self.hindsight, input)
        });
        contest::run(&both, 1, self.outputs)
    }

    /// Runs Hindsight and its baselines in turns.
    fn against<const N: usize>(&self, input: &Path, baselines: [Contender; N]) -> Any<Vec<Taken>> {
        let mut all = vec![analyze("`hindsight analyze`", &self.hindsight, input)];
        if let Some(other) = &self.bench.beside {
            all.push(analyze(&format!("`{} analyze`", other.display()), other, input));
        }
        all.extend(baselines);
        contest::run(&all, self.bench.runs, self.outputs)
    }
}

/// All checks on all cores, from the start of the process to the end of the JSON report.
fn analyze(name: &str, hindsight: &Path, input: &Path) -> Contender {
    Contender::new(name, hindsight, &["analyze", "--format", "json"]).arg(input).with_findings()
}
