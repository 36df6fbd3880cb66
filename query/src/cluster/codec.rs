//! Our parts of plans, as they travel. Everything else is Ballista's.

use std::sync::Arc;

use ballista_core::serde::{BallistaLogicalExtensionCodec, BallistaPhysicalExtensionCodec};
use datafusion::arrow::datatypes::SchemaRef;
use datafusion::catalog::TableProvider;
use datafusion::common::TableReference;
use datafusion::datasource::file_format::FileFormatFactory;
use datafusion::error::{DataFusionError, Result};
use datafusion::execution::TaskContext;
use datafusion::logical_expr::{Extension, LogicalPlan};
use datafusion::physical_plan::ExecutionPlan;
use datafusion_proto::logical_plan::LogicalExtensionCodec;
use datafusion_proto::physical_plan::{PhysicalExtensionCodec, PhysicalProtoConverterExtension};
use nats_hindsight_analyzer::registry;
use nats_hindsight_export::list;
use serde::{Deserialize, Serialize};

use crate::replay::{Replay, Wanted};
use crate::systems::Filed;
use crate::table::{Recorded, Rules, ours};

/// Begins what we write, so that it is told from what Ballista writes.
const OURS: &[u8] = b"hindsight ";

fn encode(value: &impl Serialize, to: &mut Vec<u8>) -> Result<()> {
    to.extend(OURS);
    serde_json::to_writer(to, value).map_err(|error| DataFusionError::External(error.into()))
}

fn decode<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<Option<T>> {
    let Some(text) = bytes.strip_prefix(OURS) else { return Ok(None) };
    let value = serde_json::from_slice(text);
    value.map(Some).map_err(|error| DataFusionError::External(error.into()))
}

/// A table and its systems, from client to scheduler.
#[derive(Serialize, Deserialize)]
struct Told {
    table: String,
    systems: Arc<[Filed]>,
    rules: Rules,
}

#[derive(Debug, Default)]
pub(crate) struct Logical(BallistaLogicalExtensionCodec);

impl LogicalExtensionCodec for Logical {
    fn try_decode(
        &self,
        bytes: &[u8],
        inputs: &[LogicalPlan],
        context: &TaskContext,
    ) -> Result<Extension> {
        self.0.try_decode(bytes, inputs, context)
    }

    fn try_encode(&self, node: &Extension, to: &mut Vec<u8>) -> Result<()> {
        self.0.try_encode(node, to)
    }

    fn try_decode_table_provider(
        &self,
        bytes: &[u8],
        name: &TableReference,
        schema: SchemaRef,
        context: &TaskContext,
    ) -> Result<Arc<dyn TableProvider>> {
        let Some(Told { table, systems, rules }) = decode(bytes)? else {
            return self.0.try_decode_table_provider(bytes, name, schema, context);
        };
        let found = list::table(&table)
            .ok_or_else(|| DataFusionError::Plan(format!("there is no table {table}")))?;
        Ok(Arc::new(Recorded::new(found, systems, rules)))
    }

    fn try_encode_table_provider(
        &self,
        name: &TableReference,
        node: Arc<dyn TableProvider>,
        to: &mut Vec<u8>,
    ) -> Result<()> {
        match ours(node.as_ref()) {
            None => self.0.try_encode_table_provider(name, node, to),
            Some(table) => {
                let (name, systems) = (table.name().to_owned(), Arc::clone(&table.systems));
                encode(&Told { table: name, systems, rules: table.rules.clone() }, to)
            }
        }
    }

    fn try_decode_file_format(
        &self,
        bytes: &[u8],
        context: &TaskContext,
    ) -> Result<Arc<dyn FileFormatFactory>> {
        self.0.try_decode_file_format(bytes, context)
    }

    fn try_encode_file_format(
        &self,
        to: &mut Vec<u8>,
        node: Arc<dyn FileFormatFactory>,
    ) -> Result<()> {
        self.0.try_encode_file_format(to, node)
    }
}

/// What is wanted of the recordings, from scheduler to executor.
#[derive(Debug, Default)]
pub(crate) struct Physical {
    ballista: BallistaPhysicalExtensionCodec,
    /// What the plans that arrive here are judged with.
    checks: registry::Rules,
}

impl Physical {
    pub(crate) fn new(checks: registry::Rules) -> Self {
        Self { checks, ballista: BallistaPhysicalExtensionCodec::default() }
    }
}

impl PhysicalExtensionCodec for Physical {
    fn try_decode(
        &self,
        bytes: &[u8],
        inputs: &[Arc<dyn ExecutionPlan>],
        context: &TaskContext,
        converter: &dyn PhysicalProtoConverterExtension,
    ) -> Result<Arc<dyn ExecutionPlan>> {
        match (decode::<Wanted>(bytes)?, inputs) {
            (Some(mut wanted), [input]) => {
                wanted.rules.checks = self.checks.clone();
                Ok(Arc::new(Replay::new(wanted, Arc::clone(input))?))
            }
            _ => self.ballista.try_decode(bytes, inputs, context, converter),
        }
    }

    fn try_encode(
        &self,
        node: Arc<dyn ExecutionPlan>,
        to: &mut Vec<u8>,
        converter: &dyn PhysicalProtoConverterExtension,
    ) -> Result<()> {
        match node.downcast_ref::<Replay>() {
            Some(replay) => encode(&replay.wanted, to),
            None => self.ballista.try_encode(node, to, converter),
        }
    }
}

#[cfg(test)]
mod tests {
    use datafusion::arrow::datatypes::Schema;
    use datafusion::physical_plan::empty::EmptyExec;
    use datafusion::prelude::SessionContext;
    use datafusion_proto::physical_plan::DefaultPhysicalProtoConverter;

    use super::*;

    fn wanted() -> Vec<u8> {
        let wanted = Wanted {
            table: "findings".to_owned(),
            columns: vec![0, 2],
            codes: None,
            from: None,
            to: None,
            alone: false,
            rules: Rules::new(None),
        };
        let mut bytes = Vec::new();
        encode(&wanted, &mut bytes).unwrap();
        bytes
    }

    fn decoded(bytes: &[u8]) -> Result<Arc<dyn ExecutionPlan>> {
        let input: Arc<dyn ExecutionPlan> = Arc::new(EmptyExec::new(Arc::new(Schema::empty())));
        let context = SessionContext::new().task_ctx();
        Physical::default().try_decode(bytes, &[input], &context, &DefaultPhysicalProtoConverter {})
    }

    #[test]
    fn a_plan_comes_back_as_it_left() {
        let bytes = wanted();
        let mut again = Vec::new();
        let plan = decoded(&bytes).unwrap();
        Physical::default()
            .try_encode(plan, &mut again, &DefaultPhysicalProtoConverter {})
            .unwrap();
        assert_eq!(bytes, again);
    }
}
