//! The clients of each account, over all servers.

use std::collections::BTreeMap;
use std::sync::Arc;

use smol_str::SmolStr;

use super::clients::List;
use super::{Client, ClientLists, Hidden};
use crate::verdict::Reason;

/// The clients of each account on the servers that listed all of theirs.
pub(crate) struct AccountClients {
    servers: Arc<[List]>,
    /// For each client the place of its server, and its place in that list.
    places: BTreeMap<SmolStr, Vec<(usize, usize)>>,
    /// Why there may be further ones.
    hidden: Option<Hidden>,
}

impl AccountClients {
    /// Sorts the clients that matter to a check by account. A server counts as not listed if the account of one of
    /// them is unknown: that client may be of any account.
    pub(crate) fn of(
        lists: &ClientLists,
        matters: impl Fn(&Client<'_>) -> Result<bool, Hidden>,
    ) -> Self {
        let mut places: BTreeMap<&SmolStr, Vec<(usize, usize)>> = BTreeMap::new();
        let mut hiding = Vec::new();
        for (server, list) in lists.servers.iter().enumerate() {
            match accounts(list, &matters) {
                Ok(all) => {
                    for (at, account) in all {
                        places.entry(account).or_default().push((server, at));
                    }
                }
                Err(reason) => hiding.push((list.seat.clone(), reason)),
            }
        }
        Self {
            servers: Arc::clone(&lists.servers),
            places: places.into_iter().map(|(account, all)| (account.clone(), all)).collect(),
            hidden: Hidden::of_servers(hiding),
        }
    }

    /// The known clients of an account, server by server.
    pub(crate) fn listed<'a>(
        &'a self,
        account: &str,
    ) -> impl Iterator<Item = Client<'a>> + use<'a> {
        self.places.get(account).into_iter().flatten().filter_map(|(server, at)| {
            let list = self.servers.get(*server)?;
            list.client(list.listed.as_ref().ok()?.get(*at)?)
        })
    }

    /// Fails if accounts may have further clients.
    pub(crate) fn all_listed(&self) -> Result<(), Hidden> {
        self.hidden.clone().map_or(Ok(()), Err)
    }
}

/// The place and the account of each client in a list that matters.
fn accounts(
    list: &List,
    matters: impl Fn(&Client<'_>) -> Result<bool, Hidden>,
) -> Result<Vec<(usize, &SmolStr)>, Reason> {
    let mut all = Vec::new();
    for (at, listed) in list.listed.as_ref().map_err(|reason| *reason)?.iter().enumerate() {
        let Some(client) = list.client(listed) else { continue };
        if matters(&client).map_err(|hidden| hidden.reason)? {
            all.push((at, listed.account().ok_or(Reason::FieldUnseen)?));
        }
    }
    Ok(all)
}
