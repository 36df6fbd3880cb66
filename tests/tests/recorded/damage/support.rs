//! The expected result of reading a damaged recording.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::ops::Range;
use std::sync::Arc;

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_model::intake::{self, Intake, Source};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{Limits, Scratch, read_frame};
use nats_hindsight_tests::frames::{Piece, files, pieces};
use nats_hindsight_tests::lattice::{Lattice, Loss, Lost};
use nats_hindsight_tests::recording::Recording;
use nats_hindsight_tests::verdicts::{Judged, judge_opened};

/// An undamaged recording: the last three epochs of a scenario in one file.
pub(crate) struct Whole {
    pub(crate) name: String,
    pub(crate) bytes: Vec<u8>,
    pub(crate) pieces: Vec<Piece>,
    /// The lines of each piece.
    lines: Vec<Vec<String>>,
    recording: Recording,
    lattice: Lattice,
}

/// The expected rest of a recording.
pub(crate) struct Expected {
    /// The remaining frames, by their position in the whole recording.
    pub(crate) kept: BTreeSet<usize>,
    /// Ranges of damage. At least one problem must name each.
    pub(crate) named: Vec<Range<usize>>,
}

/// The undamaged recording of a scenario.
pub(crate) fn whole(name: &str) -> Whole {
    let files = files(name);
    let bytes = files[files.len().saturating_sub(3)..].concat();
    let pieces = pieces(&bytes);
    let mut scratch = Scratch::default();
    let lines = pieces
        .iter()
        .map(|piece| {
            let stored = &bytes[piece.frame..piece.bytes.end];
            let frame = read_frame(stored, &Limits::default(), &mut scratch).unwrap();
            frame.lines().map(|line| format!("{line:?}")).collect()
        })
        .collect();
    let mut recording = Recording::fixture(name);
    recording.epochs.drain(..recording.epochs.len().saturating_sub(3));
    let lattice = Lattice::new(&recording, &judge(&open(&bytes)));
    Whole { name: name.to_owned(), bytes, pieces, lines, recording, lattice }
}

/// Opens bytes as an input called `damaged`.
pub(crate) fn open(bytes: &[u8]) -> Intake {
    let source = Source::Held { name: "damaged".to_owned(), bytes: Arc::from(bytes) };
    intake::open(&[source], &Limits::default(), &|_, _| ControlFlow::Continue(())).unwrap()
}

impl Whole {
    /// Positions of all frames.
    pub(crate) fn all(&self) -> BTreeSet<usize> {
        (0..self.pieces.len()).collect()
    }

    /// Reads damaged bytes, and compares the verdicts with those on the whole recording.
    pub(crate) fn check(&self, what: &str, bytes: &[u8], expected: &Expected) {
        let intake = self.check_intake(what, bytes, expected);
        let what = format!("{} {what}", self.name);
        let wrong = self.lattice.wrong(&judge(&intake), &self.lost(&expected.kept));
        assert!(wrong.is_empty(), "{what}: {wrong:#?}");
    }

    /// Reads damaged bytes, and checks the remaining lines and the problems.
    pub(crate) fn check_intake(&self, what: &str, bytes: &[u8], expected: &Expected) -> Intake {
        let what = format!("{} {what}", self.name);
        let intake = open(bytes);
        self.check_lines(&what, &intake, &expected.kept);
        check_problems(&what, &intake, &expected.named);
        intake
    }

    /// The lines read are exactly those of the remaining frames, each in its epoch.
    fn check_lines(&self, what: &str, intake: &Intake, kept: &BTreeSet<usize>) {
        let mut left: BTreeMap<&str, BTreeMap<u64, &[String]>> = BTreeMap::new();
        for at in kept {
            let line = &self.pieces[*at].line;
            left.entry(&line.epoch).or_default().insert(line.n, &self.lines[*at]);
        }
        let left: BTreeMap<&str, Vec<&String>> = left
            .into_iter()
            .map(|(uuid, frames)| (uuid, frames.into_values().flatten().collect()))
            .collect();
        let read: BTreeMap<&str, Vec<String>> = intake
            .epochs
            .iter()
            .map(|epoch| {
                let mut lines = Vec::new();
                epoch.read(&|_| true, &mut |line| lines.push(format!("{line:?}")));
                (epoch.uuid.as_str(), lines)
            })
            .collect();
        assert_eq!(
            left.keys().collect::<Vec<_>>(),
            read.keys().collect::<Vec<_>>(),
            "{what}: epochs"
        );
        for (uuid, lines) in left {
            assert!(read[uuid].iter().eq(lines), "{what}: other lines in epoch {uuid}");
        }
    }

    /// The data of the missing frames.
    fn lost(&self, kept: &BTreeSet<usize>) -> Lost {
        let mut lost = Lost {
            loss: Loss::Gone,
            records: BTreeSet::new(),
            epochs: BTreeSet::new(),
            headers: BTreeSet::new(),
            whole_epochs: BTreeSet::new(),
            names: ["missing frames", "header is missing", "end is missing"]
                .map(str::to_owned)
                .into(),
        };
        for (epoch, recorded) in self.recording.epochs.iter().enumerate() {
            // Records are counted as `lattice::records` does: all replies, then all events.
            let (mut reply, mut event) = (0, recorded.replies.len());
            let uuid = &recorded.header.uuid;
            let pieces = self.pieces.iter().enumerate();
            let pieces: Vec<_> = pieces.filter(|(_, piece)| piece.line.epoch == *uuid).collect();
            if pieces.iter().all(|(at, _)| !kept.contains(at)) {
                lost.whole_epochs.insert(epoch);
            }
            for (at, piece) in pieces {
                let count = |kind: &str| {
                    self.lines[at].iter().filter(|line| line.starts_with(kind)).count()
                };
                let places = [reply..reply + count("Reply("), event..event + count("Event(")];
                [reply, event] = [places[0].end, places[1].end];
                if kept.contains(&at) {
                    continue;
                }
                lost.records.extend(places.into_iter().flatten().map(|place| (epoch, place)));
                lost.epochs.insert(epoch);
                lost.names.push(piece.line.endpoint.to_string());
                if piece.line.endpoint == Endpoint::EPOCH {
                    lost.headers.insert(epoch);
                }
            }
        }
        lost
    }
}

/// A problem names the file and an offset within every range of damage.
fn check_problems(what: &str, intake: &Intake, damage: &[Range<usize>]) {
    let problems = || {
        let of_epochs = intake.epochs.iter().flat_map(|epoch| &epoch.problems);
        intake.problems.iter().chain(of_epochs)
    };
    let offsets: Vec<usize> = problems()
        .filter_map(|problem| problem.where_.as_ref()?.strip_prefix("damaged, offset "))
        .map(|offset| offset.parse().unwrap())
        .collect();
    for range in damage {
        let named = offsets.iter().any(|offset| range.contains(offset));
        assert!(named, "{what}: no problem in {range:?}: {:?}", problems().collect::<Vec<_>>());
    }
}

fn judge(intake: &Intake) -> Judged {
    let judged = judge_opened(intake, Options::default());
    let failed = judged.log.iter().find(|row| row.reason == Some("check_failed"));
    assert!(failed.is_none(), "{failed:?}");
    judged
}
