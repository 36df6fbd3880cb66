//! Why a server restarted, as far as the recording shows.

use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::{Server, server};

use super::{ROLLING, Run, Runs, SECONDS, claim};
use crate::kit::{Bad, Judged, Seen, neighbours, per_cluster};
use crate::report::Severity;
use crate::verdict::{Judging, Reason, Verb, millis_between};
use crate::words;

const DAY_MS: i64 = 86_400_000;

/// Servers that are started together are no restart of each other.
const TOGETHER_MS: i64 = 60_000;

impl Runs {
    /// What kind of restart it is; `None` for an upgrade, which `SERVER_002` follows.
    pub(super) fn kind(
        &self,
        server: &Seen<'_, Server>,
        (since, before): (Timestamp, &Run),
        now: &Run,
        at: &Judging<'_>,
    ) -> Option<(&'static str, Severity)> {
        if before.version != now.version {
            return None;
        }
        if self.restarts.len() > 2 {
            return Some(("loop", Severity::Critical));
        }
        if before.leaves || server.attendance().said_farewell(&before.id) {
            return Some(("ordered", Severity::Info));
        }
        if self.listened.covers(before.seen, at.context.time) {
            return Some(("without_notice", Severity::Warning));
        }
        if before.digest.is_some() && now.digest.is_some() && before.digest != now.digest {
            return Some(("reconfigured", Severity::Info));
        }
        if is_rolling(server, since, before.start, at) {
            return Some(("rolling", Severity::Info));
        }
        Some(("not_known", Severity::Warning))
    }
}

/// Whether at least half of the cluster was started again, this server included.
fn is_rolling(
    server: &Seen<'_, Server>,
    since: Timestamp,
    start_before: Timestamp,
    at: &Judging<'_>,
) -> bool {
    let limit = at.settings.millis(&ROLLING);
    let is_restart = |start: Option<Timestamp>| {
        start.is_some_and(|start| {
            let recent = millis_between(start, at.context.time) <= limit;
            // What started after the first epoch was started again before its eyes.
            recent && (start > since || millis_between(start_before, start) > TOGETHER_MS)
        })
    };
    let starts = per_cluster(server, (), |all, ()| {
        let mut starts: Vec<_> = all.iter().map(|one| one.get(server::START).ok()).collect();
        starts.sort_unstable();
        Arc::new(starts)
    });
    let restarted = starts.len() - starts.partition_point(|start| !is_restart(*start));
    let others = restarted - usize::from(is_restart(server.get(server::START).ok()));
    others > 0 && (others + 1) * 2 >= starts.len()
}

/// One epoch shows no restart, but a young process among old ones of the same version does.
pub(super) fn first_epoch(server: &Seen<'_, Server>, now: &Run) -> Judged {
    let own = server.context().age_ms.unwrap_or(i64::MAX);
    let is_older = |other: Seen<'_, Server>| {
        let age = other.context().age_ms.unwrap_or_default();
        other.context().version == now.version && age / 10 >= own && age - own > TOGETHER_MS
    };
    let youngest = per_cluster(server, (), |all, ()| {
        all.iter().min_by_key(|one| one.context().age_ms).map(|one| Arc::clone(one.subject()))
    });
    let mut others = neighbours(server).peekable();
    if own >= DAY_MS
        || youngest.as_ref() != Some(server.subject())
        || others.peek().is_none()
        || !others.all(is_older)
    {
        return Err(Reason::FirstEpoch.into());
    }
    let peers =
        neighbours(server).filter_map(|other| other.context().age_ms).min().unwrap_or_default();
    let uptimes = format!(
        "uptime {}, compared with at least {}",
        words::duration_ms(own),
        words::no_less_than(peers)
    );
    let claim = claim::read_log(Verb::event("started"), "much later than its peers")
        .detail(uptimes.as_str())
        .concluded("the other servers run the same version and have at least ten times the uptime");
    let start = now.start.strftime(SECONDS);
    let summary = format!("the server restarted or joined at {start} UTC: {uptimes} on its peers");
    let columns = vec![server::START.declared()];
    Bad::new(Severity::Info, claim, summary)
        .noting(|it| it.start = Some(now.start))
        .kind("alone")
        .columns(columns)
        .into()
}
