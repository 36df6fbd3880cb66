//! The outputs. All of them render the same report and compute nothing.

mod advice;
pub mod csv;
mod file_line;
mod files;
pub mod github;
#[doc(hidden)]
pub mod heaps;
pub mod html;
mod incident;
pub mod json;
pub mod jsonl;
pub mod junit;
mod logs;
pub mod markdown;
#[doc(hidden)]
pub mod message;
pub mod not_seen;
mod overview;
pub mod page;
mod platform;
pub mod prometheus;
mod row;
pub mod sarif;
mod subject;
pub mod tables;
pub mod text;
mod value;
