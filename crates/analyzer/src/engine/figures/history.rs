//! What is kept of earlier epochs: series, peaks, and what there was. It does not grow with their number.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::order::Order as _;
use smol_str::SmolStr;

use super::read::{Connection, Leaf, Sample};
use crate::engine::thinned::Thinned;
use crate::report::{ConnectionValues, Pause, Series, Subject};
use crate::verdict::{EpochContext, millis_between};

/// Columns of a sparkline.
const SPARKLINE: usize = 28;
/// Columns that all subjects share, and the fewest that one of them gets.
const COLUMNS: usize = 1_000_000;
const LEAST: usize = 4;
/// Epochs for which the series of a deleted stream or consumer is kept: a server that restarts lists it again soon.
const GRACE: usize = 8;
/// Subjects, connections and leaf nodes that are remembered although they are no longer reported.
const ABSENT: usize = 50_000;
const PEAKS: usize = 1_000;
const LEAFS: usize = 10_000;

#[derive(Default)]
pub(super) struct History {
    #[expect(clippy::disallowed_types, reason = "its order reaches nothing: tables are sorted")]
    known: std::collections::HashMap<Subject, Known, foldhash::fast::RandomState>,
    /// The connections that had the most pending bytes, as they were then.
    pub(super) peaks: BTreeMap<Connection, ConnectionValues>,
    pub(super) gateways: BTreeSet<[SmolStr; 2]>,
    pub(super) leafs: BTreeMap<SmolStr, Leaf>,
}

/// A server, stream, consumer, account or service that some epoch had.
#[derive(Default)]
pub(super) struct Known {
    /// The last epoch that had it.
    pub(super) seen: usize,
    /// Names of the servers that reported a stream or consumer then.
    pub(super) holders: Vec<SmolStr>,
    /// Whether one of them has since listed its streams without it.
    pub(super) is_deleted: bool,
    /// The first epoch that had the size of a stream, and that size.
    pub(super) first_bytes: Option<(usize, u64)>,
    /// The process of a server, and the first epoch that had it.
    pub(super) process: Option<(SmolStr, usize)>,
    /// Instances, requests and errors of a service, and when they were counted.
    counted: Option<([u64; 3], Timestamp)>,
    /// The epochs that begin a new line.
    restarts: Vec<usize>,
    series: Vec<(&'static str, Thinned)>,
}

/// An epoch, and the number of columns that a series may have.
type Place = (usize, usize);

impl Known {
    fn push(&mut self, field: &'static str, value: Option<f64>, (epoch, columns): Place) {
        let Some(value) = value else { return };
        let at = self.series.iter().position(|(name, _)| *name == field).unwrap_or_else(|| {
            self.series.reserve_exact(1);
            self.series.push((field, Thinned::default()));
            self.series.len() - 1
        });
        self.series[at].1.push(epoch, value, columns);
    }

    fn count(&mut self, field: &'static str, value: Option<u64>, place: Place) {
        self.push(field, value.map(|value| value as f64), place);
    }

    fn restart(&mut self, epoch: usize) {
        if self.restarts.len() == SPARKLINE {
            self.restarts.remove(0);
        }
        self.restarts.push(epoch);
    }

    fn hold<'a>(&mut self, holders: impl Iterator<Item = &'a SmolStr>) {
        self.holders.clear();
        self.holders.extend(holders.cloned());
    }

    /// Its series over so many epochs, by the name of the field.
    pub(super) fn series(&self, epochs: usize, pauses: &[Pause]) -> BTreeMap<String, Series> {
        let restart = |at: &usize| Pause { after: at.saturating_sub(1), before: *at, ms: 0 };
        let mut breaks: Vec<Pause> = self.restarts.iter().map(restart).collect();
        breaks.extend_from_slice(pauses);
        breaks.order_by_key(|pause| pause.after);
        let all = self.series.iter();
        all.map(|(field, values)| ((*field).to_owned(), values.series(epochs, &breaks))).collect()
    }
}

impl History {
    pub(super) fn get(&self, subject: &Subject) -> Option<&Known> {
        self.known.get(subject)
    }

    /// What earlier epochs had and this one does not, in order.
    pub(super) fn absent(&self, epoch: usize) -> Vec<(&Subject, &Known)> {
        let absent = self.known.iter().filter(|(_, it)| it.seen < epoch && !it.is_deleted);
        let mut absent: Vec<_> = absent.collect();
        absent.order_by(|a, b| a.0.cmp(b.0));
        absent
    }

    fn seen(&mut self, subject: &Subject, epoch: usize) -> &mut Known {
        let known = self.known.entry(subject.clone()).or_default();
        (known.seen, known.is_deleted) = (epoch, false);
        known
    }

    pub(super) fn add(&mut self, sample: &Sample, context: &EpochContext) {
        let epoch = context.epoch;
        let place = (epoch, (COLUMNS / self.known.len().max(1)).clamp(LEAST, SPARKLINE));
        self.add_servers(sample, place);
        self.add_streams(sample, place);
        for (subject, values) in sample.accounts.iter().flatten() {
            self.seen(subject, epoch).count("connections", values.connections, place);
        }
        self.add_services(sample, context.time, place);
        self.add_peaks(sample);
        self.gateways.extend(sample.links.gateways.keys().cloned());
        for (name, leaf) in sample.links.leafs.iter().flatten() {
            if self.leafs.len() < LEAFS || self.leafs.contains_key(name) {
                self.leafs.insert(name.clone(), leaf.clone());
            }
        }
        self.forget(sample, epoch);
    }

    fn add_servers(&mut self, sample: &Sample, place @ (epoch, _): Place) {
        for server in &sample.servers {
            let (known, values) = (self.seen(&server.subject, epoch), &server.values);
            if known.process.as_ref().is_none_or(|(id, _)| *id != server.id)
                && known.process.replace((server.id.clone(), epoch)).is_some()
            {
                known.restart(epoch);
            }
            known.count("connections", values.connections, place);
            known.count("subscriptions", values.subscriptions, place);
            known.count("memory", values.memory, place);
            known.push("cpu", values.cpu.map(|cpu| cpu.0), place);
        }
    }

    fn add_streams(&mut self, sample: &Sample, place @ (epoch, _): Place) {
        for (stream, values) in sample.streams.described() {
            let known = self.seen(&stream.subject, epoch);
            known.hold(stream.holders.iter());
            known.first_bytes = known.first_bytes.or(values.bytes.map(|bytes| (epoch, bytes)));
            known.count("messages", values.messages, place);
        }
        for consumer in sample.streams.all.iter().flat_map(|stream| &stream.consumers) {
            let known = self.seen(&consumer.subject, epoch);
            known.hold(consumer.holders.iter());
            known.count("unprocessed", consumer.values.unprocessed, place);
        }
    }

    fn add_services(&mut self, sample: &Sample, time: Timestamp, place @ (epoch, _): Place) {
        for (subject, it) in sample.services.iter().flatten() {
            let known = self.seen(subject, epoch);
            let (Some(instances), Some(requests), Some(errors)) =
                (it.instances, it.requests, it.errors)
            else {
                continue;
            };
            let before = known.counted.replace(([instances, requests, errors], time));
            let Some((before, at)) = before else { continue };
            // The counters are sums over instances, so they cannot be compared once those have changed.
            if instances != before[0] || requests < before[1] || errors < before[2] {
                known.restart(epoch);
                continue;
            }
            let millis = millis_between(at, time) as f64;
            let rate =
                |grown: u64| (millis > 0.0).then(|| (grown as f64 * 1e6 / millis).round() / 1e3);
            known.push("requests", rate(requests - before[1]), place);
            known.push("errors", rate(errors - before[2]), place);
        }
    }

    fn add_peaks(&mut self, sample: &Sample) {
        let open = sample.connections.iter().flat_map(|all| &all.open);
        for (key, values) in open.filter(|(_, values)| values.pending > Some(0)) {
            if self.peaks.get(key).is_none_or(|peak| peak.pending < values.pending) {
                self.peaks.insert(key.clone(), values.clone());
            }
        }
        if self.peaks.len() > 2 * PEAKS {
            let mut all: Vec<_> = std::mem::take(&mut self.peaks).into_iter().collect();
            all.order_by_key(|(_, values)| Reverse(values.pending));
            self.peaks.extend(all.into_iter().take(PEAKS));
        }
    }

    fn forget(&mut self, sample: &Sample, epoch: usize) {
        let mut absent = 0;
        self.known.retain(|_, known| {
            if known.seen < epoch {
                known.is_deleted |=
                    known.holders.iter().any(|it| sample.streams.listing.contains(it));
                absent += 1;
            }
            !known.is_deleted || known.seen + GRACE > epoch
        });
        if absent > ABSENT {
            self.known.retain(|_, known| !known.is_deleted && known.seen + GRACE > epoch);
        }
    }
}
