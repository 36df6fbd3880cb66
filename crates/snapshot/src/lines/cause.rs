//! Gaps in an epoch that a server or service is not to blame for.

use std::fmt::Display;

use super::CaptureLine;

/// Why a capture is not `ok`, where its status alone would put the blame on the server.
///
/// The note of the capture starts with the phrase of its cause. These phrases are part of the
/// format and never change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Cause {
    /// The reply would cross a leaf connection and could exceed its `max_payload`.
    LeafLimit,
    /// A leaf connection was closed after this request, in this epoch or an earlier one.
    LeafClosed,
    /// The pages of JSZ repeat some accounts, so they lack others.
    AccountsRepeated,
    /// Requests to one monitoring URL reached different servers.
    SharedUrl,
    /// A new process took over a monitoring URL during the epoch.
    Restarted,
}

impl Cause {
    const ALL: [Self; 5] = [
        Self::LeafLimit,
        Self::LeafClosed,
        Self::AccountsRepeated,
        Self::SharedUrl,
        Self::Restarted,
    ];

    /// The words that a note with this cause starts with.
    pub const fn phrase(self) -> &'static str {
        match self {
            Self::LeafLimit => "not asked, to protect a leaf connection",
            Self::LeafClosed => "not asked again, because the reply closed a leaf connection",
            Self::AccountsRepeated => "the list of JetStream accounts is incomplete",
            Self::SharedUrl => "this URL leads to several servers",
            Self::Restarted => "the server restarted during the epoch",
        }
    }

    /// The cause that a note names, if any.
    pub fn of_note(note: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|cause| note.starts_with(cause.phrase()))
    }

    /// A note with this cause.
    pub fn note(self, detail: impl Display) -> String {
        format!("{}: {detail}", self.phrase())
    }

    /// The note for pages of JSZ that repeat an account.
    pub fn accounts_repeated() -> String {
        Self::AccountsRepeated.note("an account is on two pages of JSZ, so others may be on none")
    }

    /// The note for a monitoring URL that leads to several servers, with what to do about it.
    pub fn shared_url(url: &str) -> String {
        Self::SharedUrl.note(format_args!(
            "{url} is a load balancer or an ingress. Give the monitoring URL of each server with \
             its own --http, or record with --server"
        ))
    }
}

impl CaptureLine {
    /// The cause that the note names, if any.
    pub fn cause(&self) -> Option<Cause> {
        Cause::of_note(self.note.as_deref()?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_names_its_own_cause_only() {
        let cause_of =
            |note: String| CaptureLine { note: Some(note), ..CaptureLine::default() }.cause();
        for cause in Cause::ALL {
            assert_eq!(cause_of(cause.note("edge")), Some(cause));
            assert_eq!(cause_of(format!("server {}", cause.phrase())), None);
        }
    }
}
