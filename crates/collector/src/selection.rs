//! Selects the endpoints to ask.

use std::collections::BTreeSet;

use nats_hindsight_snapshot::Endpoint;

use crate::table::EndpointSpec;

/// How much to record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Profile {
    /// What the checks of servers and services need: servers, versions, peers, and the connections
    /// of services.
    Light,
    /// `Light`, and JetStream, accounts, gateways, health, Raft groups, internal queues, and why
    /// connections ended.
    #[default]
    Standard,
    /// `Standard`, and all connections with their subscriptions, not only those of services.
    Full,
}

/// Why an endpoint cannot be switched on or off.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "the message of each variant explains it and its fields")]
pub enum SelectionError {
    /// There is no such endpoint.
    #[error("there is no endpoint {name:?}; choose from {}", switchable())]
    Unknown { name: String },
    /// Every epoch needs this endpoint.
    #[error(
        "{endpoint} cannot be switched off, because every epoch needs it; choose from {}",
        switchable()
    )]
    Required { endpoint: Endpoint },
}

/// These say which servers and services exist, so every epoch needs them.
const ALWAYS: &[Endpoint] =
    &[Endpoint::STATSZ, Endpoint::VARZ, Endpoint::ROUTEZ, Endpoint::USER_INFO, Endpoint::SRV_PING];

const LIGHT: &[Endpoint] = &[
    Endpoint::ACCOUNTZ,
    Endpoint::CONNZ,
    Endpoint::CONNZ_CLOSED,
    Endpoint::LEAFZ,
    Endpoint::SRV_INFO,
    Endpoint::SRV_STATS,
    Endpoint::EVENTS,
];

const STANDARD: &[Endpoint] = &[
    Endpoint::ACCOUNTZ_DETAIL,
    Endpoint::ACCOUNT_STATZ,
    Endpoint::GATEWAYZ,
    Endpoint::SUBSZ,
    Endpoint::JSZ,
    Endpoint::HEALTHZ,
    Endpoint::RAFTZ,
    Endpoint::IPQUEUESZ,
];

/// In no profile, because it contains the command line of the server, even though scrubbed.
const BY_NAME: &[Endpoint] = &[Endpoint::EXPVARZ];

fn switchable() -> String {
    let all = LIGHT.iter().chain(STANDARD).chain(BY_NAME);
    all.map(Endpoint::as_str).collect::<Vec<_>>().join(", ")
}

/// The endpoints that an epoch records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selection {
    endpoints: BTreeSet<Endpoint>,
    all_connections: bool,
    /// Whether the last closed connections of all accounts are listed, not only those of services.
    all_closed: bool,
}

impl Default for Selection {
    fn default() -> Self {
        Self::for_profile(Profile::default())
    }
}

impl Selection {
    /// The endpoints of a profile.
    pub fn for_profile(profile: Profile) -> Self {
        let standard = if profile == Profile::Light { &[] } else { STANDARD };
        Self {
            endpoints: ALWAYS.iter().chain(LIGHT).chain(standard).cloned().collect(),
            all_connections: profile == Profile::Full,
            all_closed: profile != Profile::Light,
        }
    }

    /// Adds an endpoint.
    pub fn with(&mut self, name: &str) -> Result<(), SelectionError> {
        self.endpoints.insert(parse(name)?);
        Ok(())
    }

    /// Removes an endpoint.
    pub fn without(&mut self, name: &str) -> Result<(), SelectionError> {
        let endpoint = parse(name)?;
        if ALWAYS.contains(&endpoint) {
            return Err(SelectionError::Required { endpoint });
        }
        self.endpoints.remove(&endpoint);
        Ok(())
    }

    /// Whether an endpoint is selected.
    pub fn has(&self, endpoint: &Endpoint) -> bool {
        self.endpoints.contains(endpoint)
    }

    /// Whether all connections are listed, not only those of services.
    pub fn all_connections(&self) -> bool {
        self.all_connections
    }

    /// Whether the last closed connections of all accounts are listed.
    pub(crate) fn all_closed(&self) -> bool {
        self.all_closed && self.has(&Endpoint::CONNZ_CLOSED)
    }

    /// The selected endpoints, in the order of [`Endpoint::KNOWN`].
    pub(crate) fn endpoints(&self) -> Vec<Endpoint> {
        Endpoint::KNOWN.iter().filter(|endpoint| self.has(endpoint)).cloned().collect()
    }

    /// The selected entries of a table.
    pub(crate) fn specs(
        &self,
        table: &'static [EndpointSpec],
    ) -> impl Iterator<Item = &'static EndpointSpec> {
        table.iter().filter(|spec| self.has(spec.endpoint))
    }
}

fn parse(name: &str) -> Result<Endpoint, SelectionError> {
    let endpoint = Endpoint::named(&name.to_ascii_uppercase());
    let known = [ALWAYS, LIGHT, STANDARD, BY_NAME].iter().any(|list| list.contains(&endpoint));
    if known { Ok(endpoint) } else { Err(SelectionError::Unknown { name: name.to_owned() }) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::table::{HTTP_ENDPOINTS, SERVER_ENDPOINTS};

    #[test]
    fn every_endpoint_of_the_table_can_be_selected() {
        for spec in SERVER_ENDPOINTS.iter().chain(HTTP_ENDPOINTS) {
            assert!(parse(spec.endpoint.as_str()).is_ok(), "{}", spec.endpoint);
        }
    }

    #[test]
    fn profiles_grow() {
        let [light, standard, full] =
            [Profile::Light, Profile::Standard, Profile::Full].map(Selection::for_profile);
        assert!(!light.has(&Endpoint::JSZ) && standard.has(&Endpoint::JSZ));
        assert!(light.endpoints.is_subset(&standard.endpoints));
        assert!(standard.endpoints.is_subset(&full.endpoints));
        assert!(!standard.all_connections() && full.all_connections());
        assert!(!full.has(&Endpoint::EXPVARZ));
    }

    #[test]
    fn endpoints_are_switched_by_name() {
        let mut selection = Selection::for_profile(Profile::Light);
        assert_eq!(selection.with("expvarz"), Ok(()));
        assert!(selection.has(&Endpoint::EXPVARZ));
        assert_eq!(selection.without("LEAFZ"), Ok(()));
        assert!(!selection.has(&Endpoint::LEAFZ));
        let needed = selection.without("ROUTEZ").err();
        assert_eq!(needed, Some(SelectionError::Required { endpoint: Endpoint::ROUTEZ }));
        let unknown = selection.with("profilez").err().map(|error| error.to_string());
        assert!(unknown.is_some_and(|text| text.contains("JSZ") && text.contains("profilez")));
    }
}
