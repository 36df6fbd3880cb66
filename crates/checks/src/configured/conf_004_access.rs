//! `CONF_004`: logins or permissions do not have the effect that they seem to have.

use nats_hindsight_model::conf::{Setting, Value};
use nats_hindsight_verdict::configured::ConfigFinding;

use super::one_server::{OneServer, is_user, judge_each, step_at};
use crate::check::{Check, Scan};
use crate::internal::{Role, Trouble};
use crate::kit::WITHOUT_REPLIES;
use crate::report::Severity;
use crate::verdict::{Claim, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "CONF_004",
    slug: "access-not-as-intended",
    title: "logins or permissions do not work as intended",
    scan: Scan::only_configuration(|setup| judge_each(setup, judge), &[])
        .finds(Trouble::Security)
        .or_by_kind(&[
            ("inbox_wildcard", Trouble::Configuration),
            ("no_system_user", Trouble::Configuration),
        ])
        .role(Role::Advisory),
    page: include_str!("conf_004_access.md"),
    ..WITHOUT_REPLIES
};

const ADMIT: Verb = Verb::state("admits", "admit", "admitted");

/// From this release line on, a leaf node without credentials is treated like such a client.
const LEAVES_NEED_LOGIN: (u64, u64) = (2, 12);

/// Most lists of permissions that are cited for one kind.
const CITED: usize = 20;

fn judge(one: &OneServer<'_>) -> Vec<ConfigFinding> {
    let of_server = [
        anonymous_system_user(one),
        open_leaf_port(one),
        open_route_port(one),
        unused_defaults(one),
        no_system_user(one),
    ];
    let mut findings: Vec<_> = of_server.into_iter().flatten().collect();
    let lists = allow_lists(one);
    for rule in [empty_allow, inbox_wildcard] {
        findings.extend(lists.iter().filter_map(|it| rule(one, it)).take(CITED));
    }
    findings
}

fn anonymous_system_user(one: &OneServer<'_>) -> Option<ConfigFinding> {
    let system = one.system_account()?;
    let name = one
        .no_auth_users()
        .find(|name| system.list("users").iter().any(|it| is_user(it, name) == Some(true)))?;
    let what = Phrase::from("clients without credentials to the system account ")
        .name(&system.name)
        .text(&format!(" through {}", name.key));
    let step = step_at(
        &name.place,
        "name a user of an ordinary account, after you have given the monitoring tools credentials",
    );
    Some(
        one.server
            .finding("anonymous_system_user", Severity::Warning, Claim::new(ADMIT, what, step))
            .cite(name),
    )
}

fn open_leaf_port(one: &OneServer<'_>) -> Option<ConfigFinding> {
    let port = one.listener("leafnodes")?;
    // With no_auth_user, anonymous connections are intended.
    let guards = [
        "leafnodes.authorization.user",
        "leafnodes.authorization.nkey",
        "leafnodes.authorization.users",
        "leafnodes.tls.pinned_certs",
        "authorization.auth_callout",
        "no_auth_user",
    ];
    let is_open = guards.iter().all(|it| one.has_none(it))
        && one.is_off("leafnodes.tls.verify")
        && one.is_off("leafnodes.tls.verify_and_map");
    if !is_open
        || one.accounts().is_none()
        || !one.has_logins()
        || one.release_line()? >= LEAVES_NEED_LOGIN
    {
        return None;
    }
    let step = step_at(
        &port.place,
        "add an authorization block for leaf nodes, and put its credentials in their remotes; those without them can no longer connect",
    );
    let claim = Claim::new(
        ADMIT,
        "leaf nodes without a login, because the leafnodes block has no authorization",
        step,
    )
    .detail("before 2.12, the users of clients do not protect that port");
    Some(one.server.finding("open_leaf_port", Severity::Warning, claim).cite(port))
}

/// TLS on routes always verifies the certificates of both ends.
fn open_route_port(one: &OneServer<'_>) -> Option<ConfigFinding> {
    let port = one.listener("cluster")?;
    let is_open = one.lacks("cluster.authorization.user")
        && one.lacks("cluster.tls")
        && !one.is_loopback("cluster.host");
    if !is_open || !one.has_logins() {
        return None;
    }
    let step = step_at(
        &port.place,
        "add authorization or tls on all servers of the cluster together, unless only they can reach the port",
    );
    let claim = Claim::new(
        ADMIT,
        "routes without a login, because the cluster block has neither authorization nor tls",
        step,
    )
    .detail("a server that joins sees the messages of all accounts");
    Some(
        one.server
            .finding(
                "open_route_port",
                Severity::Info,
                one.unless_flag(claim, "--cluster with credentials"),
            )
            .cite(port),
    )
}

/// The `publish` or `subscribe` permissions of a user, or their default.
struct AllowList<'a> {
    direction: &'a Setting,
    allow: &'a Setting,
}

fn allow_lists<'a>(one: &OneServer<'a>) -> Vec<AllowList<'a>> {
    let mut lists = Vec::new();
    for block in one.list("accounts").iter().chain(one.get("authorization")) {
        let of_users = block.list("users").iter().filter_map(|it| it.get("permissions"));
        for permissions in of_users.chain(block.get("default_permissions")) {
            // `allow_responses` permits replies, and makes an empty list deny all other subjects.
            let may_respond = permissions
                .get("allow_responses")
                .is_some_and(|it| it.value != Value::Switch(false));
            let directions =
                permissions.children.iter().filter(|it| it.name == "subscribe" || !may_respond);
            lists.extend(directions.filter_map(|direction| {
                Some(AllowList { direction, allow: direction.get("allow")? })
            }));
        }
    }
    lists
}

fn empty_allow(one: &OneServer<'_>, list: &AllowList<'_>) -> Option<ConfigFinding> {
    let AllowList { direction, allow } = list;
    // Beside a deny list, an empty allow list is a way to write "everything else".
    let has_deny =
        direction.get("deny").is_some_and(|it| it.value != Value::Block || !it.children.is_empty());
    if allow.value != Value::Block || !allow.children.is_empty() || has_deny || !one.is_complete {
        return None;
    }
    let step = step_at(
        &allow.place,
        "write deny: \">\" if no subject should be allowed, or list the subjects that the user needs",
    );
    let claim = Claim::new(
        Verb::HAVE,
        format!("an empty allow list for {}, which allows every subject", direction.name),
        step,
    );
    Some(one.server.finding("empty_allow", Severity::Warning, claim).cite_line(
        &allow.key,
        "empty",
        &allow.place,
    ))
}

fn inbox_wildcard(one: &OneServer<'_>, list: &AllowList<'_>) -> Option<ConfigFinding> {
    let subjects = &list.allow.children;
    let narrow = subjects.iter().find(|it| it.text().is_some_and(|it| it == "_INBOX.*"))?;
    if subjects.iter().any(|it| it.text().is_none_or(|it| matches_replies(it))) {
        return None;
    }
    let what =
        format!("a {} permission for _INBOX.*, which does not cover replies", list.direction.name);
    let claim = Claim::new(Verb::HAVE, what, step_at(&narrow.place, "write _INBOX.> instead"))
        .detail("requests time out");
    Some(one.server.finding("inbox_wildcard", Severity::Warning, claim).cite(narrow))
}

fn matches_replies(subject: &str) -> bool {
    let tokens: Vec<&str> = subject.split('.').collect();
    matches!(tokens[..], [">"] | ["_INBOX" | "*", ">"] | ["_INBOX" | "*", "*", "*" | ">"])
}

fn unused_defaults(one: &OneServer<'_>) -> Option<ConfigFinding> {
    let defaults = one.get("authorization.default_permissions")?;
    if !one.has_none("authorization.users") {
        return None;
    }
    let is_unrestricted =
        |user: &Setting| user.value == Value::Block && user.get("permissions").is_none();
    let system = one.system_name();
    let mut ordinary = one.list("accounts").iter().filter(|it| Some(it.name.as_str()) != system);
    let account = ordinary.find(|it| {
        it.get("default_permissions").is_none() && it.list("users").iter().any(is_unrestricted)
    })?;
    let what = Phrase::from("default_permissions that do not apply to the users of account ")
        .name(&account.name);
    let step = step_at(
        &defaults.place,
        "check that these permissions cover what the users need, then move them into each account",
    );
    let claim = Claim::new(Verb::HAVE, what, step)
        .detail("they only apply to users in the authorization block");
    Some(
        one.server
            .finding("unused_default_permissions", Severity::Warning, claim)
            .cite(defaults)
            .cite(account),
    )
}

fn no_system_user(one: &OneServer<'_>) -> Option<ConfigFinding> {
    let system = one.system_account();
    let has_users = system
        .and_then(|it| it.get("users"))
        .is_some_and(|it| it.value == Value::Unknown || !it.children.is_empty());
    let has_other_way_in = one.may_share_system_account()
        || !one.lacks("authorization.auth_callout")
        || system.is_some_and(|it| it.get("exports").is_some());
    let is_known = one.accounts().is_some() && (system.is_some() || one.lacks("system_account"));
    if has_users || has_other_way_in || !is_known || !one.is_off("no_system_account") {
        return None;
    }
    let undeclared = one.undeclared_system_account().filter(|it| it.get("jetstream").is_none());
    let cited = system
        .or(undeclared)
        .or_else(|| one.get("accounts"))
        .or_else(|| one.listener("cluster"))?;
    let step = match (system, undeclared) {
        (Some(_), _) => step_at(&cited.place, "add a user to the system account"),
        (_, Some(account)) => step_at(&cited.place, "declare ")
            .name(&account.name)
            .text(" as the system_account on all servers; its name alone does not make it one"),
        _ => Phrase::from("add the account $SYS with a user to the accounts of the server (")
            .name(&cited.place.to_string())
            .text(")"),
    };
    let claim = Claim::new(Verb::HAVE, "no user in the system account", step)
        .detail("system requests find no responders");
    Some(one.server.finding("no_system_user", Severity::Info, claim).cite(cited))
}
