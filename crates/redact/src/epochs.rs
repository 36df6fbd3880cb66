//! Writes an epoch as a redacted snapshot, whatever it was read from. What was lost of the original is missing in the copy.

use std::io::{self, Write};

use nats_hindsight_model::intake::{EpochIndex, ReadLine};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{
    Line, Reply, ReplyBody, SnapshotWriter, WriteError, file_name,
};
use nats_hindsight_snapshot::lines::{
    EndLine, EpochLine, EventLine, NO_SUBSCRIPTIONS, RedactedLine, Redaction as _,
};

use crate::redactor::Redactor;

/// The frames of a snapshot. The writer hands over each in one piece.
#[derive(Default)]
struct Frames(Vec<Vec<u8>>);

impl Write for Frames {
    fn write(&mut self, frame: &[u8]) -> io::Result<usize> {
        self.0.push(frame.to_vec());
        Ok(frame.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Redactor {
    /// The name and the frames of the file for an epoch.
    pub(crate) fn epoch(&self, epoch: &EpochIndex) -> Result<(String, Vec<Vec<u8>>), WriteError> {
        let mut header = self.header(&epoch.header());
        let bound = |at: usize| self.uuid(&format!("{} {at}", epoch.uuid));
        if let Some(redacted) = &mut header.redacted {
            let from = if epoch.is_saved() {
                Some(RedactedLine::SAVED)
            } else if epoch.is_from_metrics() {
                Some(RedactedLine::METRICS)
            } else {
                epoch.is_archive().then_some(RedactedLine::ARCHIVE)
            };
            redacted.from = from.map(str::to_owned).or_else(|| {
                epoch.head.redacted.as_ref()?.from.clone().filter(|it| it == RedactedLine::ARCHIVE)
            });
            redacted.time_unknown = epoch.is_time_unknown();
            redacted.bounds = epoch.bounds().map(|_| [0, 1].map(bound));
        }
        let mut frames = self.frames(epoch, &header)?;
        let name = file_name(&header.system, header.start, &header.uuid);
        for (at, one) in epoch.bounds().into_iter().flatten().enumerate() {
            header.uuid = bound(at);
            if let Some(redacted) = &mut header.redacted {
                (redacted.bounds, redacted.is_bound) = (None, true);
            }
            frames.extend(self.frames(one, &header)?);
        }
        Ok((name, frames))
    }

    fn frames(&self, epoch: &EpochIndex, header: &EpochLine) -> Result<Vec<Vec<u8>>, WriteError> {
        let body = |reply: &&Reply<'_>| {
            let redact =
                |json: Option<&str>| self.body(&reply.endpoint, reply.source.as_deref(), json);
            let read = |json| match redact(Some(json)) {
                ReplyBody::Base64(_) => Err(serde::de::Error::custom("it is not JSON")),
                json @ ReplyBody::Json(_) => Ok(json),
            };
            reply.body.and_then(|body| body.read(read).ok()).unwrap_or_else(|| redact(None))
        };
        let decode = |replies: &[&Reply<'_>]| replies.iter().map(body).collect();
        let mut reader = epoch.reader(&Endpoint::is_known, &decode);
        let (mut writer, mut result) = (SnapshotWriter::start(Frames::default(), header)?, Ok(()));
        let mut end = epoch.totals.clone();
        while reader.next_lines(&mut |line| {
            if result.is_ok() {
                result = self.line(line, &mut writer, &mut end);
            }
        }) {}
        result?;
        let has_end = end.is_some();
        let is_cut =
            epoch.problems.iter().all(|it| ["epoch_cut", "header_lost"].contains(&it.kind));
        let has_lost_frames = !reader.problems().is_empty()
            || !(epoch.complete || is_cut && !epoch.problems.is_empty());
        let end = end.map_or_else(|| unfinished(header), |end| self.end(&end));
        let Frames(mut frames) = writer.finish_copy(end, has_lost_frames)?;
        frames.truncate(frames.len() - usize::from(!has_end));
        Ok(frames.split_off(usize::from(!epoch.has_header)))
    }

    fn line(
        &self,
        line: ReadLine<'_, ReplyBody>,
        writer: &mut SnapshotWriter<Frames>,
        end: &mut Option<EndLine>,
    ) -> Result<(), WriteError> {
        match line {
            ReadLine::Reply(reply, body) => {
                let mut line = self.reply(&reply.line(), &body);
                line.scrubbed = reply
                    .without_subscriptions()
                    .then(|| NO_SUBSCRIPTIONS.to_owned())
                    .into_iter()
                    .collect();
                writer.reply(&line)
            }
            ReadLine::Other(Line::Event(event)) => match self.event(&event) {
                Some((line, body)) => writer.event(&EventLine { body: body.as_deref(), ..line }),
                None => Ok(()),
            },
            ReadLine::Other(Line::Capture(capture)) => writer.capture(&self.capture(&capture)),
            ReadLine::Other(Line::End(line)) => {
                *end = Some(line.clone().parse_all().unwrap_or_else(|_| line.without_remember()));
                Ok(())
            }
            ReadLine::Other(_) => Ok(()),
        }
    }
}

/// An end that only makes the writer write the frames before it.
fn unfinished(header: &EpochLine) -> EndLine {
    let (outcomes, remember) = Default::default();
    EndLine {
        end: header.start,
        frames: 0,
        replies: 0,
        captures: 0,
        complete: false,
        interrupted: true,
        outcomes,
        remember,
    }
}
