//! Files of metrics. Each is read once to list its scrapes, and again while its epochs are judged, so that a long
//! history never has to fit into memory.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use nats_hindsight_bundle::encoding;
use nats_hindsight_bundle::metrics::{Summary, read_json, read_text, unpacked};
use nats_hindsight_snapshot::format::Limits;

use super::scrapes::{self, Scrape};
use super::series::FileSeries;
use crate::intake::input::InputSource;

/// A file stays in memory until each thread has read so many epochs without it.
const KEPT_FOR: u64 = 64;

/// How a file is written.
#[derive(Clone, Copy, Debug)]
pub(in crate::intake) enum Form {
    /// JSON after so many bytes.
    Json(usize),
    Text,
}

/// One file, without its samples.
#[derive(Debug)]
pub(in crate::intake) struct Slice {
    pub(super) input: Arc<InputSource>,
    form: Form,
    pub(in crate::intake) summary: Summary,
    pub(in crate::intake) has_unlabelled: bool,
    /// Whether its times are the steps of a query, and not those of scrapes.
    pub(in crate::intake) is_stepped: bool,
    pub(super) scrapes: Vec<Scrape>,
}

impl Slice {
    pub(in crate::intake) fn open(
        input: &Arc<InputSource>,
        form: Form,
        limits: &Limits,
    ) -> io::Result<Self> {
        let (series, mut summary) = read(input, form, limits)?;
        let scrapes = scrapes::of(&series, &mut summary);
        Ok(Self {
            input: Arc::clone(input),
            form,
            summary,
            has_unlabelled: series.has_unlabelled,
            is_stepped: scrapes::are_stepped(&scrapes),
            scrapes,
        })
    }

    /// Whether it has any scrape, even if that only says that it failed.
    pub(in crate::intake) fn has_scrapes(&self) -> bool {
        !self.scrapes.is_empty()
    }

    /// The programs that wrote its metrics of NATS.
    pub(in crate::intake) fn programs(&self) -> Vec<&'static str> {
        let servers = || self.scrapes.iter().flat_map(|scrape| &scrape.servers);
        let exporter =
            servers().any(|it| !it.is_from_surveyor).then_some("prometheus-nats-exporter");
        let surveyor = servers().any(|it| it.is_from_surveyor).then_some("nats-surveyor");
        exporter.into_iter().chain(surveyor).collect()
    }
}

fn read(input: &InputSource, form: Form, limits: &Limits) -> io::Result<(FileSeries, Summary)> {
    let mut series = FileSeries::new(&input.name);
    let summary = match form {
        Form::Json(start) => {
            let source = input.open()?;
            let mut text = unpacked(source.as_ref(), limits)?;
            io::copy(&mut (&mut text).take(start as u64), &mut io::sink())?;
            read_json(&mut text, &mut series)
        }
        Form::Text => read_text(
            &encoding::decode(&input.read_up_to(limits.max_entry_length)?).text,
            &mut series,
        ),
    };
    series.finish();
    Ok((series, summary))
}

/// The series of a file, or why it could not be read again.
pub(super) type Loaded = Result<Arc<FileSeries>, String>;

/// All files, with the series of those that were needed last.
#[derive(Debug)]
pub(super) struct Slices {
    pub(super) all: Vec<Slice>,
    limits: Limits,
    held: Mutex<Held>,
}

#[derive(Debug, Default)]
struct Held {
    reads: u64,
    files: BTreeMap<usize, HeldFile>,
}

#[derive(Debug, Default)]
struct HeldFile {
    last_read: u64,
    series: Arc<OnceLock<Loaded>>,
}

impl Slices {
    pub(super) fn new(all: Vec<Slice>, limits: &Limits) -> Self {
        Self { all, limits: limits.clone(), held: Mutex::default() }
    }

    /// The series of the files that one epoch needs, by their numbers.
    pub(super) fn load(&self, numbers: impl Iterator<Item = usize>) -> BTreeMap<usize, Loaded> {
        let mut held = self.held.lock().unwrap_or_else(PoisonError::into_inner);
        let (now, mut cells) = (held.reads + 1, BTreeMap::new());
        held.reads = now;
        for number in numbers {
            let file = held.files.entry(number).or_default();
            file.last_read = now;
            cells.insert(number, Arc::clone(&file.series));
        }
        // Each thread may be at another part of the history.
        let threads = rayon::current_num_threads();
        let recent: BTreeSet<u64> = held.files.values().map(|file| file.last_read).collect();
        let oldest = recent.into_iter().nth_back(threads).unwrap_or(0);
        let oldest = oldest.max(now.saturating_sub(KEPT_FOR * threads as u64));
        held.files
            .retain(|_, file| file.last_read >= oldest || Arc::strong_count(&file.series) > 1);
        drop(held);
        cells
            .into_iter()
            .map(|(number, cell)| (number, cell.get_or_init(|| self.read_again(number)).clone()))
            .collect()
    }

    fn read_again(&self, number: usize) -> Loaded {
        let slice = &self.all[number];
        let (series, summary) =
            read(&slice.input, slice.form, &self.limits).map_err(|error| error.to_string())?;
        if summary.samples != slice.summary.samples {
            return Err("it has changed since it was opened".to_owned());
        }
        Ok(Arc::new(series))
    }
}
