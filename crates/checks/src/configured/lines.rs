//! The line behind a finding: a step that names a setting gains the place where it is set.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::conf::Setting;
use nats_hindsight_verdict::configured::{ConfiguredServer, evidence, shown};

use super::reported::is_stale;
use crate::report::{Evidence, Subject};
use crate::verdict::{Claim, Phrase};

/// Most places in a step.
const PLACES: usize = 3;

/// The first places of each setting, by its name.
type ByName<'a> = BTreeMap<&'a str, Vec<&'a Setting>>;

/// Servers, accounts and streams have settings of the same names, so the subject of a finding decides which are meant.
#[derive(Default)]
pub struct SettingLines<'a> {
    of_servers: BTreeMap<Subject, ByName<'a>>,
    of_accounts: BTreeMap<&'a str, ByName<'a>>,
}

impl<'a> SettingLines<'a> {
    /// A file that its server does not run is left out.
    pub fn of(servers: &[&ConfiguredServer<'a>]) -> Self {
        let mut lines = Self::default();
        for server in servers {
            if server.processes.iter().any(|process| is_stale(server.config, process)) {
                continue;
            }
            let root = &server.config.settings;
            let own = server.processes.iter().map(|it| &it.server.subject).chain([&server.subject]);
            let subjects: BTreeSet<_> =
                own.flat_map(|it| it.cluster().into_iter().chain([it.clone()])).collect();
            for subject in subjects {
                add(
                    lines.of_servers.entry(subject).or_default(),
                    [&root.children, root.list("jetstream")],
                );
            }
            for account in root.list("accounts") {
                add(
                    lines.of_accounts.entry(&account.name).or_default(),
                    [account.list("limits"), account.list("jetstream")],
                );
            }
        }
        lines
    }

    /// The claim with the places of the settings that its steps name, and their evidence.
    pub fn added_to(&self, subject: &Subject, claim: &Claim) -> Option<(Claim, Vec<Evidence>)> {
        let settings = match subject {
            Subject::Account { account_id, .. } => self.of_accounts.get(account_id.as_str()),
            _ => self.of_servers.get(subject),
        };
        with_lines(claim, settings?)
    }
}

fn add<'a>(known: &mut ByName<'a>, blocks: [&'a [Setting]; 2]) {
    for setting in blocks.into_iter().flatten() {
        let same = known.entry(&setting.name).or_default();
        if same.len() < PLACES {
            same.push(setting);
        }
    }
}

fn with_lines(claim: &Claim, settings: &ByName<'_>) -> Option<(Claim, Vec<Evidence>)> {
    let (mut claim, mut cited) = (claim.clone(), Vec::new());
    claim.annotate_steps(&mut |step| {
        // A key without an underscore, such as `port`, is also an ordinary word.
        let mut words =
            step.split(|it: char| !it.is_alphanumeric() && it != '_').filter(|it| it.contains('_'));
        let (key, same) = words.find_map(|word| settings.get_key_value(word))?;
        let mut places = BTreeSet::new();
        for setting in same {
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
