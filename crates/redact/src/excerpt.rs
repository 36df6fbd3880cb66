//! Parts of logs and Kubernetes objects with their real names and without secrets, for `hindsight cut`.

use std::io::{self, BufRead as _, BufReader, Write};
use std::ops::RangeInclusive;
use std::path::PathBuf;

use nats_hindsight_bundle::log::{self, Order};
use nats_hindsight_model::intake::Intake;
use nats_hindsight_model::logs::Copier;
use nats_hindsight_model::platform::Platform;

use crate::logs::Logs;
use crate::naming::Naming;

/// Temporary copies of whole logs.
pub struct LogCopies(Logs<'static>);

/// One of the copies.
#[derive(Clone, Debug)]
pub struct CopiedLog {
    /// The path of its input.
    pub input: String,
    /// Its relative path in a cut.
    pub path: PathBuf,
    number: usize,
}

impl CopiedLog {
    /// The logs of an intake that was opened with [`LogCopies::copier`].
    pub fn all(intake: &Intake) -> Vec<Self> {
        let (inputs, numbers): (Vec<&str>, Vec<usize>) = intake.copied_logs().into_iter().unzip();
        let all = Naming::Originals.log_paths(&inputs).into_iter().zip(inputs).zip(numbers);
        all.map(|((path, input), number)| Self { input: input.to_owned(), path, number }).collect()
    }
}

impl LogCopies {
    pub fn new() -> io::Result<Self> {
        Logs::new(&Naming::Originals).map(Self)
    }

    pub fn copier(&self) -> &dyn Copier {
        &self.0
    }

    /// The numbers of the lines within some periods, which are microseconds on the clock of the log. A line without a
    /// time goes with the line before it, and is kept if there is none.
    pub fn lines_within(
        &self,
        log: &CopiedLog,
        periods: &[RangeInclusive<i64>],
    ) -> io::Result<Vec<RangeInclusive<u64>>> {
        let mut lines: Vec<RangeInclusive<u64>> = Vec::new();
        let (mut is_kept, mut has_server_time) = (true, false);
        let summary =
            log::read(&mut self.0.open(log.number)?, Order::OldestFirst, 0, &mut |line| {
                has_server_time |= line.time.is_some();
                // The wrapper may be in another zone than the server.
                let time = if has_server_time {
                    line.time
                } else {
                    line.stamp.filter(|it| it.has_year).map(|it| it.local)
                };
                let was_kept = is_kept;
                if let Some(time) = time {
                    is_kept = periods.iter().any(|period| period.contains(&time));
                }
                match lines.last_mut() {
                    _ if !is_kept => {}
                    Some(last) if was_kept => *last = *last.start()..=line.number,
                    _ => lines.push(line.number..=line.number),
                }
            });
        summary.failure.map_or(Ok(lines), Err)
    }

    /// Writes the lines that [`Self::lines_within`] has selected.
    pub fn write(
        &self,
        log: &CopiedLog,
        lines: &[RangeInclusive<u64>],
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let mut all = BufReader::new(self.0.open(log.number)?).lines().zip(1..);
        for wanted in lines {
            for (line, number) in all.by_ref() {
                let line = line?;
                if wanted.contains(&number) {
                    writeln!(out, "{line}")?;
                }
                if number >= *wanted.end() {
                    break;
                }
            }
        }
        Ok(())
    }
}

/// Writes the fields of the objects that checks read.
pub fn write_objects(platform: &Platform, out: &mut dyn Write) -> io::Result<()> {
    Naming::Originals.objects(platform, out)
}
