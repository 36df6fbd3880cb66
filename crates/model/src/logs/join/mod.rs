//! Puts the folded files together with each other and with the epochs.
//!
//! | module | answers |
//! |---|---|
//! | `parts`, `paths` | which fragments are one strand |
//! | `anchors` | what the epochs know of processes and connections |
//! | `banners` | where a process started whose banner is split or damaged |
//! | `naming` | whose lines they are |
//! | `clocks`, `pairs` | on which clock they are |
//! | `runs` | of which process they are |

mod anchors;
mod banners;
mod clocks;
mod naming;
mod pairs;
mod parts;
mod paths;
mod runs;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use super::scene::{Clock, Scene, SystemLogs, UnknownLine};
use super::stacks::share_version;
use crate::intake::{Intake, Problem};
use crate::systems::{Identity, System};
use anchors::Anchors;
use parts::Part;

/// Kind of the problem that `--log-zone` names a server that no log has.
pub const UNUSED_ZONE: &str = "log_zone_unused";

/// The label of a system of which only logs without a cluster name are known.
const NO_LABEL: &str = "logs";

/// Most addresses that each scene gets to know of the other logs.
const MAX_LISTENING: usize = 256;

/// Most forms of unknown lines that are kept for a system.
const UNKNOWN_FORMS: usize = 10;

/// The logs of an intake by system, and the problems of the zones that it was given. `systems` are those of its epochs.
pub fn of_systems(
    intake: &Intake,
    identities: &[Identity],
    systems: &[System],
) -> (Vec<SystemLogs>, Vec<Problem>) {
    let files = intake.logs();
    let mut parts = parts::of(&files);
    if parts.is_empty() {
        return (Vec::new(), Vec::new());
    }
    let anchors = Anchors::of(intake, identities, systems, &parts);
    naming::name(&mut parts, &anchors);
    let problems = clocks::set_known(&mut parts, &anchors, intake);
    let mut by_label: BTreeMap<String, Vec<Part>> = BTreeMap::new();
    let labels = labels(&parts, &anchors, systems);
    for (part, label) in parts.into_iter().zip(labels) {
        by_label.entry(label).or_default().push(part);
    }
    let logs = by_label.into_iter().map(|(label, parts)| {
        let system = systems.iter().position(|system| system.label == label);
        of_system(label, parts, system, &anchors)
    });
    (logs.collect(), problems)
}

/// The system of each part: that whose epochs have its server or its cluster, else one for each cluster name. Logs
/// without a cluster join the only system, or form one.
fn labels(parts: &[Part], anchors: &Anchors, systems: &[System]) -> Vec<String> {
    let taken: BTreeSet<&str> = systems.iter().map(|system| system.label.as_str()).collect();
    let own =
        |name: &str| if taken.contains(name) { format!("{name} (logs)") } else { name.to_owned() };
    let of_part = |part: &Part| match anchors.system_of(&part.seat) {
        Some(system) => Some(systems[system].label.clone()),
        None => part.seat.cluster.as_deref().map(own),
    };
    let labels: Vec<Option<String>> = parts.iter().map(of_part).collect();
    let all: BTreeSet<&str> =
        taken.iter().copied().chain(labels.iter().flatten().map(String::as_str)).collect();
    let rest =
        all.first().filter(|_| all.len() == 1).map_or_else(|| own(NO_LABEL), ToString::to_string);
    labels.iter().map(|label| label.as_ref().unwrap_or(&rest).clone()).collect()
}

fn of_system(
    label: String,
    mut parts: Vec<Part>,
    system: Option<usize>,
    anchors: &Anchors,
) -> SystemLogs {
    // A log without a banner is of the only cluster that there is.
    let of_epochs = anchors.seats().filter(|(of, _)| Some(*of) == system).map(|(_, seat)| seat);
    let seats = parts.iter().map(|part| &part.seat).chain(of_epochs);
    let clusters: BTreeSet<SmolStr> = seats.filter_map(|seat| seat.cluster.clone()).collect();
    for part in parts.iter_mut().filter(|part| part.is_stand_in() && clusters.len() == 1) {
        part.seat.cluster = part.seat.cluster.take().or(clusters.first().cloned());
    }
    let unknown = unknown(&parts);
    let mut routes = listening(&parts);
    routes.append(&mut anchors.routes(system));
    let scene =
        |(clock, parts)| Scene { clock, servers: runs::servers(parts), routes: routes.clone() };
    let mut scenes: Vec<Scene> = pairs::by_clock(parts).into_iter().map(scene).collect();
    share_version(&mut scenes);
    scenes.sort_by_key(|it| {
        let (from, to) = it.span();
        (it.clock != Clock::Utc, it.clock == Clock::Missing, Reverse((it.servers.len(), to - from)))
    });
    SystemLogs { label, scenes, unknown }
}

/// The servers by the addresses on which only they listen for routes. These also hold for logs on another clock.
fn listening(parts: &[Part]) -> BTreeMap<SmolStr, SmolStr> {
    let all = parts.iter().filter_map(|it| Some((it.fragment.banner.routes.clone()?, &it.seat)));
    let unique = naming::unique(all).into_iter().take(MAX_LISTENING);
    unique.filter_map(|(address, seat)| Some((address, seat?.name))).collect()
}

fn unknown(parts: &[Part]) -> Vec<UnknownLine> {
    let mut by_form: BTreeMap<&str, UnknownLine> = BTreeMap::new();
    for part in parts {
        for (form, count, line) in &part.unknown {
            let first = || UnknownLine {
                form: form.clone(),
                count: 0,
                place: format!("{}:{line}", part.file),
            };
            by_form.entry(form).or_insert_with(first).count += count;
        }
    }
    let mut all: Vec<UnknownLine> = by_form.into_values().collect();
    all.sort_by_key(|line| Reverse(line.count));
    all.truncate(UNKNOWN_FORMS);
    all
}
