//! The label matchers of `--match`, and the query that they become a part of.

use std::fmt;
use std::str::FromStr;

use nats_hindsight_snapshot::fetched::Period;

/// Most bytes of a selector. Percent-encoded, the query then fits the 8 kB that proxies allow for a request line.
const MAX_BYTES: usize = 2000;

/// What Prometheus itself records of each scrape.
pub(super) const OF_SCRAPES: [&str; 2] = ["up", "scrape_duration_seconds"];

/// The usual prefixes of prometheus-nats-exporter and nats-surveyor.
const PREFIXES: &str = "nats|gnatsd|jetstream";

/// The exporter's metrics after any other `-prefix`. Families with a common word are spelled out, because Kafka,
/// gRPC and many others have a `server` or a `consumer`, too.
const AFTER_PREFIX: [&str; 8] = [
    "(varz|connz|routez|subsz|gatewayz|leafz|accstatz|accountz)_.+",
    "healthz_(js_.+_)?status(_value)?",
    "server_(jetstream_disabled|total_(streams|consumers|messages|message_bytes))",
    "(server|account)_max_(memory|storage)",
    "account_(memory|storage)_used",
    "stream_((total|limit)_(bytes|messages)|(first|last)_seq|(subject|consumer)_count)",
    "stream_(mirror|source)_(lag|active_duration_ns)",
    "consumer_(num_(ack_pending|pending|redelivered|waiting)|\
     (delivered|ack_floor)_(consumer|stream)_seq|last_(ack|delivery)_seconds)",
];

/// The regular expression for the names of all metrics that are fetched.
pub(super) fn names() -> String {
    format!("{}|({PREFIXES})_.+|.+_({})", OF_SCRAPES.join("|"), AFTER_PREFIX.join("|"))
}

/// Label matchers, and nothing else of the query language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selector(Vec<String>);

impl Selector {
    /// The query for all samples of a slice, when it is evaluated at the end of that slice. It reaches back one
    /// second further, because a range includes its start in Prometheus 2 and excludes it in Prometheus 3.
    pub(super) fn query(&self, slice: Period) -> String {
        let comma = if self.0.is_empty() { "" } else { "," };
        format!("{{{self}{comma}__name__=~\"{}\"}}[{}s]", names(), slice.seconds() + 1)
    }
}

impl fmt::Display for Selector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.join(","))
    }
}

impl FromStr for Selector {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.len() > MAX_BYTES {
            return Err(format!("a selector has at most {MAX_BYTES} bytes"));
        }
        matchers(text.trim()).map(Self).map_err(|why| {
            format!(
                "{why}; give only label matchers, such as 'namespace=\"messaging\",job=~\"nats.*\"'"
            )
        })
    }
}

fn matchers(text: &str) -> Result<Vec<String>, &'static str> {
    let mut rest = match text.strip_prefix('{') {
        Some(inside) => inside.strip_suffix('}').ok_or("it does not end with its `}`")?.trim(),
        None if text.is_empty() => return Err("it is empty"),
        None => text,
    };
    let mut all = Vec::new();
    while !rest.is_empty() {
        let name = label(&mut rest)?;
        if name.trim_matches(['"', '\'']) == "__name__" {
            return Err("the names of the metrics are chosen for you");
        }
        let operator = ["=~", "!~", "!=", "="].into_iter().find(|it| rest.starts_with(it));
        let operator = operator.ok_or("a label is not followed by =, !=, =~ or !~")?;
        take(&mut rest, operator.len());
        all.push(format!("{name}{operator}{}", string(&mut rest)?));
        if !rest.is_empty() {
            rest = rest.strip_prefix(',').ok_or("a value is not followed by a comma")?.trim_start();
        }
    }
    Ok(all)
}

/// Takes a token off the front, and the white space after it.
fn take<'a>(rest: &mut &'a str, length: usize) -> &'a str {
    let (token, after) = rest.split_at(length);
    *rest = after.trim_start();
    token
}

/// Since Prometheus 3, the name of a label may be any text in quotes.
fn label(rest: &mut &str) -> Result<String, &'static str> {
    match rest.bytes().next() {
        Some(b'"' | b'\'' | b'`') => string(rest),
        Some(b'a'..=b'z' | b'A'..=b'Z' | b'_') => {
            let length =
                rest.bytes().take_while(|it| it.is_ascii_alphanumeric() || *it == b'_').count();
            Ok(take(rest, length).to_owned())
        }
        _ => Err("the name of a label is missing"),
    }
}

fn string(rest: &mut &str) -> Result<String, &'static str> {
    let mut characters = rest.char_indices();
    let Some((_, quote @ ('"' | '\'' | '`'))) = characters.next() else {
        return Err("a value has no quotes, which the shell may have removed");
    };
    let mut is_escaped = false;
    for (at, character) in characters {
        if character.is_control() {
            return Err("a value contains a control character");
        }
        if character == quote && !is_escaped {
            let token = take(rest, at + 1);
            // Written with escapes, a raw string that ends in a backslash ends there for every store.
            return Ok(if quote == '`' { quoted(&token[1..at]) } else { token.to_owned() });
        }
        is_escaped = character == '\\' && !is_escaped && quote != '`';
    }
    Err("a quote is not closed")
}

/// A text as a string of the query language, which has all escapes that are written for JSON.
pub(super) fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    #[test]
    fn matchers_are_read_with_or_without_braces() {
        for (text, wanted) in [
            (r#" { a = "x" , b!~'y,}' , } "#, r#"a="x",b!~'y,}'"#),
            (r#""k8s.pod"=~`n\d`"#, r#""k8s.pod"=~"n\\d""#),
            ("{}", ""),
        ] {
            assert_eq!(text.parse::<Selector>().unwrap().to_string(), wanted);
        }
    }

    #[test]
    fn the_rest_of_the_language_is_refused() {
        for (text, why) in [
            (r#"{a="x"} or {b="y"}"#, "comma"),
            (r#"a="x" # b"#, "comma"),
            (r#"{a="x"}[5m]"#, "does not end"),
            (r#"up{a="x"}"#, "not followed by ="),
            (r#"__name__="up""#, "chosen for you"),
            (r#"a="x\""#, "not closed"),
            ("a=x", "no quotes"),
            (" ", "empty"),
        ] {
            assert!(text.parse::<Selector>().unwrap_err().contains(why), "{text}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn a_value_stays_one_value(value in "(a=|[\"'`\\\\{},é\n ]){0,8}") {
            let matcher = format!("a={}", quoted(&value));
            prop_assert_eq!(matcher.parse::<Selector>(), Ok(Selector(vec![matcher.clone()])));
            for quote in ['"', '\'', '`'] {
                if let Ok(selector) = format!("a={quote}{value}{quote}").parse::<Selector>() {
                    prop_assert_eq!(selector.to_string().parse::<Selector>(), Ok(selector));
                }
            }
        }
    }
}
