//! Archives that try to break the reader.

use std::io::{Cursor, Write};

use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use crate::hostile::support::{Folder, run};

/// A kind of artifact that every check reads.
const VARIABLES: &str = "capture/clusters/A/a1/variables/0001.json";

fn zipped(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in files {
        zip.start_file(*name, SimpleFileOptions::default()).unwrap();
        zip.write_all(bytes).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

/// A gzip stream with this many mebibytes of zeros.
fn zeros(mebibytes: usize) -> Vec<u8> {
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::best());
    let chunk = vec![0; 1 << 20];
    for _ in 0..mebibytes {
        gzip.write_all(&chunk).unwrap();
    }
    gzip.finish().unwrap()
}

/// The kinds of problems that are reported for a file.
fn kinds(folder: &Folder, file: &str) -> Vec<String> {
    let mut kinds: Vec<String> =
        folder.results().problems(file).into_iter().map(|(kind, _, _)| kind).collect();
    kinds.sort();
    kinds.dedup();
    kinds
}

#[test]
fn limits_apply_to_a_compressed_tar() {
    let folder = Folder::new().with("bomb.tar.gz", &zeros(2048));
    assert_eq!(kinds(&folder, "bomb.tar.gz"), ["limit"]);
}

#[test]
fn a_bomb_in_an_archive_loses_only_its_entry() {
    let manifest = format!(
        r#"{{"{VARIABLES}":[{{"Name":"server","Value":"a1"}},{{"Name":"cluster","Value":"A"}},
           {{"Name":"artifact_type","Value":"variables"}}]}}"#
    );
    let bomb = vec![b' '; 400 << 20];
    let archive =
        zipped(&[(VARIABLES, &bomb), ("capture/misc/manifest.json", manifest.as_bytes())]);
    assert!(archive.len() < 1 << 20);
    let folder = Folder::new().with("bomb.zip", &archive);
    let kinds = kinds(&folder, "bomb.zip");
    assert!(kinds.iter().any(|kind| kind == "capture_timeless"), "{kinds:?}");
}

#[test]
fn a_bomb_in_a_nested_archive_is_reported() {
    let inner = zipped(&[(VARIABLES, &vec![b' '; 300 << 20])]);
    let gzip = zeros(1024);
    let outer = zipped(&[("a.zip", &inner), ("b.zip", &inner), ("c.tar.gz", &gzip)]);
    let folder = Folder::new().with("nested.zip", &outer);
    let kinds = kinds(&folder, "nested.zip");
    assert!(kinds.iter().any(|kind| kind == "limit"), "{kinds:?}");
}

#[test]
fn names_of_entries_are_never_used_as_paths() {
    let long = "n".repeat(60_000);
    let names =
        ["../../evil.zip", "/etc/evil.json", "C:\\evil.json", "a\0b.json", &long, "\u{1b}[2J.json"];
    let files: Vec<(&str, &[u8])> = names.iter().map(|name| (*name, &b"{}"[..])).collect();
    let folder = Folder::new().with("names.zip", &zipped(&files));
    let kinds = kinds(&folder, "names.zip");
    assert!(kinds.contains(&"entry_name_hostile".to_owned()), "{kinds:?}");
    let listed = std::fs::read_dir(folder.path()).unwrap().count();
    assert_eq!(listed, 2, "nothing was written");
    let text = run(&[&"analyze", &folder.path()]).stdout;
    assert!(!text.contains(['\u{1b}', '\0']), "{text:?}");
}

#[test]
fn broken_archives_are_reported() {
    let folder = Folder::new()
        .with("empty.zip", b"")
        .with("short.zip", b"PK\x03\x04")
        .with("nothing.zip", &zipped(&[]))
        .with(
            "directory.zip",
            b"PK\x05\x06\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff",
        )
        .with("short.tar.gz", b"\x1f\x8b\x08\0\0\0\0\0");
    let results = folder.results();
    assert_eq!(results.code, 0);
    let inputs = results.report["inputs"].as_array().unwrap();
    let empty =
        inputs.iter().find(|input| input["path"].as_str().unwrap().ends_with("nothing.zip"));
    assert_eq!(empty.unwrap()["state"], "ignored");
    for file in ["short.zip", "directory.zip", "short.tar.gz"] {
        assert!(!results.problems(file).is_empty(), "{file}");
    }
}
