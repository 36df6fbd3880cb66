//! Which server is behind a monitoring port that did not answer.
//!
//! A request over HTTP is recorded with its URL, and only a reply says which server that is. If at
//! least as many ports failed as there are servers without a reply, each of these servers was asked.

use std::collections::BTreeMap;
use std::net::IpAddr;

use smol_str::SmolStr;

use super::Census;
use crate::order::Order as _;

/// The URL at which each missing server was asked, by its id.
pub(super) fn of_missing(census: &Census) -> BTreeMap<SmolStr, SmolStr> {
    let mut failed: Vec<&SmolStr> = census.failed_ports().collect();
    if failed.is_empty() {
        return BTreeMap::new();
    }
    let missing = missing(census);
    if missing.len() > failed.len() {
        return BTreeMap::new();
    }
    // A server that its peers still list hangs, so its port is one that timed out.
    failed.order_by_key(|url| census.requests.get(*url).is_none_or(|one| one.timeout.is_none()));
    let pair = |(id, ip): (&SmolStr, Option<&SmolStr>)| {
        let at = failed.iter().position(|url| may_lead_to(url, ip))?;
        Some((id.clone(), failed.remove(at).clone()))
    };
    missing.into_iter().filter_map(pair).collect()
}

/// Ids and addresses of the servers without a reply: first those that peers list, then those that
/// only the header expects.
fn missing(census: &Census) -> Vec<(&SmolStr, Option<&SmolStr>)> {
    let is_missing = |id: &SmolStr| !census.servers.contains_key(id);
    let peers = census.routes.values().flatten().filter(|peer| is_missing(&peer.id));
    let listed: BTreeMap<_, _> = peers.map(|peer| (&peer.id, peer.ip.as_ref())).collect();
    let expected = census.expected.servers.iter().filter(|server| !server.by_account);
    let expected = expected.map(|server| &server.id);
    let others: Vec<_> = expected.filter(|id| is_missing(id) && !listed.contains_key(id)).collect();
    listed.into_iter().chain(others.into_iter().map(|id| (id, None))).collect()
}

/// Only another IP address rules a URL out. A loopback address may be a forwarded port.
fn may_lead_to(url: &str, ip: Option<&SmolStr>) -> bool {
    let authority = url.split('/').nth(2).unwrap_or_default();
    let host = authority.rsplit_once(':').map_or(authority, |(host, _)| host);
    let host = host.trim_matches(['[', ']']).parse::<IpAddr>().ok();
    let ip = ip.and_then(|ip| ip.parse::<IpAddr>().ok());
    host.zip(ip).is_none_or(|(host, ip)| host == ip || host.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::may_lead_to;

    #[test]
    fn only_another_address_rules_a_url_out() {
        let ip = "10.0.0.3".into();
        for url in ["http://10.0.0.3:8222", "https://nats-2:8222/", "http://[::1]:8222", ""] {
            assert!(may_lead_to(url, Some(&ip)), "{url}");
        }
        assert!(!may_lead_to("http://10.0.0.4:8222", Some(&ip)));
        assert!(may_lead_to("http://10.0.0.4:8222", None));
    }
}
