//! Users that differ within a cluster. They are named by account and line.

use std::collections::BTreeMap;

use nats_hindsight_model::conf::Secret;
use nats_hindsight_verdict::configured::{ConfigFinding, ConfiguredServer};

use super::{ONE_CLUSTER, Outlier, outliers};
use crate::configured::credentials::{GLOBAL_ACCOUNT, User, Users, logins, secret};
use crate::configured::effects::processes;
use crate::internal::Relation;
use crate::report::Severity;
use crate::verdict::{Claim, Phrase, Verb};

/// Most users that are cited for one server and kind.
const CITED: usize = 10;

/// A user as one server defines it.
struct Definition<'a> {
    member: usize,
    server: &'a ConfiguredServer<'a>,
    user: User<'a>,
}

impl Definition<'_> {
    fn password(&self) -> Option<Secret> {
        self.user.password.map(secret)
    }

    fn in_words(&self) -> Phrase {
        match self.user.account {
            _ if self.user.name.name == "token" => "a token".into(),
            None | Some(GLOBAL_ACCOUNT) => "a user".into(),
            Some(account) => Phrase::from("a user of account ").name(account),
        }
    }
}

fn definitions<'a>(
    members: &[&'a ConfiguredServer<'a>],
) -> BTreeMap<Option<Secret>, Vec<Definition<'a>>> {
    let mut all: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (member, server) in members.iter().enumerate() {
        for (name, user) in Users::of_clients(server.config).by_name {
            all.entry(name).or_default().push(Definition { member, server, user });
        }
    }
    all
}

/// Different bcrypt hashes may or may not stand for one password.
pub(super) fn are_comparable(members: &[&ConfiguredServer<'_>]) -> bool {
    definitions(members).values().all(|all| {
        all.iter().all(|it| {
            it.password()
                .zip(all[0].password())
                .is_none_or(|(own, first)| own.matches(first).is_some())
        })
    })
}

pub(super) fn differences(members: &[&ConfiguredServer<'_>]) -> Vec<ConfigFinding> {
    let users: Vec<_> = members.iter().map(|it| Users::of_clients(it.config)).collect();
    let complete: Vec<usize> = (0..members.len()).filter(|at| users[*at].is_complete).collect();
    let mut findings: BTreeMap<_, ConfigFinding> = BTreeMap::new();
    let mut concerned: BTreeMap<_, Vec<_>> = BTreeMap::new();
    let mut add = |member: usize, user, finding: ConfigFinding| {
        concerned.entry((member, finding.kind)).or_default().push(user);
        if let Some(first) = findings.get_mut(&(member, finding.kind)) {
            first.evidence.extend(finding.evidence);
            first.evidence.truncate(2 * CITED);
        } else {
            findings.insert((member, finding.kind), finding);
        }
    };
    for (name, all) in definitions(members) {
        for outlier in
            outliers(&all, |it| it.password().filter(|it| matches!(it, Secret::Plain(_))))
        {
            add(outlier.odd.member, outlier.odd.user, password(&outlier));
        }
        for outlier in outliers(&all, |it| it.user.account) {
            add(outlier.odd.member, outlier.odd.user, account(&outlier));
        }
        // One more than those who have the user is enough to know the majority.
        let lacking: Vec<usize> = complete
            .iter()
            .copied()
            .filter(|at| !users[*at].by_name.contains_key(&name))
            .take(all.len() + 1)
            .collect();
        if lacking.len() > all.len() {
            for definition in &all {
                add(definition.member, definition.user, extra(definition, members[lacking[0]]));
            }
        } else {
            for member in lacking {
                add(member, all[0].user, missing(members[member], &all[0]));
            }
        }
    }
    for (key, finding) in &mut findings {
        finding.claim.circumstances_mut().logins = Some(logins(&concerned[key]));
    }
    findings.into_values().collect()
}

fn password(&Outlier { odd, usual, is_tie }: &Outlier<'_, Definition<'_>>) -> ConfigFinding {
    let [own, other] = [odd, usual].map(|it| it.user.password.unwrap_or(it.user.name));
    let mut what = Phrase::from(format!("a different {} than ", own.name))
        .name(usual.server.subject.short_name());
    if own.name == "password" {
        what = what.text(" for ").then(&odd.in_words());
    }
    let step = Phrase::from(format!("set the same {} at ", own.name))
        .name(&own.place.to_string())
        .text(" and ")
        .name(&other.place.to_string())
        .text(", and reload");
    let suspects = [odd].into_iter().chain(is_tie.then_some(usual));
    let claim = Claim::new(Verb::HAVE, what, step)
        .detail("logins fail on one of them")
        .related(Relation::Implicated, [usual.server.subject.clone()])
        .related(Relation::Affects, suspects.flat_map(|it| processes(it.server)))
        .concluded(ONE_CLUSTER);
    odd.server.finding("password", Severity::Warning, claim).cite(own).cite(other)
}

fn account(&Outlier { odd, usual, .. }: &Outlier<'_, Definition<'_>>) -> ConfigFinding {
    let [own, other] = [odd, usual].map(|it| it.user.account.unwrap_or_default());
    let what = Phrase::from("a user in account ")
        .name(own)
        .text(" that ")
        .name(usual.server.subject.short_name())
        .text(" has in account ")
        .name(other);
    let step = Phrase::from("put the user at ")
        .name(&odd.user.name.place.to_string())
        .text(" and ")
        .name(&usual.user.name.place.to_string())
        .text(" into the same account, and reload");
    let claim = Claim::new(Verb::HAVE, what, step)
        .detail("its messages do not cross between them")
        .concluded(ONE_CLUSTER);
    odd.server
        .finding("account", Severity::Warning, claim)
        .cite(odd.user.name)
        .cite(usual.user.name)
}

fn extra(odd: &Definition<'_>, peer: &ConfiguredServer<'_>) -> ConfigFinding {
    let what = odd.in_words().text(" that is missing on ").name(peer.subject.short_name());
    let step = Phrase::from("define the login at ")
        .name(&odd.user.name.place.to_string())
        .text(" on all servers of the cluster or on none, and reload");
    odd.server
        .finding(
            "user_extra",
            Severity::Warning,
            with_certainty(Claim::new(Verb::HAVE, what, step), peer, odd),
        )
        .cite(odd.user.name)
}

fn missing(server: &ConfiguredServer<'_>, usual: &Definition<'_>) -> ConfigFinding {
    let root = &server.config.settings;
    let place = root
        .get("accounts")
        .or_else(|| root.get("authorization"))
        .map_or(&server.config.place, |it| &it.place);
    let what = usual.in_words().text(" that ").name(usual.server.subject.short_name()).text(" has");
    let step = Phrase::from("add the login at ")
        .name(&usual.user.name.place.to_string())
        .text(" to ")
        .name(&place.to_string())
        .text(" unless it was revoked, and reload");
    let claim = Claim::new(Verb::state("lacks", "lack", "lacked"), what, step)
        .related(Relation::Implicated, [usual.server.subject.clone()]);
    server
        .finding("user_missing", Severity::Warning, with_certainty(claim, server, usual))
        .cite_line("user", "not set", place)
        .cite(usual.user.name)
}

fn with_certainty(
    claim: Claim,
    lacking: &ConfiguredServer<'_>,
    definition: &Definition<'_>,
) -> Claim {
    let has_flag =
        matches!(definition.user.name.key.as_str(), "authorization.user" | "authorization.token");
    if has_flag && !lacking.config.has_command_line {
        claim.in_part("the flag --user or --auth could supply the login")
    } else {
        claim.concluded(ONE_CLUSTER)
    }
}
