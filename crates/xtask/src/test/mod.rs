//! `cargo xtask test`: prepares what the tests need, runs them, and prints the time of each test
//! program and one line with the counts.

mod tally;

use std::io::{self, BufRead, BufReader, Write};
use std::num::NonZero;
use std::{env, thread};

use clap::Args;
use nats_hindsight_testkit::{cargo, fetch_all, nats_binary, python};

use crate::Outcome;
use tally::Tally;

/// Tests with real servers mostly wait. Many more at a time would starve the servers, whose replies
/// then miss the collector's timeouts.
const TESTS_PER_CORE: usize = 2;

/// Fetch the pinned servers, Python packages and nats tool, then run all tests of the workspace
#[derive(Args)]
#[command(after_help = "Examples:
  cargo xtask test
  cargo xtask test --long
  cargo xtask test -p nats-hindsight-analyzer
  cargo xtask test -- --test-threads 1")]
pub(crate) struct Test {
    /// Passed on to `cargo test`; without `-p` it runs the whole workspace
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    arguments: Vec<String>,
    /// Also run the tests that take long, such as endurance and scale
    #[arg(long)]
    long: bool,
    /// Only fetch what the tests need
    #[arg(long)]
    prepare: bool,
}

impl Test {
    pub(crate) fn run(self) -> Outcome {
        let interpreter = python()?;
        let servers = fetch_all()?;
        let mut errors = io::stderr();
        writeln!(errors, "{} servers and {} are ready", servers.len(), interpreter.display())?;
        writeln!(errors, "preparing the nats tool; its first build takes a few minutes")?;
        nats_binary()?;
        if self.prepare {
            return Ok(true);
        }
        let mut command = cargo();
        // One failing test program must not hide the others from the counts.
        command.args(["test", "--no-fail-fast"]);
        if !self.arguments.iter().any(|argument| selects_a_package(argument)) {
            command.arg("--workspace");
        }
        command.args(&self.arguments);
        if env::var_os("RUST_TEST_THREADS").is_none() {
            let cores = thread::available_parallelism().map_or(1, NonZero::get);
            command.env("RUST_TEST_THREADS", (cores * TESTS_PER_CORE).to_string());
        }
        if self.long {
            if !self.arguments.iter().any(|argument| argument == "--") {
                command.arg("--");
            }
            command.arg("--include-ignored");
        }
        // Cargo names a program on standard error, and the program reports on standard output.
        let (reader, writer) = io::pipe()?;
        let mut child = command.stdout(writer.try_clone()?).stderr(writer).spawn()?;
        // The command holds the writing end, and the pipe would never close.
        drop(command);
        let tally = relay(BufReader::new(reader), &mut io::stdout())?;
        let status = child.wait()?;
        write!(io::stdout(), "{tally}")?;
        Ok(status.success() && tally.failed == 0)
    }
}

fn selects_a_package(argument: &str) -> bool {
    argument == "-p" || argument.starts_with("--package") || argument == "--workspace"
}

/// Passes every line on, and adds up the results of the test programs.
fn relay(lines: impl BufRead, output: &mut impl Write) -> io::Result<Tally> {
    let mut tally = Tally::default();
    for line in lines.split(b'\n') {
        let line = line?;
        output.write_all(&line)?;
        output.write_all(b"\n")?;
        tally.add(&String::from_utf8_lossy(&line));
    }
    Ok(tally)
}
