//! Our tables, as `DataFusion` sees them.

use std::any::Any;
use std::collections::BTreeSet;
use std::sync::Arc;

use ballista_core::config::BallistaConfig;
use datafusion::arrow::array::{RecordBatch, StringArray};
use datafusion::arrow::datatypes::{DataType, Field, Schema, SchemaRef};
use datafusion::catalog::memory::MemorySourceConfig;
use datafusion::catalog::{Session, TableProvider};
use datafusion::error::{DataFusionError, Result};
use datafusion::logical_expr::{Expr, TableProviderFilterPushDown, TableType};
use datafusion::physical_plan::ExecutionPlan;
use nats_hindsight_analyzer::registry;
use nats_hindsight_analyzer::settings::Settings;
use nats_hindsight_export::list::{self, Exported};
use nats_hindsight_model::logs::LogZone;
use nats_hindsight_settings::ConfigFile;
use serde::{Deserialize, Serialize};

use crate::filters::{moments, texts};
use crate::replay::{Replay, Wanted};
use crate::systems::Filed;
use crate::values::schema;

/// What the tables of the report are made with. It travels with each question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rules {
    /// Digest of the checks. Another program may have others.
    digest: String,
    config: Option<ConfigFile>,
    /// The values of `--log-zone`.
    #[serde(default)]
    log_zones: Vec<String>,
    /// The checks of this program. They do not travel: an executor puts in its own.
    #[serde(skip)]
    pub(crate) checks: registry::Rules,
}

impl Rules {
    /// The checks of this process, with the settings of a file.
    pub fn new(config: Option<ConfigFile>) -> Self {
        Self::of(registry::Rules::of_process(), config)
    }

    /// These checks, with the settings of a file.
    pub fn of(checks: registry::Rules, config: Option<ConfigFile>) -> Self {
        Self { digest: checks.digest(), config, log_zones: Vec::new(), checks }
    }

    /// The same with the time zones of server logs, as `--log-zone` takes them.
    #[doc(hidden)]
    #[must_use]
    pub fn with_log_zones(self, log_zones: Vec<String>) -> Self {
        Self { log_zones, ..self }
    }

    pub(crate) fn log_zones(&self) -> Result<Vec<LogZone>> {
        let wrong = |error| DataFusionError::Configuration(format!("--log-zone: {error}"));
        self.log_zones.iter().map(|zone| zone.parse::<LogZone>().map_err(wrong)).collect()
    }

    /// The settings, if this program has the same checks.
    pub(crate) fn settings(&self) -> Result<Settings> {
        if self.digest != self.checks.digest() {
            let text = "this program has other checks than the one that asks: run the same version \
                        of hindsight-query everywhere, with the same --own-checks";
            return Err(DataFusionError::Execution(text.to_owned()));
        }
        let settings =
            self.config.as_ref().map(|config| config.settings_for(&self.checks)).transpose();
        let settings = settings.map_err(|error| DataFusionError::Configuration(error.to_string()));
        settings.map(Option::unwrap_or_default)
    }
}

/// One of our tables, over some systems.
#[derive(Debug)]
pub struct Recorded {
    pub(crate) table: Exported,
    pub(crate) systems: Arc<[Filed]>,
    pub(crate) rules: Rules,
    schema: SchemaRef,
}

impl Recorded {
    pub(crate) fn new(table: Exported, systems: Arc<[Filed]>, rules: Rules) -> Self {
        let schema = schema(&table.table);
        Self { table, systems, rules, schema }
    }

    /// All tables, over the same systems.
    pub fn all(systems: &Arc<[Filed]>, rules: &Rules) -> impl Iterator<Item = Self> {
        let new = |table| Self::new(table, Arc::clone(systems), rules.clone());
        list::all().into_iter().map(new)
    }

    /// Its name.
    pub fn name(&self) -> &str {
        &self.table.table.name
    }

    /// The checks that can give what is wanted. Each question would cost all of them otherwise.
    fn codes(&self, filters: &[Expr]) -> Option<BTreeSet<String>> {
        // What was recorded does not depend on any check.
        if self.name() == "epochs" {
            return Some(BTreeSet::new());
        }
        // A finding can depend on those of other checks, as with planned work or a cut link.
        if !["checks", "unknowns"].contains(&self.name()) {
            return None;
        }
        filters.iter().find_map(|filter| texts(filter, "code"))
    }
}

#[async_trait::async_trait]
impl TableProvider for Recorded {
    fn schema(&self) -> SchemaRef {
        Arc::clone(&self.schema)
    }

    fn table_type(&self) -> TableType {
        TableType::Base
    }

    fn supports_filters_pushdown(
        &self,
        filters: &[&Expr],
    ) -> Result<Vec<TableProviderFilterPushDown>> {
        // They only let us read less. DataFusion still applies them.
        Ok(vec![TableProviderFilterPushDown::Inexact; filters.len()])
    }

    async fn scan(
        &self,
        state: &dyn Session,
        projection: Option<&Vec<usize>>,
        filters: &[Expr],
        _limit: Option<usize>,
    ) -> Result<Arc<dyn ExecutionPlan>> {
        let all = || (0..self.table.table.columns.len()).collect();
        let columns = projection.cloned().unwrap_or_else(all);
        let names = filters.iter().find_map(|filter| texts(filter, "system"));
        let may_be = |system: &&Filed| match (&names, &system.name) {
            (Some(names), Some(name)) => names.contains(name),
            // Only its recording knows the name.
            _ => true,
        };
        let systems: Vec<&Filed> = self.systems.iter().filter(may_be).collect();
        let is_cluster = state.config().options().extensions.get::<BallistaConfig>().is_some();
        // On a cluster, small parts let all cores work until the end, and little is lost with one.
        let each = if is_cluster { 4 } else { 1 };
        let parts = state.config().target_partitions().max(1) * each;
        let (from, to) = moments(filters, "time");
        let wanted = Wanted {
            table: self.name().to_owned(),
            codes: self.codes(filters),
            columns,
            from: from.filter(|_| !self.table.is_judged()),
            to: to.filter(|_| !self.table.is_judged()),
            alone: systems.len() == 1,
            rules: self.rules.clone(),
        };
        let replay = Replay::new(wanted, listed(&systems, parts)?)?;
        Ok(Arc::new(replay))
    }
}

/// A row for each system, dealt out to some partitions. Ballista cuts a plan at leaves that it knows,
/// such as this one. A leaf of our own would run whole in each task, and give each row many times.
fn listed(systems: &[&Filed], parts: usize) -> Result<Arc<dyn ExecutionPlan>> {
    let schema = Arc::new(Schema::new(vec![Field::new("system", DataType::Utf8, false)]));
    let batch = |system: &&Filed| {
        let text = serde_json::to_string(system)
            .map_err(|error| DataFusionError::External(error.into()))?;
        let column = Arc::new(StringArray::from(vec![text]));
        Ok::<_, DataFusionError>(RecordBatch::try_new(Arc::clone(&schema), vec![column])?)
    };
    let mut dealt = vec![Vec::new(); parts.min(systems.len()).max(1)];
    let count = dealt.len();
    for (at, system) in systems.iter().enumerate() {
        dealt[at % count].push(batch(system)?);
    }
    Ok(MemorySourceConfig::try_new_exec(&dealt, schema, None)?)
}

/// The table behind a provider, if it is one of ours.
pub(crate) fn ours(provider: &dyn TableProvider) -> Option<&Recorded> {
    (provider as &dyn Any).downcast_ref()
}
