//! A table as comma-separated values in base units, with the field names of the report.

use nats_hindsight_analyzer::report::{Replica, SystemReport, Table, Tables};
use serde::Serialize;
use serde_json::Value;

use super::{Kind, replicas};
use crate::csv::quoted;

/// The fields of the subject and of the values that are columns. A dot leads into an object.
const fn fields(kind: Kind) -> [&'static str; 2] {
    match kind {
        Kind::Servers => [
            "cluster server",
            "version meta_leader uptime_ns connections subscriptions memory cpu slow_consumers \
             jetstream ha_assets file_storage max_file_store memory_storage max_memory_store",
        ],
        Kind::Streams => [
            "account domain cluster stream",
            "storage retention num_replicas consumers messages bytes bytes_change max_age_ns \
             limits_known limit.setting limit.used limit.max replicas",
        ],
        Kind::Consumers => [
            "account domain cluster stream consumer",
            "unprocessed ack_pending max_ack_pending redelivered waiting acked last_ack_ns replicas",
        ],
        Kind::Accounts => [
            "account account_id",
            "system_account connections max_connections subscriptions streams consumers messages \
             bytes limit.setting limit.used limit.max expires",
        ],
        Kind::Connections => [
            "cluster server",
            "cid name account pending peak_pending max_pending rtt_ns subscriptions closed_at \
             closed_reason",
        ],
        Kind::Services => ["account service", "instances versions requests errors servers"],
    }
}

/// One line for each row of these systems, after a line with the names of the columns. An unknown value is empty.
pub fn csv(systems: &[&SystemReport], kind: Kind) -> String {
    let [of_subject, of_values] = fields(kind).map(|all| all.split(' '));
    let has_pods = matches!(kind, Kind::Servers | Kind::Services)
        && systems.iter().any(|it| it.platform.is_some());
    let placed = ["platform.pods", "platform.nodes", "platform.images", "platform.restarts"];
    let of_values = of_values.chain(placed.into_iter().filter(|_| has_pods));
    let names = ["system", "time", "severity", "finding", "open", "offline"].into_iter();
    let names = names.chain(of_subject.clone()).chain(of_values.clone());
    let mut lines = vec![names.map(|name| quoted(&name.replace('.', "_"))).collect::<Vec<_>>()];
    for system in systems {
        let Some(tables) = &system.tables else { continue };
        let epoch = system.epochs.get(tables.epoch).filter(|epoch| !epoch.time_unknown);
        let time = epoch.map(|epoch| quoted(&epoch.time)).unwrap_or_default();
        for (row, replicas) in rows(tables, kind) {
            let mut cells = vec![quoted(&system.system), time.clone()];
            cells.extend(["severity", "id", "open"].map(|name| cell(&row["finding"][name])));
            cells.push(cell(&row["offline"]));
            cells.extend(of_subject.clone().map(|name| cell(&row["subject"][name])));
            cells.extend(of_values.clone().map(|name| match name {
                "replicas" => quoted(&replicas),
                // The first column has that name already.
                "system_account" => cell(&row["values"]["system"]),
                _ => cell(name.split('.').fold(&row["values"], |value, name| &value[name])),
            }));
            lines.push(cells);
        }
    }
    lines.iter().flat_map(|cells| [cells.join(","), "\r\n".to_owned()]).collect()
}

/// The rows as JSON, each with its replicas in words.
fn rows(tables: &Tables, kind: Kind) -> Vec<(Value, String)> {
    fn of<V: Serialize>(
        table: Option<&Table<V>>,
        of: fn(&V) -> &[Replica],
    ) -> Vec<(Value, String)> {
        let rows = table.into_iter().flat_map(|table| &table.rows);
        rows.map(|row| (serde_json::to_value(row).unwrap_or_default(), replicas(of(&row.values))))
            .collect()
    }
    match kind {
        Kind::Servers => of(tables.servers.as_ref(), |_| &[]),
        Kind::Streams => of(tables.streams.as_ref(), |values| &values.replicas),
        Kind::Consumers => of(tables.consumers.as_ref(), |values| &values.replicas),
        Kind::Accounts => of(tables.accounts.as_ref(), |_| &[]),
        Kind::Connections => of(tables.connections.as_ref(), |_| &[]),
        Kind::Services => of(tables.services.as_ref(), |_| &[]),
    }
}

fn cell(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => quoted(text),
        Value::Array(all) => {
            quoted(&all.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(" "))
        }
        other => other.to_string(),
    }
}
