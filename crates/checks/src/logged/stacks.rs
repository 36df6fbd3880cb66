//! `HINT_037`: what the goroutines of a dump do.

use std::cmp::Reverse;

use nats_hindsight_model::logs::{
    Dump, GoroutineGroup, GoroutineState, Kind, Occasion, Run, Scene, Server,
};
use serde_json::{Value, json};

use super::crashes::is_requested;
use super::defects::Lookup;
use super::kit::{Grade, seat};
use crate::releases::{Releases, Signature};
use crate::report::Severity;
use crate::verdict::{Claim, Episode, Hearing, Phrase, Quote, Verb};
use crate::words::quantity;

/// Most groups that a finding lists.
const LISTED_GROUPS: usize = 10;

pub(crate) fn summarised(scene: &Scene, out: &mut Hearing<'_>) {
    let data = out.settings.releases();
    for server in &scene.servers {
        out.watched(seat(server), server);
        for run in &server.runs {
            for dump in &run.dumps {
                if let Some(episode) = (Stacks { server, run, dump, data }).judge() {
                    out.tell(episode);
                }
            }
        }
    }
}

pub(super) fn place(dump: &Dump) -> String {
    format!("{}:{}", dump.file.trim_start_matches("./"), dump.line)
}

pub(super) fn quote(
    name: &'static str,
    server: &Server,
    dump: &Dump,
    group: &GoroutineGroup,
    time: i64,
) -> Quote {
    let text = group.symbol.to_string();
    let place = format!("{}:{}", dump.file, group.line);
    Quote { name, server: server.name.clone(), kind: Kind::CrashDump, time, place, text }
}

const fn state_in_words(state: GoroutineState) -> &'static str {
    match state {
        GoroutineState::Running => "running",
        GoroutineState::Syscall => "in a system call",
        GoroutineState::Blocked => "waiting for a lock",
        GoroutineState::Waiting => "waiting",
        GoroutineState::Unknown => "seen",
    }
}

fn total(groups: &[&GoroutineGroup]) -> u64 {
    groups.iter().map(|it| it.count).fold(0, u64::saturating_add)
}

struct Stacks<'a> {
    server: &'a Server,
    run: &'a Run,
    dump: &'a Dump,
    data: &'a Releases,
}

impl Stacks<'_> {
    fn judge(&self) -> Option<Episode> {
        let mut stuck = self.in_state(GoroutineState::Blocked);
        stuck.retain(|group| group.minutes > 0);
        match &self.dump.occasion {
            _ if !stuck.is_empty() => self.hang(&stuck),
            Occasion::DataRace => self.data_race(),
            Occasion::Crash(message) if !is_requested(message) => None,
            _ => self.summary(),
        }
    }

    /// The longest wait first, then the largest group. The goroutine that writes the dump always runs, and is left out.
    fn in_state(&self, state: GoroutineState) -> Vec<&GoroutineGroup> {
        let all = self.dump.groups.iter();
        let mut groups: Vec<_> =
            all.filter(|it| it.state == state && it.function() != "Server.HandleStacksz").collect();
        groups.sort_by_key(|it| Reverse((it.minutes, it.count)));
        groups
    }

    fn hang(&self, stuck: &[&GoroutineGroup]) -> Option<Episode> {
        let matching =
            |it: &Signature| stuck.iter().find(|group| it.matches_frames(&group.functions));
        let lookup = Lookup::new(self.data, self.run, |it| it.deadlock && matching(it).is_some());
        let (longest, count) = (stuck.first()?, total(stuck));
        let named = lookup.defect.and_then(matching).unwrap_or(longest);
        let wait =
            format!("stuck for {} on a lock in ", quantity(named.minutes, "minute", "minutes"));
        let what = Phrase::from(wait).name(named.function()).sentence(&lookup.clause());
        let detail = quantity(count, "blocked goroutine", "blocked goroutines");
        let syscalls = self.in_state(GoroutineState::Syscall);
        let restart =
            Phrase::from("keep the dump, and restart ").subject().text(" if it still hangs");
        // A goroutine that waits for the disk holds the locks of its store meanwhile.
        let claim = match syscalls.first().filter(|it| it.minutes > 0) {
            Some(call) => {
                let disk = Phrase::from("check the disk of ")
                    .subject()
                    .text(", because a system call in ");
                Claim::new(Verb::BE, what, disk.name(call.function()).text(" does not return"))
                    .then(restart)
            }
            None => Claim::new(Verb::BE, what, restart).then(lookup.step(&place(self.dump))),
        };
        let claim = lookup.qualify(
            claim
                .together("stuck on a lock")
                .detail(detail)
                .afterwards(lookup.step(&place(self.dump))),
        );
        let waiting = &stuck[..stuck.len().min(LISTED_GROUPS / 2)];
        let groups = [waiting, &syscalls, &self.in_state(GoroutineState::Running)].concat();
        let episode = self.episode(("lock_wait", Severity::Critical), claim, &groups);
        Some(
            lookup.add_details(episode.detail("minutes", longest.minutes).detail("blocked", count)),
        )
    }

    fn data_race(&self) -> Option<Episode> {
        let accesses: Vec<_> = self.dump.groups.iter().take(2).collect();
        let mut functions = vec![accesses.first()?.function(), accesses.last()?.function()];
        functions.dedup();
        let what = Phrase::from("a data race in ").names(&functions);
        let claim =
            Claim::new(Verb::event("reported"), what, self.upgrade()).afterwards(self.upgrade());
        Some(self.episode(("data_race", Severity::Warning), claim, &accesses))
    }

    fn upgrade(&self) -> Phrase {
        Lookup::new(self.data, self.run, |_| false).step(&place(self.dump))
    }

    fn summary(&self) -> Option<Episode> {
        let active = [GoroutineState::Blocked, GoroutineState::Running, GoroutineState::Syscall];
        let mut groups: Vec<_> =
            active.into_iter().flat_map(|state| self.in_state(state)).collect();
        let mut detail = Phrase::from(quantity(self.dump.goroutines, "goroutine", "goroutines"));
        if groups.is_empty() {
            groups = self.dump.groups.iter().collect();
            groups.sort_by_key(|it| Reverse(it.count));
            groups.truncate(1);
        }
        for alike in groups.chunk_by(|a, b| a.state == b.state) {
            let words = format!(", {} {} in ", alike[0].count, state_in_words(alike[0].state));
            detail = detail.text(&words).name(alike[0].function());
        }
        let first = groups.first()?;
        let may_have_crashed = self.dump.goroutines == 1
            && self.dump.occasion == Occasion::Unknown
            && matches!(first.state, GoroutineState::Running | GoroutineState::Unknown);
        if may_have_crashed {
            let step = Phrase::from("find the panic or fatal error above ")
                .name(&place(self.dump))
                .text(", and analyze both together");
            let claim = Claim::new(
                Verb::event("printed"),
                Phrase::from("a stack in ").name(first.function()),
                step.clone(),
            )
            .detail("it may have crashed there")
            .then(self.upgrade())
            .afterwards(step)
            .in_part("the line that says why the stack was printed is missing");
            return Some(self.episode(("stack", Severity::Warning), claim, &groups));
        }
        let step = Phrase::from("if ").subject().text(" hangs or is busy, save its /stacksz again after five minutes, and see which goroutines have not moved");
        let claim = Claim::new(Verb::HAVE, "a goroutine dump", step.clone())
            .detail(detail)
            .afterwards(step)
            .in_part("a dump shows one moment, and this one states no wait of a minute or more for a lock");
        Some(self.episode(("dump", Severity::Info), claim, &groups))
    }

    fn episode(&self, grade: Grade, claim: Claim, groups: &[&GoroutineGroup]) -> Episode {
        let Self { server, run, dump, .. } = *self;
        let groups = groups.iter().take(LISTED_GROUPS);
        let row = |it: &&GoroutineGroup| json!({ "function": it.function(), "state": state_in_words(it.state), "count": it.count, "minutes": it.minutes });
        let next_start = server.between(Kind::Start, run.to + 1..i64::MAX).first();
        Episode::new(seat(server), grade, claim, run.to)
            .lasting(run.to, next_start.map(|start| start.first.time))
            .quoting(
                groups.clone().map(|it| quote(state_in_words(it.state), server, dump, it, run.to)),
            )
            .detail("goroutines", dump.goroutines)
            .detail("groups", groups.map(row).collect::<Value>())
    }
}
