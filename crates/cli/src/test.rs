//! `hindsight test`: runs cases, which say what a check should find in a recording.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::panic;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Args;
use nats_hindsight_analyzer::plain;
use nats_hindsight_cases::cases::{self, Case, KINDS, Wrong};
use nats_hindsight_cases::recording;
use nats_hindsight_cases::workers::on_all_cores;
use nats_hindsight_files::Inputs;
use nats_hindsight_render::junit::xml;
use nats_hindsight_settings::{Loader, own};

use crate::error::{CliError, print_message};
use crate::output::{Format, print_plain};
use crate::{compare, interrupt, results};

const EXAMPLES: &str = "\
Examples:
  hindsight test cases                                   # cases/SERVER_002/fires_after_an_upgrade.toml, …
  hindsight test checks.d                                # your own checks, with their cases beside them
  hindsight test cases --accept                          # update the expected verdicts
  hindsight test --compare ./hindsight-before fixtures          # findings of another build
  hindsight test --compare reports fixtures --format markdown   # its reports: reports/healthy.json, …

A case names a recording, edits of it, and the verdicts that a check should give. Its name begins with
fires_, quiet_ or unknown_, and its folder has the code of the check.

Exit codes:
  0  all cases pass, or both builds report the same findings
  1  a case fails, or the builds differ
  2  invalid options
  3  there is no case, or a recording could not be judged by both builds";

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct TestArgs {
    /// Folders of cases. With --compare: recordings; a folder that has only folders in it holds one
    /// recording in each.
    #[arg(value_name = "DIR", required = true)]
    folders: Vec<PathBuf>,
    /// The folder of the recordings that cases name. [default: the next folder `fixtures` above the cases]
    #[arg(long, value_name = "DIR")]
    recordings: Option<PathBuf>,
    /// Show the differences and update the cases to match. Review them before you commit.
    #[arg(long)]
    accept: bool,
    /// Write the results as `JUnit` XML too.
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,
    /// Compare findings instead: another build of `hindsight`, or a folder with its JSON reports, each named
    /// like the recording.
    #[arg(long, value_name = "PROGRAM|DIR", conflicts_with_all = ["recordings", "accept", "junit"])]
    compare: Option<PathBuf>,
    /// Format of the differences between two builds.
    #[arg(long, value_enum, default_value_t, requires = "compare")]
    format: Format,
}

/// A case, and what is wrong with it.
type Ran<'a> = (&'a Case, Vec<Wrong>);

pub(crate) fn run(
    args: &TestArgs,
    mut loader: Loader,
    own_checks: Option<&Path>,
) -> Result<ExitCode, CliError> {
    if let Some(other) = &args.compare {
        return compare::run(other, own_checks, &args.folders, args.format);
    }
    let mut cases = Vec::new();
    for folder in &args.folders {
        load_checks_of_cases(folder, &mut loader)?;
        let note = &mut |text: &str| print_message("note", text);
        let found = cases::find_noting(folder, loader.rules(), note).map_err(|error| {
            CliError::Usage(format!("cannot read cases in {}: {error}", folder.display()))
        })?;
        cases.extend(found);
    }
    if cases.is_empty() {
        let text =
            "there is no case; a case is a file such as SERVER_002/fires_after_an_upgrade.toml";
        print_message("error", text);
        return Ok(ExitCode::from(3));
    }
    let above = || args.folders.iter().find_map(|folder| recording::above(folder));
    if let Some(folder) = args.recordings.clone().or_else(above) {
        recording::look_in(folder);
    }
    let mut inputs = Inputs::default();
    inputs.add(cases.iter().map(|case| &case.path));
    inputs.add(loader.files());
    results::protect(&inputs, args.junit.as_deref())?;
    interrupt::discard_output_on_signal()?;
    let ran = run_all(&cases);
    let mut failed = 0;
    for (case, wrong) in ran.iter().filter(|(_, wrong)| !wrong.is_empty()) {
        let is_accepted = args.accept && wrong.iter().all(Wrong::can_be_accepted);
        print_plain(&shown(case, wrong, is_accepted))?;
        if is_accepted {
            results::replace([(&*case.path, case.accepted(wrong))])?;
        } else {
            failed += 1;
        }
    }
    if let Some(path) = &args.junit {
        results::replace([(&**path, junit(&ran))])?;
    }
    print_plain(&coverage(&cases))?;
    let (all, passed) = (cases.len(), cases.len() - failed);
    print_message("cases", &format!("{passed} of {all} passed, {failed} failed"));
    Ok(ExitCode::from(u8::from(failed > 0)))
}

/// Loads the checks that lie beside the folders of cases whose check is not known yet.
fn load_checks_of_cases(folder: &Path, loader: &mut Loader) -> Result<(), CliError> {
    // The caller finds the cases again with all rules, and reports what is wrong then.
    let cases = cases::find_with(folder, loader.rules()).unwrap_or_default();
    for of_check in cases.chunk_by(|a, b| a.path.parent() == b.path.parent()) {
        let unknown = of_check.first().filter(|case| loader.rules().find(&case.code).is_err());
        let Some(own) = unknown.and_then(|case| case.path.parent()) else { continue };
        let above = match own.parent().filter(|_| own.file_name().is_some()) {
            Some(above) if !above.as_os_str().is_empty() => above.to_owned(),
            _ => own.join(".."),
        };
        if own::has_checks(&above) {
            loader.own_checks(&above)?;
        }
    }
    Ok(())
}

/// Runs all cases. An edit that finds nothing to change panics; the case says why, so the panic need not.
fn run_all(cases: &[Case]) -> Vec<Ran<'_>> {
    let hook = panic::take_hook();
    panic::set_hook(Box::new(|_| {}));
    let wrong = on_all_cores(cases, |case| match case.run() {
        Ok(ran) => ran.wrong,
        Err(text) => vec![Wrong::new(text)],
    });
    panic::set_hook(hook);
    cases.iter().zip(wrong).collect()
}

fn shown(case: &Case, wrong: &[Wrong], is_accepted: bool) -> String {
    let word = if is_accepted { "accepted" } else { "failed" };
    let mut text = format!("{word}: {}\n", plain::shown(&case.path.to_string_lossy()));
    for line in wrong.iter().flat_map(|wrong| wrong.text.lines()) {
        let _ = writeln!(text, "  {}", plain::shown(line));
    }
    text
}

/// How many cases of each kind the checks have.
fn coverage(cases: &[Case]) -> String {
    let mut checks: BTreeMap<&str, [usize; KINDS.len()]> = BTreeMap::new();
    for case in cases {
        let counts = checks.entry(&case.code).or_default();
        let of_kind = counts.iter_mut().zip(KINDS).filter(|(_, kind)| *kind == case.kind);
        of_kind.for_each(|(count, _)| *count += 1);
    }
    let row = |name: &str, cells: [String; KINDS.len()]| {
        let [fires, quiet, unknown] = cells;
        format!("{name:<16}{fires:>9}{quiet:>9}{unknown:>9}\n")
    };
    let mut text = row("check", KINDS.map(str::to_owned));
    for (code, counts) in checks {
        text += &row(&plain::shown(code), counts.map(|count| count.to_string()));
    }
    text
}

/// The results as `JUnit` XML: a check is a test suite.
fn junit(ran: &[Ran<'_>]) -> String {
    let mut text = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n".to_owned();
    for of_check in ran.chunk_by(|(a, _), (b, _)| a.code == b.code) {
        let failed = of_check.iter().filter(|(_, wrong)| !wrong.is_empty()).count();
        let code = of_check.first().map_or("", |(case, _)| &case.code);
        let (code, count) = (xml(code), of_check.len());
        let _ = writeln!(
            text,
            "  <testsuite name=\"{code}\" tests=\"{count}\" failures=\"{failed}\" errors=\"0\" time=\"0\">"
        );
        for (case, wrong) in of_check {
            let name = xml(&case.path.file_stem().unwrap_or_default().to_string_lossy());
            let _ =
                writeln!(text, "    <testcase classname=\"{code}\" name=\"{name}\" time=\"0\">");
            for wrong in wrong {
                let _ = writeln!(text, "      <failure message=\"{}\"/>", xml(&wrong.text));
            }
            text.push_str("    </testcase>\n");
        }
        text.push_str("  </testsuite>\n");
    }
    text + "</testsuites>\n"
}
