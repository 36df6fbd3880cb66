//! `--quick`: opens only the epochs that a question is about, instead of the whole history.

use std::collections::BTreeSet;

use jiff::Timestamp;
use nats_hindsight_messages::Messages;
use nats_hindsight_model::intake::{EpochIndex, EpochStart, Intake, Outline, Source};
use nats_hindsight_settings::range::{Bounds, Range};
use nats_hindsight_snapshot::format::Limits;

use crate::error::{CliError, print_message};
use crate::progress::Progress;
use crate::selection::Selection;
use crate::sources::{self, SourceArgs};

/// The epochs of a range that an answer needs.
#[derive(Clone, Copy)]
pub(crate) enum Needed {
    All,
    FirstAndLast,
    Last,
}

/// The time that a command asks about.
pub(crate) struct Question<'a> {
    pub(crate) selection: &'a Selection,
    pub(crate) bounds: Bounds<'a>,
    pub(crate) needed: Needed,
}

/// A part of a recording.
pub(crate) struct Excerpt {
    pub(crate) intake: Intake,
    /// The times of the question, which refer to the whole recording.
    pub(crate) range: Range,
    /// Also those that were not opened.
    pub(crate) snapshots: Vec<String>,
}

impl Question<'_> {
    pub(crate) fn open(&self, args: &SourceArgs, messages: Messages) -> Result<Excerpt, CliError> {
        let limits = sources::limits(args)?;
        let mut excerpt =
            self.open_sources(&sources::named(args.paths(), &limits)?, &limits, messages)?;
        excerpt.intake.set_log_zones(args.log_zones());
        Ok(excerpt)
    }

    pub(crate) fn open_sources(
        &self,
        sources: &[Source],
        limits: &Limits,
        messages: Messages,
    ) -> Result<Excerpt, CliError> {
        let outline = Outline::of(sources, limits)?;
        let open = |wanted: &BTreeSet<EpochStart>| {
            let progress = Progress::bytes("reading");
            outline.open(wanted, limits, messages, &|done, total| progress.show(done, total))
        };
        let starts = outline.starts();
        let mut times: Vec<Timestamp> = starts.iter().map(|it| it.time).collect();
        times.sort_unstable();
        let mut narrow = None;
        // Only the contents of an epoch prove which system it belongs to.
        if self.selection.system.is_none()
            && !times.is_empty()
            && let Ok(range) = self.bounds.select(&times)
        {
            let intake = open(&self.needed.among(starts.clone(), range))?;
            // An epoch in an archive may change what a time such as `10m` means.
            if intake.epochs.iter().all(|epoch| times.binary_search(&epoch.start()).is_ok()) {
                narrow = Some((range, intake));
            }
        }
        let (range, mut intake) = if let Some(narrow) = narrow {
            narrow
        } else {
            let intake = open(&starts)?;
            (self.bounds.select(&self.selection.starts(&intake)?)?, intake)
        };
        // A file may hold many epochs.
        let wanted = self.needed.among(intake.epochs.iter().map(start_of).collect(), range);
        let skipped = outline.keep(&mut intake, &|epoch| wanted.contains(&start_of(epoch)));
        if skipped > 0 {
            let all = skipped + intake.epochs.len();
            let text = format!(
                "--quick skipped {skipped} of {all} epochs, so findings that need a longer history are missing"
            );
            print_message("note", &text);
        }
        Ok(Excerpt { intake, range, snapshots: outline.snapshots().map(str::to_owned).collect() })
    }
}

fn start_of(epoch: &EpochIndex) -> EpochStart {
    EpochStart {
        series: format!("{} {}", epoch.head.collector.id, epoch.head.system),
        time: epoch.start(),
        system: epoch.head.system.clone(),
    }
}

impl Needed {
    /// Each comes with the epoch before it, without which counters have no rates.
    fn among(self, starts: BTreeSet<EpochStart>, range: Range) -> BTreeSet<EpochStart> {
        let (starts, mut wanted) = (Vec::from_iter(starts), BTreeSet::new());
        for series in starts.chunk_by(|one, next| one.series == next.series) {
            let inside: Vec<usize> =
                (0..series.len()).filter(|at| range.contains(series[*at].time)).collect();
            let (Some(&first), Some(&last)) = (inside.first(), inside.last()) else { continue };
            let places = match self {
                Self::All => inside,
                Self::FirstAndLast => vec![first, last],
                Self::Last => vec![last],
            };
            wanted.extend(
                places.into_iter().flat_map(|at| &series[at.saturating_sub(1)..=at]).cloned(),
            );
        }
        wanted
    }
}
