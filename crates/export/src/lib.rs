//! Writes what a recording holds as tables, so that other programs can ask what no check asks.
//!
//! ```text
//! recording ─► epochs ─► rows of replies ─┐
//!           └► engine ─► report ──────────┴► rows ─► files (Parquet, CSV, JSON lines)
//! ```
//!
//! | module | has |
//! |---|---|
//! | [`table`] | what a table is: its columns with their types and descriptions |
//! | [`list`] | all tables |
//! | `recorded` | rows of replies, and how each request went |
//! | `judged` | rows of the report |
//! | `logged` | rows of server logs |
//! | `configured` | rows of the settings in configuration files |
//! | `pods` | rows of the Kubernetes pods that are joined to a system |
//! | [`output`] | files, in each format |

mod configured;
mod judged;
pub mod list;
mod logged;
pub mod output;
mod pods;
mod recorded;
mod repeated;
mod run;
mod served;
pub mod table;

pub use run::{EpochRead, ExportError, Options, Part, Summary, export, read};
