//! `LEAF_003`: a leafnode connection carries a high number of subscriptions.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Leaf;
use nats_hindsight_model::rows::tables::link::leaf;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, ON_LEAFS, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "LEAF_003",
    slug: "leafnode-subscription-count-high",
    title: "a leafnode connection carries a high number of subscriptions",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SUBSCRIPTIONS, &MANY],
    scan: scan::<LeafnodeSubscriptionCountHigh>().finds(Trouble::HighCount),
    page: include_str!("leaf_003_leafnode_subscription_count_high.md"),
    ..ON_LEAFS
};

static SUBSCRIPTIONS: Threshold = Threshold::count(
    "subscriptions",
    100_000,
    "subscriptions on one leafnode connection at which it is reported as info",
);

static MANY: Threshold = Threshold::count(
    "many",
    250_000,
    "subscriptions on one leafnode connection at which it is a warning",
);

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
        let least = at.settings.count(&SUBSCRIPTIONS);
        at.measure(
            node.subject(),
            Reading::count("subscriptions", most.value).limit("threshold", least),
        );
        let severity = match most.value {
            many if many >= at.settings.count(&MANY) => Severity::Warning,
            many if many >= least => Severity::Info,
            _ => return node.ok_if_all_listed(),
        };
        let step =
            Phrase::from("use wildcards to reduce the number of subscriptions on ").subject();
        let cause = Phrase::from("to find the cause, check which clients subscribed on ").subject();
        let (number, least) = (words::number(most.value), words::number(least));
        let claim = Claim::new(Verb::HAVE, "a high subscription count", step)
            .run(Command::new("nats server report leafnodes --sort=subs"))
            .detail(format!("{number} on one leafnode connection (threshold {least})"))
            .afterwards(cause);
        let summary = format!(
            "one leafnode connection carries {number} subscriptions (threshold {least}), and all of \
             them are sent again on every reconnect"
        );
        Bad::new(severity, claim, summary)
            .columns(Vec::new())
            .detail("subscriptions", most.value)
            .facts(most.fact)
            .into()
    }
}
