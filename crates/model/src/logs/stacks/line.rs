//! Recognises the lines of a stack, and writes them again without arguments and private paths.

use std::fmt;

use nats_hindsight_bundle::log::{Line, Message, Origin, Scope};
use nats_hindsight_snapshot::secrets::{Content, quotable};
use smol_str::SmolStr;

use super::GoroutineState;
use super::version::is_release;

const MODULE: &str = "github.com/nats-io/nats-server/v2";
/// What stands for the module in a server that was built in a GOPATH.
const REPOSITORY: &str = "github.com/nats-io/nats-server";
const DATA_RACE: &str = "WARNING: DATA RACE";

/// Most bytes of a symbol, and of the path of a source file within the module.
const MAX_SYMBOL: usize = 200;

/// Before Go 1.20, and in a profile, only these frames tell a mutex from a `WaitGroup`.
const LOCKS: [&str; 4] = [
    "sync.(*Mutex).Lock",
    "sync.(*RWMutex).Lock",
    "sync.(*RWMutex).RLock",
    "sync.runtime_SemacquireMutex",
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum StackLine {
    /// `goroutine 7 [select, 3 minutes]:`
    Goroutine {
        state: GoroutineState,
        minutes: u64,
    },
    /// `12 @ 0x43e1c5 0x44f2a1`, with which a profile begins the stack of 12 goroutines.
    Sample {
        count: u64,
    },
    /// A symbol of the server without its module, such as `server.(*raft).run`.
    Frame(SmolStr),
    /// A source line of the server, such as `server/raft.go:407`.
    Source {
        version: Option<SmolStr>,
        place: SmolStr,
    },
    Lock,
    /// The frames above this one only handle a panic.
    Panic,
    /// What follows belongs to the goroutine that started this one.
    CreatedBy,
    DataRace,
}

impl StackLine {
    /// Stacks go to standard error, so a line with a level or a connection is never a part of one.
    pub(crate) fn of(line: &Line<'_>) -> Option<Self> {
        if line.level.is_some()
            || !matches!(line.origin, Origin::Bare | Origin::Syslog)
            || Message::of(line.message).scope != Scope::Server
        {
            return None;
        }
        Self::parse(str::from_utf8(line.message).ok()?)
    }

    pub(super) fn parse(text: &str) -> Option<Self> {
        // rsyslog writes a tab as `#011`.
        let text = text.trim_start().trim_start_matches("#011");
        let text = text.trim_matches(|c: char| c.is_whitespace() || "`>".contains(c));
        let text = without_address(text).unwrap_or(text);
        if text == DATA_RACE {
            return Some(Self::DataRace);
        }
        let is_creator = text.starts_with("created by ") && text.contains(REPOSITORY);
        if is_creator || (text.starts_with("Goroutine ") && text.ends_with(") created at:")) {
            return Some(Self::CreatedBy);
        }
        if text.contains(" at 0x") && text.contains(" by ") && text.contains("goroutine") {
            return Some(Self::Goroutine { state: GoroutineState::Running, minutes: 0 });
        }
        match symbol(text) {
            Some("panic" | "runtime.gopanic") => Some(Self::Panic),
            Some(name) if LOCKS.contains(&name) => Some(Self::Lock),
            _ => goroutine(text).or_else(|| sample(text)).or_else(|| of_server(text)),
        }
    }
}

/// A profile puts `#` and an address before each frame.
fn without_address(text: &str) -> Option<&str> {
    let address = text.strip_prefix('#')?.trim_start().strip_prefix("0x")?;
    Some(address.trim_start_matches(|c: char| c.is_ascii_hexdigit()).trim_start())
}

/// The symbol that a frame begins with. Arguments or an offset tell a frame from a name in a sentence.
fn symbol(text: &str) -> Option<&str> {
    let word = text.split_whitespace().next()?;
    let ends = ["(0x", "({", "(...", "()", "(_", "+0x"].into_iter().filter_map(|it| word.find(it));
    let is_bare_method = word.len() == text.len() && word.contains(".(*");
    let name = &word[..ends.min().or(is_bare_method.then_some(word.len()))?];
    is_code(name).then_some(name)
}

fn is_code(text: &str) -> bool {
    text.len() <= MAX_SYMBOL
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "_./*():[]-".contains(c))
        && quotable(Content::Name, text) == text
}

/// What follows some words. An unknown wrapper may stand before them, but no quote: a client may have chosen its content.
fn behind<'a>(text: &'a str, words: &str) -> Option<&'a str> {
    let (before, rest) = text.split_once(words)?;
    // The rows of `pprof -top` have percentages before the function, and are no stack.
    (!before.contains(['"', '\'', '%'])).then_some(rest)
}

fn goroutine(text: &str) -> Option<StackLine> {
    let (id, rest) = behind(text, "goroutine ")?.split_once(' ')?;
    id.parse::<u64>().ok()?;
    let (status, _) = rest.split_once('[')?.1.split_once(']')?;
    let mut parts = status.split(" labels:").next()?.split(", ");
    let state = match parts.next()?.trim_end_matches(" (scan)") {
        // The stack of the scheduler, on which a signal arrived.
        "idle" => return None,
        "running" | "runnable" => GoroutineState::Running,
        "syscall" => GoroutineState::Syscall,
        "sync.Mutex.Lock" | "sync.RWMutex.Lock" | "sync.RWMutex.RLock" => GoroutineState::Blocked,
        _ => GoroutineState::Waiting,
    };
    let minutes = parts.find_map(|part| part.strip_suffix(" minutes")?.parse::<u32>().ok());
    Some(StackLine::Goroutine { state, minutes: minutes.unwrap_or(0).into() })
}

fn sample(text: &str) -> Option<StackLine> {
    let count: u32 = text.split_once(" @ 0x")?.0.parse().ok()?;
    Some(StackLine::Sample { count: count.max(1).into() })
}

fn of_server(text: &str) -> Option<StackLine> {
    let rest = behind(text, MODULE)
        .or_else(|| behind(text, REPOSITORY).filter(|it| it.starts_with("/server")))?;
    let (version, rest) = rest.split_once('/')?;
    let word = rest.split_whitespace().next()?;
    if let Some((_, number)) = word.split_once(".go:") {
        let version = version.strip_prefix("@v").filter(|it| is_release(it)).map(SmolStr::from);
        let is_place = number.parse::<u32>().is_ok() && is_code(word);
        return is_place.then(|| StackLine::Source { version, place: word.into() });
    }
    if text.contains("created by ") {
        return Some(StackLine::CreatedBy);
    }
    let name = symbol(rest)?;
    (version.is_empty() && name.contains('.')).then(|| StackLine::Frame(name.into()))
}

/// `server.(*raft).run.func1` is `raft.run`, and `server/stree.(*SubjectTree[...]).match` is `stree.SubjectTree.match`.
pub(super) fn function_name(symbol: &str) -> SmolStr {
    let name = symbol.rsplit('/').next().unwrap_or(symbol).trim_end_matches("-fm");
    let name = name.strip_prefix("server.").unwrap_or(name).replace("[...]", "");
    let is_closure = |part: &str| {
        let stem = part.trim_end_matches(|c: char| c.is_ascii_digit());
        ["", "func", "gowrap", "deferwrap"].contains(&stem)
    };
    let parts: Vec<&str> =
        name.split(['.', '-']).filter(|it| !it.starts_with("range") && !is_closure(it)).collect();
    // A closure that was inlined has the names of its callers in front of its own.
    let start = parts.iter().rposition(|it| it.starts_with("(*")).filter(|at| *at > 1).unwrap_or(0);
    parts[start..].join(".").replace(['(', '*', ')'], "").into()
}

impl fmt::Display for StackLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Goroutine { state, minutes } => {
                let state = match state {
                    GoroutineState::Running => "running",
                    GoroutineState::Syscall => "syscall",
                    GoroutineState::Blocked => "sync.Mutex.Lock",
                    GoroutineState::Waiting | GoroutineState::Unknown => "waiting",
                };
                match minutes {
                    0 => write!(f, "goroutine 1 [{state}]:"),
                    _ => write!(f, "goroutine 1 [{state}, {minutes} minutes]:"),
                }
            }
            Self::Sample { count } => write!(f, "{count} @ 0x0"),
            Self::Frame(symbol) => write!(f, "{MODULE}/{symbol}(...)"),
            Self::Source { version: Some(version), place } => {
                write!(f, "{MODULE}@v{version}/{place}")
            }
            Self::Source { version: None, place } => write!(f, "{MODULE}/{place}"),
            Self::Lock => write!(f, "{}(...)", LOCKS[0]),
            Self::Panic => f.write_str("panic(...)"),
            Self::CreatedBy => write!(f, "created by {MODULE}"),
            Self::DataRace => f.write_str(DATA_RACE),
        }
    }
}
