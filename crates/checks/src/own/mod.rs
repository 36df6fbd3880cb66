//! Checks that somebody else declares: a file with a condition over the columns of a table.
//!
//! They are judged, explained and tested like the built-in checks, and are part of the digest of the rules.

mod class;
mod condition;
mod line;
mod rows;
mod settings;
mod shown;
mod step;
mod table;
mod template;
mod value;
mod wording;

use std::fmt::Write as _;

use nats_hindsight_model::rows::{Declared, TableKind};
use nats_hindsight_verdict::suggest;
use serde::Deserialize;

#[doc(hidden)]
pub use self::class::Classification;
use self::condition::Condition;
use self::table::Table;
use self::wording::Wording;
use crate::check::Check;
use crate::report::Severity;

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
    /// What is said of the subject, after its name: `has {messages} messages`.
    pub says: String,
    /// What to do, the first step first. `{}` stands for the name of the subject, and a step may be or contain
    /// a command: `nats stream info {stream}`.
    pub steps: Vec<String>,
    /// Further steps that change the system. They come after `steps`.
    #[serde(default)]
    pub changes: Vec<String>,
    /// Why it matters.
    pub why: String,
    /// When it is harmless.
    pub harmless: Option<String>,
}

impl Declaration {
    /// A mistake that does not keep the check from loading, because earlier releases accepted it.
    #[doc(hidden)]
    pub fn tolerated(&self) -> Option<Mistake> {
        Wording::read(self, table(&self.table).ok()?.0).ok()?.tolerated
    }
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
    wording: Wording,
}

impl Rule {
    /// The columns that its conditions read.
    fn deciding(&self) -> impl Iterator<Item = &'static Declared> {
        let conditions = self.only.iter().chain([&self.finding]);
        conditions.flat_map(|condition| &condition.columns).filter_map(|it| it.of_reply())
    }
}

/// Makes the check of a declaration. `known` finds the check that already has a code or slug.
///
/// # Errors
/// The first mistake in it.
#[doc(hidden)]
pub fn check(
    declared: &Declaration,
    class: &Classification,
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
    let rule = Rule { wording: Wording::read(declared, table)?, only, finding };
    let mut columns: Vec<&Declared> = rule.deciding().collect();
    for shown in rule.wording.columns.iter().filter_map(|it| it.of_reply()) {
        if columns.iter().all(|column| column.name != shown.name) {
            columns.push(shown);
        }
    }
    let (columns, rule) = (columns.leak(), Box::leak(Box::new(rule)));
    let check = Check {
        code: leaked(code),
        slug: leaked(slug),
        title: leaked(&declared.title),
        severity: declared.severity,
        category: "Own",
        scan: class.apply(rows::judging_by(of_table.scan, columns, rule))?,
        page: leaked(&page(declared)),
        ..of_table
    };
    Ok(Box::leak(Box::new(check)))
}

fn leaked(text: &str) -> &'static str {
    text.to_owned().leak()
}

/// The table of this name, and what all checks on it declare.
fn table(wanted: &str) -> Result<(Table, Check), Mistake> {
    let plain = wanted.replace('_', "-");
    let judged = TableKind::ALL
        .into_iter()
        .filter_map(|table| Some((Table::Replies(table), rows::of_table(table)?)));
    let mut judged: Vec<(Table, Check)> = judged.collect();
    judged.push((Table::Settings, settings::ON_SETTINGS));
    let found = judged.iter().position(|(table, _)| table.name() == plain);
    let at = found.ok_or_else(|| {
        let names: Vec<&str> = judged.iter().map(|(table, _)| table.name()).collect();
        let why = suggest::unknown("table that can be judged", wanted, &names);
        Mistake { field: "table", at: None, why }
    })?;
    Ok(judged.swap_remove(at))
}

/// The page of a check, with the headings of ours.
fn page(declared: &Declaration) -> String {
    let Declaration { title, why, harmless, finding, only, table, .. } = declared;
    let mut page = format!("## What it means\n\nIn words of its author: {title}.\n\n");
    let _ = writeln!(page, "## Why it matters\n\n{}\n\n## What to do\n", why.trim());
    for text in declared.steps.iter().chain(&declared.changes) {
        let mut done = 0;
        page.push_str("- ");
        for place in step::commands(text) {
            let (words, command) = (&text[done..place.start], &text[place.clone()]);
            let _ = write!(page, "{}`{}`", words.replace("{}", "it"), command.trim_matches('`'));
            done = place.end;
        }
        let _ = writeln!(page, "{}", text[done..].replace("{}", "it"));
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
