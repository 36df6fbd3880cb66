//! Deals the parts of a scene out to servers and their processes. A burst belongs to the last process with its pid
//! that started before it, so the order of files and of exports does not matter.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::format_smolstr;

use super::banners::INFERRED;
use super::parts::{Part, Seat};
use crate::logs::SECOND;
use crate::logs::burst::Burst;
use crate::logs::catalogue::Kind;
use crate::logs::scene::{Run, Server};
use crate::logs::stacks::Dump;

/// Most servers of one name that are told apart.
const NAMESAKES: usize = 16;

/// The servers of the parts, by name.
pub(super) fn servers(parts: Vec<Part>) -> Vec<Server> {
    let mut by_seat: BTreeMap<Seat, Vec<Part>> = BTreeMap::new();
    for part in parts {
        by_seat.entry(part.seat.clone()).or_default().push(part);
    }
    let mut all: Vec<Server> =
        by_seat.into_iter().flat_map(|(seat, parts)| of_seat(&seat, parts)).collect();
    all.sort_by(|a, b| a.name.cmp(&b.name));
    all
}

/// A run with its bursts, and with the part that each of these is from.
type Dealt = (Run, Vec<(usize, Burst)>);

/// The runs of a server while its parts are dealt out.
#[derive(Default)]
struct Runs {
    all: Vec<Dealt>,
    /// By pid and start, and by start alone. A run whose start is not in the log has the earliest there is.
    by_pid: BTreeMap<(Option<i64>, i64), usize>,
    by_start: BTreeMap<i64, usize>,
}

impl Runs {
    fn begin(&mut self, pid: Option<i64>, start: i64, time: i64) -> usize {
        *self.by_pid.entry((pid, start)).or_insert_with(|| {
            let run =
                Run { pid, has_start: start > i64::MIN, from: time, to: time, ..Run::default() };
            self.by_start.insert(time, self.all.len());
            self.all.push((run, Vec::new()));
            self.all.len() - 1
        })
    }

    /// The run of a line, which grows to hold it.
    fn at(&mut self, part: &Part, time: i64) -> &mut Dealt {
        let pid = part.fragment.pid;
        let known = match part.fragment.start() {
            Some(start) => self.by_pid.get(&(pid, start)),
            None if pid.is_none() => self.by_start.range(..=time).next_back().map(|(_, at)| at),
            None => self.by_pid.range((pid, i64::MIN)..=(pid, time)).next_back().map(|(_, at)| at),
        };
        let at = known.copied().unwrap_or_else(|| self.begin(pid, i64::MIN, time));
        let run = &mut self.all[at].0;
        (run.from, run.to) = (run.from.min(time), run.to.max(time));
        run.strands.insert(part.strand);
        &mut self.all[at]
    }
}

fn of_seat(seat: &Seat, mut parts: Vec<Part>) -> Vec<Server> {
    parts.sort_by_key(|part| part.fragment.from);
    let mut runs = Runs::default();
    for fragment in parts.iter().map(|part| &part.fragment) {
        if let Some(start) = fragment.start() {
            runs.begin(fragment.pid, start, start);
        }
    }
    for (number, part) in parts.iter_mut().enumerate() {
        let (run, _) = runs.at(part, part.fragment.from);
        run.banner.complete(&part.fragment.banner);
        run.lines += part.fragment.lines;
        let (run, _) = runs.at(part, part.fragment.to);
        run.inferred_version =
            run.inferred_version.take().or(part.fragment.inferred_version.take());
        let dumps = part.fragment.dumps.drain(..);
        run.dumps.extend(dumps.map(|dump| Dump { file: part.file.clone(), ..dump }));
        let is_one_run = part.fragment.start().map(|_| part.fragment.from);
        if let Some(from) = is_one_run {
            let bursts = &mut runs.at(part, from).1;
            bursts.extend(part.fragment.bursts.drain(..).map(|burst| (number, burst)));
        }
        for burst in std::mem::take(&mut part.fragment.bursts) {
            let (run, bursts) = runs.at(part, burst.first.time);
            run.to = run.to.max(burst.last().time);
            bursts.push((number, burst));
        }
    }
    let namesakes = namesakes(runs.all).into_iter().enumerate();
    namesakes.map(|(number, runs)| server(seat, number, &parts, runs)).collect()
}

/// Two processes of one name that were ready at the same time are two servers, not a restart.
fn namesakes(mut runs: Vec<Dealt>) -> Vec<Vec<Dealt>> {
    runs.sort_by_key(|(run, _)| (run.from, run.has_start));
    let mut servers: Vec<(i64, Vec<_>)> = Vec::new();
    for (run, bursts) in runs {
        let is_ready = bursts.iter().any(|(_, burst)| burst.kind == Kind::Ready);
        let is_full = servers.len() == NAMESAKES;
        let is_free = |(until, _): &(i64, _)| !is_ready || is_full || *until <= run.from + SECOND;
        let shares_strand = |at: &usize| {
            servers[*at]
                .1
                .last()
                .is_some_and(|(last, _): &(Run, _)| !last.strands.is_disjoint(&run.strands))
        };
        let mut free = (0..servers.len()).filter(|at| is_free(&servers[*at]));
        let at = free.clone().find(shares_strand).or(free.next()).unwrap_or(servers.len());
        if at == servers.len() {
            servers.push((i64::MIN, Vec::new()));
        }
        servers[at].0 = servers[at].0.max(if is_ready { run.to } else { i64::MIN });
        servers[at].1.push((run, bursts));
    }
    servers.into_iter().map(|(_, runs)| runs).collect()
}

fn server(seat: &Seat, number: usize, parts: &[Part], runs: Vec<Dealt>) -> Server {
    let strands: BTreeSet<usize> = runs.iter().flat_map(|(run, _)| &run.strands).copied().collect();
    let parts: Vec<&Part> = parts.iter().filter(|part| strands.contains(&part.strand)).collect();
    let (runs, bursts): (Vec<Run>, Vec<_>) = runs.into_iter().unzip();
    let of_run = |(run, bursts): (usize, Vec<(usize, Burst)>)| {
        without_repeats(bursts).into_iter().map(move |burst| Burst { run, ..burst })
    };
    let mut bursts: Vec<Burst> = bursts.into_iter().enumerate().flat_map(of_run).collect();
    bursts.sort_by_key(|burst| (burst.kind, burst.first.time));
    let started: BTreeSet<usize> = bursts
        .iter()
        .filter(|it| it.kind == Kind::Start && it.class != INFERRED)
        .map(|it| it.run)
        .collect();
    // Servers before 2.2 have their version in the line of the start. A log may also end with that line.
    let lacks_version = |at: &usize| runs[*at].banner.version.is_none() && runs[*at].lines > 1;
    let never_ran = !bursts.is_empty() && bursts.iter().all(|it| it.kind == Kind::ConfigRefused);
    let files: BTreeSet<_> = parts.iter().map(|part| part.file.clone()).collect();
    Server {
        name: if number == 0 {
            seat.name.clone()
        } else {
            format_smolstr!("{}#{}", seat.name, number + 1)
        },
        cluster: seat.cluster.clone(),
        named_by: parts.iter().map(|part| part.named_by).min().unwrap_or(parts[0].named_by),
        offset: parts[0].offset,
        zone_by: parts[0].zone_by,
        files: files.into_iter().collect(),
        unknown: parts.iter().map(|part| part.fragment.unknown).sum(),
        is_excerpt: !(never_ran || parts.iter().any(|part| part.fragment.has_info))
            || started.iter().any(lacks_version),
        is_mixed: parts.iter().all(|part| part.is_mixed),
        from: runs.iter().map(|run| run.from).min().unwrap_or(0),
        to: runs.iter().map(|run| run.to).max().unwrap_or(0),
        runs,
        bursts,
    }
}

/// Lines that came twice count once. They are in bursts that say the same at the same time, from two parts.
fn without_repeats(mut bursts: Vec<(usize, Burst)>) -> Vec<Burst> {
    bursts.sort_by(|(_, a), (_, b)| {
        (a.key(), a.first.time, b.count).cmp(&(b.key(), b.first.time, a.count))
    });
    bursts.dedup_by(|(part, next), (other, kept)| {
        let is_twin = next.first.time == kept.first.time && next.first.text == kept.first.text;
        let is_repeat = next.key() == kept.key()
            && next.first.time <= kept.last().time
            && (part != other || is_twin);
        if is_repeat && next.count > kept.count {
            std::mem::swap(next, kept);
        }
        is_repeat
    });
    bursts.into_iter().map(|(_, burst)| burst).collect()
}
