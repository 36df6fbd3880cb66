//! Extracts the messages from a checkout of nats-server.

use std::collections::BTreeMap;
use std::error::Error;
use std::fs;
use std::path::Path;

use regex::{Captures, Regex};

/// One or more Go strings that are joined with `+`.
const STRING: &str = r#"(?:(?:"(?:[^"\\\n]|\\.)*"|`[^`]*`)(?:\s*\+\s*)?)+"#;

/// The functions that write a warning or an error to the log, or send one to a connection.
const WRITERS: &str = "Warnf|Errorf|Fatalf|warn|error|RateLimitWarnf|RateLimitErrorf|rateLimitFormatWarnf|sendErr|sendErrAndErr|sendErrAndDebug";

/// The files whose error values end up in log lines and replies.
const WITH_ERRORS: [&str; 5] =
    ["errors.go", "store.go", "filestore.go", "raft.go", "jetstream_cluster.go"];

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Printed {
    pub(super) file: String,
    pub(super) line: usize,
    /// `log`, `error`, `refusal`, `close` or `api`.
    pub(super) kind: &'static str,
    pub(super) format: String,
    pub(super) code: Option<u16>,
}

pub(super) fn all(checkout: &Path) -> Result<Vec<Printed>, Box<dyn Error>> {
    let server = checkout.join("server");
    let codes = fs::read(server.join("errors.json")).map_err(|error| {
        format!("{} is no checkout of nats-server: server/errors.json: {error}", checkout.display())
    })?;
    let mut files = BTreeMap::new();
    for folder in [server.join("certidp"), server] {
        for entry in fs::read_dir(folder).into_iter().flatten() {
            let path = entry?.path();
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            if path.extension().is_some_and(|it| it == "go") && !name.contains("_test.") {
                files.insert(name, fs::read_to_string(path)?);
            }
        }
    }
    let mut all = in_go(&files)?;
    for error in serde_json::from_slice::<Vec<serde_json::Value>>(&codes)? {
        let format = error["description"].as_str().unwrap_or_default().to_owned();
        let code = error["error_code"].as_u64().and_then(|code| code.try_into().ok());
        all.push(Printed { file: "errors.json".to_owned(), line: 1, kind: "api", format, code });
    }
    Ok(all)
}

pub(super) fn in_go(files: &BTreeMap<String, String>) -> Result<Vec<Printed>, regex::Error> {
    let value = Regex::new(&format!(
        r"(\w+)\s*:?=\s*(errors\.New\(|fmt\.Errorf\(|fmt\.Sprintf\()?({STRING})"
    ))?;
    let call = Regex::new(&format!(
        r"(\w*)\.(?:{WRITERS})\(\s*(?:fmt\.Sprintf\()?(?:({STRING})|(?:certidp\.)?(\w+))"
    ))?;
    let refusal = Regex::new(&format!(r"(?:errors\.New|fmt\.Errorf)\(({STRING})"))?;
    let reason = Regex::new(&format!(r"return ({STRING})"))?;
    let definitions = files.values().flat_map(|text| value.captures_iter(text));
    let constants: BTreeMap<String, String> = definitions
        .filter(|it| it[1].len() > 8)
        .map(|it| (it[1].to_owned(), it[3].to_owned()))
        .collect();
    let mut all = Vec::new();
    for (file, text) in files {
        let start = |found: &Captures<'_>| found.get(0).map_or(0, |it| it.start());
        let function = |found: &Captures<'_>| {
            text[..start(found)].rsplit("\nfunc ").next().unwrap_or_default()
        };
        let mut add = |kind, found: &Captures<'_>, literal: &str| {
            let line = text[..start(found)].lines().count();
            all.push(Printed {
                file: file.clone(),
                line,
                kind,
                format: unquoted(literal),
                code: None,
            });
        };
        for found in call.captures_iter(text).filter(|it| &it[1] != "fmt") {
            let named = found.get(3).and_then(|name| {
                let local = value
                    .captures_iter(function(&found))
                    .filter(|it| &it[1] == name.as_str())
                    .last();
                local.map(|it| it[3].to_owned()).or_else(|| constants.get(name.as_str()).cloned())
            });
            if let Some(literal) = found.get(2).map(|it| it.as_str()).or(named.as_deref()) {
                add("log", &found, literal);
            }
        }
        for found in value.captures_iter(text) {
            let is_error = found[1].len() > 6 && found[1].to_lowercase().starts_with("err");
            if is_error && found.get(2).is_some() && WITH_ERRORS.contains(&file.as_str()) {
                add("error", &found, &found[3]);
            }
        }
        for found in refusal.captures_iter(text).filter(|it| function(it).starts_with("validate")) {
            add("refusal", &found, &found[1]);
        }
        for found in
            reason.captures_iter(text).filter(|it| function(it).starts_with("(reason ClosedState)"))
        {
            add("close", &found, &found[1]);
        }
    }
    Ok(all)
}

/// The text of joined Go strings, up to the first line break.
fn unquoted(literal: &str) -> String {
    let (mut text, mut quote, mut characters) = (String::new(), None, literal.chars());
    while let Some(next) = characters.next() {
        match (quote, next) {
            (None, '"' | '`') => quote = Some(next),
            (None, _) => {}
            (Some(open), _) if open == next => quote = None,
            (Some('"'), '\\') => match characters.next() {
                Some('n' | 'r') | None => break,
                Some('t') => text.push('\t'),
                Some(other) => text.push(other),
            },
            _ => text.push(next),
        }
    }
    text.trim().to_owned()
}
