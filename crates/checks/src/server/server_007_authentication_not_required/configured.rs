//! What the configuration proves about a server whose only account is the system account.

use nats_hindsight_verdict::configured::{ConfigVerdict, Setup};

use crate::configured::one_server::OneServer;
use crate::report::Severity;
use crate::verdict::{Claim, Phrase, Verb};

pub(super) fn judge(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    setup.servers.iter().filter_map(|it| verdict(&OneServer::new(it))).collect()
}

fn verdict(one: &OneServer<'_>) -> Option<ConfigVerdict> {
    let accounts = one.accounts()?;
    if accounts.len() > 1 || !one.lacks("no_auth_user") || one.is_stale() {
        return None;
    }
    // Even an empty block keeps the server from generating a user for anonymous clients.
    if one.get("authorization").is_some() {
        return (one.is_loaded() && one.has_logins())
            .then(|| ConfigVerdict::Ok(one.server.subject.clone()));
    }
    let system = one.system_account().filter(|it| !it.list("users").is_empty())?;
    let reports_verify = one
        .server
        .processes
        .iter()
        .any(|it| it.server.values.get("tls_verify").is_some_and(|it| *it == true));
    if reports_verify || !one.is_off("tls.verify") || !one.is_off("tls.verify_and_map") {
        return None;
    }
    let step = Phrase::from("give the clients credentials, and add their users to an authorization block beside the accounts at ").name(&system.place.to_string());
    let mut claim = Claim::new(Verb::DO_NOT, "require authentication", step)
        .detail("only the system account has users, so anyone can join the global account")
        .then("reload the server, which disconnects all clients without credentials");
    if !one.is_loaded() {
        claim = one.unless_flag(claim, "--tlsverify");
    }
    let severity = if one.is_loaded() && !one.is_loopback("host") {
        Severity::Critical
    } else {
        Severity::Warning
    };
    Some(one.server.finding("only_system_account", severity, claim).cite(system).into())
}
