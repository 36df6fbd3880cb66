//! The series of one file in memory, by target and server.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_bundle::metrics::{Labels, NAME, Receiver, Sample};
use smol_str::SmolStr;

use super::catalogue::{self, Field, Metric, Unit, path};
use super::labels::{RowLabels, Target, first};
use super::shape::Shape;
use crate::order::Order as _;
use crate::rows::TableKind;

/// One series, as the values of one column.
#[derive(Debug)]
pub(super) struct Series {
    /// The name of the metric with its prefix.
    pub(super) name: SmolStr,
    pub(super) metric: &'static Metric,
    pub(super) field: Option<Field>,
    /// The place of that field in the shape of its table.
    pub(super) slot: Option<usize>,
    pub(super) labels: Arc<RowLabels>,
    /// The value, if it is in a label.
    pub(super) text: SmolStr,
    pub(super) times: Arc<[i64]>,
    /// Only one if all are equal.
    values: Box<[f64]>,
}

impl Series {
    pub(super) fn value(&self, at: usize) -> f64 {
        self.values.get(at).or(self.values.first()).copied().unwrap_or_default()
    }

    pub(super) fn is(&self, table: TableKind, path: &str) -> bool {
        self.field.is_some_and(|field| field.table == table && field.path == path)
    }

    /// Its name and labels, as in a query.
    pub(super) fn cite(&self) -> String {
        match self.labels.selector.as_str() {
            "" => self.name.to_string(),
            selector => format!("{}{{{selector}}}", self.name),
        }
    }
}

/// The value of a series in one scrape.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reading<'a> {
    pub(super) series: &'a Series,
    pub(super) value: f64,
}

/// The series of one target.
#[derive(Debug, Default)]
pub(super) struct TargetSeries {
    pub(super) target: Arc<Target>,
    /// Those about no single server.
    pub(super) own: Vec<Series>,
    /// By the label `server_id`, which only tells the servers of one target apart.
    pub(super) servers: BTreeMap<SmolStr, Vec<Series>>,
    /// Most series of a target have the same times as one of the last few.
    recent_times: Vec<Arc<[i64]>>,
}

impl TargetSeries {
    fn times(&mut self, samples: &[Sample]) -> Arc<[i64]> {
        const RECENT: usize = 8;
        let times = || samples.iter().map(|sample| sample.time);
        let is_same =
            |known: &&Arc<[i64]>| known.len() == samples.len() && known.iter().copied().eq(times());
        if let Some(known) = self.recent_times.iter().find(is_same) {
            return Arc::clone(known);
        }
        let times: Arc<[i64]> = times().collect();
        self.recent_times.truncate(RECENT);
        self.recent_times.insert(0, Arc::clone(&times));
        times
    }
}

/// The values that some series have at exactly one time.
pub(super) fn readings(all: &[Series], time: i64) -> impl Iterator<Item = Reading<'_>> {
    let mut at = 0;
    all.iter().filter_map(move |series| {
        if series.times.get(at) != Some(&time) {
            at = series.times.binary_search(&time).ok()?;
        }
        Some(Reading { series, value: series.value(at) })
    })
}

/// The series of one file.
#[derive(Debug, Default)]
pub(super) struct FileSeries {
    file: String,
    /// By their labels.
    targets: BTreeMap<String, TargetSeries>,
    rows: BTreeSet<Arc<RowLabels>>,
    /// Whether a series lacks its name or the labels that identify it, as after `rate` or `sum`.
    pub(super) has_unlabelled: bool,
}

impl FileSeries {
    pub(super) fn new(file: &str) -> Self {
        Self { file: file.to_owned(), ..Self::default() }
    }

    /// Puts the series in the order of their rows. Where two overlap after an election, the newer one is last.
    pub(super) fn finish(&mut self) {
        self.rows.clear();
        for target in self.targets.values_mut() {
            for all in target.servers.values_mut().chain([&mut target.own]) {
                all.order_by(|a, b| {
                    (&a.labels.key, a.times.first(), &a.name).cmp(&(
                        &b.labels.key,
                        b.times.first(),
                        &b.name,
                    ))
                });
            }
        }
    }

    pub(super) fn targets(&self) -> impl Iterator<Item = &TargetSeries> {
        self.targets.values()
    }

    pub(super) fn of(&self, target: &Target) -> Option<&TargetSeries> {
        self.targets.get(if target.key == self.file { "" } else { &target.key })
    }

    fn add(
        &mut self,
        labels: &Labels<'_>,
        metric: &'static Metric,
        field: Option<Field>,
        samples: &[Sample],
    ) -> Option<()> {
        let table = field.map_or(TableKind::Servers, |field| field.table);
        let row = Arc::new(RowLabels::of(labels, metric, table)?);
        let is_of_target = metric.is_from_prometheus()
            || (metric.is_from_surveyor() && (field.is_none() || table == TableKind::Accounts));
        let server = match first(labels, &["server_id"]) {
            _ if is_of_target => None,
            Some(id) => Some(id),
            None if row.is_from_surveyor => Some(row.server.clone()?),
            None => Some(labels.get("instance").or(labels.get("pod")).map(|_| SmolStr::default())?),
        };
        let row = self.rows.get(&row).cloned().unwrap_or(row);
        self.rows.insert(Arc::clone(&row));
        let target = self.targets.entry(Target::key_of(labels)).or_insert_with(|| TargetSeries {
            target: Arc::new(Target::of(labels, &self.file)),
            ..TargetSeries::default()
        });
        let is_constant =
            samples.windows(2).all(|two| two[0].value.to_bits() == two[1].value.to_bits());
        let series = Series {
            name: first(labels, &[NAME])?,
            metric,
            field,
            slot: field.and_then(|field| Shape::of(table).slot(field.path)),
            labels: row,
            text: field.and_then(|field| text(labels, field)).unwrap_or_default(),
            times: target.times(samples),
            values: samples
                .iter()
                .take(if is_constant { 1 } else { usize::MAX })
                .map(|it| it.value)
                .collect(),
        };
        match server {
            Some(server) => target.servers.entry(server).or_default().push(series),
            None => target.own.push(series),
        }
        Some(())
    }
}

fn text(labels: &Labels<'_>, field: Field) -> Option<SmolStr> {
    let Unit::Label(name) = field.unit else { return None };
    // This is how the surveyor writes that there is no domain.
    first(labels, &[name]).filter(|text| field.path != path::DOMAIN || text != "Default")
}

impl Receiver for FileSeries {
    fn wants(&mut self, labels: &Labels<'_>) -> bool {
        let Some(name) = labels.get(NAME) else {
            self.has_unlabelled = true;
            return false;
        };
        let Some(metric) = catalogue::find(name) else { return false };
        // The numbers of a consumer's follower mean nothing. One series shows that the replica exists.
        let names = labels.get("consumer_leader").zip(labels.get("server_name"));
        let follows = names.is_some_and(|(leader, server)| leader != server)
            && labels.get("is_consumer_leader") != Some("true");
        !follows || metric.fields.iter().any(|field| field.path == path::PENDING)
    }

    fn take(&mut self, labels: &Labels<'_>, samples: &[Sample]) {
        let Some(metric) = labels.get(NAME).and_then(catalogue::find) else { return };
        let fields = metric.fields.iter().copied().map(Some);
        for field in fields.chain(metric.fields.is_empty().then_some(None)) {
            self.has_unlabelled |= self.add(labels, metric, field, samples).is_none();
        }
    }
}
