//! `nats server report health`: a row for each server, and below it a row for each of its errors.

use nats_hindsight_snapshot::Endpoint;

use super::field::{Field, at, forms, push, put, set_open};
use super::lines::{Lines, captures};
use super::output::Output;
use super::prompt::Recent;
use super::table::{Report, Table};
use super::value::{count, text, word};
use crate::reading::{Kind, Node};

const COMMAND: &str = "nats server report health";

pub(super) const REPORT: Report =
    Report { command: COMMAND, columns: &["Server", "Cluster", "Domain", "Status"], read };

const SERVER: &[Field] = &[
    at("Server", "server.name", text),
    at("Cluster", "server.cluster", text),
    at("Domain", "server.domain", text),
    forms("Status", &[("{} ({})", &[("data.status", word), ("data.status_code", count)])]),
];

const ERROR: &[Field] = &[at("Type", "type", word), at("Error", "error", text)];

/// The table has no columns for the asset that an error is about, but these messages of the server name it.
const ASSET: Field = forms(
    "Error",
    &[
        (
            "JetStream consumer '{} > {} > {}' {}",
            &[("account", text), ("stream", word), ("consumer", word)],
        ),
        ("JetStream stream '{} > {}' {}", &[("account", text), ("stream", word)]),
        ("JetStream account '{}' {}", &[("account", text)]),
    ],
);

fn read(table: &Table<'_>, _: &mut Lines<'_>, _: &Recent<'_>, out: &mut Output) {
    let mut replies: Vec<Node> = Vec::new();
    // Whether the errors that follow are those of the last reply.
    let mut is_current = false;
    for row in &table.rows {
        let cell = |name| table.cell(row, name).unwrap_or_default();
        is_current &= !row.after_gap;
        if cell("Status").starts_with("ok: ") {
            break;
        } else if !cell("Server").is_empty() {
            let reply = table.document(row, SERVER, COMMAND, out);
            is_current = reply.text("data.status").is_some() && reply.text("server.name").is_some();
            replies.extend(is_current.then_some(reply));
        } else if let Some(reply) = replies.last_mut().filter(|_| is_current) {
            if captures("{} more errors", cell("Status")).is_some() {
                set_open(reply, "data.errors", true);
            } else if !cell("Type").is_empty() {
                let mut error = table.document(row, ERROR, COMMAND, out);
                let names_asset = ASSET.apply(&mut error, cell("Error"), row.line).is_some();
                for name in ["account", "stream", "consumer"] {
                    if (names_asset || cell("Type") == "JETSTREAM") && error.get(name).is_none() {
                        put(&mut error, name, row.line, "");
                    }
                }
                push(reply, "data.errors", error);
                set_open(reply, "data.errors", !table.is_whole());
            }
        }
    }
    for mut reply in replies {
        // The tool asks for details, and then a server lists its errors and leaves `error` empty.
        let is_told = reply.text("data.status") == Some("ok") || reply.get("data.errors").is_some();
        set_open(&mut reply, "data", !is_told);
        out.document(Kind::Reply(Endpoint::HEALTHZ), COMMAND, reply);
    }
}
