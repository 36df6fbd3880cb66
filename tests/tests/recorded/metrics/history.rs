//! A recorded history that a test edits in memory.

use std::collections::BTreeMap;
use std::fs::File;

use flate2::read::GzDecoder;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::logs::{folder, report};

#[derive(Clone, Deserialize, Serialize)]
pub(super) struct Series {
    pub(super) metric: BTreeMap<String, String>,
    pub(super) values: Vec<(f64, String)>,
}

impl Series {
    pub(super) fn label(&self, name: &str) -> &str {
        self.metric.get(name).map_or("", String::as_str)
    }

    pub(super) fn name(&self) -> &str {
        self.label("__name__")
    }

    pub(super) fn set(&mut self, name: &str, value: &str) {
        self.metric.insert(name.to_owned(), value.to_owned());
    }
}

#[derive(Clone)]
pub(super) struct History {
    pub(super) series: Vec<Series>,
    /// The time of its first sample.
    pub(super) start: f64,
}

impl History {
    pub(super) fn of(case: &str) -> Self {
        let file = GzDecoder::new(File::open(super::case(case).join("history.json.gz")).unwrap());
        let mut reply: Value =
            serde_json::from_str(&std::io::read_to_string(file).unwrap()).unwrap();
        let series: Vec<Series> = serde_json::from_value(reply["data"]["result"].take()).unwrap();
        Self { start: series.iter().map(|it| it.values[0].0).fold(f64::MAX, f64::min), series }
    }

    pub(super) fn edited(&self, edit: impl FnMut(&mut Series)) -> Self {
        let mut copy = self.clone();
        copy.series.iter_mut().for_each(edit);
        copy.series.retain(|series| !series.values.is_empty());
        copy
    }

    /// The samples that are kept, by their series and their seconds since the start.
    pub(super) fn only(&self, keeps: impl Fn(&Series, f64) -> bool) -> Self {
        self.edited(|series| {
            let mut values = std::mem::take(&mut series.values);
            values.retain(|(time, _)| keeps(series, time - self.start));
            series.values = values;
        })
    }

    pub(super) fn reply(&self) -> String {
        json!({"status": "success", "data": {"resultType": "matrix", "result": self.series}})
            .to_string()
    }

    pub(super) fn report(&self) -> Value {
        report_of(&[self.reply()])
    }
}

pub(super) fn report_of(files: &[String]) -> Value {
    report(folder(files.iter().enumerate().map(|(at, text)| (format!("{at}.json"), text))), &[])
}
