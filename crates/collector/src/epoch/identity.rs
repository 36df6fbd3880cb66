//! Asks each connection for its account. The header of an epoch contains the account, so this
//! happens before anything is recorded.

use std::time::Duration;

use bytes::Bytes;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};
use nats_hindsight_snapshot::secrets::USER_SECRETS;

use super::captures::add_attempt;
use super::{Epoch, ReplyLabel};
use crate::ask::{Answer, Next, Request, WaitLimits, ask};
use crate::connect::{Link, Role};
use crate::peek;
use crate::record::Clock;

const SUBJECT: &str = "$SYS.REQ.USER.INFO";

/// The account of a connection, and the replies that say so.
pub(crate) struct ConnectionIdentity {
    pub(crate) account: Option<String>,
    pub(crate) account_name: Option<String>,
    answers: Vec<Answer>,
    capture: CaptureLine,
}

/// Asks a connection for its account. If its server does not answer, it may hang, so each further
/// attempt uses another server.
pub(crate) async fn identify(
    link: &Link,
    clock: &Clock,
    timeout: Duration,
    attempts: usize,
) -> ConnectionIdentity {
    let request =
        Request { link, subject: SUBJECT.to_owned(), body: Bytes::new(), compressed: false };
    let limits = WaitLimits { total: timeout, stall: timeout, after_all: Duration::ZERO };
    let mut found = ConnectionIdentity {
        account: None,
        account_name: None,
        answers: Vec::new(),
        capture: CaptureLine {
            endpoint: Endpoint::USER_INFO.clone(),
            subject: SUBJECT.to_owned(),
            expected: Some(1),
            ..CaptureLine::default()
        },
    };
    for attempt in 0..attempts {
        if attempt > 0 {
            link.reconnect().await;
        }
        let asked = ask(&request, clock, limits, async |answer| {
            if let Some((account, name)) = peek::user_account(&answer.body) {
                (found.account, found.account_name) = (Some(account), name);
            }
            found.answers.push(answer);
            Next::Done
        })
        .await;
        add_attempt(&mut found.capture, asked);
        if !matches!(found.capture.status, Status::Timeout | Status::Skipped) {
            break;
        }
    }
    if link.spec.role == Role::Account {
        found.capture.account.clone_from(&found.account);
    }
    found
}

impl ConnectionIdentity {
    /// Whether the connection answered at all.
    pub(crate) fn answers(&self) -> bool {
        !matches!(self.capture.status, Status::Timeout | Status::Skipped)
    }
}

impl Epoch<'_> {
    /// Records the replies, once there is a file.
    pub(crate) async fn record_identity(&self, identified: Vec<ConnectionIdentity>) {
        for connection in identified {
            let account = connection.capture.account.clone();
            for answer in connection.answers {
                let source = peek::envelope(&answer.body).map(|(server, _)| server.id);
                let label = ReplyLabel {
                    endpoint: &Endpoint::USER_INFO,
                    subject: SUBJECT,
                    source,
                    account: account.as_ref(),
                    page: None,
                    filter: None,
                    secretive: USER_SECRETS,
                };
                self.record(answer, label).await;
            }
            self.capture(connection.capture).await;
        }
    }
}
