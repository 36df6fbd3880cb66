//! Reads the heap and allocs profiles of Go programs. Both have the same samples.

pub mod proto;
mod replies;

use std::collections::BTreeMap;
use std::io::Read as _;

use flate2::read::GzDecoder;
use jiff::Timestamp;
use prost::Message as _;

pub use replies::{Reply, has_encoded, take_replies};

/// Most bytes of an unpacked profile. A decoded one can take 50 times as much memory.
pub const MAX_BYTES: u64 = 4 << 20;

/// Why a profile cannot show the memory in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    #[error("a Go profile that is damaged or cut short")]
    Damaged,
    #[error("a Go profile of more than {} MiB", MAX_BYTES >> 20)]
    TooLarge,
    #[error("a heap profile as text, as `debug=1` and `--level` write it")]
    Text,
    #[error("the difference between two heap profiles")]
    Difference,
    #[error("a heap profile without function names")]
    NoSymbols,
    #[error("a PROFILEZ reply without a profile")]
    Empty,
    #[error("a PROFILEZ reply that is cut short or edited, or is one of too many")]
    BrokenReply,
    #[error("{0}, which does not show memory")]
    OtherKind(&'static str),
}

const ANOTHER_KIND: &str = "a Go profile of another kind";

/// The other profiles of Go, by one of their sample types.
const OTHER_KINDS: [(&str, &str); 4] = [
    ("cpu", "a CPU profile"),
    ("goroutine", "a binary goroutine profile"),
    ("contentions", "a mutex or block profile"),
    ("threadcreate", "a thread profile"),
];

/// The memory that was in use at the last garbage collection.
#[derive(Debug, PartialEq, Eq)]
pub struct Heap {
    pub time: Option<Timestamp>,
    /// Path of the executable; empty if the profile does not name it.
    pub program: String,
    /// All strings of the profile, among them the names of its functions.
    pub strings: Vec<String>,
    /// The functions of each location as positions in `strings`, the innermost first. There are several after inlining.
    pub locations: Vec<Vec<usize>>,
    pub stacks: Vec<Stack>,
}

/// A call stack, and the bytes that it allocated and that are still in use.
#[derive(Debug, PartialEq, Eq)]
pub struct Stack {
    /// Positions in [`Heap::locations`], the innermost first.
    pub locations: Vec<usize>,
    pub bytes: u64,
}

/// Whether a file begins like an unpacked profile. Protobuf has no magic number, but Go writes the sample types
/// first, or after the time and the period.
pub fn begins(head: &[u8]) -> bool {
    let has_sample_type = || head.windows(5).take(48).any(|it| matches!(it, [0x0a, 4, 8, _, 0x10]));
    is_text_form(head) || (matches!(head.first(), Some(0x0a | 0x48 | 0x5a)) && has_sample_type())
}

fn is_text_form(head: &[u8]) -> bool {
    let line = head.split(|byte| *byte == b'\n').next().unwrap_or_default();
    line.starts_with(b"heap profile: ") && memchr::memmem::find(line, b"@ heap/").is_some()
}

/// Reads a profile, packed with gzip or not.
pub fn read(bytes: &[u8]) -> Result<Heap, Refusal> {
    if !bytes.starts_with(b"\x1f\x8b") {
        return decode(bytes);
    }
    let mut plain = Vec::new();
    GzDecoder::new(bytes)
        .take(MAX_BYTES + 1)
        .read_to_end(&mut plain)
        .map_err(|_| Refusal::Damaged)?;
    decode(&plain)
}

fn decode(bytes: &[u8]) -> Result<Heap, Refusal> {
    if is_text_form(bytes) {
        return Err(Refusal::Text);
    }
    if bytes.len() as u64 > MAX_BYTES {
        return Err(Refusal::TooLarge);
    }
    if bytes.starts_with(b"goroutine ") || bytes.starts_with(b"--- ") {
        return Err(Refusal::OtherKind(ANOTHER_KIND));
    }
    let profile = proto::Profile::decode(bytes).map_err(|_| Refusal::Damaged)?;
    let in_use = in_use_column(&profile)?;
    let mut values = profile.samples.iter().flat_map(|sample| &sample.values);
    if profile.duration_nanos != 0 || values.any(|value| *value < 0) {
        return Err(Refusal::Difference);
    }
    if profile.functions.is_empty() && !profile.samples.is_empty() {
        return Err(Refusal::NoSymbols);
    }
    resolve(profile, in_use).ok_or(Refusal::Damaged)
}

/// The position of the bytes in use among the values of a sample.
fn in_use_column(profile: &proto::Profile) -> Result<usize, Refusal> {
    let types: Option<Vec<&str>> =
        profile.sample_types.iter().map(|it| profile.string(it.name)).collect();
    let types = types.filter(|all| !all.is_empty()).ok_or(Refusal::Damaged)?;
    types.iter().position(|name| *name == "inuse_space").ok_or_else(|| {
        let known = OTHER_KINDS.iter().find(|(name, _)| types.contains(name));
        Refusal::OtherKind(known.map_or(ANOTHER_KIND, |(_, what)| what))
    })
}

/// Replaces ids by positions. `None` if one refers to nothing.
fn resolve(profile: proto::Profile, in_use: usize) -> Option<Heap> {
    let names: BTreeMap<u64, u64> = profile.functions.iter().map(|it| (it.id, it.name)).collect();
    let name = |line: &proto::Line| {
        usize::try_from(*names.get(&line.function)?).ok().filter(|at| *at < profile.strings.len())
    };
    let positions: BTreeMap<u64, usize> =
        profile.locations.iter().map(|it| it.id).zip(0..).collect();
    let stack = |sample: &proto::Sample| {
        let locations = sample.locations.iter().map(|id| positions.get(id).copied());
        let bytes = sample.values.get(in_use)?.unsigned_abs();
        Some(Stack { locations: locations.collect::<Option<_>>()?, bytes })
    };
    // No real heap overflows, and shares need a total.
    profile.samples.iter().try_fold(0_i64, |sum, it| sum.checked_add(*it.values.get(in_use)?))?;
    let program = profile.mappings.first().and_then(|it| profile.string(it.file));
    let locations =
        profile.locations.iter().map(|it| it.lines.iter().map(name).collect::<Option<_>>());
    Some(Heap {
        time: Timestamp::from_nanosecond(profile.time_nanos.into())
            .ok()
            .filter(|_| profile.time_nanos > 0),
        program: program.unwrap_or_default().to_owned(),
        locations: locations.collect::<Option<_>>()?,
        stacks: profile.samples.iter().map(stack).collect::<Option<_>>()?,
        strings: profile.strings,
    })
}
