//! The names of subjects in sentences. No two subjects of a report read alike.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use crate::report::{Claim, Sentence, Subject};

/// Most names in a list, and one more if it is the last.
const NAMES: usize = 3;

/// Knows which subjects need their account, cluster or domain beside their name.
#[derive(Default)]
pub(in crate::engine) struct Names {
    /// Whether the subjects belong to several accounts.
    has_accounts: bool,
    /// Kinds and names that several subjects of one account share.
    shared: BTreeSet<(&'static str, SmolStr)>,
    /// Servers without a cluster, which are filed as a cluster of their own name.
    alone: BTreeSet<SmolStr>,
}

impl Names {
    pub(in crate::engine) fn among<'a>(subjects: impl IntoIterator<Item = &'a Subject>) -> Self {
        let mut accounts = BTreeSet::new();
        let mut first: BTreeMap<_, &Subject> = BTreeMap::new();
        let mut shared = BTreeSet::new();
        for subject in subjects {
            accounts.extend(account(subject));
            let key = (subject.kind(), account(subject), stream(subject), subject.short_name());
            if *first.entry(key).or_insert(subject) != subject {
                shared.insert((subject.kind(), subject.short_name().into()));
            }
        }
        Self { has_accounts: accounts.len() > 1, shared, alone: BTreeSet::new() }
    }

    /// The same for the subjects of claims, which know whether a cluster is a single server.
    pub(in crate::engine) fn in_claims<'a>(
        claims: impl Iterator<Item = (&'a Subject, &'a Claim)> + Clone,
    ) -> Self {
        let alone = claims.clone().filter(|(_, claim)| claim.circumstances().is_standalone);
        Self {
            alone: alone.map(|(subject, _)| subject.short_name().into()).collect(),
            ..Self::among(claims.map(|(subject, _)| subject))
        }
    }

    /// The names of subjects. Where a name may be short or common, the kind stands in front.
    pub(in crate::engine) fn of(&self, subjects: &[&Subject]) -> Sentence {
        self.list(subjects, false)
    }

    /// The same with the kind in front of every name but that of a server: `services billing and orders`.
    pub(in crate::engine) fn with_kind(&self, subjects: &[&Subject]) -> Sentence {
        self.list(subjects, true)
    }

    fn list(&self, subjects: &[&Subject], with_kind: bool) -> Sentence {
        let mut kinds: Vec<Vec<&Subject>> = Vec::new();
        // Two findings may be about the same subject.
        let mut seen = BTreeSet::new();
        for subject in subjects.iter().filter(|subject| seen.insert(**subject)) {
            match kinds.iter_mut().find(|known| known[0].kind() == subject.kind()) {
                Some(known) => known.push(subject),
                None => kinds.push(vec![subject]),
            }
        }
        // Lists within a list are hard to read, so long ones are counted.
        let is_long = kinds.len() > 1 && seen.len() > NAMES;
        let add = |all: Sentence, kind: &Vec<&Subject>| match kind.as_slice() {
            [first, _, ..] if is_long => all.text(&format!("{} {}s", kind.len(), first.kind())),
            _ => all.then(&self.of_kind(kind, with_kind)),
        };
        Sentence::default().list(&kinds, kinds.len(), add)
    }

    fn of_kind(&self, subjects: &[&Subject], with_kind: bool) -> Sentence {
        let plural = if subjects.len() > 1 { "s" } else { "" };
        let kind = match subjects {
            [] => return Sentence::default(),
            [Subject::MetaGroup { domain }] if domain.is_empty() => return "the meta group".into(),
            [Subject::Server { .. }, ..] if let Some(named) = by_files(subjects) => return named,
            [Subject::Gateway { remote, .. }] if Subject::is_stand_in(remote) => {
                return "a gateway".into();
            }
            [Subject::LeafNode { leaf }] if Subject::is_stand_in(leaf) => {
                return "the leaf node".into();
            }
            [only @ (Subject::Server { .. } | Subject::Cluster { .. })]
                if Subject::is_stand_in(only.short_name()) =>
            {
                return format!("the {}", only.kind()).into();
            }
            [Subject::Cluster { .. }, ..]
                if subjects.iter().all(|it| self.alone.contains(it.short_name())) =>
            {
                String::new()
            }
            [Subject::MetaGroup { .. }, ..] => format!("the meta group{plural} of domain{plural} "),
            [Subject::Gateway { .. }, ..] => format!("the gateway{plural} to "),
            [Subject::Server { .. }, ..] => String::new(),
            [Subject::Service { .. }, ..] if !with_kind => String::new(),
            [first, ..] => format!("{}{plural} ", first.kind()),
        };
        let places: Vec<_> = subjects.iter().map(|subject| self.place(subject)).collect();
        let common = places.iter().all(|place| *place == places[0]);
        let add = |all: Sentence, subject: &&Subject| {
            let named = match subject {
                Subject::Consumer { stream, consumer, .. } if !Subject::is_stand_in(stream) => {
                    all.consumer(stream, consumer)
                }
                Subject::MetaGroup { domain } if domain.is_empty() => all.text("(none)"),
                _ => all.name(subject.short_name()),
            };
            if common { named } else { named.then(&self.place(subject)) }
        };
        let list = Sentence::from(kind).list(subjects, NAMES, add);
        if common { list.then(&places[0]) } else { list }
    }

    /// What tells a subject from others of its name: ` (account APP)`.
    fn place(&self, subject: &Subject) -> Sentence {
        let is_shared = !self.shared.is_empty()
            && self.shared.contains(&(subject.kind(), subject.short_name().into()));
        let within = match subject {
            _ if !is_shared => None,
            Subject::Stream { domain, .. } | Subject::Consumer { domain, .. }
                if !domain.is_empty() =>
            {
                Some(("domain ", domain))
            }
            Subject::Stream { cluster, .. }
            | Subject::Consumer { cluster, .. }
            | Subject::Server { cluster, .. } => Some(("cluster ", cluster)),
            Subject::Gateway { cluster, .. } => Some(("from ", cluster)),
            Subject::User { user_id: id, .. } | Subject::Account { account_id: id, .. } => {
                Some(("", id))
            }
            _ => None,
        };
        let account = account(subject).filter(|_| self.has_accounts).map(|name| ("account ", name));
        let parts = account
            .into_iter()
            .chain(within)
            .filter(|(_, name)| !name.is_empty() && !Subject::is_stand_in(name));
        let named = parts.fold(Sentence::default(), |all, (kind, name)| {
            let before = if all.is_empty() { " (" } else { ", " };
            all.text(before).text(kind).name(name)
        });
        if named.is_empty() { named } else { named.text(")") }
    }
}

/// `the servers of a.log and b.log`, if all are known only by their logs.
fn by_files(subjects: &[&Subject]) -> Option<Sentence> {
    let all: Option<Vec<_>> =
        subjects.iter().map(|subject| Subject::file_in(subject.short_name())).collect();
    let (words, files): (Vec<&str>, Vec<&str>) = all?.into_iter().unzip();
    Some(
        Sentence::from(if files.len() > 1 { "the servers of " } else { words.first()? })
            .names(&files, NAMES),
    )
}

/// The place of a subject in a list: the greater whole comes first.
pub(super) const fn rank(subject: &Subject) -> u8 {
    match subject {
        Subject::MetaGroup { .. } | Subject::Cluster { .. } | Subject::Gateway { .. } => 0,
        Subject::Stream { .. } | Subject::Service { .. } => 1,
        Subject::Server { .. } | Subject::LeafNode { .. } => 2,
        Subject::Consumer { .. }
        | Subject::Account { .. }
        | Subject::User { .. }
        | Subject::Workload { .. }
        | Subject::Other => 3,
    }
}

const fn account(subject: &Subject) -> Option<&SmolStr> {
    match subject {
        Subject::Service { account, .. }
        | Subject::User { account, .. }
        | Subject::Stream { account, .. }
        | Subject::Consumer { account, .. } => Some(account),
        _ => None,
    }
}

const fn stream(subject: &Subject) -> Option<&SmolStr> {
    match subject {
        Subject::Consumer { stream, .. } => Some(stream),
        _ => None,
    }
}
