//! Reads what `kubectl` prints for people: `get pods`, `describe pod` and events. Whatever a text does not show stays
//! empty. Only names, numbers, times and single words are kept.

mod description;
mod events;
mod rows;
mod values;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use memchr::memmem;
use smol_str::{SmolStr, format_smolstr};

use super::documents::{Failure, MAX_OBJECTS, Reading};
use super::objects::{Form, Kind, Objects, Pod};
use crate::log::without_colours;
use events::EventRow;
use values::name;

/// Most bytes of a line that are read.
const MAX_LINE: usize = 4096;

/// Stands for the name of a pod that an excerpt does not name.
pub const UNNAMED: &str = "(unnamed)";

/// Whether a text is worth reading line by line.
fn may_hold_pods(text: &str) -> bool {
    let signs = [
        "Running",
        "Pending",
        "BackOff",
        "Err",
        "Terminat",
        "Container",
        "Init",
        "OOMKilled",
        "Evicted",
        "Warning",
        "Normal",
        "RESTARTS",
    ];
    signs.iter().any(|sign| memmem::find(text.as_bytes(), sign.as_bytes()).is_some())
}

/// Returns the pods and events of a text, and the rest of it with its lines in their places.
pub fn printed_in(text: &str, file: &Arc<str>) -> Option<(Reading, String)> {
    if !may_hold_pods(text) {
        return None;
    }
    let line_end = if text.contains('\n') { '\n' } else { '\r' };
    let mut lines = text.split_inclusive(line_end);
    let (mut reader, mut rest, mut failure) = (Reader::default(), String::new(), None);
    while let Some(line) = lines.next() {
        if reader.pods.len() + reader.event_count >= MAX_OBJECTS {
            failure = Some(Failure::TooMany);
            break;
        }
        if reader.line(&plain(line), lines.clone().map(plain)) {
            rest.push(line_end);
        } else {
            rest.push_str(line);
        }
    }
    let objects = reader.finish(file);
    (objects.count > 0).then_some((Reading { objects, is_kubernetes: true, failure }, rest))
}

/// A line without colors, non-breaking spaces, and the marks of a quotation or of inline code.
fn plain(line: &str) -> Cow<'_, str> {
    let mut line = line[..line.floor_char_boundary(MAX_LINE)].trim_end();
    while let Some(quoted) = line.trim_start().strip_prefix('>') {
        line = quoted;
    }
    if !line.contains("```") {
        line = line.trim_matches('`');
    }
    if line.is_ascii() && !line.contains('\x1b') {
        return line.into();
    }
    String::from_utf8_lossy(&without_colours(line.as_bytes())).replace('\u{a0}', " ").into()
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct PodName {
    namespace: SmolStr,
    name: SmolStr,
}

impl PodName {
    fn of(pod: &Pod) -> Self {
        Self { namespace: pod.meta.namespace.clone(), name: pod.meta.name.clone() }
    }

    /// What a line with a command of `kubectl` names.
    fn in_command(line: &str) -> Option<Self> {
        if !["get ", "describe ", " events"].iter().any(|verb| line.contains(verb)) {
            return None;
        }
        let words = line.split([' ', '=', '/', '`']).filter(|word| !word.is_empty());
        let mut words = words
            .skip_while(|word| !["kubectl", "k", "oc"].contains(word))
            .take_while(|word| *word != "|");
        words.next()?;
        let (mut found, mut expects_pod) = (Self::default(), false);
        while let Some(word) = words.next() {
            match word {
                "-n" | "--namespace" => found.namespace = name(words.next().unwrap_or_default()),
                "pod" | "pods" | "po" => expects_pod = line.contains("describe "),
                _ if std::mem::take(&mut expects_pod) => found.name = name(word),
                _ => {}
            }
        }
        Some(found)
    }
}

#[derive(Default)]
struct Reader {
    /// What the last command named.
    command: PodName,
    description: Option<description::Description>,
    /// The pod whose description stands above the events in `block`.
    described: Option<PodName>,
    /// The rows so far of an `Events:` block, which do not name their pod.
    block: Vec<EventRow>,
    pods: BTreeMap<(PodName, Form), Pod>,
    events: BTreeMap<PodName, Vec<EventRow>>,
    event_count: usize,
    /// The pods of servers that the tables so far show as not ready.
    unready: std::collections::BTreeSet<PodName>,
}

impl Reader {
    /// Returns whether the line is output of `kubectl`.
    fn line<'a>(&mut self, line: &str, next: impl Iterator<Item = Cow<'a, str>>) -> bool {
        let text = line.trim_start();
        let is_title = description::is_title(text, next);
        if !is_title && self.description.as_mut().is_some_and(|it| it.add(line)) {
            return true;
        }
        self.end_description();
        if text.is_empty() || text.starts_with(['"', '{']) {
            return false;
        }
        if is_title || description::begins_excerpt(text) {
            self.end_block();
            self.description = Some(description::Description::new(self.implied_pod(), line));
            return true;
        }
        if text.starts_with("Events:") && !self.block.is_empty() {
            self.end_block();
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        if let Some(row) = EventRow::parse(&words, &self.command.namespace) {
            self.event_count += 1;
            match &row.about {
                events::About::Pod(pod) => self.events.entry(pod.clone()).or_default().push(row),
                events::About::Described => self.block.push(row),
                events::About::Other => {}
            }
            return true;
        }
        if let Some(pod) = rows::parse(&words, &self.command.namespace) {
            self.add_row(pod);
            return true;
        }
        if let Some(command) = PodName::in_command(text) {
            self.end_block();
            self.command = command;
        }
        rows::is_header(&words)
    }

    /// Of the rows of one pod, as `--watch` prints them, the last one counts.
    fn add_row(&mut self, mut pod: Pod) {
        let key = (PodName::of(&pod), Form::Row);
        if let Some(earlier) = self.pods.get(&key) {
            rows::remember_end(&mut pod, earlier);
        }
        if values::is_server_name(&pod.meta.name) && pod.containers.iter().any(|it| !it.is_ready) {
            self.unready.insert(key.0.clone());
        }
        self.pods.insert(key, pod);
    }

    /// The pod that an excerpt without a name is about.
    fn implied_pod(&self) -> PodName {
        match self.unready.first() {
            _ if !self.command.name.is_empty() => self.command.clone(),
            Some(only) if self.unready.len() == 1 => only.clone(),
            _ => PodName { name: UNNAMED.into(), ..self.command.clone() },
        }
    }

    fn end_description(&mut self) {
        let Some(description) = self.description.take() else { return };
        let pod = description.finish();
        self.described = Some(PodName::of(&pod));
        self.pods.insert((PodName::of(&pod), Form::Description), pod);
    }

    fn end_block(&mut self) {
        let (block, described) = (std::mem::take(&mut self.block), self.described.take());
        if block.iter().any(EventRow::is_of_pod) {
            let named = block.iter().find_map(|row| row.mentioned.clone());
            let pod = named.or(described).unwrap_or_else(|| self.implied_pod());
            self.events.entry(pod).or_default().extend(block);
        }
    }

    fn finish(mut self, file: &Arc<str>) -> Objects {
        self.end_description();
        self.end_block();
        let mut objects = Objects::default();
        for (name, mut rows) in self.events {
            rows.sort_by_key(|row| std::cmp::Reverse(row.last_seen));
            let described = self.pods.get_mut(&(name.clone(), Form::Description));
            if let Some(printed) = described.and_then(|pod| pod.printed.as_mut()) {
                printed.age = rows.iter().map(|row| row.first_seen).max();
            }
            objects.kinds.insert(Kind::Event);
            objects.count += rows.len();
            objects.events.extend(rows.iter().filter_map(|row| row.event(&name, file)));
            objects.pods.push(events::pod(&name, &rows));
        }
        objects.pods.extend(self.pods.into_values());
        for pod in &mut objects.pods {
            pod.meta.uid = format_smolstr!("{}.{}", pod.meta.namespace, pod.meta.name);
            pod.meta.file = Arc::clone(file);
            objects.newest = objects.newest.max(pod.meta.newest);
            objects.kinds.insert(Kind::Pod);
            objects.count += 1;
        }
        objects
    }
}
