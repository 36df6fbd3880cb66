//! How a known defect shows in a log. `signatures.toml` explains the fields.

use serde::Deserialize;

use super::Release;

/// The symptom of a defect, and the releases that have it.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Signature {
    pub trigger: String,
    pub crash: Option<String>,
    #[serde(default)]
    pub deadlock: bool,
    #[serde(default)]
    pub frames: Vec<String>,
    #[serde(default)]
    pub message: Vec<String>,
    #[serde(default)]
    pub ambiguous: bool,
    #[serde(default)]
    pub from: Release,
    pub fixed: Vec<Release>,
    pub commit: String,
}

impl Signature {
    pub(super) fn validate(&self) -> Result<(), String> {
        let has_message = !self.message.is_empty();
        let symptoms = [self.crash.is_some(), self.deadlock, has_message];
        let mut words = self.message.iter().chain(&self.frames).chain(&self.crash);
        let needed = if symptoms.iter().filter(|it| **it).count() != 1 {
            "exactly one of `crash`, `deadlock` and `message`"
        } else if self.frames.is_empty() != has_message {
            "either `frames` or `message`"
        } else if words.any(String::is_empty) {
            "words that are not empty"
        } else if self.fixed.is_empty() {
            "a release in `fixed`"
        } else {
            return Ok(());
        };
        Err(format!("the signature of commit {} needs {needed}", self.commit))
    }

    /// The next release with the fix, if this one has the defect.
    pub fn fix_for(&self, release: Release) -> Option<Release> {
        if release < self.from || !release.lacks(&self.fixed) {
            return None;
        }
        self.fixed.iter().copied().filter(|fix| *fix > release).min()
    }

    /// Whether its first frame is the innermost function, and the others are among the callers in this order.
    pub fn matches_frames<T: AsRef<str>>(&self, functions: &[T]) -> bool {
        let mut functions = functions.iter().map(T::as_ref);
        let Some((top, callers)) = self.frames.split_first() else { return false };
        functions.next() == Some(top.as_str())
            && callers.iter().all(|it| functions.any(|name| name == it))
    }

    /// Whether a message begins with its first words, and has the others in this order.
    pub fn matches_message(&self, text: &str) -> bool {
        let Some((start, others)) = self.message.split_first() else { return false };
        let Some(rest) = text.strip_prefix(start) else { return false };
        others.iter().try_fold(rest, |rest, words| Some(rest.split_once(words)?.1)).is_some()
    }
}
