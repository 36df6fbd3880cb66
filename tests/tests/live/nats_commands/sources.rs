//! Finds the `nats` commands in reports, Markdown and Rust source.

use std::path::{Path, PathBuf};
use std::{fmt, fs};

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::registry;
use nats_hindsight_analyzer::report::{Finding, Piece, Report, Sentence};
use nats_hindsight_testkit::workspace_root;
use nats_hindsight_tests::bundles::{self, sorted_entries};
use nats_hindsight_tests::cases;
use nats_hindsight_tests::recording::{open_folder, scenarios};
use nats_hindsight_tests::verdicts::judge_opened;
use nats_hindsight_tests::workers::on_all_cores;
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};

/// What is asked of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// Text speaks of it. It may be an alias, or lack its arguments.
    Mentioned,
    /// A step or a page recommends it.
    Advised,
    /// It is recommended first, or as one that changes nothing.
    Reads,
}

/// A command, and where it stands.
pub(super) struct Found {
    place: String,
    /// The words behind `nats`.
    pub(super) words: Vec<String>,
    pub(super) role: Role,
}

impl Found {
    /// From what follows `nats` in a line for a shell, up to a pipe or a redirection.
    pub(super) fn of(place: &str, line: &str, role: Role) -> Self {
        let words = shlex::split(&without_substitutions(line))
            .unwrap_or_else(|| panic!("{place}: cannot split {line}"));
        let ends = |word: &String| word.starts_with(['|', '>', '<', ';', '&']) || word == "2>&1";
        let words = words.into_iter().take_while(|word| !ends(word)).collect();
        Self { place: place.to_owned(), words, role }
    }
}

/// A line with a placeholder for each `$(…)`, whose words are those of another program.
fn without_substitutions(line: &str) -> String {
    let mut parts = line.split("$(");
    let first = parts.next().unwrap_or_default();
    let rest = parts.flat_map(|part| ["$", part.split_once(')').map_or("", |(_, after)| after)]);
    std::iter::once(first).chain(rest).collect()
}

impl fmt::Display for Found {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: nats {}", self.place, self.words.join(" "))
    }
}

/// The report of all checks on a folder of `fixtures/`.
pub(super) fn report_of(folder: &Path) -> Report {
    judge_opened(&open_folder(folder), Options::default()).report
}

/// The commands of all findings, and those in backticks in steps and suspicions.
pub(super) fn in_findings() -> Vec<Found> {
    let recorded = scenarios().into_iter().map(|name| workspace_root().join("fixtures").join(name));
    let gathered = bundles::scenarios().into_iter().filter_map(|one| bundles::folders(&one).pop());
    let folders: Vec<PathBuf> = recorded.chain(gathered).collect();
    let of_fixtures = on_all_cores(&folders, |folder| in_report(&report_of(folder)));
    let of_cases =
        on_all_cores(&cases::all(), |case| in_report(&case.run().unwrap().judged.report));
    of_fixtures.into_iter().chain(of_cases).flatten().collect()
}

fn in_report(report: &Report) -> Vec<Found> {
    let mut all = Vec::new();
    for system in &report.systems {
        all.extend(system.findings.iter().flat_map(in_finding));
        all.extend(system.unproven.iter().flat_map(|one| in_sentence(one.code, &one.proof)));
    }
    all
}

fn in_finding(finding: &Finding) -> impl Iterator<Item = Found> {
    // A closed finding no longer shows the commands that it had while it was open.
    let advice = finding.claim.advice().iter().enumerate();
    let while_open = advice
        .filter_map(|(step, one)| Some((step, one.command.as_ref()?.about(&finding.subject)?)));
    let all = finding.commands.iter().cloned().enumerate().chain(while_open);
    let commands = all.filter_map(|(step, run)| {
        let (_, words) = run.command.split_first().filter(|(program, _)| *program == "nats")?;
        let role = if step == 0 || !run.changes { Role::Reads } else { Role::Advised };
        Some(Found { place: finding.code.to_owned(), words: words.to_vec(), role })
    });
    commands.chain(finding.steps.iter().flat_map(|step| in_sentence(finding.code, step)))
}

fn in_sentence(place: &str, sentence: &Sentence) -> Vec<Found> {
    let words = sentence.pieces().iter().map(|piece| match piece {
        Piece::Text(text) => text.as_str(),
        Piece::Name(_) => "NAME",
    });
    in_backticks(place, &words.collect::<String>())
}

fn in_backticks(place: &str, text: &str) -> Vec<Found> {
    let commands = text.split("`nats ").skip(1).filter_map(|rest| Some(rest.split_once('`')?.0));
    commands.map(|line| Found::of(place, line, Role::Mentioned)).collect()
}

/// The commands on the pages of all checks. The first one under "What to do" has to be one that only reads.
pub(super) fn in_pages() -> Vec<Found> {
    let mut all = Vec::new();
    for check in registry::all() {
        for section in check.page.split("\n## ") {
            let mut found = in_markdown(check.code, section);
            if section.starts_with("What to do") {
                for (at, one) in found.iter_mut().enumerate() {
                    one.role = if at == 0 { Role::Reads } else { Role::Advised };
                }
            }
            all.extend(found);
        }
    }
    all
}

/// The commands in the README and in `docs/`. The pages of checks there are generated from those above.
pub(super) fn in_manual() -> Vec<Found> {
    let root = workspace_root();
    let pages = files(&root.join("docs"), "md").into_iter();
    let pages = pages.filter(|page| !page.starts_with(root.join("docs/checks")));
    let found = pages.chain([root.join("README.md")]).flat_map(|page| {
        let (place, text) = read(&page);
        in_markdown(&place, &text)
    });
    found.collect()
}

fn in_markdown(place: &str, text: &str) -> Vec<Found> {
    let (mut lines, mut block) = (Vec::new(), None);
    for event in Parser::new(text) {
        match (event, &mut block) {
            (Event::Code(code), _) => lines.push(code.into_string()),
            (Event::Start(Tag::CodeBlock(kind)), _) => {
                let is_session = matches!(kind, CodeBlockKind::Fenced(of) if &*of == "console");
                block = Some((if is_session { "$ " } else { "" }, String::new()));
            }
            (Event::Text(text), Some((_, code))) => code.push_str(&text),
            (Event::End(TagEnd::CodeBlock), Some((prompt, code))) => {
                let code = code.replace("\\\n", " ");
                let typed = code.lines().filter_map(|line| line.trim().strip_prefix(*prompt));
                lines.extend(typed.map(|line| line.trim_start_matches("$ ").to_owned()));
                block = None;
            }
            _ => {}
        }
    }
    let commands = lines.iter().filter_map(|line| line.strip_prefix("nats "));
    commands.map(|line| Found::of(place, line, Role::Mentioned)).collect()
}

/// The templates of commands in the crates, and the commands in backticks in their strings: steps, suspicions, and
/// the texts and cures of reasons. This covers branches for which there is no case.
pub(super) fn in_source() -> Vec<Found> {
    let mut all = Vec::new();
    for folder in sorted_entries(&workspace_root().join("crates")) {
        if folder.ends_with("testkit") || folder.ends_with("xtask") {
            continue;
        }
        // These also keep templates in constants and tables.
        let has_steps = folder.ends_with("checks") || folder.ends_with("analyzer");
        let start = if has_steps { "\"nats " } else { "Command::new(\"nats " };
        for file in files(&folder.join("src"), "rs") {
            if file.ends_with("tests.rs") {
                continue;
            }
            let (place, text) = read(&file);
            let code = in_one_line(&text);
            all.extend(in_backticks(&place, &code));
            let templates = code.match_indices(start);
            all.extend(templates.map(|(at, _)| template(&place, &code, at + start.len())));
        }
    }
    all
}

/// Code without its comments, its tests and the way in which it was wrapped.
fn in_one_line(source: &str) -> String {
    let code = source.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
    let lines = code.lines().map(str::trim).filter(|line| !line.starts_with("//"));
    lines.map(|line| line.strip_suffix('\\').unwrap_or(line)).collect()
}

/// The template whose words begin at a place in the code, with what the calls behind it add.
fn template(place: &str, code: &str, at: usize) -> Found {
    let (words, rest) = code[at..].split_once('"').unwrap();
    let (mut line, mut changes) = (words.to_owned(), false);
    let mut rest = rest.trim_start_matches(',').strip_prefix(')').unwrap_or_default();
    while let Some((method, inside, after)) = call(rest) {
        match (method, inside.split('"').nth(1)) {
            ("arg", _) => line.push_str(" NAME"),
            ("flag", Some(flag)) => line.extend([" ", flag, "=VALUE"]),
            _ => changes |= method == "changing",
        }
        rest = after;
    }
    // Only where it goes straight into a step is it certain that nothing marks it later.
    let reads = code[..at].ends_with(".run(Command::new(\"nats ") && !changes;
    Found::of(place, &line, if reads { Role::Reads } else { Role::Advised })
}

/// The method and the arguments of the call with which code begins, and the code behind it.
fn call(code: &str) -> Option<(&str, &str, &str)> {
    let (method, rest) = code.strip_prefix('.')?.split_once('(')?;
    let mut depth = 1;
    let end = rest.find(|c| {
        depth += i32::from(c == '(') - i32::from(c == ')');
        depth == 0
    })?;
    Some((method, &rest[..end], &rest[end + 1..]))
}

fn files(path: &Path, extension: &str) -> Vec<PathBuf> {
    if path.is_dir() {
        return sorted_entries(path).iter().flat_map(|entry| files(entry, extension)).collect();
    }
    path.extension().filter(|own| *own == extension).map(|_| path.to_owned()).into_iter().collect()
}

/// The path of a file in the workspace, and its text.
fn read(path: &Path) -> (String, String) {
    let place = path.strip_prefix(workspace_root()).unwrap().display().to_string();
    (place, fs::read_to_string(path).unwrap())
}
