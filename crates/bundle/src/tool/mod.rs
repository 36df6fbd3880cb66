//! Reads the text that the `nats` tool prints, and gives it the shape of the replies that it was made from.

use crate::pasted::Reading;

/// Adds the documents and remarks of all outputs in a text, which has no wrapping any more.
pub(crate) fn read(_text: &str, _reading: &mut Reading) {}
