//! The running system of a drill, and the means to change and observe it.

use std::fs;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};

use super::clients::{Application, Clients, Role};
use super::kinds::Needs;
use super::plan::{Plan, Remote};
use super::truth::Subject;
use super::workload::worker;
use crate::client::Client;
use crate::error::Result;
use crate::links::Wiring;
use crate::metrics::{DEFAULT_MAX_SAMPLES, Monitoring, prometheus_binary};
use crate::plan::{Account, User};
use crate::system::{PATIENCE, System};
use crate::wait::{pause, wait_until};

const SETTINGS: &str = "ping_interval: \"5s\"\nmax_connections: 200";

pub(super) struct Stage {
    pub(super) plan: Plan,
    pub(super) clients: Clients,
    /// `None` on a machine without Prometheus.
    pub(super) monitoring: Option<Monitoring>,
    pub(super) system: System,
}

impl Stage {
    pub(super) fn start(plan: &Plan) -> Result<Self> {
        // Applications send their user name as the password, so `reports` cannot log in.
        let mut account = Account::new("APP").user(User::new("reports", "rotated"));
        for user in ["worker", "service", "batch"] {
            account = account.user(User::new(user, user));
        }
        let mut builder = System::builder().jetstream().account(account).extra(SETTINGS);
        for server in &plan.servers {
            builder = builder.cluster(plan.cluster, &[server], plan.release);
        }
        for server in &plan.remote_servers() {
            builder = if plan.remote == Remote::Leaf {
                builder.leaf(server, plan.release, plan.cluster, &["SYS", "APP"]).domain(plan.site)
            } else {
                builder.cluster(plan.site, &[server], plan.release)
            };
        }
        match plan.kind.needs {
            // Only where needed: a proxy accepts connections even while its server is down.
            Needs::Proxies | Needs::Gateway | Needs::Leaf => builder.plan.wiring = Wiring::Proxied,
            Needs::Volumes => {
                builder.plan.servers.iter_mut().for_each(|server| server.volume = Some(320));
            }
            _ => {}
        }
        let system = builder.start()?;
        let monitor = || Monitoring::start(&system, DEFAULT_MAX_SAMPLES);
        let monitoring = prometheus_binary().is_ok().then(monitor).transpose()?;
        Ok(Self { plan: plan.clone(), clients: Clients::new()?, monitoring, system })
    }

    /// Starts an application on the main cluster.
    pub(super) fn launch(&mut self, name: &str, role: Role) -> Result<Arc<Application>> {
        self.launch_on(&self.plan.servers_for(name), name, role)
    }

    pub(super) fn launch_on(
        &mut self,
        servers: &[String],
        name: &str,
        role: Role,
    ) -> Result<Arc<Application>> {
        let addresses =
            servers.iter().map(|server| self.system.address(server)).collect::<Result<_>>()?;
        Ok(self.clients.start(name, None, addresses, role))
    }

    /// A short-lived connection of an operator.
    pub(super) fn admin(&self, account: &str) -> Result<Client> {
        let login = self.system.login(self.plan.bystander(), account)?;
        Client::connect_as(&login, &json!({ "name": "admin" }))
    }

    /// A JetStream API call without a body.
    pub(super) fn call(&self, call: &str) -> Result<Value> {
        self.admin("APP")?.jetstream(call, &Value::Null)
    }

    pub(super) fn edit_stream(&self, stream: &str, changes: &Value) -> Result<()> {
        let config = changed(self.call(&format!("STREAM.INFO.{stream}"))?, changes);
        self.admin("APP")?.jetstream(&format!("STREAM.UPDATE.{stream}"), &config).map(drop)
    }

    pub(super) fn edit_consumer(&self, stream: &str, changes: &Value) -> Result<()> {
        let config = changed(self.consumer_info(stream)?, changes);
        self.admin("APP")?.add_consumer(stream, &config).map(drop)
    }

    fn consumer_info(&self, stream: &str) -> Result<Value> {
        self.call(&format!("CONSUMER.INFO.{stream}.{}", worker(stream)))
    }

    /// Changes a user in the configuration, and reloads all servers.
    pub(super) fn edit_user(&mut self, name: &str, edit: impl Fn(&mut User)) -> Result<()> {
        let users = self.system.plan.accounts.iter_mut().flat_map(|account| &mut account.users);
        users.filter(|user| user.name == name).for_each(edit);
        (0..self.system.servers.len()).try_for_each(|index| self.system.reload(index))
    }

    pub(super) fn meta_leader(&self) -> Result<String> {
        self.system.wait_meta_leader()?;
        let jsz = self.system.monitor(self.plan.bystander(), "/jsz")?;
        Ok(jsz["meta_cluster"]["leader"].as_str().unwrap_or_default().to_owned())
    }

    /// A path in the folder of a server.
    pub(super) fn path(&self, server: &str, path: &str) -> Result<PathBuf> {
        Ok(self.system.servers[self.system.index(server)?].folder.join(path))
    }

    /// Waits until a counter of the consumer of a stream's worker reaches a value.
    pub(super) fn wait_consumer(&self, stream: &str, counter: &str, least: u64) -> Result<()> {
        confirm(&format!("{counter} of {} is {least}", worker(stream)), || {
            Ok(self.consumer_info(stream)?[counter].as_u64() >= Some(least))
        })
    }

    pub(super) fn wait_logged(&self, server: &str, text: &str) -> Result<()> {
        let path = self.path(server, "server.log")?;
        confirm(&format!("{server} logs {text:?}"), || {
            Ok(fs::read_to_string(&path).is_ok_and(|log| log.contains(text)))
        })
    }

    pub(super) fn wait_healthy(&self, server: &str) -> Result<()> {
        confirm(&format!("{server} is healthy"), || {
            Ok(self.system.monitor_bytes(server, "/healthz")?.0 == 200)
        })
    }

    pub(super) fn wait_no_route(&self, from: &str, to: &str) -> Result<()> {
        confirm(&format!("{from} has no route to {to}"), || {
            let routez = self.system.monitor(from, "/routez")?;
            Ok(routez["routes"]
                .as_array()
                .into_iter()
                .flatten()
                .all(|route| route["remote_name"] != to))
        })
    }

    /// The subjects of something that concerns no server in particular.
    pub(super) fn everywhere(&self) -> Vec<Subject> {
        let servers = self.system.names().into_iter().map(|name| Subject::new("server", name));
        let clusters =
            self.system.plan.clusters().into_iter().map(|name| Subject::new("cluster", name));
        servers
            .chain(clusters)
            .chain([Subject::new("account", "APP"), Subject::new("meta_group", "")])
            .collect()
    }
}

/// Waits for the effect of an injection. It asks seldom, because the recording sees the probes too.
pub(super) fn confirm(what: &str, probe: impl Fn() -> Result<bool>) -> Result<()> {
    wait_until(what, PATIENCE * 2, || match pause(Duration::from_secs(3)).and_then(|()| probe()) {
        Ok(true) => Ok(()),
        Ok(false) => Err("the injection has not had this effect".to_owned()),
        Err(error) => Err(error.to_string()),
    })
}

/// The configuration in the info of a stream or consumer, with some settings replaced.
fn changed(mut info: Value, changes: &Value) -> Value {
    for (key, value) in changes.as_object().into_iter().flatten() {
        info["config"][key] = value.clone();
    }
    info["config"].take()
}
