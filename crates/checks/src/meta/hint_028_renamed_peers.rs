//! `HINT_028`: a server that came back under another name still counts in the meta group.
//!
//! It judges servers by the rows of their meta group.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::JetStream;
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use crate::check::{Check, Follow, Scan};
use crate::internal::Trouble;
use crate::kit::{
    Bad, Entries, Grouped, Hidden, History, Judged, Lead, ON_META_GROUPS, Outcome, SILENT_AFTER,
    Seen, report,
};
use crate::report::{Severity, Subject};
use crate::subjects::unheard;
use crate::verdict::{Claim, Command, Fact, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_028",
    slug: "renamed-peers",
    title: "a server that came back under another name still counts in the meta group",
    severity: Severity::Warning,
    category: "Health",
    subject: "server",
    thresholds: &[&SILENT_AFTER],
    scan: Scan::follow::<RenamedPeers>().finds(Trouble::ReplicaCount),
    page: include_str!("hint_028_renamed_peers.md"),
    ..ON_META_GROUPS
};

struct RenamedPeers;

/// What is remembered of a meta group.
#[derive(Default)]
struct Known {
    lead: Lead,
    /// Its peers when all were last online.
    whole: Vec<SmolStr>,
    /// The peers that others have replaced, with the size of the group and how many more may fail.
    stale: (Vec<SmolStr>, u64, u64),
    seats: BTreeMap<SmolStr, Subject>,
    facts: Vec<Fact>,
}

impl Follow for RenamedPeers {
    /// The meta groups, and why there is no JSZ at all.
    type Facts = (Arc<Entries<JetStream>>, Option<Reason>);
    type State = (History, BTreeMap<Arc<Subject>, Known>);
    const COLUMNS: &'static [&'static Declared] = <JetStream as Grouped>::GROUP;

    fn observe(view: &View<'_>) -> Self::Facts {
        (
            view.shared(|| Entries::of(view)),
            (!view.was_read(&Endpoint::JSZ)).then(|| unheard(view, &Endpoint::JSZ)),
        )
    }

    fn judge(
        (history, groups): &mut Self::State,
        (entries, unread): &Self::Facts,
        out: &mut Judging<'_>,
    ) {
        history.next_epoch(&entries.attendance);
        let attendance = &entries.attendance;
        let outside = |seat: Subject| {
            let is_known = entries.is_complete() && attendance.answered(seat.short_name());
            let judged = if is_known {
                Ok(Outcome::NotApplicable)
            } else {
                Err(unread.map_or_else(|| attendance.hidden_by(seat.short_name()), Hidden::from))
            };
            (seat, judged)
        };
        let mut verdicts: BTreeMap<Subject, Judged> = attendance.seats().map(outside).collect();
        for seen in entries.iter_after(history) {
            let known = groups.entry(Arc::clone(seen.subject())).or_default();
            let stale_before = known.stale.0.clone();
            let looked = known.look(&seen, out);
            let new = seen.context().names.iter().filter(|name| attendance.answered(name));
            known.seats.extend(new.map(|name| (name.clone(), attendance.seat(name))));
            for (name, seat) in &known.seats {
                // A removed peer needs a last verdict only to close its finding.
                if looked.is_ok()
                    && !seen.context().names.contains(name)
                    && !stale_before.contains(name)
                    && !known.stale.0.contains(name)
                {
                    continue;
                }
                let is_stale = known.stale.0.contains(name) && !attendance.answered(name);
                let judged = if is_stale {
                    known.finding(name).into()
                } else if known.whole.is_empty() && !attendance.answered(name) {
                    // No epoch shows the whole group, so another peer may have replaced this one.
                    looked.clone().and(Err(attendance.hidden_by(name)))
                } else {
                    looked.clone().map(|()| Outcome::Ok)
                };
                verdicts.insert(seat.clone(), judged);
            }
            // A peer that was removed has had its last verdict.
            if looked.is_ok() {
                known.seats.retain(|name, _| {
                    seen.context().names.contains(name) || seen.has_unnamed_members()
                });
            }
        }
        for (seat, judged) in verdicts {
            report(seat, judged, out);
        }
    }
}

impl Known {
    /// Without a leader no peer can be removed, so those that were stale stay so.
    fn look(&mut self, seen: &Seen<'_, JetStream>, at: &Judging<'_>) -> Result<(), Hidden> {
        let group = self.lead.group(seen, at)?;
        let silent: Vec<SmolStr> =
            group.names().into_iter().filter(|name| !seen.attendance().answered(name)).collect();
        let mut stale: Vec<SmolStr> =
            silent.iter().filter(|name| self.whole.contains(name)).cloned().collect();
        let added = group.size.saturating_sub(self.whole.len() as u64);
        if stale.len() as u64 > added {
            stale.retain(|name| self.stale.0.contains(name));
        }
        self.stale = (stale, group.size, group.heard.saturating_sub(group.needed));
        self.facts =
            group.facts.into_iter().map(|fact| fact.recorded_in(at.context.epoch)).collect();
        let names = &seen.context().names;
        if !seen.has_unnamed_members() && names.iter().all(|name| seen.attendance().answered(name))
        {
            self.whole.clone_from(names);
        }
        Ok(())
    }

    fn finding(&self, name: &str) -> Bad {
        let (_, size, spare) = self.stale;
        let margin = if spare == 0 {
            "no further server may fail".to_owned()
        } else {
            format!("{spare} more may fail")
        };
        let step = Phrase::from("confirm that ").subject().text(" will not return, and remove each old name with peer-remove once there is a meta leader");
        let claim = Claim::new(
            Verb::BE,
            "still counted in the meta group after being replaced",
            step,
        )
        .run(Command::new("nats server report jetstream"))
        .then("remove the old name. The messages of R1 streams that are assigned to it are lost")
        .run(Command::new("nats server cluster peer-remove").arg(name).changing())
        .detail(format!("it has {size} peers, and {margin}"))
        .concluded("the meta group grew by as many peers as went offline");
        Bad::of(Severity::Warning, claim)
            .detail("size", size)
            .detail("spare", spare)
            .facts(self.facts.clone())
    }
}
