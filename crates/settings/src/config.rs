//! Reads `hindsight.toml`. Every error names its line.

use std::ops::Range;

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::inventory::Inventory;
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::report::Severity;
use nats_hindsight_analyzer::settings::{Accepted, Mix, Pattern, Retired, Setting, Settings};
use serde::Deserialize as _;
use toml::Spanned;
use toml::de::{DeString, DeTable, DeValue, ValueDeserializer};

use crate::excerpt::ConfigError;
use crate::time::Span;
use crate::{names, value};

pub(crate) const SECTIONS: &[&str] =
    &["checks", "accepted", "retired", "may_be_zero", "allowed_mix", "inventory", "own_checks"];

const ACCEPTED: &[&str] = &["check", "subject", "reason", "owner", "until"];

type Key<'a> = Spanned<DeString<'a>>;
type Value<'a> = Spanned<DeValue<'a>>;

/// A mistake and its position.
struct Mistake {
    span: Range<usize>,
    why: String,
}

impl Mistake {
    fn at<T>(place: &Spanned<T>, why: impl Into<String>) -> Self {
        Self { span: place.span(), why: why.into() }
    }
}

/// Adds the configuration to the settings.
pub(crate) fn read(
    path: &str,
    text: &str,
    rules: &Rules,
    settings: &mut Settings,
) -> Result<(), ConfigError> {
    let root = DeTable::parse(text).map_err(|error| ConfigError::of_toml(path, text, &error))?;
    root.get_ref()
        .iter()
        .try_for_each(|(key, value)| section(key, value, rules, settings))
        .map_err(|mistake| ConfigError::new(path, text, mistake.span, mistake.why))
}

/// The folder of declared checks that a configuration names, from where it lies.
pub(crate) fn own_checks(text: &str) -> Option<String> {
    let root = DeTable::parse(text).ok()?;
    root.get_ref().get("own_checks")?.get_ref().as_str().map(str::to_owned)
}

fn section(
    key: &Key<'_>,
    value: &Value<'_>,
    rules: &Rules,
    settings: &mut Settings,
) -> Result<(), Mistake> {
    match key.get_ref().as_ref() {
        "checks" => checks(value, rules, settings),
        "accepted" => entries(value, |entry| {
            settings.exceptions.accepted.push(accepted(entry, rules)?);
            Ok(())
        }),
        "retired" => entries(value, |entry| {
            let service = pattern(entry, &["from"])?;
            let from = time(get(entry, "from").ok_or_else(|| missing(entry, "from"))?)?.first;
            settings.exceptions.retired.push(Retired { service, from });
            Ok(())
        }),
        "may_be_zero" => entries(value, |entry| {
            let is_consumer = get(entry, "consumer").is_some();
            let pattern = if is_consumer { consumers(entry) } else { pattern(entry, &[]) };
            settings.exceptions.may_be_zero.push(pattern?);
            Ok(())
        }),
        "allowed_mix" => entries(value, |entry| {
            let service = pattern(entry, &["versions"])?;
            let versions = versions(entry)?;
            settings.exceptions.allowed_mixes.push(Mix { service, versions });
            Ok(())
        }),
        // Read before: see [`own_checks`].
        "own_checks" => string(value).map(|_| ()),
        "inventory" => {
            settings.inventory = Inventory::deserialize(ValueDeserializer::from(value.clone()))
                .map_err(|error| Mistake {
                    span: error.span().unwrap_or_else(|| value.span()),
                    why: error.message().replace('\n', "; "),
                })?;
            Ok(())
        }
        other => Err(Mistake::at(key, names::unknown("section", other, SECTIONS))),
    }
}

/// Reads `[checks.CODE]`, by code or slug.
fn checks(value: &Value<'_>, rules: &Rules, settings: &mut Settings) -> Result<(), Mistake> {
    let mut seen: Vec<&'static str> = Vec::new();
    for (key, value) in table(value)? {
        let check = names::check(rules, key.get_ref()).map_err(|why| Mistake::at(key, why))?;
        if seen.contains(&check.code) {
            let why = format!("{} is set twice, by code and by slug", check.code);
            return Err(Mistake::at(key, why));
        }
        seen.push(check.code);
        for (key, value) in table(value)? {
            one_setting(check, key, value, settings)?;
        }
    }
    Ok(())
}

fn one_setting(
    check: &'static Check,
    key: &Key<'_>,
    value: &Value<'_>,
    settings: &mut Settings,
) -> Result<(), Mistake> {
    match key.get_ref().as_ref() {
        "enabled" => {
            let enabled =
                value.get_ref().as_bool().ok_or_else(|| expected(value, "true or false"))?;
            if !enabled {
                settings.disabled.insert(check.code.to_owned());
            }
        }
        "severity" => {
            let severity = Severity::ALL
                .into_iter()
                .find(|severity| value.get_ref().as_str() == Some(severity.as_str()))
                .ok_or_else(|| expected(value, "\"info\", \"warning\" or \"critical\""))?;
            settings.severities.insert(check.code.to_owned(), severity);
        }
        other => {
            let mut known: Vec<&str> = check.thresholds.iter().map(|known| known.key).collect();
            known.extend(["enabled", "severity"]);
            let threshold = names::threshold(check, other).map_err(|_| {
                Mistake::at(
                    key,
                    names::unknown(&format!("setting of {}", check.code), other, &known),
                )
            })?;
            let set = threshold_value(value, threshold.default)?;
            settings.thresholds.insert((check.code.to_owned(), threshold.key.to_owned()), set);
        }
    }
    Ok(())
}

fn threshold_value(value: &Value<'_>, default: Setting) -> Result<Setting, Mistake> {
    let text = match (value.get_ref(), default) {
        (DeValue::Integer(number), Setting::Duration(_)) if number.radix() == 10 => {
            return Err(expected(value, "a duration such as \"30min\""));
        }
        (DeValue::Integer(number), _) if number.radix() == 10 => number.to_string(),
        (DeValue::String(_), Setting::Count(_)) => {
            return Err(expected(value, "a whole number such as 100"));
        }
        (DeValue::String(text), _) => text.to_string(),
        (_, Setting::Duration(_)) => return Err(expected(value, "a duration such as \"30min\"")),
        (_, Setting::Count(_)) => return Err(expected(value, "a whole number such as 100")),
        (_, Setting::Percent(_)) => return Err(expected(value, "a share such as \"90%\"")),
        (_, Setting::Bytes(_)) => return Err(expected(value, "a size such as \"100MiB\"")),
        (_, Setting::PerSecond(_)) => return Err(expected(value, "a rate such as \"100/s\"")),
    };
    value::threshold(&text, default).map_err(|why| Mistake::at(value, why))
}

/// Reads the entries of `[[section]]`.
fn entries(
    value: &Value<'_>,
    mut each: impl FnMut(&Value<'_>) -> Result<(), Mistake>,
) -> Result<(), Mistake> {
    let list = value
        .get_ref()
        .as_array()
        .ok_or_else(|| expected(value, "a list of tables; write the section in double brackets"))?;
    list.iter().try_for_each(|entry| table(entry).and_then(|_| each(entry)))
}

/// Reads a finding that somebody accepts: of which check, about whom, why, who said so and until when.
fn accepted(entry: &Value<'_>, rules: &Rules) -> Result<Accepted, Mistake> {
    only(entry, ACCEPTED)?;
    let check = get(entry, "check").ok_or_else(|| missing(entry, "check"))?;
    let code = names::check(rules, &string(check)?).map_err(|why| Mistake::at(check, why))?.code;
    let mut reason = required(entry, "reason")?;
    if let Some(owner) = get(entry, "owner") {
        reason = format!("{reason} ({})", string(owner)?);
    }
    let subject = get(entry, "subject").map_or(Ok("*".to_owned()), string)?;
    let until = get(entry, "until").map(time).transpose()?.map(|span| span.last);
    Ok(Accepted { code: code.to_owned(), subject, reason, until })
}

/// Refuses keys that mean nothing here.
fn only(entry: &Value<'_>, known: &[&str]) -> Result<(), Mistake> {
    for (key, _) in table(entry)? {
        let name = key.get_ref().as_ref();
        if !known.contains(&name) {
            return Err(Mistake::at(key, names::unknown("key here", name, known)));
        }
    }
    Ok(())
}

/// Consumers that may have no client. They are known by the name that reports show.
fn consumers(entry: &Value<'_>) -> Result<Pattern, Mistake> {
    only(entry, &["account", "stream", "consumer", "reason"])?;
    let stream = get(entry, "stream").map_or(Ok("*".to_owned()), string)?;
    Ok(Pattern {
        account: get(entry, "account").map(string).transpose()?,
        service: format!("{stream} > {}", required(entry, "consumer")?),
        reason: required(entry, "reason")?,
    })
}

/// Reads the service and the reason of an entry. `also` lists further keys that are allowed.
fn pattern(entry: &Value<'_>, also: &[&str]) -> Result<Pattern, Mistake> {
    let known: Vec<&str> = ["account", "service", "reason"].iter().chain(also).copied().collect();
    only(entry, &known)?;
    let account = match get(entry, "account") {
        Some(value) => Some(string(value)?),
        None => None,
    };
    Ok(Pattern {
        account,
        service: required(entry, "service")?,
        reason: required(entry, "reason")?,
    })
}

fn time(value: &Value<'_>) -> Result<Span, Mistake> {
    let text = match value.get_ref() {
        DeValue::String(text) => text.to_string(),
        DeValue::Datetime(time) => time.to_string(),
        _ => return Err(expected(value, "a time such as 2026-11-21T09:00:00Z")),
    };
    value::dated(&text).map_err(|why| Mistake::at(value, why))
}

fn versions(entry: &Value<'_>) -> Result<Vec<String>, Mistake> {
    let value = get(entry, "versions").ok_or_else(|| missing(entry, "versions"))?;
    let list = value.get_ref().as_array().ok_or_else(|| expected(value, "a list of strings"))?;
    list.iter().map(string).collect()
}

fn required(entry: &Value<'_>, key: &str) -> Result<String, Mistake> {
    string(get(entry, key).ok_or_else(|| missing(entry, key))?)
}

fn missing(entry: &Value<'_>, key: &str) -> Mistake {
    Mistake::at(entry, format!("`{key}` is missing here; add it"))
}

/// Reads a string that is not empty.
fn string(value: &Value<'_>) -> Result<String, Mistake> {
    let text = value.get_ref().as_str().ok_or_else(|| expected(value, "a string"))?.trim();
    if text.is_empty() {
        return Err(Mistake::at(value, "this may not be empty"));
    }
    Ok(text.to_owned())
}

fn expected(value: &Value<'_>, what: &str) -> Mistake {
    let found = match value.get_ref() {
        DeValue::String(text) => format!("the string {text:?}"),
        other => format!("a value of type {}", other.type_str()),
    };
    Mistake::at(value, format!("expected {what}, found {found}"))
}

fn table<'a, 'i>(value: &'a Value<'i>) -> Result<&'a DeTable<'i>, Mistake> {
    value.get_ref().as_table().ok_or_else(|| expected(value, "a table"))
}

fn get<'a, 'i>(entry: &'a Value<'i>, wanted: &str) -> Option<&'a Value<'i>> {
    let table = entry.get_ref().as_table()?;
    table.iter().find(|(key, _)| key.get_ref() == wanted).map(|(_, value)| value)
}
