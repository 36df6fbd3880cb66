//! `LEAF_001`: the server name of a leaf node contains whitespace.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Leaf;
use nats_hindsight_model::rows::tables::link::leaf;

use crate::blanks::{BEFORE_RENAMING, severity_of};
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, ON_LEAFS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "LEAF_001",
    slug: "leafnode-name-whitespace",
    title: "the server name of a leaf node contains whitespace",
    severity: Severity::Warning,
    category: "Consistency",
    scan: scan::<LeafnodeNameWhitespace>().finds(Trouble::Configuration),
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
        let step = Phrase::from("remove the whitespace from the server_name of ")
            .subject()
            .text(" before upgrading to 2.11 or later");
        let cause = Phrase::from("to find the cause, check how server_name was set on ").subject();
        let claim = Claim::new(Verb::HAVE, "whitespace in its server_name", step)
            .run(Command::new("nats server report leafnodes"))
            .then(BEFORE_RENAMING)
            .afterwards(cause);
        let summary = "the server_name contains whitespace, and nats-server 2.11 and later refuse to \
                       start with a space in it";
        Bad::new(severity_of(&name), claim, summary).columns(vec![leaf::NAME.declared()]).into()
    }
}
