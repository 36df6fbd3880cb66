//! The JSON that `gate`, `show` and `watch` print, and the schemas of all commands.
//!
//! The comments on these types are the descriptions in the schemas.

use nats_hindsight_analyzer::report::{
    AccountValues, ConnectionValues, ConsumerValues, Finding, HeapRow, ServerValues, ServiceValues,
    Skipped, StreamValues, Table,
};
use nats_hindsight_analyzer::schema;
use nats_hindsight_changes::diff::Diff;
use nats_hindsight_changes::timeline::Happened;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

/// Every schema in `docs/`, with the name of its file.
pub fn schemas() -> Vec<(&'static str, Value)> {
    let event = "a line of `hindsight watch --format jsonl`, and the body of a webhook request";
    let mut all = schema::all();
    all.extend([
        ("diff.schema.json", schema::of::<Vec<Diff>>("what `hindsight diff --format json` prints")),
        (
            "gate.schema.json",
            schema::of::<Answer<'_>>("the last line that `hindsight gate` prints"),
        ),
        (
            "show.schema.json",
            schema::of::<Vec<Shown<'_>>>("what `hindsight show --format json` prints"),
        ),
        (
            "timeline.schema.json",
            schema::of::<Vec<Happened>>("what `hindsight timeline --format json` prints"),
        ),
        ("watch.schema.json", schema::of::<Told<'_>>(event)),
    ]);
    all
}

/// One table of one system.
#[derive(Serialize, JsonSchema)]
pub struct Shown<'a> {
    /// Label of the system.
    pub system: &'a str,
    /// Index of the epoch that the table shows.
    pub epoch: usize,
    /// Start of that epoch; null if the input does not say when it was made.
    pub time: Option<&'a str>,
    /// The epochs that `--quick` did not read; absent if all were read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub skipped: Option<&'a Skipped>,
    /// The table, under its name.
    #[serde(flatten)]
    pub table: ShownTable<'a>,
}

/// A table with every row.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ShownTable<'a> {
    /// The table of servers.
    Servers(&'a Table<ServerValues>),
    /// The table of streams.
    Streams(&'a Table<StreamValues>),
    /// The table of consumers.
    Consumers(&'a Table<ConsumerValues>),
    /// The table of accounts.
    Accounts(&'a Table<AccountValues>),
    /// The table of connections.
    Connections(&'a Table<ConnectionValues>),
    /// The table of services.
    Services(&'a Table<ServiceValues>),
    /// What each server uses its heap for.
    Memory(&'a [HeapRow]),
}

/// The result of a gate.
#[derive(Serialize, JsonSchema)]
pub struct Answer<'a> {
    /// `passed` (exit code 0), `failed` (1) or `unknown` (4).
    #[schemars(extend("enum" = ["passed", "failed", "unknown"]))]
    pub gate: &'static str,
    /// The conditions in the last epoch: `--service`, `--cluster`, `--inventory`, then `--fail-on`.
    pub conditions: &'a [Outcome],
    /// How many epochs the gate recorded.
    pub epochs: usize,
}

/// What an epoch says about a condition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Outcome {
    /// Whether the condition holds.
    pub state: State,
    /// The reason, in one line for people.
    pub why: String,
}

/// Whether a condition holds. It is `unknown` if the replies that would show it are missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum State {
    Holds,
    Fails,
    Unknown,
}

impl State {
    pub const fn word(self) -> &'static str {
        match self {
            Self::Holds => "holds",
            Self::Fails => "not yet",
            Self::Unknown => "cannot tell",
        }
    }

    /// The state of all conditions together.
    pub fn of(all: &[Outcome]) -> Self {
        let any = |state| all.iter().any(|outcome| outcome.state == state);
        match (any(Self::Fails), any(Self::Unknown)) {
            (true, _) => Self::Fails,
            (false, true) => Self::Unknown,
            (false, false) => Self::Holds,
        }
    }
}

/// A finding that opened, changed or closed.
#[derive(Serialize, JsonSchema)]
pub struct Told<'a> {
    /// What happened to the finding.
    #[schemars(extend("enum" = ["opened", "changed", "closed"]))]
    pub event: &'static str,
    /// Label of the system.
    pub system: &'a str,
    /// Start of the epoch that showed it.
    #[schemars(extend("format" = "date-time"))]
    pub time: &'a str,
    /// The event in one line, for a chat. A finding that opens has its first step.
    pub text: String,
    /// The finding, as in the report of `hindsight analyze`.
    pub finding: &'a Finding,
}
