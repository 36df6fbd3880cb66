//! `nats server report jetstream`: a summary of the servers, and then the meta group or a warning.

use std::collections::BTreeMap;

use nats_hindsight_snapshot::Endpoint;

use super::field::{Field, at, put};
use super::lines::{Line, Lines, captures, squeezed};
use super::output::Output;
use super::prompt::Recent;
use super::table::{Report, Table};
use super::value::{count, duration, flag, leading_count, negated, size, text, whole};
use crate::reading::{Kind, Node, Poll, RemarkKind, Value};

const COMMAND: &str = "nats server report jetstream";
const MEMBER_NAME: &str = "Connection Name|Name";

pub(super) const SUMMARY: Report =
    Report { command: COMMAND, columns: &["Server", "Streams", "Consumers"], read };

pub(super) const META_GROUP: Report = Report {
    command: COMMAND,
    columns: &[MEMBER_NAME, "Leader", "Current"],
    read: |table, _, _, out| {
        let mut servers = Servers::default();
        servers.add_group(table, out);
        servers.finish(None, out);
    },
};

const IDENTITY: &[Field] =
    &[at("Cluster", "server.cluster", text), at("Domain", "server.domain", text)];

const SERVER: &[Field] = &[
    IDENTITY[0],
    IDENTITY[1],
    at("Domain", "data.config.domain", text),
    at("Streams", "data.streams", count),
    at("Consumers", "data.consumers", count),
    at("Messages", "data.messages", count),
    at("Bytes", "data.bytes", size),
    at("Memory", "data.memory", size),
    at("File", "data.storage", size),
    at("API Req", "data.api.total", count),
    at("API Err", "data.api.errors", leading_count),
];

const META: &[Field] = &[
    at("Pending", "pending", count),
    // Servers that do not report it are shown with 0.
    at("Quorum Sz", "quorum_needed", |size| {
        Some(Some(whole(size)?).filter(|&size| size > 0).into())
    }),
];

const MEMBER: &[Field] = &[
    at("ID", "peer", text),
    at("Current", "current", flag),
    at("Online", "offline", negated),
    at("Offline", "offline", flag),
    at("Active", "active", duration),
    at("Lag", "lag", count),
];

struct Server {
    name: String,
    reply: Node,
    /// What is known of its `meta_cluster`, which it gets only if the report shows who leads or that nobody does.
    meta: Node,
    is_leader: bool,
}

impl Server {
    fn new(name: &str, reply: Node) -> Self {
        Self {
            name: name.to_owned(),
            meta: Node::object(reply.line, true),
            reply,
            is_leader: false,
        }
    }
}

#[derive(Default)]
struct Servers {
    list: Vec<Server>,
    /// The place of each in the list, by its name in the summary.
    places: BTreeMap<String, usize>,
}

impl Servers {
    /// The server of the summary that a member of the meta group is. Each table drops the domain that its own names
    /// share, so one may have `n1` where the other has `n1.east`.
    fn find(&self, member: &str, members: &BTreeMap<String, usize>) -> Option<usize> {
        let only_longer = |names: &BTreeMap<String, usize>, name: &str| {
            let mut longer = names.range(format!("{name}.")..format!("{name}/"));
            longer.next().filter(|_| longer.next().is_none()).map(|(_, &place)| place)
        };
        let shorter = || {
            let mut names = member.rmatch_indices('.').take(8).map(|(end, _)| &member[..end]);
            names.find_map(|name| only_longer(members, name).and(self.places.get(name).copied()))
        };
        self.places
            .get(member)
            .copied()
            .or_else(|| only_longer(&self.places, member))
            .or_else(shorter)
    }

    fn add_group(&mut self, table: &Table<'_>, out: &mut Output) {
        let names: BTreeMap<_, _> =
            table.rows_with(MEMBER_NAME).map(|(_, name)| name.to_owned()).zip(0..).collect();
        let (mut leader, mut replicas, mut places) = (None, Vec::new(), Vec::new());
        for (row, name) in table.rows_with(MEMBER_NAME) {
            let Some(mark) = table.cell(row, "Leader") else { continue };
            let is_leader = matches!(mark, "yes" | "true");
            let mut place = self.find(name, &names);
            if is_leader && place.is_none() {
                let mut reply = Node::object(row.line, true);
                if let Some(&[_, cluster]) = captures("{}Lead cluster: {}", &table.title).as_deref()
                {
                    put(&mut reply, "server.cluster", table.line, cluster);
                }
                place = Some(self.list.len());
                self.list.push(Server::new(name, reply));
            }
            let server = place.map(|place| &mut self.list[place]);
            let name = server.map_or(name.to_owned(), |server| {
                if server.name.len() < name.len() {
                    name.clone_into(&mut server.name);
                }
                server.name.clone()
            });
            places.extend(place);
            if is_leader {
                leader = place.map(|place| (place, Node::new(row.line, name.as_str())));
            } else {
                let mut replica = table.document(row, MEMBER, COMMAND, out);
                put(&mut replica, "name", row.line, name.as_str());
                replicas.push(replica);
            }
        }
        // The row of the leader may be among those that were left out.
        let starred = || {
            let place = self.only_leader().filter(|_| !table.is_whole())?;
            Some((place, Node::new(self.list[place].reply.line, self.list[place].name.as_str())))
        };
        let Some((leader_place, leader)) = leader.or_else(starred) else {
            let text = format!(
                "The meta group at line {} is not read, because none of its rows is the leader. Send the whole \
                 output of `{COMMAND}`.",
                table.line
            );
            return out.remark(RemarkKind::Unreadable, table.line, text);
        };
        let size = table.is_whole().then_some(replicas.len() as u64 + 1);
        for place in places.into_iter().chain([leader_place]) {
            let server = &mut self.list[place];
            // During a split, a leader is also a member in the table of another leader.
            if place == leader_place || !server.is_leader {
                server.meta.set("leader", leader.clone());
                put(&mut server.meta, "cluster_size", table.line, size);
            }
        }
        self.list[leader_place].is_leader = true;
        self.list[leader_place]
            .meta
            .set("replicas", Node::list(table.line, replicas, !table.is_whole()));
    }

    fn only_leader(&self) -> Option<usize> {
        let mut leaders = self.list.iter().enumerate().filter(|(_, server)| server.is_leader);
        leaders.next().filter(|_| leaders.next().is_none()).map(|(place, _)| place)
    }

    /// Without the table of the meta group, the star names the leader of its own domain.
    fn follow_star(&mut self) {
        let domain = |server: &Server| server.reply.text("server.domain").map(str::to_owned);
        let only = self.only_leader().map(|place| &self.list[place]);
        let only =
            only.map(|leader| (domain(leader), Node::new(leader.reply.line, leader.name.as_str())));
        for server in &mut self.list {
            if server.is_leader {
                put(&mut server.meta, "leader", server.reply.line, server.name.as_str());
            } else if let Some((_, leader)) =
                only.as_ref().filter(|(its, _)| *its == domain(server))
                && server.reply.text("server.cluster").is_some()
            {
                server.meta.set("leader", leader.clone());
            }
        }
    }

    fn finish(self, warning: Option<(u32, Poll)>, out: &mut Output) {
        for Server { name, mut reply, mut meta, .. } in self.list {
            let line = reply.line;
            put(&mut reply, "server.name", line, name.as_str());
            put(&mut reply, "server.jetstream", line, true);
            if reply.get("data").is_none() {
                reply.set("data", Node::object(line, true));
            }
            if let Some((line, poll)) = warning {
                // It is closed so that the leader that is left out means that there is none.
                meta =
                    Node::new(line, Value::Object { fields: meta.fields().to_vec(), open: false });
                put(&mut meta, "cluster_size", line, poll.expected);
                put(&mut meta, "snapshot", line, Value::Unknown);
            }
            let is_standalone =
                reply.get("server.cluster").is_some() && reply.text("server.cluster").is_none();
            if meta.get("leader").is_some() || (warning.is_some() && !is_standalone) {
                reply.set("data.meta_cluster", meta);
            }
            out.polled(Kind::Reply(Endpoint::JSZ), COMMAND, reply, warning.map(|(_, poll)| poll));
        }
    }
}

fn warning(line: Line<'_>) -> Option<Poll> {
    if !line.text.starts_with("WARNING:") {
        return None;
    }
    let text = squeezed(line.text);
    let pattern =
        "WARNING: No cluster meta leader found. The cluster expects {} nodes but only {} {}";
    let &[expected, answered, _] = captures(pattern, &text)?.as_slice() else { return None };
    Some(Poll { expected: whole(expected)?, answered: whole(answered)? })
}

/// Reads the warning where no summary precedes it.
pub(super) fn lone_warning(line: Line<'_>, out: &mut Output) -> bool {
    let Some(Poll { expected, answered }) = warning(line) else { return false };
    let text = format!(
        "JetStream has no meta leader: {answered} of {expected} servers answered `{COMMAND}`, and a quorum is {}.",
        expected / 2 + 1
    );
    out.remark(RemarkKind::Trouble, line.number, text);
    true
}

fn read(table: &Table<'_>, lines: &mut Lines<'_>, _: &Recent<'_>, out: &mut Output) {
    let is_of_account = table.title.to_ascii_lowercase().contains("for account");
    if is_of_account {
        let text = format!(
            "With `--account`, `{COMMAND}` shows the usage of one account, so only the servers and the meta group \
             are read from it. Without the flag it shows the usage of the servers."
        );
        out.remark(RemarkKind::Note, table.line, text);
    }
    let mut servers = Servers::default();
    for (row, marked) in table.rows_with("Server") {
        let name = marked.trim_end_matches('*');
        let reply =
            table.document(row, if is_of_account { IDENTITY } else { SERVER }, COMMAND, out);
        let meta = table.document(row, META, COMMAND, out);
        servers.places.insert(name.to_owned(), servers.list.len());
        servers.list.push(Server { meta, is_leader: name != marked, ..Server::new(name, reply) });
    }
    let mut groups = 0;
    // A report has one table for each meta group that answered.
    while groups < 64
        && let Some(group) = META_GROUP.take(lines, out)
    {
        servers.add_group(&group, out);
        groups += 1;
    }
    if groups == 0 {
        servers.follow_star();
    }
    let is_led = servers.list.iter().any(|server| server.is_leader);
    let mut after = *lines;
    let warning = after.next().and_then(|line| Some((line.number, warning(line)?)));
    let warning = warning.filter(|_| !is_led && !servers.list.is_empty());
    let is_clustered =
        servers.list.iter().any(|server| server.reply.text("server.cluster").is_some());
    if warning.is_some() {
        *lines = after;
    } else if !is_led && is_clustered && table.is_whole() {
        let text = format!(
            "No server in the output of `{COMMAND}` is marked as the meta leader. Unless the report was filtered, \
             JetStream has no meta leader, or the leader did not answer. `nats server request jetstream` shows which."
        );
        out.remark(RemarkKind::Trouble, table.line, text);
    }
    servers.finish(warning, out);
}
