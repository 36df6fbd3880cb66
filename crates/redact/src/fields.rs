//! The allow-list. It is made of what the model declares, so a new column is part of it and nothing else is.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use nats_hindsight_model::rows::holds::{self, Field};
use nats_hindsight_model::rows::{Holds, TableKind, Type, tables};
use nats_hindsight_snapshot::Endpoint;

/// A place in a reply, and what may be in it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Node {
    pub(crate) value: Option<(Type, Holds)>,
    /// Sorted by name.
    fields: Vec<(&'static str, Node)>,
    /// The entries of a list, or the values of an object whose keys are names.
    pub(crate) rows: Option<Box<Node>>,
    /// What those keys hold.
    pub(crate) keys: Option<Holds>,
}

impl Node {
    pub(crate) fn field(&self, name: &str) -> Option<&Self> {
        let at =
            self.fields.binary_search_by(|(own, _)| (own.len(), *own).cmp(&(name.len(), name)));
        Some(&self.fields[at.ok()?].1)
    }

    fn at(&mut self, path: &'static str) -> &mut Self {
        path.split('.').filter(|name| !name.is_empty()).fold(self, |node, name| {
            let found =
                node.fields.binary_search_by_key(&(name.len(), name), |(own, _)| (own.len(), own));
            let at = found.unwrap_or_else(|at| {
                node.fields.insert(at, (name, Self::default()));
                at
            });
            &mut node.fields[at].1
        })
    }

    fn with(mut self, fields: &[Field]) -> Self {
        for (path, kind, holds) in fields {
            self.at(path).value = Some((*kind, *holds));
        }
        self
    }

    fn with_node(mut self, path: &'static str, node: Self) -> Self {
        *self.at(path) = node;
        self
    }

    fn of_table(table: TableKind) -> Self {
        let columns = tables::columns(table).iter().filter(|column| !column.path.is_empty());
        let columns: Vec<Field> = columns.map(|it| (it.path, it.of, it.holds)).collect();
        let mut node = Self::default().with(&holds::besides_columns(table)).with(&columns);
        for below in TableKind::ALL {
            let Some((_, path)) = below.list().filter(|(above, _)| *above == table) else {
                continue;
            };
            let list = node.at(path);
            list.rows = Some(Box::new(Self::of_table(below)));
            list.keys = tables::name_of(below).filter(|_| below.is_map()).map(|name| name.holds);
        }
        node
    }

    fn list(&self, path: &str, all: &mut Vec<(String, &'static str)>) {
        all.extend(self.value.map(|value| (path.to_owned(), treatment(value))));
        for (name, node) in &self.fields {
            node.list(&format!("{path}.{name}"), all);
        }
        if let Some(rows) = &self.rows {
            all.extend(
                self.keys.map(|holds| (format!("{path}.KEY"), treatment((Type::Text, holds)))),
            );
            rows.list(&format!("{path}{}", if self.keys.is_some() { ".KEY" } else { "[]" }), all);
        }
    }
}

fn treatment(value: (Type, Holds)) -> &'static str {
    match value {
        (Type::Presence, _) => "kept: that it exists",
        (Type::Labels, _) => "replaced: metadata",
        (Type::Text | Type::Names, Holds::Name) => "replaced: name",
        (Type::Text | Type::Names, Holds::Address) => "replaced: address",
        (Type::Text | Type::Names, Holds::User) => "replaced: user",
        (Type::Text | Type::Names, Holds::Peer) => "replaced: id of a Raft peer",
        (Type::Text | Type::Names, Holds::Version) => "kept: version, with its suffix replaced",
        (Type::Text | Type::Names, Holds::Jwt) => "replaced: JWT",
        (Type::Text | Type::Names, Holds::Message) => "kept: fixed words, with all others replaced",
        (Type::Text | Type::Names, _) => "replaced: free text",
        (Type::Time | Type::Duration, _) => "kept: time",
        (Type::Flag, _) => "kept: flag",
        _ => "kept: number",
    }
}

/// The reply of each endpoint as a monitoring port or a service sends it, and in its envelope.
static REPLIES: LazyLock<BTreeMap<Endpoint, [Node; 2]>> = LazyLock::new(|| {
    let sender = Node::default().with(holds::SENDER);
    let envelope = Node::default().with_node("server", sender.clone());
    let served =
        Node { rows: Some(Box::new(Node::default().with(holds::SERVED))), ..Node::default() };
    let instance = Node::default().with(holds::INSTANCE).with_node("endpoints", served);
    let event =
        sender.with(holds::DISCONNECT).with_node("server", Node::default().with(holds::SENDER));
    let forms = |endpoint: &Endpoint| {
        if *endpoint == Endpoint::EVENTS {
            return [event.clone(), event.clone()];
        }
        if Endpoint::VERBS.contains(endpoint) {
            return [instance.clone(), instance.clone()];
        }
        let (like, field) = if *endpoint == Endpoint::STATSZ {
            (&Endpoint::VARZ, "statsz")
        } else {
            (endpoint, "data")
        };
        let table =
            TableKind::ALL.into_iter().find(|it| it.list().is_none() && it.endpoint() == *like);
        // Of an endpoint without a table, only who answered is read.
        let bare = table.map_or_else(
            || Node::default().with(&holds::besides_columns(TableKind::Health)),
            Node::of_table,
        );
        let refusal = Node::default().with(holds::REFUSAL);
        [bare.clone(), envelope.clone().with_node(field, bare).with_node("error", refusal)]
    };
    let is_reply = |endpoint: &&Endpoint| ![Endpoint::EPOCH, Endpoint::END].contains(endpoint);
    Endpoint::KNOWN
        .iter()
        .filter(is_reply)
        .map(|endpoint| (endpoint.clone(), forms(endpoint)))
        .collect()
});

pub(crate) fn of(endpoint: &Endpoint, is_bare: bool) -> Option<&'static Node> {
    REPLIES.get(endpoint).map(|forms| &forms[usize::from(!is_bare)])
}

/// Every field of a reply or an event that a copy can have, and what happens to its value.
pub fn allowed() -> Vec<(String, &'static str)> {
    let mut all = Vec::new();
    for (endpoint, [_, enveloped]) in REPLIES.iter() {
        enveloped.list(endpoint.as_str(), &mut all);
    }
    all.sort();
    all
}
