//! Replies of `/api/v1/query` and `query_range`, their bare results, and the lines of `/api/v1/export`.

use std::io::Read;

use nats_hindsight_snapshot::json::Cursor;

use super::window::Window;
use super::{Labels, Receiver, Sample, Shortfall, Summary, milliseconds};

/// Reads one or more JSON documents in UTF-8. The series before any damage count.
pub fn read_json(source: &mut dyn Read, to: &mut dyn Receiver) -> Summary {
    let mut reader = Reader {
        window: Window::new(source),
        to,
        samples: Vec::new(),
        summary: Summary::default(),
    };
    if reader.documents().is_none() || reader.window.has_failed {
        reader.summary.shortfall.get_or_insert(Shortfall::Damaged(reader.window.passed));
    }
    reader.summary
}

struct Reader<'a> {
    window: Window<'a>,
    to: &'a mut dyn Receiver,
    samples: Vec<Sample>,
    summary: Summary,
}

impl Reader<'_> {
    fn documents(&mut self) -> Option<()> {
        /// A prompt or the end of a code block may follow the last document.
        const MAX_TRAILER: usize = 200;
        while let Some(first @ (b'{' | b'[')) = self.window.peek() {
            if first == b'[' {
                self.result()?;
            } else if self.window.parse(|json| is_series(json.clone()))? {
                self.series()?;
            } else {
                self.reply(true)?;
            }
        }
        self.window.ends_within(MAX_TRAILER).then_some(())
    }

    /// Reads a reply, or its `data`.
    fn reply(&mut self, is_outermost: bool) -> Option<()> {
        self.window.passes(b'{').then_some(())?;
        while !self.window.passes(b'}') {
            let name = self.window.parse(|json| {
                let name = json.text()?.into_owned();
                json.pass(b':').map(|()| name)
            })?;
            match (name.as_str(), self.window.peek()?) {
                ("data", b'{') if is_outermost => self.reply(false)?,
                ("result", b'[') => self.result()?,
                _ => self.remark(&name)?,
            }
            self.window.passes(b',');
        }
        Some(())
    }

    /// The text of an error or a warning may quote the query and addresses, so only its type is kept.
    fn remark(&mut self, name: &str) -> Option<()> {
        let value = self.window.parse(|json| {
            let value = json.raw()?.to_owned();
            // A number may go on in the next chunk.
            json.peek().map(|_| value)
        })?;
        let is_word = |c: &char| c.is_ascii_alphanumeric() || *c == '_';
        let shortfall = match name {
            "errorType" if value.len() > 2 => {
                Shortfall::Refused(value.chars().filter(is_word).take(32).collect())
            }
            "warnings" if value.contains('"') => Shortfall::Partial,
            "isPartial" if value == "true" => Shortfall::Partial,
            _ => return Some(()),
        };
        self.summary.shortfall = Some(shortfall);
        Some(())
    }

    fn result(&mut self) -> Option<()> {
        self.window.passes(b'[').then_some(())?;
        while !self.window.passes(b']') {
            if self.window.peek()? == b'{' {
                self.series()?;
            } else {
                // The result is a scalar.
                self.remark("")?;
            }
            self.window.passes(b',');
        }
        Some(())
    }

    fn series(&mut self) -> Option<()> {
        let Self { window, to, samples, summary } = self;
        window.parse(|json| {
            let labels = series(json, samples, *to)?;
            summary.deliver(&labels, samples, *to);
            Some(())
        })?;
        (summary.shortfall != Some(Shortfall::Limit)).then_some(())
    }
}

fn is_series(mut json: Cursor<'_>) -> Option<bool> {
    json.pass(b'{')?;
    Some(["metric", "value", "values", "timestamps"].contains(&&*json.text()?))
}

/// Leaves `samples` empty if the series is not wanted.
fn series<'a>(
    json: &mut Cursor<'a>,
    samples: &mut Vec<Sample>,
    to: &mut dyn Receiver,
) -> Option<Labels<'a>> {
    let (mut labels, mut is_wanted) = (Labels::default(), None);
    let (mut values, mut times) = (Vec::new(), Vec::new());
    samples.clear();
    json.object(|json, name| match &**name {
        "metric" => {
            json.object(|json, name| labels.add(name.clone(), json.text()?))?;
            is_wanted = Some(to.wants(&labels));
            Some(())
        }
        _ if is_wanted == Some(false) => json.skip(),
        "value" => pair(json).map(|sample| samples.push(sample)),
        "values" => json.list(|json| {
            if json.peek()? == b'[' {
                samples.push(pair(json)?);
            } else {
                values.push(number(json)?);
            }
            Some(())
        }),
        "timestamps" => json.list(|json| number(json).map(|time| times.push(milliseconds(time)))),
        _ => json.skip(),
    })?;
    if values.len() != times.len() {
        return None;
    }
    samples.extend(times.into_iter().zip(values).map(|(time, value)| Sample { time, value }));
    if is_wanted != Some(true) {
        samples.clear();
    }
    Some(labels)
}

/// `[1798360045.371,"1"]`
fn pair(json: &mut Cursor<'_>) -> Option<Sample> {
    json.pass(b'[')?;
    let seconds: f64 = json.raw()?.parse().ok()?;
    json.pass(b',')?;
    let value = number(json)?;
    json.pass(b']')?;
    Some(Sample { time: milliseconds(seconds * 1000.0), value })
}

fn number(json: &mut Cursor<'_>) -> Option<f64> {
    match json.peek()? {
        b'"' => json.text()?.parse().ok(),
        b'n' => json.skip().map(|()| f64::NAN),
        _ => json.raw()?.parse().ok(),
    }
}
