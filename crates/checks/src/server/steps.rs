//! Steps that several checks on servers and clusters share.

use crate::verdict::{Claim, Command, Phrase};

/// Length of a server ID.
const ID_LENGTH: usize = 56;

/// Sends the reader to a text that nats-server logs, where the subject is a server.
pub(crate) fn search_log(text: &str) -> Phrase {
    search("search the log of ", text)
}

/// The same for a condition that is over.
pub(crate) fn find_in_log(text: &str) -> Phrase {
    search("to find the cause, search the log of ", text)
}

/// The same where the subject is a cluster.
pub(crate) fn find_in_logs(text: &str) -> Phrase {
    search("to find the cause, search the server logs of ", text)
}

fn search(words: &str, text: &str) -> Phrase {
    Phrase::from(words).subject().text(&format!(" for \"{text}\""))
}

/// Gives the last step the command that reloads the configuration of a server. The command takes only an ID, which
/// pasted text may lack or abbreviate.
pub(super) fn with_reload(claim: Claim, id: &str) -> Claim {
    if id.len() != ID_LENGTH {
        return claim;
    }
    claim.run(Command::new("nats server config reload").arg(id).changing())
}
