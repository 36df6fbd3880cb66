//! `SERVER_016`: a server has streams of an account that it does not find.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Health;
use smol_str::SmolStr;

use super::health::{About, FAULTS, faults};
use crate::check::Check;
use crate::kit::{Bad, Judged, ON_HEALTH, Outcome, RowCheck, Seen, YOUNG, scan};
use crate::report::Severity;
use crate::subjects;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_016",
    slug: "account-resolution-failure",
    title: "a server has streams of an account that it does not find",
    severity: Severity::Warning,
    category: "Consistency",
    thresholds: &[&YOUNG],
    scan: scan::<AccountResolutionFailure>(),
    page: include_str!("server_016_account_resolution_failure.md"),
    ..ON_HEALTH
};

struct AccountResolutionFailure;

impl RowCheck for AccountResolutionFailure {
    type Table = Health;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &FAULTS;

    fn judge(server: &Seen<'_, Health>, (): &mut (), at: &Judging<'_>) -> Judged {
        let faults = faults(server, About::Account)?;
        let Some(first) = faults.first() else { return Ok(Outcome::Ok) };
        let accounts: Vec<SmolStr> = faults.iter().map(|fault| fault.account.clone()).collect();
        // A server of a cluster asks its resolver for the account. A server alone has it in its file.
        let asks = first.text.contains("lookup account");
        let (kind, what, step) = if asks {
            let step = Phrase::from("check the account resolver of ").subject();
            ("resolver", "accounts that it cannot look up", step)
        } else {
            let step = Phrase::from("add ")
                .names(&accounts)
                .text(" to the configuration, or delete its streams");
            ("unknown_account", "streams of unknown accounts", step)
        };
        let claim = Claim::new(Verb::HAVE, what, step).detail(Phrase::default().names(&accounts));
        let claim = claim.explained_by_any("HINT_014", accounts.iter().map(subjects::account));
        let names: Vec<&str> = accounts.iter().map(SmolStr::as_str).collect();
        let bad = Bad::new(Severity::Warning, claim, first.text.as_str())
            .kind(kind)
            .columns(Vec::new())
            .detail("accounts", names)
            .facts(faults.iter().flat_map(|fault| fault.facts.clone()));
        let young = at.settings.millis(&YOUNG);
        let passes = asks && server.context().age_ms.is_some_and(|age| age < young);
        if passes { bad.milder().into() } else { bad.into() }
    }
}
