//! How the requests behind an archive must have gone, from the replies that are there and those
//! that are missing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, FilterLine, OutcomeLine, Status};

/// What every release of `nats audit gather` asks of every server.
const ALWAYS_ASKED: [Endpoint; 8] = [
    Endpoint::VARZ,
    Endpoint::CONNZ,
    Endpoint::ROUTEZ,
    Endpoint::GATEWAYZ,
    Endpoint::LEAFZ,
    Endpoint::SUBSZ,
    Endpoint::ACCOUNTZ,
    Endpoint::HEALTHZ,
];

/// The note on a request whose reply is not in the archive.
const ABSENT: &str = "not in the archive: `nats audit gather` drops replies that come too late, and \
                      says so only in its log";

/// Why a reply is missing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Missing {
    /// People save what they think matters.
    #[default]
    NotSaved,
    /// `nats audit gather` asked, and the reply did not come in time.
    Unanswered,
    /// The archive ends early.
    Cut,
    /// Its files are there, and do not say which server they are from.
    Unreadable,
}

impl Missing {
    const fn outcome(self) -> (Status, &'static str) {
        match self {
            Self::NotSaved => (Status::Skipped, "not asked: no such reply was saved"),
            Self::Unanswered => (Status::Timeout, ABSENT),
            Self::Cut => (Status::Skipped, "not in the archive, which is cut short"),
            Self::Unreadable => (Status::Malformed, "the files of this server cannot be read"),
        }
    }
}

/// Pages of one endpoint and server.
#[derive(Clone, Copy, Debug, Default)]
struct PageCount {
    received: u64,
    missing: u64,
}

/// Which replies an archive should hold, and which of them it does.
#[derive(Debug, Default)]
pub(in crate::intake) struct ExpectedReplies {
    /// Endpoints that were asked even if there is no reply.
    always: Vec<Endpoint>,
    /// By server id and endpoint.
    pages: BTreeMap<(Arc<str>, Endpoint), PageCount>,
    /// Servers by id, and whether they run JetStream.
    servers: BTreeMap<Arc<str>, bool>,
    /// Server ids with accounts whose connections are missing.
    accounts: BTreeSet<(Arc<str>, Arc<str>)>,
    missing: Missing,
    /// Ids of servers whose files cannot be read.
    unreadable: BTreeSet<Arc<str>>,
}

impl ExpectedReplies {
    /// Those of `nats audit gather`, which asks every server for the same.
    pub(in crate::intake) fn of_gather() -> Self {
        Self { always: ALWAYS_ASKED.to_vec(), missing: Missing::Unanswered, ..Self::default() }
    }

    /// The archive ends early, so a missing reply says nothing about its server.
    pub(in crate::intake) fn cut_short(&mut self) {
        self.missing = Missing::Cut;
    }

    pub(in crate::intake) fn add_unreadable(&mut self, id: &Arc<str>) {
        self.unreadable.insert(Arc::clone(id));
    }

    pub(in crate::intake) fn add_server(&mut self, id: &Arc<str>, jetstream: bool) {
        *self.servers.entry(Arc::clone(id)).or_default() |= jetstream;
    }

    pub(in crate::intake) fn servers(&self) -> usize {
        self.servers.len()
    }

    pub(in crate::intake) fn has_server(&self, id: &str) -> bool {
        self.servers.contains_key(id)
    }

    pub(in crate::intake) fn add_page(&mut self, id: &Arc<str>, endpoint: &Endpoint) {
        self.count(id, endpoint).received += 1;
    }

    pub(in crate::intake) fn add_missing(
        &mut self,
        id: &Arc<str>,
        endpoint: &Endpoint,
        pages: u64,
    ) {
        self.count(id, endpoint).missing += pages;
    }

    /// Notes that the connections of an account are missing.
    pub(in crate::intake) fn add_missing_account(&mut self, id: &Arc<str>, account: &Arc<str>) {
        self.accounts.insert((Arc::clone(id), Arc::clone(account)));
    }

    fn count(&mut self, id: &Arc<str>, endpoint: &Endpoint) -> &mut PageCount {
        self.pages.entry((Arc::clone(id), endpoint.clone())).or_default()
    }

    /// The endpoints that were asked: those that always are, and those with a reply.
    pub(in crate::intake) fn asked(&self) -> Vec<Endpoint> {
        let answered = self.pages.keys().map(|(_, endpoint)| endpoint.clone());
        let all: BTreeSet<Endpoint> = self.always.iter().cloned().chain(answered).collect();
        all.into_iter().collect()
    }

    /// How the request to each server and endpoint went.
    pub(in crate::intake) fn captures(&self) -> Vec<CaptureLine> {
        let mut captures = Vec::new();
        for endpoint in self.asked() {
            if !self.pages.keys().any(|(_, answered)| *answered == endpoint) {
                captures.push(CaptureLine {
                    endpoint,
                    status: Status::Skipped,
                    note: Some("the archive holds no reply to it".to_owned()),
                    ..CaptureLine::default()
                });
                continue;
            }
            for (id, jetstream) in &self.servers {
                let pages = self.pages.get(&(Arc::clone(id), endpoint.clone()));
                // Servers without JetStream are not asked for JSZ.
                if pages.is_some() || endpoint != Endpoint::JSZ || *jetstream {
                    captures.push(self.capture(id, &endpoint, pages.copied().unwrap_or_default()));
                }
            }
        }
        captures.extend(self.accounts.iter().map(|(id, account)| CaptureLine {
            filter: Some(FilterLine { account: Some(account.to_string()), subject: None }),
            ..self.capture(id, &Endpoint::CONNZ, PageCount::default())
        }));
        captures
    }

    fn capture(&self, id: &Arc<str>, endpoint: &Endpoint, pages: PageCount) -> CaptureLine {
        let PageCount { received, missing } = pages;
        let (status, note) = match (received, missing) {
            (0, _) if self.unreadable.contains(id) => Missing::Unreadable.outcome(),
            (0, _) => self.missing.outcome(),
            (_, 0) => (Status::Ok, ""),
            _ => (Status::Partial, ABSENT),
        };
        CaptureLine {
            endpoint: endpoint.clone(),
            target: Some(id.to_string()),
            note: (status != Status::Ok).then(|| note.to_owned()),
            status,
            expected: Some(received.saturating_add(missing).max(1)),
            received,
            ..CaptureLine::default()
        }
    }
}

/// Counts captures by outcome, as the end of an epoch lists them.
pub(in crate::intake) fn count_outcomes(captures: &[CaptureLine]) -> Vec<OutcomeLine> {
    let mut counts: BTreeMap<(&Endpoint, &Option<String>, &str), (u64, &Status)> = BTreeMap::new();
    for capture in captures {
        let key = (&capture.endpoint, &capture.target, capture.status.as_str());
        counts.entry(key).or_insert((0, &capture.status)).0 += 1;
    }
    let outcomes = counts.into_iter().map(|((endpoint, target, _), (count, status))| {
        let (endpoint, target) = (endpoint.clone(), target.clone());
        OutcomeLine { endpoint, target, status: status.clone(), count }
    });
    outcomes.collect()
}
