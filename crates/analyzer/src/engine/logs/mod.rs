//! Adds what server logs show to the report of a system, after its epochs are judged.
//!
//! | module | does |
//! |---|---|
//! | `axis` | places exact times among the epochs, and makes slices where there is no epoch |
//! | `hear` | lets the checks judge the logs, and knows what the epochs said of the same subjects |
//! | `join` | gives the findings of the epochs their exact times, their evidence and their cause |
//! | `own` | makes a finding of every other episode |
//! | `rows` | lists the logs, and the lines that no finding is about |
//! | `alone` | describes a system of which there are only logs |

mod alone;
mod axis;
mod hear;
mod join;
mod own;
mod rows;

use nats_hindsight_model::logs::{Clock, SystemLogs};
use nats_hindsight_model::order::Order as _;

pub(super) use axis::slices;
pub(super) use hear::Heard;

use super::fold::Fold;
use super::options::Options;
use super::range::Range;
use super::report::order;
use crate::report::{EpochRow, SystemReport};
use axis::Axis;

/// The endpoint of evidence from a log.
pub(super) const LOG: &str = "LOG";

/// The logs of a system while its report is made.
pub(super) struct Witness<'a> {
    logs: &'a SystemLogs,
    axis: Axis,
    heard: Vec<Heard>,
}

impl<'a> Witness<'a> {
    /// `fold` still has the verdicts of all epochs.
    pub(super) fn of(logs: &'a SystemLogs, epochs: &[EpochRow], fold: &Fold<'_>) -> Self {
        let axis = Axis::of(epochs, logs);
        Self { logs, heard: hear::all(logs, &axis, fold), axis }
    }

    /// Completes a report that has the findings of its epochs.
    pub(super) fn add_to(
        self,
        report: &mut SystemReport,
        options: &Options,
        (range, with_figures): (&Range, bool),
    ) {
        let Self { logs, axis, heard } = self;
        let mut told = rows::Told::default();
        for mut heard in heard {
            join::into_findings(&mut heard, &mut report.findings, &axis, &mut told);
            own::add(heard, report, (options, &axis, with_figures), &mut told);
        }
        report.findings.retain(|finding| range.touches(finding));
        report.findings.order_by(|a, b| order(a).cmp(&order(b)));
        report.checks.order_by_key(|totals| totals.code);
        (report.logs, report.unknown_lines) = rows::of(logs, &axis, &told);
        if axis.is_sliced {
            alone::describe(report, logs, &axis);
            if let Clock::Of(server) = &logs.scenes[0].clock {
                report.clock = Some(server.to_string());
            }
        }
        report.overview.notes.extend(rows::notes(&report.logs));
    }
}
