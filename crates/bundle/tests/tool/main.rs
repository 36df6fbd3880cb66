//! Reads the text of the `nats` tool: recorded, in older layouts, altered by pasting, and hostile.

#![expect(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod altered;
mod composed;
mod pasting;
mod properties;
mod quoted;
mod recorded;
mod remarks;
mod support;
mod wrapped;
