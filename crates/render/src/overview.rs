//! Words of the overview that several formats share.

use std::net::IpAddr;

use nats_hindsight_analyzer::report::{Line, Moment, Sentence, SystemReport};
use nats_hindsight_analyzer::words::{
    capital, count, is_unknown, minute_beside, time_range, time_range_in,
};

/// How many systems there are, and how many of them have a caveat.
pub(crate) fn systems(systems: &[&SystemReport]) -> String {
    let all = count(systems.len(), "system", "systems");
    match systems.iter().filter(|system| !system.headline.caveat.is_empty()).count() {
        0 => all,
        partial => format!("{all}, {partial} not fully checked"),
    }
}

/// The label of a system and the time that was recorded: `prod, 21 Nov 2026, 12:20:55 to 12:22:31 UTC, 6 epochs`.
/// A label that nobody chose, such as the address that an archive was gathered from, is left out.
pub(crate) fn recorded(system: &SystemReport) -> String {
    let label = system.system.as_str();
    let is_default =
        ["saved", "localhost", "logs", "kubernetes", "errors", "profiles", "configuration"]
            .contains(&label)
            || label.parse::<IpAddr>().is_ok();
    let label = if is_default { String::new() } else { format!("{label}, ") };
    let text = match system.epochs.as_slice() {
        [] => "no epoch".to_owned(),
        [first, ..] if system.lacks_state() => {
            let zone = if system.clock.is_some() { ", zone not known" } else { "" };
            time_range_in(&first.time, system.end(), &system.zone()) + zone
        }
        [only] => time_range(&only.time, &only.time),
        all @ [first, .., last] => {
            format!("{}, {} epochs", time_range(&first.time, &last.time), all.len())
        }
    };
    let text = if system.logs.is_empty() {
        text
    } else {
        format!("{text}, {}", crate::logs::counted(system.logs.iter()))
    };
    if is_default { capital(&text) } else { label + &text }
}

/// When the findings of a row happened, last ended, were last seen, or last began if they are open. It is empty if
/// the recording has only one moment. `or_earlier` marks a time before which they may have begun.
pub(crate) fn when(line: &Line, system: &SystemReport, or_earlier: fn(String) -> String) -> String {
    let at = |moment: &Moment| minute_beside(moment.when(), system.end());
    let is_exact = line.since.at.is_some();
    if is_unknown(line.since.when()) || (system.epochs.len() == 1 && !is_exact) {
        return if line.until.is_some() { "over" } else { "" }.to_owned();
    }
    match (&line.until, &line.last_seen) {
        _ if line.momentary && is_exact => format!("at {}", at(&line.since)),
        _ if line.momentary => {
            let last = line.marks.iter().rfind(|mark| !["ok", "unknown"].contains(&mark.2));
            let last = last.and_then(|mark| system.epochs.get(mark.1));
            format!(
                "by {}",
                minute_beside(last.map_or(&line.since.time, |it| &it.time), system.end())
            )
        }
        (Some(until), _) => format!("until {}", at(until)),
        (None, Some(seen)) => format!("last seen at {}", at(seen)),
        (None, None) if line.last_good.is_none() && !is_exact => {
            format!("since {}", or_earlier(at(&line.since)))
        }
        (None, None) => format!("since {}", at(&line.since)),
    }
}

/// A clause as a whole sentence.
pub(crate) fn whole(clause: &Sentence) -> Sentence {
    clause.capitalized().text(if clause.to_string().ends_with('.') { "" } else { "." })
}
