//! A report of a large system, made up from copies of real findings. It proves what outputs cost.

use nats_hindsight_analyzer::report::{
    EpochRow, Event, Finding, Line, Mark, Moment, Report, ServerHistory, ServerRun, Subject,
    VerdictRun, rfc3339,
};

use crate::verdicts::recorded;

/// Findings of the report, at least.
const FINDINGS: usize = 300;
/// Its servers.
const SERVERS: usize = 500;
/// Its epochs.
const EPOCHS: usize = 10_000;
/// Seconds between two of its epochs.
const STEP: i64 = 60;

/// The report of 300 findings, 500 servers and 10,000 epochs.
///
/// # Panics
/// If the recording has no time.
pub fn large() -> Report {
    let mut report = recorded("hung-for-long").report.clone();
    let system = &mut report.systems[0];
    let start = match system.epochs[0].time.parse::<jiff::Timestamp>() {
        Ok(start) => start.as_second(),
        Err(error) => panic!("{error}"),
    };
    let time = |epoch: usize| {
        let second = start + STEP * i64::try_from(epoch).unwrap_or_default();
        jiff::Timestamp::from_second(second).map_or_else(|_| String::new(), rfc3339)
    };
    let stretch = Stretch { by: EPOCHS / system.epochs.len(), last: EPOCHS - 1, time: &time };
    let (findings, events) =
        (std::mem::take(&mut system.findings), std::mem::take(&mut system.events));
    for copy in 0..FINDINGS.div_ceil(findings.len()) {
        let findings = findings.iter().cloned();
        system.findings.extend(findings.map(|finding| stretch.finding(finding, copy)));
        system.events.extend(events.iter().map(|event| stretch.event(event, copy)));
    }
    let servers = std::mem::take(&mut system.servers);
    let of = |copy: usize| stretch.server(&servers[copy % servers.len()], copy);
    system.servers = (0..SERVERS).map(of).collect();
    let epoch = system.epochs[0].clone();
    let epochs = 0..EPOCHS;
    system.epochs =
        epochs.map(|index| EpochRow { index, time: time(index), ..epoch.clone() }).collect();
    system.pauses.clear();
    report
}

/// Makes each epoch many.
struct Stretch<'a> {
    by: usize,
    last: usize,
    time: &'a dyn Fn(usize) -> String,
}

impl Stretch<'_> {
    /// The first epoch of what was one, a little later in each copy.
    fn first(&self, epoch: usize, copy: usize) -> usize {
        if epoch == 0 { 0 } else { (epoch * self.by + copy % self.by).min(self.last) }
    }

    fn moment(&self, moment: &mut Moment, copy: usize) {
        moment.epoch = self.first(moment.epoch, copy);
        moment.time = (self.time)(moment.epoch);
    }

    fn run(&self, from: usize, to: usize, is_last: bool, copy: usize) -> (usize, usize) {
        let end = if is_last { self.last } else { self.first(to + 1, copy) - 1 };
        (self.first(from, copy), end)
    }

    fn finding(&self, mut finding: Finding, copy: usize) -> Finding {
        let ids = [Some(&mut finding.id), finding.explained_by.as_mut(), finding.told_by.as_mut()];
        ids.into_iter().flatten().for_each(|id| *id = format!("{copy:04}{id}"));
        if let Subject::Service { service: name, .. } | Subject::Server { server: name, .. } =
            &mut finding.subject
        {
            *name = format!("{name}-{copy}").into();
        }
        let opened = &mut finding.opened;
        let opened = [Some(&mut opened.moment), opened.last_ok.as_mut(), opened.last_good.as_mut()];
        opened.into_iter().flatten().for_each(|moment| self.moment(moment, copy));
        self.moment(&mut finding.last_seen, copy);
        if let Some(closed) = &mut finding.closed {
            self.moment(&mut closed.moment, copy);
        }
        finding.changes.iter_mut().for_each(|change| self.moment(&mut change.moment, copy));
        let count = finding.verdicts.len();
        for (at, VerdictRun(from, to, _)) in finding.verdicts.iter_mut().enumerate() {
            (*from, *to) = self.run(*from, *to, at + 1 == count, copy);
        }
        finding
    }

    fn event(&self, event: &Event, copy: usize) -> Event {
        let rename = |id: &String| format!("{copy:04}{id}");
        Event {
            root: rename(&event.root),
            causes: event.causes,
            rows: event.rows.iter().map(|row| row.iter().map(rename).collect()).collect(),
            lines: event.lines.iter().map(|line| self.line(line.clone(), copy)).collect(),
        }
    }

    fn line(&self, mut line: Line, copy: usize) -> Line {
        let moments = [Some(&mut line.since), line.last_good.as_mut(), line.until.as_mut()];
        moments.into_iter().flatten().for_each(|moment| self.moment(moment, copy));
        let count = line.marks.len();
        for (at, Mark(from, to, _)) in line.marks.iter_mut().enumerate() {
            (*from, *to) = self.run(*from, *to, at + 1 == count, copy);
        }
        line
    }

    /// Most servers never change, and each cluster has 25 of them.
    fn server(&self, history: &ServerHistory, copy: usize) -> ServerHistory {
        let mut runs = history.runs.clone();
        if !copy.is_multiple_of(40) {
            runs.truncate(1);
        }
        let count = runs.len();
        for (at, run) in runs.iter_mut().enumerate() {
            let ServerRun { from, to, .. } = run;
            (*from, *to) = self.run(*from, *to, at + 1 == count, copy);
        }
        let (cluster, server) = (format!("c{:02}", copy / 25), format!("n{copy:03}"));
        ServerHistory { cluster, server, runs }
    }
}
