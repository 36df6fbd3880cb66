//! Connections, grouped by the program that they belong to. A server may have a hundred thousand of
//! them, so only the worst groups keep their names.

use std::collections::BTreeMap;

use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::tables::connection::{closed, open};
use nats_hindsight_model::rows::tables::{ClosedConnection, Connection};
use nats_hindsight_model::rows::{Column, Declared, Row, Table};
use serde_json::{Map, Value, json};
use smol_str::SmolStr;

use crate::verdict::{Citation, Fact};

/// Most groups with a name.
const NAMED: usize = 50;

/// A table of connections.
pub(crate) trait Connections: Table + Sized {
    const WHAT: Column<Self, SmolStr>;
    const ACCOUNT: Column<Self, SmolStr>;
    const NAME: Column<Self, SmolStr>;
    const IP: Column<Self, SmolStr>;
}

impl Connections for Connection {
    const WHAT: Column<Self, SmolStr> = open::KIND;
    const ACCOUNT: Column<Self, SmolStr> = open::ACCOUNT;
    const NAME: Column<Self, SmolStr> = open::NAME;
    const IP: Column<Self, SmolStr> = open::IP;
}

impl Connections for ClosedConnection {
    const WHAT: Column<Self, SmolStr> = closed::KIND;
    const ACCOUNT: Column<Self, SmolStr> = closed::ACCOUNT;
    const NAME: Column<Self, SmolStr> = closed::NAME;
    const IP: Column<Self, SmolStr> = closed::IP;
}

/// What stands for a program: the account, name and address of its connections.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Program {
    account: SmolStr,
    name: SmolStr,
    ip: SmolStr,
}

impl Program {
    fn of<C: Connections>(told: &Told<'_, C>) -> Self {
        let text = |column| told.row.get(column).unwrap_or_default();
        Self { account: told.account(), name: text(C::NAME), ip: text(C::IP) }
    }

    /// The account of its connections.
    pub(crate) fn account(&self) -> &SmolStr {
        &self.account
    }

    /// The name of the program, or its address if it has none.
    pub(crate) fn name(&self) -> &str {
        if self.name.is_empty() { &self.ip } else { &self.name }
    }

    /// What is known of it, for details.
    pub(crate) fn row(&self, connections: usize) -> Map<String, Value> {
        let fields = [("account", &self.account), ("name", &self.name), ("ip", &self.ip)];
        let known = fields.into_iter().filter(|(_, text)| !text.is_empty());
        let known = known.map(|(field, text)| (field.to_owned(), json!(text)));
        known.chain([("connections".to_owned(), connections.into())]).collect()
    }
}

/// The connections of a program.
#[derive(Debug)]
pub(crate) struct Group<T> {
    pub(crate) program: Program,
    /// What a check wants to know of each connection.
    pub(crate) all: Vec<T>,
    /// The value that is the worst of them.
    pub(crate) worst: Fact,
}

/// The connections of a server.
#[derive(Debug)]
pub(crate) struct Programs<T> {
    /// The programs with the worst connections, the worst first.
    pub(crate) worst: Vec<Group<T>>,
    /// The connections of all others.
    pub(crate) others: Vec<T>,
}

impl<T> Programs<T> {
    /// Every connection.
    pub(crate) fn all(&self) -> impl Iterator<Item = &T> {
        self.worst.iter().flat_map(|group| &group.all).chain(&self.others)
    }
}

/// A connection, as the reply of a server names it.
pub(crate) struct Told<'a, C> {
    pub(crate) row: Row<'a, C>,
    /// Name of the server.
    pub(crate) server: &'a str,
    pub(crate) server_id: &'a str,
    pub(crate) bare: bool,
    /// The account that a row without one belongs to, if that is known.
    pub(crate) implied_account: Option<&'static str>,
}

impl<C: Connections> Told<'_, C> {
    /// Its account; empty if it is unknown.
    pub(crate) fn account(&self) -> SmolStr {
        let named = self.row.get(C::ACCOUNT).ok().filter(|account| !account.is_empty());
        named.or(self.implied_account.map(SmolStr::new_static)).unwrap_or_default()
    }
}

impl<T: Ord + Copy> Programs<T> {
    /// Groups connections with what a check wants to know of them. The largest value is the worst.
    /// `cited` is the column that it stands in.
    pub(crate) fn of<'a, C: Connections>(
        connections: impl Iterator<Item = (Told<'a, C>, T)>,
        (what, cited): (&'static str, &'static Declared),
    ) -> Self {
        let mut programs: BTreeMap<Program, (Vec<T>, T, Told<'a, C>)> = BTreeMap::new();
        for (told, value) in connections {
            let program = Program::of(&told);
            match programs.get_mut(&program) {
                None => drop(programs.insert(program, (vec![value], value, told))),
                Some((all, worst, of)) => {
                    all.push(value);
                    if value > *worst {
                        (*worst, *of) = (value, told);
                    }
                }
            }
        }
        let mut programs: Vec<_> = programs.into_iter().collect();
        programs.order_by_key(|(_, (_, worst, _))| std::cmp::Reverse(*worst));
        let others = programs.split_off(NAMED.min(programs.len()));
        let group = |(program, (all, _, told)): (Program, (Vec<T>, T, Told<'a, C>))| {
            let reply = Citation::data(cited.table.endpoint(), told.server, told.bare);
            let value = told.row.cell(cited).to_json();
            let worst = reply.fact(what, value, told.row.path_of(cited));
            Group { program, all, worst }
        };
        Self {
            worst: programs.into_iter().map(group).collect(),
            others: others.into_iter().flat_map(|(_, (all, ..))| all).collect(),
        }
    }
}
