//! Facts that a finding rests on, each with the place in the recording where it stands.
//!
//! `docs/reports.md` says how a reader finds that place; a test finds it for every fact of every
//! report.

use nats_hindsight_model::census::Sourced;
use nats_hindsight_snapshot::Endpoint;
use serde_json::Value;

/// One observed fact.
#[derive(Clone, Debug, PartialEq)]
pub struct Fact {
    /// What it is.
    pub name: &'static str,
    /// Its value as it was recorded; null where nothing stands at the path.
    pub value: Value,
    /// Endpoint that was asked.
    pub endpoint: String,
    /// Who answered, or who did not.
    pub source: String,
    /// Path to the value.
    pub path: String,
    /// Index of the epoch, if an earlier one than that under judgement recorded it.
    pub epoch: Option<usize>,
}

impl Fact {
    /// A value that knows the reply it is from; `source` sent that.
    pub fn of<T: ToString>(name: &'static str, sourced: &Sourced<T>, source: &str) -> Self {
        let reply = Citation::reply(sourced.endpoint.clone(), source);
        reply.fact(name, sourced.value.to_string(), sourced.path)
    }

    /// The same fact, recorded in another epoch than the one under judgement.
    #[must_use]
    pub fn recorded_in(mut self, epoch: usize) -> Self {
        self.epoch = Some(epoch);
        self
    }
}

/// What a fact is read from. It knows where paths begin, so that no check types that by hand.
#[derive(Clone, Debug)]
pub struct Citation<'a> {
    endpoint: Endpoint,
    source: &'a str,
    root: &'static str,
}

impl<'a> Citation<'a> {
    /// A reply; paths begin at its top.
    pub fn reply(endpoint: Endpoint, source: &'a str) -> Self {
        Self { endpoint, source, root: "" }
    }

    /// What a server answered. Over the system account it stands under `data` in an envelope, that of
    /// STATSZ under `statsz`. Over HTTP the reply is bare.
    pub fn data(endpoint: Endpoint, source: &'a str, bare: bool) -> Self {
        let root = match endpoint {
            _ if bare => "",
            Endpoint::STATSZ => "statsz.",
            _ => "data.",
        };
        Self { endpoint, source, root }
    }

    /// How a request went; `source` was asked, or the request went through it.
    pub fn request(endpoint: Endpoint, source: &'a str) -> Self {
        Self { endpoint, source, root: "capture." }
    }

    /// Something a server published.
    pub fn event(source: &'a str) -> Self {
        Self { endpoint: Endpoint::EVENTS, source, root: "event." }
    }

    /// The value that stands at a path.
    pub fn fact(&self, name: &'static str, value: impl Into<Value>, path: impl AsRef<str>) -> Fact {
        Fact {
            name,
            value: value.into(),
            endpoint: self.endpoint.to_string(),
            source: self.source.to_owned(),
            path: format!("{}{}", self.root, path.as_ref()),
            epoch: None,
        }
    }
}

/// The entry of a list that has this value in a field: `connections[cid=20]`.
pub fn entry(list: &str, field: &str, value: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "._-$>*".contains(c);
    if !value.is_empty() && value.chars().all(is_plain) {
        format!("{list}[{field}={value}]")
    } else {
        format!("{list}[{field}={}]", Value::from(value))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_begins_where_the_reply_has_its_fields() {
        let path = |citation: Citation<'_>| citation.fact("named", "a3", "routes").path;
        assert_eq!(path(Citation::data(Endpoint::ROUTEZ, "a1", false)), "data.routes");
        assert_eq!(path(Citation::data(Endpoint::ROUTEZ, "a1", true)), "routes");
    }

    #[test]
    fn a_name_cannot_end_its_brackets() {
        assert_eq!(entry("routes", "remote_name", "a3"), "routes[remote_name=a3]");
        assert_eq!(entry("routes", "remote_name", "a]b"), r#"routes[remote_name="a]b"]"#);
    }
}
