//! Opens metrics: replies of the Prometheus API, exports of `VictoriaMetrics`, and the text of `/metrics`.

use std::io::{self, Read};

use nats_hindsight_bundle::encoding;
use nats_hindsight_bundle::metrics::{
    MAX_SAMPLES, MAX_SERIES, Shortfall, is_panel_csv, json_start, unpacked, without_samples,
};

use super::{Candidate, Found, archive};
use crate::intake::digest::InputDigest;
use crate::intake::input::{FileState, InputSource, Outcome};
use crate::intake::metrics::{Form, MAX_SCRAPES, Slice};

/// Bytes of the unpacked file that show its form.
const HEAD: u64 = 8 << 10;

const FETCH: &str = "fetch the raw series with `hindsight collect --prometheus URL --match 'namespace=\"NAMESPACE\"' \
    --from 2h --out history`, or with `curl -sG URL/api/v1/query --data-urlencode \
    'query={namespace=\"NAMESPACE\",__name__=~\"up|scrape_duration_seconds|(nats|gnatsd|jetstream)_.+\"}[2h]'`";

const UNLABELLED: &str =
    "series without their metric names or labels, such as the results of `rate` or `sum`";

/// Compressed replies are streamed here, because an archive would hold them in memory.
pub(super) fn may_begin(head: &[u8]) -> bool {
    head.starts_with(b"\x1f\x8b") || archive::is_zstd(head) || encoding::is_text(head)
}

pub(super) fn open(file: &Candidate<'_>) -> io::Result<Option<Found>> {
    let (source, mut head) = (file.input.open()?, Vec::new());
    // Other kinds report a file that cannot be unpacked.
    _ = unpacked(source.as_ref(), file.limits)
        .and_then(|text| text.take(HEAD).read_to_end(&mut head));
    if is_panel_csv(&head) {
        let what =
            "the CSV export of a Grafana panel, which has no metric names, labels or time zone";
        return Ok(Some(Found::foreign(file.input, Outcome::new(FileState::NotRead, what, FETCH))));
    }
    let Some(start) = json_start(&head) else { return Ok(None) };
    let digest = InputDigest::begin(file.input)?;
    let slice = Slice::open(file.input, Form::Json(start), file.limits)?;
    Ok(Some(Found { digest: Some(digest), ..found(file.input, slice) }))
}

/// Reads the samples in a text, and returns the rest of it.
pub(super) fn in_text(file: &Candidate<'_>, bytes: &[u8]) -> io::Result<Option<(Found, String)>> {
    let text = encoding::decode(bytes).text;
    if !text.contains("server_id=\"") {
        return Ok(None);
    }
    let mut slice = Slice::open(file.input, Form::Text, file.limits)?;
    if slice.programs().is_empty() {
        return Ok(None);
    }
    if (bytes.len() as u64) < file.input.size {
        slice.summary.shortfall = Some(Shortfall::Damaged(bytes.len() as u64));
    }
    Ok(Some((found(file.input, slice), without_samples(&text))))
}

fn found(input: &InputSource, slice: Slice) -> Found {
    let shortfall = slice.summary.shortfall.as_ref();
    let lost = shortfall
        .map(describe)
        .or_else(|| slice.has_unlabelled.then(|| format!("it has {UNLABELLED}")));
    let programs = slice.programs().join(" and ");
    let is_mixed = shortfall == Some(&Shortfall::Repeated);
    if programs.is_empty() || is_mixed {
        let (state, what) = match lost {
            Some(why) => (FileState::NotRead, format!("metrics that cannot be used: {why}")),
            None if slice.summary.series == 0 => (FileState::Ignored, "a Prometheus result without any series".to_owned()),
            None => (FileState::Ignored, "metrics without series of prometheus-nats-exporter or nats-surveyor that Hindsight reads".to_owned()),
        };
        // `up` alone still shows failed scrapes beside other files.
        let metrics = (slice.has_scrapes() && !is_mixed).then_some(slice);
        return Found { metrics, ..Found::foreign(input, Outcome::new(state, what, FETCH)) };
    }
    let times = if slice.is_stepped { ", at the steps of a query" } else { "" };
    let what = format!("metrics of {programs}: {} series{times}", slice.summary.series);
    let kind = if shortfall == Some(&Shortfall::Limit) { "limit" } else { "metrics_partial" };
    let problems = lost.iter().map(|why| input.problem(kind, why)).collect();
    let outcome = match lost {
        Some(why) => Outcome::new(FileState::PartlyRead, format!("{what}; {why}"), FETCH),
        None => Outcome::read(what),
    };
    Found { kind: "metrics", outcome, problems, metrics: Some(slice), ..Found::default() }
}

fn describe(shortfall: &Shortfall) -> String {
    match shortfall {
        Shortfall::Refused(kind) => format!("the query failed with an error of type `{kind}`"),
        Shortfall::Partial => "the store sent warnings with the result, so series may be missing".to_owned(),
        Shortfall::Damaged(bytes) => format!("it is cut short or damaged after {bytes} bytes"),
        Shortfall::Repeated => {
            "it holds several scrapes of `/metrics` that cannot be told apart; save each in a file of its own".to_owned()
        }
        Shortfall::Limit => format!(
            "it exceeds the limit of {MAX_SERIES} series, {MAX_SAMPLES} samples or {MAX_SCRAPES} scrapes, and the rest is not read"
        ),
    }
}
