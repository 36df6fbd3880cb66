//! Tells of events everywhere where somebody wants to hear of them.

use clap::ValueEnum;
use nats_hindsight::printed::Told;
use nats_hindsight_analyzer::engine::{Follower, News};
use nats_hindsight_analyzer::report::{BlindSpot, Severity};
use nats_hindsight_render::{json, prometheus};

use super::groups::{Change, Group, Grouping, Item};
use super::metrics::Metrics;
use super::webhook::Webhook;
use super::{chat, text};
use crate::error::CliError;
use crate::output::print_event;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    /// For people: each cause with its effects and the first step.
    #[default]
    Text,
    /// A JSON object for each event, one per line.
    Jsonl,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(super) enum WebhookFormat {
    /// A request for each event, with the object that `--format jsonl` prints.
    #[default]
    Json,
    /// A request for each cause with its effects and the first step, in the single field `text`.
    Chat,
}

pub(super) struct Teller {
    pub(super) system: String,
    pub(super) format: Format,
    pub(super) least: Severity,
    pub(super) webhook: Option<(Webhook, WebhookFormat)>,
    pub(super) metrics: Option<Metrics>,
}

impl Teller {
    pub(super) fn tell(
        &self,
        news: &News,
        follower: &Follower<'_>,
        grouping: &mut Grouping,
    ) -> Result<(), CliError> {
        let time = &news.epoch.time;
        for item in Item::all(news).filter(|item| item.finding.worst_severity >= self.least) {
            self.tell_programs(time, item)?;
        }
        let open = if Item::all(news).next().is_some() { follower.open() } else { Vec::new() };
        for group in grouping.groups(news, &open) {
            self.tell_people(time, &group)?;
        }
        self.show_metrics(news, follower);
        Ok(())
    }

    fn tell_programs(&self, time: &str, item: Item<'_>) -> Result<(), CliError> {
        let (text, finding) = (chat::message(&self.system, item), item.finding);
        let line =
            json::line(&Told { event: event(item), system: &self.system, time, text, finding });
        if let Some((webhook, WebhookFormat::Json)) = &self.webhook {
            webhook.send(name(time, item), line.clone());
        }
        if self.format == Format::Jsonl { print_event(&line) } else { Ok(()) }
    }

    fn tell_people(&self, time: &str, group: &Group<'_>) -> Result<(), CliError> {
        if let (Some((webhook, WebhookFormat::Chat)), Some(cause)) =
            (&self.webhook, group.causes.first())
        {
            let body = serde_json::json!({ "text": chat::group(&self.system, group) });
            webhook.send(name(time, *cause), json::line(&body));
        }
        if self.format == Format::Text { print_event(&text::group(time, group)) } else { Ok(()) }
    }

    pub(super) fn show_metrics(&self, news: &News, follower: &Follower<'_>) {
        if let Some(metrics) = &self.metrics {
            let mut report = follower.report(&news.epoch);
            // This headline has only its caveat. It shows the present, so the last epoch decides.
            for system in &mut report.systems {
                system.headline.complete = news.epoch.complete
                    && system.headline.caveat.is_empty()
                    && !news.blind.iter().any(BlindSpot::is_gap);
            }
            metrics.show(prometheus::render(&report));
        }
    }
}

const fn event(item: Item<'_>) -> &'static str {
    match item.change {
        Change::Opened => "opened",
        Change::Changed | Change::Ongoing => "changed",
        Change::Closed => "closed",
    }
}

/// How a warning calls a request that was dropped.
fn name(time: &str, item: Item<'_>) -> String {
    format!("{} {} {} at {time}", item.finding.code, item.finding.id, event(item))
}
