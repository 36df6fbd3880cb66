//! The facets in which the instances of a service can differ.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::roster::{Instance, Service};
use smol_str::{SmolStr, format_smolstr};

/// One of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Facet {
    /// Version of the application, opaque text.
    AppVersion,
    /// Language of the client, by family.
    Language,
    /// Version of the client library, within one language.
    LibraryVersion,
}

impl Facet {
    pub(super) const ALL: [Self; 3] = [Self::AppVersion, Self::Language, Self::LibraryVersion];

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::AppVersion => "app_version",
            Self::Language => "language",
            Self::LibraryVersion => "library_version",
        }
    }

    /// Two variants as versions that can be compared. Libraries can be compared within one
    /// language, languages cannot.
    pub(super) fn comparable<'a>(self, one: &'a str, other: &'a str) -> Option<(&'a str, &'a str)> {
        match self {
            Self::AppVersion => Some((one, other)),
            Self::Language => None,
            Self::LibraryVersion => {
                let (lang, one) = one.split_once(' ')?;
                let (other_lang, other) = other.split_once(' ')?;
                (lang == other_lang).then_some((one, other))
            }
        }
    }

    /// The variant that one instance shows.
    fn value(self, instance: &Instance) -> Option<SmolStr> {
        let connection = instance.connection.as_ref();
        match self {
            Self::AppVersion => instance.version.clone(),
            Self::Language => connection?.lang.clone(),
            Self::LibraryVersion => {
                let connection = connection?;
                Some(format_smolstr!(
                    "{} {}",
                    connection.lang.as_deref()?,
                    connection.library.as_deref()?
                ))
            }
        }
    }
}

/// The instances of a service, by the variant of each facet that they show.
pub(super) struct Facets<'a> {
    pub(super) service: &'a Service,
    values: BTreeMap<Facet, BTreeMap<SmolStr, Vec<&'a str>>>,
}

impl<'a> Facets<'a> {
    pub(super) fn new(service: &'a Service) -> Self {
        let mut values: BTreeMap<Facet, BTreeMap<SmolStr, Vec<&str>>> = BTreeMap::new();
        let connected = service.listed();
        for facet in Facet::ALL {
            let groups = values.entry(facet).or_default();
            if let (Facet::AppVersion, Some(version)) = (facet, service.totals.only_version()) {
                groups.insert(
                    version.clone(),
                    service.instances.keys().map(SmolStr::as_str).collect(),
                );
                continue;
            }
            // Only the version is visible without a connection.
            let instances = service.instances.iter();
            for (id, instance) in instances.filter(|_| connected || facet == Facet::AppVersion) {
                let Some(value) = facet.value(instance) else { continue };
                match groups.get_mut(&value) {
                    Some(ids) => ids.push(id.as_str()),
                    None => drop(groups.insert(value, vec![id.as_str()])),
                }
            }
        }
        Self { service, values }
    }

    /// Ids of the instances by variant.
    pub(super) fn values(&self, facet: Facet) -> &BTreeMap<SmolStr, Vec<&'a str>> {
        &self.values[&facet]
    }

    /// Facets that differ. Libraries are compared within one language only: two languages always
    /// have two libraries.
    pub(super) fn fired(&self) -> BTreeSet<Facet> {
        let mut fired: BTreeSet<Facet> = [Facet::AppVersion, Facet::Language]
            .into_iter()
            .filter(|facet| self.values(*facet).len() > 1)
            .collect();
        let mut languages = BTreeSet::new();
        let repeats = self
            .values(Facet::LibraryVersion)
            .keys()
            .filter_map(|value| value.split(' ').next())
            .any(|language| !languages.insert(language.to_owned()));
        if repeats {
            fired.insert(Facet::LibraryVersion);
        }
        fired
    }

    /// Whether instances answered, and each answer has a version.
    pub(super) fn versions_seen(&self) -> bool {
        let mut answered = self.service.instances.values().filter(|i| i.answered).peekable();
        answered.peek().is_some() && answered.all(|instance| instance.version.is_some())
    }

    pub(super) fn seen_on_all(&self, facet: Facet) -> bool {
        let seen: usize = self.values(facet).values().map(Vec::len).sum();
        seen == self.service.instances.len()
    }

    pub(super) fn none_answered(&self) -> bool {
        !self.service.instances.values().any(|instance| instance.answered)
    }

    /// Ids of the instances that are known to exist and did not answer.
    pub(super) fn silent(&self) -> Vec<&'a str> {
        let silent = self.service.instances.iter().filter(|(_, instance)| !instance.answered);
        silent.map(|(id, _)| id.as_str()).collect()
    }

    pub(super) fn ids(&self) -> BTreeSet<SmolStr> {
        self.service.instances.keys().cloned().collect()
    }

    pub(super) fn counts(&self, facet: Facet) -> BTreeMap<SmolStr, usize> {
        self.values(facet).iter().map(|(value, ids)| (value.clone(), ids.len())).into_map()
    }
}
