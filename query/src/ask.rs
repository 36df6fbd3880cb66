//! Runs a question and writes its answer.

use std::collections::VecDeque;
use std::io::{self, Write};

use datafusion::error::{DataFusionError, Result};
use datafusion::execution::SendableRecordBatchStream;
use datafusion::physical_plan::execute_stream;
use datafusion::prelude::SessionContext;
use datafusion::sql::parser::{DFParserBuilder, Statement};
use datafusion::sql::sqlparser::dialect::PostgreSqlDialect;
use futures::StreamExt as _;
use nats_hindsight_export::output::{self, Writer};
use nats_hindsight_export::table::Table;

use crate::cluster;
use crate::coverage::Coverage;
use crate::show::Shown;
use crate::values::{described, rows};

/// How an answer is written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub enum Format {
    /// Aligned columns, with `?` for values that were not reported.
    #[default]
    Table,
    /// Comma-separated values, for spreadsheets.
    Csv,
    /// One JSON object per line.
    Jsonl,
    /// Apache Parquet, compressed.
    Parquet,
}

/// What an answer had, and what it rests on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Answered {
    /// How many rows it has.
    pub rows: usize,
    /// What was read for it.
    pub coverage: Coverage,
}

/// The statements in a text, which `;` separates.
///
/// # Errors
/// If it is not SQL.
pub fn statements(sql: &str) -> Result<VecDeque<Statement>> {
    DFParserBuilder::new(sql).with_dialect(&PostgreSqlDialect {}).build()?.parse_statements()
}

/// Runs a statement and writes its answer.
///
/// # Errors
/// If the question is wrong, a recording cannot be opened, or the answer cannot be written.
pub async fn ask(
    session: &SessionContext,
    statement: Statement,
    format: Format,
    out: &mut (dyn Write + Send),
) -> Result<Answered> {
    let plan = session.state().statement_to_plan(statement).await?;
    let answer = session.execute_logical_plan(plan).await?;
    let table = described(answer.schema().as_arrow());
    let context = answer.task_ctx();
    let plan = answer.create_physical_plan().await?;
    let stream = execute_stream(plan.clone(), context.into())?;
    let mut writer = writer(format, &table, out)?;
    let count = tokio::select! {
        count = write(stream, writer.as_mut()) => count?,
        _ = tokio::signal::ctrl_c() => {
            cluster::cancel(plan.as_ref()).await;
            return Err(DataFusionError::Execution("interrupted".to_owned()));
        }
    };
    writer.finish()?;
    let coverage = match cluster::coverage(plan.as_ref()).await? {
        Some(coverage) => coverage,
        None => Coverage::of(plan.as_ref()),
    };
    Ok(Answered { rows: count, coverage })
}

fn writer<'a>(
    format: Format,
    table: &Table,
    out: &'a mut (dyn Write + Send),
) -> io::Result<Box<dyn Writer + Send + 'a>> {
    let format = match format {
        Format::Table => return Ok(Box::new(Shown::new(table, out))),
        Format::Csv => output::Format::Csv,
        Format::Jsonl => output::Format::Jsonl,
        Format::Parquet => output::Format::Parquet,
    };
    output::writer(format, table, out)
}

async fn write(
    mut stream: SendableRecordBatchStream,
    to: &mut (dyn Writer + Send),
) -> Result<usize> {
    let mut count = 0;
    while let Some(batch) = stream.next().await {
        let batch = batch?;
        count += batch.num_rows();
        to.write(&rows(&batch)?)?;
    }
    Ok(count)
}
