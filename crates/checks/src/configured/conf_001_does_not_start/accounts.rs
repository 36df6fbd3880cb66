//! Accounts and users that the server validates when it starts.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::conf::{Form, Origin, Secret, Setting, Value};
use nats_hindsight_verdict::configured::shown;

use super::{Refusal, Rule};
use crate::configured::one_server::{OneServer, is_user, key_in_words};
use crate::verdict::Phrase;

pub(super) const RULES: &[Rule] = &[
    jetstream_on_system_account,
    undefined_account,
    no_auth_user,
    duplicate_user,
    login_flag,
    no_system_account,
    account_limits,
];

fn jetstream_on_system_account<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let account = one.system_account()?;
    let switch = account.get("jetstream").filter(|it| it.value == Value::Switch(true))?;
    let reason = Phrase::from("JetStream is enabled for the system account ").name(&account.name);
    let remedy = "remove jetstream from the system account, and keep streams in another account";
    one.is_on("jetstream")
        .then(|| Refusal::new("jetstream_on_system_account", reason, remedy, [switch]))
}

fn undefined_account<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let mut defined: BTreeSet<&str> = one.accounts()?.iter().map(|it| it.name.as_str()).collect();
    defined.insert("$G");
    if one.lacks("system_account") {
        defined.insert("$SYS");
    }
    let of_leaves = one
        .list("leafnodes.remotes")
        .iter()
        .chain(one.get("leafnodes.authorization"))
        .chain(one.list("leafnodes.authorization.users"));
    let mut references =
        one.get("system_account").into_iter().chain(of_leaves.filter_map(|it| it.get("account")));
    let reference =
        references.find(|it| it.text().is_some_and(|name| !defined.contains(name.as_str())))?;
    let reason =
        Phrase::from(format!("{} names the undefined account ", key_in_words(&reference.key)))
            .name(reference.text()?);
    let remedy = "name an account from the accounts block of this server, in the same letter case, or define it there";
    Some(Refusal::new("undefined_account", reason, remedy, [reference]))
}

fn no_auth_user<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    if let Some(operator) = one.get("operator") {
        let name = one.no_auth_users().next()?;
        let reason = format!("{} is not allowed in operator mode", name.key);
        return Some(Refusal::new("no_auth_user", reason, "remove no_auth_user", [name, operator]));
    }
    let blocks: Vec<&Setting> = one.accounts()?.iter().chain(one.get("authorization")).collect();
    if blocks.iter().any(|it| it.get("users").unwrap_or(it).value == Value::Unknown) {
        return None;
    }
    let users = || blocks.iter().flat_map(|it| it.list("users"));
    let name = one.no_auth_users().find(|name| {
        name.value != Value::Unknown && users().all(|it| is_user(it, name) == Some(false))
    })?;
    let reason = format!("{} names a user that is in no users list", name.key);
    Some(Refusal::new(
        "no_auth_user",
        reason,
        "name a user from the users list of an account or of the authorization block",
        [name],
    ))
}

fn duplicate_user<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    // The sender of a ticket may have replaced all names with one word.
    if one.config.form == Form::Pasted {
        return None;
    }
    let blocks = one.accounts()?.iter().chain(one.get("authorization"));
    let mut seen = BTreeMap::new();
    for name in blocks.flat_map(|it| it.list("users")).filter_map(|it| it.get("user")) {
        let Value::Secret(Secret::Plain(number)) = name.value else { continue };
        if let Some(earlier) = seen.insert(number, name) {
            let reason = "two users have the same name";
            let remedy = "rename or remove this user, because names must be unique across accounts";
            return Some(Refusal::new("duplicate_user", reason, remedy, [name, earlier]));
        }
    }
    None
}

fn login_flag<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let block = one.get("authorization").filter(|it| it.origin == Origin::Flag)?;
    let flag =
        block.get("user").or_else(|| block.get("token")).filter(|it| it.value != Value::Unknown)?;
    let user = one.accounts()?.iter().find_map(|it| it.list("users").first())?;
    let reason = "--user and --auth cannot be combined with users in accounts";
    Some(Refusal::new(
        "login_flag",
        reason,
        "remove the flag, and add a user to an account instead",
        [flag, user],
    ))
}

/// An operator can name the system account in its JWT.
fn no_system_account<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let ports = [one.listener("leafnodes")?, one.listener("gateway")?];
    let reason = "a server with both a leaf node port and a gateway needs a system_account";
    let remedy = "add system_account at the top level, with the same account on all servers";
    (one.lacks("system_account") && one.lacks("operator"))
        .then(|| Refusal::new("no_system_account", reason, remedy, ports))
}

/// Only a standalone server reserves the limits of its accounts.
fn account_limits<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    if !one.is_on("jetstream") || !one.is_standalone() || one.may_share_system_account() {
        return None;
    }
    let exceeded = |server_key, account_key| {
        let limit = one.get(server_key)?;
        let available = limit.number().filter(|it| *it >= 0)?;
        let shares = one
            .list("accounts")
            .iter()
            .filter_map(|it| it.get(account_key))
            .filter(|it| it.number() > Some(0));
        let sum = shares.clone().filter_map(Setting::number).fold(0, i64::saturating_add);
        let reason = format!(
            "the JetStream limits of the accounts add up to {}, which is above {} ({})",
            shown(&Value::Bytes(sum)),
            limit.name,
            shown(&limit.value)
        );
        let remedy =
            "raise this limit if the machine has room, or lower the limits of the accounts";
        (sum > available).then(|| {
            Refusal::new(
                "account_limits",
                reason,
                remedy,
                [limit].into_iter().chain(shares.take(10)),
            )
        })
    };
    exceeded("jetstream.max_file_store", "jetstream.max_file")
        .or_else(|| exceeded("jetstream.max_memory_store", "jetstream.max_memory"))
}
