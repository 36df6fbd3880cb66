//! What a report shows of the system itself: the overview, the topology and the tables.
//!
//! | module | does |
//! |---|---|
//! | `sampler`, `read` | take a sample from an epoch while it is observed |
//! | `history` | keeps series and peaks of the samples, up to the epoch shown |
//! | `rows`, `flags` | make rows from the last sample, and mark them with findings |
//! | `rank`, `tables` | rank the rows, and choose those that are listed |
//! | `worst` | chooses the worst epoch of an incident that is over, and the rows that it affected |
//! | `counts`, `notes` | make the overview |
//! | `logged` | makes tables from logs, where there is no epoch |
//! | `topology` | makes the map |
//!
//! Nothing here judges, and nothing here changes what a check sees of an epoch.

mod counts;
mod flags;
mod history;
mod logged;
mod notes;
mod rank;
mod read;
mod rows;
mod sampler;
mod tables;
mod topology;
mod worst;

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::clusters::Clusters;
use nats_hindsight_model::intake::EpochIndex;
use nats_hindsight_verdict::quoted::{ConsumerState, State};
use smol_str::SmolStr;

pub(super) use logged::tables_of_logs;
pub(super) use read::{Sample, Server};
pub(super) use sampler::{Sampler, shared_columns};

use super::options::Extent;
use super::roll::Presence;
use crate::report::{Overview, Subject, SystemReport, Tables};
use crate::verdict::EpochContext;
use flags::Flags;
use history::History;
use rows::Moment;
use worst::PastIncident;

/// The samples of one system so far.
#[derive(Default)]
pub(super) struct Figures {
    history: History,
    /// The last sample, and its epoch.
    last: Option<(Sample, usize)>,
    /// The servers whose subject an epoch does not give by itself, by id.
    seats: BTreeMap<SmolStr, Subject>,
}

impl Figures {
    /// The sample of the epoch shown.
    pub(super) fn sample(&self) -> Option<&Sample> {
        self.last.as_ref().map(|(sample, _)| sample)
    }

    pub(super) fn add(
        &mut self,
        sample: Option<Sample>,
        clusters: Option<&Clusters>,
        context: &EpochContext,
        extent: Extent,
    ) {
        let Some(mut sample) = sample else { return };
        // Only the tracker can tell clusters of one name apart.
        let seats = clusters
            .iter()
            .flat_map(|clusters| &clusters.all)
            .flat_map(|cluster| cluster.seats.iter().map(|(id, seat)| (id, (&cluster.key, seat))));
        let seats: BTreeMap<_, _> = seats.collect();
        for one in &mut sample.servers {
            if let Some(&(cluster, server)) = seats.get(&one.id) {
                let seat = Subject::Server { cluster: cluster.clone(), server: server.clone() };
                if extent == Extent::Figures && seat != one.subject {
                    self.seats.insert(one.id.clone(), seat.clone());
                }
                one.subject = seat;
            }
        }
        if extent != Extent::Findings {
            self.history.add(&sample, context);
        }
        self.last = Some((sample, context.epoch));
    }

    /// What the last sample shows that can narrow the meaning of a quoted error.
    pub(super) fn state(&self) -> State {
        let Some((Sample { servers, streams, .. }, _)) = &self.last else {
            return State::default();
        };
        let consumers = streams.all.iter().flat_map(|stream| &stream.consumers);
        State {
            file_stores: servers.iter().filter_map(|it| it.file_store.clone()).collect(),
            memory_stores: servers.iter().filter_map(|it| it.memory_store.clone()).collect(),
            streams: streams.all.iter().map(|it| it.subject.clone()).collect(),
            consumers: consumers
                .map(|it| ConsumerState { subject: it.subject.clone(), values: it.values.clone() })
                .collect(),
        }
    }

    /// Adds the figures to a report whose findings are final.
    pub(super) fn complete(
        &self,
        report: &mut SystemReport,
        (presences, names): (&[Arc<Presence>], &BTreeMap<SmolStr, SmolStr>),
        extent: Extent,
    ) {
        let Some((sample, epoch)) = &self.last else { return };
        let Some(presence) = presences.get(*epoch) else { return };
        let moment = Moment {
            epoch: *epoch,
            sample,
            presence,
            history: &self.history,
            absent: self.history.absent(*epoch),
            flags: Flags::of(&report.findings, *epoch),
        };
        report.overview = Overview { notes: notes::notes(&moment), ..counts::overview(&moment) };
        if extent == Extent::Findings {
            return;
        }
        let names = sample.names.iter().chain(names).map(|(id, name)| (id.clone(), name.clone()));
        let (names, pauses) = (&names.collect(), &report.pauses);
        let all_rows = extent == Extent::AllRows;
        report.tables = Some(tables::Maker { moment: &moment, names, pauses, all_rows }.tables());
        report.topology = Some(topology::topology(&moment, names));
    }

    /// The rows that a past incident affected. Only the events of the report say which epoch was the worst, so that
    /// one is decoded again.
    pub(super) fn worst_moment(
        &self,
        report: &SystemReport,
        recorded: &[&EpochIndex],
        presences: &[Arc<Presence>],
        names: &BTreeMap<SmolStr, SmolStr>,
    ) -> Option<Tables> {
        let incident = PastIncident::of(report, self.last.as_ref()?.1)?;
        let epoch = incident.worst_epoch;
        let presence = presences.get(epoch)?;
        let mut sample = sampler::sample_again(recorded.get(epoch)?);
        for server in &mut sample.servers {
            if let Some(seat) = self.seats.get(&server.id) {
                server.subject.clone_from(seat);
            }
        }
        let moment = Moment {
            epoch,
            sample: &sample,
            presence,
            history: &self.history,
            absent: incident.absent(&sample, presence, &self.history),
            flags: Flags::of(&report.findings, epoch),
        };
        let names = sample.names.iter().chain(names).map(|(id, name)| (id.clone(), name.clone()));
        incident.tables(&moment, &names.collect())
    }
}
