//! The header and the end of an epoch, and the frames that are missing between them.

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::line::minor;
use nats_hindsight_snapshot::format::{Line, MAJOR, NAME, REDACTED_VERSION, VERSION};
use nats_hindsight_snapshot::lines::{
    AskedLine, CollectorLine, EndLine, EpochLine, ExpectsLine, FormatName, FrameLine, RunLine,
};

use super::frames::FrameRef;
use super::reader::SnapshotEpoch;
use crate::intake::problem::Problem;

/// An end with no more outcomes than this is held, so that it need not be read again.
pub(in crate::intake) const MAX_HELD_OUTCOMES: usize = 32;

/// Ranges of missing frames that are listed.
const MAX_LISTED: usize = 10;

/// The first and the last frame of an epoch.
pub(super) struct Ends {
    /// The header without expected servers and services.
    pub(super) header: Option<EpochLine>,
    /// The end without servers and services to remember, and without its outcomes if there are
    /// many.
    pub(super) totals: Option<EndLine>,
    /// Whether `totals` is all that a reader of the epoch needs of its end.
    pub(super) end_known: bool,
    /// Why the epoch cannot be used, if it has a format that this version does not read.
    pub(super) other_major: Option<String>,
    pub(super) problems: Vec<Problem>,
}

impl Ends {
    pub(super) fn read(epoch: &SnapshotEpoch, uuid: &str) -> Self {
        let (mut header, mut end, mut other_major, mut more) = (None, None, None, false);
        let wanted = |endpoint: &Endpoint| [Endpoint::EPOCH, Endpoint::END].contains(endpoint);
        let mut reader = epoch.reader(uuid, &wanted);
        while let Some(lines) = reader.next_frame() {
            for line in lines {
                match line {
                    Line::Epoch(line) => {
                        header.get_or_insert_with(|| line.with_expects(ExpectsLine::default()));
                    }
                    Line::End(line) if end.is_none() => end = Some(line.without_remember()),
                    Line::OtherMajor { version, collector } => {
                        other_major = Some(unreadable_format(&version, &collector));
                    }
                    // Decoding counts unknown lines, and takes the last of several ends.
                    Line::Unknown { .. } | Line::End(_) => more = true,
                    _ => {}
                }
            }
        }
        let problems = reader.problems();
        let few = end.as_ref().is_some_and(|end| end.outcomes.len() <= MAX_HELD_OUTCOMES);
        let end_known = few && !more && problems.is_empty();
        if let Some(end) = end.as_mut().filter(|_| !end_known) {
            end.outcomes = Vec::new();
        }
        Self { header, totals: end, end_known, other_major, problems }
    }
}

fn unreadable_format(version: &str, collector: &str) -> String {
    let reads = format!("but this version reads only {MAJOR}.x");
    if collector.is_empty() {
        format!("written in format {version}, {reads}; upgrade hindsight")
    } else {
        format!(
            "written by hindsight {collector} in format {version}, {reads}; upgrade to {collector} \
             or later"
        )
    }
}

/// Missing parts of an epoch, and parts that only a newer version knows, as kind and text of
/// problems.
pub(super) fn gaps(
    frames: &[FrameRef],
    has_header: bool,
    has_end: bool,
    version: &str,
) -> Vec<(&'static str, String)> {
    let header = (!has_header).then(|| {
        let text = "the header is missing, so it is unknown what the collector asked for and \
                    expected";
        ("header_lost", text.to_owned())
    });
    let end = (!has_end).then(|| {
        let text = "the end is missing: the recording was interrupted, or the file is cut; if the \
                    original is whole, copy it again";
        ("epoch_cut", text.to_owned())
    });
    let missing = missing_frames(frames).map(|text| ("frames_missing", text));
    let newer = (minor(version) > minor(REDACTED_VERSION)).then(|| {
        let text = format!(
            "written in format {version}, but this version knows {VERSION}; what it does not know \
             is ignored"
        );
        ("newer_minor", text)
    });
    [header, end, missing, newer].into_iter().flatten().collect()
}

/// Which frames are missing before the last one.
fn missing_frames(frames: &[FrameRef]) -> Option<String> {
    let mut ranges = Vec::new();
    let mut next = 0_u64;
    for frame in frames {
        if frame.n > next {
            ranges.push((next, frame.n - 1));
        }
        next = frame.n.saturating_add(1);
    }
    let count: u64 =
        ranges.iter().fold(0, |sum, (from, to)| sum.saturating_add(to - from).saturating_add(1));
    if count == 0 {
        return None;
    }
    let mut names: Vec<String> = ranges
        .iter()
        .take(MAX_LISTED)
        .map(|(from, to)| if from == to { from.to_string() } else { format!("{from}-{to}") })
        .collect();
    if ranges.len() > MAX_LISTED {
        names.push("…".to_owned());
    }
    Some(format!("missing frames ({count}): {}", names.join(", ")))
}

/// A header with the little that every frame repeats of it.
pub(super) fn header_of_frame(first: &FrameLine) -> EpochLine {
    EpochLine {
        redacted: None,
        format: FormatName { name: NAME.to_owned(), version: VERSION.to_owned() },
        uuid: first.epoch.clone(),
        system: first.system.clone(),
        system_set: false,
        collector: CollectorLine::default(),
        run: RunLine::default(),
        start: first.start,
        asked: AskedLine::default(),
        connections: Vec::new(),
        expects: ExpectsLine::default(),
    }
}
