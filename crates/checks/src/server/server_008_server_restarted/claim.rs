//! What the finding says of a restart.

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::Server;

use super::LOOP;
use crate::internal::Relation;
use crate::kit::Seen;
use crate::report::{Subject, rfc3339};
use crate::server::steps::find_in_log;
use crate::verdict::{Claim, Judging, Phrase, Verb};
use crate::words;

/// The first line that a process logs. The lines before it say how the previous one ended.
const LOGGED: &str = "Starting nats-server";

/// The claim about a process with this start. `restarts` are those within the threshold of a loop.
pub(super) fn restarted(
    server: &Seen<'_, Server>,
    kind: &str,
    start: Timestamp,
    restarts: &[Timestamp],
    at: &Judging<'_>,
) -> Claim {
    let time = words::second_beside(&rfc3339(start), &rfc3339(at.context.time));
    let restarted = |how: &str| {
        let what = format!("at {time} {how}");
        read_log(Verb::event("restarted"), what.trim_end()).together(how)
    };
    let unplanned = match kind {
        "ordered" => return restarted("after a clean shutdown"),
        "reconfigured" => return restarted("with a changed configuration"),
        "rolling" => return restarted("in a rolling restart"),
        "loop" => {
            let within = words::duration_ms(at.settings.millis(&LOOP));
            read_log(Verb::BE, "in a restart loop")
                .detail(format!("{} restarts within {within}, the last at {time}", restarts.len()))
                .afterwards(find_in_log(LOGGED))
        }
        "without_notice" => {
            restarted("without a shutdown event").detail("probably killed or crashed")
        }
        _ => restarted("").detail("cause unknown"),
    };
    unplanned
        .then("check systemd or Kubernetes for an OOM kill or a failed liveness probe")
        .at_that_time()
        .related(Relation::LimitedBy, [Subject::clone(server.subject())])
}

/// A claim whose first step is to find out how the previous process ended.
pub(super) fn read_log(verb: Verb, what: &str) -> Claim {
    let step =
        Phrase::from(format!("read the lines that precede \"{LOGGED}\" in the log of ")).subject();
    Claim::new(verb, what, step).at_that_time()
}
