//! The captures file of `collect --prometheus`: which times were asked for, and how each query went.
//!
//! It has one JSON object per line and only grows. A run states its whole range before its first query, so whatever
//! ends the run, the rest of that range is a gap.

use std::collections::BTreeMap;
use std::fmt;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

/// Its name in the output folder.
pub const NAME: &str = "captures.jsonl";
/// Rises only if an older release would misread the file. New fields and statuses do not need that.
pub const VERSION: u32 = 1;
/// The largest file that is read, with about 300,000 queries.
pub const MAX_BYTES: u64 = 64 << 20;

/// A range of time with both of its ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Period {
    pub from: Timestamp,
    pub to: Timestamp,
}

impl Period {
    /// Its length.
    pub fn seconds(self) -> i64 {
        self.to.as_second() - self.from.as_second()
    }
}

impl fmt::Display for Period {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let day = |time: Timestamp| time.as_second().div_euclid(86_400);
        let end = if day(self.from) == day(self.to) { "%T" } else { "%F %T" };
        write!(f, "{} to {} UTC", self.from.strftime("%F %T"), self.to.strftime(end))
    }
}

/// The first line of a run.
#[derive(Debug, Serialize, Deserialize)]
pub struct Run {
    /// This field is the first one, and tells the file from others.
    #[serde(rename = "hindsight_captures")]
    pub version: u32,
    /// Without its login.
    pub url: String,
    pub selector: String,
    #[serde(flatten)]
    pub period: Period,
}

/// One query of the run above it.
#[derive(Debug, Serialize, Deserialize)]
pub struct Capture {
    #[serde(flatten)]
    pub period: Period,
    pub status: Status,
    /// The name of the stored reply.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// Why the query failed, in our words: a server's may repeat a credential.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

/// How a query went.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    Complete,
    /// The reply is stored, and says that it may lack series.
    Partial,
    Interrupted,
    /// Also any status of a later release.
    #[serde(other)]
    Failed,
}

/// Why a captures file cannot be read.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum CapturesError {
    #[error("the list of Prometheus queries is larger than {} MiB", MAX_BYTES >> 20)]
    TooLarge,
    #[error("line {0} of the list of Prometheus queries is damaged")]
    Damaged(usize),
    #[error("the list of Prometheus queries was written by a later release")]
    Later,
}

/// Whether these bytes begin a run, as the file does.
pub fn begins(head: &[u8]) -> bool {
    head.starts_with(b"{\"hindsight_captures\"")
}

/// The times that a run asked for, and that no run with the same URL and selector fetched completely.
pub fn gaps(file: &[u8]) -> Result<Vec<Period>, CapturesError> {
    #[derive(Default)]
    struct Source {
        asked: Vec<Period>,
        fetched: Vec<Period>,
    }

    if file.len() as u64 > MAX_BYTES {
        return Err(CapturesError::TooLarge);
    }
    let mut sources: BTreeMap<[String; 2], Source> = BTreeMap::new();
    let mut current = None;
    for (line, number) in file.split(|byte| *byte == b'\n').zip(1..) {
        if begins(line) {
            current = None;
            let Some(run) = parse::<Run>(line, number)? else { continue };
            if run.version > VERSION {
                return Err(CapturesError::Later);
            }
            let source = sources.entry([run.url, run.selector]).or_default();
            source.asked.push(run.period);
            current = Some(source);
        } else if let Some(capture) = parse::<Capture>(line, number)? {
            let source = current.as_mut().ok_or(CapturesError::Damaged(number))?;
            source.fetched.extend((capture.status == Status::Complete).then_some(capture.period));
        }
    }
    if sources.is_empty() {
        return Err(CapturesError::Damaged(1));
    }
    Ok(merged(sources.into_values().flat_map(|it| uncovered(it.asked, it.fetched)).collect()))
}

/// `None` for a line that ends early, as after a full disk. Its time stays a gap.
fn parse<'a, T: Deserialize<'a>>(
    line: &'a [u8],
    number: usize,
) -> Result<Option<T>, CapturesError> {
    match serde_json::from_slice(line) {
        Ok(entry) => Ok(Some(entry)),
        Err(error) if error.is_eof() => Ok(None),
        Err(_) => Err(CapturesError::Damaged(number)),
    }
}

/// The parts of `asked` that are outside `fetched`, in order.
pub fn uncovered(asked: Vec<Period>, fetched: Vec<Period>) -> Vec<Period> {
    let (fetched, mut gaps) = (merged(fetched), Vec::new());
    for Period { mut from, to } in merged(asked) {
        let first = fetched.partition_point(|have| have.to <= from);
        for have in fetched[first..].iter().take_while(|have| have.from < to) {
            gaps.push(Period { from, to: have.from });
            from = have.to;
        }
        gaps.push(Period { from, to });
    }
    merged(gaps)
}

/// The same times in order, with periods that touch joined and empty ones left out.
pub fn merged(mut periods: Vec<Period>) -> Vec<Period> {
    periods.retain(|period| period.from < period.to);
    periods.sort_unstable();
    periods.dedup_by(|next, kept| {
        let touches = next.from <= kept.to;
        if touches {
            kept.to = kept.to.max(next.to);
        }
        touches
    });
    periods
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    fn period([from, to]: [i64; 2]) -> Period {
        let [from, to] = [from, to].map(|second| Timestamp::from_second(second).unwrap());
        Period { from, to }
    }

    fn run(selector: &str, asked: [i64; 2], fetched: &[[i64; 2]]) -> String {
        let (url, selector) = (String::new(), selector.to_owned());
        let run = Run { version: VERSION, url, selector, period: period(asked) };
        fetched.iter().fold(serde_json::to_string(&run).unwrap() + "\n", |text, ends| {
            let capture =
                Capture { period: period(*ends), status: Status::Complete, file: None, note: None };
            text + &serde_json::to_string(&capture).unwrap() + "\n"
        })
    }

    #[test]
    fn only_the_same_selector_fills_a_gap() {
        let after = |selector| run("a", [0, 9], &[[5, 9]]) + &run(selector, [0, 5], &[[0, 5]]);
        assert_eq!(gaps(after("a").as_bytes()), Ok(vec![]));
        assert_eq!(gaps(after("b").as_bytes()), Ok(vec![period([0, 5])]));
    }

    #[test]
    fn what_is_cut_or_unknown_is_never_complete() {
        let file = run("a", [0, 9], &[[5, 9], [0, 5]]);
        for end in 0..file.len() - 1 {
            assert_ne!(gaps(&file.as_bytes()[..end]), Ok(vec![]), "{end}");
        }
        assert_eq!(gaps(file.replace("complete", "new").as_bytes()), Ok(vec![period([0, 9])]));
        assert_eq!(gaps(file.replace(":1,", ":2,").as_bytes()), Err(CapturesError::Later));
        assert_eq!(gaps((file + "x").as_bytes()), Err(CapturesError::Damaged(4)));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn a_gap_is_what_was_asked_and_not_fetched(
            asked in [0..40_i64, 0..40_i64],
            fetched in prop::collection::vec([0..40_i64, 0..40_i64], 0..6),
        ) {
            let gaps = gaps(run("a", asked, &fetched).as_bytes()).unwrap();
            for second in 0..40 {
                let has = |[from, to]: [i64; 2]| (from..to).contains(&second);
                let is_gap = gaps.iter().any(|gap| has([gap.from.as_second(), gap.to.as_second()]));
                prop_assert_eq!(is_gap, has(asked) && !fetched.iter().copied().any(has));
            }
        }
    }
}
