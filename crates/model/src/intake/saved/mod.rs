//! Makes epochs of documents that people saved or pasted: replies of servers and services, responses of the
//! JetStream API, and output of the `nats` tool.
//!
//! Nothing records which of them belong together, so their content decides. The names of files only settle what the
//! content leaves open, such as the server behind a reply to `/healthz`.
//!
//! | module | does |
//! |---|---|
//! | `piece`, `facts`, `fields` | what one document says of its server, its time and its request |
//! | `identity` | finds the id and the name of each server, where a document lacks them or they were blanked |
//! | `systems` | groups the documents by system |
//! | `rounds`, `moment` | divides those of a system into epochs |
//! | `siblings` | finds the documents that were saved beside another one |
//! | `compose`, `jetstream`, `merge` | makes one reply for each server and endpoint of an epoch |
//! | `write`, `epoch` | turns these replies into the pages of an epoch |
//! | `locate` | finds the file and line of a value |

mod compose;
mod epoch;
mod facts;
mod fields;
mod identity;
mod jetstream;
mod locate;
mod merge;
mod moment;
mod piece;
mod rounds;
mod siblings;
mod systems;
mod write;

use jiff::Timestamp;
use nats_hindsight_snapshot::format::Limits;

pub use locate::Locator;
pub(super) use locate::{Saved, Step, steps};
pub(super) use piece::Piece;

use super::archive::Assembled;
use super::problem::Problem;

/// The start of an epoch of which no document says when it was made.
pub const UNKNOWN_TIME: Timestamp = Timestamp::UNIX_EPOCH;

/// The subject of a page whose streams came from the JetStream API, and not from JSZ.
pub(crate) const FROM_API: &str = "$JS.API";

/// The label of a system that is known from saved documents alone.
const LABEL: &str = "saved";

/// Puts documents together into epochs.
pub(super) fn assemble(mut pieces: Vec<Piece>, limits: &Limits) -> (Vec<Assembled>, Vec<Problem>) {
    let (mut epochs, mut problems) = (Vec::new(), Vec::new());
    pieces.sort_by(|a, b| a.order().cmp(&b.order()));
    identity::share_by_id(&mut pieces);
    siblings::name_senders(&mut pieces);
    pieces.retain(|piece| !piece.is_repeated || piece.sender.id.is_some());
    let systems = systems::group(pieces);
    let mut labels = systems::Labels::of(systems.len());
    for mut pieces in systems {
        identity::complete(&mut pieces, &mut problems);
        let (label, known) = (labels.next(&pieces), jetstream::Known::of(&pieces));
        let sequences = rounds::divide(&pieces);
        for (number, sequence) in sequences.iter().enumerate() {
            let system = epoch::System::of(&label, number, sequence);
            for (place, round) in (0..).zip(sequence) {
                if epochs.len() as u64 >= limits.max_epochs {
                    let text = "the saved replies make more epochs than limit `max_epochs` allows";
                    problems.extend(round.first().map(|piece| piece.input.problem("limit", text)));
                    return (epochs, problems);
                }
                epochs.extend(epoch::assemble(round, &known, (&system, place)));
            }
        }
    }
    (epochs, problems)
}
