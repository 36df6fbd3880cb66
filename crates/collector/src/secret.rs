//! Text that must never be shown.

use std::fmt;

/// A password, token, seed or JWT.
///
/// It has no `Display`, its `Debug` hides the text, and only the login code can read it. So it
/// cannot end up in an error, a log or a snapshot.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(String);

impl Secret {
    /// Wraps a text, which `Debug` then hides.
    pub fn new(text: impl Into<String>) -> Self {
        Self(text.into())
    }

    pub(crate) fn reveal(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("[secret]")
    }
}
