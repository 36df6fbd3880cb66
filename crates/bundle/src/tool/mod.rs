//! Reads the text that the `nats` tool prints, and gives it the shape of the replies that it was made from.
//!
//! The tool prints blocks of `label: value` lines ([`block`]) and tables ([`table`]). The module of each command
//! declares which label or column goes to which JSON path ([`field`]), and how its value is parsed ([`value`]).

mod account_info;
mod block;
mod bucket_info;
mod cluster;
mod consumer_info;
mod consumer_report;
mod errors;
mod field;
mod health_report;
mod jetstream_report;
mod layout;
mod lines;
mod names;
mod note;
mod other;
mod output;
pub(crate) mod prompt;
mod server_check;
mod server_info;
mod server_list;
mod service;
mod stream_info;
mod stream_report;
mod table;
mod telling;
mod value;

pub(crate) use cluster::placeholder;
use layout::Layout;
use lines::Lines;
pub use names::is_blanked;
use output::Output;
use prompt::Recent;
use table::{Report, Table};

use crate::reading::Reading;

/// Most bytes in a line of an output.
const MAX_LINE: usize = 64 << 10;

/// Most rows of one table, and most lines of one block.
const MAX_ROWS: usize = 50_000;

/// Most documents from one text.
const MAX_DOCUMENTS: usize = 100_000;

/// Most remarks about one text.
const MAX_REMARKS: usize = 200;

/// The blocks that are read. If a fragment fits several equally well, the first one is taken.
const LAYOUTS: &[&Layout] = &[
    &stream_info::LAYOUT,
    &consumer_info::LAYOUT,
    &bucket_info::LAYOUT,
    &server_info::LAYOUT,
    &account_info::LAYOUT,
    &service::INFO,
];

/// The tables that are read.
const REPORTS: &[&Report] = &[
    &stream_report::REPORT,
    &stream_report::REPLICATION,
    &stream_report::LIST,
    &consumer_report::REPORT,
    &consumer_report::LIST,
    &server_list::REPORT,
    &jetstream_report::SUMMARY,
    &jetstream_report::META_GROUP,
    &health_report::REPORT,
    &server_check::STREAMS,
    &server_check::CONSUMERS,
    &service::LIST,
    &service::STATS,
];

/// Adds the documents and remarks of all outputs in a text, which has no wrapping any more.
pub(crate) fn read(text: &str, reading: &mut Reading) {
    let mut out = Output::default();
    let mut lines = Lines::new(text);
    let mut recent = Recent::default();
    let mut lookout = telling::Lookout::default();
    loop {
        let from = lines;
        let Some(line) = lines.next() else { break };
        if let Some(table) = Table::take(from, &mut lines) {
            match REPORTS.iter().find(|report| report.fits(&table)) {
                Some(report) => report.run(table, &mut lines, &recent, &mut out),
                None => other::table(&table, &recent, &mut out),
            }
        } else if let Some(block) = block::take(line, from, &mut lines, &recent, &mut lookout) {
            (block.layout.read)(&block, &mut out);
            reading.blocks.push(line.number..=lines.number);
        } else if !(server_check::line(line, &mut out)
            || server_check::text(line, &mut lines, &mut out)
            || errors::is_error(line.text)
            || jetstream_report::lone_warning(line, &mut out)
            || other::line(line, &mut out))
        {
            recent.push(line);
            continue;
        }
        recent = Recent::default();
    }
    out.finish(reading);
}
