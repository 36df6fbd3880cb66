//! The servers: two clusters joined by gateways, and a leaf node with its own JetStream domain.

use std::collections::BTreeMap;

use nkeys::KeyPair;

use crate::error::{KitError, Result};
use crate::plan::Account;
use crate::ports::free_port;
use crate::system::System;

/// What a stream in another account needs to source from this one.
const EXPORTS: &str = r#"exports: [
  { service: "$JS.API.CONSUMER.>", response_type: stream }
  { service: "$JS.FC.>" }
  { stream: "deliver.reports.>" }
]"#;

const IMPORTS: &str = r#"imports: [
  { service: { account: APP, subject: "$JS.API.CONSUMER.>" }, to: "JS.app.API.CONSUMER.>" }
  { service: { account: APP, subject: "$JS.FC.>" } }
  { stream: { account: APP, subject: "deliver.reports.>" } }
]"#;

pub(super) struct Topology {
    pub(super) system: System,
    /// Signs the users of the auth callout.
    issuer: KeyPair,
    mqtt_ports: BTreeMap<&'static str, u16>,
}

impl Topology {
    pub(super) fn start(version: &str) -> Result<Self> {
        let issuer = KeyPair::new_account();
        let hub = format!(
            "{}\nauthorization {{ auth_callout {{
               issuer: {}, account: AUTH, auth_users: [auth, sys, app, reports, devices]
             }} }}",
            jetstream("hub"),
            issuer.public_key()
        );
        let mut builder = System::builder()
            .jetstream()
            .account(Account::new("APP").extra(EXPORTS))
            .account(Account::new("REPORTS").extra(IMPORTS))
            .account(Account::new("DEVICES"))
            .account(Account::new("AUTH"));
        let mut mqtt_ports = BTreeMap::new();
        for name in ["a1", "a2", "a3"] {
            let port = free_port()?;
            mqtt_ports.insert(name, port);
            // The default counts the routes of a server, and the kit leaves out the one to itself.
            let mqtt = format!("mqtt {{ listen: \"127.0.0.1:{port}\", stream_replicas: 3 }}");
            builder = builder.cluster("A", &[name], version).settings(&format!("{hub}\n{mqtt}"));
        }
        for name in ["b1", "b2"] {
            builder = builder.cluster("B", &[name], version).settings(&hub);
        }
        builder = builder.leaf("edge", version, "A", &["APP", "SYS"]).settings(&jetstream("edge"));
        Ok(Self { system: builder.start()?, issuer, mqtt_ports })
    }

    /// The environment variables of a client that connects to this server of cluster A.
    pub(super) fn environment(&self, server: &str) -> Result<BTreeMap<&'static str, String>> {
        let system = &self.system;
        let seed = self.issuer.seed().map_err(|error| KitError::Plan(error.to_string()))?;
        Ok(BTreeMap::from([
            ("SERVER_URL", system.address(server)?),
            ("APP_URL", system.url(server, "APP")?),
            ("AUTH_URL", system.url(server, "AUTH")?),
            ("REPORTS_URL", system.url(server, "REPORTS")?),
            ("GATEWAY_URL", system.url("b1", "APP")?),
            ("LEAF_URL", system.url("edge", "APP")?),
            ("MQTT_PORT", self.mqtt_ports[server].to_string()),
            ("ISSUER_SEED", seed),
        ]))
    }
}

/// Replaces the small limits of the kit, because `nats bench` reserves 1 GB for each of its streams.
fn jetstream(domain: &str) -> String {
    format!("jetstream {{ domain: {domain}, store_dir: \"store\", max_mem: 1GB, max_file: 10GB }}")
}
