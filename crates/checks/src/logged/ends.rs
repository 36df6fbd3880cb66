//! How and when the processes of a server ended.

use nats_hindsight_model::logs::{Burst, Kind, SECOND, Server};

use super::crashes::Crash;
use super::kit::first;
use super::peers::Peers;
use crate::releases::Releases;
use crate::report::Sentence;
use crate::verdict::{Episode, Quote};

/// How a process ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum How {
    LameDuck,
    Shutdown,
    /// A crash dump or a supervisor says so.
    Crashed,
    /// The next one started, and the log between them has no shutdown.
    WithoutNotice,
    /// Lines may be missing. The last process may also still run.
    NotKnown,
}

impl How {
    pub(super) const fn is_ordered(self) -> bool {
        matches!(self, Self::LameDuck | Self::Shutdown)
    }

    /// Its word in the details of a finding.
    pub(super) const fn word(self) -> &'static str {
        match self {
            Self::LameDuck => "lame_duck",
            Self::Shutdown => "shutdown",
            Self::Crashed => "crashed",
            Self::WithoutNotice => "without_notice",
            Self::NotKnown => "not_known",
        }
    }
}

/// The end of one process.
pub(super) struct End<'a> {
    pub(super) run: usize,
    pub(super) how: How,
    /// When it ended, if a line shows that. It was not before its last line.
    pub(super) time: Option<i64>,
    pub(super) last_line: i64,
    /// What a crash dump or a supervisor says, and the burst with that.
    pub(super) cause: Option<(Sentence, &'a Burst)>,
    pub(super) crash: Option<Crash<'a>>,
    pub(super) quotes: Vec<Quote>,
    /// The start of the next process.
    pub(super) next: Option<&'a Burst>,
}

/// The line with which a process gave up before it ran.
pub(super) fn refusal(server: &Server, run: usize) -> Option<&Burst> {
    [Kind::ConfigRefused, Kind::Fatal].into_iter().find_map(|kind| server.of_run(kind, run).next())
}

/// The ends of all processes of a server that ran.
pub(super) fn of<'a>(server: &'a Server, peers: &Peers<'_>, data: &'a Releases) -> Vec<End<'a>> {
    let ran: Vec<usize> =
        (0..server.runs.len()).filter(|run| refusal(server, *run).is_none()).collect();
    let next = |at: usize| ran.get(at + 1).and_then(|run| server.of_run(Kind::Start, *run).next());
    ran.iter().enumerate().map(|(at, run)| End::of(server, *run, next(at), peers, data)).collect()
}

impl<'a> End<'a> {
    fn of(
        server: &'a Server,
        run: usize,
        next: Option<&'a Burst>,
        peers: &Peers<'_>,
        data: &'a Releases,
    ) -> Self {
        let (last_line, own) = (server.runs[run].to, |kind| server.of_run(kind, run));
        let is_stop = |it: &&Burst| ["terminated", "interrupt"].contains(&it.class.as_str());
        let is_exit = |it: &&Burst| {
            it.names.values().iter().any(|status| ["0", "0/SUCCESS"].contains(status))
        };
        // JetStream also shuts down by itself, when its disk is full.
        let shutdown = (own(Kind::Signal).find(is_stop))
            .or_else(|| own(Kind::Shutdown).find(|it| it.class != "jetstream"))
            .or_else(|| {
                own(Kind::RouteClosed).rev().take(1).find(|it| it.class == "Server Shutdown")
            })
            .or_else(|| own(Kind::Supervisor).find(is_exit));
        let farewell = own(Kind::LameDuck)
            .next()
            .map(|it| (How::LameDuck, it))
            .or(shutdown.map(|it| (How::Shutdown, it)));
        let mut end = Self {
            run,
            how: How::NotKnown,
            time: None,
            last_line,
            cause: None,
            crash: None,
            quotes: Vec::new(),
            next,
        };
        // Servers exit with 1 after SIGTERM, so a supervisor proves nothing against a farewell.
        end.cause =
            dump(server, run).or_else(|| supervised(server, run).filter(|_| farewell.is_none()));
        if let Some((words, burst)) = &mut end.cause {
            end.how = How::Crashed;
            end.time = (burst.kind == Kind::Supervisor).then_some(burst.first.time);
            end.quotes.push(first(burst.kind.entry().name, server, burst));
            end.crash = Crash::of(server, burst, data);
            if let Some(crash) = &end.crash {
                *words = crash.error();
                end.quotes.push(crash.quote(server, burst.first.time));
            }
        } else if let Some((how, burst)) = farewell {
            (end.how, end.time) = (how, Some(last_line));
            end.quotes.push(first("shutdown", server, burst));
        } else if next.is_some_and(|next| {
            server.is_whole() && server.runs[run].adjoins(&server.runs[next.run])
        }) {
            end.how = How::WithoutNotice;
        }
        let before = next.map_or(i64::MAX, |next| next.first.time);
        let is_over = next.is_some() || end.how == How::Crashed;
        if let Some((witness, closed)) =
            peers.lost(server, last_line - SECOND, before).filter(|_| is_over && end.time.is_none())
        {
            end.time = Some(closed.first.time.max(last_line));
            end.quotes.push(first("route closed", witness, closed));
        }
        end
    }

    pub(super) fn add_details(&self, episode: Episode) -> Episode {
        let episode = episode.detail("ended", self.how.word());
        match &self.crash {
            Some(crash) => crash.add_details(episode),
            None => episode,
        }
    }

    /// The time to report: that of the end, or else the next time that is known.
    pub(super) fn when(&self) -> i64 {
        self.time.or(self.next.map(|next| next.first.time)).unwrap_or(self.last_line)
    }
}

fn dump(server: &Server, run: usize) -> Option<(Sentence, &Burst)> {
    let burst = server.of_run(Kind::CrashDump, run).next()?;
    let words = match burst.names.values().first() {
        Some(text) => Sentence::from(format!("{}: ", burst.class)).name(text),
        None => format!("ended by {}", burst.class).into(),
    };
    Some((words, burst))
}

fn supervised(server: &Server, run: usize) -> Option<(Sentence, &Burst)> {
    let all = || server.of_run(Kind::Supervisor, run);
    if let Some(oom) = all().find(|burst| burst.class == "oom") {
        return Some(("killed by the OOM killer".into(), oom));
    }
    let burst = all().next()?;
    let words = if burst.class == "exited" { "exited with status " } else { "killed with signal " };
    Some((Sentence::from(words).name(burst.names.values().first()?), burst))
}
