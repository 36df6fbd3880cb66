//! What inputs hold besides epochs. It travels with the list of inputs.

use std::sync::Arc;

use nats_hindsight_bundle::quoted::QuotedError;

use super::input::Input;
use super::{EpochIndex, Intake};
use crate::conf::ServerConfig;
use crate::heap::HeapProfile;
use crate::logs::{LogFile, LogZone};
use crate::platform::Platform;

/// Evidence in one input that is no epoch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Attached {
    pub(super) log: Option<Arc<LogFile>>,
    errors: Vec<QuotedError>,
    /// The zones that the user gave. Each outermost input has all of them.
    zones: Arc<[LogZone]>,
    /// The Kubernetes objects of all inputs.
    pub(super) platform: Option<Arc<Platform>>,
    /// The configurations of all inputs.
    pub(super) configurations: Arc<[ServerConfig]>,
    /// The heap profiles of all inputs.
    pub(super) profiles: Arc<[HeapProfile]>,
}

impl Attached {
    pub(super) fn of(log: Option<Arc<LogFile>>, errors: Vec<QuotedError>) -> Self {
        Self { log, errors, ..Self::default() }
    }
}

/// The errors that one text quotes.
#[derive(Clone, Copy, Debug)]
pub struct TextErrors<'a> {
    /// The file.
    pub path: &'a str,
    /// In the order of their lines.
    pub errors: &'a [QuotedError],
}

fn add_errors<'a>(inputs: &'a [Input], texts: &mut Vec<TextErrors<'a>>) {
    for input in inputs {
        if !input.attached.errors.is_empty() {
            texts.push(TextErrors { path: &input.path, errors: &input.attached.errors });
        }
        add_errors(&input.entries, texts);
    }
}

fn add_logs<'a>(inputs: &'a [Input], logs: &mut Vec<(&'a str, &'a LogFile)>) {
    for input in inputs {
        logs.extend(input.attached.log.as_deref().map(|log| (input.path.as_str(), log)));
        add_logs(&input.entries, logs);
    }
}

fn retain_logs(inputs: &mut [Input], is_kept: &dyn Fn(&str) -> bool) {
    for input in inputs {
        input.attached.log.take_if(|_| !is_kept(&input.path));
        retain_logs(&mut input.entries, is_kept);
    }
}

impl Intake {
    /// The texts that quote errors, in the order of their paths.
    #[doc(hidden)]
    pub fn quoted_errors(&self) -> Vec<TextErrors<'_>> {
        let mut texts = Vec::new();
        add_errors(&self.inputs, &mut texts);
        texts.sort_by_key(|text| text.path);
        texts
    }

    /// Forgets the logs in all files but those whose path is kept.
    #[doc(hidden)]
    pub fn retain_logs(&mut self, is_kept: &dyn Fn(&str) -> bool) {
        retain_logs(&mut self.inputs, is_kept);
    }

    /// The Kubernetes objects of all inputs, if there are any.
    #[doc(hidden)]
    pub fn platform(&self) -> Option<&Platform> {
        // The list of inputs waits for their digests, and judging need not.
        let of_inputs = || self.inputs.first().map(|input| &input.attached.platform);
        self.epochs.first().map(|epoch| &epoch.platform).or_else(of_inputs)?.as_deref()
    }

    /// The configuration of each server that the inputs describe.
    #[doc(hidden)]
    pub fn configurations(&self) -> &[ServerConfig] {
        match self.epochs.first() {
            Some(epoch) => &epoch.configurations,
            None => self.inputs.first().map_or(&[], |input| &input.attached.configurations),
        }
    }

    /// The heap profiles of all inputs, the oldest first.
    #[doc(hidden)]
    pub fn profiles(&self) -> &[HeapProfile] {
        self.inputs.first().map_or(&[], |input| &input.attached.profiles)
    }

    /// Forgets all configurations but those at these positions.
    #[doc(hidden)]
    pub fn retain_configurations(&mut self, kept: &[usize]) {
        let kept: Arc<[ServerConfig]> =
            kept.iter().filter_map(|at| self.configurations().get(*at)).cloned().collect();
        for epoch in &mut self.epochs {
            epoch.configurations = Arc::clone(&kept);
        }
        for input in self.inputs.iter_mut() {
            input.attached.configurations = Arc::clone(&kept);
        }
    }

    /// Puts other epochs beside its logs, configurations and Kubernetes objects.
    #[doc(hidden)]
    pub fn replace_epochs(&mut self, epochs: Vec<EpochIndex>) {
        self.epochs = epochs;
        for epoch in &mut self.epochs {
            epoch.platform = self.inputs.first().and_then(|input| input.attached.platform.clone());
            epoch.configurations = self
                .inputs
                .first()
                .map(|input| Arc::clone(&input.attached.configurations))
                .unwrap_or_default();
        }
    }

    /// The path of each log, with the number of its copy.
    #[doc(hidden)]
    pub fn copied_logs(&self) -> Vec<(&str, usize)> {
        self.logs().into_iter().filter_map(|(path, log)| Some((path, log.copy?))).collect()
    }

    /// Whether an input is a log of nats-server.
    pub fn has_logs(&self) -> bool {
        !self.logs().is_empty()
    }

    /// Says in which zones logs were written. A later zone for the same logs replaces an earlier one.
    pub fn set_log_zones(&mut self, zones: &[LogZone]) {
        if !zones.is_empty() {
            let zones: Arc<[LogZone]> = zones.into();
            self.inputs.iter_mut().for_each(|input| input.attached.zones = Arc::clone(&zones));
        }
    }

    pub(crate) fn log_zones(&self) -> &[LogZone] {
        self.inputs.first().map_or(&[], |input| &input.attached.zones)
    }

    /// The logs with their paths, in the order of these.
    pub(crate) fn logs(&self) -> Vec<(&str, &LogFile)> {
        let mut logs = Vec::new();
        add_logs(&self.inputs, &mut logs);
        logs.sort_by_key(|(path, _)| *path);
        logs
    }
}
