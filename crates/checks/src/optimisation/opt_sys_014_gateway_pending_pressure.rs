//! `OPT_SYS_014`: data is backing up on a gateway connection.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{OutboundGateway, link::gateways, link::outbound};

use crate::check::Check;
use crate::internal::{Relation, Role, Trouble};
use crate::kit::{Bad, Judged, ON_GATEWAYS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::bytes;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_014",
    slug: "gateway-pending-pressure",
    title: "data is backing up on a gateway connection",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&PENDING],
    scan: scan::<GatewayPendingPressure>().finds(Trouble::LinkBacklog).role(Role::Advice),
    page: include_str!("opt_sys_014_gateway_pending_pressure.md"),
    ..ON_GATEWAYS
};

static PENDING: Threshold =
    Threshold::bytes("pending", 1 << 20, "pending bytes at which it is reported");

struct GatewayPendingPressure;

impl RowCheck for GatewayPendingPressure {
    type Table = OutboundGateway;
    /// Whether it was backed up in the epoch before.
    type Past = bool;
    const COLUMNS: &'static [&'static Declared] =
        &[gateways::LISTED.declared(), outbound::NAME.declared(), outbound::PENDING.declared()];

    fn judge(gateway: &Seen<'_, OutboundGateway>, was_full: &mut bool, at: &Judging<'_>) -> Judged {
        let mut fullest = None;
        for link in gateway.links() {
            // A gateway that is configured and not connected has no connection.
            let pending = link.get(outbound::PENDING).unwrap_or(0);
            if pending >= at.settings.count(&PENDING)
                && fullest.as_ref().is_none_or(|(most, _)| pending > *most)
            {
                fullest = Some((pending, link));
            }
        }
        let is_lasting = std::mem::replace(was_full, fullest.is_some());
        let Some((pending, link)) = fullest else {
            return gateway.all_tell().map(|()| Outcome::Ok);
        };
        let remote = gateway.subject().short_name();
        let step = Phrase::from("check the bandwidth from ")
            .name(link.server)
            .text(" to cluster ")
            .name(remote)
            .text(", and the load there");
        let lost =
            gateway.attendance().seats().filter(|seat| seat.named("cluster") == Some(remote));
        let claim = Claim::new(Verb::BE, "backed up", step)
            .run(Command::new("nats server report gateways"))
            .detail(Phrase::from(format!("{} pending on ", bytes(pending))).name(link.server))
            .related(Relation::MissingPeer, lost);
        let severity = if is_lasting || pending >= DEFAULT_MAX_PENDING / 10 {
            Severity::Warning
        } else {
            Severity::Info
        };
        Bad::of(severity, claim)
            .columns(Vec::new())
            .detail("pending", pending)
            .facts([link.fact("pending", outbound::PENDING.declared())])
            .into()
    }
}

const DEFAULT_MAX_PENDING: u64 = 64 << 20;
