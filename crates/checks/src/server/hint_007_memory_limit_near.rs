//! `HINT_007`: a server's memory usage is near GOMEMLIMIT or the limit of its container.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Judged, Level, MEMORY_USERS, ON_SERVER_LOAD, Open, RowCheck, Seen, WITH_STREAMS, scan,
    with_columns,
};
use crate::platform::memory_limit;
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_007",
    slug: "memory-limit-near",
    title: "a server's memory usage is near GOMEMLIMIT or the limit of its container",
    severity: Severity::Warning,
    category: "Saturation",
    enriching: WITH_STREAMS,
    thresholds: &[&SHARE],
    scan: scan::<MemoryLimitNear>().finds(Trouble::MemoryLimit).marks("memory"),
    page: include_str!("hint_007_memory_limit_near.md"),
    ..ON_SERVER_LOAD
};

static SHARE: Threshold =
    Threshold::percent("share", 90, "share of the limit at which it is reported");

struct MemoryLimitNear;

impl RowCheck for MemoryLimitNear {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &with_columns::<{ 3 + MEMORY_USERS.len() }>(
        &[server::MEMORY.declared(), server::MEMORY_LIMIT.declared(), server::START.declared()],
        MEMORY_USERS,
    );
    const CLIENTS: bool = true;
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let pods = at.settings.workloads();
        let of_pod = pods
            .and_then(|pods| memory_limit(pods, server.subject(), server.get(server::START).ok()?));
        // An old server does not report GOMEMLIMIT, and its container has a limit all the same.
        let own = server.get(server::MEMORY_LIMIT).or_else(|why| of_pod.map(|_| 0).ok_or(why))?;
        let of_pod = of_pod.filter(|(limit, _)| own == 0 || *limit < own);
        let limit = i64::try_from(of_pod.map_or(own, |(limit, _)| limit)).unwrap_or_default();
        let level = Level::of(server.get(server::MEMORY)?, limit);
        let memory = (
            |used| Reading::bytes("memory", used),
            of_pod.map_or("GOMEMLIMIT", |_| "container limit"),
        );
        level.measured(server.subject(), memory, at).judge(&SHARE, open, at, |level| {
            let step = Phrase::from("check whether ")
                .subject()
                .text(" needs all of its connections, subscriptions and memory streams");
            let name = of_pod.map_or_else(
                || "GOMEMLIMIT".to_owned(),
                |(_, limit)| format!("its container's limit of {limit}"),
            );
            let used = format!("{} % of {name} ({})", level.percent(), level.of_limit("bytes"));
            let claim = Claim::new(Verb::BE, "low on memory", step)
                .breakdown(server.memory_users())
                .run(Command::new("nats server info {server}"))
                .then(
                    "if the load is expected, raise GOMEMLIMIT and the container's memory \
                     limit together. This needs a restart, which empties R1 memory streams",
                )
                .detail(used.as_str())
                .afterwards(
                    Phrase::from(
                        "to find the cause, check which connections or memory streams grew on ",
                    )
                    .subject(),
                );
            let bad = Bad::new(Severity::Warning, claim, format!("the process uses {used}"))
                .columns(vec![
                    server::MEMORY.declared(),
                    server::MEMORY_LIMIT.declared(),
                    server::START.declared(),
                ]);
            if of_pod.is_some() {
                bad.noting(|it| it.kind = "container".into()).detail("limit_of", "container")
            } else {
                bad
            }
        })
    }
}
