//! `OPT_SYS_006`: a distant leaf node does not use compression.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Leaf, link::leaf};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_LEAFS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};
use crate::words::duration_ms;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_006",
    slug: "leaf-compression-disabled",
    title: "a distant leaf node does not use compression",
    severity: Severity::Info,
    category: "Consistency",
    thresholds: &[&FAR],
    scan: scan::<LeafCompressionDisabled>().finds(Trouble::Configuration).role(Role::Advice),
    page: include_str!("opt_sys_006_leaf_compression_disabled.md"),
    ..ON_LEAFS
};

static FAR: Threshold = Threshold::millis("far", 10, "RTT from which compression pays");

struct LeafCompressionDisabled;

impl RowCheck for LeafCompressionDisabled {
    type Table = Leaf;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        leaf::NAME.declared(),
        leaf::IS_SPOKE.declared(),
        leaf::IP.declared(),
        leaf::COMPRESSION.declared(),
        leaf::RTT.declared(),
    ];

    fn judge(seen: &Seen<'_, Leaf>, (): &mut (), at: &Judging<'_>) -> Judged {
        if seen.predates(leaf::COMPRESSION.declared()) {
            return Ok(Outcome::NotApplicable);
        }
        let modes = seen.of_each(leaf::COMPRESSION)?;
        let Some(mode) =
            modes.iter().find(|it| ["off", "not supported"].contains(&it.value.as_str()))
        else {
            return seen.ok_if_all_listed();
        };
        let nearest = seen
            .of_each(leaf::RTT)?
            .into_iter()
            .min_by_key(|it| it.value)
            .ok_or(Reason::NotMeasured)?;
        let rtt_ms = i64::try_from(nearest.value.as_millis()).unwrap_or(i64::MAX);
        if rtt_ms < at.settings.millis(&FAR) {
            return Ok(Outcome::Ok);
        }
        let step = if mode.value == "off" {
            Phrase::from("set compression to s2_auto on the hub and on ").subject()
        } else {
            Phrase::from("upgrade ").subject().text(" to 2.10 or later")
        };
        let claim = Claim::new(Verb::BE, "connected without compression", step)
            .run(Command::new("nats server report leafnodes"))
            .detail(format!("RTT {}", duration_ms(rtt_ms)));
        Bad::of(Severity::Info, claim)
            .columns(Vec::new())
            .detail("compression", mode.value.as_str())
            .facts(mode.fact.clone())
            .facts(nearest.fact)
            .into()
    }
}
