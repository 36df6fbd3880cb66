//! Accounts and users are known by id while they are judged, and shown by name in the report.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use crate::report::{Subject, SystemReport};

/// Shows accounts and users by name if one is known. Until here they are known by id, because a name
/// may be in one epoch and not in the next.
pub(super) fn show_names(report: &mut SystemReport, names: &BTreeMap<SmolStr, SmolStr>) {
    let unknowns = report
        .unknowns
        .iter_mut()
        .flat_map(|unknown| unknown.subjects.iter_mut().chain(&mut unknown.hides));
    let blind =
        report.blind.iter_mut().flat_map(|blind| blind.subjects.iter_mut().chain(&mut blind.by));
    let exceptions = report.exceptions.iter_mut().map(|exception| &mut exception.subject);
    let unseen = report.unseen.iter_mut().flat_map(|unseen| &mut unseen.subjects);
    let all = unknowns.chain(blind).chain(exceptions).chain(unseen);
    all.for_each(|subject| show_name(subject, names));
}

pub(super) fn show_name(subject: &mut Subject, names: &BTreeMap<SmolStr, SmolStr>) {
    rename(subject, |id| names.get(id).cloned());
}

/// A subject as checks know it, with ids in place of the names of its account and user.
pub(super) fn by_ids(subject: &Subject) -> Subject {
    let mut subject = subject.clone();
    rename(&mut subject, |id| Some(id.clone()));
    subject
}

fn rename(subject: &mut Subject, name_of: impl Fn(&SmolStr) -> Option<SmolStr>) {
    let names_with_ids: &mut [(&mut SmolStr, &SmolStr)] = match subject {
        Subject::Service { account, account_id, .. }
        | Subject::Account { account, account_id }
        | Subject::Stream { account, account_id, .. }
        | Subject::Consumer { account, account_id, .. } => &mut [(account, account_id)],
        Subject::User { account, account_id, user, user_id } => {
            &mut [(account, account_id), (user, user_id)]
        }
        _ => &mut [],
    };
    for (shown, id) in names_with_ids {
        if let Some(name) = name_of(id) {
            **shown = name;
        }
    }
}
