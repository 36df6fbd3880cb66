//! What the epochs of a system cover, as sources of evidence.

use nats_hindsight_model::intake::EpochIndex;

use crate::report::SourceCoverage;

pub(super) fn coverage(epochs: &[&EpochIndex]) -> Vec<SourceCoverage> {
    let (scraped, recorded): (Vec<&EpochIndex>, Vec<&EpochIndex>) =
        epochs.iter().partition(|epoch| epoch.is_from_metrics());
    let mut sources = Vec::new();
    if !recorded.is_empty() {
        sources.push(SourceCoverage::of_epochs(recorded.len()));
    }
    if scraped.is_empty() {
        return sources;
    }
    let mut gaps = vec![
        "metrics do not show single connections, services, certificates, Raft state or most stream and consumer settings".into(),
    ];
    if scraped.iter().any(|epoch| epoch.is_time_approximate()) {
        gaps.push(
            "times are approximate: they are the steps of a query, not those of the scrapes".into(),
        );
    }
    if scraped.iter().any(|epoch| epoch.is_time_unknown()) {
        gaps.push("an exporter repeats the last values of a server that is down, which one scrape may not reveal".into());
    }
    sources.push(SourceCoverage::of_metrics(scraped.len(), gaps));
    sources
}
