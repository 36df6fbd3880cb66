//! `SERVER_016`: a server cannot resolve an account that has JetStream data.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Health;
use smol_str::SmolStr;

use super::health::{About, FAULTS, faults};
use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::kit::{Bad, Judged, ON_HEALTH, Outcome, RowCheck, Seen, YOUNG, scan};
use crate::logged;
use crate::report::{Sentence, Severity};
use crate::server::steps::find_in_log;
use crate::subjects;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_016",
    slug: "account-resolution-failure",
    title: "a server cannot resolve an account that has JetStream data",
    severity: Severity::Warning,
    category: "Consistency",
    thresholds: &[&YOUNG],
    scan: scan::<AccountResolutionFailure>()
        .and_logs(logged::health::accounts)
        .finds(Trouble::AccountBroken),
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
        let kind = if asks { "resolver" } else { "unknown_account" };
        let claim = claim(&accounts, asks);
        let claim = claim.related(Relation::Implicated, accounts.iter().map(subjects::account));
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

fn claim(accounts: &[SmolStr], has_resolver: bool) -> Claim {
    let names: Vec<&SmolStr> = accounts.iter().filter(|name| !name.is_empty()).collect();
    let named = match names.len() {
        0 => Sentence::from("an account"),
        1 => Sentence::from("account ").names(&names, 3),
        _ => Sentence::from("accounts ").names(&names, 3),
    };
    let (step, afterwards) = if has_resolver {
        let step = Phrase::from("check that the account resolver of ")
            .subject()
            .text(" is reachable and has the JWT of ");
        (step.sentence(&named), find_in_log("Account fetch failed"))
    } else {
        let step = Phrase::from("check whether ")
            .sentence(&named)
            .text(" should still be in the configuration of ");
        (step.subject(), find_in_log("Reloaded"))
    };
    Claim::new(
        Verb::state("cannot", "cannot", "could not"),
        Phrase::from("resolve ").sentence(&named),
        step,
    )
    .run(Command::new("nats server request accounts --name={server}"))
    .together("resolve accounts")
    .detail(if has_resolver {
        "account lookup failed"
    } else {
        "streams on disk, but no such account in the configuration"
    })
    .afterwards(afterwards)
}
