//! `hindsight collect --prometheus`: fetches history and says what came of it.

mod options;
mod period;

use std::process::ExitCode;

use nats_hindsight_analyzer::plain::shown;
use nats_hindsight_analyzer::report::Invocation;
use nats_hindsight_analyzer::words::{bytes, count, first_of, quantity};
use nats_hindsight_collector::prometheus::{Event, Fetch, Fetched, fetch};
use nats_hindsight_snapshot::fetched::Period;

pub(super) use self::options::{PrometheusArgs, longer_timeout};
use super::{COMPLETE, FAILED, PARTIAL, analyze_command, print_error};
use crate::error::print_message;
use crate::progress::Progress;

/// Most time ranges and systems that are listed.
const LISTED: usize = 20;

pub(super) fn run(settings: &Fetch, verbose: bool) -> ExitCode {
    let progress = Progress::percent("fetching");
    let result = fetch(settings, &|event| match event {
        Event::Asking(slice) => {
            let done = Period { from: slice.to, ..settings.period };
            let _ = progress
                .show(done.seconds().unsigned_abs(), settings.period.seconds().unsigned_abs());
            if verbose {
                progress.above(|| print_message("query", &slice.to_string()));
            }
        }
        Event::Trouble(slice, text) => {
            progress.above(|| print_message("warning", &format!("{slice}: {text}")));
        }
    });
    drop(progress);
    match result {
        Ok(fetched) => {
            summarize(settings, &fetched);
            ExitCode::from(if fetched.gaps.is_empty() { COMPLETE } else { PARTIAL })
        }
        Err(error) => {
            print_message("error", &error.to_string());
            ExitCode::from(FAILED)
        }
    }
}

fn summarize(settings: &Fetch, fetched: &Fetched) {
    print_error(&format!(
        "{} {} for {} in {} ({})",
        if fetched.interrupted { "Interrupted; kept" } else { "Fetched" },
        quantity(fetched.samples, "sample", "samples"),
        settings.period,
        count(fetched.files, "file", "files"),
        bytes(fetched.bytes),
    ));
    if !fetched.empty.is_empty() {
        let times: Vec<String> = fetched.empty.iter().map(Period::to_string).collect();
        print_message(
            "note",
            &format!("the store has no NATS metrics for {}", first_of(&times, LISTED)),
        );
    }
    if !fetched.has_up {
        print_message(
            "warning",
            "--match selects no `up`, so failed scrapes and other metrics may be missing; use \
             labels of the target, such as `namespace` or `job`",
        );
    }
    if fetched.systems.len() > 1 {
        print_message(
            "note",
            "several systems or scrape jobs match, and all were fetched; to fetch only one, use:",
        );
        list(fetched.systems.iter().map(|selector| {
            let command = vec!["--match".to_owned(), selector.clone()];
            Invocation { command, ..Invocation::default() }.line()
        }));
    }
    if !fetched.gaps.is_empty() {
        print_message("warning", "the history has gaps; to fill them, repeat the command with:");
        list(fetched.gaps.iter().map(|gap| format!("--from {} --to {}", gap.from, gap.to)));
    }
    if let Some(folder) = settings.folder.to_str() {
        print_error(&format!("next: {}", analyze_command(folder).line()));
    }
}

fn list(lines: impl ExactSizeIterator<Item = String>) {
    let more = lines.len().saturating_sub(LISTED);
    lines.take(LISTED).for_each(|line| print_error(&format!("  {}", shown(&line))));
    if more > 0 {
        print_error(&format!("  and {more} more"));
    }
}
