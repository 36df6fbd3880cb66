//! Relates an error to the findings that may explain it. The table of causes chooses among them.

use nats_hindsight_messages::{Explanation, Specificity};
use nats_hindsight_verdict::quoted::{ErrorFinding, OtherFinding};

use super::state::lacking_storage;
use crate::internal::{Relation, Trouble};
use crate::kit::Storage;
use crate::report::Subject;

/// The classes of the errors that have causes in the table, by the names of their entries.
const CLASSES: [(&str, Trouble); 10] = [
    ("request_timeout", Trouble::RequestFailed),
    ("no_responders", Trouble::RequestFailed),
    ("no_stream_response", Trouble::RequestFailed),
    ("client_publish_ack_timeout", Trouble::RequestFailed),
    ("no_message_received", Trouble::PullFailed),
    ("client_no_servers", Trouble::ConnectFailed),
    ("client_connection_refused", Trouble::ConnectFailed),
    ("client_reconnects_exhausted", Trouble::ConnectFailed),
    ("client_disconnected", Trouble::ConnectFailed),
    ("connection_refused", Trouble::ConnectFailed),
];

/// The classes in which the error of a client and a finding about a server are two views of one thing. A slow
/// consumer is not among them: the library and the server each have their own.
const SEEN_FROM_BOTH_SIDES: [Trouble; 7] = [
    Trouble::StreamFull,
    Trouble::AccountStorage,
    Trouble::ConnectionLimit,
    Trouble::ConsumerLimit,
    Trouble::JetstreamUnhealthy,
    Trouble::Expiry,
    Trouble::NoLeader,
];

pub(super) fn relate(
    mut found: ErrorFinding,
    explanation: &Explanation<'_, '_>,
    others: &[OtherFinding<'_>],
) -> ErrorFinding {
    let entry = explanation.advice();
    let trouble = found.claim.circumstances().trouble;
    let listed = CLASSES.iter().find(|(name, _)| *name == entry.name).map(|(_, class)| *class);
    // It gets a class of its own, because without a time it cannot be the cause of another finding.
    found.claim.circumstances_mut().trouble = match (lacking_storage(explanation), trouble) {
        (Some(Storage::File), _) => Some(Trouble::StorageRefused),
        (_, Some(Trouble::NoLeader | Trouble::NoMetaLeader)) => Some(Trouble::RequestFailed),
        _ => listed,
    };
    let near: Vec<_> = others.iter().filter(|it| may_concern(it.subject, &found.subject)).collect();
    let is_alike = |it: &OtherFinding<'_>| Some(it.trouble) == trouble;
    let repeated = near.iter().find(|it| {
        let is_same = !is_asset(&found.subject) || may_be_same(it.subject, &found.subject);
        it.kind == entry.name
            || is_same
                && is_alike(it)
                && explanation.operation.is_log
                && entry.specificity < Specificity::Cause
    });
    if let Some(other) = repeated {
        found.subject = other.subject.clone();
        found.claim = found.claim.same_as(other.code);
    } else if let Some(other) =
        near.iter().find(|it| is_alike(it) && SEEN_FROM_BOTH_SIDES.contains(&it.trouble))
    {
        found.claim = found.claim.explained_by(other.code, other.subject.clone());
    }
    found.claim =
        found.claim.related(Relation::Implicated, near.iter().map(|it| it.subject.clone()));
    found
}

const fn is_asset(subject: &Subject) -> bool {
    matches!(subject, Subject::Stream { .. } | Subject::Consumer { .. })
}

/// The trouble of one stream does not explain an error that names another.
fn may_concern(other: &Subject, own: &Subject) -> bool {
    !is_asset(other)
        || !is_asset(own)
        || may_be_same(other, own)
        || own.stream().is_some_and(|it| may_be_same(other, &it))
}

/// Whether two streams or consumers agree in all the names that both have.
pub(super) fn may_be_same(one: &Subject, other: &Subject) -> bool {
    let agree = |pair: [Option<Subject>; 2]| match pair
        .each_ref()
        .map(|it| it.as_ref().map(Subject::short_name))
    {
        [Some(one), Some(other)] => {
            one == other || Subject::is_stand_in(one) || Subject::is_stand_in(other)
        }
        _ => true,
    };
    one.kind() == other.kind()
        && one.short_name() == other.short_name()
        && agree([one.stream(), other.stream()])
        && agree([one.account(), other.account()])
}

#[cfg(test)]
mod tests {
    use nats_hindsight_messages::Catalogue;

    #[test]
    fn the_catalogue_has_every_entry_that_has_a_class() {
        for (name, _) in super::CLASSES {
            assert!(Catalogue::built_in().named(name).is_some(), "{name}");
        }
    }
}
