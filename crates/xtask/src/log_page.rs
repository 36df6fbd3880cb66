//! `docs/log-lines.md`: the catalogue of the lines that servers log.

use nats_hindsight_model::logs::{CATALOGUE, Entry, Normal};

const HEAD: &str = "<!-- Made by `cargo xtask docs`. -->

# Log lines

The kinds of line that checks follow over time in [server logs](logs.md); the [catalogue of messages](messages/README.md) explains all others.
Their words are matched at the start of the message, behind the
connection or Raft group that it is about; `…` is any text. *Normal* says whether a healthy system logs them, and *at restarts* means while
a server or one of its peers starts or shuts down.

| kind | what it means | begins with | normal | read by |
|---|---|---|---|---|
";

pub(crate) fn page() -> String {
    CATALOGUE.iter().map(row).fold(HEAD.to_owned(), |page, row| page + &row)
}

fn row(entry: &Entry) -> String {
    let mut forms: Vec<String> = entry.words().map(without_fields).collect();
    forms.sort();
    // A form that begins like a shorter one only takes more values from the line.
    forms.dedup_by(|longer, kept| longer.starts_with(kept.as_str()));
    let forms: Vec<String> = forms.iter().map(|form| format!("`{form}`")).collect();
    let checks: Vec<String> =
        entry.feeds.iter().map(|code| format!("[{code}](checks/{code}.md)")).collect();
    let normal = match entry.normal {
        Normal::Always => "yes",
        Normal::AtRestarts => "at restarts",
        _ => "no",
    };
    format!(
        "| `{}` | {} | {} | {normal} | {} |\n",
        entry.name,
        entry.means,
        forms.join(", "),
        checks.join(", ")
    )
}

fn without_fields(words: &str) -> String {
    let fixed = words.split('{').map(|part| part.split_once('}').map_or(part, |(_, rest)| rest));
    fixed.collect::<Vec<_>>().join("…").trim_end_matches(['…', ' ']).to_owned()
}
