//! Reads the files of a catalogue, and checks them.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

use crate::entry::{Entry, Family};
use crate::explanation::check_template;
use crate::search::{Index, Pattern};

/// Most bytes of one file.
const MAX_FILE: usize = 4 << 20;

#[derive(Clone, Copy, Debug)]
pub struct DataFile<'a> {
    pub path: &'a str,
    pub text: &'a str,
}

macro_rules! data_files {
    ($($name:literal)*) => {
        &[$(DataFile { path: $name, text: include_str!(concat!("../data/", $name, ".toml")) }),*]
    };
}

const BUILT_IN: &[DataFile<'_>] = data_files!(
    "recovery" "filestore" "raft" "meta" "streams" "consumers" "internal"
    "accounts" "links" "connections" "mqtt" "process" "refusals"
    "api-system" "api-streams" "api-consumers" "api-publish"
    "system" "tls" "protocol" "clients" "clients-jetstream" "tool"
);

#[derive(Debug, thiserror::Error)]
#[error("{path}: {reason}")]
pub struct CatalogueError {
    pub path: String,
    pub reason: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Contents {
    #[serde(default)]
    family: Vec<Family>,
    #[serde(default)]
    message: Vec<Entry>,
}

#[derive(Debug)]
pub struct Catalogue {
    families: Vec<Family>,
    entries: Vec<Entry>,
    by_name: BTreeMap<String, usize>,
    by_code: BTreeMap<u16, usize>,
    pub(crate) index: Index,
}

impl DataFile<'_> {
    fn error(&self, reason: impl Into<String>) -> CatalogueError {
        CatalogueError { path: self.path.to_owned(), reason: reason.into() }
    }

    fn contents(&self) -> Result<Contents, CatalogueError> {
        if self.text.len() > MAX_FILE {
            return Err(self.error("a file of messages has at most 4 MiB"));
        }
        toml::from_str(self.text).map_err(|error| {
            let before =
                error.span().and_then(|span| self.text.get(..span.start)).unwrap_or_default();
            self.error(format!("line {}: {}", before.matches('\n').count() + 1, error.message()))
        })
    }
}

impl Catalogue {
    /// It is read when it is first needed.
    #[expect(clippy::expect_used, reason = "a test reads these files")]
    pub fn built_in() -> &'static Self {
        static ALL: LazyLock<Catalogue> =
            LazyLock::new(|| Catalogue::of(BUILT_IN).expect("valid files"));
        &ALL
    }

    /// The built-in messages and those of some files. Where two forms are the same, the later one counts.
    pub fn with_own(files: &[DataFile<'_>]) -> Result<Self, CatalogueError> {
        Self::of(&[BUILT_IN, files].concat())
    }

    pub fn of(files: &[DataFile<'_>]) -> Result<Self, CatalogueError> {
        let mut contents: Vec<Contents> =
            files.iter().map(DataFile::contents).collect::<Result<_, _>>()?;
        let mut families: Vec<Family> = Vec::new();
        for (file, contents) in files.iter().zip(&mut contents) {
            for family in contents.family.drain(..) {
                if families.iter().any(|known| known.name == family.name) {
                    return Err(file.error(format!("family {} is declared twice", family.name)));
                }
                families.push(family);
            }
        }
        let (mut entries, mut patterns) = (Vec::new(), Vec::new());
        let (mut by_name, mut by_code) = (BTreeMap::new(), BTreeMap::new());
        for (file, contents) in files.iter().zip(contents) {
            for mut entry in contents.message {
                let at = entries.len();
                let own = complete(&mut entry, &families).and_then(|()| Pattern::all(&entry, at));
                patterns.extend(
                    own.map_err(|why| file.error(format!("message {}: {why}", entry.name)))?,
                );
                if by_name.insert(entry.name.clone(), at).is_some() {
                    return Err(file.error(format!("message {} is declared twice", entry.name)));
                }
                by_code.extend(entry.codes.iter().map(|code| (*code, at)));
                entries.push(entry);
            }
        }
        let index = Index::of(patterns).map_err(|error| CatalogueError {
            path: "messages".to_owned(),
            reason: error.to_string(),
        })?;
        Ok(Self { families, entries, by_name, by_code, index })
    }

    pub fn families(&self) -> &[Family] {
        &self.families
    }

    pub fn entries(&self) -> &[Entry] {
        &self.entries
    }

    pub fn named(&self, name: &str) -> Option<&Entry> {
        self.by_name.get(name).map(|at| &self.entries[*at])
    }

    pub fn with_code(&self, code: u16) -> Option<&Entry> {
        self.by_code.get(&code).map(|at| &self.entries[*at])
    }
}

fn complete(entry: &mut Entry, families: &[Family]) -> Result<(), String> {
    let Some(family) = families.iter().find(|family| family.name == entry.family) else {
        let names: Vec<&str> = families.iter().map(|family| family.name.as_str()).collect();
        return Err(format!(
            "there is no family {}; the families are {}",
            entry.family,
            names.join(", ")
        ));
    };
    entry.inherit(family);
    if entry.name.is_empty()
        || !entry.name.bytes().all(|it| matches!(it, b'a'..=b'z' | b'0'..=b'9' | b'_'))
    {
        return Err("a name consists of lowercase letters, digits and `_`".to_owned());
    }
    if entry.forms().next().is_none() && entry.codes.is_empty() {
        return Err("it needs `log`, `error`, `phrase` or `codes`".to_owned());
    }
    if entry.says.is_empty() || entry.steps.is_empty() {
        return Err("`says` and `do` may not be empty".to_owned());
    }
    entry.steps.iter().chain([&entry.says]).try_for_each(|template| check_template(template))
}

/// The catalogue of a run. The default is the built-in one, which is not read until it is needed.
#[derive(Clone, Copy, Default)]
pub struct Messages(Option<&'static Catalogue>);

impl Messages {
    pub fn get(self) -> &'static Catalogue {
        self.0.unwrap_or_else(Catalogue::built_in)
    }
}

/// Like own checks, it stays in memory until the process ends.
impl From<Catalogue> for Messages {
    fn from(catalogue: Catalogue) -> Self {
        Self(Some(Box::leak(Box::new(catalogue))))
    }
}

impl PartialEq for Messages {
    fn eq(&self, other: &Self) -> bool {
        self.0.map(std::ptr::from_ref) == other.0.map(std::ptr::from_ref)
    }
}

impl Eq for Messages {}

impl std::fmt::Debug for Messages {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str(if self.0.is_some() { "own messages" } else { "built-in messages" })
    }
}
