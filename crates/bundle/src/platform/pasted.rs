//! Finds objects in a text that may also hold prompts, prose and replies of NATS.

use std::sync::Arc;

use super::documents::{Reading, may_hold_objects, read};
use super::sections::without_logs;

/// Returns the objects, and the rest of the text with its lines in their places. The logs of a dump are in neither.
pub fn in_text(text: &str, file: &Arc<str>) -> Option<(Reading, String)> {
    let (mut all, mut rest, text) = (Reading::default(), String::new(), without_logs(text));
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let mut at = 0;
    while at < lines.len() {
        let span = &lines[at..at + length(&lines[at..])];
        let part = span.concat();
        let reading = may_hold_objects(part.as_bytes()).then(|| read(&mut part.as_bytes(), file));
        match reading
            .filter(|it| it.is_kubernetes || (it.failure.is_some() && part.contains("apiVersion")))
        {
            Some(reading) => {
                all = Reading {
                    is_kubernetes: true,
                    failure: all.failure.or(reading.failure.map(|it| it.after(at as u64))),
                    ..all
                };
                all.objects.append(reading.objects);
                rest.extend(span.iter().map(|_| "\n"));
            }
            None => rest.push_str(&part),
        }
        at += span.len();
    }
    all.is_kubernetes.then_some((all, rest))
}

/// How many lines the document has that begins with the first of these; 1 if none begins there.
fn length(lines: &[&str]) -> usize {
    let (first, later) = (lines[0], || lines.iter().skip(1));
    let start = first.trim_start();
    if ["{", "["].contains(&start.trim_end()) {
        let indent = &first[..first.len() - start.len()];
        let closes = |line: &&str| {
            line.strip_prefix(indent).is_some_and(|it| ["}", "]"].contains(&it.trim_end()))
        };
        // One that is cut off ends where other text begins.
        let is_foreign = |line: &&str| {
            !line.trim_start().starts_with(['"', '{', '}', '[', ']'])
                && !line.starts_with([' ', '\t', '\r', '\n'])
        };
        let end = later().position(|line| closes(line) || is_foreign(line));
        return end.map_or(lines.len(), |end| end + 1 + usize::from(closes(&lines[end + 1])));
    }
    let is_key = |line: &str| {
        ["apiVersion:", "kind:", "items:", "metadata:"].iter().any(|key| line.starts_with(key))
    };
    let goes_on = |line: &&&str| {
        let key = line.split_once(':').filter(|(key, _)| {
            key.starts_with(char::is_lowercase) && key.chars().all(char::is_alphanumeric)
        });
        key.is_some() || line.starts_with([' ', '-', '#', '\r', '\n'])
    };
    if is_key(first) { 1 + later().take_while(goes_on).count() } else { 1 }
}
