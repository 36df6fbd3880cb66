//! The function in which a process crashed, and whether a release fixes that.

use nats_hindsight_model::logs::{Burst, Dump, GoroutineGroup, Occasion, Server};

use super::defects::Lookup;
use super::stacks::{place, quote};
use crate::releases::Releases;
use crate::report::Sentence;
use crate::verdict::{Episode, Phrase, Quote};

/// A resource of the host that the Go runtime ran out of. Whichever function needed it last is not at fault.
#[derive(Clone, Copy)]
pub(super) enum Shortage {
    Memory,
    Threads,
}

impl Shortage {
    pub(super) fn of(message: &str) -> Option<Self> {
        if message.contains("out of memory") || message.contains("cannot allocate memory") {
            Some(Self::Memory)
        } else if message.contains("thread exhaustion") || message.contains("newosproc") {
            Some(Self::Threads)
        } else {
            None
        }
    }

    pub(super) fn step(self) -> Phrase {
        match self {
            Self::Memory => Phrase::from("compare the memory limit of ")
                .subject()
                .text(" with its GOMEMLIMIT and its usage"),
            Self::Threads => Phrase::from("check the thread limit of ")
                .subject()
                .text(", and whether a slow disk blocks its threads"),
        }
    }
}

/// Whether a crash line reports a signal that somebody sent to get the stacks.
pub(super) fn is_requested(message: &str) -> bool {
    message.starts_with("SIGQUIT") || message.starts_with("SIGABRT")
}

/// A crash whose failed goroutine was in the server's code.
pub(super) struct Crash<'a> {
    dump: &'a Dump,
    goroutine: &'a GoroutineGroup,
    message: &'a str,
    pub(super) lookup: Lookup<'a>,
}

impl<'a> Crash<'a> {
    /// The crash that begins with the first line of a burst.
    pub(super) fn of(server: &'a Server, burst: &'a Burst, data: &'a Releases) -> Option<Self> {
        let (run, message) = (&server.runs[burst.run], burst.first.text.as_str());
        if is_requested(message) || Shortage::of(message).is_some() {
            return None;
        }
        let occasion = Occasion::Crash(message.into());
        let dump = run.dumps.iter().find(|dump| dump.occasion == occasion)?;
        let goroutine = dump.groups.iter().find(|group| group.is_first)?;
        let lookup = Lookup::new(data, run, |it| {
            it.crash.as_ref().is_some_and(|words| message.contains(words))
                && it.matches_frames(&goroutine.functions)
        });
        Some(Self { dump, goroutine, message, lookup })
    }

    /// `after a crash in raft.readTermVote, a defect fixed in 2.10.17`. It is no detail, since a long headline omits those.
    pub(super) fn in_words(&self) -> Sentence {
        Sentence::from("after a crash in ")
            .name(self.goroutine.function())
            .then(&self.lookup.clause())
    }

    /// The error without the words that most of them begin with.
    pub(super) fn error(&self) -> Sentence {
        let error = self.message.trim_start_matches("panic: runtime error: ");
        Sentence::default().name(error.trim_start_matches("invalid memory address or "))
    }

    pub(super) fn step(&self) -> Phrase {
        self.lookup.step(&place(self.dump))
    }

    pub(super) fn quote(&self, server: &Server, time: i64) -> Quote {
        quote("first frame in the server", server, self.dump, self.goroutine, time)
    }

    pub(super) fn add_details(&self, episode: Episode) -> Episode {
        self.lookup.add_details(episode.detail("function", self.goroutine.function()))
    }
}
