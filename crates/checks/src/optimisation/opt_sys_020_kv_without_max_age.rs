//! `OPT_SYS_020`: a bucket without `max_age` keeps gaining keys.

use nats_hindsight_model::assets::StreamRole;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, Rising, RowCheck, Seen, how_to_shrink, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_020",
    slug: "kv-without-max-age",
    title: "a bucket without max_age keeps gaining keys",
    severity: Severity::Info,
    category: "Saturation",
    thresholds: &[&WINDOW, &LEAST, &SHARE],
    scan: scan::<KvWithoutMaxAge>().finds(Trouble::HighCount).role(Role::Advice),
    page: include_str!("opt_sys_020_kv_without_max_age.md"),
    ..ON_STREAMS
};

static WINDOW: Threshold =
    Threshold::seconds("window", 7 * 86_400, "time over which the keys have to grow");

static LEAST: Threshold = Threshold::count("least", 1000, "growth in keys at which it is reported");

static SHARE: Threshold =
    Threshold::percent("share", 20, "growth as a share of the keys at which it is reported");

struct KvWithoutMaxAge;

impl RowCheck for KvWithoutMaxAge {
    type Table = Stream;
    type Past = Rising;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::SUBJECT_COUNT.declared(),
        stream::MAX_AGE.declared(),
        stream::MARKER_TTL.declared(),
        stream::SEALED.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, rising: &mut Rising, at: &Judging<'_>) -> Judged {
        if StreamRole::of_name(stream.subject().short_name()) != Some(StreamRole::Bucket)
            || stream.get(stream::SEALED)?
        {
            return Ok(Outcome::NotApplicable);
        }
        if stream.get(stream::MAX_AGE)? > 0 || stream.get(stream::MARKER_TTL)? > 0 {
            return Ok(Outcome::Ok);
        }
        let keys = stream.reported(stream::SUBJECT_COUNT)?;
        at.measure(stream.subject(), Reading::count("keys", keys));
        let rise = rising.look(keys, at.settings.millis(&WINDOW), at.context.time)?;
        let Some(rise) =
            rise.filter(|it| it.reaches(at.settings.count(&LEAST), at.settings.count(&SHARE)))
        else {
            return Ok(Outcome::Ok);
        };
        let step =
            Phrase::from("check whether ").subject().text(" holds stale keys or delete markers");
        let claim =
            Claim::new(Verb::state("keeps", "keep", "kept"), "gaining keys without a TTL", step)
                .run(Command::new("nats stream info {stream}"))
.then(how_to_shrink(StreamRole::Bucket))
.then("set a TTL only if all keys are temporary: it deletes every key that is not rewritten in time")
                .detail(format!("from {} to {}", number(rise.from), number(keys)));
        Bad::of(Severity::Info, claim).since(rise.since).into()
    }
}
