//! Cuts an input that has logs, quoted errors, server configuration or Kubernetes objects.
//!
//! The epochs are chosen first, beside all other evidence. Then ever smaller drafts are written and analysed, so
//! nothing here has to know which lines or objects a check reads.

use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::ops::ControlFlow::Continue;
use std::path::{Path, PathBuf};

use nats_hindsight_analyzer::engine::{self, Options};
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::report::{Finding, Report};
use nats_hindsight_analyzer::survey;
use nats_hindsight_analyzer::words::first_of;
use nats_hindsight_files::{NewFile, NewFolder};
use nats_hindsight_model::intake::{self, EpochIndex, ErrorFile, Intake, Source};
use nats_hindsight_model::logs::SystemLogs;
use nats_hindsight_redact::excerpt::{CopiedLog, LogCopies};
use nats_hindsight_settings::range::Range;
use nats_hindsight_verdict::configured::CONFIG;

use super::contents::{Contents, LogExcerpt};
use super::expected::{Expected, causes};
use super::period::Period;
use super::{CutArgs, cannot_cut, findings, judge, minimise};
use crate::error::{CliError, print_message};
use crate::progress::Progress;
use crate::{finding_id, results, sources};

/// Most findings that a message names.
const NAMED: usize = 3;

/// The input while it is cut.
struct Cutter<'a> {
    args: &'a CutArgs,
    options: Options,
    intake: Intake,
    all_epochs: usize,
    range: Range,
    copies: LogCopies,
    logs: Vec<SystemLogs>,
}

/// A cut in a temporary file, and what `analyze` reports for that file.
struct Draft {
    /// Dropping it removes the file.
    _folder: NewFolder,
    path: PathBuf,
    report: Report,
}

pub(super) fn cut(args: &CutArgs, sources: &[Source], rules: &Rules) -> Result<(), CliError> {
    let mut out = NewFile::create(&args.out).map_err(results::failed(&args.out))?;
    let mut cutter = Cutter::open(args, sources, rules)?;
    let original = judge(&cutter.intake, &cutter.options)?;
    let mut wanted = cutter.select(&original, rules)?;
    cutter.choose_epochs(&mut wanted)?;
    cutter.give_up_digests(&mut wanted)?;
    let contents = cutter.choose_contents(&wanted)?;
    let draft = cutter.verified_draft(&contents, &wanted)?;
    File::open(&draft.path)
        .and_then(|mut file| io::copy(&mut file, &mut out))
        .and_then(|_| out.commit())
        .map_err(results::failed(&args.out))?;
    cutter.print_summary(&contents);
    Ok(())
}

fn temporary(source: io::Error) -> CliError {
    CliError::Write {
        what: format!("a temporary file in {}", std::env::temp_dir().display()),
        source,
    }
}

fn named(findings: &[&Finding]) -> String {
    let name = |it: &&Finding| format!("{} on {}", it.code, it.subject.short_name());
    first_of(&findings.iter().map(name).collect::<Vec<_>>(), NAMED)
}

fn refusal(lost: &[&Finding], reason: &str) -> CliError {
    CliError::Usage(format!(
        "nothing was written, because the cut would not show {} with the same severity and cause: {reason}",
        named(lost)
    ))
}

impl<'a> Cutter<'a> {
    fn open(args: &'a CutArgs, sources: &[Source], rules: &Rules) -> Result<Self, CliError> {
        let copies = LogCopies::new().map_err(temporary)?;
        let (limits, progress) = (sources::limits(&args.sources)?, Progress::bytes("copying"));
        let show = |done, total| progress.show(done, total);
        let mut intake = intake::open_copying(sources, &limits, Some(copies.copier()), &show)?;
        intake.set_log_zones(args.sources.log_zones());
        let all_epochs = intake.epochs.len();
        let range = args.selection.keep_system(&mut intake)?;
        let logs = engine::logs(&intake, None)?;
        let options = Options { checks: rules.checks().to_vec(), ..Options::default() };
        Ok(Self { args, options, intake, all_epochs, range, copies, logs })
    }

    /// The selected findings as the whole report has them, since their causes may lie outside the range.
    fn select<'r>(&self, whole: &'r Report, rules: &Rules) -> Result<Expected<'r>, CliError> {
        let Range { from, to } = self.range;
        let mut report = if self.args.selection.has_range() {
            judge(&self.intake, &Options { from, to, ..self.options.clone() })?
        } else {
            whole.clone()
        };
        report.systems.retain(|system| self.args.selection.includes(&system.system));
        let ids: BTreeSet<&str> = match &self.args.finding {
            Some(id) => finding_id::in_report(id, &report, rules)?.into_iter().collect(),
            None => findings(&report).map(|finding| &*finding.id).collect(),
        };
        Ok(Expected {
            report: whole,
            findings: findings(whole).filter(|it| ids.contains(&*it.id)).collect(),
        })
    }

    /// Drops epochs. A range decides on them alone, so it gives up the findings that need others.
    fn choose_epochs(&mut self, wanted: &mut Expected<'_>) -> Result<(), CliError> {
        self.intake.epochs.retain(|epoch| self.range.contains(epoch.start()));
        let had_archives = self.intake.epochs.iter().any(EpochIndex::is_archive);
        if had_archives && self.args.finding.is_none() {
            return Err(cannot_cut(&self.intake.epochs));
        }
        self.intake.epochs.retain(|epoch| !epoch.is_archive());
        let report = judge(&self.intake, &self.options)?;
        let comparison = wanted.compare(&report);
        let lost = &comparison.lost;
        if self.args.finding.is_none() {
            if !lost.is_empty() {
                let text = format!(
                    "without the epochs outside the range, the cut lacks or changes {}; --finding keeps what a finding needs",
                    named(lost)
                );
                print_message("warning", &text);
            }
            wanted.findings.retain(|finding| lost.iter().all(|it| it.id != finding.id));
            return Ok(());
        }
        if !lost.is_empty() {
            let reason = if had_archives {
                "it needs saved replies or an archive of `nats audit gather`, or metrics, which cannot be cut; `hindsight redact` copies them"
            } else {
                "it needs epochs outside the range of --from and --to"
            };
            return Err(refusal(lost, reason));
        }
        minimise(
            &mut self.intake,
            |it| &mut it.epochs,
            |intake| {
                Ok(!intake.epochs.is_empty()
                    && comparison.kept.is_met_by(&judge(intake, &self.options)?))
            },
        )
    }

    fn everything(&self, report: &Report) -> Result<Contents, CliError> {
        Ok(Contents {
            logs: self.excerpts(Period::ALL)?,
            workloads: joined_workloads(report),
            errors: self.error_files(),
            configurations: self.intake.configurations().to_vec(),
        })
    }

    /// A cut has no digests of configuration files, because passwords could be guessed against them.
    fn give_up_digests(&self, wanted: &mut Expected<'_>) -> Result<(), CliError> {
        if self.intake.configurations().iter().all(|it| it.digest.is_none()) {
            return Ok(());
        }
        let draft = self.draft(&self.everything(wanted.report)?)?;
        let mut lost = wanted.compare(&draft.report).lost;
        lost.retain(|it| it.evidence.iter().any(|fact| fact.endpoint == CONFIG));
        if lost.is_empty() {
            return Ok(());
        }
        if self.args.finding.is_some() {
            return Err(refusal(
                &lost,
                "it needs the digest of a configuration file, which a cut leaves out; try `hindsight redact`",
            ));
        }
        let text = format!(
            "without the digests of configuration files, the cut lacks or changes {}",
            named(&lost)
        );
        print_message("warning", &text);
        wanted.findings.retain(|finding| lost.iter().all(|it| it.id != finding.id));
        Ok(())
    }

    fn choose_contents(&self, wanted: &Expected<'_>) -> Result<Contents, CliError> {
        let mut contents = self.everything(wanted.report)?;
        let fullest = self.verified_draft(&contents, wanted)?.report;
        let mut expected = wanted.compare(&fullest).kept;
        let explaining = expected.findings.iter().flat_map(|finding| causes(finding, &fullest));
        let ids: BTreeSet<&String> =
            explaining.chain(expected.findings.iter().copied()).map(|it| &it.id).collect();
        expected.findings =
            findings(&fullest).filter(|finding| ids.contains(&finding.id)).collect();
        let suffices = |contents: &Contents| {
            let is_empty = contents.is_empty() && self.intake.epochs.is_empty();
            Ok::<_, CliError>(!is_empty && expected.is_met_by(&self.draft(contents)?.report))
        };
        let without_logs = Contents { logs: Vec::new(), ..contents.clone() };
        if contents.logs.is_empty() || suffices(&without_logs)? {
            contents = without_logs;
        } else {
            let period = match self.args.finding {
                Some(_) => Period::of_findings(&wanted.findings),
                None => Period::of_range(self.range),
            };
            for period in period.widening() {
                let shorter = Contents { logs: self.excerpts(period)?, ..contents.clone() };
                if suffices(&shorter)? {
                    contents = shorter;
                    break;
                }
            }
        }
        if !contents.workloads.is_empty()
            && suffices(&Contents { workloads: Vec::new(), ..contents.clone() })?
        {
            contents.workloads.clear();
        }
        if !contents.errors.is_empty()
            && suffices(&Contents { errors: Vec::new(), ..contents.clone() })?
        {
            contents.errors.clear();
        }
        if !contents.configurations.is_empty()
            && suffices(&Contents { configurations: Vec::new(), ..contents.clone() })?
        {
            contents.configurations.clear();
        }
        if self.args.finding.is_some() {
            minimise(&mut contents, |it| &mut it.logs, suffices)?;
            minimise(&mut contents, |it| &mut it.workloads, suffices)?;
            minimise(&mut contents, |it| &mut it.errors, suffices)?;
            minimise(&mut contents, |it| &mut it.configurations, suffices)?;
        }
        Ok(contents)
    }

    fn error_files(&self) -> Vec<ErrorFile> {
        let texts = self.intake.quoted_errors().into_iter();
        texts
            .map(|text| ErrorFile {
                quotes: text.errors.iter().map(|it| it.quote.clone()).collect(),
            })
            .collect()
    }

    fn excerpts(&self, period: Period) -> Result<Vec<LogExcerpt>, CliError> {
        let mut excerpts = Vec::new();
        for log in CopiedLog::all(&self.intake) {
            let periods = period.in_file(&log.input, &self.logs);
            let lines = self.copies.lines_within(&log, &periods).map_err(temporary)?;
            if !lines.is_empty() {
                excerpts.push(LogExcerpt { log, lines });
            }
        }
        Ok(excerpts)
    }

    fn draft(&self, contents: &Contents) -> Result<Draft, CliError> {
        let mut folder = NewFolder::create(&std::env::temp_dir()).map_err(temporary)?;
        let file = folder.file(Path::new("cut")).map_err(temporary)?;
        contents.write(&self.intake, &self.copies, file).map_err(temporary)?;
        let (path, limits) = (folder.files()[0].clone(), sources::limits(&self.args.sources)?);
        let mut intake =
            intake::open(&[Source::Path(path.clone())], &limits, &|_, _| Continue(()))?;
        if intake.epochs.len() < self.intake.epochs.len() {
            let text = "nothing was written, because the cut would exceed the limits for reading an archive; select a shorter range, or pass only the recording";
            return Err(CliError::Usage(text.to_owned()));
        }
        intake.set_log_zones(self.args.sources.log_zones());
        Ok(Draft { report: judge(&intake, &self.options)?, path, _folder: folder })
    }

    fn verified_draft(
        &self,
        contents: &Contents,
        wanted: &Expected<'_>,
    ) -> Result<Draft, CliError> {
        if contents.is_empty() && self.intake.epochs.is_empty() {
            return Err(CliError::Usage(
                "there is nothing to cut: no epoch, log line or pod of a server is selected"
                    .to_owned(),
            ));
        }
        let draft = self.draft(contents)?;
        let lost = wanted.compare(&draft.report).lost;
        if !lost.is_empty() {
            let reason = "it depends on text that a cut leaves out because it may hold secrets; use the original files";
            return Err(refusal(&lost, reason));
        }
        Ok(draft)
    }

    fn print_summary(&self, contents: &Contents) {
        let (epochs, out) = (&self.intake.epochs, &self.args.out);
        if epochs.iter().any(survey::has_credential) {
            print_message("warning", survey::REPLACE_THE_KEY);
        }
        if !contents.logs.is_empty() && !self.args.sources.log_zones().is_empty() {
            print_message(
                "note",
                "log lines keep their local times; read the cut with the same --log-zone",
            );
        }
        let of_epochs = format!("{} of {} epochs", epochs.len(), self.all_epochs);
        if contents.is_empty() {
            print_message(
                "note",
                "configuration, logs and Kubernetes objects are left out, because no selected finding needs them",
            );
            return print_message("cut", &format!("{of_epochs} are in {}", out.display()));
        }
        let mut counts = contents.counts();
        if self.all_epochs > 0 {
            counts.insert(0, of_epochs);
        }
        print_message(
            "cut",
            &format!("{} is a ZIP archive with {}", out.display(), counts.join(" and ")),
        );
    }
}

/// The workloads of servers and services. A dump of Kubernetes also has others, which a cut must not pass on.
fn joined_workloads(report: &Report) -> Vec<String> {
    let mut names = BTreeSet::new();
    for platform in report.systems.iter().filter_map(|system| system.platform.as_ref()) {
        names.extend(platform.joins.iter().map(|join| join.workload.clone()));
        names.extend(platform.pods.iter().map(|pod| pod.workload.clone()));
    }
    names.into_iter().collect()
}
