//! Members of Raft groups, as another member sees them.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Row;
use nats_hindsight_model::rows::tables::Peer;
use smol_str::SmolStr;

use super::hidden::Hidden;
use crate::settings::Threshold;

/// When a member counts as silent.
pub(crate) static SILENT_AFTER: Threshold = Threshold::seconds(
    "silent_after",
    10,
    "time without contact to the leader after which a peer counts as offline",
);

/// A member of a group, as another one sees it.
#[derive(Clone, Debug)]
pub(crate) struct Member {
    pub(crate) name: SmolStr,
    current: bool,
    pub(super) offline: bool,
    pub(super) active_ns: u64,
}

impl Member {
    pub(super) fn of<P: Peer>(row: &Row<'_, P>) -> Result<Self, Hidden> {
        let current = row.get(P::CURRENT)?;
        // `nats consumer info` does not print it, and the time since the last word decides without it.
        let offline = row.get(P::OFFLINE).unwrap_or(false);
        // The reports of the `nats` tool have no times. A leader calls a member current only while it hears it.
        let active_ns = row
            .get(P::ACTIVE)
            .or_else(|missing| if current || offline { Ok(0) } else { Err(missing) })?;
        Ok(Self { name: row.get(P::NAME)?, current, offline, active_ns })
    }

    /// Whether the leader does not hear it. Servers call a killed member offline only after minutes,
    /// so the time since its last word counts as well. A leader that never heard of a member may be
    /// new itself.
    pub(super) fn is_silent(
        &self,
        leads_long: bool,
        answered: impl Fn() -> bool,
        after_ms: i64,
    ) -> bool {
        let after_ns = u64::try_from(after_ms).unwrap_or(0).saturating_mul(1_000_000);
        let never = self.active_ns == 0 && !self.current;
        self.offline || self.active_ns > after_ns || (never && (leads_long || !answered()))
    }

    /// For how many milliseconds it has been silent at least, if the leader has led for `leads_ms`.
    pub(super) fn silent_ms(&self, leads_ms: i64) -> i64 {
        let heard_ms = i64::try_from(self.active_ns / 1_000_000).unwrap_or(i64::MAX);
        if self.active_ns == 0 { leads_ms } else { heard_ms }
    }
}

/// The members that did not answer, and that every row lists as never seen.
pub(super) fn never_seen<'a, P: Peer>(
    rows: impl Iterator<Item = Row<'a, P>>,
    answered: impl Fn(&str) -> bool,
) -> Vec<SmolStr> {
    let mut all: BTreeMap<SmolStr, bool> = BTreeMap::new();
    for member in rows.filter_map(|row| Member::of(&row).ok()) {
        let is_unseen = member.offline || (member.active_ns == 0 && !member.current);
        *all.entry(member.name).or_insert(true) &= is_unseen;
    }
    all.into_iter()
        .filter(|(name, is_unseen)| *is_unseen && !answered(name))
        .map(|(name, _)| name)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::Member;

    fn member(offline: bool, current: bool, active_ms: u64) -> Member {
        Member { name: "a2".into(), current, offline, active_ns: active_ms * 1_000_000 }
    }

    #[test]
    fn a_member_is_silent_before_servers_call_it_offline() {
        // Ended cleanly, killed 11 s ago, and killed before this leader began.
        assert!(member(true, false, 0).is_silent(false, || true, 10_000));
        assert!(member(false, false, 11_000).is_silent(false, || true, 10_000));
        assert!(member(false, false, 0).is_silent(true, || true, 10_000));
        assert!(member(false, false, 0).is_silent(false, || false, 10_000));
        // Heard a moment ago, and not yet heard by a new leader.
        assert!(!member(false, false, 900).is_silent(true, || true, 10_000));
        assert!(!member(false, false, 0).is_silent(false, || true, 10_000));
        assert!(!member(false, true, 0).is_silent(true, || true, 10_000));
    }

    #[test]
    fn a_leader_knows_only_the_silence_since_it_began() {
        assert_eq!(member(false, false, 11_000).silent_ms(60_000), 11_000);
        assert_eq!(member(true, false, 0).silent_ms(60_000), 60_000);
    }
}
