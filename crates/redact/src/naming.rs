//! What a copy of logs and Kubernetes objects writes for a name.

use nats_hindsight_model::rows::Holds;
use smol_str::SmolStr;

use crate::redactor::Redactor;

/// How a copy names things. Either way it gets only text whose secrets the readers have removed.
pub(crate) enum Naming<'a> {
    /// In a redacted copy.
    Pseudonyms(&'a Redactor),
    /// In a cut.
    Originals,
}

impl Naming<'_> {
    pub(crate) fn text(&self, holds: Holds, text: &str) -> SmolStr {
        match self {
            Self::Pseudonyms(redactor) => redactor.text(holds, text),
            Self::Originals => text.into(),
        }
    }

    pub(crate) fn name(&self, text: &str) -> String {
        self.text(Holds::Name, text).into()
    }

    /// Appends a part of a log message. Fixed words hold nothing.
    pub(crate) fn append(&self, holds: Option<Holds>, text: &str, message: &mut String) {
        match (self, holds) {
            (Self::Pseudonyms(redactor), Some(Holds::Message)) => {
                redactor.append_message(text, message);
            }
            (Self::Pseudonyms(redactor), Some(holds)) => {
                message.push_str(&redactor.text(holds, text));
            }
            _ => message.push_str(text),
        }
    }
}
