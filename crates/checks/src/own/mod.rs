//! Checks that somebody else declares: a file with a condition over the columns of a table.
//!
//! They are judged, explained and tested like the built-in checks, and are part of the digest of the rules.

mod condition;
mod rows;
mod value;

use std::fmt::Write as _;

use nats_hindsight_model::rows::{Declared, TableKind};
use nats_hindsight_verdict::suggest;
use serde::Deserialize;

use self::condition::Condition;
use crate::check::Check;
use crate::report::Severity;
use crate::verdict::{Claim, Phrase, Verb};

/// A check as its file declares it.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Declaration {
    /// Code, such as `ACME_001`.
    pub code: String,
    /// Name in lower case with hyphens.
    pub slug: String,
    /// What it reports, lower case, no full stop.
    pub title: String,
    /// How bad a finding is.
    pub severity: Severity,
    /// The table, as in `docs/tables`.
    pub table: String,
    /// Which rows are judged; all if it is missing.
    pub only: Option<String>,
    /// When a row is a finding.
    pub finding: String,
    /// What is said of the subject, after its name: `has no limit`.
    pub says: String,
    /// What to do, the first step first. `{}` stands for the name of the subject.
    pub steps: Vec<String>,
    /// Why it matters.
    pub why: String,
    /// When it is harmless.
    pub harmless: Option<String>,
}

/// Something wrong in a declaration.
#[derive(Debug)]
pub struct Mistake {
    /// The field, as its file calls it.
    pub field: &'static str,
    /// The place in its text.
    pub at: Option<usize>,
    /// What is wrong.
    pub why: String,
}

/// What a declared check judges by.
#[derive(Debug)]
struct Rule {
    only: Option<Condition>,
    finding: Condition,
    claim: Claim,
}

/// Makes the check of a declaration. `known` finds the check that already has a code or slug.
///
/// # Errors
/// The first mistake in it.
#[doc(hidden)]
pub fn check(
    declared: &Declaration,
    known: &dyn Fn(&str) -> Option<&'static Check>,
) -> Result<&'static Check, Mistake> {
    let wrong = |field: &'static str, why: String| Err(Mistake { field, at: None, why });
    let Declaration { code, slug, .. } = declared;
    let is_code = |c: char| c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_';
    if !code.chars().all(is_code) || !code.starts_with(|c: char| c.is_ascii_uppercase()) {
        return wrong("code", "write it like ACME_001".to_owned());
    }
    let is_slug = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    if slug.is_empty() || !slug.chars().all(is_slug) {
        return wrong("slug", "write it in lower case, with hyphens".to_owned());
    }
    for (field, name) in [("code", code), ("slug", slug)] {
        if let Some(known) = known(name) {
            return wrong(field, format!("{} {} is there already", known.code, known.slug));
        }
    }
    let (table, of_table) = table(&declared.table)?;
    let only = declared.only.as_deref().map(|text| Condition::read("only", text, table));
    let (only, finding) =
        (only.transpose()?, Condition::read("finding", &declared.finding, table)?);
    let all = only.iter().chain([&finding]).flat_map(|condition| condition.columns.iter().copied());
    let columns: &[&Declared] = all.collect::<Vec<_>>().leak();
    let rule = Box::leak(Box::new(Rule { claim: claim(declared)?, only, finding }));
    let check = Check {
        code: leaked(code),
        slug: leaked(slug),
        title: leaked(&declared.title),
        severity: declared.severity,
        category: "Own",
        scan: rows::judging_by(of_table.scan, columns, rule),
        page: leaked(&page(declared)),
        ..of_table
    };
    Ok(Box::leak(Box::new(check)))
}

fn leaked(text: &str) -> &'static str {
    text.to_owned().leak()
}

/// The table of this name, and what all checks on it declare.
fn table(wanted: &str) -> Result<(TableKind, Check), Mistake> {
    let plain = wanted.replace('_', "-");
    let judged =
        TableKind::ALL.into_iter().filter_map(|table| Some((table, rows::of_table(table)?)));
    let mut judged: Vec<(TableKind, Check)> = judged.collect();
    let found = judged.iter().position(|(table, _)| table.name() == plain);
    let at = found.ok_or_else(|| {
        let names: Vec<&str> = judged.iter().map(|(table, _)| table.name()).collect();
        let why = suggest::unknown("table that can be judged", wanted, &names);
        Mistake { field: "table", at: None, why }
    })?;
    Ok(judged.swap_remove(at))
}

/// The sentence about a finding, and the steps.
fn claim(declared: &Declaration) -> Result<Claim, Mistake> {
    let verbs = [
        ("is ", Verb::BE),
        ("has ", Verb::HAVE),
        ("runs ", Verb::RUN),
        ("does not ", Verb::DO_NOT),
    ];
    let said =
        verbs.iter().find_map(|(word, verb)| Some((declared.says.strip_prefix(word)?, verb)));
    let Some((what, verb)) = said else {
        let why = "begin with `is`, `has`, `runs` or `does not`: the name stands before it";
        return Err(Mistake { field: "says", at: None, why: why.to_owned() });
    };
    let step = |text: &String| match text.split_once("{}") {
        Some((before, after)) => Phrase::from(before).subject().text(after),
        None => Phrase::from(text.as_str()),
    };
    let mut steps = declared.steps.iter().map(step);
    let Some(first) = steps.next() else {
        let why = "say at least one thing to do".to_owned();
        return Err(Mistake { field: "steps", at: None, why });
    };
    Ok(steps.fold(Claim::new(*verb, what, first), Claim::then))
}

/// The page of a check, with the headings of ours.
fn page(declared: &Declaration) -> String {
    let Declaration { title, why, harmless, finding, only, table, .. } = declared;
    let mut page = format!("## What it means\n\nIn words of its author: {title}.\n\n");
    let _ = writeln!(page, "## Why it matters\n\n{}\n\n## What to do\n", why.trim());
    for step in &declared.steps {
        let _ = writeln!(page, "- {}", step.replace("{}", "it"));
    }
    let harmless = harmless.as_deref().unwrap_or("Its author names no such case.");
    let _ = writeln!(page, "\n## When it is harmless\n\n{}\n", harmless.trim());
    let _ = writeln!(page, "## How it is decided\n\nA row of the table `{table}` is a finding if");
    let _ = writeln!(page, "\n```text\n{}\n```", finding.trim());
    if let Some(only) = only {
        let _ = writeln!(page, "\nIt is judged only if\n\n```text\n{}\n```", only.trim());
    }
    page + "\nBlind spots: if a reply lacks a value that decides it, the verdict is `unknown`.\n"
}
