//! Chronic flaws: what is wrong with a system all along, and has nothing to do with the incident.

use std::time::Duration;

use serde_json::json;

use super::clients::{POISON, Role};
use super::plan::WORKERS;
use super::stage::Stage;
use super::truth::{Fault, Subject};
use super::workload::{add_stream, subject, worker};
use crate::error::Result;
use crate::system::PATIENCE;
use crate::wait::wait_until;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Flaw {
    AbandonedConsumer,
    NearlyFullStream,
    OldPassword,
    PoisonMessage,
}

impl Flaw {
    pub(super) const ALL: [Self; 4] =
        [Self::AbandonedConsumer, Self::NearlyFullStream, Self::OldPassword, Self::PoisonMessage];

    pub(super) fn plant(self, stage: &mut Stage) -> Result<Fault> {
        match self {
            Self::AbandonedConsumer => abandoned_consumer(stage),
            Self::NearlyFullStream => nearly_full_stream(stage),
            Self::OldPassword => old_password(stage),
            Self::PoisonMessage => poison_message(stage),
        }
    }
}

fn abandoned_consumer(stage: &Stage) -> Result<Fault> {
    let (stream, name) = (stage.plan.streams[WORKERS + 2], "old-indexer");
    let mut admin = stage.admin("APP")?;
    admin.add_consumer(stream, &json!({ "durable_name": name, "ack_policy": "explicit" }))?;
    // A new consumer may not answer its first pull.
    let pull = || admin.pull(stream, name, 1).map_err(|error| error.to_string());
    for message in wait_until("the consumer delivers", PATIENCE, pull)? {
        admin.acknowledge(&message)?;
    }
    admin.flood(&subject(stream), "unread", 2000)?;
    Ok(Fault::new(format!("nobody reads {name}"))
        .cause(&["no_client", "consumer_backlog", "idle"], &[Subject::new("consumer", name)]))
}

fn nearly_full_stream(stage: &Stage) -> Result<Fault> {
    let stream = "EXPORTS";
    add_stream(stage, stream, None, json!({ "max_msgs": 100, "discard": "new" }))?;
    let mut admin = stage.admin("APP")?;
    (0..94).try_for_each(|_| admin.store(&subject(stream), "export"))?;
    Ok(Fault::new(format!("{stream} is at 94 % of max_msgs"))
        .cause(&["stream_full", "stream_filling"], &[Subject::new("stream", stream)]))
}

fn old_password(stage: &mut Stage) -> Result<Fault> {
    let server = stage.plan.bystander();
    let role = Role::Connector { every: Duration::from_secs(2), leaks: false };
    let addresses = vec![stage.system.address(server)?];
    stage.clients.start("report-job", Some("reports"), addresses, role).wait_failures(1)?;
    Ok(Fault::new("a job logs in with an old password").cause(
        &["client_rejected"],
        &[Subject::new("user", "reports"), Subject::new("server", server)],
    ))
}

fn poison_message(stage: &Stage) -> Result<Fault> {
    let stream = stage.plan.streams[0];
    stage.admin("APP")?.store(&subject(stream), POISON)?;
    Ok(Fault::new(format!("{} never acknowledges one message", worker(stream)))
        .cause(&["ack_floor_stuck"], &[Subject::new("consumer", &worker(stream))]))
}
