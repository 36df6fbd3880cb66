//! Checks a reply while it arrives, and compresses its bytes unchanged.

use std::collections::BTreeSet;
use std::fmt;
use std::io::{self, BufReader, Read, Write};

use serde::de::{IgnoredAny, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};

use super::failure::{Failure, Kind};
use super::selector::{OF_SCRAPES, quoted};

/// The largest reply that is stored.
#[derive(Clone, Copy)]
pub(super) struct Limits {
    bytes: u64,
    series: u64,
}

/// Within what `analyze` reads of one file. These bytes cannot hold its 50 million samples.
pub(super) const LIMITS: Limits = Limits { bytes: 256 << 20, series: 500_000 };
/// Most bytes that are read of an error.
const MAX_ERROR_BYTES: u64 = 64 << 10;
/// Most scrape jobs that are told apart.
const MAX_JOBS: usize = 10_000;

/// A whole, successful reply.
pub(super) struct Reply {
    /// The body, compressed with zstd.
    pub(super) packed: Vec<u8>,
    /// The length of the body.
    pub(super) bytes: u64,
    pub(super) contents: Contents,
    /// Why it may lack series, in the server's words.
    pub(super) warning: Option<String>,
}

/// What the series of one or more replies are about.
#[derive(Default)]
pub(super) struct Contents {
    pub(super) series: u64,
    /// Samples of NATS metrics, without those about scrapes.
    pub(super) samples: u64,
    /// The jobs of `up`.
    scraped: BTreeSet<Job>,
    /// The jobs with metrics of servers, without `cluster`: in those series it can be the NATS cluster.
    with_servers: BTreeSet<Job>,
}

/// The target labels that tell systems apart.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Job {
    cluster: String,
    namespace: String,
    name: String,
}

impl Contents {
    pub(super) fn add(&mut self, other: Self) {
        self.series += other.series;
        self.samples += other.samples;
        other.scraped.into_iter().for_each(|job| remember(&mut self.scraped, job));
        other.with_servers.into_iter().for_each(|job| remember(&mut self.with_servers, job));
    }

    pub(super) fn has_up(&self) -> bool {
        !self.scraped.is_empty()
    }

    /// A selector for each scrape job with NATS servers.
    pub(super) fn systems(&self) -> Vec<String> {
        let has_servers = |job: &&Job| {
            self.with_servers.contains(&Job { cluster: String::new(), ..Job::clone(job) })
        };
        let selector = |job: &Job| {
            let labels =
                [("cluster", &job.cluster), ("namespace", &job.namespace), ("job", &job.name)];
            let set = labels.into_iter().filter(|(_, value)| !value.is_empty());
            set.map(|(label, value)| format!("{label}={}", quoted(value)))
                .collect::<Vec<_>>()
                .join(",")
        };
        self.scraped.iter().filter(has_servers).map(selector).collect()
    }
}

fn remember(jobs: &mut BTreeSet<Job>, job: Job) {
    if jobs.len() < MAX_JOBS {
        jobs.insert(job);
    }
}

#[derive(Deserialize)]
struct Envelope {
    status: String,
    data: Option<Data>,
    error: Option<String>,
    warnings: Option<Vec<String>>,
    #[serde(default, rename = "isPartial")]
    is_partial: bool,
}

#[derive(Deserialize)]
struct Data {
    #[serde(rename = "resultType")]
    result_type: String,
    result: Option<Contents>,
}

#[derive(Deserialize)]
struct Series {
    metric: Labels,
    /// Only counted: its items take no memory.
    #[serde(default)]
    values: Vec<IgnoredAny>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Labels {
    #[serde(rename = "__name__")]
    name: String,
    cluster: String,
    namespace: String,
    job: String,
    server_id: Option<IgnoredAny>,
}

impl<'de> Deserialize<'de> for Contents {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_seq(Self::default())
    }
}

impl<'de> Visitor<'de> for Contents {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list of series")
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut list: A) -> Result<Self, A::Error> {
        while let Some(Series { metric, values }) = list.next_element()? {
            self.series += 1;
            if !OF_SCRAPES.contains(&metric.name.as_str()) {
                self.samples += values.len() as u64;
            }
            let job = Job { cluster: String::new(), namespace: metric.namespace, name: metric.job };
            if metric.name == "up" {
                remember(&mut self.scraped, Job { cluster: metric.cluster, ..job });
            } else if metric.server_id.is_some() {
                remember(&mut self.with_servers, job);
            }
        }
        Ok(self)
    }
}

/// Copies what is read.
struct Tee<R, W> {
    from: R,
    to: W,
}

impl<R: Read, W: Write> Read for Tee<R, W> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.from.read(buffer)?;
        self.to.write_all(&buffer[..length])?;
        Ok(length)
    }
}

/// Reads the body of a reply with status 200.
pub(super) fn read(body: impl Read, limits: Limits) -> Result<Reply, Failure> {
    let not_packed = |error: io::Error| {
        Failure::new(Kind::Fatal, format!("cannot compress the reply: {error}"), "")
    };
    let too_large = |what: String| {
        Failure::new(Kind::TooLarge, format!("the reply has more than {what}"), "narrow --match")
    };
    let mut encoder =
        zstd::Encoder::new(Vec::new(), zstd::DEFAULT_COMPRESSION_LEVEL).map_err(not_packed)?;
    encoder.include_checksum(true).map_err(not_packed)?;
    let mut body = body.take(limits.bytes + 1);
    let copied = BufReader::with_capacity(1 << 16, Tee { from: &mut body, to: &mut encoder });
    let parsed = serde_json::from_reader::<_, Envelope>(copied);
    let bytes = limits.bytes + 1 - body.limit();
    let envelope = match parsed {
        _ if bytes > limits.bytes => return Err(too_large(format!("{} MiB", limits.bytes >> 20))),
        Ok(envelope) => envelope,
        Err(error) if error.is_io() => return Err(ureq::Error::from(io::Error::from(error)).into()),
        Err(error) if error.is_eof() && bytes > 0 => return Err(Failure::broke_off()),
        Err(_) => return Err(Failure::not_the_api()),
    };
    let contents = match (envelope.status.as_str(), envelope.data) {
        ("success", Some(data)) if data.result_type == "matrix" => data.result.unwrap_or_default(),
        ("error", _) => return Err(Failure::refused(200, &envelope.error.unwrap_or_default())),
        _ => return Err(Failure::not_the_api()),
    };
    if contents.series > limits.series {
        return Err(too_large(format!("{} series", limits.series)));
    }
    let warning = envelope.warnings.into_iter().flatten().next();
    let warning = warning.or_else(|| envelope.is_partial.then(|| "isPartial".to_owned()));
    Ok(Reply { packed: encoder.finish().map_err(not_packed)?, bytes, contents, warning })
}

/// The message in the body of an error: that of the API, or the first line of a text. A web page has none.
pub(super) fn error_message(body: impl Read) -> String {
    let mut bytes = Vec::new();
    // The status says enough if the body breaks off.
    let _ = body.take(MAX_ERROR_BYTES).read_to_end(&mut bytes);
    let of_api = serde_json::from_slice::<Envelope>(&bytes).ok().and_then(|it| it.error);
    of_api.unwrap_or_else(|| {
        let text = String::from_utf8_lossy(&bytes);
        text.trim()
            .lines()
            .next()
            .filter(|line| !line.starts_with('<'))
            .unwrap_or_default()
            .to_owned()
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    const BODY: &[u8] = br#"{"status":"success","isPartial":true,"data":{"resultType":"matrix","result":[
        {"metric":{"__name__":"up","job":"web"},"values":[[1,"1"]]},
        {"metric":{"__name__":"up","job":"n","cluster":"eu"},"values":[[1,"1"]]},
        {"metric":{"__name__":"x_varz_mem","job":"n","server_id":"a"},"values":[[1,"7"],[2,"8"]]}]}}"#;

    fn failure(body: &[u8], limits: Limits) -> Option<Kind> {
        read(body, limits).err().map(|failure| failure.kind)
    }

    #[test]
    fn only_jobs_with_servers_are_systems() {
        let reply = read(BODY, LIMITS).unwrap();
        assert_eq!(reply.contents.systems(), [r#"cluster="eu",job="n""#]);
        assert_eq!(reply.contents.samples, 2);
        assert!(reply.warning.is_some());
    }

    #[test]
    fn a_reply_beyond_a_limit_is_too_large() {
        let exact = Limits { bytes: BODY.len() as u64, series: 3 };
        assert_eq!(failure(BODY, exact), None);
        assert_eq!(failure(BODY, Limits { series: 2, ..exact }), Some(Kind::TooLarge));
        assert_eq!(failure(BODY, Limits { bytes: exact.bytes - 1, ..exact }), Some(Kind::TooLarge));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn a_reply_is_kept_whole_or_not_at_all(at in 1..BODY.len(), byte in any::<u8>()) {
            prop_assert_eq!(failure(&BODY[..at], LIMITS), Some(Kind::Unfinished));
            let mut body = BODY.to_vec();
            body[at] = byte;
            if let Ok(reply) = read(&body[..], LIMITS) {
                prop_assert_eq!(zstd::decode_all(&reply.packed[..]).unwrap(), body);
            }
        }
    }
}
