//! Output of the tool that gives no document: lists of names, and tables and blocks that are not read.

use super::lines::{Line, captures, squeezed};
use super::output::{Output, quoted};
use super::prompt::Recent;
use super::table::Table;
use super::value::size;
use crate::reading::{RemarkKind, Value};

const STREAMS: &str = "`nats stream report`";
const CONSUMERS: &str = "`nats consumer report`";
const JETSTREAM: &str = "`nats server report jetstream`";
const AUDIT: &str = "the archive of `nats audit gather`";

/// Titles of tables with nothing to judge, and what shows more.
const LISTS: &[(&str, &str)] = &[
    ("Streams", STREAMS),
    ("Streams matching {}", STREAMS),
    ("Consumers", CONSUMERS),
    ("Key-Value Buckets", "`nats kv info`"),
    ("Object Store Buckets", "`nats object info`"),
    ("Bucket Contents", "`nats object info`"),
    ("Contents for bucket {}", "`nats kv info`"),
    ("{} Subjects in stream {}", "`nats stream info`"),
    ("Cluster Overview", "The whole output of `nats server list`"),
    ("RAFT Leader Report{}", STREAMS),
    ("Known Contexts", "`nats server list`"),
];

/// Titles of tables that are not read, the command that prints each, and what to send instead.
const UNREAD: &[(&str, &str, &str)] = &[
    (
        "Top {} Connections out of {}",
        "server report connections",
        "`nats server request connections`",
    ),
    ("Connections per server", "server report connections", "`nats server request connections`"),
    ("{} Accounts Overview", "server report accounts", AUDIT),
    ("Leafnode Report", "server report leafnodes", "`nats server request leafnodes`"),
    ("Cluster Report", "server report routes", "`nats server request routes`"),
    ("Super Cluster Report", "server report gateways", "`nats server request gateways`"),
    ("Server Statistics", "account report statistics", AUDIT),
    ("Assets: {}", "server report downgrade", AUDIT),
    ("{} found in Stream {}", "stream gaps", "`nats stream info --json`"),
    ("Top {} activity{}", "server watch", AUDIT),
    ("{} Check Status{}", "server check", AUDIT),
];

/// Titles of tables that are read if they have their header, and their commands.
const READ: &[(&str, &str)] = &[
    ("Stream Report", "stream report"),
    ("Replication Report", "stream report"),
    ("Consumer report for {}", "consumer report"),
    ("Server Overview", "server list"),
    ("JetStream Summary{}", "server report jetstream"),
    ("RAFT Meta Group Information{}", "server report jetstream"),
    ("Health Report", "server report health"),
    ("All Services", "service list"),
    ("All Micro Services", "service list"),
    ("{} Service Instances", "service list"),
    ("{} Service Statistics", "service stats"),
];

/// Titles of the tables of assets that did not answer, and what each says about them.
const MISSING: &[(&str, &str)] = &[
    (
        "Inaccessible Streams",
        "These streams are inaccessible and did not answer, as when they have no leader or their servers are down",
    ),
    (
        "Inaccessible Consumers",
        "These consumers are inaccessible and did not answer, as when they have no leader or their servers are down",
    ),
    ("Offline Streams", "These streams are offline"),
    ("Offline Consumers", "These consumers are offline"),
];

/// Lines with nothing to judge, and what shows more.
const EMPTY: &[(&str, &str)] = &[
    ("No Streams defined{}", "`nats account info`"),
    ("No Consumers defined", "`nats stream info`"),
    ("No Key-Value buckets found", STREAMS),
    ("No Object Store buckets found", STREAMS),
    ("Consumers for Stream {}:", CONSUMERS),
    ("JetStream is not supported in this account", "`nats server list`"),
];

/// Headings of blocks that are not read, the command that prints each, and what to send instead.
const BLOCKS: &[(&str, &str, &str)] = &[
    ("Account information for account {}", "server account info", "`nats account info`"),
    (
        "Object information for {} > {}",
        "object info",
        "`nats stream info --json` of the bucket's stream",
    ),
    ("Information for backup of Stream {}", "backup info", "`nats stream info --json`"),
    ("NATS Configuration Context \"{}\"", "context info", "`nats server list`"),
];

fn not_read(command: &str, instead: &str) -> String {
    format!("The output of `nats {command}` is not read. Send {instead} instead.")
}

/// Whether a line begins a block that is not read.
pub(super) fn is_heading(text: &str) -> bool {
    BLOCKS.iter().any(|block| captures(block.0, text).is_some())
}

/// Adds a remark if a line is output of the tool, and returns whether it is.
pub(super) fn line(line: Line<'_>, out: &mut Output) -> bool {
    if !line.text.starts_with(['N', 'C', 'J', 'A', 'O', 'I']) || line.text.len() > 300 {
        return false;
    }
    let text = squeezed(line.text);
    let fits = |pattern| captures(pattern, &text).is_some();
    if let Some((_, more)) = EMPTY.iter().find(|known| fits(known.0)) {
        let text = format!("\"{}\" has nothing to judge. {more} shows more.", quoted(&text));
        out.remark(RemarkKind::Note, line.number, text);
    } else if let Some((_, command, instead)) = BLOCKS.iter().find(|known| fits(known.0)) {
        // A context holds settings of the client, and no evidence.
        let kind =
            if command.starts_with("context") { RemarkKind::Note } else { RemarkKind::Unreadable };
        out.remark(kind, line.number, not_read(command, instead));
    } else {
        return false;
    }
    true
}

/// Adds a remark if a table that no reader takes is one of the tool.
pub(super) fn table(table: &Table<'_>, recent: &Recent<'_>, out: &mut Output) {
    if !table.is_drawn {
        return;
    }
    let fits = |pattern| captures(pattern, &table.title).is_some();
    let rows = || std::iter::once(&table.header).chain(table.rows.iter().map(|row| &row.cells));
    let (kind, text) = if let Some((title, meaning)) =
        MISSING.iter().find(|known| table.is_titled(known.0))
    {
        let separator = if title.starts_with("Offline") { ": " } else { ", " };
        let rows = rows().take(100).map(|cells| {
            cells
                .iter()
                .map(|cell| &**cell)
                .filter(|cell| !cell.is_empty())
                .collect::<Vec<_>>()
                .join(separator)
        });
        let names = quoted(&rows.filter(|row| !row.is_empty()).collect::<Vec<_>>().join(", "));
        (RemarkKind::Trouble, format!("{meaning}: {names}. {JETSTREAM} shows more."))
    } else if let Some((_, more)) = LISTS.iter().find(|known| fits(known.0)) {
        (
            RemarkKind::Note,
            format!(
                "The table \"{}\" has nothing to judge. {more} shows more.",
                quoted(&table.title)
            ),
        )
    } else if let Some((_, command, instead)) = UNREAD.iter().find(|known| fits(known.0)) {
        (RemarkKind::Unreadable, not_read(command, instead))
    } else if let Some((_, command)) = READ.iter().find(|known| fits(known.0)) {
        let text = format!(
            "The table of `nats {command}` is not read, because its header is missing or cut off. Redirect the \
             output to a file, and send that."
        );
        (RemarkKind::Unreadable, text)
    } else if let Some(typed) =
        recent.command().filter(|typed| !typed.words.is_empty() && !table.header.is_empty())
    {
        let words =
            typed.words.iter().take(if typed.words.get(1) == Some(&"report") { 3 } else { 2 });
        let words =
            words.take_while(|word| word.chars().all(|c| c.is_ascii_lowercase() || c == '-'));
        let command = quoted(&words.copied().collect::<Vec<_>>().join(" "));
        let text = format!(
            "This table of `nats {command}` is not read. If its header is missing, send the whole output; otherwise \
             send {AUDIT}."
        );
        (RemarkKind::Unreadable, text)
    } else if table.title.is_empty() && is_row_of_report(&table.header) {
        let text = "These rows look like a report of `nats`, but are not read, because the header that names their \
                    columns is missing. Send the whole output.";
        (RemarkKind::Unreadable, text.to_owned())
    } else {
        return;
    };
    out.remark(kind, table.line, text);
}

fn is_row_of_report(cells: &[std::borrow::Cow<'_, str>]) -> bool {
    let is_telling = |cell: &str| {
        matches!(cell, "0 B" | "Explicit")
            || (cell.ends_with("iB") && matches!(size(cell), Some(Value::Rounded(_))))
    };
    cells.len() >= 6 && cells.iter().any(|cell| is_telling(cell))
}
