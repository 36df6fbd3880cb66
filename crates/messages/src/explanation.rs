//! What one message means. Its subject, its operation and its cause are read separately.

use crate::asset::Asset;
use crate::catalogue::Catalogue;
use crate::entry::{Entry, Severity, Specificity};
use crate::form::Field;
use crate::search::{Match, Setting};

#[derive(Clone, Debug)]
pub struct Explanation<'c, 't> {
    pub text: &'t str,
    /// What failed. If only the cause is known, it stands here.
    pub operation: Match<'c>,
    /// The most specific error behind that.
    pub cause: Option<Match<'c>>,
    pub asset: Asset<'t>,
}

/// A part of a sentence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part<'a> {
    Words(&'a str),
    /// Text from the input.
    Value(&'a str),
}

impl Catalogue {
    pub fn explain<'t>(&self, text: &'t str, setting: Setting) -> Option<Explanation<'_, 't>> {
        let mut all = self.search(text, setting);
        let first = all.first()?.range.start;
        // Behind words that only NATS has, everyday words count too.
        if setting == Setting::Anywhere {
            let mut more = self.search(text, Setting::Nats);
            more.retain(|found| found.range.end > first);
            if !more.is_empty() {
                all = more;
            }
        }
        let operation = all.remove(0);
        all.retain(|found| found.entry.name != operation.entry.name);
        let cause = all.into_iter().max_by_key(|found| found.entry.specificity);
        let own = if setting == Setting::ServerLog { text } else { &text[operation.range.clone()] };
        let mut explanation = Explanation { text, operation, cause, asset: Asset::default() };
        let mut found = Asset::named_in(own);
        // A few messages have `'ACCOUNT > CONSUMER'` or `'ACCOUNT > SUBJECT'`.
        if found.consumer.is_empty()
            && [Field::Consumer, Field::Subject]
                .iter()
                .any(|field| explanation.value(*field) == Some(found.stream))
        {
            found.stream = "";
        }
        explanation.asset = Asset {
            account: explanation.value(Field::Account).unwrap_or(found.account),
            stream: explanation.value(Field::Stream).unwrap_or(found.stream),
            consumer: explanation.value(Field::Consumer).unwrap_or(found.consumer),
        };
        Some(explanation)
    }
}

impl<'c, 't> Explanation<'c, 't> {
    /// The entry whose steps apply: the cause, unless it says less than the operation.
    pub fn advice(&self) -> &'c Entry {
        match &self.cause {
            Some(cause) if cause.entry.specificity >= self.operation.entry.specificity => {
                cause.entry
            }
            _ => self.operation.entry,
        }
    }

    /// A harmless cause makes any operation harmless, and one that is critical in itself makes it critical.
    pub fn severity(&self) -> Severity {
        let own = self.operation.entry.severity();
        match self.cause.as_ref().map(|cause| cause.entry) {
            Some(cause) if cause.severity() == Severity::Harmless && own < Severity::Critical => {
                Severity::Harmless
            }
            Some(cause) if cause.specificity == Specificity::Cause => own.max(cause.severity()),
            _ => own,
        }
    }

    pub fn matches(&self) -> impl Iterator<Item = &Match<'c>> {
        [&self.operation].into_iter().chain(&self.cause)
    }

    /// The first value of a field that is not empty.
    pub fn value(&self, field: Field) -> Option<&'t str> {
        self.value_in(self.matches(), field)
    }

    fn value_in<'a>(
        &self,
        matches: impl Iterator<Item = &'a Match<'a>>,
        field: Field,
    ) -> Option<&'t str> {
        let of_asset = match field {
            Field::Account => self.asset.account,
            Field::Stream => self.asset.stream,
            Field::Consumer => self.asset.consumer,
            _ => "",
        };
        let values = matches.flat_map(|found| &found.values).filter(|it| it.field == field);
        let values =
            values.map(|it| self.text[it.range.clone()].trim_matches([' ', '"', '\'', '\\']));
        [of_asset].into_iter().chain(values).find(|value| !value.is_empty())
    }

    /// Fills in `says` or a step of one of its entries, with the values of that entry.
    pub fn fill<'a>(&'a self, entry: &Entry, template: &'a str) -> Vec<Part<'a>> {
        let own = || self.matches().filter(|found| found.entry.name == entry.name);
        Part::all(template, &|field| self.value_in(own(), field))
    }
}

impl<'a> Part<'a> {
    /// Fills in a template. `[stream {stream}|a stream]` stands for its first alternative whose fields have values.
    pub fn all(template: &'a str, value: &dyn Fn(Field) -> Option<&'a str>) -> Vec<Self> {
        let mut parts = Vec::new();
        let mut rest = template;
        while let Some((before, choice)) = rest.split_once('[')
            && let Some((choice, behind)) = choice.split_once(']')
        {
            parts.push(Self::Words(before));
            parts.extend(
                choice.split('|').find_map(|it| Self::filled(it, value)).unwrap_or_default(),
            );
            rest = behind;
        }
        parts.push(Self::Words(rest));
        parts
    }

    fn filled(alternative: &'a str, value: &dyn Fn(Field) -> Option<&'a str>) -> Option<Vec<Self>> {
        let mut pieces = alternative.split('{');
        let mut parts = vec![Self::Words(pieces.next()?)];
        for piece in pieces {
            let (name, words) = piece.split_once('}')?;
            parts.extend([Self::Value(value(Field::named(name).ok()?)?), Self::Words(words)]);
        }
        Some(parts)
    }

    pub const fn as_str(self) -> &'a str {
        match self {
            Self::Words(text) | Self::Value(text) => text,
        }
    }
}

/// Any value may be missing, so a field has to be in brackets.
pub(crate) fn check_template(template: &str) -> Result<(), String> {
    for name in template.split('{').skip(1).map(|rest| rest.split('}').next().unwrap_or_default()) {
        if matches!(Field::named(name)?, Field::Error | Field::Hidden) {
            return Err(format!("{{{name}}} may hold anything, so a sentence cannot quote it"));
        }
    }
    if Part::all(template, &|_| None).iter().any(|part| part.as_str().contains(['{', '[', ']'])) {
        return Err(format!(
            "{template:?}: write a field in brackets, as in [stream {{stream}}|a stream]"
        ));
    }
    Ok(())
}
