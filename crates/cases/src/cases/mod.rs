//! Cases as files: a recording, a few named edits, logs and Kubernetes objects, and the expected verdicts.
//!
//! A case is `<CODE>/<kind>_<what>.toml`, and its kind is `fires`, `quiet` or `unknown`. Cases are found by
//! their file names; there is no list. A case shows a reader of the check one situation.

mod endpoints;
mod events;
mod evidence;
mod expected;
mod find;
pub mod rows;
mod servers;
mod services;
mod users;

use std::any::Any;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;

use jiff::SignedDuration;
use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::inventory::Inventory;
use nats_hindsight_analyzer::registry;
use nats_hindsight_analyzer::releases::Release;
use nats_hindsight_analyzer::settings::Settings;
use nats_hindsight_model::intake::{Intake, Source};
use nats_hindsight_settings::file::TomlFile;
use serde::Deserialize;
use serde_json::Value;

use self::evidence::Evidence;
use self::expected::Expected;
pub use self::expected::Wrong;
#[doc(hidden)]
pub use self::find::find_noting;
pub use self::find::{find, find_with};
use crate::recording::{Epoch, Recording, fixtures};
use crate::verdicts::{Judged, judge_move, settings};

/// The kinds every check should have cases of.
pub const KINDS: [&str; 3] = ["fires", "quiet", "unknown"];

/// One file.
#[derive(Debug)]
pub struct Case {
    /// Code of the check.
    pub code: String,
    /// `fires`, `quiet` or `unknown`.
    pub kind: &'static str,
    /// Path of its file.
    pub path: PathBuf,
    file: TomlFile,
    /// The check of that code among the rules with which the case was found.
    check: Option<&'static Check>,
}

/// The contents of a file.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Script {
    /// The situation, in one sentence.
    about: String,
    /// A recording: its path from the case, or its name in [`fixtures`].
    fixture: Option<String>,
    /// Server logs, configuration files and Kubernetes objects.
    #[serde(default)]
    evidence: Vec<Evidence>,
    /// The values of `--log-zone`.
    #[serde(default)]
    log_zones: Vec<String>,
    /// The value of `--target-release`, with its patch number.
    target_release: Option<Release>,
    /// Use only this epoch of it.
    epoch: Option<usize>,
    /// Make this number of epochs from the first one.
    repeat: Option<usize>,
    /// The time between them.
    step: Option<String>,
    /// Thresholds that differ from the default, as `CODE.key`.
    #[serde(default)]
    thresholds: BTreeMap<String, String>,
    /// What should be there, as in a configuration.
    #[serde(default)]
    inventory: Inventory,
    #[serde(default, rename = "edit")]
    edits: Vec<Edit>,
    #[serde(rename = "expect")]
    expected: Vec<Expected>,
}

/// One edit of some epochs.
#[derive(Debug, Deserialize)]
pub struct Edit {
    /// Name of the edit.
    #[serde(rename = "do")]
    name: String,
    /// Epochs it is applied to; all if absent.
    epochs: Option<Vec<usize>>,
    /// Parameters of the edit.
    #[serde(flatten)]
    with: BTreeMap<String, toml::Value>,
}

/// What the check said, and how that differs from what the case expects.
#[derive(Debug)]
pub struct Ran {
    /// The differences; none if the case passes.
    pub wrong: Vec<Wrong>,
    /// What the check said.
    pub judged: Judged,
}

impl Case {
    /// Runs the case with its check alone.
    ///
    /// # Errors
    /// If the file is not a case, its recording cannot be read, or an edit finds nothing to change.
    pub fn run(&self) -> Result<Ran, String> {
        // A program may declare the check for the process after it has found the case.
        let check = self.check.or_else(|| registry::find(&self.code).ok());
        let check = check.ok_or_else(|| format!("there is no check {}", self.code))?;
        self.run_with(check)
    }

    /// Runs the case with another implementation of its check.
    ///
    /// # Errors
    /// As for [`Self::run`].
    #[doc(hidden)]
    pub fn run_with(&self, check: &'static Check) -> Result<Ran, String> {
        let script = self.script()?;
        catch_unwind(AssertUnwindSafe(|| self.judge(check, &script))).map_err(|why| text_of(&*why))
    }

    fn judge(&self, check: &'static Check, script: &Script) -> Ran {
        let mut wrong = Vec::new();
        if script.about.starts_with("TODO") {
            wrong.push(Wrong::new(script.about.clone()));
        } else if !script.about.ends_with('.') {
            wrong.push(Wrong::new("`about` is not a sentence".to_owned()));
        }
        let intake = script.open();
        let configured = evidence::configured(&intake);
        let judged = judge_move(&intake, script.options(check), script.target_release);
        let (mut said, mut wanted) = (Vec::new(), Vec::new());
        for expected in &script.expected {
            let subject = script.subject(&expected.subject);
            let verdicts = if script.evidence.is_empty() && script.target_release.is_none() {
                judged.verdicts(&self.code, &subject)
            } else {
                vec![evidence::verdict(&judged, &self.code, &subject, &configured)]
            };
            wrong.extend(expected.mismatches(
                &self.code,
                &subject,
                &verdicts,
                &judged,
                &configured,
            ));
            said.extend(verdicts);
            wanted.extend(expected.verdicts());
        }
        let is_told = expected::fits(self.kind, &said);
        if !is_told {
            // To accept that would make it a case of another kind.
            wrong.iter_mut().for_each(Wrong::refuse);
        }
        if !is_told && !expected::fits(self.kind, &wanted) {
            let text = format!("the expected verdicts do not fit the kind {}", self.kind);
            wrong.push(Wrong::new(text));
        }
        if self.file.is_guessed() && wrong.iter().any(Wrong::can_be_accepted) {
            let text = "to accept this, save the case as UTF-8: a comment is in another encoding";
            wrong.push(Wrong::new(text.to_owned()));
        }
        Ran { wrong, judged }
    }

    fn script(&self) -> Result<Script, String> {
        let mut script: Script =
            self.file.parse().map_err(|error| format!("{error}\n{}", error.excerpt()))?;
        script.validate()?;
        let of_evidence = script.evidence.iter_mut().filter_map(|it| it.fixture.as_mut());
        for name in script.fixture.iter_mut().chain(of_evidence) {
            let beside = self.path.with_file_name(&*name);
            if let Some(beside) = std::path::absolute(beside).ok().filter(|path| path.exists()) {
                *name = beside.to_string_lossy().into_owned();
            } else if !fixtures().join(&*name).exists() {
                return Err(format!(
                    "there is no recording {name}, neither beside the case nor in {}",
                    fixtures().display()
                ));
            }
        }
        Ok(script)
    }

    /// The text of the case if what the check said were right.
    pub fn accepted(&self, wrong: &[Wrong]) -> String {
        let mut fixes: Vec<_> = wrong.iter().filter_map(|wrong| wrong.fix.as_ref()).collect();
        fixes.sort_by_key(|(place, _)| place.start);
        let mut text = self.file.text().to_owned();
        for (place, value) in fixes.into_iter().rev() {
            text.replace_range(place.clone(), value);
        }
        self.file.as_saved(&text)
    }

    /// The edited recording. It has no epochs if the case has only logs or Kubernetes objects.
    ///
    /// # Panics
    /// If the file is not a case, or an edit cannot be applied.
    pub fn recording(&self) -> Recording {
        self.script().unwrap_or_else(|error| panic!("{error}")).recording()
    }

    /// The files with its logs and Kubernetes objects.
    #[doc(hidden)]
    pub fn evidence(&self) -> Vec<Source> {
        self.script().map(|script| evidence::sources(&script.evidence)).unwrap_or_default()
    }

    /// The options with which the case runs. `None` if the file is not a case of a known check.
    #[doc(hidden)]
    pub fn options(&self) -> Option<Options> {
        Some(self.script().ok()?.options(self.check?))
    }

    /// Recording and epoch that the case edits, if it is a single epoch.
    pub fn edits_epoch(&self) -> Option<(String, usize)> {
        let script: Script = self.file.parse().ok()?;
        Some((script.fixture?, script.epoch?))
    }
}

/// What a panic said.
fn text_of(why: &(dyn Any + Send)) -> String {
    let text = why.downcast_ref::<String>().map(String::as_str);
    let text = text.or_else(|| why.downcast_ref::<&str>().copied());
    text.unwrap_or("the case cannot be run").to_owned()
}

impl Script {
    fn validate(&self) -> Result<(), &'static str> {
        let changes_epochs =
            self.epoch.is_some() || self.repeat.is_some() || !self.edits.is_empty();
        if self.fixture.is_none() && self.evidence.is_empty() {
            Err("missing field `fixture`; a case needs a recording, `evidence`, or both")
        } else if self.fixture.is_none() && changes_epochs {
            Err("`epoch`, `repeat` and `edit` apply to a recording; name one with `fixture`")
        } else if !self.evidence.is_empty() && self.expected.iter().any(Expected::names_epochs) {
            Err(
                "a case with `evidence` has one verdict per subject, so it cannot expect `epochs` or `hidden_by`",
            )
        } else {
            Ok(())
        }
    }

    fn open(&self) -> Intake {
        if self.evidence.is_empty() {
            return self.recording().open();
        }
        evidence::open(&self.evidence, &self.log_zones, &self.recording())
    }

    fn options(&self, check: &'static Check) -> Options {
        let thresholds: Vec<(&str, i64)> =
            self.thresholds.iter().map(|(name, text)| (name.as_str(), millis(text))).collect();
        let settings = Settings { inventory: self.inventory.clone(), ..settings(&thresholds) };
        Options { checks: vec![check], settings, ..Options::default() }
    }

    fn recording(&self) -> Recording {
        let Some(fixture) = &self.fixture else { return Recording::default() };
        let mut recording = match self.epoch {
            Some(index) => Recording::epoch(fixture, index),
            None => Recording::fixture(fixture),
        };
        if let Some(count) = self.repeat {
            let step = self.step.as_deref().map_or(3_600_000, millis);
            recording = recording.repeat(count, SignedDuration::from_millis(step));
        }
        for edit in &self.edits {
            let all = (0..recording.epochs.len()).collect();
            for index in edit.epochs.as_ref().unwrap_or(&all) {
                let Some(epoch) = recording.epochs.get_mut(*index) else {
                    panic!("edit {} names epoch {index}, which is not there", edit.name)
                };
                edit.apply(epoch);
            }
        }
        recording
    }

    /// A subject as verdicts name it. Users and accounts go by long keys, so cases name them instead.
    fn subject(&self, written: &str) -> String {
        let Some(fixture) = &self.fixture else { return written.to_owned() };
        let recording = || Recording::fixture(fixture);
        match written.split_once(' ') {
            Some(("user", name)) => recording().user(name),
            Some(("account", name)) => recording().account(name),
            _ => written.to_owned(),
        }
    }
}

impl Edit {
    /// Applies the edit: tries one family after the other.
    ///
    /// # Panics
    /// If there is no such edit, or it finds nothing to change.
    pub fn apply(&self, epoch: &mut Epoch) {
        let known = endpoints::apply(epoch, self)
            || events::apply(epoch, self)
            || rows::apply(epoch, self)
            || servers::apply(epoch, self)
            || services::apply(epoch, self)
            || users::apply(epoch, self);
        assert!(known, "there is no edit named {}", self.name);
    }

    /// A text parameter.
    pub(crate) fn text(&self, key: &str) -> &str {
        match self.with.get(key).and_then(toml::Value::as_str) {
            Some(text) => text,
            None => panic!("edit {} needs `{key}`", self.name),
        }
    }

    /// A text parameter that may be absent.
    pub(crate) fn optional_text(&self, key: &str) -> Option<&str> {
        self.with.get(key).and_then(toml::Value::as_str)
    }

    /// A parameter of any type that may be absent.
    pub(crate) fn optional_value(&self, key: &str) -> Option<Value> {
        self.with.get(key).and_then(|value| serde_json::to_value(value).ok())
    }

    /// A number parameter, or 0.
    pub(crate) fn number(&self, key: &str) -> u64 {
        let value = self.with.get(key).and_then(toml::Value::as_integer);
        value.and_then(|number| u64::try_from(number).ok()).unwrap_or_default()
    }

    /// A parameter of any type.
    pub(crate) fn value(&self, key: &str) -> Value {
        let value = self.with.get(key).and_then(|value| serde_json::to_value(value).ok());
        value.unwrap_or_else(|| panic!("edit {} needs `{key}`", self.name))
    }

    /// A duration parameter.
    pub(crate) fn duration(&self, key: &str) -> SignedDuration {
        SignedDuration::from_millis(millis(self.text(key)))
    }
}

/// Milliseconds of `90d`, `12h`, `5m`, `3s`, `500ms`; a plain number is itself.
fn millis(text: &str) -> i64 {
    let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    let unit = match &text[digits.len()..] {
        "d" => 86_400_000,
        "h" => 3_600_000,
        "m" => 60_000,
        "s" => 1000,
        "ms" | "" => 1,
        other => panic!("{text}: {other:?} is not a unit"),
    };
    digits.parse::<i64>().unwrap_or_else(|error| panic!("{text}: {error}")) * unit
}
