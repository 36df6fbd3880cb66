//! Limits on the servers, service instances and streams of one epoch.
//!
//! An epoch from which some servers are left out would look like a whole one. So none of its
//! replies is used if it has too many servers or instances, and none of its streams if it has too
//! many of these: its checks then know nothing, and say so.

use std::collections::HashSet;

use foldhash::fast::RandomState;
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_snapshot::lines::Unparsed;

use crate::epoch::Epoch;
use crate::expected::Expected;

/// A problem, as kind and text.
pub(super) type Remark = (&'static str, String);

/// Counts while an epoch is stored.
pub(super) struct EpochLimits<'a> {
    limits: &'a Limits,
    /// Rows from which on it is worth counting again.
    next_count: u64,
    /// Streams that servers reported, stored or not.
    streams: u64,
    /// Says that there are too many servers or instances.
    exceeded: Option<String>,
    /// Says why the expectations of the header are not used.
    unexpected: Option<Remark>,
}

impl<'a> EpochLimits<'a> {
    pub(super) fn new(limits: &'a Limits) -> Self {
        let next_count = fewest_rows(limits);
        Self { limits, next_count, streams: 0, exceeded: None, unexpected: None }
    }

    /// Whether no further reply of the epoch counts.
    pub(super) fn is_exceeded(&self) -> bool {
        self.exceeded.is_some()
    }

    pub(super) fn add_streams(&mut self, streams: u64) {
        self.streams = self.streams.saturating_add(streams);
    }

    /// Counts servers and instances each time the number of rows doubles, and empties the epoch if
    /// there are too many.
    pub(super) fn check(&mut self, epoch: &mut Epoch) {
        let rows = rows(epoch);
        if rows > self.next_count {
            self.next_count = rows.saturating_mul(2);
            self.count(epoch);
        }
    }

    fn count(&mut self, epoch: &mut Epoch) {
        let Limits { max_servers, max_instances, .. } = *self.limits;
        let servers: HashSet<&str, RandomState> =
            epoch.sightings.iter().map(|sighting| sighting.server.id.as_str()).collect();
        let instances: HashSet<&str, RandomState> =
            epoch.services.iter().map(|record| record.id.as_str()).collect();
        let (what, limit, most) = if servers.len() as u64 > max_servers {
            ("servers", "max_servers", max_servers)
        } else if instances.len() as u64 > max_instances {
            ("service instances", "max_instances", max_instances)
        } else {
            return;
        };
        self.exceeded = Some(format!(
            "the epoch has more {what} than limit `{limit}`, {most}; none of its replies is used"
        ));
        self.streams = 0;
        *epoch = Epoch::empty(epoch.header.clone());
    }

    /// The servers and services that a header expects; none if they exceed a limit or cannot be
    /// read.
    pub(super) fn expected(&mut self, unparsed: &Unparsed<'_>, with_services: bool) -> Expected {
        let Limits { max_servers, max_instances, .. } = *self.limits;
        let remark = match Expected::read(unparsed, with_services) {
            Err(error) => {
                ("line_malformed", format!("EPOCH: what is expected cannot be read: {error}"))
            }
            Ok(expected) => {
                let (what, limit, most) = if expected.servers.len() as u64 > max_servers {
                    ("servers", "max_servers", max_servers)
                } else if expected.services.len() as u64 > max_instances {
                    ("services", "max_instances", max_instances)
                } else {
                    return expected;
                };
                let text = format!(
                    "the epoch expects more {what} than limit `{limit}`, {most}; what it expects is \
                     not used"
                );
                ("limit", text)
            }
        };
        self.unexpected = Some(remark);
        Expected::default()
    }

    /// Counts a last time, and says which limits were exceeded.
    pub(super) fn finish(mut self, epoch: &mut Epoch) -> Vec<Remark> {
        let max_streams = self.limits.max_streams;
        let too_many_streams = (self.streams > max_streams).then(|| {
            epoch.jsz.clear();
            epoch.streams_beyond = self.streams;
            let text = format!(
                "the servers of the epoch report {} streams, more than limit `max_streams`, \
                 {max_streams}; none of its streams is used",
                self.streams
            );
            ("limit", text)
        });
        if !self.is_exceeded() && rows(epoch) > fewest_rows(self.limits) {
            self.count(epoch);
        }
        let exceeded = self.exceeded.map(|text| ("limit", text));
        too_many_streams.into_iter().chain(exceeded.or(self.unexpected)).collect()
    }
}

/// Fewer rows than this are within both limits.
fn fewest_rows(limits: &Limits) -> u64 {
    limits.max_servers.min(limits.max_instances)
}

fn rows(epoch: &Epoch) -> u64 {
    epoch.sightings.len().max(epoch.services.len()) as u64
}
