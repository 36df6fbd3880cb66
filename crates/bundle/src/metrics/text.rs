//! The text exposition format: `name{label="value"} 1 [timestamp]`, one sample on each line.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::{
    Labels, MAX_SERIES, NAME, NO_TIME, Receiver, Sample, Shortfall, Summary, milliseconds,
};

/// Reads the samples among the lines of any text.
pub fn read_text(text: &str, to: &mut dyn Receiver) -> Summary {
    let mut all: BTreeMap<Labels<'_>, Vec<Sample>> = BTreeMap::new();
    for (labels, sample) in lines(text).filter_map(sample) {
        if all.len() as u64 > MAX_SERIES {
            break;
        }
        if to.wants(&labels) {
            all.entry(labels).or_default().push(sample);
        }
    }
    let mut summary = Summary::default();
    for (labels, mut samples) in all {
        if samples.iter().filter(|sample| sample.time == NO_TIME).count() > 1 {
            summary.shortfall = Some(Shortfall::Repeated);
        }
        summary.deliver(&labels, &mut samples, to);
    }
    summary
}

/// The rest of a text, with its lines in their places.
pub fn without_samples(text: &str) -> String {
    let is_metrics = |line: &str| {
        ["# HELP ", "# TYPE "].iter().any(|mark| unquoted(line).starts_with(mark))
            || sample(line).is_some()
    };
    lines(text).map(|line| if is_metrics(line) { "\n" } else { line }).collect()
}

fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive(if text.contains('\n') { '\n' } else { '\r' })
}

fn unquoted(line: &str) -> &str {
    line.trim_start_matches(|c: char| c.is_whitespace() || c == '>')
}

fn sample(line: &str) -> Option<(Labels<'_>, Sample)> {
    let (metric, mut rest) = name(unquoted(line));
    let mut labels = Labels::default();
    labels.add(NAME.into(), metric.into())?;
    if let Some(list) = rest.strip_prefix('{') {
        rest = list.trim_start();
        while !rest.starts_with('}') {
            let (label, behind) = name(rest);
            let (value, behind) = quoted(behind.strip_prefix("=\"")?)?;
            labels.add(label.into(), value)?;
            rest = behind.trim_start_matches([',', ' ']);
        }
        rest = rest.strip_prefix('}')?;
    } else if !metric.contains('_') || metric.ends_with(':') {
        return None;
    }
    let mut words = rest.split_whitespace().take_while(|word| *word != "#");
    let value = words.next()?.parse().ok()?;
    let time = match words.next().map(str::parse::<f64>).transpose().ok()? {
        // OpenMetrics counts seconds.
        Some(seconds) if seconds < 1e11 => milliseconds(seconds * 1000.0),
        Some(time) => milliseconds(time),
        None => NO_TIME,
    };
    words.next().is_none().then_some((labels, Sample { time, value }))
}

fn name(text: &str) -> (&str, &str) {
    let end = text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_' && c != ':');
    text.split_at(end.unwrap_or(text.len()))
}

/// The value of a label, and what follows its closing quote.
fn quoted(text: &str) -> Option<(Cow<'_, str>, &str)> {
    let (plain, rest) = text.split_at(text.find(['"', '\\'])?);
    let (mut value, mut rest) = (Cow::Borrowed(plain), rest.chars());
    loop {
        let next = match rest.next()? {
            '"' => return Some((value, rest.as_str())),
            '\\' => rest.next().map(|escaped| if escaped == 'n' { '\n' } else { escaped })?,
            other => other,
        };
        value.to_mut().push(next);
    }
}
