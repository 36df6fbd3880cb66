//! `USER_001`: a user is connected whose JWT is enough to log in.

use std::collections::BTreeSet;

use serde_json::json;

use crate::check::Check;
use crate::kit::{Bad, Judged, Login, ON_USERS, Outcome, UserCheck, scan_users};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "USER_001",
    slug: "bearer-token-user",
    title: "a user is connected whose JWT is enough to log in",
    severity: Severity::Warning,
    category: "Errors",
    scan: scan_users::<BearerTokenUser>(),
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
        let step = Phrase::from("give ").subject().text(" credentials with a key");
        let claim = Claim::new(Verb::BE, "connected with a bearer token", step)
            .detail(Phrase::default().names(&names));
        Bad::new(severity, claim, "whoever reads the token can log in as this user")
            .detail("connections", user.connections())
            .detail("names", names)
            .detail("protocols", json!(user.protocols))
            .facts([user.fact.clone()])
            .into()
    }
}
