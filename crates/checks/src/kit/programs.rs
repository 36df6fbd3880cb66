//! Clients with a value each: counted, grouped by the program that they belong to, and cited. A server may have a
//! hundred thousand, so they are grouped only for a finding, and only the worst groups keep their names.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use nats_hindsight_model::rows::Declared;
use serde_json::{Map, Value, json};
use smol_str::SmolStr;

use super::clients::Connections;
use super::{Bad, Client, Hidden};
use crate::report::Sentence;
use crate::settings::Threshold;
use crate::verdict::{Fact, Judging};

/// Most programs with a name.
const NAMED: usize = 50;

/// Clients, each with what a check wants to know of it. The largest value is the worst.
pub(crate) struct Measured<'a, C, V>(Vec<(Client<'a, C>, V)>);

impl<'a, C: Connections, V: Ord + Copy> Measured<'a, C, V> {
    /// Takes a value from each client, and leaves out those without one.
    pub(crate) fn of(
        clients: Vec<Client<'a, C>>,
        value: impl Fn(&Client<'a, C>) -> Result<Option<V>, Hidden>,
    ) -> Result<Self, Hidden> {
        let mut all = Vec::new();
        for client in clients {
            all.extend(value(&client)?.map(|value| (client, value)));
        }
        Ok(Self(all))
    }

    /// The value of each client.
    pub(crate) fn values(&self) -> impl Iterator<Item = V> {
        self.0.iter().map(|(_, value)| *value)
    }

    /// How many clients are affected, of those that count.
    pub(crate) fn share(
        &self,
        counts: impl Fn(&V) -> bool,
        is_affected: impl Fn(&V) -> bool,
    ) -> Share {
        let counted = || self.values().filter(&counts);
        Share {
            part: counted().filter(is_affected).count() as u64,
            whole: counted().count() as u64,
        }
    }

    /// The programs with affected clients, the worst first. `cited` names the value and has its column.
    pub(crate) fn programs(
        &self,
        is_affected: impl Fn(&V) -> bool,
        (name, cited): (&'static str, &'static Declared),
    ) -> Programs<V> {
        let mut all: BTreeMap<Identity, Vec<&(Client<'a, C>, V)>> = BTreeMap::new();
        for one in &self.0 {
            all.entry(Identity::of(&one.0)).or_default().push(one);
        }
        let with_worst = all.into_iter().filter_map(|(identity, clients)| {
            let worst = *clients.iter().min_by_key(|(_, value)| Reverse(*value))?;
            Some((worst, identity, clients))
        });
        let mut all: Vec<_> = with_worst.collect();
        all.sort_by_key(|((_, worst), ..)| Reverse(*worst));
        let programs =
            all.into_iter().take(NAMED).filter_map(|((client, worst), identity, clients)| {
                let affected = || clients.iter().map(|(_, value)| *value).filter(&is_affected);
                Some(Program {
                    identity,
                    connections: affected().count(),
                    worst: affected().max()?,
                    fact: is_affected(worst).then(|| client.fact(name, cited)),
                })
            });
        Programs(programs.collect())
    }
}

/// `client billing`, or `an unnamed client`.
pub(crate) fn client_named(name: &str) -> Sentence {
    if name.is_empty() { "an unnamed client".into() } else { Sentence::from("client ").name(name) }
}

/// A part of the clients. It is shown as `6 of 20`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Share {
    pub(crate) part: u64,
    pub(crate) whole: u64,
}

impl Share {
    /// Whether it reaches both a number of clients and a percentage.
    pub(crate) fn reaches(self, least: &Threshold, percent: &Threshold, at: &Judging<'_>) -> bool {
        let needed = u128::from(self.whole) * u128::from(at.settings.count(percent));
        self.part >= at.settings.count(least).max(1) && u128::from(self.part) * 100 >= needed
    }
}

impl fmt::Display for Share {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {}", self.part, self.whole)
    }
}

/// What stands for a program: the account, name and address of its connections.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Identity {
    account: SmolStr,
    name: SmolStr,
    ip: SmolStr,
}

impl Identity {
    fn of<C: Connections>(client: &Client<'_, C>) -> Self {
        let text = |column| client.row.get(column).unwrap_or_default();
        Self { account: client.account(), name: text(C::NAME), ip: text(C::IP) }
    }
}

/// The affected connections of one program.
struct Program<V> {
    identity: Identity,
    connections: usize,
    worst: V,
    /// Where the worst value of the program stands, unless that is of a connection that is not affected.
    fact: Option<Fact>,
}

impl<V> Program<V> {
    /// Its name, or its address if it has none.
    fn name(&self) -> &str {
        let Identity { name, ip, .. } = &self.identity;
        if name.is_empty() { ip } else { name }
    }

    fn row(&self, (field, value): (&str, Value)) -> Value {
        let Identity { account, name, ip } = &self.identity;
        let known = [("account", account), ("name", name), ("ip", ip)].into_iter();
        let known =
            known.filter(|(_, text)| !text.is_empty()).map(|(key, text)| (key, json!(text)));
        let all = known.chain([("connections", self.connections.into()), (field, value)]);
        all.map(|(key, value)| (key.to_owned(), value)).collect::<Map<_, _>>().into()
    }
}

/// Programs with affected connections.
pub(crate) struct Programs<V>(Vec<Program<V>>);

impl<V: Copy> Programs<V> {
    /// The same programs, those with most connections first.
    pub(crate) fn most_first(mut self) -> Self {
        self.0.sort_by_key(|program| Reverse(program.connections));
        self
    }

    /// Their names in their order. One without a name is known by its address.
    pub(crate) fn names(&self) -> Vec<&str> {
        self.0.iter().map(Program::name).collect()
    }

    /// Their names in alphabetical order, each once.
    pub(crate) fn distinct_names(&self) -> Vec<&str> {
        self.0.iter().map(Program::name).collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// Their names in their order, each with its worst value.
    pub(crate) fn worst(&self) -> impl Iterator<Item = (&str, V)> {
        self.0.iter().map(|program| (program.name(), program.worst))
    }

    /// Their accounts.
    pub(crate) fn accounts(&self) -> BTreeSet<&SmolStr> {
        self.0.iter().map(|program| &program.identity.account).collect()
    }

    /// A row of details for each, with one more field that is made from its worst value.
    pub(crate) fn rows(
        &self,
        field: &str,
        value: impl Fn(V) -> Value,
    ) -> impl Iterator<Item = Value> {
        self.0.iter().map(move |program| program.row((field, value(program.worst))))
    }

    /// The worst value of each, as evidence.
    pub(crate) fn facts(&self) -> impl Iterator<Item = Fact> {
        self.0.iter().filter_map(|program| program.fact.clone())
    }
}

impl Bad {
    /// Lists programs in the detail `clients`, each with its worst value in `field`, and cites these values.
    pub(crate) fn clients<V: Copy>(
        self,
        programs: &Programs<V>,
        field: &str,
        value: impl Fn(V) -> u64,
    ) -> Self {
        let rows: Value = programs.rows(field, |worst| value(worst).into()).collect();
        self.detail("clients", rows).facts(programs.facts())
    }
}
