//! An IP address keeps its class, and addresses of one network stay in one network. Ports stay.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use nats_hindsight_model::rows::Holds;

use crate::names::is_number;
use crate::redactor::Redactor;

pub(crate) const SCHEMES: [&str; 8] =
    ["nats", "tls", "ws", "wss", "http", "https", "nats-route", "nats-leaf"];

/// The networks that are not public, each with the length of its prefix.
const CLASSES: [([u8; 2], u32); 8] = [
    ([0, 0], 8),
    ([10, 0], 8),
    ([100, 64], 10),
    ([127, 0], 8),
    ([169, 254], 16),
    ([172, 16], 12),
    ([192, 168], 16),
    ([224, 0], 3),
];

fn class(address: u32) -> Option<u32> {
    let holds = |([a, b], bits): &&([u8; 2], u32)| {
        (address ^ u32::from_be_bytes([*a, *b, 0, 0])) >> (32 - bits) == 0
    };
    CLASSES.iter().find(holds).map(|(_, bits)| *bits)
}

/// Whether an address is the same on every machine.
pub(crate) fn stays(address: IpAddr) -> bool {
    address.is_unspecified() || address == Ipv4Addr::LOCALHOST || address == Ipv6Addr::LOCALHOST
}

impl Redactor {
    pub(crate) fn address(&self, text: &str) -> String {
        if let Some((scheme, rest)) = text.split_once("://").filter(|(it, _)| SCHEMES.contains(it))
        {
            let (authority, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
            let host = authority.rsplit('@').next().unwrap_or_default();
            return format!("{scheme}://{}{}", self.text(Holds::Address, host), self.name(path));
        }
        if let Some(address) = self.ip(text) {
            return address;
        }
        let port = text
            .rsplit_once(':')
            .filter(|(_, port)| is_number(port) && port.parse::<u16>().is_ok());
        match port {
            Some((host, port)) => {
                format!("{}:{port}", self.ip(host).unwrap_or_else(|| self.name(host)))
            }
            None => self.name(text),
        }
    }

    fn ip(&self, text: &str) -> Option<String> {
        if let Some(inside) = text.strip_prefix('[').and_then(|it| it.strip_suffix(']')) {
            return Some(format!("[{}]", self.ip(inside)?));
        }
        let address: IpAddr = text.split('%').next()?.parse().ok()?;
        let replaced = match address {
            _ if stays(address) => address,
            IpAddr::V4(address) => self.v4(address).into(),
            IpAddr::V6(address) => self.v6(address).into(),
        };
        Some(self.noted(replaced.to_string(), &address.to_string()))
    }

    fn v4(&self, address: Ipv4Addr) -> Ipv4Addr {
        let original = address.to_bits();
        let permuted = |address: u32, bits| {
            u32::try_from(self.permuted(u128::from(address) << 96, bits) >> 96).unwrap_or_default()
        };
        if let Some(bits) = class(original) {
            return permuted(original, bits..32).into();
        }
        // Permuting again leads back to a public network, at the latest to the original one.
        let mut network = permuted(original, 0..16);
        while class(network).is_some() {
            network = permuted(network, 0..16);
        }
        (network & 0xffff_0000 | permuted(original, 16..32) & 0xffff).into()
    }

    fn v6(&self, address: Ipv6Addr) -> Ipv6Addr {
        if let Some(inner) = address.to_ipv4_mapped() {
            return self.v4(inner).to_ipv6_mapped();
        }
        let class = if address.is_unicast_link_local() { 64 } else { 8 };
        self.permuted(address.to_bits(), class..128).into()
    }

    /// Flips each of these bits as the bits before it decide, so that common prefixes stay common. The first one is
    /// always flipped, and so no address stands for itself.
    fn permuted(&self, address: u128, bits: std::ops::Range<u32>) -> u128 {
        let first = bits.start;
        bits.fold(address, |result, at| {
            let before = address.checked_shr(128 - at).unwrap_or(0);
            let seed = [&before.to_be_bytes()[..], &at.to_be_bytes()].concat();
            let flip = at == first || self.key.derive("address", &seed).as_ref()[0] & 1 == 1;
            result ^ (u128::from(flip) << (127 - at))
        })
    }
}
