//! The part of a plan that reads recordings: one system at a time.

use std::collections::BTreeSet;
use std::fmt;
use std::io;
use std::ops::ControlFlow;
use std::sync::Arc;

use datafusion::arrow::array::{AsArray as _, RecordBatch};
use datafusion::arrow::datatypes::SchemaRef;
use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::error::{DataFusionError, Result};
use datafusion::execution::object_store::ObjectStoreRegistry;
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_expr::{EquivalenceProperties, PhysicalExpr};
use datafusion::physical_plan::execution_plan::{Boundedness, EmissionType};
use datafusion::physical_plan::metrics::{ExecutionPlanMetricsSet, MetricBuilder, MetricsSet};
use datafusion::physical_plan::stream::RecordBatchReceiverStream;
use datafusion::physical_plan::{
    DisplayAs, DisplayFormatType, ExecutionPlan, ExecutionPlanProperties as _, PlanProperties,
};
use futures::StreamExt as _;
use jiff::Timestamp;
use nats_hindsight_analyzer::engine;
use nats_hindsight_analyzer::settings::Settings;
use nats_hindsight_export::list::{self, Exported};
use nats_hindsight_export::table::{Row, Value};
use nats_hindsight_export::{ExportError, Options, Summary};
use nats_hindsight_model::intake::{self, Intake, Source};
use nats_hindsight_snapshot::format::Limits;
use serde::{Deserialize, Serialize};
use tokio::sync::mpsc::Sender;

use crate::address::{scrubbed, shown};
use crate::coverage::{Counters, Coverage, REPLAY};
use crate::stores::fetch;
use crate::systems::{Filed, is_remote};
use crate::table::Rules;
use crate::values::{batch, schema};

/// Rows that are handed on together.
const ROWS: usize = 8192;

/// What is wanted of the recordings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Wanted {
    /// Name of the table.
    pub(crate) table: String,
    /// Places of the columns in it.
    pub(crate) columns: Vec<usize>,
    /// The checks that have to run, if not all.
    pub(crate) codes: Option<BTreeSet<String>>,
    /// Earliest start of an epoch that counts.
    pub(crate) from: Option<Timestamp>,
    /// Latest start of an epoch that counts.
    pub(crate) to: Option<Timestamp>,
    /// Whether there is only one system, which may then have all cores.
    pub(crate) alone: bool,
    /// How the tables of the report are made.
    pub(crate) rules: Rules,
}

/// Reads the rows of a table, from the systems that its input lists.
#[derive(Clone, Debug)]
pub(crate) struct Replay {
    pub(crate) wanted: Wanted,
    table: Exported,
    schema: SchemaRef,
    input: Arc<dyn ExecutionPlan>,
    properties: Arc<PlanProperties>,
    metrics: ExecutionPlanMetricsSet,
}

impl Replay {
    pub(crate) fn new(wanted: Wanted, input: Arc<dyn ExecutionPlan>) -> Result<Self> {
        let table = list::table(&wanted.table)
            .ok_or_else(|| DataFusionError::Plan(format!("there is no table {}", wanted.table)))?;
        let table = table.with_columns(&wanted.columns);
        let schema = schema(&table.table);
        let properties = PlanProperties::new(
            EquivalenceProperties::new(Arc::clone(&schema)),
            input.output_partitioning().clone(),
            EmissionType::Incremental,
            Boundedness::Bounded,
        );
        let metrics = ExecutionPlanMetricsSet::new();
        Ok(Self { wanted, table, schema, input, properties: Arc::new(properties), metrics })
    }

    fn options(&self, system: &Filed, intake: &Intake, settings: Settings) -> Options {
        let mut checks = self.wanted.rules.checks.checks().to_vec();
        // What logs and pods show may be reported by one check only because another did not run.
        let has_only_epochs =
            !intake.has_logs() && intake.platform().is_none() && intake.configurations().is_empty();
        if let Some(codes) = &self.wanted.codes
            && (has_only_epochs || codes.is_empty())
        {
            checks.retain(|check| codes.contains(check.code));
        }
        let judging = engine::Options {
            checks,
            settings,
            from: self.wanted.from,
            to: self.wanted.to,
            threads: (!self.wanted.alone).then_some(1),
            ..engine::Options::default()
        };
        Options { judging, name: system.name.clone() }
    }

    /// Reads one system. What cannot be read is a problem of this system and of no other.
    async fn read(
        &self,
        system: Filed,
        stores: &dyn ObjectStoreRegistry,
        to: &Output,
    ) -> Result<()> {
        let folder = tempfile::tempdir()?;
        let mut sources = Vec::new();
        let mut failed = None;
        for (number, place) in system.places.iter().enumerate() {
            if !is_remote(place) {
                sources.push(Source::Path(place.into()));
                continue;
            }
            let into = folder.path().join(number.to_string());
            match fetch(place, stores, &into).await {
                Ok(()) => sources.push(Source::Path(into)),
                Err(error) => {
                    failed = Some(scrubbed(&format!("{place} cannot be fetched: {error}"), place));
                }
            }
        }
        if let Some(text) = failed {
            return self.not_read(&system, &text, to).await;
        }
        let (this, output, of) = (self.clone(), to.clone(), system.clone());
        let read = tokio::task::spawn_blocking(move || this.rows(&of, &sources, &output)).await;
        match read.map_err(|error| DataFusionError::External(error.into()))? {
            Err(error) if !to.rows.is_closed() => {
                self.not_read(&system, &error.to_string(), to).await
            }
            // All is read, or nobody wants the rest.
            _ => Ok(()),
        }
    }

    fn rows(&self, system: &Filed, sources: &[Source], to: &Output) -> Result<()> {
        let wanted = || {
            if to.rows.is_closed() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        };
        let other = |error: &dyn fmt::Display| DataFusionError::Execution(error.to_string());
        let mut intake = intake::open(sources, &Limits::default(), &|_, _| wanted())
            .map_err(|error| other(&error))?;
        intake.set_log_zones(&self.wanted.rules.log_zones()?);
        let mut rows: Vec<Row> = Vec::new();
        let tables = std::slice::from_ref(&self.table);
        let options = self.options(system, &intake, to.settings.clone());
        let read =
            nats_hindsight_export::read(&intake, tables, &options, &|_, _| wanted(), &mut |part| {
                rows.extend(part.rows);
                if rows.len() >= ROWS { self.send(&mut rows, to) } else { Ok(()) }
            });
        let Summary { systems, epochs, incomplete, .. } = read.map_err(|error| match error {
            ExportError::Write(error) => DataFusionError::IoError(error),
            ExportError::Engine(error) => other(&error),
        })?;
        // A place without any recording was read as well.
        let systems = systems.max(1);
        // Kubernetes objects or configuration files alone count as one epoch, as in a report.
        let has_others = intake.platform().is_some() || !intake.configurations().is_empty();
        let epochs = epochs.max(usize::from(has_others));
        to.read.add(&Coverage { systems, epochs, incomplete, unreadable: intake.problems.len() });
        self.send(&mut rows, to)?;
        Ok(())
    }

    fn send(&self, rows: &mut Vec<Row>, to: &Output) -> io::Result<()> {
        for some in std::mem::take(rows).chunks(ROWS) {
            let batch = batch(&self.schema, some).map_err(io::Error::other)?;
            to.rows.blocking_send(Ok(batch)).map_err(io::Error::other)?;
        }
        Ok(())
    }

    /// Adds to the table `problems` what went wrong with a whole system.
    async fn not_read(&self, system: &Filed, text: &str, to: &Output) -> Result<()> {
        to.read.add(&Coverage { systems: 1, unreadable: 1, ..Coverage::default() });
        if self.wanted.table != "problems" {
            return Ok(());
        }
        let value = |column: &nats_hindsight_export::table::Column| match column.name.as_str() {
            "system" => system.name.as_ref().map_or(Value::Null, Value::text),
            "kind" => Value::text("system_unreadable"),
            "text" => Value::text(text),
            "place" => {
                let places: Vec<String> = system.places.iter().map(|place| shown(place)).collect();
                Value::text(places.join(", "))
            }
            _ => Value::Null,
        };
        let row: Row = self.table.table.columns.iter().map(value).collect();
        // If nobody listens, nobody misses it.
        let _ = to.rows.send(Ok(batch(&self.schema, &[row])?)).await;
        Ok(())
    }
}

/// What the systems of a part have in common: how they are judged, where their rows go, and where is counted
/// what was read.
#[derive(Clone)]
struct Output {
    settings: Settings,
    rows: Sender<Result<RecordBatch>>,
    read: Counters,
}

impl DisplayAs for Replay {
    fn fmt_as(&self, _: DisplayFormatType, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        let columns: Vec<&str> =
            self.table.table.columns.iter().map(|column| column.name.as_str()).collect();
        write!(to, "{REPLAY}: {} ({})", self.wanted.table, columns.join(", "))?;
        match &self.wanted.codes {
            Some(codes) => write!(to, ", checks {codes:?}"),
            None => Ok(()),
        }
    }
}

impl ExecutionPlan for Replay {
    fn name(&self) -> &'static str {
        REPLAY
    }

    fn properties(&self) -> &Arc<PlanProperties> {
        &self.properties
    }

    fn children(&self) -> Vec<&Arc<dyn ExecutionPlan>> {
        vec![&self.input]
    }

    fn benefits_from_input_partitioning(&self) -> Vec<bool> {
        // The systems are dealt out already.
        vec![false]
    }

    fn apply_expressions(
        &self,
        _: &mut dyn FnMut(&Arc<dyn PhysicalExpr>) -> Result<TreeNodeRecursion>,
    ) -> Result<TreeNodeRecursion> {
        Ok(TreeNodeRecursion::Continue)
    }

    fn with_new_children(
        self: Arc<Self>,
        mut children: Vec<Arc<dyn ExecutionPlan>>,
    ) -> Result<Arc<dyn ExecutionPlan>> {
        let input = children.pop().unwrap_or_else(|| Arc::clone(&self.input));
        Ok(Arc::new(Self::new(self.wanted.clone(), input)?))
    }

    fn execute(
        &self,
        partition: usize,
        context: Arc<TaskContext>,
    ) -> Result<SendableRecordBatchStream> {
        // A scheduler only passes the plan on, and need not know the rules.
        let settings = self.wanted.rules.settings()?;
        let stores = Arc::clone(&context.runtime_env().object_store_registry);
        let mut systems = self.input.execute(partition, context)?;
        let mut stream = RecordBatchReceiverStream::builder(Arc::clone(&self.schema), 2);
        let read = Counters::new(|name| MetricBuilder::new(&self.metrics).counter(name, partition));
        let (this, output) = (self.clone(), Output { settings, rows: stream.tx(), read });
        stream.spawn(async move {
            while let Some(listed) = systems.next().await {
                let listed = listed?;
                for system in listed.column(0).as_string::<i32>().iter().flatten() {
                    let system = serde_json::from_str(system)
                        .map_err(|error| DataFusionError::External(error.into()))?;
                    this.read(system, stores.as_ref(), &output).await?;
                }
            }
            Ok(())
        });
        Ok(stream.build())
    }

    fn metrics(&self) -> Option<MetricsSet> {
        Some(self.metrics.clone_inner())
    }
}
