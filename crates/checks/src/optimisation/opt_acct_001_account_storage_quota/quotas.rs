//! The storage limits of an account, each with what is used and reserved of it.

use nats_hindsight_model::rows::tables::account::detail;
use nats_hindsight_model::rows::tables::stream::account;
use nats_hindsight_model::rows::tables::{Account, AccountDetail, Stream, stream};
use nats_hindsight_model::rows::{Column, Declared, KeptRow, Row};
use smol_str::SmolStr;

use crate::kit::{Domain, Hidden, Seen, ToldRow};
use crate::report::Sentence;
use crate::verdict::{Fact, Reason};

/// The columns that limits and usage are in.
pub(super) const COLUMNS: [&Declared; 18] = [
    account::MAX_STORAGE.declared(),
    account::MAX_MEMORY.declared(),
    account::STORAGE.declared(),
    account::MEMORY.declared(),
    stream::STORAGE.declared(),
    stream::REPLICAS.declared(),
    stream::MAX_BYTES.declared(),
    stream::BYTES.declared(),
    detail::R1_MAX_STORAGE.declared(),
    detail::R1_MAX_MEMORY.declared(),
    detail::R2_MAX_STORAGE.declared(),
    detail::R2_MAX_MEMORY.declared(),
    detail::R3_MAX_STORAGE.declared(),
    detail::R3_MAX_MEMORY.declared(),
    detail::R4_MAX_STORAGE.declared(),
    detail::R4_MAX_MEMORY.declared(),
    detail::R5_MAX_STORAGE.declared(),
    detail::R5_MAX_MEMORY.declared(),
];

/// Limit and usage of an account, on disk and in memory.
const OWN: [[Column<Account, u64>; 2]; 2] =
    [[account::MAX_STORAGE, account::STORAGE], [account::MAX_MEMORY, account::MEMORY]];

/// The limits of the tiers R1 to R5, on disk and in memory.
const TIERS: [[Column<AccountDetail, i64>; 2]; 5] = [
    [detail::R1_MAX_STORAGE, detail::R1_MAX_MEMORY],
    [detail::R2_MAX_STORAGE, detail::R2_MAX_MEMORY],
    [detail::R3_MAX_STORAGE, detail::R3_MAX_MEMORY],
    [detail::R4_MAX_STORAGE, detail::R4_MAX_MEMORY],
    [detail::R5_MAX_STORAGE, detail::R5_MAX_MEMORY],
];

/// One limit, in bytes.
pub(super) struct Quota {
    pub(super) domain: SmolStr,
    pub(super) in_memory: bool,
    /// The replicas of the streams that it applies to, if limits are tiered.
    pub(super) tier: Option<u64>,
    pub(super) limit: u64,
    pub(super) used: u64,
    /// What streams reserve with `max_bytes`.
    pub(super) reserved: u64,
    pub(super) facts: Vec<Fact>,
}

impl Quota {
    /// What is used or reserved, whichever is more.
    pub(super) fn taken(&self) -> u64 {
        self.used.max(self.reserved)
    }

    pub(super) fn left(&self) -> u64 {
        self.limit.saturating_sub(self.taken())
    }
}

/// All limits of an account, and why some limit or usage is not known. What is known can still be a finding.
pub(super) fn quotas(account: &Seen<'_, Account>) -> (Vec<Quota>, Option<Hidden>) {
    let (mut all, mut hidden) = (Vec::new(), None);
    for (name, domain) in &account.context().domains {
        let mut found = Found { name, domain, all: &mut all };
        hidden = hidden.or(found.add(account).err());
    }
    (all, hidden)
}

/// The streams that count against a limit, each with the bytes that it uses or else reserves of it.
pub(super) fn streams(
    account: &Seen<'_, Account>,
    quota: &Quota,
    is_used: bool,
) -> Vec<(Sentence, u64)> {
    let share = |row: Row<'_, Stream>| {
        let copies = copies(&row, quota.in_memory, quota.tier).ok()??;
        let bytes = if is_used {
            row.get(stream::BYTES).ok()?
        } else {
            u64::try_from(row.get(stream::MAX_BYTES).ok()?).ok()?
        };
        Some((Sentence::default().name(row.text(stream::NAME)?), bytes.saturating_mul(copies)))
    };
    let domain = account.context().domains.get(&quota.domain).into_iter();
    domain
        .flat_map(|domain| &domain.streams)
        .filter_map(KeptRow::row::<Stream>)
        .filter_map(share)
        .collect()
}

/// How often a stream counts against a limit; `None` if it falls under another one. A tier counts each of its
/// streams once, and the limit of a whole account counts every replica.
fn copies(
    row: &Row<'_, Stream>,
    in_memory: bool,
    tier: Option<u64>,
) -> Result<Option<u64>, Hidden> {
    let replicas = row.get(stream::REPLICAS)?.max(1);
    let is_other = (row.get(stream::STORAGE)? == "memory") != in_memory;
    if is_other || tier.is_some_and(|tier| tier != replicas) {
        return Ok(None);
    }
    Ok(Some(if tier.is_some() { 1 } else { replicas }))
}

/// Collects the limits of one domain.
struct Found<'a> {
    name: &'a SmolStr,
    domain: &'a Domain,
    all: &'a mut Vec<Quota>,
}

impl<'a> Found<'a> {
    fn add(&mut self, account: &Seen<'_, Account>) -> Result<(), Hidden> {
        let [on_disk, in_memory] = OWN.map(|[limit, used]| self.fullest(limit, used));
        let own = [on_disk?, in_memory?];
        // JSZ has 0 for both if the limits are tiered.
        if own.iter().all(|one| one.limit == 0) {
            return self.add_tiers(account, &own);
        }
        let mut known = Ok(());
        for (one, in_memory) in own.iter().zip([false, true]) {
            if one.limit == 0 || one.limit == u64::MAX {
                continue;
            }
            let sums = self.sums(in_memory, None, one.used);
            let reserved = sums.as_ref().map_or(0, |sums| sums.reserved);
            let (domain, facts) = (self.name.clone(), one.told.facts(&one.row, &one.columns));
            let (limit, used) = (one.limit, one.used);
            self.all.push(Quota { domain, in_memory, tier: None, limit, used, reserved, facts });
            known = known.and(sums.map(drop));
        }
        known
    }

    fn add_tiers(&mut self, account: &Seen<'_, Account>, own: &[Own<'_>; 2]) -> Result<(), Hidden> {
        let (told, jwt) = account.detail()?;
        for (replicas, columns) in (1..).zip(TIERS) {
            for ((column, in_memory), own) in columns.into_iter().zip([false, true]).zip(own) {
                // Without a limit the tier allows nothing, and -1 allows everything.
                let Ok(limit @ 1..) = jwt.get(column) else { continue };
                let Sums { used, reserved } = self.sums(in_memory, Some(replicas), own.used)?;
                let (domain, facts) = (self.name.clone(), told.facts(&jwt, &[column.declared()]));
                let (tier, limit) = (Some(replicas), limit.unsigned_abs());
                self.all.push(Quota { domain, in_memory, tier, limit, used, reserved, facts });
            }
        }
        Ok(())
    }

    /// What the streams of one storage type hold and reserve. `total` is what the account uses of that type.
    fn sums(&self, in_memory: bool, tier: Option<u64>, total: u64) -> Result<Sums, Hidden> {
        // JSZ was requested without streams.
        if total > 0 && self.domain.streams.is_empty() {
            return Err(Reason::FieldUnseen.into());
        }
        let mut sums = Sums { used: 0, reserved: 0 };
        for row in self.domain.streams.iter().filter_map(KeptRow::row::<Stream>) {
            // Outside of tiers only reservations are summed, so nothing else has to be known of other streams.
            if tier.is_none() && row.get(stream::MAX_BYTES)? <= 0 {
                continue;
            }
            let Some(copies) = copies(&row, in_memory, tier)? else { continue };
            let max_bytes = u64::try_from(row.get(stream::MAX_BYTES)?).unwrap_or(0);
            sums.used = sums.used.saturating_add(row.get(stream::BYTES)?);
            sums.reserved = sums.reserved.saturating_add(max_bytes.saturating_mul(copies));
        }
        Ok(sums)
    }

    /// The reply with the highest usage. Servers learn of each other's usage with a delay.
    fn fullest(
        &self,
        limit: Column<Account, u64>,
        used: Column<Account, u64>,
    ) -> Result<Own<'a>, Hidden> {
        let own = |told: &'a ToldRow| {
            let (row, columns) =
                (told.read::<Account>().ok()?, [limit.declared(), used.declared()]);
            Some(Own { limit: row.get(limit).ok()?, used: row.get(used).ok()?, told, row, columns })
        };
        let all = self.domain.servers.iter().filter_map(own);
        all.max_by_key(|own| own.used).ok_or(Reason::FieldUnseen.into())
    }
}

/// The limit and the usage that one server reports of the whole account.
struct Own<'a> {
    limit: u64,
    used: u64,
    told: &'a ToldRow,
    row: Row<'a, Account>,
    columns: [&'static Declared; 2],
}

struct Sums {
    used: u64,
    reserved: u64,
}
