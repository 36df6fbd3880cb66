//! Finds cases by the names of their files.

use std::path::{Path, PathBuf};
use std::{fs, io};

use nats_hindsight_analyzer::registry::Rules;

use super::{Case, KINDS};

/// All cases in a folder and the folders in it, by path.
///
/// # Errors
/// If a file cannot be read, or one in the folder of a check is not named like a case.
pub fn find(folder: &Path) -> io::Result<Vec<Case>> {
    find_with(folder, &Rules::of_process())
}

/// The same for the cases of other rules than those of the process.
pub fn find_with(folder: &Path, rules: &Rules) -> io::Result<Vec<Case>> {
    let mut cases = Vec::new();
    let code = std::path::absolute(folder)?;
    let code = code.file_name().unwrap_or_default().to_string_lossy();
    let check = rules.find(&code).ok();
    for path in entries(folder)? {
        if path.is_dir() {
            cases.append(&mut find_with(&path, rules)?);
            continue;
        }
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let is_of = |kind: &&&str| name.starts_with(&format!("{kind}_"));
        let kind = KINDS.iter().find(is_of).filter(|_| name.ends_with(".toml"));
        if let Some(kind) = kind {
            let text = fs::read_to_string(&path)?;
            cases.push(Case { code: code.clone().into_owned(), kind, path, text, check });
        } else if check.is_some() {
            let why = "the name of a case is fires_WHAT.toml, quiet_WHAT.toml or unknown_WHAT.toml";
            return Err(io::Error::other(format!("{}: {why}", path.display())));
        }
    }
    Ok(cases)
}

fn entries(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder)?.map(|entry| entry.map(|entry| entry.path()));
    let mut paths = entries.collect::<io::Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}
