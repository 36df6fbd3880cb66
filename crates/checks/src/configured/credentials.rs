//! The users that a listener accepts, for comparison with those of other servers.

use std::collections::BTreeMap;

use nats_hindsight_model::conf::{Secret, ServerConfig, Setting, Value};

use crate::internal::Logins;

pub(super) const GLOBAL_ACCOUNT: &str = "$G";

#[derive(Clone, Copy)]
pub(super) struct User<'a> {
    /// Its `user`, `nkey` or `token`.
    pub(super) name: &'a Setting,
    pub(super) password: Option<&'a Setting>,
    /// There is none if it is unknown.
    pub(super) account: Option<&'a str>,
}

pub(super) struct Users<'a> {
    /// A token has no name.
    pub(super) by_name: BTreeMap<Option<Secret>, User<'a>>,
    /// Whether there are no others.
    pub(super) is_complete: bool,
}

impl<'a> Users<'a> {
    /// Those of one `authorization` block.
    pub(super) fn of_block(config: &'a ServerConfig, key: &str) -> Self {
        let mut users = Self { by_name: BTreeMap::new(), is_complete: config.is_whole() };
        if let Some(block) = config.settings.get(key) {
            users.add(block, Some(GLOBAL_ACCOUNT));
            users.add_list(block, Some(GLOBAL_ACCOUNT));
        }
        users
    }

    pub(super) fn of_clients(config: &'a ServerConfig) -> Self {
        let mut users = Self::of_block(config, "authorization");
        users.is_complete &=
            !delegates(config) && !config.settings.get("accounts").is_some_and(is_unknown);
        for account in config.settings.list("accounts") {
            users.add_list(account, (!is_unknown(account)).then_some(account.name.as_str()));
        }
        users
    }

    fn add_list(&mut self, block: &'a Setting, account: Option<&'a str>) {
        self.is_complete &= !is_unknown(block) && !block.get("users").is_some_and(is_unknown);
        for entry in block.list("users") {
            self.add(entry, account);
        }
    }

    fn add(&mut self, entry: &'a Setting, account: Option<&'a str>) {
        self.is_complete &= !is_unknown(entry);
        let account = entry.get("account").map_or(account, |it| Some(it.text()?.as_str()));
        if let Some(token) = entry.get("token") {
            self.by_name.insert(None, User { name: token, password: Some(token), account });
        }
        let Some(name) = entry.get("user").or_else(|| entry.get("nkey")) else { return };
        if secret(name) == Secret::Unknown {
            self.is_complete = false;
        } else {
            self.by_name.insert(
                Some(secret(name)),
                User { name, password: entry.get("password"), account },
            );
        }
    }
}

pub(super) fn logins(users: &[User<'_>]) -> Logins {
    match users {
        [only] if only.name.name == "token" => Logins::WithToken,
        _ => Logins::Of(users.iter().filter_map(|it| it.name.user_name.clone()).collect()),
    }
}

/// Whether JWTs or an auth callout decide who may connect.
pub(super) fn delegates(config: &ServerConfig) -> bool {
    ["operator", "trusted_keys", "authorization.auth_callout"]
        .iter()
        .any(|key| config.settings.get(key).is_some())
}

pub(super) const fn secret(setting: &Setting) -> Secret {
    match setting.value {
        Value::Secret(secret) => secret,
        _ => Secret::Unknown,
    }
}

fn is_unknown(setting: &Setting) -> bool {
    setting.value == Value::Unknown
}
