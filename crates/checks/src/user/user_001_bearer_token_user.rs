//! `USER_001`: a user authenticates with a bearer token.

use std::collections::BTreeSet;

use serde_json::json;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, Login, ON_USERS, Outcome, UserCheck, scan_users};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "USER_001",
    slug: "bearer-token-user",
    title: "a user authenticates with a bearer token",
    severity: Severity::Warning,
    category: "Errors",
    scan: scan_users::<BearerTokenUser>().finds(Trouble::Security),
    page: include_str!("user_001_bearer_token_user.md"),
    ..ON_USERS
};

struct BearerTokenUser;

impl UserCheck for BearerTokenUser {
    fn judge(user: &Login, _: &Judging<'_>) -> Judged {
        // MQTT clients cannot sign anything, so they have to log in like this.
        let others: Vec<&str> =
            user.protocols.iter().map(|one| &**one).filter(|one| *one != "mqtt").collect();
        if !user.is_bearer || others.is_empty() {
            return Ok(Outcome::Ok);
        }
        let in_browsers = others == ["websocket"];
        let severity = if in_browsers { Severity::Info } else { Severity::Warning };
        // The server hides the name of such a user, so the names of its connections have to tell who it is.
        let names: BTreeSet<&str> = user.programs.keys().map(|(name, _)| &**name).collect();
        let names: Vec<&str> = names.into_iter().filter(|name| !name.is_empty()).collect();
        let step = Phrase::from("give ")
            .subject()
            .text(" a credentials file with an NKey seed instead of a bearer token");
        let connections = words::quantity(user.connections(), "connection", "connections");
        let from = if names.is_empty() { "" } else { " from " };
        let verb = Verb::state("authenticates", "authenticate", "authenticated");
        let cause =
            Phrase::from("to find the cause, check who issued a bearer token for ").subject();
        let claim = Claim::new(verb, "with a bearer token", step)
            .run(Command::new("nats server report connections --account={account_id}"))
            .detail(Phrase::from(connections.as_str()).text(from).names(&names))
            .afterwards(cause);
        let summary = format!(
            "the user has {connections} with a bearer token, and anyone who obtains that JWT can \
             connect as this user"
        );
        Bad::new(severity, claim, summary)
            .detail("connections", user.connections())
            .detail("names", names)
            .detail("protocols", json!(user.protocols))
            .facts([user.fact.clone()])
            .into()
    }
}
