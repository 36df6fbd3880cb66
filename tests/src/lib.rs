//! Recordings as the tests use them: loaded from `fixtures/`, edited in code, judged.
//!
//! A fixture is never edited by hand. Some cases take too long on a real cluster, such as a server
//! with an uptime of ninety days, or forty servers upgraded over two days. For them the tests edit
//! a real recording line by line, write it in the real format and read it with the real reader.

pub mod bundles;
pub mod cases;
pub mod figures;
pub mod frames;
pub mod lattice;
pub mod made_up;
pub mod misconfigured;
pub mod outputs;
pub mod parity;
pub mod profiles;
pub mod recording;
pub mod released;
pub mod schema;
pub mod scraped;
pub mod targets;
pub mod verdicts;

pub use nats_hindsight_cases::workers;

/// The examples in the manual run as documentation tests.
#[cfg(doctest)]
#[doc = include_str!("../../docs/library.md")]
struct LibraryPage;
