//! Lists of connections, assembled from pages of CONNZ.

use std::collections::BTreeMap;
use std::sync::Arc;

use jiff::{SignedDuration, Timestamp};
use smol_str::SmolStr;

use crate::clocks::later_by_us;
use crate::epoch::{ConnectionRecord, ConnzPage, Owners};
use crate::order::Order as _;

/// The connections that a server listed once, on one page or several.
#[derive(Clone, Debug, Default)]
pub struct ConnectionList {
    /// Server id.
    pub server: SmolStr,
    /// Whether its pages came without an envelope, as replies over HTTP do.
    pub bare: bool,
    /// Account that the request was restricted to.
    pub account: Option<SmolStr>,
    /// Subject that the request was restricted to.
    pub subject: Option<SmolStr>,
    /// Whether every page is there, the last one is not full, and the total is the same on each.
    pub complete: bool,
    /// Whether a later list of the same request is complete and used instead.
    pub superseded: bool,
    /// Arrival of its last page, in microseconds from the start of the epoch.
    pub arrival_us: u64,
    /// The server's clock.
    pub now: Option<Timestamp>,
    /// How many rows it has.
    pub count: u64,
    /// How many connections the server counts on its first page.
    pub total: Option<u64>,
    /// Rows of its pages that subscribe to `$SRV`, or carry a JWT.
    pub(crate) pages: Vec<Arc<[ConnectionRecord]>>,
}

/// How much of its connections a server listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    /// All of them, in one list or in one for each account.
    All,
    /// Only those with a subscription to some subject, such as those of services, or of some accounts.
    Selected,
    /// A page is missing.
    Incomplete,
    /// None.
    Nothing,
}

/// The connection of an instance.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InstanceConnection {
    /// Server that holds it.
    pub server: SmolStr,
    /// Whether the list with it came without an envelope, as replies over HTTP do.
    pub bare: bool,
    /// Connection id.
    pub cid: u64,
    /// Name of the connection.
    pub name: Option<SmolStr>,
    /// Address.
    pub ip: Option<SmolStr>,
    /// Client library, from the field `lang`.
    pub client: Option<SmolStr>,
    /// Language of the client library: one for `nats.js`, `nats.ws` and `nats.deno`.
    pub lang: Option<SmolStr>,
    /// Version of the client library.
    pub library: Option<SmolStr>,
    /// When it connected, by the server's clock.
    pub start: Option<Timestamp>,
    /// Milliseconds since it connected, by the server's clock: a lower bound of the age.
    pub uptime_ms: Option<i64>,
    /// Microseconds from the start of the epoch to the arrival of the row; 0 in archives, which do
    /// not record it.
    pub arrival_us: u64,
}

/// Libraries for one language implement the service protocol alike.
fn language(lang: &str) -> SmolStr {
    match lang {
        "nats.js" | "nats.ws" | "nats.deno" => "javascript".into(),
        "python3" | "python2" => "python".into(),
        other => other.into(),
    }
}

impl ConnectionList {
    /// The connection of an instance that a row lists.
    pub(crate) fn connection(&self, row: &ConnectionRecord) -> InstanceConnection {
        let uptime = self.now.zip(row.start);
        InstanceConnection {
            server: self.server.clone(),
            bare: self.bare,
            cid: row.cid,
            name: row.name.clone(),
            ip: row.ip.clone(),
            client: row.lang.clone(),
            lang: row.lang.as_deref().map(language),
            library: row.version.clone(),
            start: row.start,
            uptime_ms: uptime
                .map(|(now, start)| (now.as_millisecond() - start.as_millisecond()).max(0)),
            arrival_us: self.arrival_us,
        }
    }

    /// Its rows that subscribe to `$SRV`, or carry a JWT.
    pub(crate) fn rows(&self) -> impl Iterator<Item = &ConnectionRecord> {
        self.pages.iter().flat_map(|page| page.iter())
    }

    /// The account of a row. If the row has none, it comes from a list of a single account: another
    /// one with the same connection, or this one.
    pub(crate) fn account_of(
        &self,
        row: &ConnectionRecord,
        owners: Option<&Owners>,
    ) -> Option<SmolStr> {
        let listed = || owners?.get(&self.server)?.get(&row.cid).cloned();
        row.account.clone().or_else(listed).or_else(|| self.account.clone())
    }

    /// Whether it lists every connection of an account's services to its server.
    pub fn covers(&self, account: &str) -> bool {
        self.complete
            && self.account.as_deref().is_none_or(|id| id == account)
            && self.subject.as_deref().is_none_or(|subject| subject == "$SRV.>")
    }
}

impl InstanceConnection {
    /// When it connected, by the clock of the epoch. This is never too early, because the row
    /// arrives after the server computed its age. In archives, it is the time by the server's
    /// clock.
    pub fn since(&self, epoch: Timestamp) -> Option<Timestamp> {
        if self.arrival_us == 0 {
            return self.start;
        }
        let uptime = SignedDuration::from_millis(self.uptime_ms?);
        later_by_us(epoch, self.arrival_us)?.checked_sub(uptime).ok()
    }
}

impl Extent {
    /// What these lists of one server show of its connections; `accounts` are those that it has.
    pub fn of(lists: &[&ConnectionList], accounts: &[SmolStr]) -> Self {
        let mut whole = lists.iter().filter(|list| list.complete && list.subject.is_none());
        let listed = |account: &SmolStr| {
            let mut whole = whole.clone();
            whole.any(|list| list.account.as_ref() == Some(account))
        };
        let in_parts = !accounts.is_empty() && accounts.iter().all(listed);
        if in_parts || whole.any(|list| list.account.is_none()) {
            return Self::All;
        }
        match lists {
            [] => Self::Nothing,
            lists if lists.iter().any(|list| list.subject.is_none() && !list.complete) => {
                Self::Incomplete
            }
            _ => Self::Selected,
        }
    }
}

/// Server, account and subject of a request.
type Scope<'a> = (&'a str, Option<&'a str>, Option<&'a str>);

/// Assembles pages into lists. A page at offset 0 begins a new list.
pub fn connection_lists(pages: &[ConnzPage]) -> Vec<ConnectionList> {
    let mut scopes: BTreeMap<Scope<'_>, Vec<&ConnzPage>> = BTreeMap::new();
    for page in pages {
        let scope = (page.server.as_str(), page.account.as_deref(), page.subject.as_deref());
        scopes.entry(scope).or_default().push(page);
    }
    let mut all = Vec::new();
    for pages in scopes.values_mut() {
        pages.order_by_key(|page| (page.arrival_us, page.offset));
        let mut of_scope: Vec<ConnectionList> = Vec::new();
        let mut open: Vec<&ConnzPage> = Vec::new();
        for page in pages.iter() {
            if page.offset == 0 && !open.is_empty() {
                of_scope.push(assemble(&std::mem::take(&mut open)));
            }
            open.push(page);
        }
        of_scope.push(assemble(&open));
        let newest = of_scope.iter().rposition(|list| list.complete);
        for (index, list) in of_scope.iter_mut().enumerate() {
            list.superseded = newest.is_some_and(|newest| newest > index);
        }
        all.extend(of_scope);
    }
    all
}

fn assemble(pages: &[&ConnzPage]) -> ConnectionList {
    let Some(first) = pages.first() else { return ConnectionList::default() };
    let mut next = 0;
    let mut whole = true;
    for (index, page) in pages.iter().enumerate() {
        let last = index + 1 == pages.len();
        whole &= page.offset == next && page.total == first.total;
        whole &= (page.rows < page.limit) == last;
        // The offset is untrusted and may be the largest number.
        next = page.offset.saturating_add(page.rows);
    }
    ConnectionList {
        server: first.server.clone(),
        bare: first.bare,
        account: first.account.clone(),
        subject: first.subject.clone(),
        complete: whole,
        superseded: false,
        arrival_us: pages.iter().map(|page| page.arrival_us).max().unwrap_or(0),
        now: pages.iter().filter_map(|page| page.now).max(),
        count: pages.iter().map(|page| page.rows).sum(),
        total: first.total,
        pages: pages.iter().map(|page| Arc::clone(&page.connections)).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_age_of_a_connection_counts_from_the_arrival_of_its_row() {
        let at = |second: i64| Timestamp::from_second(second).unwrap();
        let (start, uptime_ms) = (Some(at(93)), Some(10_000));
        let row = InstanceConnection { start, uptime_ms, ..InstanceConnection::default() };
        let timed = InstanceConnection { arrival_us: 3_000_000, ..row.clone() };
        assert_eq!(timed.since(at(100)), Some(at(93)));
        assert_eq!(row.since(at(100)), Some(at(93)), "an archive has no arrival");
    }

    fn page(offset: u64, rows: u64, total: u64, arrival_us: u64) -> ConnzPage {
        ConnzPage {
            server: "s".into(),
            offset,
            rows,
            limit: 10,
            total: Some(total),
            arrival_us,
            ..ConnzPage::default()
        }
    }

    #[test]
    fn the_last_page_of_a_complete_list_is_not_full() {
        assert!(connection_lists(&[page(0, 3, 3, 1)])[0].complete);
        assert!(!connection_lists(&[page(0, 10, 10, 1)])[0].complete);
        assert!(connection_lists(&[page(0, 10, 12, 1), page(10, 2, 12, 2)])[0].complete);
        assert!(!connection_lists(&[page(10, 2, 12, 2)])[0].complete);
    }

    #[test]
    fn all_connections_are_listed_at_once_or_by_account() {
        let of = |account: Option<&str>, subject: Option<&str>, complete| ConnectionList {
            account: account.map(SmolStr::new),
            subject: subject.map(SmolStr::new),
            complete,
            ..ConnectionList::default()
        };
        let accounts = ["A".into(), "B".into()];
        let extent = |lists: &[ConnectionList]| {
            Extent::of(&lists.iter().collect::<Vec<_>>(), accounts.as_slice())
        };
        let (a, b) = (of(Some("A"), None, true), of(Some("B"), None, true));
        assert_eq!(extent(&[of(None, None, true)]), Extent::All);
        assert_eq!(extent(&[a.clone(), b]), Extent::All);
        assert_eq!(extent(&[a.clone(), of(Some("B"), Some("$SRV.>"), true)]), Extent::Selected);
        assert_eq!(extent(&[a, of(None, None, false)]), Extent::Incomplete);
        assert_eq!(extent(&[]), Extent::Nothing);
    }

    #[test]
    fn a_list_whose_total_changes_is_not_complete() {
        assert!(!connection_lists(&[page(0, 10, 12, 1), page(10, 1, 11, 2)])[0].complete);
    }

    #[test]
    fn a_later_complete_list_supersedes_an_earlier_one() {
        let all = connection_lists(&[page(0, 3, 3, 1), page(0, 2, 2, 9)]);
        assert_eq!(all.len(), 2);
        assert!(all[0].superseded && !all[1].superseded);
    }
}
