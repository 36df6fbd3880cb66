//! Verdicts that depend on how a number was rounded.
//!
//! The `nats` tool prints `2.0 MiB` for a range of sizes. The checks judge such an epoch twice more, with the least
//! and with the greatest usage that the printed numbers allow. Where only one of the two is a finding, the numbers
//! do not decide. So no check has to know about rounding, not even one that a user wrote.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::report::{Claim, Subject};
use crate::verdict::{Judgement, Reason, Suspicion, Verdict};

const PROOF: &str = "the sizes are rounded; the same command with `--json` has the exact ones";

/// Makes the verdicts `unknown` on which the two bounds disagree.
pub(super) fn keep_decided(judgement: &mut Judgement, [least, most]: [Judgement; 2]) {
    let (mut undecided, most) = (findings(least), findings(most));
    for (subject, claim) in most {
        if undecided.remove(&subject).is_none() {
            undecided.insert(subject, claim);
        }
    }
    if undecided.is_empty() {
        return;
    }
    judgement.verdicts.retain(|(subject, ..)| !undecided.contains_key(subject));
    for (subjects, verdicts) in &mut judgement.plain {
        let of_undecided =
            subjects.iter().zip(verdicts).filter(|(it, _)| undecided.contains_key(*it));
        of_undecided.for_each(|(_, verdict)| *verdict = None);
    }
    for (subject, claim) in undecided {
        let verdict = Verdict::Unknown { reason: Reason::Rounded, hides: Vec::new(), closes: None };
        judgement.verdicts.push((Arc::clone(&subject), verdict, None));
        judgement.suspicions.push((subject, Suspicion::perhaps(&claim, PROOF)));
    }
}

fn findings(judgement: Judgement) -> BTreeMap<Arc<Subject>, Claim> {
    let claim = |(subject, verdict, _)| match verdict {
        Verdict::Finding(draft) => Some((subject, draft.claim)),
        _ => None,
    };
    judgement.verdicts.into_iter().filter_map(claim).collect()
}
