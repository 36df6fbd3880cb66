//! `OPT_SYS_016`: a stream that is read by subject does not allow direct gets.

use nats_hindsight_model::assets::StreamRole;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_016",
    slug: "direct-gets-disabled",
    title: "a stream that is read by subject does not allow direct gets",
    severity: Severity::Info,
    category: "Performance",

    scan: scan::<DirectGetsDisabled>().finds(Trouble::StreamDesign).role(Role::Advice),
    page: include_str!("opt_sys_016_direct_gets_disabled.md"),
    ..ON_STREAMS
};

struct DirectGetsDisabled;

impl RowCheck for DirectGetsDisabled {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        stream::ALLOW_DIRECT.declared(),
        stream::MAX_MSGS_PER_SUBJECT.declared(),
        stream::REPLICAS.declared(),
        stream::SEALED.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), _: &Judging<'_>) -> Judged {
        let row = stream.row()?;
        let is_lookup = match stream.role()? {
            StreamRole::Bucket => true,
            StreamRole::Mqtt
            | StreamRole::Schedules
            | StreamRole::WorkQueue
            | StreamRole::Interest => false,
            _ => row.get(stream::MAX_MSGS_PER_SUBJECT)? == 1 && row.get(stream::REPLICAS)? > 1,
        };
        if !is_lookup || row.get(stream::SEALED)? {
            return Ok(Outcome::NotApplicable);
        }
        if row.get(stream::ALLOW_DIRECT)? {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("set allow_direct on ")
            .subject()
            .text(", unless readers must see their own writes at once");
        let claim = Claim::new(Verb::HAVE, "direct gets disabled", step)
            .run(Command::new("nats stream edit {stream} --allow-direct --dry-run"))
            .detail("every get goes through the JetStream API of the leader");
        Bad::of(Severity::Info, claim).into()
    }
}
