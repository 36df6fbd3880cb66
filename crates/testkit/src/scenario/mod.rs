//! Recorded scenarios: the history of a system as data, and the driver that performs it.
//!
//! A scenario is a system and a list of steps. After each step the real collector takes one epoch.

mod accounts;
mod api;
mod backlog;
mod clients;
mod collector;
mod consumers;
mod credentials;
mod demo;
mod driver;
mod events;
pub(crate) mod gatherer;
mod hostile;
mod jetstream;
mod listening;
pub(crate) mod privacy;
mod provenance;
mod saturation;
mod servers;
mod services;
mod silence;
mod streams;
mod topologies;
mod truth;
mod waste;

use std::time::Duration;

use serde_json::Value;

pub use demo::{RECENT, demo};
pub use driver::{Recording, gather, perform, record, rehearse};
pub use hostile::HOSTILE;
pub use provenance::{Epoch, Provenance, SentRun, ServerRun, ServiceRun};

use crate::error::Result;
use crate::plan::SystemBuilder;
use crate::servers::server_binary;
use crate::services::Service;
use crate::strangers::Stranger;
use crate::troubled::Troubled;

/// The maximum size of a recorded scenario, with its provenance.
pub const LARGEST: u64 = 300 * 1024;

/// The maximum size of the archives of one scenario. Some gatherers do not compress.
pub const LARGEST_GATHERED: u64 = 2 * 1024 * 1024;

/// One scenario to record.
#[derive(Debug, Default)]
pub struct Scenario {
    /// The name of its folder.
    pub name: &'static str,
    /// The history, in one sentence.
    pub about: &'static str,
    pub(crate) system: SystemBuilder,
    /// The server that the collector and the kit are connected to. No action stops it meanwhile.
    pub(crate) through: &'static str,
    /// The accounts for which the collector gets a connection.
    pub(crate) accounts: Vec<&'static str>,
    pub(crate) steps: Vec<Step>,
    /// Time between epochs of one run that listens between them. If absent, each epoch is a run of
    /// its own.
    pub(crate) every: Option<Duration>,
    /// Whether the collector lists all connections, not only those of services.
    pub(crate) all_connections: bool,
}

impl Scenario {
    /// Fetches and builds everything the scenario starts, so that no step has to wait for that.
    pub fn prepare(&self) -> Result<()> {
        for server in &self.system.plan.servers {
            server_binary(&server.version)?;
        }
        for action in self.steps.iter().flat_map(|step| &step.actions) {
            match action {
                Action::Restart(_, version) => drop(server_binary(version)?),
                Action::Run(_, service) => crate::child::prepare(service.language())?,
                _ => {}
            }
        }
        Ok(())
    }
}

/// Progress of a scenario, for a user who watches.
#[derive(Debug)]
pub enum News<'a> {
    /// The actions before an epoch begin: its number, and what they cause.
    Step(usize, &'a str),
    /// A command is about to run: its words, the program first.
    Command(&'a [String]),
    /// The output of the command.
    Output(&'a str),
}

/// The actions before one epoch.
#[derive(Debug)]
pub(crate) struct Step {
    pub(crate) label: &'static str,
    pub(crate) actions: Vec<Action>,
}

/// One action on the system. Services have a key, because several versions can have one name.
#[derive(Debug)]
pub(crate) enum Action {
    /// SIGTERM to a server.
    Stop(&'static str),
    /// SIGKILL to a server.
    Kill(&'static str),
    /// SIGUSR2 to a server: lame duck mode.
    LameDuck(&'static str),
    /// Waits until a lame duck has ended.
    Left(&'static str),
    /// SIGSTOP to a server.
    Hang(&'static str),
    /// SIGCONT to a server.
    Resume(&'static str),
    /// Starts a server that is down.
    Start(&'static str),
    /// Overwrites a file of a server that is down.
    Damage(&'static str, &'static str),
    /// Restarts a server with this version, which may be its current one.
    Restart(&'static str, &'static str),
    /// Reloads a server with these lines of its own instead of the previous ones.
    Reload(&'static str, &'static str),
    /// Adds the routes of a server that was kept apart.
    Join(&'static str),
    /// Waits until the peers of a hung server have dropped it.
    Dropped(&'static str),
    /// Waits until no gateway and no leaf connection leads to a hung server any more.
    Unlinked(&'static str),
    /// Waits until a server's process has this age.
    Age(&'static str, Duration),
    /// Waits until this much time has passed since the last epoch.
    Pause(Duration),
    /// Starts the instances of a service and keeps them under the key.
    Run(&'static str, Box<Service>),
    /// Starts more instances.
    More(&'static str, usize),
    /// SIGTERM to the oldest instances.
    End(&'static str, usize),
    /// SIGSTOP to all instances.
    Mute(&'static str),
    /// Waits until the servers have closed the connections of all instances.
    Stale(&'static str),
    /// SIGCONT to all instances.
    Unmute(&'static str),
    /// Requests that the service answers.
    Requests(&'static str, usize),
    /// Requests that the service answers with errors.
    Failures(&'static str, usize),
    /// Requests with a payload of their own, which some instances may answer with an error.
    Send(&'static str, &'static str, usize),
    /// Creates a stream with this number of replicas in `APP`.
    Stream(&'static str, u64),
    /// Clients with freely chosen names connect, and are kept under the key.
    Strangers(&'static str, Vec<Stranger>),
    /// A client tries to connect until the server refuses it.
    Refused(Box<Stranger>),
    /// Disconnects them.
    Leave(&'static str),
    /// This many clients connect to a server, up to a hundred at a time, and leave. It does not matter
    /// whether they are let in.
    Knock(&'static str, usize),
    /// Clients in trouble connect, and are kept under the key.
    Trouble(&'static str, Troubled),
    /// Disconnects them.
    Depart(&'static str),
    /// Waits until a server has cut off a client that does not read.
    CutOff(&'static str),
    /// Publishes a message of this many bytes to a subject in `APP`, this many times.
    Publish(&'static str, usize, usize),
    /// Reads this many messages with a consumer of a stream in `APP`, and acknowledges them.
    Read(&'static str, &'static str, usize),
    /// Creates a stream in `APP` with this configuration, and a consumer with the other.
    Assets(Box<(Value, Value)>),
    /// Creates a stream in `APP` with this configuration, or changes it.
    Configure(Box<Value>),
    /// Deletes a stream in `APP`.
    Delete(&'static str),
    /// Sends this request to the API of JetStream in `APP`, this many times, and waits for no answer.
    Ask(&'static str, usize),
    /// Restarts a server without its files, as a container without a volume.
    Wipe(&'static str),
    /// Reads this many messages with a consumer of a stream in `APP`, and does not acknowledge them.
    Take(&'static str, &'static str, usize),
    /// One call of the API of JetStream in an account, such as `CONSUMER.DELETE.ORDERS.billing`.
    Api(&'static str, &'static str, Box<Value>),
    /// Lets another server lead the meta group.
    StepDown,
    /// A client subscribes to a subject in `APP`.
    Sniff(&'static str),
}

/// Every scenario, in the order in which they are recorded.
pub fn all() -> Vec<Scenario> {
    vec![
        servers::healthy(),
        servers::rolling_upgrade(),
        servers::forgotten_server(),
        servers::tie(),
        servers::staging_joined(),
        servers::rollback(),
        servers::restart_same_version(),
        servers::server_lost(),
        servers::hung_server(),
        servers::settings_skew(),
        silence::hung_for_long(),
        silence::hung_afar(),
        topologies::supercluster(),
        topologies::leaf_nodes(),
        topologies::two_accounts(),
        services::service_down(),
        services::service_silent(),
        services::service_rollout(),
        services::rollout_under_load(),
        services::stalled_rollout(),
        services::canary(),
        services::language_mix(),
        services::contract_drift(),
        services::sniffer(),
        credentials::expiring_credentials(),
        events::clean_stop(),
        events::killed(),
        events::lame_duck(),
        jetstream::jetstream(),
        jetstream::streams_in_use(),
        jetstream::rolling_with_streams(),
        jetstream::stream_faults(),
        streams::mirrors(),
        streams::mirrors_on_2_10(),
        streams::owners_limits(),
        consumers::consumer_faults(),
        consumers::meta_faults(),
        consumers::first_start(),
        consumers::stalled_consumer(),
        saturation::server_faults(),
        saturation::servers_under_load(),
        saturation::cluster_faults(),
        saturation::broken_stream(),
        topologies::gateway_lost(),
        clients::client_faults(),
        hostile::hostile_names(),
        accounts::account_faults(),
        waste::waste(),
        waste::growth(),
        waste::far_clients(),
        backlog::failing_workers(),
        backlog::raft_backlog(),
    ]
}

/// The scenario of this name.
pub fn find(name: &str) -> Option<Scenario> {
    all().into_iter().find(|scenario| scenario.name == name)
}

fn step(label: &'static str, actions: Vec<Action>) -> Step {
    Step { label, actions }
}

fn run(key: &'static str, service: Service) -> Action {
    Action::Run(key, Box::new(service))
}

const fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::all;

    #[test]
    fn scenarios_are_short_and_have_unique_names() {
        let names: BTreeSet<&str> = all().iter().map(|scenario| scenario.name).collect();
        assert_eq!(names.len(), all().len());
        for scenario in all() {
            assert!((3..=7).contains(&scenario.steps.len()), "{}", scenario.name);
        }
    }
}
