//! `OPT_SYS_018`: a stream has very many interior deletes.

use nats_hindsight_model::assets::StreamRole;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::jetstream::interior_deletes;
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, how_to_shrink, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words::{number, quantity};

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_018",
    slug: "high-interior-deletes",
    title: "a stream has very many interior deletes",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&DELETES],
    scan: scan::<HighInteriorDeletes>().finds(Trouble::HighCount).role(Role::Advice),
    page: include_str!("opt_sys_018_high_interior_deletes.md"),
    ..ON_STREAMS
};

static DELETES: Threshold = Threshold::count(
    "deletes",
    1_000_000,
    "deleted messages between the first and the last one at which it is reported",
);

/// The server reads a stream of fewer bytes within seconds, even without its index.
const QUICKLY_RECOVERED: u64 = 64 << 20;

struct HighInteriorDeletes;

impl RowCheck for HighInteriorDeletes {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        stream::FIRST_SEQ.declared(),
        stream::LAST_SEQ.declared(),
        stream::MESSAGES.declared(),
        stream::STORAGE.declared(),
        stream::SEALED.declared(),
        stream::BYTES.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let row = stream.row()?;
        if row.get(stream::SEALED)? || row.get(stream::STORAGE)? != "file" {
            return Ok(Outcome::NotApplicable);
        }
        let (deleted, messages, most) =
            (interior_deletes(&row)?, row.get(stream::MESSAGES)?, at.settings.count(&DELETES));
        at.measure(
            stream.subject(),
            Reading::count("interior deletes", deleted).limit("threshold", most),
        );
        if deleted < most || deleted <= messages {
            return Ok(Outcome::Ok);
        }
        let step =
            Phrase::from("find the old messages that hold back the first sequence of ").subject();
        let remedy = match stream.role()? {
            StreamRole::Bucket => {
                "put the oldest keys again with their current values. This changes their revisions and notifies watchers"
            }
            role => how_to_shrink(role),
        };
        let claim = Claim::new(Verb::HAVE, "very many interior deletes", step)
            .run(Command::new("nats stream state {stream}"))
            .then(remedy)
            .detail(format!(
                "{} deleted among {}",
                number(deleted),
                quantity(messages, "message", "messages")
            ));
        let is_small = row.get(stream::BYTES)? < QUICKLY_RECOVERED;
        Bad::of(if is_small { Severity::Info } else { Severity::Warning }, claim)
            .detail("deleted", deleted)
            .into()
    }
}
