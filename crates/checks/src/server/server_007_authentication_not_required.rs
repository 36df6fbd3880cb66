//! `SERVER_007`: a server does not require authentication.

mod configured;
mod logins;

use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::{closed, open};
use nats_hindsight_model::rows::tables::{Operator, Server, server};

use self::logins::{GLOBAL, Proof};
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Hidden, Judged, ON_SERVERS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::server::steps::with_reload;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_007",
    slug: "authentication-not-required",
    title: "a server does not require authentication",
    severity: Severity::Critical,
    category: "Health",
    scan: scan::<AuthenticationNotRequired>()
        .and_configuration(configured::judge)
        .finds(Trouble::Security),
    page: include_str!("server_007_authentication_not_required.md"),
    ..ON_SERVERS
};

struct AuthenticationNotRequired;

/// The settings that a finding cites.
const SETTINGS: [&Declared; 5] = [
    server::AUTH_REQUIRED.declared(),
    server::TLS_VERIFY.declared(),
    server::HOST.declared(),
    server::MQTT_NO_AUTH_USER.declared(),
    server::WEBSOCKET_NO_AUTH_USER.declared(),
];

impl RowCheck for AuthenticationNotRequired {
    type Table = Server;
    /// What clients proved, and when the configuration was loaded that it holds for. It is remembered because
    /// they drop out of the list of closed connections.
    type Past = Option<(Timestamp, Proof)>;
    const COLUMNS: &'static [&'static Declared] = &[
        SETTINGS[0],
        SETTINGS[1],
        SETTINGS[2],
        SETTINGS[3],
        SETTINGS[4],
        server::CONFIG_LOADED.declared(),
        server::operator::NAME.declared(),
        open::KIND.declared(),
        open::PROTOCOL.declared(),
        open::ACCOUNT.declared(),
        open::USER.declared(),
        closed::KIND.declared(),
        closed::PROTOCOL.declared(),
        closed::ACCOUNT.declared(),
        closed::USER.declared(),
        closed::START.declared(),
        closed::REASON.declared(),
    ];

    fn judge(server: &Seen<'_, Server>, past: &mut Self::Past, _: &Judging<'_>) -> Judged {
        if server.get(server::TLS_VERIFY)? {
            return Ok(Outcome::Ok);
        }
        if !server.get(server::AUTH_REQUIRED)? {
            let claim = anonymous_clients(server).detail("auth_required is false");
            return open_to_all(server, claim)?.into();
        }
        if !has_only_a_system_account(server)? {
            return Ok(Outcome::Ok);
        }
        let loaded = server.get(server::CONFIG_LOADED)?;
        let known = past.take().filter(|(of, _)| *of == loaded).map(|(_, proof)| proof);
        let (proof, facts) = logins::proof(server, loaded);
        let proof = proof.or(known).ok_or(Reason::LoginUnproven)?;
        *past = Some((loaded, proof));
        if proof == Proof::LoginRequired {
            return Ok(Outcome::Ok);
        }
        let claim = anonymous_clients(server)
            .detail("credentials are configured for the system account only")
            .concluded(
                "a client connected as the user that the server generates for anonymous clients",
            );
        open_to_all(server, claim)?.kind("only_system_account").facts(facts).into()
    }
}

fn anonymous_clients(server: &Seen<'_, Server>) -> Claim {
    let step = Phrase::from("list the clients of ").subject().text(" and give them credentials");
    let claim = Claim::new(Verb::DO_NOT, "require authentication", step)
        .run(Command::new("nats server report connections --host={server}"))
        .afterwards(
            Phrase::from("to find the cause, check the authorization settings that ")
                .subject()
                .text(" had"),
        )
        .then(
            "add their users to an authorization block and reload, which disconnects all \
             clients without credentials",
        );
    with_reload(claim, &server.context().id)
}

/// Whether the server may have generated a user for anonymous clients. It reports `auth_required` all the same.
fn has_only_a_system_account(server: &Seen<'_, Server>) -> Result<bool, Hidden> {
    if server.row()?.below::<Operator>().next().is_some() {
        return Ok(false);
    }
    let process = server.context();
    let unheard = if process.accounts_asked { Reason::ServerSilent } else { Reason::NotAsked };
    let list = process.accounts.as_ref().ok_or(unheard)?;
    let is_built_in = |id| id == GLOBAL || Some(id) == list.system_account.as_ref();
    Ok(list.system_account.is_some() && list.accounts.iter().all(is_built_in))
}

fn open_to_all(server: &Seen<'_, Server>, claim: Claim) -> Result<Bad, Hidden> {
    let host = server.get(server::HOST)?;
    let is_local = host == "localhost"
        || host.parse().is_ok_and(|address: std::net::IpAddr| address.is_loopback());
    let severity = if is_local { Severity::Warning } else { Severity::Critical };
    let summary = format!(
        "the server listens on {host} and accepts clients without credentials or a \
         client certificate"
    );
    Ok(Bad::new(severity, claim, summary).columns(SETTINGS.to_vec()))
}
