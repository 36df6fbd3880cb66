//! `--from`, `--to` and `--system`: every table shows only that part of the recordings.

use std::collections::BTreeSet;

use datafusion::arrow::array::AsArray as _;
use datafusion::arrow::datatypes::{DataType, TimestampMicrosecondType};
use datafusion::common::DFSchema;
use datafusion::error::{DataFusionError, Result};
use datafusion::prelude::{Expr, SessionContext, coalesce, ident, lit};
use datafusion::scalar::ScalarValue;
use jiff::Timestamp;
use nats_hindsight_analyzer::words::first_of;
use nats_hindsight_export::list;
use nats_hindsight_settings::range::{Bounds, Range};
use nats_hindsight_settings::time::Time;

/// Most systems that an error names.
const NAMED: usize = 10;

/// The part of the recordings that questions are about.
#[derive(Debug, clap::Args)]
pub(crate) struct Selection {
    /// Start at this time: `2026-11-21T09:00Z`, `09:00`, or `10m` before the end of the recording.
    #[arg(long, value_name = "TIME")]
    from: Option<Time>,
    /// End at this time. A date includes its whole day.
    #[arg(long, value_name = "TIME")]
    to: Option<Time>,
    /// Only this system, if the recordings contain several.
    #[arg(long, value_name = "NAME")]
    system: Option<String>,
}

impl Selection {
    /// Replaces each table of a session with a view of its selected rows.
    pub(crate) async fn apply(&self, session: &SessionContext) -> Result<()> {
        if self.from.is_none() && self.to.is_none() && self.system.is_none() {
            return Ok(());
        }
        let bounds = Bounds::options(self.from.as_ref(), self.to.as_ref());
        let range = bounds
            .select(&self.starts(session).await?)
            .map_err(|error| wrong(error.to_string()))?;
        for table in list::all() {
            let name = table.table.name.as_str();
            let rows = session.table(name).await?;
            let conditions = self.of_system().into_iter().chain(within(range, rows.schema()));
            if let Some(condition) = conditions.reduce(Expr::and) {
                session.deregister_table(name)?;
                session.register_table(name, rows.filter(condition)?.into_view())?;
            }
        }
        Ok(())
    }

    fn of_system(&self) -> Option<Expr> {
        self.system.as_ref().map(|name| ident("system").eq(lit(name)))
    }

    /// When the epochs of the selected system start. Times without a date refer to these.
    async fn starts(&self, session: &SessionContext) -> Result<Vec<Timestamp>> {
        let epochs =
            session.table("epochs").await?.filter(self.of_system().unwrap_or(lit(true)))?;
        let batches = epochs.select_columns(&["time"])?.collect().await?;
        if let Some(name) =
            self.system.as_ref().filter(|_| batches.iter().all(|it| it.num_rows() == 0))
        {
            let known = first_of(&systems(session).await?, NAMED);
            let known = if known.is_empty() { "none" } else { &known };
            return Err(wrong(format!(
                "there is no system `{name}` in the recordings; there is {known}"
            )));
        }
        let times = batches
            .iter()
            .filter_map(|it| it.column(0).as_primitive_opt::<TimestampMicrosecondType>());
        Ok(times.flatten().filter_map(|micros| Timestamp::from_microsecond(micros?).ok()).collect())
    }
}

async fn systems(session: &SessionContext) -> Result<Vec<String>> {
    let batches = session.table("epochs").await?.select_columns(&["system"])?.collect().await?;
    let names = batches.iter().filter_map(|batch| batch.column(0).as_string_opt::<i32>());
    let names: BTreeSet<&str> = names.flatten().flatten().collect();
    Ok(names.into_iter().map(str::to_owned).collect())
}

/// What rows of a table lie in a range: those of its epochs, and the findings that overlap it.
fn within(range: Range, table: &DFSchema) -> Vec<Expr> {
    let moment = |column: &str, time: Option<Timestamp>| {
        let field = table.field_with_unqualified_name(column).ok()?;
        let DataType::Timestamp(_, zone) = field.data_type() else { return None };
        // A log gives a finding exact times, which may lie between epochs or outside them.
        let exact = format!("{column}_at");
        let value = if table.has_column_with_unqualified_name(&exact) {
            coalesce(vec![ident(exact), ident(column)])
        } else {
            ident(column)
        };
        Some((
            value,
            lit(ScalarValue::TimestampMicrosecond(Some(time?.as_microsecond()), zone.clone())),
        ))
    };
    let conditions = [
        moment("time", range.from).map(|(time, from)| time.gt_eq(from)),
        moment("time", range.to).map(|(time, to)| time.lt_eq(to)),
        moment("closed", range.from)
            .map(|(closed, from)| closed.clone().is_null().or(closed.gt_eq(from))),
        moment("opened", range.to).map(|(opened, to)| opened.lt_eq(to)),
    ];
    conditions.into_iter().flatten().collect()
}

fn wrong(text: String) -> DataFusionError {
    DataFusionError::Configuration(text)
}
