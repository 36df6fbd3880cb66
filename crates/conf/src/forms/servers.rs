//! Joins launches with their files and includes, and reads the settings of each server.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::files::{File, Files, to_outer_line};
use super::launch::Launch;
use super::yaml::Yaml;
use super::{Encoding, MAX_SERVERS, MAX_TOTAL_BYTES, Role, chart, labels, paths};
use crate::settings::{self, Secrets};
use crate::syntax::{self, Surroundings, Text};
use crate::{Flaw, FlawKind, Form, Hole, HoleKind, Place, ServerConfig, Setting};

/// The files and variables that one server sees.
struct Scope<'a> {
    files: &'a Files<'a>,
    launch: &'a Launch,
    included: RefCell<BTreeSet<String>>,
}

impl<'a> Scope<'a> {
    fn new(files: &'a Files<'a>, launch: &'a Launch) -> Self {
        Self { files, launch, included: RefCell::default() }
    }

    fn resolve(&self, from: &str, path: &str) -> Option<&'a File> {
        let mounted =
            self.launch.inside(from).and_then(|it| self.launch.outside(&paths::beside(&it, path)));
        self.files.find(&mounted.unwrap_or_else(|| paths::beside(from, path)), from)
    }

    /// A file and all that it includes, also after a syntax error.
    fn reachable(&self, main: &'a File) -> Vec<&'a File> {
        let mut waiting: Vec<&File> =
            self.included.borrow().iter().filter_map(|it| self.files.get(it)).collect();
        waiting.push(main);
        let mut found = BTreeMap::new();
        while let Some(file) = waiting.pop() {
            if found.insert(&file.text.name, file).is_none() {
                waiting.extend(
                    file.includes.iter().filter_map(|it| self.resolve(&file.text.name, it)),
                );
            }
        }
        found.into_values().collect()
    }
}

impl Surroundings for Scope<'_> {
    fn include(&self, from: &Text, path: &str) -> Option<Text> {
        let text = self.resolve(&from.name, path)?.text.clone();
        self.included.borrow_mut().insert(text.name.clone());
        Some(text)
    }

    fn variable(&self, name: &str) -> Option<String> {
        self.launch.environment.get(name).cloned()
    }
}

pub(super) struct Servers<'a> {
    files: &'a Files<'a>,
    found: Vec<ServerConfig>,
    secrets: Secrets,
    used: BTreeSet<String>,
    volumes: BTreeMap<String, u32>,
    parsed_bytes: usize,
}

impl<'a> Servers<'a> {
    pub(super) fn new(files: &'a Files<'a>) -> Self {
        Self {
            files,
            found: Vec::new(),
            secrets: Secrets::default(),
            used: BTreeSet::new(),
            volumes: BTreeMap::new(),
            parsed_bytes: 0,
        }
    }

    fn has_room(&self, place: &Place) -> bool {
        let has_room = self.found.len() < MAX_SERVERS && self.parsed_bytes < MAX_TOTAL_BYTES;
        if !has_room {
            self.files.note(&place.file, Role::BeyondLimit);
        }
        has_room
    }

    pub(super) fn add_launches(&mut self, launches: &[Launch]) {
        let files = self.files;
        let launches = || launches.iter().filter(|it| settings::starts_server(&it.arguments));
        let file_of = |launch: &Launch| {
            files.find(&launch.config_path()?, &paths::normal(&launch.place.file))
        };
        let mut wanted = BTreeMap::<_, BTreeSet<_>>::new();
        for launch in launches() {
            let key = (&launch.place.file, file_of(launch).map(|it| &it.text.name));
            wanted.entry(key).or_default().insert(launch.config_path());
        }
        let mut seen = BTreeSet::new();
        for launch in launches() {
            // A file that was found by its name alone cannot stand for several paths.
            let file = file_of(launch).filter(|file| {
                let paths = wanted.get(&(&launch.place.file, Some(&file.text.name)));
                launch.config_path().as_ref() == Some(&file.text.name)
                    || paths.is_some_and(|it| it.len() == 1)
            });
            if (launch.is_mention && file.is_none()) || !self.has_room(&launch.place) {
                continue;
            }
            let mut server = self.read(launch, file, true);
            if file.is_none() {
                if server.settings.children.is_empty() && server.flaws.is_empty() {
                    continue;
                }
                let named = settings::config_path(&launch.arguments);
                server.holes.extend(named.map(|it| Hole { kind: HoleKind::File, place: it.place }));
                server.digest = None;
            }
            // A ticket shows the same command in a unit, in the output of `ps` and in each attempt.
            let identity = ["server_name", "host", "port"]
                .map(|key| server.settings.get(key).map(|it| it.value.clone()));
            let is_new = seen.insert((file.map(|it| &it.text.name), identity.clone(), None));
            let is_new_container =
                seen.insert((file.map(|it| &it.text.name), identity, Some(&launch.label)));
            if launch.form != Form::CommandLine
                || is_new
                || (is_new_container && !launch.label.is_empty())
            {
                server.has_command_line = is_complete(launch);
                self.push(server, launch);
            }
        }
    }

    pub(super) fn add_values(&mut self, values: &Yaml) {
        if self.has_room(&values.place) {
            let launch = chart::launch(values);
            let parsed = chart::render(values, &Scope::new(self.files, &launch));
            let server = settings::read(&parsed, &launch.arguments, &mut self.secrets);
            self.push(
                ServerConfig {
                    digest: None,
                    has_command_line: launch.container.is_some(),
                    ..server
                },
                &launch,
            );
        }
    }

    pub(super) fn add_remaining_files(&mut self) {
        let (files, none) = (self.files, Launch::default());
        let (scope, mut included) = (Scope::new(files, &none), BTreeSet::new());
        for file in files.candidates().take(MAX_SERVERS) {
            included.extend(
                scope
                    .reachable(file)
                    .into_iter()
                    .map(|it| &it.text.name)
                    .filter(|it| **it != file.text.name),
            );
        }
        // Included files come last, and are still unused then only if they form a cycle.
        let mut candidates: Vec<&File> = files.candidates().collect();
        candidates.sort_by_key(|it| (included.contains(&it.text.name), !it.has_identity));
        let launched = self.found.len();
        for file in candidates {
            if !self.used.contains(&file.text.name) && self.has_room(&file.place) {
                let launch =
                    Launch { place: file.place.clone(), form: file.form, ..Launch::default() };
                let server = self.read(&launch, Some(file), false);
                // The file that a ConfigMap was made from is no further server, and it lacks the flags of the workload.
                let is_source = |it: &ServerConfig| {
                    it.form == Form::Kubernetes && it.digest.is_some() && it.digest == server.digest
                };
                if !self.found[..launched].iter().any(is_source) {
                    self.push(server, &launch);
                }
            }
        }
    }

    fn read(&mut self, launch: &Launch, main: Option<&File>, is_launched: bool) -> ServerConfig {
        let scope = Scope::new(self.files, launch);
        let parsed = main.map(|file| syntax::parse(&file.text, &scope)).unwrap_or_default();
        self.parsed_bytes = self.parsed_bytes.saturating_add(parsed.size);
        let mut server = settings::read(&parsed, &launch.arguments, &mut self.secrets);
        let Some(main) = main else { return server };
        let all = scope.reachable(main);
        let has_identity = main.has_identity
            || super::outline::IDENTITY.iter().any(|key| server.settings.get(key).is_some());
        let is_known_whole = is_launched && main.form != Form::Pasted;
        server.is_fragment = !(has_identity || is_known_whole) || all.iter().any(|it| it.is_elided);
        server.label = main.label.as_str().into();
        for file in all {
            let is_included = file.form == Form::File && file.text.name != main.text.name;
            self.files
                .note(&file.place.file, if is_included { Role::Included } else { role(file.form) });
            self.used.insert(file.text.name.clone());
            account_for(file, &mut server);
        }
        if server.is_fragment {
            // The rest of the file may use such a key as a variable, or have a block around it.
            server.flaws.retain(|it| {
                !(it.key.is_empty() && it.kind == FlawKind::UnknownKey { nearest: None })
            });
            server.digest = None;
        }
        server
    }

    fn push(&mut self, mut server: ServerConfig, launch: &Launch) {
        self.files.note(&launch.place.file, role(launch.form));
        if !launch.label.is_empty() {
            server.label = launch.label.clone();
        }
        server.place = launch.place.clone();
        server.form = launch.form;
        server.container.clone_from(&launch.container);
        for mount in server.container.iter_mut().flat_map(|it| &mut it.mounts) {
            let next = u32::try_from(self.volumes.len()).unwrap_or(u32::MAX);
            mount.shared_volume = launch
                .volumes
                .get(&mount.path)
                .map(|it| *self.volumes.entry(it.clone()).or_insert(next));
        }
        to_outer_lines(&mut server.settings);
        for hole in &mut server.holes {
            to_outer_line(&mut hole.place);
        }
        for flaw in &mut server.flaws {
            to_outer_line(&mut flaw.place);
            if let FlawKind::Replaced { earlier: other, .. } | FlawKind::Aliases { other } =
                &mut flaw.kind
            {
                to_outer_line(other);
            }
        }
        self.found.push(server);
    }

    /// `excerpts` are the YAML documents of which a part is left out.
    pub(super) fn finish(self, excerpts: &[Range<Place>]) -> Vec<ServerConfig> {
        let mut servers = self.found;
        // A ticket that quotes an attached file does not describe a second server of that name.
        let attached: BTreeSet<_> = servers
            .iter()
            .filter(|it| it.form != Form::Pasted)
            .filter_map(labels::server_name)
            .cloned()
            .collect();
        servers.retain(|it| {
            it.form != Form::Pasted
                || labels::server_name(it).is_none_or(|name| !attached.contains(name))
        });
        for server in &mut servers {
            if excerpts.iter().any(|it| it.contains(&server.place)) {
                server.is_fragment = true;
                server.has_command_line = false;
                server.digest = None;
            }
        }
        servers.sort_by(|a, b| a.place.cmp(&b.place));
        labels::assign(&mut servers);
        servers
    }
}

/// An unknown word that follows no flag, such as `$OPTIONS`, may be any number of flags.
fn is_complete(launch: &Launch) -> bool {
    let mut takes_value = false;
    launch.arguments.iter().all(|argument| {
        let is_known = argument.text.is_some() || takes_value;
        takes_value = argument.text.as_deref().is_some_and(|it| {
            it.starts_with('-')
                && !it.contains('=')
                && !matches!(it.trim_start_matches('-'), "js" | "jetstream" | "D" | "V" | "DV")
        });
        is_known
    })
}

const fn role(form: Form) -> Role {
    match form {
        Form::File => Role::File,
        Form::Pasted => Role::Pasted,
        Form::CommandLine => Role::CommandLine,
        Form::Compose => Role::Compose,
        Form::Kubernetes => Role::Kubernetes,
        Form::HelmValues => Role::HelmValues,
    }
}

/// Adds the flaw of a file's encoding, and drops those that pasting or a template may have caused.
fn account_for(file: &File, server: &mut ServerConfig) {
    let kind = match file.encoding {
        Encoding::Plain => None,
        Encoding::ByteOrderMark => Some(FlawKind::ByteOrderMark),
        Encoding::Utf16 => Some(FlawKind::Utf16),
    };
    if !file.is_altered() {
        server.flaws.extend(kind.map(|kind| Flaw {
            kind,
            key: "".into(),
            place: file.place.clone(),
        }));
        return;
    }
    // Compose fills in the variables of a text that it embeds.
    if let Some(line) = file.braced
        && file.form != Form::Compose
    {
        server.flaws.push(Flaw {
            kind: FlawKind::BracedVariable,
            key: "".into(),
            place: Place { file: file.text.file.clone(), line },
        });
    }
    for hole in server.holes.iter_mut().filter(|it| it.kind == HoleKind::Variable) {
        if hole.place.file == file.text.file
            && file.placeholders.binary_search(&hole.place.line).is_ok()
        {
            hole.kind = HoleKind::Placeholder;
        }
    }
    let is_own = |flaw: &Flaw| flaw.place.file == file.text.file;
    let is_broken =
        server.flaws.iter().any(|it| is_own(it) && matches!(it.kind, FlawKind::Syntax { .. }));
    let is_cut = is_broken || file.is_elided;
    let before = server.flaws.len();
    server.flaws.retain(|flaw| {
        !is_own(flaw)
            || match &flaw.kind {
                FlawKind::Syntax { .. } | FlawKind::UnknownKey { nearest: None } => false,
                FlawKind::UnknownKey { .. } | FlawKind::Replaced { .. } => !is_cut,
                FlawKind::WrongType { .. } => !is_broken,
                _ => true,
            }
    });
    server.is_fragment |= server.flaws.len() < before;
}

fn to_outer_lines(setting: &mut Setting) {
    to_outer_line(&mut setting.place);
    setting.children.iter_mut().for_each(to_outer_lines);
}
