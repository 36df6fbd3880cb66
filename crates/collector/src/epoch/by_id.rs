//! Asks service instances by id if they are known to exist but did not answer.

use std::collections::BTreeSet;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};

use super::captures::add_attempt;
use super::services::{PING, VERBS, Verb, service_capture, service_request};
use super::{AccountConnection, Epoch};
use crate::ask::{Next, ask};
use crate::peek;

/// Most requests by id per account and epoch. If more are missing, lost replies are not the reason.
const MAX: usize = 512;

/// One request to one instance.
struct Question {
    verb: Verb,
    service: String,
    instance: String,
}

impl Question {
    fn can_be_asked(&self) -> bool {
        peek::is_token(&self.service) && peek::is_token(&self.instance)
    }
}

impl Epoch<'_> {
    /// A few replies out of thousands can get lost; asking again avoids false findings.
    pub(super) async fn ask_by_id(&self) {
        let accounts = self.accounts.iter().filter(|account| account.id.is_some());
        let all: FuturesUnordered<_> =
            accounts.map(|account| self.ask_instances(account)).collect();
        all.collect::<()>().await;
    }

    async fn ask_instances(&self, account: &AccountConnection<'_>) {
        let all = self.open_questions(account).into_iter();
        let (mut questions, unaskable): (Vec<_>, Vec<_>) = all.partition(Question::can_be_asked);
        for question in unaskable.into_iter().take(MAX) {
            self.cannot_ask(account, question).await;
        }
        let beyond = questions.len().saturating_sub(MAX);
        questions.truncate(MAX);
        let each: FuturesUnordered<_> =
            questions.into_iter().map(|question| self.ask_instance(account, question)).collect();
        each.collect::<()>().await;
        if beyond > 0 {
            self.capture(CaptureLine {
                endpoint: PING.endpoint.clone(),
                subject: PING.subject(None, None),
                account: account.id.clone(),
                status: Status::Skipped,
                expected: Some(beyond as u64),
                note: Some(format!(
                    "{beyond} more instances did not answer; at most {MAX} are asked by id"
                )),
                ..CaptureLine::default()
            })
            .await;
        }
    }

    /// Instances that are known to exist and did not answer. An instance that answered nothing gets
    /// a PING; any other gets the request it did not answer.
    fn open_questions(&self, account: &AccountConnection<'_>) -> Vec<Question> {
        let verbs: Vec<Verb> =
            VERBS.into_iter().filter(|verb| self.may_ask(account, *verb)).collect();
        let observed = self.observed.borrow();
        let mut questions = Vec::new();
        let mut ask = |verb, service: &str, instance: &String| {
            let (service, instance) = (service.to_owned(), instance.clone());
            questions.push(Question { verb, service, instance });
        };
        let here = |of: &String| Some(of) == account.id.as_ref();
        let services = observed.services.iter().filter(|(key, _)| here(&key.account));
        for (key, observed_service) in services {
            let alive = observed_service.alive();
            observed_service.announced.iter().filter(|id| !alive.contains(id)).for_each(|id| {
                ask(PING, &key.name, id);
            });
            for verb in verbs.iter().copied() {
                let answered = observed_service.answered(verb.name);
                let silent = alive.iter().filter(|id| !answered.is_some_and(|a| a.contains(**id)));
                silent.for_each(|id| ask(verb, &key.name, id));
            }
        }
        let listed: BTreeSet<(&str, &String)> = observed
            .services
            .iter()
            .filter(|(key, _)| here(&key.account))
            .flat_map(|(key, observed_service)| {
                observed_service
                    .announced
                    .iter()
                    .chain(observed_service.alive())
                    .map(|id| (key.name.as_str(), id))
            })
            .collect();
        for service in self.expects.services.iter().filter(|service| here(&service.account)) {
            for id in &service.instances {
                if !listed.contains(&(service.name.as_str(), id)) {
                    ask(PING, &service.name, id);
                }
            }
        }
        questions
    }

    /// Records that the instance was not asked, and why.
    async fn cannot_ask(&self, account: &AccountConnection<'_>, question: Question) {
        let Question { verb, service, instance } = question;
        let subject = verb.subject(Some(&service), Some(&instance));
        self.capture(CaptureLine {
            status: Status::Skipped,
            note: Some(peek::NOT_A_TOKEN.to_owned()),
            target: Some(instance),
            service: Some(service),
            ..service_capture(account, verb, subject)
        })
        .await;
    }

    async fn ask_instance(&self, account: &AccountConnection<'_>, question: Question) {
        let Question { verb, service, instance } = question;
        let _slot = account.link.small_slot().await;
        let subject = verb.subject(Some(&service), Some(&instance));
        let request = service_request(account, &subject);
        let mut capture = service_capture(account, verb, subject.clone());
        for limits in self.instance_attempts() {
            let attempt = ask(&request, &self.clock, limits, async |answer| {
                match self.record_service_reply(answer, account, verb, &subject).await {
                    Some((_, id)) if id == instance => Next::Done,
                    _ => Next::Foreign,
                }
            })
            .await;
            add_attempt(&mut capture, attempt);
            if capture.status != Status::Timeout {
                break;
            }
        }
        self.capture(CaptureLine { target: Some(instance), service: Some(service), ..capture })
            .await;
    }
}
