//! Lists the joins and the pods of a system, and adds them to its tables.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::platform::{
    Joined, Kind, Pod, Run, Sure, Workload, digest_of, full_name,
};
use smol_str::SmolStr;

use crate::engine::display::show_name;
use crate::report::{
    Join, Placed, Platform, PodRow, PodRun, Sentence, SourceCoverage, Subject, SystemReport,
    rfc3339,
};
use crate::words::count;

pub(super) fn add(report: &mut SystemReport, joined: &Joined, names: &BTreeMap<SmolStr, SmolStr>) {
    let mut platform = Platform::default();
    let kinds = |are_there: bool| {
        Kind::ALL
            .into_iter()
            .filter(|kind| joined.kinds.contains(kind) == are_there)
            .map(|kind| kind.name().to_owned())
            .collect()
    };
    (platform.kinds, platform.missing) = (kinds(true), kinds(false));
    (platform.newest, platform.epoch) = (joined.newest.map(rfc3339), joined.epoch);
    (platform.foreign, platform.other_workloads) = (joined.is_foreign, joined.others);
    for workload in &joined.workloads {
        for seat in &workload.servers {
            let subject =
                Subject::Server { cluster: seat.cluster.clone(), server: seat.server.clone() };
            platform.joins.push(join(subject, workload, Some(&seat.pod), seat.sure));
        }
        for served in &workload.services {
            let (account, service) = (&served.account, served.service.clone());
            let mut subject =
                Subject::Service { account: account.clone(), account_id: account.clone(), service };
            show_name(&mut subject, names);
            platform.joins.push(join(subject, workload, None, served.sure));
        }
        platform.pods.extend(workload.pods.iter().map(|pod| row(workload, pod)));
    }
    platform.joins.sort_by(|a, b| a.subject.cmp(&b.subject));
    if let Some(tables) = &mut report.tables {
        for row in tables.servers.iter_mut().flat_map(|table| &mut table.rows) {
            row.values.platform = placed(&platform, &row.subject);
        }
        for row in tables.services.iter_mut().flat_map(|table| &mut table.rows) {
            row.values.platform = placed(&platform, &row.subject);
        }
    }
    report.sources.push(SourceCoverage::of_pods(platform.pods.len()));
    if report.lacks_nats() {
        let part =
            Sentence::from(format!("{} of nats-server", count(platform.pods.len(), "pod", "pods")));
        (report.overview.says, report.overview.parts) = (part.clone(), vec![part]);
    }
    report.platform = Some(platform);
}

fn join(subject: Subject, workload: &Workload, pod: Option<&str>, sure: Sure) -> Join {
    let mut join = Join::default();
    (join.subject, join.workload) = (Some(subject), workload.full_name());
    join.pod = pod.map(|pod| format!("{}/{pod}", workload.namespace));
    (join.sure, join.because) = (sure.about().0.to_owned(), sure.about().1.to_owned());
    join
}

fn row(workload: &Workload, pod: &Pod) -> PodRow {
    let mut row = PodRow::default();
    (row.pod, row.workload, row.node) =
        (full_name(&pod.meta), workload.full_name(), pod.node.to_string());
    let main = workload.main(pod);
    let mut states = main.map(|it| &it.waiting).into_iter().chain([&pod.reason, &pod.phase]);
    row.state = states.find(|it| !it.is_empty()).map(ToString::to_string).unwrap_or_default();
    if let Some(main) = main {
        (row.image, row.memory_limit) = (main.image.to_string(), main.limit.to_string());
        row.digest = digest_of(main).map(|(_, digest)| digest.to_owned()).unwrap_or_default();
        (row.restarts, row.ready, row.runs) =
            (main.restarts, main.is_ready, main.runs.iter().map(run).collect());
    }
    row
}

fn run(run: &Run) -> PodRun {
    let mut row = PodRun::default();
    (row.started, row.finished) = (run.started.map(rfc3339), run.finished.map(rfc3339));
    (row.reason, row.exit_code) = (run.reason.to_string(), run.exit_code);
    row
}

fn placed(platform: &Platform, subject: &Subject) -> Option<Placed> {
    let (pods, mut placed) = (platform.pods_of(subject), Placed::default());
    let distinct = |of: fn(&PodRow) -> &String| {
        let all: BTreeSet<&String> =
            pods.iter().map(|pod| of(pod)).filter(|text| !text.is_empty()).collect();
        all.into_iter().cloned().collect()
    };
    (placed.pods, placed.nodes, placed.images) =
        (distinct(|it| &it.pod), distinct(|it| &it.node), distinct(|it| &it.image));
    placed.restarts = pods.iter().map(|pod| pod.restarts).fold(0, u64::saturating_add);
    (!pods.is_empty()).then_some(placed)
}
