//! The scheduler and the executors of a cluster.

use std::net::{SocketAddr, ToSocketAddrs as _};
use std::path::PathBuf;
use std::sync::Arc;

use ballista_core::extension::SessionConfigExt as _;
use ballista_core::utils::default_session_builder;
use ballista_executor::executor_process::{ExecutorProcessConfig, start_executor_process};
use ballista_scheduler::cluster::BallistaCluster;
use ballista_scheduler::config::SchedulerConfig;
use ballista_scheduler::scheduler_process::start_server;
use datafusion::error::{DataFusionError, Result};
use datafusion::execution::SessionStateBuilder;
use datafusion::execution::runtime_env::RuntimeEnvBuilder;
use nats_hindsight_analyzer::registry::Rules;

use super::codec::Physical;
use super::config;
use crate::session;
use crate::stores::Stores;

/// Seconds between two signs of life of an executor.
const SIGN_OF_LIFE: u64 = 1;

/// Distributes the work of questions.
#[derive(Debug, clap::Args)]
pub struct SchedulerArgs {
    /// Where clients and executors connect. There are no passwords, so let only trusted networks in.
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:50050")]
    listen: String,
    /// Name or address that executors connect to, if it differs from --listen.
    #[arg(long, value_name = "HOST")]
    advertise: Option<String>,
    /// Seconds of silence after which an executor counts as lost, and others do its work.
    #[arg(long, value_name = "SECONDS", default_value_t = 30, value_parser = clap::value_parser!(u64).range(2..))]
    lost_after: u64,
}

/// Reads recordings and does the work of questions.
#[derive(Debug, clap::Args)]
pub struct ExecutorArgs {
    /// The scheduler.
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:50050")]
    scheduler: String,
    /// Where the scheduler and other executors connect. The next port is used as well. There are no
    /// passwords, so let only trusted networks in.
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:50051")]
    listen: String,
    /// Name or address that other processes connect to, if it differs from --listen.
    #[arg(long, value_name = "HOST")]
    advertise: Option<String>,
    /// How many systems it reads at a time. All cores if not set.
    #[arg(long, value_name = "NUMBER", default_value_t = 0)]
    cores: usize,
    /// Folder for intermediate results. Copies of recordings go where `TMPDIR` says.
    #[arg(long, value_name = "DIR")]
    scratch: Option<PathBuf>,
}

fn resolved(address: &str) -> Result<SocketAddr> {
    let wrong = |why: &str| {
        DataFusionError::Configuration(format!(
            "{address}: {why}; write HOST:PORT, such as 127.0.0.1:50050"
        ))
    };
    let mut found = address.to_socket_addrs().map_err(|error| wrong(&error.to_string()))?;
    found.next().ok_or_else(|| wrong("no such host"))
}

fn failed(error: impl std::fmt::Display) -> DataFusionError {
    DataFusionError::Execution(error.to_string())
}

/// Runs the scheduler until it is stopped.
///
/// # Errors
/// If it cannot listen.
pub async fn schedule(args: &SchedulerArgs) -> Result<()> {
    let address = resolved(&args.listen)?;
    let settings = config(session::config());
    let producer = settings.clone();
    let config = SchedulerConfig {
        bind_host: address.ip().to_string(),
        bind_port: address.port(),
        external_host: args.advertise.clone().unwrap_or_else(|| address.ip().to_string()),
        // A client need not reach the executors.
        enable_embedded_flight_proxy: true,
        executor_timeout_seconds: args.lost_after,
        no_executors_grace_period_seconds: args.lost_after,
        expire_dead_executor_interval_seconds: 1,
        override_config_producer: Some(Arc::new(move || producer.clone())),
        override_session_builder: Some(Arc::new(|config| {
            let state = default_session_builder(config)?;
            Ok(SessionStateBuilder::new_from_existing(state)
                .with_runtime_env(session::runtime()?)
                .build())
        })),
        override_logical_codec: Some(settings.ballista_logical_extension_codec()),
        override_physical_codec: Some(settings.ballista_physical_extension_codec()),
        ..SchedulerConfig::default()
    };
    log::info!("the scheduler listens on {address}");
    let cluster = BallistaCluster::new_from_config(&config).await.map_err(failed)?;
    start_server(cluster, address, Arc::new(config)).await.map_err(failed)
}

/// Runs an executor until it is stopped.
///
/// # Errors
/// If it cannot listen or does not find the scheduler.
pub async fn execute(args: &ExecutorArgs) -> Result<()> {
    execute_with(args, Rules::of_process()).await
}

/// The same with other checks than those of the process.
///
/// # Errors
/// As for [`execute`].
pub async fn execute_with(args: &ExecutorArgs, checks: Rules) -> Result<()> {
    let address = resolved(&args.listen)?;
    let scheduler = resolved(&args.scheduler)?;
    let made = tempfile::tempdir()?;
    let scratch = args.scratch.as_deref().unwrap_or(made.path());
    std::fs::create_dir_all(scratch)?;
    let settings = config(session::config())
        .with_ballista_physical_extension_codec(Arc::new(Physical::new(checks)));
    let (producer, folder) = (settings.clone(), scratch.to_owned());
    let config = ExecutorProcessConfig {
        bind_host: address.ip().to_string(),
        external_host: Some(args.advertise.clone().unwrap_or_else(|| address.ip().to_string())),
        port: address.port(),
        grpc_port: address.port() + 1,
        scheduler_host: scheduler.ip().to_string(),
        scheduler_port: scheduler.port(),
        // Whoever starts both at once need not care which comes first.
        scheduler_connect_timeout_seconds: 30,
        vcores: args.cores,
        work_dir: Some(scratch.to_string_lossy().into_owned()),
        executor_heartbeat_interval_seconds: SIGN_OF_LIFE,
        override_config_producer: Some(Arc::new(move || producer.clone())),
        override_runtime_producer: Some(Arc::new(move |_| {
            let stores = Arc::new(Stores::default());
            let runtime = RuntimeEnvBuilder::new().with_temp_file_path(folder.clone());
            runtime.with_object_store_registry(stores).build_arc()
        })),
        override_logical_codec: Some(settings.ballista_logical_extension_codec()),
        override_physical_codec: Some(settings.ballista_physical_extension_codec()),
        ..ExecutorProcessConfig::default()
    };
    log::info!("the executor listens on {address} and the next port");
    start_executor_process(Arc::new(config)).await.map_err(failed)
}
