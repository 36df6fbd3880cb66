//! Configurations and own checks as editors, shells and file managers save them. All files are composed.

use std::fs;

use nats_hindsight_analyzer::settings::Settings;
use proptest::prelude::*;
use tempfile::TempDir;

use crate::file::{TomlFile, digest};
use crate::tests::seeded;
use crate::{Loader, own};

const CONFIG: &str = "[[may_be_zero]]\nservice = \"büro\"\nreason = \"\"\"at\nnight\"\"\"\n";

const CHECK: &str = r#"code = "ACME_001"
slug = "in-memory"
title = "a stream is in memory"
severity = "info"
table = "streams"
finding = "storage == 'memory'"
says = "is in memory"
steps = ["move {} to file storage"]
why = "A restart loses it."
"#;

fn folder(files: &[(&str, &[u8])]) -> TempDir {
    let top = tempfile::tempdir().unwrap();
    for (name, bytes) in files {
        let path = top.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, bytes).unwrap();
    }
    top
}

fn settings(bytes: &[u8]) -> Result<Settings, String> {
    let top = folder(&[("hindsight.toml", bytes)]);
    let options = Loader::default().options(Some(&top.path().join("hindsight.toml")), &[]);
    options.map(|options| options.settings).map_err(|error| error.to_string())
}

/// A text in every Unicode encoding, with and without a mark, and with every line ending.
fn forms(text: &str) -> Vec<Vec<u8>> {
    let mut forms = Vec::new();
    for mark in ["", "\u{feff}"] {
        for ending in ["\n", "\r\n", "\r", "\r\r\n"] {
            let text = format!("{mark}{}", text.replace('\n', ending));
            forms.push(text.encode_utf16().flat_map(u16::to_le_bytes).collect());
            forms.push(text.encode_utf16().flat_map(u16::to_be_bytes).collect());
            forms.push(text.into_bytes());
        }
    }
    forms
}

#[test]
fn every_form_gives_the_same_settings_and_the_digest_of_its_bytes() {
    let joined = format!("\u{feff}# first file\n\u{feff}{CONFIG}\x1a").into_bytes();
    let commented = [b"# f\x81r das B\xfcro\n", CONFIG.as_bytes()].concat();
    let fenced = format!("\n```toml\n{CONFIG}```\n").into_bytes();
    for form in forms(CONFIG).into_iter().chain([joined, commented, fenced]) {
        let settings = settings(&form).unwrap();
        let pattern = &settings.exceptions.may_be_zero[0];
        assert_eq!((&*pattern.service, &*pattern.reason), ("büro", "at\nnight"), "{form:?}");
        assert_eq!(settings.config[0].digest, digest(&form));
    }
}

#[test]
fn an_error_names_the_line_and_the_cause() {
    let entry = |line: &str| format!("# “fine”\n[[may_be_zero]]\nreason = \"“fine”\"\n{line}\n");
    let unpaired = entry("service = \"?\"").encode_utf16().collect::<Vec<_>>().into_iter();
    let unpaired = unpaired.map(|unit| if unit == u16::from(b'?') { 0xd800 } else { unit });
    let all: [(Vec<u8>, &str, &str); 16] = [
        ("```toml\n\nown_checks = 1\n```".into(), ":3: ", "expected a string"),
        ("[checks.HINT_001]\nseverity = 'High'".into(), ":2: ", "found the string \"High\""),
        (format!("\na = {}{}", "[".repeat(81), "]".repeat(81)).into(), ":2: ", "limit of 80"),
        (format!("\n{}a = 1", "a.".repeat(81)).into(), ":", "limit of 80"),
        (b"# a\r\n\r\n[\0c\0h\0e\0c\0k\0s\0]\0".into(), ": ", "to UTF-16 at line 3"),
        (entry("service = “a b”").into(), ":4: ", "a typographic quote (U+201C)"),
        (entry("service = \"a”").into(), ":4: ", "a typographic quote (U+201D)"),
        (entry("service\u{a0}= \"a\"").into(), ":4: ", "a no-break space (U+00A0)"),
        (entry("service = \"a\"\u{a0}").into(), ":4: ", "a no-break space (U+00A0)"),
        (entry("\u{200b}service = \"a\"").into(), ":4: ", "an invisible character"),
        ("\n[checks.server–lost]\n".into(), ":2: ", "a typographic dash"),
        (b"\nown_checks = \x93a\x94\n".into(), ":2: ", "a typographic quote"),
        (b"# B\xfcro\n\nown_checks = \"#B\xfcro\"\n".into(), ":3: ", "save the file as UTF-8"),
        (unpaired.flat_map(u16::to_le_bytes).collect(), ":4: ", "save the file as UTF-8"),
        (b"PK\x03\x04\x14\0\x06\0\x08\0\0\0".into(), ": ", "not plain text"),
        (b"{\\rtf1\\ansi own_checks = 1}".into(), ": ", "not plain text"),
    ];
    for (bytes, place, cause) in all {
        let said = settings(&bytes).unwrap_err();
        assert!(said.contains(&format!("hindsight.toml{place}")), "{place}\n{said}");
        assert!(said.contains(cause), "{cause}\n{said}");
    }
    let said = settings(entry("service = \"“fine”\" x").as_bytes()).unwrap_err();
    assert!(!said.contains("typographic"), "{said}");
}

#[test]
fn a_check_is_read_in_every_form() {
    let page = |bytes: &[u8]| own::read(folder(&[("a.toml", bytes)]).path()).unwrap()[0].page;
    let check = CHECK.replace("\"A restart loses it.\"", "'''A restart\nloses it.'''");
    let wanted = page(check.as_bytes());
    for form in forms(&check) {
        assert_eq!(page(&form), wanted);
    }
}

#[test]
fn a_typographic_quote_in_a_condition_is_named() {
    let check = CHECK.replace("storage == 'memory'", "name == 'büro' && storage == ‘memory’");
    let said = own::read(folder(&[("a.toml", check.as_bytes())]).path()).unwrap_err().to_string();
    assert!(said.contains("a.toml:6: ") && said.contains("a typographic quote"), "{said}");
}

#[test]
fn litter_is_ignored_and_what_looks_like_a_check_is_loaded_or_named() {
    let numbered = |n: &str| CHECK.replace("001", n).replace("in-memory", &format!("memory-{n}"));
    let (check, second, third) = (CHECK.as_bytes(), numbered("002"), numbered("003"));
    let top = folder(&[
        ("a.toml", check),
        ("b.TOML", second.as_bytes()),
        ("c.toml.txt", third.as_bytes()),
        ("a.toml.txt", check),
        ("d.toml.disabled", b""),
        ("e.txt", check),
        ("team/f.toml", check),
        ("._a.toml", b"\0\x05\x16\x07"),
        (".#a.toml", check),
        ("#a.toml#", check),
        ("a.toml~", check),
        ("a.toml.bak", check),
        ("Thumbs.db", b"\xd0\xcf\x11\xe0"),
        ("__MACOSX/a.toml", check),
        ("README.md", check),
        ("notes.txt", b"ask the edge team"),
    ]);
    let found = own::each(top.path(), &mut |_, _| Ok(())).unwrap();
    assert_eq!(found.files, ["a.toml", "b.TOML", "c.toml.txt"].map(|name| top.path().join(name)));
    let named = ["a.toml.txt", "d.toml.disabled", "e.txt", "f.toml"];
    assert_eq!(found.notes.len(), named.len(), "{:?}", found.notes);
    for (note, name) in found.notes.iter().zip(named) {
        assert!(note.contains(&format!("{name} is not loaded")), "{note}");
    }
    let said = own::read(folder(&[("e.txt", check)]).path()).unwrap_err().to_string();
    assert!(said.contains("e.txt is not loaded"), "{said}");
}

proptest! {
    #![proptest_config(seeded())]

    #[test]
    fn damaged_bytes_give_a_table_or_an_error_with_the_file(
        form in prop::sample::select(forms(&format!("{CONFIG}# “ü”\nx = ‘y’\n"))),
        changes in prop::collection::vec(any::<(prop::sample::Index, u8)>(), 0..6),
    ) {
        let mut bytes = form;
        for (at, byte) in changes {
            *at.get_mut(&mut bytes) = byte;
        }
        match TomlFile::of_bytes("a.toml".to_owned(), &bytes).map(|file| file.parse::<toml::Table>()) {
            Ok(Ok(_)) => {}
            Ok(Err(error)) => prop_assert!(error.to_string().starts_with("a.toml:")),
            Err(error) => prop_assert!(error.to_string().contains("not plain text")),
        }
    }
}
