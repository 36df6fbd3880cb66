//! Translates a [`ConnectionSpec`] into options of the client library.

use std::future::ready;
use std::time::Duration;

use async_nats::ConnectOptions;

use super::credentials::Credentials;
use super::tls;
use crate::connect::{ConnectError, ConnectionSpec};

/// Interval of pings. The client library reconnects at the third ping without an answer.
const PING: Duration = Duration::from_secs(5);

/// Messages that may wait in the inbox before the library drops some: enough for three answers each
/// from a few thousand instances.
const INBOX: usize = 16 << 10;

/// All options except the address.
pub(super) fn build(
    spec: &ConnectionSpec,
    timeout: Duration,
) -> Result<ConnectOptions, ConnectError> {
    let credentials = Credentials::load(spec)?;
    let mut options =
        ConnectOptions::with_auth_callback(move |nonce| ready(credentials.answer(&nonce)))
            .name(nats_hindsight_snapshot::wire::COLLECTOR_NAME)
            .connection_timeout(timeout)
            .ping_interval(PING)
            .subscription_capacity(INBOX)
            .request_timeout(None);
    if spec.address.is_websocket() {
        // Servers announce each other by host and port, which the library takes for plain
        // connections.
        options = options.ignore_discovered_servers();
    }
    tls::configure(options, spec)
}
