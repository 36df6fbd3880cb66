//! The line behind a finding: a step that names a setting gains the place where it is set.

use std::collections::BTreeSet;

use nats_hindsight_model::conf::Setting;
use nats_hindsight_verdict::configured::{ConfiguredServer, evidence, shown};

use super::reported::is_stale;
use crate::report::{Evidence, Subject};
use crate::verdict::{Claim, Phrase};

/// Most places in a step.
const PLACES: usize = 3;

/// The claim with these places, and their evidence. There are none in a file that its server does not run.
pub fn with_lines(
    subject: &Subject,
    claim: &Claim,
    servers: &[&ConfiguredServer<'_>],
) -> Option<(Claim, Vec<Evidence>)> {
    let settings: Vec<&Setting> =
        servers.iter().flat_map(|server| settings_of(subject, server)).collect();
    if settings.is_empty() {
        return None;
    }
    let (mut claim, mut cited) = (claim.clone(), Vec::new());
    claim.annotate_steps(&mut |step| {
        // A key without an underscore, such as `port`, is also an ordinary word.
        let mut words =
            step.split(|it: char| !it.is_alphanumeric() && it != '_').filter(|it| it.contains('_'));
        let key = words.find(|word| settings.iter().any(|it| it.name == *word))?;
        let mut places = BTreeSet::new();
        for setting in settings.iter().filter(|it| it.name == key).take(PLACES) {
            places.insert(setting.place.to_string());
            let fact = evidence(&setting.key, shown(&setting.value).into(), &setting.place);
            if !cited.contains(&fact) {
                cited.push(fact);
            }
        }
        Some(Phrase::from(format!("{key} is set at ")).names(&Vec::from_iter(places)))
    });
    (!cited.is_empty()).then_some((claim, cited))
}

/// Servers, accounts and streams have settings of the same names, so the subject decides which are meant.
fn settings_of<'a>(subject: &Subject, server: &ConfiguredServer<'a>) -> Vec<&'a Setting> {
    let root = &server.config.settings;
    let mut own =
        [&server.subject].into_iter().chain(server.processes.iter().map(|it| &it.server.subject));
    let blocks = match subject {
        Subject::Server { .. } | Subject::Cluster { .. }
            if own.any(|it| it == subject || it.cluster().as_ref() == Some(subject)) =>
        {
            [&root.children[..], root.list("jetstream")]
        }
        Subject::Account { account_id, .. } => {
            match root.list("accounts").iter().find(|it| it.name == *account_id) {
                Some(account) => [account.list("limits"), account.list("jetstream")],
                None => return Vec::new(),
            }
        }
        _ => return Vec::new(),
    };
    if server.processes.iter().any(|process| is_stale(server.config, process)) {
        return Vec::new();
    }
    blocks.into_iter().flatten().collect()
}
