//! The ports on which a configuration accepts connections.

use std::net::IpAddr;

use nats_hindsight_model::conf::{ServerConfig, Setting, Url, Value};

/// Stands for all loopback addresses.
pub(super) const LOOPBACK: &str = "localhost";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Listener {
    Client,
    Route,
    Gateway,
    Leaf,
    WebSocket,
    Mqtt,
    Monitoring,
}

impl Listener {
    pub(super) const ALL: [Self; 7] = [
        Self::Client,
        Self::Route,
        Self::Gateway,
        Self::Leaf,
        Self::WebSocket,
        Self::Mqtt,
        Self::Monitoring,
    ];

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Client => "client",
            Self::Route => "cluster",
            Self::Gateway => "gateway",
            Self::Leaf => "leafnode",
            Self::WebSocket => "WebSocket",
            Self::Mqtt => "MQTT",
            Self::Monitoring => "monitoring",
        }
    }

    /// One of its settings, such as `port` or `tls`.
    pub(super) fn setting<'a>(self, config: &'a ServerConfig, key: &str) -> Option<&'a Setting> {
        let prefix = match self {
            Self::Client if key == "advertise" => "client_",
            Self::Client => "",
            Self::Route => "cluster.",
            Self::Gateway => "gateway.",
            Self::Leaf => "leafnodes.",
            Self::WebSocket => "websocket.",
            Self::Mqtt => "mqtt.",
            Self::Monitoring => "http_",
        };
        config.settings.get(&format!("{prefix}{key}"))
    }

    /// Whether the configuration is known not to have one of its settings.
    pub(super) fn lacks(self, config: &ServerConfig, key: &str) -> bool {
        let block = match self {
            Self::Route => config.settings.get("cluster"),
            Self::Gateway => config.settings.get("gateway"),
            Self::Leaf => config.settings.get("leafnodes"),
            _ => None,
        };
        config.is_whole()
            && self.setting(config, key).is_none()
            && block.is_none_or(|it| it.value != Value::Unknown)
    }

    pub(super) fn port(self, config: &ServerConfig) -> Option<u16> {
        if self == Self::Client && self.lacks(config, "port") {
            return Some(4222);
        }
        u16::try_from(self.setting(config, "port")?.number()?).ok()
    }

    /// There is none if it listens on all interfaces.
    pub(super) fn host(self, config: &ServerConfig) -> Option<String> {
        let host = self.setting(config, "host")?.text()?;
        let is_wildcard = address(host).is_some_and(|it| it.is_unspecified());
        (!is_wildcard).then(|| normalized(host))
    }

    pub(super) fn advertised(self, config: &ServerConfig) -> Option<&Url> {
        url(self.setting(config, "advertise")?)
    }
}

pub(super) const fn url(setting: &Setting) -> Option<&Url> {
    match &setting.value {
        Value::Url(url) => Some(url),
        _ => None,
    }
}

pub(super) fn address(host: &str) -> Option<IpAddr> {
    host.trim_matches(['[', ']']).parse().ok()
}

/// One spelling for each host. Dialing `0.0.0.0` reaches the local machine.
pub(super) fn normalized(host: &str) -> String {
    match address(host) {
        Some(ip) if ip.is_loopback() || ip.is_unspecified() => LOOPBACK.to_owned(),
        Some(ip) => ip.to_string(),
        None => host.trim_end_matches('.').to_ascii_lowercase(),
    }
}
