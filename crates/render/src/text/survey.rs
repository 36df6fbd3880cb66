//! The output of `inspect` as text.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::canvas::{Canvas, Tone};
use super::table::Table;
use super::{files, matrix, not_known, problems, streams};
use nats_hindsight_analyzer::report::{Input, Problem, runs};
use nats_hindsight_analyzer::survey::{Blind, EpochSurvey, ServerSurvey, Survey, SystemUnknown};
use nats_hindsight_analyzer::words::{self, clock, count};

/// Epochs, servers and files listed before the rest is only counted.
const ROWS: usize = 40;

/// The whole survey; `style` as in [`super::render`].
pub fn survey(survey: &Survey, style: bool) -> String {
    let mut canvas = Canvas::new(style);
    inputs(&mut canvas, survey);
    super::logs::draw(&mut canvas, &survey.logs, &survey.unknown_lines);
    super::platform::draw(&mut canvas, &survey.platform);
    epochs(&mut canvas, &survey.epochs);
    servers(&mut canvas, &survey.epochs);
    clocks(&mut canvas, &survey.epochs);
    streams::streams(&mut canvas, &survey.epochs);
    matrix::by_epoch(&mut canvas, &survey.epochs);
    matrix::by_server(&mut canvas, &survey.epochs);
    blind(&mut canvas, survey);
    unknown(&mut canvas, &survey.unknown);
    let problems: Vec<Problem> =
        survey.problems.iter().map(|problem| Problem::of_input(problem, None)).collect();
    problems::problems(&mut canvas, &problems, |uuid| {
        survey.epochs.iter().find(|epoch| epoch.uuid == uuid).map(|epoch| epoch.index)
    });
    canvas.into_text()
}

fn inputs(canvas: &mut Canvas, survey: &Survey) {
    let damaged = survey.epochs.iter().filter(|epoch| !epoch.whole).count();
    let partial = survey.epochs.iter().filter(|epoch| epoch.whole && !epoch.complete).count();
    let inputs: Vec<Input> = survey.inputs.iter().map(Input::from).collect();
    let counts = crate::files::counts(&inputs).map(|counts| format!(" ({counts})"));
    let head = format!(
        "{}{}, {}: {damaged} cut or damaged, {partial} with missing answers.",
        count(inputs.iter().flat_map(Input::files).count(), "file", "files"),
        counts.unwrap_or_default(),
        count(survey.epochs.len(), "epoch", "epochs"),
    );
    canvas.paragraph(0, &head);
    files::files(canvas, &inputs);
}

fn epochs(canvas: &mut Canvas, epochs: &[EpochSurvey]) {
    if epochs.is_empty() {
        return;
    }
    canvas.heading("Epochs");
    let shown = &epochs[..epochs.len().min(ROWS)];
    let column = |cell: &dyn Fn(&EpochSurvey) -> String| shown.iter().map(cell).collect();
    let mut table = Table::default();
    table.column("epoch", column(&|epoch| epoch.index.to_string()));
    table.column("start (UTC)", column(&|epoch| clock(&epoch.time)));
    table.column("system", column(&|epoch| epoch.system.clone()));
    table.column("state", column(&|epoch| state(epoch).to_owned()));
    table.column("servers", column(&|epoch| epoch.servers.len().to_string()));
    table.column("instances", column(&|epoch| epoch.instances.to_string()));
    table.draw(canvas, 2);
    canvas.rest(epochs.len(), ROWS, "in the JSON output");
}

fn state(epoch: &EpochSurvey) -> &'static str {
    match (epoch.whole, epoch.complete) {
        (false, _) => "damaged",
        (true, false) if epoch.interrupted => "interrupted",
        (true, false) => "partial",
        (true, true) => "complete",
    }
}

fn servers(canvas: &mut Canvas, epochs: &[EpochSurvey]) {
    let mut servers: BTreeMap<(&str, &str, &str, &str), BTreeSet<usize>> = BTreeMap::new();
    for epoch in epochs {
        for (id, ServerSurvey { name, cluster, version, .. }) in &epoch.servers {
            servers.entry((cluster, name, version, id)).or_default().insert(epoch.index);
        }
    }
    if servers.is_empty() {
        return;
    }
    canvas.heading("Servers that answered");
    let rows: Vec<_> = servers.iter().take(ROWS).collect();
    let mut table = Table::default();
    table.column("cluster", rows.iter().map(|((cluster, ..), _)| (*cluster).to_owned()).collect());
    table.column("server", rows.iter().map(|((_, name, ..), _)| (*name).to_owned()).collect());
    table.column(
        "version",
        rows.iter().map(|((_, _, version, _), _)| (*version).to_owned()).collect(),
    );
    table.column("id", rows.iter().map(|((.., id), _)| (*id).to_owned()).collect());
    let epochs = |epochs: &BTreeSet<usize>| words::epochs(&runs(epochs));
    table.column("answered in", rows.iter().map(|(_, epochs_seen)| epochs(epochs_seen)).collect());
    table.draw(canvas, 2);
    canvas.rest(servers.len(), ROWS, "in the JSON output");
}

/// The offset of each server's clock, the lowest and the highest of all epochs.
fn clocks(canvas: &mut Canvas, epochs: &[EpochSurvey]) {
    let mut clocks: BTreeMap<(&str, &str), (i64, i64, i64)> = BTreeMap::new();
    for server in epochs.iter().flat_map(|epoch| epoch.servers.values()) {
        let Some(clock) = server.clock else { continue };
        let (offset, error) = (clock.offset_us, clock.uncertainty_us);
        let seat = (server.cluster.as_str(), server.name.as_str());
        let (least, most, accuracy) = clocks.entry(seat).or_insert((offset, offset, error));
        *least = offset.min(*least);
        *most = offset.max(*most);
        *accuracy = error.max(*accuracy);
    }
    if clocks.is_empty() {
        return;
    }
    canvas.heading("Server clocks compared with the collector's (+ is ahead)");
    let rows: Vec<_> = clocks.iter().take(ROWS).collect();
    let mut table = Table::default();
    table.column("cluster", rows.iter().map(|((cluster, _), _)| (*cluster).to_owned()).collect());
    table.column("server", rows.iter().map(|((_, name), _)| (*name).to_owned()).collect());
    table.column("least", rows.iter().map(|(_, clock)| millis(clock.0)).collect());
    table.column("most", rows.iter().map(|(_, clock)| millis(clock.1)).collect());
    table.column("accuracy", rows.iter().map(|(_, clock)| accuracy(clock.2)).collect());
    table.draw(canvas, 2);
    canvas.rest(clocks.len(), ROWS, "in the JSON output");
}

/// Microseconds as signed milliseconds with one decimal.
fn millis(us: i64) -> String {
    let tenths = us.unsigned_abs() / 100;
    let sign = match (tenths, us < 0) {
        (0, _) => "",
        (_, true) => "-",
        (_, false) => "+",
    };
    format!("{sign}{}.{} ms", tenths / 10, tenths % 10)
}

/// Microseconds as milliseconds with one decimal, rounded up.
fn accuracy(us: i64) -> String {
    let tenths = us.unsigned_abs().div_ceil(100);
    format!("within {}.{} ms", tenths / 10, tenths % 10)
}

/// Missing judgements, as `analyze` shows them.
fn unknown(canvas: &mut Canvas, systems: &[SystemUnknown]) {
    for system in systems {
        if systems.len() > 1 {
            canvas.heading(&format!("System {}", system.system));
        }
        not_known::missing(canvas, &system.blind);
    }
}

fn blind(canvas: &mut Canvas, survey: &Survey) {
    canvas.heading("Checks without an endpoint that they need");
    if survey.epochs.is_empty() {
        canvas.line(2, &[(Tone::Plain, "all: there is no epoch to judge")]);
    } else if survey.blind.is_empty() {
        canvas.line(2, &[(Tone::Plain, "none")]);
    }
    for (blind, codes) in by_cause(&survey.blind) {
        let epochs: BTreeSet<usize> = blind.epochs.iter().copied().collect();
        let epochs = format!("  {}", words::epochs(&runs(&epochs)));
        canvas.line(2, &[(Tone::Strong, &blind.needs.join(" or ")), (Tone::Plain, &epochs)]);
        canvas.labelled(4, "why", &blind.why);
        canvas.labelled(4, "checks", &codes.join(", "));
        canvas.labelled(4, "to do", &blind.cure);
    }
    if survey.epochs.len() == 1 {
        canvas.paragraph(2, "With one epoch only, checks cannot see changes over time.");
    }
}

/// Checks that lack the same thing for the same reason are listed together: the cause of most first.
fn by_cause(blind: &[Blind]) -> Vec<(&Blind, Vec<&str>)> {
    let cause = |blind: &Blind| (blind.needs.clone(), blind.why.clone(), blind.epochs.clone());
    let mut groups: BTreeMap<_, (&Blind, Vec<&str>)> = BTreeMap::new();
    for one in blind {
        groups.entry(cause(one)).or_insert_with(|| (one, Vec::new())).1.push(one.code);
    }
    let mut groups: Vec<_> = groups.into_values().collect();
    groups.sort_by_key(|(_, codes)| Reverse(codes.len()));
    groups
}
