//! Columns of the health of servers, from HEALTHZ.

use smol_str::SmolStr;

use crate::rows::column::{columns, types};

types! {
    /// The health of a server.
    Health = Health;
    /// A health error.
    HealthError = HealthErrors;
}

columns! { Health:
    /// `ok`, `error` or `unavailable`. Many errors are transient, so read `health-errors` too.
    STATUS: SmolStr = "status" holds Message;
    /// The first error, if the server does not list the details.
    ERROR: SmolStr = "error" or Zero holds Message;
}

/// Columns of [`HealthError`].
pub mod error {
    use super::{HealthError, SmolStr, columns};

    columns! { HealthError:
        /// What it is about: `CONNECTION`, `JETSTREAM`, `ACCOUNT`, `STREAM` or `CONSUMER`.
        KIND: SmolStr = "type" holds Message;
        /// Account.
        ACCOUNT: SmolStr = "account" or Zero;
        /// Stream.
        STREAM: SmolStr = "stream" or Zero;
        /// Consumer.
        CONSUMER: SmolStr = "consumer" or Zero;
        /// The error message.
        TEXT: SmolStr = "error" holds Message;
    }
}
