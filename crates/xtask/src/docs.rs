//! `cargo xtask docs`: the generated files in `docs/`. Each check has a page made from its
//! declaration, each table one from its columns, and the JSON Schemas come from the types of the outputs.

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use clap::Args;
use nats_hindsight::printed;
use nats_hindsight_analyzer::registry;
use nats_hindsight_model::rows::TableKind;
use nats_hindsight_render::page;
use nats_hindsight_testkit::workspace_root;
use nats_hindsight_tests::parity;

use crate::{Outcome, cause_page, log_page, messages, table_page};

/// Folders with generated files only.
const CHECKS: &str = "checks";
const TABLES: &str = "tables";
const MESSAGES: &str = "messages";

/// Write the generated pages and schemas in `docs/`
#[derive(Args)]
#[command(after_help = "Examples:
  cargo xtask docs
  cargo xtask docs --check")]
pub(crate) struct Docs {
    /// Write nothing, and fail where a file is not what would be written
    #[arg(long)]
    check: bool,
}

impl Docs {
    pub(crate) fn run(self) -> Outcome {
        let folder = workspace_root().join("docs");
        let wanted = generated()?;
        let stale = stale(&folder, &wanted)?;
        if self.check {
            for path in &stale {
                writeln!(io::stderr(), "not current: {}; run cargo xtask docs", path.display())?;
            }
            return Ok(stale.is_empty());
        }
        fs::create_dir_all(folder.join(CHECKS))?;
        fs::create_dir_all(folder.join(TABLES))?;
        fs::create_dir_all(folder.join(MESSAGES))?;
        for path in stale {
            match path.strip_prefix(&folder).ok().and_then(|name| wanted.get(name)) {
                Some(text) => fs::write(&path, text)?,
                None => fs::remove_file(&path)?,
            }
            writeln!(io::stdout(), "{}", path.display())?;
        }
        Ok(true)
    }
}

/// Every generated file by its path below `docs/`.
fn generated() -> Result<BTreeMap<PathBuf, String>, serde_json::Error> {
    let checks = registry::all();
    let folder = Path::new(CHECKS);
    let mut files: BTreeMap<PathBuf, String> = checks
        .iter()
        .map(|check| (folder.join(format!("{}.md", check.code)), page::check(check)))
        .collect();
    files.insert(folder.join("README.md"), page::index(&checks));
    let tables = Path::new(TABLES);
    for table in TableKind::ALL {
        files.insert(tables.join(format!("{}.md", table.name())), table_page::of(table, &checks));
    }
    files.insert(tables.join("README.md"), table_page::index());
    files.insert(tables.join("declared-settings.md"), table_page::declared_settings());
    for (name, page) in messages::pages::all() {
        files.insert(Path::new(MESSAGES).join(name), page);
    }
    files.insert("causes.md".into(), cause_page::page());
    files.insert("log-lines.md".into(), log_page::page());
    files.insert("nats-audit.md".into(), parity::page::page());
    for (name, schema) in printed::schemas() {
        files.insert(name.into(), serde_json::to_string_pretty(&schema)? + "\n");
    }
    Ok(files)
}

/// Files that differ from the generated ones, are missing, or are no longer generated.
fn stale(folder: &Path, wanted: &BTreeMap<PathBuf, String>) -> io::Result<Vec<PathBuf>> {
    let mut stale: Vec<PathBuf> = wanted
        .iter()
        .map(|(name, text)| (folder.join(name), text))
        .filter(|(path, text)| fs::read_to_string(path).ok().as_ref() != Some(text))
        .map(|(path, _)| path)
        .collect();
    for generated in [CHECKS, TABLES, MESSAGES].iter().filter(|name| folder.join(name).is_dir()) {
        for entry in fs::read_dir(folder.join(generated))? {
            let entry = entry?;
            if !wanted.contains_key(&Path::new(generated).join(entry.file_name())) {
                stale.push(entry.path());
            }
        }
    }
    stale.sort();
    Ok(stale)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::{generated, stale};

    #[test]
    fn missing_altered_and_leftover_files_are_stale() {
        let wanted = generated().unwrap();
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir(folder.path().join("checks")).unwrap();
        fs::create_dir(folder.path().join("tables")).unwrap();
        fs::create_dir(folder.path().join("messages")).unwrap();
        assert_eq!(stale(folder.path(), &wanted).unwrap().len(), wanted.len());
        for (name, text) in &wanted {
            fs::write(folder.path().join(name), text).unwrap();
        }
        assert!(stale(folder.path(), &wanted).unwrap().is_empty());
        let (schema, left) = ("report.schema.json", "checks/GONE_001.md");
        fs::write(folder.path().join(schema), "{}").unwrap();
        fs::write(folder.path().join(left), "").unwrap();
        // A page written by hand beside the generated files is ignored.
        fs::write(folder.path().join("decisions.md"), "").unwrap();
        let found = stale(folder.path(), &wanted).unwrap();
        assert_eq!(found, [left, schema].map(|name| folder.path().join(name)));
    }
}
