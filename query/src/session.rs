//! A session in which questions about some recordings can be asked.

use std::sync::Arc;

use datafusion::config::Dialect;
use datafusion::error::Result;
use datafusion::execution::SessionStateBuilder;
use datafusion::execution::runtime_env::{RuntimeEnv, RuntimeEnvBuilder};
use datafusion::prelude::{SessionConfig, SessionContext};
use nats_hindsight_settings::ConfigFile;

use crate::cluster;
use crate::stores::Stores;
use crate::systems;
use crate::table::{Recorded, Rules};

/// Tasks of most steps of a question on a cluster.
const TASKS: usize = 16;

/// Settings that make SQL mean the same everywhere.
pub(crate) fn config() -> SessionConfig {
    let mut config = SessionConfig::new().with_information_schema(true);
    // The usual dialect takes `cluster` after a comma for a keyword.
    config.options_mut().sql_parser.dialect = Dialect::PostgreSQL;
    config
}

/// What runs the plans of this process.
pub(crate) fn runtime() -> Result<Arc<RuntimeEnv>> {
    RuntimeEnvBuilder::new().with_object_store_registry(Arc::new(Stores::default())).build_arc()
}

/// A session with all tables over the recordings in some places, judged with the settings of a file. With a
/// scheduler, its cluster runs the questions.
///
/// # Errors
/// If a place does not exist, a store cannot be reached, or the settings have a mistake.
pub async fn open(
    places: &[String],
    settings: Option<ConfigFile>,
    scheduler: Option<&str>,
) -> Result<SessionContext> {
    open_with(places, &Rules::new(settings), scheduler).await
}

/// The same with other checks than those of the process.
///
/// # Errors
/// As for [`open`].
pub async fn open_with(
    places: &[String],
    rules: &Rules,
    scheduler: Option<&str>,
) -> Result<SessionContext> {
    rules.settings()?;
    rules.log_zones()?;
    let runtime = runtime()?;
    let systems = systems::list(places, runtime.object_store_registry.as_ref()).await?;
    let config = match scheduler {
        Some(_) => config().with_target_partitions(TASKS),
        None => config(),
    };
    let state = SessionStateBuilder::new()
        .with_config(config)
        .with_runtime_env(runtime)
        .with_default_features()
        .build();
    let state = match scheduler {
        Some(address) => cluster::client(state, address)?,
        None => state,
    };
    let session = SessionContext::new_with_state(state);
    let systems = systems.into();
    for table in Recorded::all(&systems, rules) {
        session.register_table(table.name().to_owned(), Arc::new(table))?;
    }
    Ok(session)
}
