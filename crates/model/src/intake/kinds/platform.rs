//! Opens Kubernetes objects: a file of `kubectl`, a dump, or a support bundle. The server logs in them become inputs of
//! their own, and nothing else of them is named.

use std::io::{self, Read};

use nats_hindsight_bundle::container::whole;
use nats_hindsight_bundle::encoding;
use nats_hindsight_bundle::log::{self as lines, MAX_LINE};
use nats_hindsight_bundle::platform::{self, Failure, MAX_OBJECTS, Objects, Reading};
use nats_hindsight_snapshot::Digest;

use super::{Candidate, Found, archive, log};
use crate::intake::ENTRY_SEPARATOR;
use crate::intake::configuration::TextFile;
use crate::intake::digest::{InputDigest, digest};
use crate::intake::dumps::{holds_configuration, holds_objects, slashed};
use crate::intake::input::{Content, FileState, InputSource, Outcome};
use crate::intake::names::is_snapshot_name;

/// What to run for objects that can be read.
pub(super) const GET: &str = "ask for the output of `kubectl get pods,statefulsets,deployments,replicasets,events,nodes \
                              --namespace NAMESPACE --output json`";

/// Reads the text of a file in UTF-8.
fn with_text<T>(input: &InputSource, read: impl FnOnce(&mut dyn Read) -> T) -> io::Result<T> {
    let (head, source) = (input.read_up_to(MAX_LINE as u64)?, input.open()?);
    Ok(read(&mut lines::decoded(&head, &mut whole(source.as_ref()))))
}

/// Opens a large file of objects, which is streamed.
pub(super) fn open(file: &Candidate<'_>) -> io::Result<Option<Found>> {
    let input = file.input;
    if input.size <= log::SMALL {
        return Ok(None);
    }
    let head = input.read_up_to(MAX_LINE as u64)?;
    let head = encoding::decode(&head).text;
    let begins = head.trim_start().starts_with(['{', '['])
        || ["apiVersion:", "---"].iter().any(|it| head.starts_with(it));
    if !begins || !platform::may_hold_objects(head.as_bytes()) {
        return Ok(None);
    }
    let reading = with_text(input, |text| platform::read(text, &input.name.as_str().into()))?;
    if !reading.is_kubernetes && !head.starts_with("apiVersion:") {
        return Ok(None);
    }
    let digest = InputDigest::Known(digest(input.open()?.as_ref())?);
    Ok(Some(Found { digest: Some(digest), nested: logs_in(file, input)?, ..found(input, reading) }))
}

/// The objects in a small text, and the rest of that text.
pub(super) fn in_text(file: &Candidate<'_>, bytes: &[u8]) -> io::Result<Option<(Found, String)>> {
    let (input, text) = (file.input, encoding::decode(bytes).text);
    let name = input.name.as_str().into();
    let objects = if platform::may_hold_objects(text.as_bytes()) {
        platform::in_text(&text, &name)
    } else {
        None
    };
    let printed = platform::printed_in(objects.as_ref().map_or(&*text, |(_, rest)| rest), &name);
    let (reading, rest) = match (objects, printed) {
        (Some((mut reading, _)), Some((printed, rest))) => {
            reading.objects.append(printed.objects);
            reading.failure = reading.failure.or(printed.failure);
            (reading, rest)
        }
        (Some(only), None) | (None, Some(only)) => only,
        (None, None) => return Ok(None),
    };
    let nested =
        if platform::has_logs(text.as_bytes()) { logs_in(file, input)? } else { Vec::new() };
    Ok(Some((Found { nested, ..found(input, reading) }, rest)))
}

/// The logs of nats-server among those of a dump. Their lines keep their numbers in its file.
fn logs_in(file: &Candidate<'_>, input: &InputSource) -> io::Result<Vec<InputSource>> {
    let mut logs = Vec::new();
    let mut each = |section: platform::Section, text: &mut dyn Read| {
        let mut head = Vec::new();
        text.take(MAX_LINE as u64).read_to_end(&mut head)?;
        if log::is_log(&head) {
            let mut all = io::repeat(b'\n').take(section.before).chain(head.as_slice()).chain(text);
            let name = format!("{}{ENTRY_SEPARATOR}{}.log", input.name, section.pod);
            logs.extend(
                log::stream(&head, &mut all, file.logs())
                    .map(|folded| InputSource::folded(name, folded)),
            );
        }
        Ok(())
    };
    with_text(input, |text| platform::each_log(text, &mut each))??;
    Ok(logs)
}

/// Opens the files of a dump or a support bundle.
pub(super) fn open_dump(dump: &Candidate<'_>, files: &[InputSource]) -> Found {
    let (mut objects, mut nested, mut problems, mut digests) =
        (Objects::default(), Vec::new(), Vec::new(), Digest::default());
    for file in files {
        if !holds_objects(&slashed(&file.name)) {
            // The name of a file that cannot be read may be that of any pod.
            nested.extend(evidence_in(dump, file).unwrap_or_default());
            continue;
        }
        let read = with_text(file, |text| platform::read(text, &file.name.as_str().into()));
        let failure = match (read, &file.content) {
            (_, Content::Unavailable(why, _)) => Some(why.what.clone()),
            (Err(error), _) => Some(error.to_string()),
            (Ok(reading), _) if objects.kept() + reading.objects.kept() > MAX_OBJECTS => {
                Some(Failure::TooMany.to_string())
            }
            (Ok(reading), _) => {
                objects.append(reading.objects);
                reading.failure.map(|why| why.to_string())
            }
        };
        problems.extend(failure.map(|why| {
            file.problem(DAMAGED, format!("not all of its Kubernetes objects were read: {why}"))
        }));
        digests
            .update(file.open().and_then(|it| digest(it.as_ref())).unwrap_or_default().as_bytes());
    }
    let state = if problems.is_empty() { FileState::Read } else { FileState::PartlyRead };
    let what = format!(
        "a dump or support bundle of Kubernetes with {} files: {}",
        files.len(),
        counted(&objects)
    );
    Found {
        kind: KIND,
        outcome: Outcome::new(state, what, ""),
        digest: (objects.count > 0)
            .then(|| InputDigest::Known(format!("sha256:{}", digests.finish()))),
        objects: Some(objects),
        texts: configuration_in(files),
        nested,
        problems,
        ..Found::default()
    }
}

/// The lists of a dump that may describe how servers are started.
fn configuration_in(files: &[InputSource]) -> Vec<TextFile> {
    let lists = files.iter().filter(|file| holds_configuration(&slashed(&file.name)));
    lists.filter_map(|file| TextFile::of(file, true)).collect()
}

/// What a file of a dump holds of NATS: server logs, a recording, or a reply that a collector saved.
fn evidence_in(dump: &Candidate<'_>, file: &InputSource) -> io::Result<Vec<InputSource>> {
    let head = file.read_up_to(MAX_LINE as u64)?;
    if platform::has_logs(&head) {
        return logs_in(dump, file);
    }
    let is_reply = || {
        let start = String::from_utf8_lossy(&head);
        start.starts_with('{')
            && start.contains("\"server_id\"")
            && !slashed(&file.name).contains("cluster-resources/")
    };
    let is_recording =
        archive::begins(&head) || archive::is_zstd(&head) || is_snapshot_name(file.name.as_ref());
    let is_evidence = matches!(file.content, Content::Folded(_) | Content::Unpacked(_))
        || is_recording
        || log::is_log(&log::head_of(file)?)
        || is_reply();
    Ok(is_evidence.then(|| file.clone()).into_iter().collect())
}

const KIND: &str = "kubernetes";
const DAMAGED: &str = "objects_damaged";

fn found(input: &InputSource, reading: Reading) -> Found {
    let Reading { objects, failure, .. } = reading;
    let (state, what) = match (objects.count > 0 || !objects.kinds.is_empty(), failure) {
        (true, None) => (FileState::Read, format!("Kubernetes objects: {}", counted(&objects))),
        (true, Some(why)) => {
            (FileState::PartlyRead, format!("Kubernetes objects: {}; {why}", counted(&objects)))
        }
        (false, Some(why)) => (FileState::NotRead, format!("Kubernetes objects: {why}")),
        (false, None) => {
            let what = "Kubernetes manifests or an empty list, which show nothing that ran";
            return Found::foreign(input, Outcome::new(FileState::Ignored, what, GET));
        }
    };
    let problem =
        |why| input.problem(DAMAGED, format!("not all of its Kubernetes objects were read: {why}"));
    let (outcome, problems) =
        (Outcome::new(state, what, ""), failure.map(problem).into_iter().collect());
    Found { kind: KIND, outcome, objects: Some(objects), problems, ..Found::default() }
}

fn counted(objects: &Objects) -> String {
    let count =
        |number: usize, one: &str| format!("{number} {one}{}", if number == 1 { "" } else { "s" });
    format!(
        "{} and {}",
        count(objects.pods.len(), "pod"),
        count(objects.count - objects.pods.len(), "other object")
    )
}
