//! Reads replies as people paste them: wrapped, cut off, elided, and among other text.

#![expect(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod bad_input;
mod others;
mod recognising;
mod repair;
mod reshaped;
mod support;
mod wrapping;
