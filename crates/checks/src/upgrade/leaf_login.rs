//! Hubs on which clients need a login, while the leafnode port has none of its own.

use nats_hindsight_model::conf::{ServerConfig, Setting, Value};

use crate::configured::links::Dialed;

/// With any of these, all releases treat a leaf node without credentials alike.
const OTHER_LOGINS: [&str; 8] = [
    "leafnodes.authorization.user",
    "leafnodes.authorization.users.0",
    "leafnodes.authorization.nkey",
    "leafnodes.tls.verify_and_map",
    "authorization.auth_callout",
    "no_auth_user",
    "operator",
    "trusted_keys",
];

pub(super) fn port_without_login(config: &ServerConfig) -> Option<&Setting> {
    let settings = &config.settings;
    let port = settings.get("leafnodes.port")?;
    let has = |key| settings.get(key).is_some_and(|it| it.value != Value::Switch(false));
    let is_unknown = |key| settings.get(key).is_some_and(|it| it.value == Value::Unknown);
    // With users only in the system account, the server admits everybody else to the global account.
    let system =
        settings.get("system_account").and_then(Setting::text).map_or("$SYS", |it| it.as_str());
    let needs_login =
        ["authorization.user", "authorization.token", "authorization.users.0"].into_iter().any(has)
            || settings
                .list("accounts")
                .iter()
                .any(|it| it.name != system && !it.list("users").is_empty());
    let may_have_own = OTHER_LOGINS.into_iter().any(has)
        || ["leafnodes.authorization", "leafnodes.authorization.users"].into_iter().any(is_unknown);
    (config.is_whole() && needs_login && !may_have_own).then_some(port)
}

/// The port of such a hub, followed by the URLs without credentials that lead to it. There are none if the input has
/// remotes for the hub and all of them log in.
pub(super) fn lines<'a>(hub: &'a ServerConfig, remotes: &[Dialed<'a>]) -> Vec<&'a Setting> {
    let Some(port) = port_without_login(hub) else { return Vec::new() };
    let mut anonymous = Vec::new();
    for dialed in remotes {
        let remote = dialed.block;
        let lacks_user = remote
            .list("urls")
            .iter()
            .all(|it| matches!(&it.value, Value::Url(url) if url.user.is_none()));
        if lacks_user && remote.get("credentials").is_none() && remote.get("nkey").is_none() {
            anonymous.push(dialed.setting);
        }
    }
    if !remotes.is_empty() && anonymous.is_empty() {
        return Vec::new();
    }
    [port].into_iter().chain(anonymous).collect()
}
