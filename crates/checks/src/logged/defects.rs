//! Compares a symptom with the signatures of known defects, and says which release helps.

use nats_hindsight_model::logs::{Run, VersionSource};

use crate::releases::{Release, Releases, Signature};
use crate::report::Sentence;
use crate::verdict::{Claim, Episode, Phrase};

/// What the release data says of a symptom of one process.
pub(super) struct Lookup<'a> {
    data: &'a Releases,
    release: Option<Release>,
    /// Absent if the banner has the release.
    source: Option<VersionSource>,
    pub(super) defect: Option<&'a Signature>,
}

impl<'a> Lookup<'a> {
    pub(super) fn new(data: &'a Releases, run: &Run, matches: impl Fn(&Signature) -> bool) -> Self {
        let (release, source) = match (&run.banner.version, &run.inferred_version) {
            (Some(version), _) => (Release::of(version), None),
            (None, Some(inferred)) => {
                // A number in a text that is of no release line belongs to something else.
                let release = Release::of(&inferred.version).filter(|it| {
                    inferred.source != VersionSource::Text || data.line_of(*it).is_some()
                });
                (release, Some(inferred.source))
            }
            (None, None) => (None, None),
        };
        let affecting = data.signatures().iter().filter(|it| {
            matches(it) && release.is_none_or(|release| it.fix_for(release).is_some())
        });
        let defect = affecting.max_by_key(|it| (!it.ambiguous, it.fixed.iter().max()));
        Self { data, release, source, defect }
    }

    pub(super) fn is_certain(&self) -> bool {
        self.release.is_some()
            && self.source != Some(VersionSource::OtherLogs)
            && self.defect.is_some_and(|it| !it.ambiguous)
    }

    fn fix(&self) -> Option<Release> {
        self.defect?.fix_for(self.release?)
    }

    /// The release with the fix, or that of each line if the running one is unknown.
    fn fixes(&self, defect: &Signature) -> Vec<String> {
        match self.fix() {
            Some(fix) => vec![fix.to_string()],
            None => defect.fixed.iter().map(Release::to_string).collect(),
        }
    }

    /// `a defect fixed in 2.10.17`.
    pub(super) fn defect_in_words(&self) -> Option<Sentence> {
        Some(Sentence::from("a defect fixed in ").names(&self.fixes(self.defect?), 3))
    }

    /// The clause that follows the name of a function, if a defect matches.
    pub(super) fn clause(&self) -> Sentence {
        let start = Sentence::from(if self.is_certain() { ", " } else { ", possibly " });
        self.defect_in_words().map(|words| start.then(&words)).unwrap_or_default()
    }

    fn newest_patch(&self, release: Release) -> Release {
        self.data.line_of(release).map_or(release, |line| line.latest.max(release))
    }

    /// The upgrade that has the fix or may have one. `place` is where the evidence is.
    pub(super) fn step(&self, place: &str) -> Phrase {
        let newest = self.data.lines.last().map(|line| line.latest).unwrap_or_default();
        let upgrade =
            |target: Release| Phrase::from("upgrade ").subject().text(&format!(" to {target}"));
        let report =
            Phrase::from("report the stacks at ").name(place).text(" to the nats-server project");
        let Some(release) = self.release else {
            let check = Phrase::from("check the version of ").subject();
            return match self.defect {
                Some(defect) => check.text(", and upgrade if it lacks the fix for ").name(&defect.trigger),
                None => check
                    .text(&format!(", and upgrade to the newest patch release, such as {newest}; if it happens again, "))
                    .then(&report),
            };
        };
        if let Some((defect, fix)) = self.defect.zip(self.fix()) {
            return upgrade(self.newest_patch(fix))
                .text(", which has the fix for ")
                .name(&defect.trigger);
        }
        let patch = self.newest_patch(release);
        if patch > release {
            upgrade(patch).text(", the newest patch release; if it happens again, ").then(&report)
        } else if self.data.end_of_support(release).is_some() {
            upgrade(newest)
                .text(", as its release line gets no more fixes; if it happens again, ")
                .then(&report)
        } else {
            report.text(&format!(", as no patch release after {release} is known"))
        }
    }

    /// Says what a match rests on, and where the version comes from.
    pub(super) fn qualify(&self, claim: Claim) -> Claim {
        let version = match (self.release, self.source) {
            (None, _) => "the running version is unknown".to_owned(),
            (Some(release), source) => {
                format!("version {release} is taken from {}", origin(source))
            }
        };
        let data = format!("the release data of {}", self.data.date);
        match self.defect {
            None => claim.proven(format!("no defect in {data} matches; {version}")),
            Some(defect) if defect.ambiguous => claim.in_part(format!(
                "a defect in {data} matches, but other causes look the same; {version}"
            )),
            Some(_) if self.is_certain() => {
                claim.concluded(format!("a defect in {data} matches; {version}"))
            }
            Some(_) => claim.in_part(format!("a defect in {data} matches, but {version}")),
        }
    }

    pub(super) fn add_details(&self, episode: Episode) -> Episode {
        let Some(defect) = self.defect else { return episode };
        episode
            .detail("defect", format!("nats-server@{}", defect.commit))
            .detail("fixed_in", self.fixes(defect).join(", "))
            .detail("applies", if self.is_certain() { "yes" } else { "maybe" })
    }
}

const fn origin(source: Option<VersionSource>) -> &'static str {
    match source {
        None => "the banner",
        Some(VersionSource::ModulePath) => "the module paths in the stack",
        Some(VersionSource::Text) => "the text around the log",
        Some(VersionSource::OtherLogs) => "the banners of other processes",
    }
}
