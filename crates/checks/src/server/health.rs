//! What a server finds wrong with itself, by HEALTHZ. Its `status` says little: consumers that catch up
//! are an error there, too. So checks look at what each error is.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::health::error;
use nats_hindsight_model::rows::tables::{Health, HealthError, health};
use smol_str::SmolStr;

use crate::kit::{Hidden, Seen};
use crate::verdict::{Fact, Reason};

/// What an error is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum About {
    /// A listener is not open.
    Connection,
    /// JetStream as a whole.
    JetStream,
    /// An account.
    Account,
    /// A stream or a consumer.
    Asset,
}

/// Something that a server finds wrong.
#[derive(Clone, Debug)]
pub(super) struct Fault {
    pub(super) about: About,
    pub(super) account: SmolStr,
    pub(super) stream: SmolStr,
    pub(super) consumer: SmolStr,
    /// The server's sentence.
    pub(super) text: SmolStr,
    /// Where it stands.
    pub(super) facts: Vec<Fact>,
}

/// The columns that say what is wrong.
pub(super) const FAULTS: [&Declared; 7] = [
    health::STATUS.declared(),
    health::ERROR.declared(),
    error::KIND.declared(),
    error::ACCOUNT.declared(),
    error::STREAM.declared(),
    error::CONSUMER.declared(),
    error::TEXT.declared(),
];

/// The faults of one kind. A server stops looking at the first one of an earlier kind, so nothing is
/// known of the later ones.
pub(super) fn faults(server: &Seen<'_, Health>, about: About) -> Result<Vec<Fault>, Hidden> {
    let row = server.row()?;
    let listed = row.below::<HealthError>().map(|row| -> Result<Fault, Hidden> {
        Ok(Fault {
            about: About::of(&row.get(error::KIND)?, &row.get(error::TEXT)?),
            account: row.get(error::ACCOUNT)?,
            stream: row.get(error::STREAM)?,
            consumer: row.get(error::CONSUMER)?,
            text: row.get(error::TEXT)?,
            facts: server.facts(&row, &[error::TEXT.declared()]),
        })
    });
    let mut all: Vec<Fault> = listed.collect::<Result<_, _>>()?;
    let is_listed = !all.is_empty();
    if !is_listed && row.get(health::STATUS)? != "ok" {
        let first = row.get(health::ERROR)?;
        let [account, stream, consumer] = names_in(&first);
        let facts = server.facts(&row, &[health::ERROR.declared()]);
        all.push(Fault {
            about: About::of("", &first),
            account,
            stream,
            consumer,
            text: first,
            facts,
        });
    }
    let stops = all.iter().any(|fault| {
        let is_earlier = fault.about < about && fault.about <= About::JetStream;
        is_earlier || (!is_listed && about > About::JetStream && fault.about != about)
    });
    all.retain(|fault| fault.about == about);
    if stops { Err(Reason::EarlierError.into()) } else { Ok(all) }
}

/// Account, stream and consumer in a text such as `JetStream consumer 'APP > ORDERS > billing' is not current`.
fn names_in(text: &str) -> [SmolStr; 3] {
    let quoted = text.split_once('\'').and_then(|(_, rest)| rest.split_once('\''));
    let mut names = quoted.into_iter().flat_map(|(names, _)| names.split(" > "));
    std::array::from_fn(|_| names.next().unwrap_or_default().into())
}

impl About {
    /// What an error is about, by its type. Without a list of errors only the text tells.
    fn of(kind: &str, text: &str) -> Self {
        match kind {
            "CONNECTION" => Self::Connection,
            "JETSTREAM" => Self::JetStream,
            "ACCOUNT" => Self::Account,
            "STREAM" | "CONSUMER" => Self::Asset,
            _ if text.starts_with("failed to be ready") => Self::Connection,
            _ if text.starts_with("JetStream stream '") => Self::Asset,
            _ if text.starts_with("JetStream consumer '") => Self::Asset,
            _ if text.contains(" account ") => Self::Account,
            _ => Self::JetStream,
        }
    }
}
