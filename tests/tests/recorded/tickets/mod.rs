//! What people attach to a ticket: saved replies, output of the `nats` tool, and everything that lies beside them.
//!
//! The documents are recorded ones from `fixtures/tool` and `fixtures/bundles`. Their wrappings are composed.

mod damaged;
mod epochs;
mod errors;
mod files;
mod leads;
mod moments;
mod tool;
mod wrapped;

use std::collections::BTreeSet;
use std::fs;
use std::io::{Cursor, Read as _, Write as _};

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::report::SystemReport;
use nats_hindsight_tests::bundles::{bundles, opened};
use nats_hindsight_tests::recording::fixtures;
use nats_hindsight_tests::verdicts::{Judged, judge_opened};
use serde_json::Value;
use tempfile::TempDir;

/// Output of the newest `nats` tool, such as `troubled/server-list.txt`.
fn printed(file: &str) -> String {
    fs::read_to_string(fixtures().join("tool/0.5.0").join(file)).unwrap()
}

/// The files of an archive of `nats audit gather`.
fn unzipped(archive: &str) -> Vec<(String, Vec<u8>)> {
    let mut zip = zip::ZipArchive::new(fs::File::open(bundles().join(archive)).unwrap()).unwrap();
    let entries = 0..zip.len();
    let entry = |at| {
        let (mut entry, mut bytes) = (zip.by_index(at).unwrap(), Vec::new());
        entry.read_to_end(&mut bytes).unwrap();
        (entry.name().to_owned(), bytes)
    };
    entries.map(entry).collect()
}

/// A reply of a server of the healthy cluster in one of its rounds, as a monitoring port sends it.
fn reply(round: usize, server: &str, artifact: &str) -> Value {
    let files = unzipped(&format!("healthy/epoch-00{round}.zip"));
    let folder = format!("capture/clusters/A/{server}/{artifact}/");
    let (_, bytes) = files.iter().find(|(name, _)| name.starts_with(&folder)).unwrap();
    serde_json::from_slice::<Value>(bytes).unwrap()["data"].take()
}

fn zipped<N: AsRef<str>, B: AsRef<[u8]>>(files: &[(N, B)]) -> Vec<u8> {
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in files {
        zip.start_file(name.as_ref(), zip::write::SimpleFileOptions::default()).unwrap();
        zip.write_all(bytes.as_ref()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

fn folder<N: AsRef<str>, B: AsRef<[u8]>>(files: &[(N, B)]) -> TempDir {
    let folder = TempDir::new().unwrap();
    for (name, bytes) in files {
        let path = folder.path().join(name.as_ref());
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, bytes).unwrap();
    }
    folder
}

fn judge_folder(folder: &TempDir) -> Judged {
    judge_opened(&opened(&[folder.path().to_owned()]), Options::default())
}

/// Judges a folder with these files.
fn judge<N: AsRef<str>, B: AsRef<[u8]>>(files: &[(N, B)]) -> Judged {
    judge_folder(&folder(files))
}

fn only_system(judged: &Judged) -> &SystemReport {
    let [system] = &judged.report.systems[..] else { panic!("{:?}", judged.report.worst_first) };
    system
}

/// The findings of all systems, such as `HINT_005 ORDERS`.
fn findings(judged: &Judged) -> BTreeSet<String> {
    let all = judged.report.systems.iter().flat_map(|system| &system.findings);
    all.map(|it| format!("{} {}", it.code, it.subject.short_name()).trim_end().to_owned()).collect()
}
