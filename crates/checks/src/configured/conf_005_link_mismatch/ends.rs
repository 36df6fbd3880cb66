//! Compares what one server dials with what the other accepts.

use nats_hindsight_model::conf::{Form, Secret, ServerConfig, Setting, Value};
use nats_hindsight_verdict::configured::ConfiguredServer;

use super::mismatch::Mismatch;
use crate::configured::credentials::{Users, delegates, secret};
use crate::configured::links::{Link, cluster_name, is_on};
use crate::configured::listeners::{Listener, url};

/// The users of each listener for other servers.
pub(super) struct Accepted<'a> {
    routes: Users<'a>,
    gateways: Users<'a>,
    pub(super) leaf_nodes: Users<'a>,
}

impl<'a> Accepted<'a> {
    pub(super) fn of(config: &'a ServerConfig) -> Self {
        let own = Users::of_block(config, "leafnodes.authorization");
        Self {
            routes: Users::of_block(config, "cluster.authorization"),
            gateways: Users::of_block(config, "gateway.authorization"),
            leaf_nodes: if own.is_complete && own.by_name.is_empty() {
                Users::of_clients(config)
            } else {
                own
            },
        }
    }
}

pub(super) struct Ends<'a> {
    pub(super) link: &'a Link<'a>,
    pub(super) from: &'a ConfiguredServer<'a>,
    pub(super) to: &'a ConfiguredServer<'a>,
    pub(super) accepted: &'a Accepted<'a>,
}

impl<'a> Ends<'a> {
    pub(super) fn mismatches(&self) -> Vec<Mismatch<'a>> {
        if !self.link.has_right_port() {
            return if self.link.listener.is_some() || self.is_port_closed() {
                vec![Mismatch::Port]
            } else {
                Vec::new()
            };
        }
        let has_replicas =
            self.from.config.container.as_ref().is_some_and(|it| it.replicas > Some(1));
        if self.link.from == self.link.to && !has_replicas {
            return Vec::new();
        }
        [self.names(), self.tls(), self.login()].into_iter().flatten().collect()
    }

    /// Published ports do not apply between the services of a compose file.
    fn is_port_closed(&self) -> bool {
        let (config, dialed) = (self.to.config, self.link.dialed);
        config.form == Form::Compose
            && config.container.as_ref().is_some_and(|it| it.hosts.contains(&dialed.url.host))
            && dialed.wanted().port(config).is_some()
    }

    fn names(&self) -> Option<Mismatch<'a>> {
        let kind = self.link.dialed.kind;
        let (own, other) = match kind {
            Listener::Gateway => {
                (self.link.dialed.block.get("name")?, kind.setting(self.to.config, "name")?)
            }
            _ => (cluster_name(self.from.config)?, cluster_name(self.to.config)?),
        };
        let are_equal = own.text()? == other.text()?;
        let is_wrong = if kind == Listener::Leaf { are_equal } else { !are_equal };
        is_wrong.then_some(Mismatch::Name { own, other })
    }

    fn tls(&self) -> Option<Mismatch<'a>> {
        let (kind, block) = (self.link.dialed.wanted(), self.link.dialed.block);
        let own = match kind {
            Listener::WebSocket => return None,
            Listener::Gateway => block.get("tls").or_else(|| kind.setting(self.from.config, "tls")),
            _ => block.get("tls"),
        };
        let other = kind.setting(self.to.config, "tls");
        // A leaf node switches to TLS when its hub asks for it, but has no certificate then.
        let needs_block = |tls: &Setting| {
            kind != Listener::Leaf
                || ["verify", "verify_and_map", "handshake_first"].iter().any(|key| is_on(tls, key))
        };
        let differs = match (own, other) {
            // With `handshake_first`, a proxy can end TLS.
            (Some(own), None) => {
                own.value == Value::Block
                    && own.get("handshake_first").is_none()
                    && kind.lacks(self.to.config, "tls")
            }
            (None, Some(other)) => {
                other.value == Value::Block && needs_block(other) && self.from.config.is_whole()
            }
            _ => false,
        };
        differs.then_some(Mismatch::Tls { own, other })
    }

    fn login(&self) -> Option<Mismatch<'a>> {
        let (dialed, target) = (self.link.dialed, self.to.config);
        let users = match dialed.wanted() {
            Listener::Route => &self.accepted.routes,
            Listener::Gateway => &self.accepted.gateways,
            Listener::Leaf if !delegates(target) && !self.has_key() => &self.accepted.leaf_nodes,
            _ => return None,
        };
        let maps_certificates = dialed
            .kind
            .setting(target, "tls.verify_and_map")
            .is_some_and(|it| it.value != Value::Switch(false));
        if maps_certificates || users.by_name.contains_key(&None) {
            return None;
        }
        let first = users.by_name.values().next()?.name;
        let (user, password) =
            match (dialed.url.user, dialed.kind.setting(self.from.config, "authorization")) {
                // A gateway without credentials in its URL presents its own.
                (None, Some(own)) if dialed.kind == Listener::Gateway => {
                    (secret(own.get("user")?), own.get("password").map(secret))
                }
                (None, _) => {
                    return self.needs_login(first).then_some(Mismatch::NoLogin { other: first });
                }
                (Some(user), _) => (user, dialed.url.password),
            };
        let Some(known) = users.by_name.get(&Some(user)) else {
            return (users.is_complete && user != Secret::Unknown)
                .then_some(Mismatch::Login { other: first });
        };
        let other = known.password?;
        (!password?.matches(secret(other))?).then_some(Mismatch::Login { other })
    }

    /// Whether a remote logs in with something that cannot be compared.
    pub(super) fn has_key(&self) -> bool {
        ["credentials", "nkey"].iter().any(|key| self.link.dialed.block.get(key).is_some())
    }

    /// Whether a URL without credentials is rejected by every release.
    fn needs_login(&self, user: &Setting) -> bool {
        let dialed = self.link.dialed;
        match dialed.kind {
            Listener::Route => true,
            Listener::Gateway => self.from.config.is_whole(),
            // A remote reuses the credentials of one URL for the others.
            _ => {
                self.from.config.is_whole()
                    && user.key.starts_with("leafnodes.")
                    && self.to.config.settings.get("no_auth_user").is_none()
                    && dialed
                        .block
                        .list("urls")
                        .first()
                        .is_some_and(|first| std::ptr::eq(first, dialed.setting))
                    && dialed
                        .block
                        .list("urls")
                        .iter()
                        .all(|it| url(it).is_some_and(|it| it.user.is_none()))
            }
        }
    }
}
