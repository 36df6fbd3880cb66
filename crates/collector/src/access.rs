//! Finds out before the first epoch whether the run could record anything.
//!
//! A server accepts many logins that may not monitor it: a plain `nats-server -js` accepts
//! everybody. Such a run fails at the start instead of writing empty epochs. Once a run has begun,
//! a system that stops answering is recorded like anything else.

use std::time::Duration;

use bytes::Bytes;
use nats_hindsight_snapshot::lines::Status;

use crate::ask::{Attempt, Next, Request, WaitLimits, ask};
use crate::connect::Link;
use crate::connections::Connections;
use crate::record::Clock;
use crate::settings::Settings;
use crate::table::STATSZ;

/// Time until a server that has just started has subscribed to its monitoring subjects.
const STARTING: Duration = Duration::from_millis(500);

/// The configuration needs the `authorization` block: with a system account alone, the server goes
/// on letting everybody in. Its users stay in the global account, and so keep their streams.
const WHAT_WORKS: &str = r#"Any of these works:
  - Log in as a user of the system account (`system_account` in the server configuration names it).
  - Use the monitoring port: start the server with `-m 8222`, and give --http http://HOST:8222.
  - Add a system account user to the server configuration, restart it, and give --user sys:
        accounts { $SYS { users: [{ user: sys, password: "SYS_PASSWORD" }] } }
        authorization { users: [{ user: app, password: "APP_PASSWORD" }] }
    Clients then log in as `app`. Without the second line, anybody can connect without a login.
  - To record only the services of this user's account, give --account-server instead of --server."#;

/// The login works, but servers do not answer its monitoring requests. It is the source of a
/// [`CollectError::Start`](crate::CollectError::Start). The message has several lines.
#[derive(Debug, thiserror::Error)]
#[error("{address} accepted the connection, but {why}")]
pub struct NoSystemAccess {
    address: String,
    why: String,
}

/// Fails if the system connection is the only source of data, and certainly yields none.
pub(crate) async fn require(
    connections: &Connections,
    settings: &Settings,
) -> Result<(), NoSystemAccess> {
    let alone = settings.http.is_empty() && connections.accounts().is_empty();
    let Some(link) = connections.system().filter(|_| alone) else { return Ok(()) };
    let timeout = settings.timing.timeout;
    // One small request is enough in the usual case.
    let own = try_subject(link, STATSZ.directed(&link.through()), timeout).await;
    match own.line.status {
        Status::NoResponders => tokio::time::sleep(STARTING).await,
        Status::Denied => {}
        _ => return Ok(()),
    }
    // Permissions or an import may allow only the broadcast.
    let all = try_subject(link, STATSZ.broadcast(), timeout).await;
    let why = match (all.line.status, all.note) {
        (Status::NoResponders, _) => format!(
            "the user is not in the system account, so no server answers it. Nothing was \
             recorded.\n{WHAT_WORKS}"
        ),
        (Status::Denied, Some(note)) => note.to_owned(),
        _ => return Ok(()),
    };
    Err(NoSystemAccess { address: link.spec.address.to_string(), why })
}

async fn try_subject(link: &Link, subject: String, timeout: Duration) -> Attempt {
    let request = Request { link, subject, body: Bytes::new(), compressed: false };
    let limits = WaitLimits { total: timeout, stall: timeout, after_all: Duration::ZERO };
    ask(&request, &Clock::start(), limits, async |_| Next::Done).await
}
