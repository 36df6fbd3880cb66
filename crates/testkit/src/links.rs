//! Proxies between servers, so that routes, gateways and leaf connections can be cut or delayed.

use crate::config::{LinkPorts, Ports};
use crate::error::{KitError, Result};
use crate::proxy::{Impairment, Proxy, Speed};
use crate::system::System;

/// How servers reach each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Wiring {
    Direct,
    Proxied,
}

/// The proxies in front of one server.
#[derive(Debug)]
pub(crate) struct Proxies {
    route: Proxy,
    pub(crate) gateway: Proxy,
    pub(crate) leaf: Proxy,
}

impl Wiring {
    /// Starts the proxies of a server, if it has any, and notes their ports.
    pub(crate) fn install(self, ports: &mut Ports) -> Result<Option<Proxies>> {
        if self == Wiring::Direct {
            return Ok(None);
        }
        let proxy = |port| Proxy::to_port(port, Speed::default());
        let (route, gateway, leaf) =
            (proxy(ports.route)?, proxy(ports.gateway)?, proxy(ports.leaf)?);
        ports.advertised =
            Some(LinkPorts { route: route.port(), gateway: gateway.port(), leaf: leaf.port() });
        Ok(Some(Proxies { route, gateway, leaf }))
    }
}

impl System {
    pub(crate) fn proxies(&self, server: &str) -> Result<&Proxies> {
        let proxies = self.servers[self.index(server)?].proxies.as_ref();
        proxies.ok_or_else(|| KitError::Plan(format!("the server {server} has no proxies")))
    }

    /// Impairs or repairs all routes of a server.
    pub(crate) fn impair_routes(&self, server: &str, impairment: Option<Impairment>) -> Result<()> {
        let id = self.id(server)?;
        for other in self.names() {
            self.proxies(other)?.route.impair(if other == server { "" } else { &id }, impairment);
        }
        Ok(())
    }

    /// Cuts the routes between two servers.
    pub(crate) fn cut_route(&self, one: &str, other: &str) -> Result<()> {
        self.proxies(one)?.route.impair(&self.id(other)?, Some(Impairment::Cut));
        self.proxies(other)?.route.impair(&self.id(one)?, Some(Impairment::Cut));
        Ok(())
    }
}
