//! `LEAF_003`: a leaf node has very many subscriptions.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Leaf;
use nats_hindsight_model::rows::tables::link::leaf;

use crate::check::Check;
use crate::kit::{Bad, Judged, ON_LEAFS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "LEAF_003",
    slug: "leafnode-subscription-count-high",
    title: "a leaf node has very many subscriptions",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SUBSCRIPTIONS, &MANY],
    scan: scan::<LeafnodeSubscriptionCountHigh>(),
    page: include_str!("leaf_003_leafnode_subscription_count_high.md"),
    ..ON_LEAFS
};

static SUBSCRIPTIONS: Threshold =
    Threshold::count("subscriptions", 100_000, "subscriptions of one leaf connection");

static MANY: Threshold = Threshold::count("many", 250_000, "so many are a warning");

struct LeafnodeSubscriptionCountHigh;

impl RowCheck for LeafnodeSubscriptionCountHigh {
    type Table = Leaf;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        leaf::NAME.declared(),
        leaf::IS_SPOKE.declared(),
        leaf::IP.declared(),
        leaf::SUBSCRIPTIONS.declared(),
    ];

    fn judge(node: &Seen<'_, Leaf>, (): &mut (), at: &Judging<'_>) -> Judged {
        let most = node.of_each(leaf::SUBSCRIPTIONS)?.into_iter().max_by_key(|told| told.value);
        let Some(most) = most else { return Err(Reason::FieldUnseen.into()) };
        let severity = match most.value {
            many if many >= at.settings.count(&MANY) => Severity::Warning,
            many if many >= at.settings.count(&SUBSCRIPTIONS) => Severity::Info,
            _ => return Ok(Outcome::Ok),
        };
        let step = Phrase::from("subscribe to fewer, wider subjects at ").subject();
        let claim = Claim::new(Verb::HAVE, "very many subscriptions", step)
            .detail(format!("{} on one connection", most.value));
        let summary = format!("all {} subscriptions are sent again when it reconnects", most.value);
        Bad::new(severity, claim, summary)
            .columns(Vec::new())
            .detail("subscriptions", most.value)
            .facts(most.fact)
            .into()
    }
}
