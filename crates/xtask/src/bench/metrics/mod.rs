//! The history of a healthy cluster in Prometheus, as one reply to a range selector for each hour.

mod series;

use std::fs;
use std::io::{self, Write as _};
use std::path::Path;

use nats_hindsight_tests::workers::on_all_cores;

use super::Any;
use super::input::Input;
use series::{CONSUMERS_PER_STREAM, SERVERS, Series};

const STREAMS: usize = 100;

/// Seconds between two scrapes of a server.
const INTERVAL: usize = 30;
const SCRAPES_PER_HOUR: usize = 3600 / INTERVAL;

/// 2026-12-27T10:00:00Z, after the start of the recorded server.
const BEGIN: usize = 1_798_365_600;

/// A history of so many hours in `folder`, generated unless it is there already.
pub(super) fn history(folder: &Path, hours: usize) -> Any<Input> {
    let description = format!(
        "{hours} hourly slices of {SERVERS} servers, {STREAMS} streams and {} consumers with three \
         replicas, scraped every {INTERVAL} s",
        STREAMS * CONSUMERS_PER_STREAM
    );
    let path = folder.join(format!("metrics-{hours}"));
    Input::reuse_or_generate(&path, &description, |path| generate(STREAMS, hours, path))
}

/// Writes all slices, and returns the size of their JSON.
fn generate(streams: usize, hours: usize, folder: &Path) -> Any<u64> {
    fs::create_dir_all(folder)?;
    let all = series::all(streams)?;
    let hours: Vec<usize> = (0..hours).collect();
    let sizes = on_all_cores(&hours, |hour| -> io::Result<u64> {
        let json = slice(&all, *hour)?;
        fs::write(folder.join(format!("{hour:04}.json.zst")), zstd::bulk::compress(&json, 0)?)?;
        Ok(json.len() as u64)
    });
    Ok(sizes.into_iter().sum::<io::Result<u64>>()?)
}

fn slice(all: &[Series], hour: usize) -> io::Result<Vec<u8>> {
    let mut json = br#"{"status":"success","data":{"resultType":"matrix","result":["#.to_vec();
    for series in all {
        write!(json, r#"{{"metric":{},"values":["#, serde_json::to_string(&series.labels)?)?;
        for scrape in (hour * SCRAPES_PER_HOUR..).take(SCRAPES_PER_HOUR) {
            // Prometheus spreads its targets over the interval.
            let second = BEGIN + scrape * INTERVAL + series.server * 7;
            write!(json, "[{second}.779,\"")?;
            series.write_value(&mut json, scrape)?;
            json.extend(b"\"],");
        }
        json.pop();
        json.extend(b"]},");
    }
    json.pop();
    json.extend(b"]}}");
    Ok(json)
}

#[cfg(test)]
mod tests {
    use nats_hindsight_analyzer::engine::Options;
    use nats_hindsight_analyzer::report::Severity;
    use nats_hindsight_analyzer::{Analysis, Ticket};

    use super::{SCRAPES_PER_HOUR, SERVERS, generate};
    use crate::bench::floor::Floor;

    #[test]
    fn every_scrape_is_judged_and_the_cluster_is_healthy() {
        let folder = tempfile::tempdir().unwrap();
        let size = generate(3, 2, folder.path()).unwrap();
        assert_eq!(Floor::PassOver.run(folder.path()).unwrap() as u64, size);
        let ticket = Ticket::open([folder.path().to_owned()]).unwrap();
        let report = Analysis::from(Options::default()).run(&ticket).unwrap();
        let [system] = &report.systems[..] else { panic!("{} systems", report.systems.len()) };
        assert_eq!((system.servers.len(), system.epochs.len()), (SERVERS, 2 * SCRAPES_PER_HOUR));
        for finding in &system.findings {
            assert_eq!(finding.worst_severity, Severity::Info, "{}", finding.says);
        }
    }
}
