//! Finds the version of a server whose log has no banner.

use std::collections::BTreeSet;

use smol_str::SmolStr;

use crate::logs::fold::Fragment;
use crate::logs::scene::Scene;

/// Most lines of the text around a log that are searched.
const MAX_LINES: usize = 2000;

/// How `nats-server --version` begins its line.
const VERSION_LINE: &str = "nats-server: v";

/// Words that give the next number to the server. A title with "version" does the same for the line below it.
const SERVER_WORDS: [&str; 4] = ["server", "servers", "nats-server", "nats"];

/// Words after which a number is not the running version. Several client libraries also have versions 2.x.
const OTHER_WORDS: [&str; 19] = [
    "client", "library", "sdk", "cli", "chart", "helm", "java", "jnats", "python", "npm", ".net",
    "fixed", "from", "before", "since", "works", "worked", "will", "should",
];

/// A version that no banner of the process states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InferredVersion {
    pub source: VersionSource,
    pub version: SmolStr,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VersionSource {
    /// A path in Go's module cache, which the stacks of an embedded server have.
    ModulePath,
    /// The text around the log.
    Text,
    /// The banners of the other logs, which all agree.
    OtherLogs,
}

/// The versions of the server that the text around a log mentions.
#[derive(Default)]
pub(in crate::logs) struct MentionedVersions {
    lines: usize,
    is_below_title: bool,
    version: Option<SmolStr>,
    is_ambiguous: bool,
}

impl MentionedVersions {
    pub(in crate::logs) fn add(&mut self, text: &str) {
        if self.lines == MAX_LINES || !text.contains(char::is_alphanumeric) {
            return;
        }
        self.lines += 1;
        let text = text.to_ascii_lowercase();
        let (mut is_of_server, mut has_number) = (self.is_below_title, false);
        for word in text.split(|c: char| !c.is_ascii_alphanumeric() && !".-".contains(c)) {
            let word = word.trim_end_matches('.');
            let number = word.trim_start_matches('v').split('-').next().unwrap_or_default();
            if is_release(number) {
                has_number = true;
                if is_of_server {
                    self.is_ambiguous |=
                        self.version.get_or_insert_with(|| number.into()) != number;
                }
            } else if SERVER_WORDS.contains(&word) {
                is_of_server = true;
            } else if OTHER_WORDS.contains(&word) || word.starts_with("nats") {
                is_of_server = false;
            }
        }
        self.is_below_title = !has_number
            && text.contains("version")
            && (text.contains("server") || !text.contains("client"));
    }

    /// Gives the version to the fragments and returns it, if the text has only one and the file has no banner.
    pub(in crate::logs) fn finish(self, fragments: &mut [Fragment]) -> Option<SmolStr> {
        if self.is_ambiguous || fragments.iter().any(|it| it.banner.version.is_some()) {
            return None;
        }
        let inferred = InferredVersion { source: VersionSource::Text, version: self.version? };
        for fragment in fragments {
            fragment.inferred_version.get_or_insert_with(|| inferred.clone());
        }
        Some(inferred.version)
    }
}

/// Stacks often come in a file of their own, beside the logs that have the version.
pub(in crate::logs) fn share_version(scenes: &mut [Scene]) {
    let runs = scenes.iter().flat_map(|it| &it.servers).flat_map(|it| &it.runs);
    let mut versions: BTreeSet<SmolStr> = runs.filter_map(|it| it.banner.version.clone()).collect();
    let (Some(version), None) = (versions.pop_first(), versions.pop_first()) else { return };
    let inferred = InferredVersion { source: VersionSource::OtherLogs, version };
    for run in scenes.iter_mut().flat_map(|it| &mut it.servers).flat_map(|it| &mut it.runs) {
        run.inferred_version.get_or_insert_with(|| inferred.clone());
    }
}

pub(super) fn is_release(text: &str) -> bool {
    let is_number =
        |it: &str| (1..=2).contains(&it.len()) && it.bytes().all(|it| it.is_ascii_digit());
    let numbers = text.strip_prefix("2.").and_then(|rest| rest.split_once('.'));
    numbers.is_some_and(|(minor, patch)| is_number(minor) && is_number(patch))
}

/// The line that stands in a copy for the text that mentioned a version.
pub(crate) fn version_line(version: &str) -> String {
    format!("{VERSION_LINE}{version}")
}

pub(super) fn is_version_line(text: &str) -> bool {
    text.strip_prefix(VERSION_LINE).is_some_and(is_release)
}
