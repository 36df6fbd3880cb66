//! Finds cases by the names of their files.

use std::io;
use std::path::Path;

use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_settings::file::TomlFile;
use nats_hindsight_settings::folder::{entries, has_keys, is_toml, resembles_toml};

use super::{Case, KINDS};

/// Keys by which a case is recognized in a file of any name.
const KEYS: &[&str] = &["about", "fixture"];
const KEYS_WITH_EVIDENCE: &[&str] = &["about", "subject", "verdicts"];

const NAMING: &str = "the name of a case is fires_WHAT.toml, quiet_WHAT.toml or unknown_WHAT.toml";

/// All cases in a folder and the folders in it, by path.
///
/// # Errors
/// If a file cannot be read, or one in the folder of a check looks like a case but is not named like one.
pub fn find(folder: &Path) -> io::Result<Vec<Case>> {
    find_with(folder, &Rules::of_process())
}

/// The same for the cases of other rules than those of the process.
pub fn find_with(folder: &Path, rules: &Rules) -> io::Result<Vec<Case>> {
    find_noting(folder, rules, &mut |_| {})
}

/// The same, and calls `note` with a sentence about each misnamed case outside the folders of checks.
pub fn find_noting(
    folder: &Path,
    rules: &Rules,
    note: &mut dyn FnMut(&str),
) -> io::Result<Vec<Case>> {
    let mut cases = Vec::new();
    let code = std::path::absolute(folder)?;
    let code = code.file_name().unwrap_or_default().to_string_lossy();
    let check = rules.find(&code).ok();
    let paths = entries(folder)?;
    for path in &paths {
        if path.is_dir() {
            cases.append(&mut find_noting(path, rules, note)?);
            continue;
        }
        let name = path.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
        let is_of = |kind: &&&str| name.starts_with(&format!("{kind}_"));
        let shown = path.display();
        if let Some(kind) = KINDS.iter().find(is_of).filter(|_| is_toml(path, &paths)) {
            let file = TomlFile::read(path)
                .map_err(|error| io::Error::new(error.kind(), format!("{shown}: {error}")))?;
            let (code, path) = (code.clone().into_owned(), path.clone());
            cases.push(Case { code, kind, path, file, check });
        } else if check.is_some()
            && (resembles_toml(path, KEYS) || resembles_toml(path, KEYS_WITH_EVIDENCE))
        {
            return Err(io::Error::other(format!("{shown}: {NAMING}")));
        } else if has_keys(path, KEYS) || has_keys(path, KEYS_WITH_EVIDENCE) {
            note(&format!("{shown} is not run; {NAMING}"));
        }
    }
    Ok(cases)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    const CASE: &str = "about = \"A case.\"\nfixture = \"healthy\"\nepoch = 2\nexpect = []\n";

    fn folder(files: &[(&str, &[u8])]) -> tempfile::TempDir {
        let top = tempfile::tempdir().unwrap();
        for (name, bytes) in files {
            let path = top.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, bytes).unwrap();
        }
        top
    }

    #[test]
    fn cases_are_found_among_litter_however_they_were_saved() {
        let wide = CASE.replace('\n', "\r\n");
        let wide: Vec<u8> = wide.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let top = folder(&[
            ("SERVER_002/.DS_Store", b"\0\0\0\x01Bud1"),
            ("SERVER_002/._fires_a.toml", b"\0\x05\x16\x07"),
            ("SERVER_002/fires_a.toml", &wide),
            ("SERVER_002/fires_a.toml~", CASE.as_bytes()),
            ("SERVER_002/notes.txt", b"ask the edge team"),
            ("SERVER_002/README.md", CASE.as_bytes()),
            ("SERVER_002/quiet_b.TOML", CASE.as_bytes()),
            ("SERVER_002/unknown_c.toml.txt", CASE.as_bytes()),
            ("__MACOSX/SERVER_002/fires_a.toml", b"\0\x05\x16\x07"),
            ("stray.toml", CASE.as_bytes()),
        ]);
        let mut notes = Vec::new();
        let mut note = |text: &str| notes.push(text.to_owned());
        let cases = find_noting(top.path(), &Rules::default(), &mut note).unwrap();
        assert_eq!(cases.iter().map(|case| case.kind).collect::<Vec<_>>(), KINDS);
        assert_eq!(cases[0].edits_epoch(), Some(("healthy".to_owned(), 2)));
        assert_eq!(cases[0].accepted(&[]), CASE.replace('\n', "\r\n"));
        assert!(notes.len() == 1 && notes[0].contains("stray.toml is not run"), "{notes:?}");
    }

    #[test]
    fn a_misnamed_case_of_a_check_is_an_error() {
        for name in ["SERVER_002/burns.toml", "SERVER_002/fires_a.txt", "SERVER_002/fires_a"] {
            let top = folder(&[(name, CASE.as_bytes())]);
            let said = find_with(top.path(), &Rules::default()).unwrap_err().to_string();
            assert!(said.ends_with(&format!("{name}: {NAMING}")), "{said}");
        }
    }
}
