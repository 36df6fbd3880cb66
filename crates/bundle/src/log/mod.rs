//! Finds the lines of nats-server in a log, whichever program wrapped them. Nothing here knows what a message means.
//!
//! ```text
//! bytes ─► lines, CSV rows or JSON objects ─► wrapper ─► pid, time and level ─► message
//! ```
//!
//! | module | does |
//! |---|---|
//! | `stream` | decodes the bytes, and cuts them into lines |
//! | `csv`, `json`, `record` | take the text, the time and the labels from an export |
//! | `wrapper`, `stamp` | read what `kubectl`, a container runtime or syslog put in front of a line |
//! | `header`, `message` | read what nats-server puts in front of a message |
//! | `logger` | reads the text formats of the loggers of applications that embed a server |
//! | `torn` | separates two lines that a failed write has joined |
//! | `reader`, `line` | join these, and pass over the payloads in a trace |
//!
//! Memory does not depend on the length of a log: of a line, only [`MAX_LINE`] bytes are read.

mod csv;
mod header;
mod json;
mod line;
mod logger;
mod message;
mod reader;
mod record;
mod stamp;
mod stream;
mod torn;
mod wrapper;

pub use header::Level;
pub use line::{Line, Origin};
pub use message::{Connection, Link, Message, Scope};
pub use reader::{Order, Summary, may_hold_lines, order, read};
pub use stamp::{NO_YEAR, Stamp, with_year_near};
pub(crate) use stream::without_colours;
pub use stream::{MAX_LINE, decoded};
