//! Applies retention to folders with real snapshots and with files that must stay.

use std::cell::RefCell;
use std::fs;
use std::io;
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_snapshot::format::{SnapshotFile, SnapshotWriter, file_name};
use nats_hindsight_snapshot::lines::{
    AskedLine, CollectorLine, EpochLine, ExpectsLine, FormatName, RunLine,
};
use tempfile::TempDir;

use super::{Keep, Latest, Removed, Retention};

const NOW: &str = "2026-11-21T09:00:00Z";
const WEEK: Keep = Keep { age: Some(Duration::from_hours(168)), bytes: None };

/// An output folder, and retention for the collector `c1` of the system `prod`.
struct TestFolder {
    folder: TempDir,
    retention: Retention,
    warnings: RefCell<Vec<String>>,
}

fn test_folder(keep: Keep) -> TestFolder {
    let folder = tempfile::tempdir().unwrap();
    let retention = Retention::new(keep, folder.path(), "prod", "c1");
    TestFolder { folder, retention, warnings: RefCell::default() }
}

fn header(system: &str, collector: &str, days_ago: i64) -> EpochLine {
    let now: Timestamp = NOW.parse().unwrap();
    EpochLine {
        redacted: None,
        format: FormatName { name: "nats-hindsight-snapshot".into(), version: "1.0".into() },
        uuid: uuid::Uuid::new_v4().to_string(),
        system: system.to_owned(),
        system_set: true,
        collector: CollectorLine { id: collector.to_owned(), version: "0.1.0".into() },
        run: RunLine::default(),
        start: now - SignedDuration::from_hours(24 * days_ago),
        asked: AskedLine::default(),
        connections: Vec::new(),
        expects: ExpectsLine::default(),
    }
}

impl TestFolder {
    /// Writes a finished epoch and returns its name.
    fn epoch(&self, system: &str, collector: &str, days_ago: i64) -> String {
        let header = header(system, collector, days_ago);
        let (file, name) = self.begun(&header);
        let (_, file) = file.finish(header.start, false, ExpectsLine::default()).unwrap();
        file.commit().unwrap();
        name
    }

    fn begun(&self, header: &EpochLine) -> (SnapshotWriter<SnapshotFile>, String) {
        let name = file_name(&header.system, header.start, &header.uuid);
        let file = SnapshotFile::create(self.folder.path(), &name).unwrap();
        (SnapshotWriter::start(file, header).unwrap(), name)
    }

    /// Leaves the file of a killed collector.
    fn cut(&self, days_ago: i64) -> String {
        let (writer, name) = self.begun(&header("prod", "c1", days_ago));
        drop(writer);
        name + ".partial"
    }

    /// Writes finished epochs that started this many days ago.
    fn epochs(&self, days_ago: impl IntoIterator<Item = i64>) -> Vec<String> {
        days_ago.into_iter().map(|days| self.epoch("prod", "c1", days)).collect()
    }

    /// Writes epochs up to now without a gap, so that older ones can expire. Returns the name of
    /// the last one.
    fn recent(&self, system: &str) -> String {
        self.epoch(system, "c1", 6);
        self.epoch(system, "c1", 3);
        self.epoch(system, "c1", 0)
    }

    fn apply(&mut self, latest: &str) -> Removed {
        let latest = Latest { file_name: Some(latest.to_owned()), start: NOW.parse().unwrap() };
        let warnings = &self.warnings;
        let warn = |text: &str| warnings.borrow_mut().push(text.to_owned());
        self.retention.apply(&latest, &|| false, &warn)
    }

    fn has(&self, name: &str) -> bool {
        self.folder.path().join(name).symlink_metadata().is_ok()
    }

    fn count(&self) -> usize {
        fs::read_dir(self.folder.path()).unwrap().count()
    }
}

#[test]
fn expired_epochs_are_deleted_and_counted() {
    let mut folder = test_folder(WEEK);
    let names = folder.epochs([9, 8, 7, 6, 5, 4, 3, 2, 1, 0]);
    let bytes = names[..2]
        .iter()
        .map(|name| fs::metadata(folder.folder.path().join(name)).unwrap().len())
        .sum();
    assert_eq!(folder.apply(&names[9]), Removed { files: 2, bytes });
    assert_eq!(
        (folder.has(&names[0]), folder.has(&names[1]), folder.has(&names[2])),
        (false, false, true)
    );
    assert_eq!(folder.apply(&names[9]), Removed::default());
    assert!(folder.warnings.borrow().is_empty());
}

#[test]
fn only_epochs_of_this_collector_count_for_the_size() {
    let mut folder = test_folder(Keep { age: None, bytes: Some(1) });
    let foreign = folder.epoch("prod", "c2", 3);
    let names = folder.epochs([2, 1, 0]);
    assert_eq!(folder.apply(&names[2]).files, 2);
    assert!(
        folder.has(&foreign) && folder.has(&names[2]),
        "the newest stays, though it is too large"
    );
    let kept = fs::metadata(folder.folder.path().join(&names[2])).unwrap().len();
    folder.retention.keep.bytes = Some(kept);
    assert_eq!(folder.apply(&names[2]), Removed::default());
}

/// The labels of two systems can share their first 64 characters.
#[test]
fn the_header_decides_not_the_name() {
    let mut folder = test_folder(WEEK);
    let long = |end: &str| format!("{}{end}", "s".repeat(64));
    folder.retention = Retention::new(WEEK, folder.folder.path(), &long("-one"), "c1");
    let own = folder.epoch(&long("-one"), "c1", 30);
    let namesake = folder.epoch(&long("-two"), "c1", 30);
    let latest = folder.recent(&long("-one"));
    assert_eq!(own.split('.').next(), namesake.split('.').next());
    assert_eq!(folder.apply(&latest).files, 1);
    assert!(!folder.has(&own) && folder.has(&namesake));
}

#[test]
fn files_of_others_and_damaged_ones_stay() {
    let mut folder = test_folder(WEEK);
    let path = folder.folder.path().to_owned();
    let mut stays = vec![
        folder.epoch("prod", "c2", 30),
        folder.epoch("prod2", "c1", 30),
        folder.epoch("staging", "c1", 30),
    ];
    let own = folder.epochs([31, 30, 29, 28]);
    // The name does not match the header.
    fs::rename(path.join(&own[0]), path.join("prod.20260101T000000Z.0123abcd.ndjson.zst")).unwrap();
    stays.push("prod.20260101T000000Z.0123abcd.ndjson.zst".into());
    // The header is damaged.
    let mut bytes = fs::read(path.join(&own[1])).unwrap();
    bytes[300] ^= 1;
    fs::write(path.join(&own[1]), bytes).unwrap();
    stays.push(own[1].clone());
    for (name, content) in [
        ("prod.20260102T000000Z.0123abcd.ndjson.zst", "not a snapshot"),
        ("prod.20260103T000000Z.0123abcd.ndjson.zst", ""),
        ("notes.txt", "mine"),
        (".hindsight-collector-id", "c1\n"),
    ] {
        fs::write(path.join(name), content).unwrap();
        stays.push(name.into());
    }
    fs::create_dir(path.join("prod.20260104T000000Z.0123abcd.ndjson.zst")).unwrap();
    stays.push("prod.20260104T000000Z.0123abcd.ndjson.zst".into());
    let latest = folder.recent("prod");
    assert_eq!(folder.apply(&latest).files, 2, "those of 29 and 28 days ago");
    for name in &stays {
        assert!(folder.has(name), "{name}");
    }
    assert_eq!(folder.count(), stays.len() + 3);
}

#[cfg(unix)]
#[test]
fn links_and_their_targets_stay() {
    let mut folder = test_folder(WEEK);
    let elsewhere = tempfile::tempdir().unwrap();
    let target = folder.epoch("prod", "c1", 30);
    let path = folder.folder.path().join(&target);
    fs::rename(&path, elsewhere.path().join(&target)).unwrap();
    std::os::unix::fs::symlink(elsewhere.path().join(&target), &path).unwrap();
    let latest = folder.recent("prod");
    assert_eq!(folder.apply(&latest), Removed::default());
    assert!(folder.has(&target) && elsewhere.path().join(&target).exists());
}

/// This also holds for files whose headers were read before they became read-only.
#[test]
fn a_read_only_file_stays() {
    let mut folder = test_folder(WEEK);
    let [pinned, latest] = &folder.epochs([6, 0])[..] else { panic!("two epochs") };
    assert_eq!(folder.apply(latest), Removed::default());
    let path = folder.folder.path().join(pinned);
    let mut permissions = fs::metadata(&path).unwrap().permissions();
    permissions.set_readonly(true);
    fs::set_permissions(&path, permissions).unwrap();
    folder.retention.keep = Keep { age: Some(Duration::from_hours(24)), bytes: Some(1) };
    let younger = folder.epoch("prod", "c1", 2);
    assert_eq!(folder.apply(latest).files, 1, "by size");
    assert!(folder.has(pinned) && !folder.has(&younger));
}

#[test]
fn an_expired_partial_is_deleted_unless_it_is_locked() {
    let mut folder = test_folder(WEEK);
    let old = folder.cut(30);
    let young = folder.cut(1);
    let (writer, name) = folder.begun(&header("prod", "c1", 30));
    let locked = name + ".partial";
    let unreadable = "prod.20260101T000000Z.0123abcd.ndjson.zst.partial";
    fs::write(folder.folder.path().join(unreadable), "").unwrap();
    let latest = folder.recent("prod");
    assert_eq!(folder.apply(&latest).files, 1);
    assert!(
        !folder.has(&old) && folder.has(&young) && folder.has(&locked) && folder.has(unreadable)
    );
    drop(writer);
    assert_eq!(folder.apply(&latest).files, 1, "it is tried again once the lock is gone");
    assert!(!folder.has(&locked));
}

#[test]
fn failed_deletions_cause_one_warning() {
    let mut folder = test_folder(WEEK);
    folder.retention.delete = |_| Err(io::Error::from(io::ErrorKind::PermissionDenied));
    let names = folder.epochs([30, 29]);
    let latest = folder.recent("prod");
    for _ in 0..3 {
        assert_eq!(folder.apply(&latest), Removed::default());
    }
    let warnings = folder.warnings.borrow();
    assert_eq!(warnings.len(), 1, "{warnings:?}");
    assert!(warnings[0].contains(&names[0]) && warnings[0].contains("and 1 more"), "{warnings:?}");
}

#[test]
fn an_unreadable_folder_causes_one_warning() {
    let mut folder = test_folder(WEEK);
    let gone = folder.folder.path().join("gone");
    folder.retention = Retention::new(WEEK, &gone, "prod", "c1");
    for _ in 0..3 {
        assert_eq!(folder.apply(""), Removed::default());
    }
    assert_eq!(folder.warnings.borrow().len(), 1);
}

#[test]
fn epochs_in_the_future_cause_one_warning() {
    let mut folder = test_folder(WEEK);
    let names = folder.epochs([8, 0, -20_000, 3, 6]);
    assert_eq!(folder.apply(&names[1]).files, 1);
    assert_eq!(folder.apply(&names[1]).files, 0);
    assert!(folder.has(&names[1]) && folder.has(&names[2]));
    let warnings = folder.warnings.borrow();
    assert_eq!(warnings.len(), 1, "{warnings:?}");
    assert!(warnings[0].contains("1 snapshot") && warnings[0].contains(&names[2]), "{warnings:?}");
}

/// Headers are read once, and again before a file is deleted: another program may have replaced the
/// file since.
#[test]
fn headers_are_read_again_before_a_file_is_deleted() {
    let mut folder = test_folder(WEEK);
    let names = folder.epochs([6, 0]);
    assert_eq!(folder.apply(&names[1]), Removed::default());
    let path = folder.folder.path().join(&names[0]);
    let exchanged = folder.epoch("prod", "c2", 6);
    fs::rename(folder.folder.path().join(exchanged), &path).unwrap();
    folder.retention.keep.age = Some(Duration::from_hours(24));
    assert_eq!(folder.apply(&names[1]), Removed::default());
    assert!(folder.has(&names[0]));
}

#[test]
fn it_stops_on_a_signal() {
    let mut folder = test_folder(WEEK);
    let old = folder.epoch("prod", "c1", 30);
    let latest = Latest { file_name: Some(folder.recent("prod")), start: NOW.parse().unwrap() };
    assert_eq!(folder.retention.apply(&latest, &|| true, &|_| {}), Removed::default());
    assert!(folder.has(&old));
    assert_eq!(folder.retention.apply(&latest, &|| false, &|_| {}).files, 1);
}

/// After an epoch that could not be finished, the newest finished one stays, and so does the
/// unfinished file.
#[test]
fn an_unfinished_epoch_does_not_replace_the_newest_finished_one() {
    let mut folder = test_folder(Keep { age: None, bytes: Some(0) });
    let old = folder.epoch("prod", "c1", 2);
    let newest = folder.epoch("prod", "c1", 1);
    let cut = folder.cut(0);
    let latest = Latest { file_name: None, start: NOW.parse().unwrap() };
    let removed = folder.retention.apply(&latest, &|| false, &|_| {});
    assert_eq!(removed.files, 1);
    assert!(!folder.has(&old) && folder.has(&newest) && folder.has(&cut));
}

/// The clock may have jumped: epochs before a gap stay until enough has been recorded since.
#[test]
fn a_gap_causes_one_warning() {
    let mut folder = test_folder(WEEK);
    let names = folder.epochs([31, 30, 0]);
    for _ in 0..3 {
        assert_eq!(folder.apply(&names[2]), Removed::default());
    }
    {
        let warnings = folder.warnings.borrow();
        assert_eq!(warnings.len(), 1, "{warnings:?}");
        assert!(warnings[0].contains("2 snapshots"), "{warnings:?}");
    }
    folder.epoch("prod", "c1", 3);
    folder.epoch("prod", "c1", 6);
    assert_eq!(folder.apply(&names[2]).files, 2);
}
