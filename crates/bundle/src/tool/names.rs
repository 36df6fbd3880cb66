//! Names of servers that were blanked before an output was shared. Equal names in one list are different servers, so
//! each gets a number: `xxxxx#1`, `xxxxx#2`.

use std::collections::BTreeMap;

use super::lines::is_elision;

/// Whether a text stands in place of an id or a name that somebody removed, such as `xxxxx` or `<redacted>`.
pub fn is_blanked(text: &str) -> bool {
    const WORDS: [&str; 6] = ["redacted", "removed", "hidden", "masked", "censored", "snip"];
    let word = text.trim_matches(|c: char| !c.is_alphanumeric()).to_ascii_lowercase();
    let is_filler = word.len() > 2 && word.bytes().all(|byte| byte == b'x');
    word.is_empty()
        || is_filler
        || WORDS.contains(&word.as_str())
        || text.starts_with('<') && text.ends_with('>')
}

/// Whether a text is a name, blanked or not. Dots may stand for any number of names.
pub(super) fn is_name(text: &str) -> bool {
    !text.is_empty() && (!is_elision(text) || text.contains(char::is_alphabetic))
}

/// The names in the cells of a report, each with its marks: `*` for the leader, `!` for a replica in trouble.
pub(super) fn unmarked<'a>(cells: &[&'a str]) -> Vec<(&'a str, &'a str)> {
    // Among names that were blanked with stars, the leader has one more.
    let stars = cells.iter().map(|cell| cell.trim_end_matches('!').len());
    let stars = stars.filter(|&length| length > 0).min().unwrap_or(0);
    let split = |cell: &&'a str| match cell.trim_end_matches(['*', '!']).len() {
        0 => cell.split_at(stars.min(cell.len())),
        length => cell.split_at(length),
    };
    cells.iter().map(split).collect()
}

/// Numbers the names that are blanked or that repeat. Callers put the leader first, so that it has the same number in
/// every output.
pub(super) fn number(names: &mut [String]) {
    let mut counts: BTreeMap<String, (usize, usize)> = BTreeMap::new();
    for name in names.iter() {
        counts.entry(name.clone()).or_default().0 += 1;
    }
    for name in names.iter_mut().filter(|name| is_name(name)) {
        if let Some((count, numbered)) = counts.get_mut(name.as_str())
            && (*count > 1 || is_blanked(name))
        {
            *numbered += 1;
            *name = format!("{name}#{numbered}");
        }
    }
}
