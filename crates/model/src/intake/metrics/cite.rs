//! Names the metric, the labels and the time behind a value, by the path that evidence gives for it.

use std::collections::BTreeMap;

use nats_hindsight_bundle::metrics::NO_TIME;
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::catalogue::{Signal, path};
use super::epoch::{timestamp, why_absent};
use super::labels::RowKey;
use super::observations::{Observation, Sign};
use super::rounds::{Absent, Round};
use super::series::{Series, readings};
use super::slice::{Loaded, Slices};
use crate::intake::saved::{Step, steps};
use crate::rows::TableKind;

/// Finds the series of one epoch.
pub struct Citations<'a> {
    round: &'a Round,
    slices: &'a Slices,
    files: BTreeMap<usize, Loaded>,
}

/// The row and the field that a path leads to.
struct Place {
    /// Another server than the one that is cited.
    replica: Option<String>,
    key: RowKey,
    field: String,
}

impl<'a> Citations<'a> {
    pub(super) const fn new(
        round: &'a Round,
        slices: &'a Slices,
        files: BTreeMap<usize, Loaded>,
    ) -> Self {
        Self { round, slices, files }
    }

    /// The series behind a path in the reply of a server. For a value from a label, it is a series with that label.
    pub fn find(&self, endpoint: &str, source: &str, path: &str) -> Option<String> {
        if let Some(absent) =
            self.round.absent.iter().find(|it| it.server.name == source || it.server.id == source)
        {
            return self.of_absent(absent);
        }
        let Place { replica, key, field } = place(endpoint, path)?;
        let source = replica.as_deref().unwrap_or(source);
        let observation =
            self.round.answered().find(|it| it.server.name == source || it.server.id == source)?;
        let row = self.row(observation, &key);
        let is_label =
            field.ends_with("leader") || field.ends_with("name") || field.ends_with("raft_group");
        let labelled = || row.iter().rfind(|series| is_label && series.labels.server.is_some());
        let series = match row.iter().find(|series| series.is(key.table, &field)).or_else(labelled)
        {
            Some(series) => series,
            // The route that is missing is missing from this number.
            None if key.table == TableKind::Routes => {
                return self.find(Endpoint::VARZ.as_str(), source, path::ROUTES);
            }
            None if ["now", "ts"].contains(&field.as_str()) => row.first()?,
            None => return None,
        };
        self.cite(series, observation)
    }

    fn of_absent(&self, absent: &Absent) -> Option<String> {
        let own = self.round.of_seat(&absent.server.seat());
        let observation = own.or_else(|| self.round.answered().next())?;
        let row = self.row(observation, &whole(TableKind::Servers));
        let with = |signal| row.iter().find(|series| series.metric.signal == Some(signal));
        let counting = |path| row.iter().find(|series| series.is(TableKind::Servers, path));
        let series = match observation.sign {
            Sign::NoReply => with(Signal::Requests).or(row.first()),
            Sign::Nothing => with(Signal::Up),
            Sign::Answered => counting(path::REMOTES).or_else(|| counting(path::ROUTES)),
        };
        Some(format!("{}: {}", self.cite(series?, observation)?, why_absent(self.round, absent)))
    }

    /// The series that a scrape has of one row.
    fn row(&self, observation: &Observation, key: &RowKey) -> Vec<&Series> {
        let files =
            observation.slices.iter().filter_map(|number| self.files.get(number)?.as_ref().ok());
        let targets = files.filter_map(|file| file.of(&observation.server.target));
        let lists = targets
            .flat_map(|it| it.servers.get(&observation.server.label).into_iter().chain([&it.own]));
        let rows = lists.map(|all| {
            &all[all.partition_point(|it| it.labels.key < *key)
                ..all.partition_point(|it| it.labels.key <= *key)]
        });
        rows.flat_map(|row| readings(row, observation.time)).map(|reading| reading.series).collect()
    }

    fn cite(&self, series: &Series, observation: &Observation) -> Option<String> {
        Some(match observation.time {
            NO_TIME => format!(
                "{} in {}",
                series.cite(),
                self.slices.all[*observation.slices.first()?].input.name
            ),
            time => format!("{} at {}", series.cite(), timestamp(time)),
        })
    }
}

/// The row of a whole reply.
fn whole(table: TableKind) -> RowKey {
    RowKey {
        account: SmolStr::default(),
        stream: SmolStr::default(),
        table,
        name: SmolStr::default(),
    }
}

fn place(endpoint: &str, path: &str) -> Option<Place> {
    let in_envelope = match path {
        "server.ver" => Some(path::VERSION),
        "server.id" => Some(path::ID),
        "server.name" => Some(path::NAME),
        "server.cluster" => Some(path::CLUSTER),
        _ => None,
    };
    if let Some(field) = in_envelope {
        return Some(Place {
            replica: None,
            key: whole(TableKind::Servers),
            field: field.to_owned(),
        });
    }
    let table = TableKind::ALL.into_iter().find(|table| table.endpoint().as_str() == endpoint)?;
    let (mut key, mut fields) = (whole(table), Vec::new());
    for step in steps(path.strip_prefix("data.").unwrap_or(path)) {
        let name = match step {
            Step::Field(name) => {
                fields.push(name);
                continue;
            }
            Step::Item(_, name) => name,
        };
        let list = std::mem::take(&mut fields).join(".");
        let below = TableKind::ALL.into_iter().find(|it| it.list() == Some((key.table, &list)))?;
        match below {
            TableKind::Accounts => key.account = name.into(),
            TableKind::Streams => key.stream = name.into(),
            // What is known of a replica comes from its own series.
            TableKind::StreamPeers => {
                return Some(Place { replica: Some(name), key, field: path::LAST_SEQ.to_owned() });
            }
            TableKind::ConsumerPeers => {
                return Some(Place { replica: Some(name), key, field: path::PENDING.to_owned() });
            }
            _ => key.name = name.into(),
        }
        key.table = below;
    }
    Some(Place { replica: None, key, field: fields.join(".") })
}
