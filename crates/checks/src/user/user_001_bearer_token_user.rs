//! `USER_001`: a user is connected whose JWT is enough to log in.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::users::UserKey;
use nats_hindsight_snapshot::Endpoint;
use serde_json::json;

use super::logins::{self, Facts, Login};
use crate::check::{Check, Follow, Scan};
use crate::report::Severity;
use crate::verdict::{Claim, FindingDraft, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "USER_001",
    slug: "bearer-token-user",
    title: "a user is connected whose JWT is enough to log in",
    severity: Severity::Warning,
    category: "Errors",
    subject: "user, server",
    required: &[&[Endpoint::CONNZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[],
    scan: Scan::follow::<BearerTokenUser>(),
    page: include_str!("user_001_bearer_token_user.md"),
};

struct BearerTokenUser;

impl Follow for BearerTokenUser {
    type Facts = Facts;
    type State = BTreeSet<UserKey>;
    const COLUMNS: &'static [&'static Declared] = logins::COLUMNS;

    fn observe(view: &View<'_>) -> Facts {
        logins::observe(view)
    }

    fn judge(found: &mut Self::State, servers: &Facts, out: &mut Judging<'_>) {
        logins::judge(found, servers, out, |login, _| draft(login));
    }
}

fn draft(login: &Login) -> Option<FindingDraft> {
    // MQTT clients cannot sign anything, so they have to log in like this.
    let others: Vec<&str> =
        login.protocols.iter().map(|one| &**one).filter(|one| *one != "mqtt").collect();
    if !login.is_bearer || others.is_empty() {
        return None;
    }
    let in_browsers = others == ["websocket"];
    let step = Phrase::from("give ").subject().text(" credentials with a key");
    let connections = login.connections();
    // The server hides the name of such a user, so the names of its connections have to tell who it is.
    let names: BTreeSet<&str> = login.programs.keys().map(|(name, _)| &**name).collect();
    let names: Vec<&str> = names.into_iter().filter(|name| !name.is_empty()).collect();
    Some(FindingDraft {
        severity: if in_browsers { Severity::Info } else { Severity::Warning },
        claim: Claim::new(Verb::BE, "connected with a bearer token", step)
            .detail(Phrase::default().names(&names)),
        summary: "whoever reads the token can log in as this user".to_owned(),
        key_fields: BTreeMap::new(),
        details: json!({ "connections": connections, "names": names, "protocols": login.protocols }),
        evidence: vec![login.fact.clone()],
        members: BTreeSet::new(),
    })
}
