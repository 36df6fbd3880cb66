//! What other programs put in front of a line: `kubectl`, stern, container runtimes, compose, syslog, `journalctl`,
//! `logcli`, Grafana and `grep`. They combine freely, so each part is recognised by itself.

use memchr::memmem;

use super::header::bracketed;
use super::record::{Key, Record};
use super::stamp::{Stamp, digits, number};

/// Most parts in front of a line.
const MAX_PARTS: usize = 8;

/// Words that log viewers put in front of a line, and that vary within the log of one server.
const LEVELS: [&str; 8] =
    ["info", "notice", "warn", "warning", "error", "fatal", "debug", "unknown"];

type Part = for<'a> fn(&'a [u8], &mut Record) -> Option<&'a [u8]>;

static PARTS: [Part; 7] = [time, kubectl, runtime, priority, syslog, labels, compose];

/// Moves the parts at the start of a line into a record, and returns the rest.
pub(super) fn strip<'a>(mut line: &'a [u8], record: &mut Record) -> &'a [u8] {
    for _ in 0..MAX_PARTS {
        line = without_mark(line.trim_ascii_start());
        let Some(rest) = PARTS.iter().find_map(|part| part(line, record)) else { break };
        line = rest;
        // Behind the tag of syslog, everything is the message.
        if !record.program.is_empty() {
            break;
        }
    }
    without_mark(line)
}

/// RFC 5424 allows a byte order mark before the message, and files that were joined keep theirs.
pub(super) fn without_mark(text: &[u8]) -> &[u8] {
    text.strip_prefix("\u{feff}".as_bytes()).unwrap_or(text)
}

/// The first word of a text, and the rest.
fn word(text: &[u8]) -> (&[u8], &[u8]) {
    let (word, rest) = text.split_at(memchr::memchr2(b' ', b'\t', text).unwrap_or(text.len()));
    (word, rest.trim_ascii_start())
}

fn is_name(word: &[u8]) -> bool {
    !word.is_empty() && word.iter().all(|it| it.is_ascii_alphanumeric() || b"._-/@".contains(it))
}

fn time<'a>(line: &'a [u8], record: &mut Record) -> Option<&'a [u8]> {
    let (_, rest) = Stamp::parse(line)?;
    record.set(Key::Time, line);
    Some(rest)
}

/// `[pod/nats-0/nats] ` of `kubectl logs --prefix`.
fn kubectl<'a>(line: &'a [u8], record: &mut Record) -> Option<&'a [u8]> {
    let (names, rest) = word(line.strip_prefix(b"[pod/")?);
    let mut names = names.strip_suffix(b"]")?.split(|byte| *byte == b'/');
    record.set(Key::Pod, names.next()?);
    record.set(Key::Container, names.next().unwrap_or_default());
    Some(rest)
}

/// `stderr F ` in the files of a container runtime.
fn runtime<'a>(line: &'a [u8], record: &mut Record) -> Option<&'a [u8]> {
    let (flag, rest) = word(line.strip_prefix(b"stderr ").or(line.strip_prefix(b"stdout "))?);
    record.is_partial = flag.starts_with(b"P");
    matches!(flag, [b'P' | b'F'] | [b'P' | b'F', b':', ..]).then_some(rest)
}

/// Whether a line of a container runtime is the last part of a line of the server, and where its text begins.
pub(super) fn part(line: &[u8]) -> Option<(bool, usize)> {
    line.first().filter(|first| first.is_ascii_digit())?;
    let time = memchr::memchr(b' ', line)?;
    let (stream, flag) = line.get(time..time + 10)?.split_at(8);
    let is_part = matches!(stream, b" stderr " | b" stdout ") && matches!(flag, b"P " | b"F ");
    is_part.then_some((flag == b"F ", time + 10))
}

/// `<3>` of syslog, or the whole header of RFC 5424: `<3>1 TIME HOST TAG PID ID DATA `.
fn priority<'a>(line: &'a [u8], record: &mut Record) -> Option<&'a [u8]> {
    let (priority, rest) = digits(line.strip_prefix(b"<")?);
    let rest = rest.strip_prefix(b">")?;
    record.set(Key::Priority, priority);
    let Some(mut rest) = rest.strip_prefix(b"1 ") else { return Some(rest) };
    for key in [Key::Time, Key::Host, Key::Program, Key::Pid, Key::Other] {
        let value;
        (value, rest) = word(rest);
        record.set(key, value);
    }
    let data = rest.strip_prefix(b"[").and_then(|data| memmem::find(data, b"] "));
    Some(data.map_or(word(rest).1, |end| &rest[end + 3..]))
}

/// `node3 nats-server[22688]: `, with or without the host.
fn syslog<'a>(line: &'a [u8], record: &mut Record) -> Option<&'a [u8]> {
    let (first, rest) = word(line);
    let (host, (tag, rest)) =
        if first.ends_with(b":") { (&[][..], (first, rest)) } else { (first, word(rest)) };
    let tag = tag.strip_suffix(b":")?;
    let (program, pid) = tag.split_at(memchr::memchr(b'[', tag).unwrap_or(tag.len()));
    let pid = bracketed(pid).filter(|(_, rest)| rest.is_empty()).map(|(pid, _)| pid);
    if !is_name(program)
        || !(host.is_empty() || is_name(host))
        || (pid.is_none() && tag != b"kernel")
    {
        return None;
    }
    record.set(Key::Host, host);
    record.set(Key::Program, program.rsplit(|byte| *byte == b'/').next()?);
    record.pid = pid;
    Some(rest)
}

/// `{pod="nats-0", container="nats"} ` of `logcli`.
fn labels<'a>(line: &'a [u8], record: &mut Record) -> Option<&'a [u8]> {
    let inside = line.strip_prefix(b"{").filter(|inside| !inside.starts_with(b"\""))?;
    let (inside, rest) = inside.split_at(memchr::memchr(b'}', inside)?);
    for (key, value) in str::from_utf8(inside).ok()?.split(", ").filter_map(|it| it.split_once('='))
    {
        record.set(Key::named(key), value.trim_matches('"').as_bytes());
    }
    Some(&rest[1..])
}

/// `nats-1  | ` of compose and `docker service logs`.
fn compose<'a>(line: &'a [u8], record: &mut Record) -> Option<&'a [u8]> {
    let (name, rest) = word(line);
    let rest = rest.strip_prefix(b"|").filter(|_| is_name(name))?;
    record.set(Key::Container, name);
    Some(rest)
}

/// `nats-1 exited with code 137` of compose. Returns the text behind the name.
pub(super) fn exit<'a>(line: &'a [u8], record: &mut Record) -> Option<&'a [u8]> {
    let (name, rest) = word(line);
    (rest.starts_with(b"exited with code ") && is_name(name)).then(|| {
        record.set(Key::Container, name);
        rest
    })
}

/// What systemd or the kernel say of a process of nats-server, without the name of its unit.
pub(super) fn of_supervisor(message: &[u8]) -> Option<&[u8]> {
    let has = |text, part: &str| memmem::find(text, part.as_bytes());
    if let Some(at) = has(message, "Killed process ") {
        return has(message, "(nats-server)").map(|_| &message[at..]);
    }
    let (unit, rest) = word(message);
    let others = ["export", "survey", "reload", "stream"];
    let is_server = has(unit, "nats").is_some() && others.iter().all(|it| has(unit, it).is_none());
    (is_server && unit.ends_with(b".service:")).then_some(rest)
}

/// Reads words of no fixed form in front of a header: the pod and container of stern, the file of `grep`, or prose.
/// Returns the length of those that are a label, or `None` if the header is a value in JSON or in a table.
pub(super) fn free_words(prefix: &[u8], record: &mut Record) -> Option<usize> {
    let text = String::from_utf8_lossy(prefix);
    if text.contains("\":") || text.contains('│') {
        return None;
    }
    // `grep -n` and `grep -A` write `a1.log:17:` and `a1.log-18-`.
    let is_counter = |c: char| c == ':' || c.is_ascii_digit();
    if let Some((file, _)) =
        text.split_once(':').filter(|(_, rest)| rest.trim().chars().all(is_counter))
        && is_name(file.as_bytes())
    {
        let is_label = number(file.as_bytes()).is_none();
        record.set(if is_label { Key::Host } else { Key::Other }, file.as_bytes());
        return Some(if is_label { file.len() + 1 } else { 0 });
    }
    let (mut names, mut rest) = (Vec::new(), prefix);
    while !rest.is_empty() && time(rest, record).is_none() {
        let name;
        (name, rest) = word(rest);
        let is_level = LEVELS.iter().any(|level| name.eq_ignore_ascii_case(level.as_bytes()));
        if !is_level && number(name).is_none() && name.iter().any(u8::is_ascii_alphanumeric) {
            names.push(name);
        }
    }
    let keys: &[Key] = match names.len() {
        1 => &[Key::Pod],
        2 => &[Key::Pod, Key::Container],
        3 => &[Key::Namespace, Key::Pod, Key::Container],
        _ => return Some(0),
    };
    let is_no_word = |name: &&[u8]| name.iter().any(|it| it.is_ascii_digit() || *it == b'-');
    if !names.iter().all(|name| is_name(name)) || !names.iter().any(is_no_word) {
        return Some(0);
    }
    keys.iter().zip(names).for_each(|(key, name)| record.set(*key, name));
    Some(prefix.len() - rest.len())
}
