//! Leaf nodes, by their rows on the servers that accepted them.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::rows::tables::link::leaf;
use nats_hindsight_model::rows::tables::{Leaf, LeafList};
use nats_hindsight_model::rows::{Column, Declared, Row, Value};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::attendance::Attendance;
use super::entries::{Entity, Entry, Seen, ToldRow, cite};
use super::hidden::Hidden;
use super::{Judged, Outcome};
use crate::check::{Check, Scan};
use crate::report::{Severity, Subject};
use crate::subjects::servers_without;
use crate::verdict::{Fact, Reason};

/// What all checks on leaf nodes declare. Their columns include `NAME`, `IS_SPOKE` and `IP`.
pub(crate) const ON_LEAFS: Check = Check {
    code: "",
    slug: "",
    title: "",
    severity: Severity::Warning,
    category: "",
    subject: "leaf node, server",
    required: &[&[Endpoint::LEAFZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[],
    scan: Scan::Epoch(|_, _| ()),
    page: "",
};

/// The connections of a leaf node: one for each account.
pub(crate) type Links = Vec<ToldRow>;

impl Entity for Leaf {
    type Context = Links;

    fn entries(view: &View<'_>, _: &Attendance) -> Vec<Entry<Self>> {
        let census = view.census();
        let mut leafs: BTreeMap<SmolStr, Links> = BTreeMap::new();
        for (id, bare, list) in view.rows::<LeafList>() {
            let server = census.servers.get(id).map_or_else(|| id.into(), |s| s.name.clone());
            // The leaf node lists the same connection from its side.
            let accepted =
                list.below::<Self>().filter(|row| !row.get(leaf::IS_SPOKE).unwrap_or_default());
            for row in accepted {
                // Servers before 2.9.15 report no name, so the address stands for it.
                let Ok(name) = row.get(leaf::NAME).or_else(|_| row.get(leaf::IP)) else { continue };
                let told = ToldRow { row: row.keep(), server: server.clone(), bare };
                leafs.entry(name).or_default().push(told);
            }
        }
        let entry = |(leaf, links): (SmolStr, Links)| {
            let row = links.first().cloned().ok_or_else(|| Reason::ServerSilent.into());
            Entry { subject: Arc::new(Subject::LeafNode { leaf }), row, context: links }
        };
        leafs.into_iter().map(entry).collect()
    }

    fn entries_of_silent(view: &View<'_>) -> Vec<Entry<Self>> {
        let told = view.rows::<LeafList>().map(|(id, ..)| id).collect();
        let silent = servers_without(view, &Endpoint::LEAFZ, &told);
        silent.into_iter().map(Entry::of_silent).collect()
    }
}

/// A value of one connection, and where it stands.
pub(crate) struct Cited<V> {
    pub(crate) value: V,
    pub(crate) fact: Vec<Fact>,
}

impl Seen<'_, Leaf> {
    /// The verdict if all known connections are good. A server without a reply may have another one.
    pub(crate) fn ok_if_all_listed(&self) -> Judged {
        self.entries.missing_servers().map_or(Ok(Outcome::Ok), Err)
    }

    /// The value in a column of each connection of the leaf node.
    pub(crate) fn of_each<V: Value>(
        &self,
        column: Column<Leaf, V>,
    ) -> Result<Vec<Cited<V>>, Hidden> {
        let cited = |told: &ToldRow| {
            let row: Row<'_, Leaf> = told.read()?;
            let columns: [&'static Declared; 1] = [column.declared()];
            let facts =
                cite(&row, (told, Endpoint::LEAFZ), &columns).into_iter().map(|(_, fact)| fact);
            Ok(Cited { value: row.get(column)?, fact: facts.collect() })
        };
        self.context().iter().map(cited).collect()
    }
}
