//! Finds the account of a stream.
//!
//! JSZ has the account of each stream. An archive has only the account that `nats audit gather`
//! asked for. Servers up to 2.10.12 answer such a request with other accounts if they do not know
//! the one asked for. So an archive may file a stream under the wrong account.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use foldhash::fast::RandomState;
use jiff::Timestamp;
use smol_str::SmolStr;

use super::report::{account_name, account_of, filled, group};
use crate::epoch::JszRecord;
use crate::rows::Row;
use crate::rows::tables::{Stream, stream};

/// Identifies a stream without its account: its name, and its Raft group or the time of its
/// creation.
type Fingerprint<'a> = (&'a SmolStr, Option<&'a SmolStr>, Option<Timestamp>);

/// Accounts of streams.
#[derive(Default)]
pub(super) struct Accounts<'a> {
    /// As servers report them.
    reported: HashMap<Fingerprint<'a>, BTreeSet<&'a SmolStr>, RandomState>,
    /// As an archive files them.
    filed: HashMap<Fingerprint<'a>, BTreeSet<&'a SmolStr>, RandomState>,
    /// Ids of accounts, by their names.
    ids: HashMap<&'a SmolStr, BTreeSet<&'a SmolStr>, RandomState>,
}

/// Why the account under which an archive files a stream is in doubt.
pub(super) enum Conflict {
    /// Servers report the stream in these other accounts.
    Reported(BTreeSet<SmolStr>),
    /// The stream is filed under these accounts, and no server reports the right one.
    Filed(BTreeSet<SmolStr>),
}

impl<'a> Accounts<'a> {
    pub(super) fn of(records: &'a [Arc<JszRecord>]) -> Self {
        let mut accounts = Self::default();
        // Only an archive files streams, so without such files there is nothing to compare.
        if !records.iter().any(|record| record.filed) {
            return accounts;
        }
        let rows = |filed: bool| {
            let records = records.iter().filter(move |record| record.filed == filed);
            records.flat_map(|record| record.rows())
        };
        for stream in rows(false) {
            let Some(account) = account_of(stream) else { continue };
            if let Some(name) = account_name(stream) {
                accounts.ids.entry(name).or_default().insert(account);
            }
            if let Some(fingerprint) = fingerprint(stream) {
                accounts.reported.entry(fingerprint).or_default().insert(account);
            }
        }
        for stream in rows(true) {
            if let (Some(account), Some(fingerprint)) = (accounts.id(stream), fingerprint(stream)) {
                accounts.filed.entry(fingerprint).or_default().insert(account);
            }
        }
        accounts
    }

    /// The id of the account of a stream, even if the stream has only the name of the account.
    pub(super) fn id(&self, stream: Row<'a, Stream>) -> Option<&'a SmolStr> {
        let account = account_of(stream)?;
        let ids = self.ids.get(account).filter(|ids| ids.len() == 1 && !ids.contains(account));
        ids.and_then(BTreeSet::first).copied().or(Some(account))
    }

    /// Why the account under which a stream is filed is in doubt, if it is.
    pub(super) fn conflict(&self, stream: Row<'a, Stream>) -> Option<Conflict> {
        let (fingerprint, account) = (fingerprint(stream)?, self.id(stream)?);
        let owned = |all: &BTreeSet<&SmolStr>| all.iter().copied().cloned().collect();
        if let Some(reported) = self.reported.get(&fingerprint) {
            return (!reported.contains(&account)).then(|| Conflict::Reported(owned(reported)));
        }
        let filed = self.filed.get(&fingerprint).filter(|filed| filed.len() > 1)?;
        Some(Conflict::Filed(owned(filed)))
    }
}

fn fingerprint(row: Row<'_, Stream>) -> Option<Fingerprint<'_>> {
    let group = group(row);
    let created = if group.is_none() { Some(row.get(stream::CREATED).ok()?) } else { None };
    Some((filled(row, stream::NAME)?, group, created))
}
