//! `LEAF_001`: the name of a leaf node has a blank.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Leaf;
use nats_hindsight_model::rows::tables::link::leaf;

use crate::check::Check;
use crate::kit::{Bad, Judged, ON_LEAFS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "LEAF_001",
    slug: "leafnode-name-whitespace",
    title: "the name of a leaf node has a blank",
    severity: Severity::Warning,
    category: "Consistency",
    scan: scan::<LeafnodeNameWhitespace>(),
    page: include_str!("leaf_001_leafnode_name_whitespace.md"),
    ..ON_LEAFS
};

struct LeafnodeNameWhitespace;

impl RowCheck for LeafnodeNameWhitespace {
    type Table = Leaf;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[leaf::NAME.declared(), leaf::IS_SPOKE.declared(), leaf::IP.declared()];

    fn judge(node: &Seen<'_, Leaf>, (): &mut (), _: &Judging<'_>) -> Judged {
        let name = node.get(leaf::NAME)?;
        if !name.contains(char::is_whitespace) {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("give ").subject().text(" a server name without blanks");
        let claim = Claim::new(Verb::HAVE, "a name with a blank", step);
        let summary = "servers from 2.11 on refuse to start with such a name";
        Bad::new(Severity::Warning, claim, summary).columns(vec![leaf::NAME.declared()]).into()
    }
}
