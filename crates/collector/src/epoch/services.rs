//! Asks the services of all accounts that have a connection.

use std::collections::BTreeSet;

use bytes::Bytes;
use futures::future::join_all;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};

use super::captures::add_attempt;
use super::{AccountConnection, Epoch, ReplyLabel, ServiceKey};
use crate::ask::{Answer, Next, Request, ask};
use crate::peek;

/// One of the three requests that every service answers.
#[derive(Clone, Copy, Debug)]
pub(super) struct Verb {
    pub(super) endpoint: &'static Endpoint,
    pub(super) name: &'static str,
}

pub(super) const PING: Verb = Verb { endpoint: &Endpoint::SRV_PING, name: "PING" };
const INFO: Verb = Verb { endpoint: &Endpoint::SRV_INFO, name: "INFO" };
const STATS: Verb = Verb { endpoint: &Endpoint::SRV_STATS, name: "STATS" };
pub(super) const VERBS: [Verb; 3] = [PING, INFO, STATS];

impl Verb {
    /// The subject to reach all services, one service, or one instance.
    pub(super) fn subject(self, service: Option<&str>, instance: Option<&str>) -> String {
        let mut subject = format!("$SRV.{}", self.name);
        for part in service.into_iter().chain(instance) {
            subject.push('.');
            subject.push_str(part);
        }
        subject
    }
}

impl Epoch<'_> {
    /// Asks all services of all accounts, then those by name that did not answer.
    pub(super) async fn ask_services(&self) {
        join_all(self.accounts.iter().map(|account| async {
            let verbs = VERBS.into_iter().filter(|verb| self.selection.has(verb.endpoint));
            let asked = verbs.map(|verb| self.ask_all_services(account, verb));
            let statuses = join_all(asked).await;
            // A user without permission for the broadcast may still be allowed to ask services by
            // name.
            if statuses.iter().all(|status| *status == Status::Skipped) {
                return;
            }
            self.confirm_absences(account).await;
            self.check_service_replies(account).await;
        }))
        .await;
    }

    /// Whether a request is selected and has not closed a leaf connection.
    pub(super) fn may_ask(&self, account: &AccountConnection<'_>, verb: Verb) -> bool {
        self.selection.has(verb.endpoint)
            && !self.must_not_ask(&mut broadcast_to_services(account, verb))
    }

    /// Ids of the instances that this account had in the previous epoch.
    fn remembered(&self, account: &AccountConnection<'_>) -> BTreeSet<&str> {
        self.expects
            .services
            .iter()
            .filter(|service| Some(&service.account) == account.id.as_ref())
            .flat_map(|service| service.instances.iter().map(String::as_str))
            .collect()
    }

    async fn ask_all_services(&self, account: &AccountConnection<'_>, verb: Verb) -> Status {
        let mut capture = broadcast_to_services(account, verb);
        if self.must_not_ask(&mut capture) {
            self.capture(capture).await;
            return Status::Skipped;
        }
        let subject = verb.subject(None, None);
        let mut expected = self.remembered(account);
        let remembered = !expected.is_empty();
        let request = service_request(account, &subject);
        let attempt = ask(&request, &self.clock, self.broadcast(), async |answer| {
            let Some((_, id)) = self.record_service_reply(answer, account, verb, &subject).await
            else {
                return Next::Foreign;
            };
            expected.remove(id.as_str());
            if remembered && expected.is_empty() { Next::AllIn } else { Next::More }
        })
        .await;
        let status = attempt.line.status.clone();
        add_attempt(&mut capture, attempt);
        self.capture(capture).await;
        status
    }

    /// Records a reply and notes the instance that sent it. Replies of other programs are recorded
    /// too: they explain why an absence could not be confirmed.
    pub(super) async fn record_service_reply(
        &self,
        answer: Answer,
        account: &AccountConnection<'_>,
        verb: Verb,
        subject: &str,
    ) -> Option<(String, String)> {
        let instance = peek::service_instance(&answer.body);
        if let (Some((name, id)), Some(key)) = (&instance, &account.id) {
            let key = ServiceKey { account: key.clone(), name: name.clone() };
            self.observed.borrow_mut().instance_answered(key, verb.name, id.clone());
        }
        let label = ReplyLabel {
            endpoint: verb.endpoint,
            subject,
            source: instance.as_ref().map(|(_, id)| id.clone()),
            account: account.id.as_ref(),
            page: None,
            filter: None,
            secretive: &[],
        };
        self.record(answer, label).await;
        instance
    }
}

pub(super) fn service_request<'a>(account: &AccountConnection<'a>, subject: &str) -> Request<'a> {
    Request {
        link: account.link,
        subject: subject.to_owned(),
        body: Bytes::new(),
        compressed: false,
    }
}

pub(super) fn service_capture(
    account: &AccountConnection<'_>,
    verb: Verb,
    subject: String,
) -> CaptureLine {
    CaptureLine {
        endpoint: verb.endpoint.clone(),
        subject,
        account: account.id.clone(),
        ..CaptureLine::default()
    }
}

/// The capture of a request to all services of an account, before it is sent.
pub(super) fn broadcast_to_services(account: &AccountConnection<'_>, verb: Verb) -> CaptureLine {
    let through = Some(account.link.through());
    CaptureLine { through, ..service_capture(account, verb, verb.subject(None, None)) }
}
