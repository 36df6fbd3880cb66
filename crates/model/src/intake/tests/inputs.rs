//! Which files are inputs, and which problems the others cause.

use std::fs;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};

use nats_hindsight_snapshot::format::Limits;

use super::{A, B, epoch, held, intake, kinds, one, pieces, replies};
use crate::intake::source::read_whole;
use crate::intake::{IntakeError, Source, open};

#[test]
fn foreign_and_empty_inputs_are_problems() {
    let gathered = [b"PK\x03\x04", &[0; 26][..], b"capture/clusters/"].concat();
    let cases: [(&[u8], &str, &str); 7] = [
        (b"", "input_empty", "empty"),
        (b"PK\x03\x04rest", "input_foreign", "archive"),
        (b"\x1f\x8b\x08rest", "input_foreign", "archive"),
        (b"{\"server_id\":1}", "input_foreign", "JSON in which no reply"),
        (b"[{\"server_id\":1}]", "input_foreign", "JSON in which no reply"),
        (&gathered, "zip_cut", "cut short"),
        (b"\x00\x01\x02\x03", "input_foreign", "unknown kind"),
    ];
    for (bytes, kind, text) in cases {
        let intake = one(bytes);
        let found = intake.problems.iter().find(|problem| problem.kind == kind);
        assert!(found.is_some_and(|problem| problem.text.contains(text)), "{intake:?}");
        assert!(intake.epochs.is_empty());
    }
}

/// A folder that is removed when the test ends.
struct Folder(PathBuf);

impl Folder {
    fn new() -> Self {
        static NEXT: AtomicU32 = AtomicU32::new(0);
        let next = NEXT.fetch_add(1, Ordering::Relaxed);
        let path = std::env::temp_dir().join(format!("intake-{}-{next}", std::process::id()));
        fs::create_dir_all(&path).unwrap();
        Self(path)
    }

    fn put(&self, name: &str, bytes: &[u8]) -> PathBuf {
        let path = self.0.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, bytes).unwrap();
        path
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        drop(fs::remove_dir_all(&self.0));
    }
}

#[test]
fn a_folder_gives_its_snapshots_and_lists_its_other_files() {
    let folder = Folder::new();
    folder.put("b/x.ndjson.zst", &epoch(A, 0));
    folder.put("y.ndjson.zst.partial", &pieces(&epoch(B, 1))[..2].concat());
    folder.put("notes.txt", b"hello");
    let log = folder.put("server.log", b"hello");
    let from_folder = intake(&[Source::Path(folder.0.clone())]);
    assert_eq!((from_folder.epochs.len(), from_folder.inputs.len()), (2, 4));
    assert_eq!(from_folder.problems, []);
    assert!(from_folder.epochs[0].complete && !from_folder.epochs[1].complete);
    assert_eq!(kinds(&from_folder.epochs[1].problems), ["epoch_cut"]);
    assert_eq!(replies(&from_folder.epochs[0], "VARZ"), 1);
    let named = intake(&[Source::Path(log)]);
    assert_eq!(kinds(&named.problems), ["input_foreign"]);
}

#[test]
fn a_snapshot_that_is_being_written_is_skipped() {
    let folder = Folder::new();
    let path = folder.put("x.ndjson.zst.partial", &epoch(A, 0));
    let writing = fs::File::options().append(true).open(&path).unwrap();
    writing.try_lock().unwrap();
    let locked = intake(&[Source::Path(folder.0.clone())]);
    assert_eq!((kinds(&locked.problems), locked.epochs.len()), (vec!["input_locked"], 0));
    drop(writing);
    assert_eq!(intake(&[Source::Path(path)]).epochs.len(), 1);
}

#[test]
fn a_missing_path_is_an_error() {
    let error = open(&[Source::Path("no/such".into())], &Limits::default(), &|_, _| {
        ControlFlow::Continue(())
    })
    .unwrap_err();
    assert!(matches!(error, IntakeError::Missing { .. }));
    assert!(error.to_string().contains("no/such"), "{error}");
}

#[test]
fn input_held_in_memory_is_bounded() {
    let limits = Limits { stdin_held: 10, ..Limits::default() };
    let error = read_whole(&[0_u8; 11][..], "standard input", &limits).unwrap_err();
    assert!(error.to_string().contains("stdin_held"), "{error}");
    assert!(read_whole(&[0_u8; 10][..], "standard input", &limits).is_ok());
}

#[test]
fn progress_ends_at_the_total() {
    let (a, b) = (epoch(A, 0), epoch(B, 1));
    let last = std::sync::Mutex::new((0, 0));
    let progress = |done, total| {
        let mut last = last.lock().unwrap();
        last.0 = last.0.max(done);
        last.1 = total;
        ControlFlow::Continue(())
    };
    open(&[held("a", &a), held("b", &b)], &Limits::default(), &progress).unwrap();
    let total = (a.len() + b.len()) as u64;
    assert_eq!(*last.lock().unwrap(), (total, total));
}
