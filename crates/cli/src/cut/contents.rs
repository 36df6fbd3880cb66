//! Writes epochs, log lines, quoted errors, server settings and Kubernetes objects as one file.

use std::fs::File;
use std::io::{self, BufWriter, Write as _};
use std::ops::RangeInclusive;

use nats_hindsight_model::conf::ServerConfig;
use nats_hindsight_model::intake::{ErrorFile, Intake, SettingsFile};
use nats_hindsight_redact::excerpt::{CopiedLog, LogCopies, write_objects};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

/// What a cut holds besides epochs.
#[derive(Clone, Default)]
pub(super) struct Contents {
    pub(super) logs: Vec<LogExcerpt>,
    /// Each as `namespace/name`.
    pub(super) workloads: Vec<String>,
    pub(super) errors: Vec<ErrorFile>,
    pub(super) configurations: Vec<ServerConfig>,
}

/// Some lines of a log.
#[derive(Clone)]
pub(super) struct LogExcerpt {
    pub(super) log: CopiedLog,
    pub(super) lines: Vec<RangeInclusive<u64>>,
}

impl Contents {
    pub(super) fn is_empty(&self) -> bool {
        self.logs.is_empty()
            && self.workloads.is_empty()
            && self.errors.is_empty()
            && self.configurations.is_empty()
    }

    /// Writes a ZIP archive with all epochs of the intake, or a plain recording if there is nothing else.
    pub(super) fn write(&self, intake: &Intake, copies: &LogCopies, file: File) -> io::Result<()> {
        let mut out = BufWriter::new(file);
        if self.is_empty() {
            intake.epochs.iter().try_for_each(|epoch| epoch.copy_to(&mut out))?;
            return out.flush();
        }
        let mut zip = ZipWriter::new(out);
        let options = SimpleFileOptions::default().unix_permissions(0o600);
        for (number, epoch) in intake.epochs.iter().enumerate() {
            let stored = options.compression_method(CompressionMethod::Stored);
            zip.start_file(format!("epochs/{number:06}.ndjson.zst"), stored)?;
            epoch.copy_to(&mut zip)?;
        }
        for LogExcerpt { log, lines } in &self.logs {
            zip.start_file_from_path(&log.path, options.large_file(true))?;
            let mut entry = BufWriter::new(&mut zip);
            copies.write(log, lines, &mut entry)?;
            entry.flush()?;
        }
        if !self.workloads.is_empty()
            && let Some(platform) = intake.platform()
        {
            let mut objects = Vec::new();
            write_objects(&platform.restricted_to(&self.workloads), &mut objects)?;
            zip.start_file("kubernetes.json", options)?;
            zip.write_all(&objects)?;
        }
        for (at, errors) in self.errors.iter().enumerate() {
            zip.start_file(ErrorFile::name(at), options)?;
            errors.write(&mut zip)?;
        }
        if !self.configurations.is_empty() {
            zip.start_file(SettingsFile::NAME, options)?;
            SettingsFile { servers: self.configurations.clone() }.write(&mut zip)?;
        }
        zip.finish()?.flush()
    }

    /// The counts for the closing message.
    pub(super) fn counts(&self) -> Vec<String> {
        let lines = self.logs.iter().flat_map(|log| &log.lines).map(|it| it.end() - it.start() + 1);
        let all = [
            (lines.sum(), "log line"),
            (self.workloads.len() as u64, "Kubernetes workload"),
            (self.configurations.len() as u64, "server configuration"),
            (self.errors.iter().map(|it| it.quotes.len() as u64).sum(), "quoted error"),
        ];
        let present = all.into_iter().filter(|(count, _)| *count > 0);
        present
            .map(|(count, what)| format!("{count} {what}{}", if count == 1 { "" } else { "s" }))
            .collect()
    }
}
