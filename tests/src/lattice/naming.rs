//! Which replies and events name a subject.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_analyzer::check::{Check, Scan};
use nats_hindsight_analyzer::report::Subject;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::ExpectsLine;
use nats_hindsight_snapshot::wire::UserClaims;
use serde_json::Value;

use super::lost::{Lost, Record, records};
use crate::recording::{Epoch, Recording, Reply};

/// The names in one reply or event.
struct Names {
    endpoint: Endpoint,
    /// Servers and clusters: the one that answered and those it has routes to. Lists of client,
    /// leaf and gateway connections do not show cluster membership.
    members: BTreeSet<String>,
    /// Services, users and leaf nodes.
    others: BTreeSet<String>,
}

impl Names {
    fn has(&self, subject: &Subject, word: &str) -> bool {
        let of_members = matches!(subject, Subject::Cluster { .. } | Subject::Server { .. });
        if of_members { self.members.contains(word) } else { self.others.contains(word) }
    }
}

/// The names in every epoch of a recording.
pub(super) struct Naming {
    epochs: Vec<Vec<Names>>,
    expected: Vec<BTreeSet<String>>,
    /// The planned requests in each header: endpoints, and accounts by id and name.
    asked: Vec<BTreeSet<String>>,
    /// Addresses of servers without a configured name, by id.
    addresses: BTreeMap<String, String>,
}

impl Naming {
    pub(super) fn new(recording: &Recording) -> Self {
        let names = |epoch: &Epoch| records(epoch).map(|record| names(&record)).collect();
        Self {
            epochs: recording.epochs.iter().map(names).collect(),
            expected: recording.epochs.iter().map(|e| expected(&e.header.expects)).collect(),
            asked: recording.epochs.iter().map(asked).collect(),
            addresses: recording.epochs.iter().flat_map(addresses).collect(),
        }
    }

    /// Whether any record left in the epochs with a loss names the lost data.
    pub(super) fn is_known(&self, lost: &Lost) -> bool {
        lost.epochs.iter().any(|at| {
            let header = [&self.expected[*at], &self.asked[*at]];
            let headed = !lost.headers.contains(at)
                && header.iter().any(|words| lost.names.iter().any(|name| words.contains(name)));
            let mut left = self.members(*at, |place| !lost.records.contains(&(*at, place)));
            headed || left.any(|word| lost.names.contains(word))
        })
    }

    /// Whether nothing left in an epoch names a server whose replies are lost.
    pub(super) fn forgets_a_server(&self, epoch: usize, lost: &Lost) -> bool {
        let is_lost = |place| lost.records.contains(&(epoch, place));
        let left: BTreeSet<&String> = self.members(epoch, |place| !is_lost(place)).collect();
        let headed =
            |word: &String| !lost.headers.contains(&epoch) && self.expected[epoch].contains(word);
        let is_id = |word: &&String| word.len() == 56 && word.starts_with('N');
        let mut gone = self.members(epoch, is_lost).filter(is_id);
        gone.any(|id| !left.contains(id) && !headed(id))
    }

    /// The names of servers and clusters in some records of an epoch.
    fn members(
        &self,
        epoch: usize,
        wanted: impl Fn(usize) -> bool,
    ) -> impl Iterator<Item = &String> {
        let records = self.epochs[epoch].iter().enumerate();
        records.filter(move |(place, _)| wanted(*place)).flat_map(|(_, names)| &names.members)
    }

    /// The subject under its name in the whole recording. A server without a configured name goes
    /// by its address, or by its id if no reply has the address.
    pub(super) fn whole_name(&self, subject: &Subject) -> Subject {
        match subject {
            Subject::Server { cluster, server } => {
                let known = self.addresses.get(server.as_str());
                let server = known.map_or_else(|| server.clone(), Into::into);
                Subject::Server { cluster: cluster.clone(), server }
            }
            other => other.clone(),
        }
    }

    /// Whether a remaining record that the check declares names the subject. For a check that
    /// follows the sequence, earlier epochs and the expectations in their headers count too.
    pub(super) fn is_left(
        &self,
        check: &Check,
        subject: &Subject,
        epoch: usize,
        lost: &Lost,
    ) -> bool {
        let word = word(check, subject);
        let follows = matches!(check.scan, Scan::Follow(_));
        let from = if follows { 0 } else { epoch };
        (from..=epoch).any(|at| {
            let named = self.epochs[at].iter().enumerate().any(|(place, names)| {
                check.declares(&names.endpoint)
                    && names.has(subject, &word)
                    && !lost.records.contains(&(at, place))
            });
            let expected =
                follows && self.expected[at].contains(&word) && !lost.headers.contains(&at);
            named || expected
        })
    }
}

/// The name of a subject in replies that tell of it.
fn word(check: &Check, subject: &Subject) -> String {
    // The analyzer numbers further clusters and seats with the same name; replies do not have the
    // number.
    let plain = |name: &str| name.split('#').next().unwrap_or_default().to_owned();
    match subject {
        Subject::Cluster { cluster } => plain(cluster),
        Subject::Server { server, .. } => plain(server),
        // Every reply of its server has the same name.
        Subject::LeafNode { .. } if check.required.contains(&&[Endpoint::LEAFZ][..]) => {
            "-".to_owned()
        }
        Subject::LeafNode { leaf } => leaf.to_string(),
        Subject::Service { account_id, service, .. } => format!("{account_id}/{service}"),
        Subject::User { user_id, .. } => user_id.to_string(),
        Subject::Stream { stream, .. } => stream.to_string(),
        Subject::Consumer { consumer, .. } => consumer.to_string(),
        // Their names stand in other replies too, which do not tell of them.
        Subject::Account { .. }
        | Subject::Gateway { .. }
        | Subject::MetaGroup { .. }
        | Subject::Workload { .. }
        | Subject::Other => "-".to_owned(),
    }
}

fn expected(expects: &ExpectsLine) -> BTreeSet<String> {
    let servers = expects.servers.iter();
    let services = expects.services.iter();
    servers
        .flat_map(|s| [Some(s.id.clone()), Some(s.name.clone()), s.cluster.clone()])
        .flatten()
        .chain(services.map(|s| format!("{}/{}", s.account, s.name)))
        .collect()
}

fn asked(epoch: &Epoch) -> BTreeSet<String> {
    let endpoints = epoch.header.asked.endpoints.iter().map(ToString::to_string);
    let accounts = epoch.header.connections.iter().filter(|c| c.kind == "account");
    let named = accounts.flat_map(|c| [c.account.clone(), c.account_name.clone()]).flatten();
    endpoints.chain(named).collect()
}

fn addresses(epoch: &Epoch) -> Vec<(String, String)> {
    let varz = epoch.replies.iter().filter(|reply| reply.line.endpoint == Endpoint::VARZ);
    varz.filter_map(|reply| {
        let (server, data) = (&reply.body["server"], &reply.body["data"]);
        let id = server["id"].as_str().filter(|id| server["name"].as_str() == Some(id))?;
        Some((id.to_owned(), format!("{}:{}", data["host"].as_str()?, data["port"].as_u64()?)))
    })
    .collect()
}

fn names(record: &Record<'_>) -> Names {
    let (mut members, mut others) = (BTreeSet::new(), BTreeSet::new());
    match record {
        Record::Reply(reply) => {
            strings(&reply.body["server"], &mut members);
            if reply.line.endpoint == Endpoint::ROUTEZ {
                strings(&reply.body, &mut members);
            }
            // Closed connections belong to users and instances that have left.
            if reply.line.endpoint != Endpoint::CONNZ_CLOSED {
                strings(&reply.body, &mut others);
                others.extend(services(reply));
            }
        }
        Record::Event(event) => {
            strings(&event.body, &mut members);
            members.extend(event.subject.split('.').map(str::to_owned));
        }
    }
    Names { endpoint: record.endpoint().clone(), members, others }
}

/// Every text in a body, and the user in every JWT.
fn strings(value: &Value, words: &mut BTreeSet<String>) {
    match value {
        Value::String(text) => {
            words.extend(UserClaims::of(text).and_then(|claims| claims.sub));
            words.insert(text.clone());
        }
        Value::Array(rows) => rows.iter().for_each(|row| strings(row, words)),
        // A copy names its origin and tells nothing of it.
        Value::Object(map) => {
            let told = map.iter().filter(|(key, _)| !matches!(&***key, "mirror" | "sources"));
            told.for_each(|(_, value)| strings(value, words));
        }
        _ => {}
    }
}

/// Services, as `account/name`.
fn services(reply: &Reply) -> Vec<String> {
    let endpoint = &reply.line.endpoint;
    let account = reply.line.account.as_deref();
    if endpoint.as_str().starts_with("SRV_") {
        let (account, name) = (account.unwrap_or_default(), reply.body["name"].as_str());
        return name.map(|name| format!("{account}/{name}")).into_iter().collect();
    }
    let rows = reply.body["data"]["connections"].as_array();
    let filtered = reply.line.filter.as_ref().and_then(|filter| filter.account.as_deref());
    let named = rows.into_iter().flatten().flat_map(|row| {
        let account = row["account"].as_str().or(filtered).or(account).unwrap_or_default();
        listed(row).into_iter().map(move |name| format!("{account}/{name}"))
    });
    named.collect()
}

/// Names of services whose subjects a row of connections lists.
fn listed(row: &Value) -> Vec<String> {
    let mut texts = BTreeSet::new();
    strings(row, &mut texts);
    let of_services = texts.iter().filter_map(|text| text.strip_prefix("$SRV."));
    of_services.filter_map(|rest| Some(rest.split('.').nth(1)?.to_owned())).collect()
}
