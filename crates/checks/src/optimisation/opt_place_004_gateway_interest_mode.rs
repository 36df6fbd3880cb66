//! `OPT_PLACE_004`: a gateway still uses optimistic mode for an account.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{
    GatewayAccount, OutboundGateway, link::gateways, link::interest, link::outbound,
};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Always, Bad, Judged, ON_GATEWAYS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "OPT_PLACE_004",
    slug: "gateway-interest-mode",
    title: "a gateway still uses optimistic mode for an account",
    severity: Severity::Info,
    category: "Performance",

    scan: scan::<GatewayInterestMode>().finds(Trouble::Configuration).role(Role::Advice),
    page: include_str!("opt_place_004_gateway_interest_mode.md"),
    ..ON_GATEWAYS
};

struct GatewayInterestMode;

impl RowCheck for GatewayInterestMode {
    type Table = OutboundGateway;
    type Past = Always;
    const COLUMNS: &'static [&'static Declared] = &[
        gateways::LISTED.declared(),
        outbound::NAME.declared(),
        interest::NAME.declared(),
        interest::MODE.declared(),
    ];

    fn judge(gateway: &Seen<'_, OutboundGateway>, always: &mut Always, at: &Judging<'_>) -> Judged {
        let mut accounts = BTreeMap::new();
        for link in gateway.links() {
            for row in link
                .row
                .below::<GatewayAccount>()
                .filter(|row| row.text(interest::MODE).is_some_and(|mode| mode == "Optimistic"))
            {
                accounts.insert(
                    row.get(interest::NAME)?,
                    link.fact_below("interest mode", &row, interest::MODE.declared()),
                );
            }
        }
        if accounts.is_empty() {
            gateway.all_tell()?;
        }
        if !always.twice(!accounts.is_empty(), at)? {
            return Ok(Outcome::Ok);
        }
        let names: Vec<&str> = accounts.keys().map(SmolStr::as_str).collect();
        let step = Phrase::from("upgrade the servers of cluster ")
            .name(gateway.subject().short_name())
            .text(" to 2.9 or later");
        let claim = Claim::new(Verb::BE, "in optimistic mode", step)
            .run(Command::new("nats server report gateways"))
            .detail(Phrase::from("for ").names(&names));
        Bad::of(Severity::Info, claim)
            .detail("accounts", names)
            .facts(accounts.values().take(10).cloned())
            .into()
    }
}
