//! Reads a saved report back, so that it can be rendered without judging again.
//!
//! | module | does |
//! |---|---|
//! | `word` | keeps the codes and fixed words that the types hold as `&'static str` |
//! | `secrets` | removes the secrets that older releases quoted |
//! | `validate` | refuses what outputs rely on and a file can get wrong, such as the indexes of epochs |
//! | `upgrade` | fills in what reports 1.0 and 1.1 lack |

mod secrets;
mod upgrade;
mod validate;
pub(super) mod word;

use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use super::{FileState, Outcome, Piece, Report, rfc3339};
use word::Word;

/// A report of any version 1.x, from a source that need not be trusted. Unknown fields are skipped.
///
/// Read a file as this type and not as [`Report`]: outputs rely on what [`Self::into_report`] checks.
#[derive(Debug, Deserialize)]
#[serde(transparent)]
pub struct Saved(Report);

impl Saved {
    /// The report in the shape of this version.
    ///
    /// # Errors
    /// Says what is inconsistent, or which limit it exceeds.
    pub fn into_report(self) -> Result<Report, String> {
        let mut report = secrets::removed(self.0)?;
        validate::report(&report)?;
        upgrade::report(&mut report);
        Ok(report)
    }
}

/// The second number of a version 1.x.
fn minor(version: &str) -> Option<u32> {
    version.strip_prefix("1.")?.parse().ok()
}

/// Refuses another major version at once, since its fields may mean something else.
pub(super) fn version<'de, D: Deserializer<'de>>(from: D) -> Result<Word, D::Error> {
    let version = word::one(from)?;
    let newer =
        || D::Error::custom(format!("version {version} needs a newer release of hindsight"));
    minor(version).map(|_| version).ok_or_else(newer)
}

/// A time as reports write it. Tools that know dates, such as PowerShell, write them back in a form of their own.
pub(super) fn time<'de, D: Deserializer<'de>>(from: D) -> Result<String, D::Error> {
    let time = String::deserialize(from)?.parse().ok().map(rfc3339);
    let time = time.filter(|time| !time.starts_with('-'));
    time.ok_or_else(|| D::Error::custom("a time is not in RFC 3339"))
}

/// The same for a time that may be null.
pub(super) fn exact_time<'de, D: Deserializer<'de>>(from: D) -> Result<Option<String>, D::Error> {
    let text = Option::<String>::deserialize(from)?;
    text.map(|text| time(serde::de::value::StringDeserializer::new(text))).transpose()
}

/// A figure, unless it has a unit or a kind that a later version added. Outputs do without figures.
pub(super) fn figure<'de, D, T>(from: D) -> Result<Option<T>, D::Error>
where
    D: Deserializer<'de>,
    T: DeserializeOwned,
{
    Ok(serde_json::from_value(Value::deserialize(from)?).ok())
}

/// What became of a file. Before version 1.2, only its kind says so.
pub(super) fn outcome<'de, D: Deserializer<'de>>(from: D) -> Result<Outcome, D::Error> {
    #[derive(Deserialize)]
    struct Fields {
        state: Option<String>,
        #[serde(default)]
        what: String,
        advice: Option<String>,
        #[serde(default)]
        redacted: bool,
    }
    let Fields { state, what, advice, redacted } = Fields::deserialize(from)?;
    let state = match state.as_deref() {
        None | Some("read") => FileState::Read,
        Some("ignored") => FileState::Ignored,
        Some("not_read") => FileState::NotRead,
        // A state of a later version must not pass for a whole file.
        Some(_) => FileState::PartlyRead,
    };
    Ok(Outcome { state, what, advice, redacted })
}

/// The derived implementation would refuse a piece with a further field.
impl<'de> Deserialize<'de> for Piece {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        struct Fields {
            name: Option<String>,
            text: Option<String>,
        }
        let Fields { name, text } = Fields::deserialize(from)?;
        Ok(name.map_or_else(|| Self::Text(text.unwrap_or_else(|| "…".to_owned())), Self::Name))
    }
}
