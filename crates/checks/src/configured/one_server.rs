//! What the settings of one server imply, and which absences are certain.

use std::net::IpAddr;

use nats_hindsight_model::conf::{FlawKind, Place, ServerConfig, Setting, Value};
use nats_hindsight_verdict::configured::{
    ConfigFinding, ConfigVerdict, ConfiguredServer, Process, Setup,
};

use super::reported::is_stale;
use crate::verdict::{Claim, Phrase};

pub(super) const SECOND: i64 = 1_000_000_000;
pub(super) const DEFAULT_LAME_DUCK_DURATION: i64 = 120 * SECOND;

pub(crate) struct OneServer<'a> {
    pub(crate) server: &'a ConfiguredServer<'a>,
    pub(crate) config: &'a ServerConfig,
    /// Whether all its text was read, and no key in it may be a misspelling of a missing one.
    pub(super) is_complete: bool,
}

/// Applies a rule to each server. One without a finding is only `ok` if its configuration is complete.
pub(super) fn judge_each(
    setup: &Setup<'_>,
    rule: fn(&OneServer<'_>) -> Vec<ConfigFinding>,
) -> Vec<ConfigVerdict> {
    let mut verdicts = Vec::new();
    for one in setup.servers.iter().map(OneServer::new) {
        let (findings, subject) = (rule(&one), one.server.subject.clone());
        if findings.is_empty() {
            verdicts.push(if one.is_complete {
                ConfigVerdict::Ok(subject)
            } else {
                ConfigVerdict::Unknown(subject)
            });
        }
        verdicts.extend(findings.into_iter().map(ConfigVerdict::from));
    }
    verdicts
}

/// A step that begins with the line to edit.
pub(crate) fn step_at(place: &Place, step: &str) -> Phrase {
    Phrase::from("at ").name(&place.to_string()).text(", ").text(step)
}

/// A key of the table without its wildcards: `accounts.users.password`.
pub(super) fn key_in_words(key: &str) -> String {
    if key.is_empty() { "a setting".to_owned() } else { key.replace(".*", "") }
}

/// A server logs its banner, with the digest, before the errors that end its start.
fn has_started(process: &Process<'_>) -> bool {
    let server = process.server;
    let has_reloaded = server.version.is_none() && server.digest.is_some();
    server.address.is_some() || !server.values.is_empty() || has_reloaded
}

impl<'a> OneServer<'a> {
    pub(crate) fn new(server: &'a ConfiguredServer<'a>) -> Self {
        let config = server.config;
        let has_lost_key = config.flaws.iter().any(|it| {
            matches!(
                it.kind,
                FlawKind::UnknownKey { .. } | FlawKind::UnknownFlag { .. } | FlawKind::DroppedValue
            )
        });
        Self { server, config, is_complete: config.is_whole() && !has_lost_key }
    }

    pub(crate) fn get(&self, path: &str) -> Option<&'a Setting> {
        self.config.settings.get(path)
    }

    pub(super) fn list(&self, path: &str) -> &'a [Setting] {
        self.config.settings.list(path)
    }

    /// Whether a setting is certain to be absent. A block of unknown value could contain it.
    pub(crate) fn lacks(&self, path: &str) -> bool {
        let mut blocks = path.match_indices('.').filter_map(|(end, _)| self.get(&path[..end]));
        self.is_complete && self.get(path).is_none() && blocks.all(|it| it.value != Value::Unknown)
    }

    /// Whether a list is certain to have no entry.
    pub(super) fn has_none(&self, path: &str) -> bool {
        self.lacks(path)
            || (self.is_complete
                && self
                    .get(path)
                    .is_some_and(|it| it.value == Value::Block && it.children.is_empty()))
    }

    pub(super) fn is_on(&self, path: &str) -> bool {
        self.get(path).is_some_and(|it| it.value == Value::Switch(true))
    }

    pub(crate) fn is_off(&self, path: &str) -> bool {
        self.lacks(path) || self.get(path).is_some_and(|it| it.value == Value::Switch(false))
    }

    /// The number in effect, if it is known. Zero selects the default.
    pub(super) fn number_or(&self, path: &str, default: i64) -> Option<i64> {
        let number = if self.lacks(path) { 0 } else { self.get(path)?.number()? };
        Some(if number == 0 { default } else { number })
    }

    /// The port of a block such as `cluster`, without which the server ignores the block.
    pub(super) fn listener(&self, block: &str) -> Option<&'a Setting> {
        self.get(block)?.get("port").filter(|it| it.value != Value::Number(0))
    }

    pub(crate) fn is_loopback(&self, path: &str) -> bool {
        let Some(host) = self.get(path).and_then(Setting::text) else { return false };
        host == "localhost"
            || host.trim_matches(['[', ']']).parse().is_ok_and(|it: IpAddr| it.is_loopback())
    }

    pub(super) fn is_standalone(&self) -> bool {
        self.lacks("cluster.port") && self.lacks("gateway.port")
    }

    /// Whether no other server can provide JetStream to it.
    pub(super) fn has_no_links(&self) -> bool {
        self.is_standalone() && self.lacks("leafnodes.port") && self.has_none("leafnodes.remotes")
    }

    /// All accounts except `$G`, if they are known. In operator mode they are not in the file.
    pub(crate) fn accounts(&self) -> Option<&'a [Setting]> {
        let accounts = self.list("accounts");
        let is_static = ["operator", "trusted_keys", "resolver"].iter().all(|it| self.lacks(it));
        let is_known =
            self.get("accounts").into_iter().chain(accounts).all(|it| it.value == Value::Block);
        (is_static && is_known).then_some(accounts)
    }

    /// The name of the system account outside of operator mode, if it is known.
    pub(super) fn system_name(&self) -> Option<&'a str> {
        if self.lacks("system_account") {
            Some("$SYS")
        } else {
            Some(self.get("system_account")?.text()?)
        }
    }

    pub(crate) fn system_account(&self) -> Option<&'a Setting> {
        let name = self.system_name()?;
        self.list("accounts").iter().find(|it| it.name == name)
    }

    /// An ordinary account that was probably meant to be the system account.
    pub(super) fn undeclared_system_account(&self) -> Option<&'a Setting> {
        if !self.lacks("system_account") || self.system_account().is_some() {
            return None;
        }
        self.list("accounts")
            .iter()
            .find(|it| ["SYS", "SYSTEM"].iter().any(|name| it.name.eq_ignore_ascii_case(name)))
    }

    /// Whether a remote may connect the system account to another server.
    pub(super) fn may_share_system_account(&self) -> bool {
        if self.has_none("leafnodes.remotes") {
            return false;
        }
        let (Some(_), Some(system)) = (self.accounts(), self.system_name()) else { return true };
        let may_be_system = |remote: &Setting| {
            remote.value == Value::Unknown
                || remote
                    .get("account")
                    .is_some_and(|it| it.text().is_none_or(|name| name == system))
        };
        let remotes = self.list("leafnodes.remotes");
        remotes.is_empty() || remotes.iter().any(may_be_system)
    }

    /// Whether any credentials for clients are configured.
    pub(crate) fn has_logins(&self) -> bool {
        let keys = ["operator", "authorization.user", "authorization.token", "authorization.users"];
        keys.iter().any(|it| self.get(it).is_some())
            || self.list("accounts").iter().any(|it| it.get("users").is_some())
    }

    /// The `no_auth_user` of each listener.
    pub(super) fn no_auth_users(&self) -> impl Iterator<Item = &'a Setting> {
        let blocks = ["websocket", "mqtt"].into_iter().filter(|it| self.listener(it).is_some());
        self.get("no_auth_user")
            .into_iter()
            .chain(blocks.filter_map(|it| self.get(it)?.get("no_auth_user")))
    }

    /// Major and minor number of its release.
    pub(super) fn release_line(&self) -> Option<(u64, u64)> {
        let mut numbers = self.server.version()?.split(['.', '-']);
        Some((numbers.next()?.parse().ok()?, numbers.next()?.parse().ok()?))
    }

    /// Whether a digest proves that a server has started with this file.
    pub(crate) fn is_loaded(&self) -> bool {
        self.server.processes.iter().any(|it| it.has_same_digest == Some(true) && has_started(it))
    }

    pub(crate) fn is_stale(&self) -> bool {
        self.server.processes.iter().any(|it| is_stale(self.config, it))
    }

    /// Whether a server seems to run this file, with a command line that the input lacks.
    pub(super) fn runs_with_unknown_flags(&self) -> bool {
        !self.config.has_command_line
            && !self.is_stale()
            && self.server.processes.iter().any(has_started)
    }

    /// Adds the reservation that a flag could supply the setting that a claim misses.
    pub(crate) fn unless_flag(&self, claim: Claim, flag: &str) -> Claim {
        if self.config.has_command_line {
            return claim;
        }
        claim
            .then(format!("check the command line of the server: nothing needs to change if it has the flag {flag}"))
            .concluded(format!("the input has no command line, and the flag {flag} could supply the setting"))
    }
}

/// Whether an entry of `users` has this user name or nkey, if that is known.
pub(super) fn is_user(entry: &Setting, name: &Setting) -> Option<bool> {
    match (&entry.get("user").or_else(|| entry.get("nkey"))?.value, &name.value) {
        (Value::Secret(own), Value::Secret(other)) => own.matches(*other),
        _ => None,
    }
}
