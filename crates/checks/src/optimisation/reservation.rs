//! Storage that streams reserve on a server with `max_bytes` and do not use.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use nats_hindsight_model::rows::tables::{Server, Stream, stream};
use nats_hindsight_model::rows::{Column, Row};

use crate::kit::{Bad, Gain, Judged, Level, Outcome, Seen};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::bytes;

pub(super) static PROMISED: Threshold =
    Threshold::percent("promised", 50, "reserved share of the limit from which it is judged");

pub(super) static USED: Threshold =
    Threshold::percent("used", 20, "used share of the reservation up to which it is reported");

/// Most streams in the details.
const LISTED: usize = 5;

/// `storage` is `file` or `memory`, and the columns are what is used, what is reserved and the limit.
pub(super) fn judge(
    seen: &Seen<'_, Server>,
    storage: &str,
    (used, reserved, limit): (Column<Server, u64>, Column<Server, u64>, Column<Server, i64>),
    at: &Judging<'_>,
) -> Judged {
    if !seen.has_jetstream()? || seen.get(limit)? <= 0 {
        return Ok(Outcome::NotApplicable);
    }
    let (used, reserved) = (seen.get(used)?, seen.get(reserved)?);
    let level = Level::of(reserved, seen.get(limit)?);
    let is_used =
        u128::from(used) * 100 > u128::from(reserved) * u128::from(at.settings.count(&USED));
    if level.percent() < at.settings.count(&PROMISED) || is_used {
        return Ok(Outcome::Ok);
    }
    let unused = |(_, row): (_, Row<'_, Stream>)| {
        let most = u64::try_from(row.get(stream::MAX_BYTES).ok()?).ok()?;
        let left = most.saturating_sub(row.get(stream::BYTES).ok()?);
        Some((Reverse(left), row.get(stream::NAME).ok()?))
            .filter(|_| row.text(stream::STORAGE).is_some_and(|it| it == storage))
    };
    let streams: BTreeSet<_> = seen.replicas().into_iter().flatten().filter_map(unused).collect();
    let names: Vec<&str> = streams.iter().take(LISTED).map(|(_, name)| name.as_str()).collect();
    let step = if names.is_empty() {
        Phrase::from("lower max_bytes of the streams on ").subject()
    } else {
        Phrase::from("lower max_bytes of ").names(&names)
    };
    let step = step.text(". Going below the size of a stream deletes its oldest messages");
    let claim = Claim::new(Verb::HAVE, format!("unused reservations of {storage} storage"), step)
        .run(Command::new("nats server report jetstream"))
        .detail(format!("{} reserved, {} used", level.of_limit("bytes"), bytes(used)));
    Bad::of(Severity::Info, claim)
        .gain(reserved.saturating_sub(used), Gain::Reserved)
        .detail("streams", names)
        .into()
}
