//! Finds credentials that a collector wrote into a snapshot.
//!
//! Older collectors took embedded credentials for a path, and recorded the error that repeated them.

use nats_hindsight_model::epoch::Epoch;
use nats_hindsight_model::intake::{EpochIndex, Problem};
use nats_hindsight_snapshot::holds_key;
use nats_hindsight_snapshot::lines::ConnectionLine;

/// The kind of the problem of an epoch that contains a credential.
pub const CREDENTIAL_RECORDED: &str = "credential_recorded";

/// What to tell the user about such an epoch.
pub const REPLACE_THE_KEY: &str = "this snapshot contains a private key or other credential of \
    the collector, in the error of a failed connection; replace the key and revoke the old one, \
    and do not pass the snapshot on";

/// Whether the header of an epoch contains a credential.
pub fn has_credential(at: &EpochIndex) -> bool {
    at.head.connections.iter().any(connection_has_key)
}

fn connection_has_key(connection: &ConnectionLine) -> bool {
    holds_key(&connection.state) || holds_key(&connection.url)
}

/// Also searches the captures: they repeat the error, and remain if the header is lost.
pub(super) fn problem(at: &EpochIndex, epoch: &Epoch) -> Option<Problem> {
    let mut notes = epoch.captures.iter().filter_map(|capture| capture.note.as_deref());
    (has_credential(at) || notes.any(holds_key)).then(|| Problem {
        epoch: Some(at.uuid.clone()),
        kind: CREDENTIAL_RECORDED,
        text: REPLACE_THE_KEY.to_owned(),
        where_: None,
    })
}
