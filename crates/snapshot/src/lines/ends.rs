//! The first and the last line of an epoch: its header and its totals.

use jiff::Timestamp;
use memchr::memmem;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use super::capture::Status;
use super::expects::ExpectsLine;
use crate::{Endpoint, json};

/// Name and version of the format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormatName {
    /// Always `nats-hindsight-snapshot`.
    pub name: String,
    /// `major.minor`.
    pub version: String,
}

/// Header of an epoch, alone in its first frame. `expects` is by far its largest part, so a reader
/// gets it as [`Unparsed`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct EpochLine<E = ExpectsLine> {
    /// Format of this epoch.
    pub format: FormatName,
    /// UUID of the epoch.
    pub uuid: String,
    /// Label of the system.
    pub system: String,
    /// Whether the user set the label (`--system`). If not, it is the host of a URL.
    #[serde(default)]
    pub system_set: bool,
    /// The collector that recorded the epoch.
    pub collector: CollectorLine,
    /// The run of the collector, and the position of this epoch in it.
    #[serde(default)]
    pub run: RunLine,
    /// Start of the epoch by the collector's clock.
    pub start: Timestamp,
    /// What the collector was asked to record.
    #[serde(default)]
    pub asked: AskedLine,
    /// Connections of the collector, without secrets.
    #[serde(default)]
    pub connections: Vec<ConnectionLine>,
    /// Present if names are replaced by pseudonyms.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub redacted: Option<super::RedactedLine>,
    /// Servers and services that the collector expected to find.
    #[serde(default)]
    pub expects: E,
}

impl<E> EpochLine<E> {
    /// The same header with another value for `expects`.
    pub fn with_expects<O>(self, expects: O) -> EpochLine<O> {
        EpochLine {
            redacted: self.redacted,
            format: self.format,
            uuid: self.uuid,
            system: self.system,
            system_set: self.system_set,
            collector: self.collector,
            run: self.run,
            start: self.start,
            asked: self.asked,
            connections: self.connections,
            expects,
        }
    }
}

impl EpochLine<Unparsed<'_>> {
    /// Parses `expects` too.
    pub fn parse_all(self) -> Result<EpochLine, serde_json::Error> {
        let expects = self.expects.parse()?;
        Ok(self.with_expects(expects))
    }
}

/// The collector that wrote an epoch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CollectorLine {
    /// Random and kept in the output folder, or set by `--collector-id`.
    pub id: String,
    /// Release of the collector.
    #[serde(default)]
    pub version: String,
}

/// Position of an epoch in a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunLine {
    /// UUID of the run: one start of the program.
    #[serde(default)]
    pub id: String,
    /// 0 for the first epoch of the run. Skipped ticks do not count.
    #[serde(default)]
    pub sequence: u64,
    /// Ticks skipped before this epoch because the previous epoch took too long.
    #[serde(default)]
    pub ticks_skipped: u64,
}

/// What the collector was asked to record.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct AskedLine {
    /// Endpoints to ask.
    #[serde(default)]
    pub endpoints: Vec<Endpoint>,
    /// Seconds between epochs; absent for a single epoch.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub every_s: Option<f64>,
    /// Least milliseconds between two requests that together prove that a service is gone.
    #[serde(default)]
    pub confirm_after_ms: u64,
}

/// One connection of the collector.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConnectionLine {
    /// `system`, `account` or `http`.
    pub kind: String,
    /// URL without user, password and token.
    #[serde(default)]
    pub url: String,
    /// Name of the `nats` context, if one was used.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub context: Option<String>,
    /// Account of the connection, from `$SYS.REQ.USER.INFO`: the id in operator mode.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// Display name of the account, if the server reports one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account_name: Option<String>,
    /// `connected`, or one sentence that says why not, without secrets.
    #[serde(default)]
    pub state: String,
}

/// Last line of a complete epoch, alone in its last frame. `remember` is by far its largest part
/// and only collectors need it, so a reader gets it as [`Unparsed`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndLine<R = ExpectsLine> {
    /// End of the epoch by the collector's clock.
    pub end: Timestamp,
    /// Frames written before this one.
    #[serde(default)]
    pub frames: u64,
    /// Reply lines written.
    #[serde(default)]
    pub replies: u64,
    /// Capture lines written.
    #[serde(default)]
    pub captures: u64,
    /// Whether every capture is `ok`, `not_supported`, or `no_responders` where no reply was
    /// expected. Captures of events do not count.
    #[serde(default)]
    pub complete: bool,
    /// Whether the collector was stopped before the epoch was complete.
    #[serde(default)]
    pub interrupted: bool,
    /// Number of captures by endpoint, target and status.
    #[serde(default)]
    pub outcomes: Vec<OutcomeLine>,
    /// What the next epoch expects. A restarted collector continues from it.
    #[serde(default)]
    pub remember: R,
}

impl<R> EndLine<R> {
    /// The same line with another value for `remember`.
    pub fn with_remember<O>(self, remember: O) -> EndLine<O> {
        EndLine {
            end: self.end,
            frames: self.frames,
            replies: self.replies,
            captures: self.captures,
            complete: self.complete,
            interrupted: self.interrupted,
            outcomes: self.outcomes,
            remember,
        }
    }
}

impl EndLine<Unparsed<'_>> {
    /// Parses `remember` too.
    pub fn parse_all(self) -> Result<EndLine, serde_json::Error> {
        let remember = self.remember.parse()?;
        Ok(self.with_remember(remember))
    }

    /// The same line with an empty `remember`.
    pub fn without_remember(self) -> EndLine {
        self.with_remember(ExpectsLine::default())
    }
}

/// Number of captures with the same endpoint, target and status.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutcomeLine {
    /// The endpoint asked.
    pub endpoint: Endpoint,
    /// Server id; absent for broadcasts and services.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub target: Option<String>,
    /// Outcome.
    pub status: Status,
    /// Number of captures.
    pub count: u64,
}

/// Last part of a line, parsed only if a reader needs it.
#[derive(Clone, Copy, Debug, Default)]
pub struct Unparsed<'a> {
    json: Option<&'a [u8]>,
    /// The whole line, if `json` was cut out of it without parsing.
    line: Option<&'a [u8]>,
}

impl<'de: 'a, 'a> Deserialize<'de> for Unparsed<'a> {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let raw = Option::<&'a RawValue>::deserialize(deserializer)?;
        Ok(Self { json: raw.map(|raw| raw.get().as_bytes()), line: None })
    }
}

impl<'a> Unparsed<'a> {
    /// The last part of a line, cut out without parsing. It may be invalid JSON, or be followed by
    /// more fields.
    pub(crate) fn cut(json: &'a [u8], line: &'a [u8]) -> Self {
        Self { json: Some(json).filter(|json| *json != b"null"), line: Some(line) }
    }

    /// Parses the part. A missing part is the default of `T`.
    pub fn parse<T: Default + Deserialize<'a>>(&self) -> Result<T, serde_json::Error> {
        let Some(json) = self.json else { return Ok(T::default()) };
        json::parse_sound(json).map_or_else(|| serde_json::from_slice(json), Ok).or_else(|error| {
            match self.in_whole_line() {
                Some(json) => serde_json::from_slice(json),
                None => Err(error),
            }
        })
    }

    /// Parses only the fields in front of `field`, which is given with the comma before it and the
    /// colon behind it. `None` if they are not an object by themselves.
    pub fn parse_before<T: DeserializeOwned>(&self, field: &[u8]) -> Option<T> {
        let json = self.json?;
        // Inside a JSON string the quotes of `field` would be escaped, so this is a key.
        let head = json.get(..memmem::find(json, field)?)?;
        json::parse_sound(&[head, b"}"].concat())
    }

    /// Finds the part by parsing the whole line, which may have more fields behind it.
    fn in_whole_line(&self) -> Option<&'a [u8]> {
        #[derive(Deserialize)]
        struct Holder<'a> {
            #[serde(borrow)]
            epoch: Option<EpochLine<Unparsed<'a>>>,
            #[serde(borrow)]
            end: Option<EndLine<Unparsed<'a>>>,
        }
        let Holder { epoch, end } = serde_json::from_slice(self.line?).ok()?;
        let header = epoch.map(|header| header.expects);
        header.or(end.map(|end| end.remember))?.json
    }
}
