//! A JetStream store in the server's default directory, which is temporary.

use nats_hindsight_model::logs::{Kind, Scene};

use super::kit::{first, seat};
use crate::report::Severity;
use crate::verdict::{Claim, Episode, Hearing, Phrase, Verb};

pub(crate) const KIND: &str = "temporary_store";
pub(crate) const KEEP: Verb = Verb::state("keeps", "keep", "kept");
pub(crate) const EFFECT: &str = "a reboot or new container can remove it";
pub(crate) const COPY_FIRST: &str = "back up the streams or copy the store before you apply this, because the server does not move its data";
pub(crate) const UNLESS_MOUNTED: &str = "nothing shows a persistent volume at that directory";

pub(crate) fn claim() -> Claim {
    let step = Phrase::from("set the store_dir of ")
        .subject()
        .text(" to a directory on a persistent volume");
    Claim::new(KEEP, "JetStream data in the default store_dir, which is temporary", step)
        .detail(EFFECT)
        .then(COPY_FIRST)
        .afterwards(
            Phrase::from("check whether streams were left in the temporary directory of ")
                .subject(),
        )
        .concluded(UNLESS_MOUNTED)
}

/// `CONF_003`. The warning counts unless the server started again without it.
pub(crate) fn warned(scene: &Scene, out: &mut Hearing<'_>) {
    for server in &scene.servers {
        let mut warnings =
            server.bursts(Kind::Advice).iter().filter(|it| it.class == "temporary store");
        let Some(earliest) = warnings.next() else { continue };
        let latest = warnings.next_back().unwrap_or(earliest);
        let has_moved = server.bursts(Kind::Ready).iter().any(|it| it.run > latest.run);
        let is_memory_only =
            server.of_run(Kind::JsLimits, latest.run).any(|it| it.first.text.ends_with(" 0 B"));
        if !has_moved && !is_memory_only {
            let episode =
                Episode::new(seat(server), (KIND, Severity::Warning), claim(), earliest.first.time);
            out.tell(episode.lasting(server.to, None).quoting([first("warning", server, latest)]));
        }
    }
}
