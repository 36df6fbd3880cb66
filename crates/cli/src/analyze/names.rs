//! `--names`: the report of a redacted copy with the real names. Its findings keep their ids, so that the owner and the
//! support engineer can refer to the same ones.

use nats_hindsight_analyzer::report::{Report, Saved, SystemReport};
use nats_hindsight_redact::Restorer;
use nats_hindsight_render::html::Changed;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::error::CliError;
use crate::redact::secrets::warn_of_no_match;

fn restored<T: DeserializeOwned>(value: &impl Serialize, names: &Restorer) -> Result<T, String> {
    let json = serde_json::to_value(value).map(|json| names.json(json));
    json.and_then(serde_json::from_value).map_err(|error| error.to_string())
}

pub(super) fn restore(
    report: &Report,
    changes: &[Changed],
    names: &Restorer,
) -> Result<(Report, Vec<Changed>), CliError> {
    let change = |it: &Changed| {
        Ok(Changed {
            system: names.text(&it.system),
            time: it.time,
            says: restored(&it.says, names)?,
        })
    };
    // Logs and saved reports do not say which key they were redacted with.
    let has_pseudonym =
        |it: &SystemReport| serde_json::to_string(it).is_ok_and(|it| names.is_in(&it));
    if !report.systems.iter().any(has_pseudonym) {
        warn_of_no_match("report");
    }
    let report = restored(report, names).and_then(Saved::into_report);
    let both = report.and_then(|report| {
        Ok((report, changes.iter().map(change).collect::<Result<_, String>>()?))
    });
    both.map_err(|why| {
        CliError::Usage(format!("the map of --names does not fit this report: {why}"))
    })
}
