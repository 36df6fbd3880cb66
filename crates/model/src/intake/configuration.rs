//! Reads the configuration of servers once all inputs are open, because its files refer to each other.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_bundle::encoding;

use super::attached::Attached;
use super::digest::ListedInput;
use super::input::{FileState, InputSource, Outcome};
use super::open::Opened;
use super::problem::Problem;
use crate::conf::{self, Content, Encoding, Role};

pub(super) const KIND: &str = "configuration";

const ASK: &str = "ask for the output of `kubectl get configmaps,statefulsets --namespace NAMESPACE --output yaml`";

/// A text that may be configuration, or that a configuration may include. It is read again when it is needed.
#[derive(Debug)]
pub(super) struct TextFile {
    pub(super) source: InputSource,
    pub(super) is_candidate: bool,
    /// Whether it was reported for holding credentials, which stays true if it is configuration.
    pub(super) has_credentials: bool,
}

impl TextFile {
    pub(super) fn of(source: &InputSource, is_candidate: bool) -> Option<Self> {
        (source.size <= conf::MAX_TEXT_BYTES as u64).then(|| Self {
            source: source.clone(),
            is_candidate,
            has_credentials: false,
        })
    }

    fn load(&self) -> Option<Content> {
        let bytes = self.source.read_up_to(self.source.size).ok()?;
        let encoding = match bytes.as_slice() {
            [0xef, 0xbb, 0xbf, ..] => Encoding::ByteOrderMark,
            [0xff, 0xfe, ..] | [0xfe, 0xff, ..] | [0, ..] | [_, 0, ..] => Encoding::Utf16,
            _ => Encoding::Plain,
        };
        Some(Content { text: encoding::decode(&bytes).text.into_owned(), encoding })
    }
}

/// Adds the servers that the texts describe, and says of each input what it was used as.
pub(super) fn read(opened: &mut Opened) {
    let texts = std::mem::take(&mut opened.texts);
    let inputs: Vec<_> = texts
        .iter()
        .map(|(name, text)| conf::Input { name, is_candidate: text.is_candidate })
        .collect();
    let conf::Reading { servers, roles } = conf::read(&inputs, &|name| texts.get(name)?.load());
    opened.configurations.extend(servers);
    add_stored(opened);
    let mut replaced = BTreeSet::new();
    // A compressed file has the same name as its content, which comes later.
    let listed =
        opened.inputs.iter_mut().filter_map(|it| Some((roles.get_key_value(&it.path)?, it)));
    for ((name, role), input) in listed.collect::<BTreeMap<_, _>>() {
        if describe(input, *role, texts.get(name).is_some_and(|it| it.has_credentials)) {
            replaced.insert(name.as_str());
        }
    }
    opened.problems.retain(|problem| {
        let place = problem.where_.as_deref().unwrap_or_default();
        let file = place
            .rsplit_once(", offset ")
            .or(place.rsplit_once(':'))
            .map_or(place, |(file, _)| file);
        !replaced.contains(place) && !replaced.contains(file)
    });
    for (name, role) in &roles {
        let kind = match role {
            Role::BeyondLimit => "limit",
            Role::UnreadableYaml(_) => "input_foreign",
            Role::OtherChart
                if texts.get(name).is_some_and(|it| it.source.explicit)
                    && replaced.contains(name.as_str()) =>
            {
                "input_foreign"
            }
            _ => continue,
        };
        let text = format!("not read: {}", outcome_of(*role));
        opened.problems.push(Problem { epoch: None, kind, text, where_: Some(name.clone()) });
    }
}

fn add_stored(opened: &mut Opened) {
    let is_mixed = opened.stored_settings.len() > 1 || !opened.configurations.is_empty();
    for mut server in std::mem::take(&mut opened.stored_settings).into_iter().flatten() {
        if is_mixed {
            server.forget_equalities();
        }
        // A cut may lie beside its original.
        let is_same =
            |it: &conf::ServerConfig| it.label == server.label && it.place == server.place;
        if !is_mixed || !opened.configurations.iter().any(is_same) {
            opened.configurations.push(server);
        }
    }
}

/// Says whether the input holds nothing else, so that what other readers said of it no longer applies.
fn describe(input: &mut ListedInput, role: Role, has_credentials: bool) -> bool {
    let outcome = outcome_of(role);
    let is_all = matches!(role, Role::File | Role::Included)
        || input.outcome.state == FileState::Ignored
        || (role == Role::Kubernetes && input.kind == "foreign");
    if outcome.state == FileState::Read && (is_all || input.kind == "foreign") {
        input.kind = KIND;
    }
    if is_all {
        let earlier = std::mem::replace(&mut input.outcome, outcome);
        if has_credentials {
            input.outcome.what.extend(["; not read: ", &earlier.what]);
            input.outcome.advice = earlier.advice;
        }
        input.attached = Attached::default();
    } else {
        input.outcome.what.extend(["; ", &outcome.what]);
        input.outcome.advice = input.outcome.advice.take().or(outcome.advice);
        if outcome.state != FileState::Ignored && outcome.state != input.outcome.state {
            input.outcome.state = FileState::PartlyRead;
        }
    }
    is_all
}

fn outcome_of(role: Role) -> Outcome {
    match role {
        Role::File => Outcome::read("a configuration of nats-server"),
        Role::Included => Outcome::read("a file that a configuration of nats-server includes"),
        Role::Pasted => Outcome::read("text with a configuration of nats-server"),
        Role::CommandLine => Outcome::read("a command line of nats-server"),
        Role::Compose => Outcome::read("a compose file that runs nats-server"),
        Role::Kubernetes => Outcome::read("a configuration of nats-server in Kubernetes objects"),
        Role::HelmValues => Outcome::read("values of the NATS Helm chart"),
        Role::OtherChart => Outcome::new(
            FileState::Ignored,
            "Helm values for a NATS chart other than the official one in version 1.0 or later",
            ASK,
        ),
        Role::UnreadableYaml(Some(line)) => Outcome::new(
            FileState::NotRead,
            format!("YAML with a syntax error near line {line}"),
            "ask for the file as it is deployed",
        ),
        Role::UnreadableYaml(None) => Outcome::new(
            FileState::NotRead,
            "YAML that is nested too deeply or has too many aliases",
            "",
        ),
        Role::BeyondLimit => {
            let what = format!(
                "configuration beyond the limit of {} servers or {} MiB",
                conf::MAX_SERVERS,
                conf::MAX_TOTAL_BYTES >> 20
            );
            Outcome::new(FileState::PartlyRead, what, "pass the files of one system at a time")
        }
    }
}
