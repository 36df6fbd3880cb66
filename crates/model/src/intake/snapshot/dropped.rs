//! Counts lines and frames that could not be used.

use std::collections::BTreeMap;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::Line;

use super::frames::{FrameRef, SnapshotFiles};
use crate::intake::problem::Problem;
use crate::order::Order as _;

/// Malformed lines of one endpoint that are listed one by one.
const MAX_LISTED: usize = 3;

/// Lines and frames that were dropped while an epoch was read. They are sorted by kind and text, so
/// that problems do not depend on the order of frames in their files.
#[derive(Default)]
pub(super) struct Dropped {
    lines: BTreeMap<(&'static str, Endpoint, String), (u64, FrameRef)>,
    malformed: BTreeMap<Endpoint, usize>,
    frames: Vec<(FrameRef, &'static str, String)>,
}

impl Dropped {
    /// Whether a line belongs to its frame. A line that does not, or that cannot be read, is noted.
    pub(super) fn admits(&mut self, line: &Line<'_>, at: &FrameRef, uuid: &str) -> bool {
        if let Line::Malformed { offset, why } = line {
            self.add_malformed(at, *offset, why);
        }
        let belongs = belongs(line, &at.endpoint, uuid);
        if !belongs {
            self.add(at, "line_misplaced", "lines of another endpoint or epoch");
        }
        belongs
    }

    fn add_malformed(&mut self, at: &FrameRef, offset: u64, why: &str) {
        let listed = self.malformed.entry(at.endpoint.clone()).or_default();
        *listed += 1;
        let text = if *listed > MAX_LISTED {
            "more lines that cannot be read".to_owned()
        } else {
            format!("line at byte {offset} of frame {} cannot be read: {why}", at.n)
        };
        self.add(at, "line_malformed", &text);
    }

    fn add(&mut self, at: &FrameRef, kind: &'static str, text: &str) {
        let key = (kind, at.endpoint.clone(), text.to_owned());
        self.lines.entry(key).or_insert_with(|| (0, at.clone())).0 += 1;
    }

    pub(super) fn add_frame(&mut self, at: &FrameRef, kind: &'static str, why: &str) {
        let text = format!("frame {} ({}): {why}", at.n, at.endpoint);
        self.frames.push((at.clone(), kind, text));
    }

    pub(super) fn problems(self, uuid: &str, files: &SnapshotFiles) -> Vec<Problem> {
        let problem = |at: &FrameRef, kind, text| Problem {
            epoch: Some(uuid.to_owned()),
            kind,
            text,
            where_: files.input(at).map(|input| input.position(at.offset)),
        };
        let lines = self.lines.into_iter().map(|((kind, endpoint, text), (count, at))| {
            let text = match count {
                1 => format!("{endpoint}: {text}"),
                _ => format!("{endpoint}: {count} {text}"),
            };
            problem(&at, kind, text)
        });
        let frames = self.frames.into_iter().map(|(at, kind, text)| problem(&at, kind, text));
        let mut problems: Vec<Problem> = lines.chain(frames).collect();
        problems.order();
        problems
    }
}

/// Whether a line may stand in a frame of this endpoint. A check that reads one endpoint must never
/// see another through it.
pub(super) fn belongs(line: &Line<'_>, endpoint: &Endpoint, uuid: &str) -> bool {
    match line {
        Line::Reply(reply) => reply.endpoint == *endpoint,
        Line::Event(_) => *endpoint == Endpoint::EVENTS,
        Line::Capture(capture) => capture.endpoint == *endpoint,
        Line::Epoch(header) => *endpoint == Endpoint::EPOCH && header.uuid == uuid,
        Line::OtherMajor { .. } => *endpoint == Endpoint::EPOCH,
        Line::End(_) => *endpoint == Endpoint::END,
        Line::Unknown { .. } | Line::Malformed { .. } => true,
    }
}
