//! Removes what stands in front of each line: mail quoting, timestamps, the names of containers, line
//! numbers and comment signs.

use super::{change_lines, lines};
use crate::pasted::text::behind;

/// Most bytes of a prefix.
const MAX_PREFIX: usize = 160;

/// Fewest lines that show that a time of day is a prefix. The `nats` tool prints one on some of its own lines.
const MIN_TIMED_LINES: usize = 5;

/// Removes prefixes of known shapes. No line of valid JSON begins with one of them.
pub(super) fn remove_known(text: &str) -> Option<String> {
    let mut filled = lines(text).filter(|line| !line.trim().is_empty());
    let all_timed = filled.clone().nth(MIN_TIMED_LINES - 1).is_some()
        && filled.all(|line| time_of_day(line).is_some());
    change_lines(text, |line| {
        let mut rest = line;
        for strip in [quoting, job_and_step, container, timestamp, journal] {
            rest = strip(rest).unwrap_or(rest);
        }
        if all_timed {
            rest = time_of_day(rest).unwrap_or(rest);
        }
        (rest.len() < line.len()).then_some(rest.into())
    })
}

/// What follows the space that ends a prefix.
fn spaced(rest: &str) -> Option<&str> {
    if rest.is_empty() { Some(rest) } else { rest.strip_prefix([' ', '\t']) }
}

/// `> ` or `>> `, at any depth.
fn quoting(line: &str) -> Option<&str> {
    let mut rest = line.trim_ascii_start().strip_prefix('>')?;
    while let Some(deeper) = rest.strip_prefix('>').or_else(|| rest.strip_prefix(" >")) {
        rest = deeper;
    }
    Some(rest.strip_prefix(' ').unwrap_or(rest))
}

/// The two columns that `gh run view --log` puts before the timestamp.
fn job_and_step(line: &str) -> Option<&str> {
    line.starts_with(char::is_alphanumeric).then_some(())?;
    line.splitn(3, '\t').nth(2).filter(|rest| timestamp(rest).is_some())
}

/// `nats-1  | ` of `docker compose`, or `[pod/nats-0/nats] ` of `kubectl logs --prefix`.
fn container(line: &str) -> Option<&str> {
    if let Some(rest) = line.strip_prefix("[pod/") {
        return spaced(rest.split_once(']')?.1);
    }
    line.starts_with(|c: char| c.is_ascii_alphabetic()).then_some(())?;
    let rest = line.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || "-_.".contains(c));
    spaced(rest.strip_prefix(' ')?.trim_start_matches(' ').strip_prefix('|')?)
}

/// A date and time of ISO 8601, perhaps in brackets, perhaps with the stream name of a container runtime.
fn timestamp(line: &str) -> Option<&str> {
    let date = behind(line.strip_prefix('[').unwrap_or(line), "9999-99-99")?;
    let rest = behind(date.strip_prefix(['T', ' '])?, "99:99:99")?;
    let rest = rest.trim_start_matches(|c: char| c.is_ascii_digit() || ".,:+-Z".contains(c));
    let rest = spaced(rest.strip_prefix(']').unwrap_or(rest))?;
    Some(
        ["stdout F", "stderr F"]
            .iter()
            .find_map(|stream| spaced(rest.strip_prefix(stream)?))
            .unwrap_or(rest),
    )
}

/// `Dec 26 02:53:34 host unit[123]: ` of journald and syslog.
fn journal(line: &str) -> Option<&str> {
    line.starts_with(|c: char| c.is_ascii_uppercase()).then_some(())?;
    let day = line.get(3..)?;
    let rest = behind(day, " 99 99:99:99 ").or_else(|| behind(day, "  9 99:99:99 "))?;
    let (unit, rest) = rest.split_once(':')?;
    (unit.split(' ').count() == 2).then(|| spaced(rest))?
}

fn time_of_day(line: &str) -> Option<&str> {
    let rest = behind(line, "99:99:99").or_else(|| behind(line, "[99:99:99]"))?;
    spaced(rest.trim_end_matches('\n'))
}

/// Removes a prefix of any other shape from indented JSON. It shows on the line of the opening brace, and is
/// repeated on the next, apart from its digits.
pub(super) fn remove_repeated(text: &str) -> Option<String> {
    let mut following = lines(text).skip(1);
    let mut prefix: Option<&str> = None;
    change_lines(text, |line| {
        let next = following.next();
        if let Some(rest) = prefix.and_then(|prefix| without(line, prefix)) {
            return Some(rest.into());
        }
        prefix = line.strip_suffix(['{', '[']).filter(|prefix| {
            prefix.len() <= MAX_PREFIX
                && !prefix.contains('"')
                && prefix.contains(|c: char| !" \t{}[],:".contains(c))
                && !prefix.trim_end().ends_with(',')
                && next
                    .and_then(|next| without(next, prefix))
                    .is_some_and(|rest| rest.trim_start().starts_with(['"', '{']))
        });
        prefix.map(|prefix| line[prefix.len()..].into())
    })
}

fn without<'a>(line: &'a str, prefix: &str) -> Option<&'a str> {
    // Line numbers are padded with spaces.
    let is_number = |byte: u8| byte.is_ascii_digit() || byte == b' ';
    let is_like = |(a, b): (u8, u8)| a == b || (is_number(a) && is_number(b));
    line.bytes().zip(prefix.bytes()).all(is_like).then(|| line.get(prefix.len()..))?
}

/// Removes the line numbers of `cat -n`, `nl`, `grep -n` and editors, from three consecutive ones onwards.
pub(super) fn remove_numbers(text: &str) -> Option<String> {
    let (mut following, mut last) = (lines(text), None);
    change_lines(text, |line| {
        following.next();
        let Some((number, rest)) = numbered(line) else {
            last = last.filter(|_| line.trim_ascii().is_empty());
            return None;
        };
        let begins_run = || {
            let filled = following.clone().map(str::trim_ascii).filter(|line| !line.is_empty());
            let numbers = filled.take(2).map(|line| Some(numbered(line)?.0));
            numbers.eq([number.checked_add(1), number.checked_add(2)])
        };
        last = (last.is_some_and(|last| number > last) || begins_run()).then_some(number);
        last.map(|_| rest.into())
    })
}

fn numbered(line: &str) -> Option<(u32, &str)> {
    let line = line.trim_ascii_start();
    let (digits, rest) = line.split_at(line.bytes().take_while(u8::is_ascii_digit).count());
    Some((digits.parse().ok()?, spaced(rest).or_else(|| rest.strip_prefix([':', '-']))?))
}

/// Removes `#` or `//` from a run of lines that holds output of the `nats` tool. Other comments stay, because in
/// JSON they mark what was left out.
pub(super) fn remove_comment_signs(text: &str) -> Option<String> {
    fn commented(line: &str) -> Option<&str> {
        let line = line.trim_ascii();
        let rest = line.strip_prefix('#').or_else(|| line.strip_prefix("//"))?;
        spaced(rest).or_else(|| rest.starts_with(|c: char| !c.is_ascii()).then_some(rest))
    }
    let is_output = |line: &str| {
        let label = line.strip_prefix("    ").and_then(|line| line.trim_start().split_once(": "));
        line.starts_with(['│', '|'])
            || line.starts_with("???")
            || label.is_some_and(|(label, _)| label.starts_with(|c: char| c.is_ascii_uppercase()))
    };
    let (mut following, mut run) = (lines(text), None);
    change_lines(text, |line| {
        let from = following.clone();
        following.next();
        let Some(rest) = commented(line) else {
            run = run.filter(|_| line.trim_ascii().is_empty());
            return None;
        };
        let is_tool = *run.get_or_insert_with(|| {
            let filled = from.filter(|line| !line.trim_ascii().is_empty());
            filled.map_while(commented).filter(|line| is_output(line)).nth(1).is_some()
        });
        is_tool.then_some(rest.into())
    })
}
