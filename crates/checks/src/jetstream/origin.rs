//! What a stream copies from, as its leader sees it: the stream that it mirrors, or its sources.

use nats_hindsight_model::rows::tables::{JetStream, Source, Stream, jetstream, source, stream};
use nats_hindsight_model::rows::{Declared, Row};
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::internal::Relation;
use crate::kit::{Bad, Hidden, Seen};
use crate::report::Subject;
use crate::verdict::{Claim, Fact, Reason, millis_between};

/// The columns that tell it, and the metadata in which owners set thresholds.
pub(super) const COLUMNS: &[&Declared] = &[
    stream::METADATA.declared(),
    stream::MIRROR.declared(),
    stream::MIRROR_FILTER.declared(),
    stream::MIRROR_TRANSFORMS.declared(),
    stream::MIRROR_API.declared(),
    stream::MIRROR_LAG.declared(),
    stream::MIRROR_ACTIVE.declared(),
    stream::MIRROR_ERROR.declared(),
    stream::SOURCES.declared(),
    stream::FIRST_SEQ.declared(),
    stream::LAST_SEQ.declared(),
    stream::MESSAGES.declared(),
    stream::LEADER_SINCE.declared(),
    stream::CREATED.declared(),
    source::LAG.declared(),
    source::ACTIVE.declared(),
    source::ERROR.declared(),
    jetstream::NOW.declared(),
];

/// A stream from which another one copies.
pub(super) struct Origin {
    pub(super) name: SmolStr,
    /// Messages that it has and the copy lacks, as far as that is known.
    pub(super) behind: u64,
    /// Whether it may have more that the copy lacks, because this epoch does not show it.
    pub(super) may_have_more: bool,
    /// Nanoseconds since its last word; `None` if there was none and nothing shows since when.
    pub(super) silent_ns: Option<u64>,
    /// Whether the leader has never heard from it.
    pub(super) is_never_seen: bool,
    pub(super) error: SmolStr,
    pub(super) facts: Vec<Fact>,
}

/// Where a mirror stood when its origin was last seen, and how many messages it lacked.
pub(super) type Known = Option<(u64, u64)>;

impl Origin {
    /// All that a stream copies from. There are none if it copies nothing.
    pub(super) fn all(copy: &Seen<'_, Stream>, known: &mut Known) -> Result<Vec<Self>, Hidden> {
        let row = copy.row()?;
        // A stream with sources cannot be a mirror.
        let name = row.get(stream::MIRROR).or_else(|missing| {
            row.below::<Source>().next().map(|_| SmolStr::default()).ok_or(missing)
        })?;
        if name.is_empty() {
            return sources(&row)?.iter().map(|source| Self::of_source(copy, source)).collect();
        }
        let columns = [stream::MIRROR_LAG.declared(), stream::MIRROR_ACTIVE.declared()];
        // `lag` is what was left when the last message came, so it does not grow while nothing comes.
        let (missing, is_seen) = still_missing(copy, &row, known).unwrap_or((0, false));
        Ok(vec![Self {
            name,
            behind: row.get(stream::MIRROR_LAG)?.max(missing),
            may_have_more: !is_seen && copies_all(&row).unwrap_or(true),
            silent_ns: silent_ns(&row, row.get(stream::MIRROR_ACTIVE)?),
            is_never_seen: row.get(stream::MIRROR_ACTIVE)? < 0,
            error: row.get(stream::MIRROR_ERROR).unwrap_or_default(),
            facts: copy.facts(&row, &columns),
        }])
    }

    fn of_source(copy: &Seen<'_, Stream>, row: &Row<'_, Source>) -> Result<Self, Hidden> {
        let columns = [source::LAG.declared(), source::ACTIVE.declared()];
        Ok(Self {
            name: row.get(source::NAME)?,
            behind: row.get(source::LAG)?,
            may_have_more: false,
            silent_ns: silent_ns(&row.above(), row.get(source::ACTIVE)?),
            is_never_seen: row.get(source::ACTIVE)? < 0,
            error: row.get(source::ERROR).unwrap_or_default(),
            facts: copy.facts(row, &columns),
        })
    }

    /// It as a row of details.
    pub(super) fn to_json(&self) -> Value {
        let mut row = json!({ "origin": self.name, "behind": self.behind });
        if let Some(silent) = self.silent_ns {
            row["silent_s"] = (silent / 1_000_000_000).into();
        }
        if !self.error.is_empty() {
            row["error"] = self.error.as_str().into();
        }
        row
    }

    /// Names what explains that a copy hears nothing of it: its leader is lost, or its quorum.
    pub(super) fn explains(&self, copy: &Seen<'_, Stream>, claim: Claim) -> Claim {
        let Subject::Stream { account, account_id, domain, cluster, .. } = &**copy.subject() else {
            return claim;
        };
        let own = || Subject::Stream {
            account: account.clone(),
            account_id: account_id.clone(),
            domain: domain.clone(),
            cluster: cluster.clone(),
            stream: self.name.clone(),
        };
        let known = copy.sibling(None, &self.name);
        let hidden = known.as_ref().and_then(|origin| origin.row().err());
        let lost = hidden.iter().flat_map(Hidden::by).cloned();
        let claim = claim.related(Relation::MissingPeer, lost);
        let subject = known.map_or_else(own, |origin| Subject::clone(origin.subject()));
        claim.related(Relation::Origin, [subject])
    }
}

/// The sources that the leader of a stream tells.
pub(super) fn sources<'a>(row: &Row<'a, Stream>) -> Result<Vec<Row<'a, Source>>, Hidden> {
    let told: Vec<Row<'a, Source>> = row.below().collect();
    // A leader that has just begun may not tell them yet.
    if told.is_empty() && !row.get(stream::SOURCES)?.is_empty() {
        return Err(Reason::FieldUnseen.into());
    }
    Ok(told)
}

/// Cites each source, and what the owner of the stream has set.
pub(super) fn listed(stream: &Seen<'_, Stream>, sources: &[Row<'_, Source>], bad: Bad) -> Bad {
    let names = sources.iter().flat_map(|row| stream.facts(row, &[source::NAME.declared()]));
    bad.columns(vec![stream::METADATA.declared()]).facts(names)
}

/// The stream that a mirror copies as a whole, if the recording has it.
pub(super) fn mirrored<'a>(mirror: &Seen<'a, Stream>) -> Result<Option<Seen<'a, Stream>>, Hidden> {
    let row = mirror.row()?;
    if !copies_all(&row)? {
        return Ok(None);
    }
    Ok(mirror.sibling(domain(&row.get(stream::MIRROR_API)?), &row.get(stream::MIRROR)?))
}

/// Whether a mirror copies all messages of a stream in its own account.
pub(super) fn copies_all(mirror: &Row<'_, Stream>) -> Result<bool, Hidden> {
    let takes_part = !mirror.get(stream::MIRROR_FILTER)?.is_empty()
        || mirror.get(stream::MIRROR_TRANSFORMS).is_ok();
    let api = mirror.get(stream::MIRROR_API)?;
    Ok(!takes_part && (api.is_empty() || domain(&api).is_some()))
}

/// The domain in a prefix of the JetStream API.
fn domain(api: &str) -> Option<&str> {
    api.strip_prefix("$JS.").and_then(|rest| rest.strip_suffix(".API"))
}

/// How many messages of its origin a mirror lacks at least, and whether the origin shows it. One that is out
/// of sight has not got fewer.
fn still_missing(
    mirror: &Seen<'_, Stream>,
    row: &Row<'_, Stream>,
    known: &mut Known,
) -> Result<(u64, bool), Hidden> {
    let last = row.get(stream::LAST_SEQ)?;
    let seen = mirrored(mirror)?.and_then(|origin| missing(&origin, row).ok());
    if let Some(missing) = seen {
        *known = Some((last, missing));
    }
    let least =
        known.map_or(0, |(from, missing)| missing.saturating_sub(last.saturating_sub(from)));
    Ok((least, seen.is_some()))
}

/// How many messages of its origin a mirror lacks at least. Their sequences are the same. Messages that
/// the origin has deleted do not count, so this is not the difference of the last sequences.
pub(super) fn missing(origin: &Seen<'_, Stream>, mirror: &Row<'_, Stream>) -> Result<u64, Hidden> {
    let (origin, last) = (origin.row()?, mirror.get(stream::LAST_SEQ)?);
    let before = last.saturating_add(1).saturating_sub(origin.get(stream::FIRST_SEQ)?);
    Ok(origin.get(stream::MESSAGES)?.saturating_sub(before))
}

/// Whether a stream has more messages than sequences. On 2.10 a mirror takes over the last sequence of a
/// new origin, even a lower one, and keeps its messages.
pub(super) fn has_foreign_sequence(row: &Row<'_, Stream>) -> Result<bool, Hidden> {
    let after = row.get(stream::LAST_SEQ)?.saturating_add(1);
    Ok(row.get(stream::MESSAGES)? > after.saturating_sub(row.get(stream::FIRST_SEQ)?))
}

/// Nanoseconds since the last word. If there was none, its leader has waited since it began.
fn silent_ns(copy: &Row<'_, Stream>, active: i64) -> Option<u64> {
    let since_leader = || {
        let whole: Row<'_, JetStream> = copy.above();
        let since = copy.get(stream::LEADER_SINCE).ok()?;
        let waited_ms = millis_between(since, whole.get(jetstream::NOW).ok()?);
        Some(u64::try_from(waited_ms).ok()?.saturating_mul(1_000_000))
    };
    u64::try_from(active).ok().or_else(since_leader)
}
