//! The files that a server may read: those of the input, and those inside tickets and YAML.

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use super::outline::Outline;
use super::repair::repair;
use super::sections::{self, Pasted};
use super::yaml::{Shape, Style, Yaml};
use super::{Content, Encoding, Input, MAX_TEXT_BYTES, Role, paths};
use crate::syntax::Text;
use crate::{Form, Place};

/// A string with `\n` in it has many lines on one line of its file. While it is parsed, the name of that file is
/// followed by this mark and the line.
const ONE_LINE: char = '\0';

pub(super) struct File {
    pub(super) text: Text,
    pub(super) place: Place,
    pub(super) form: Form,
    pub(super) encoding: Encoding,
    /// What to call a server without a name.
    pub(super) label: String,
    pub(super) includes: Vec<String>,
    pub(super) has_identity: bool,
    pub(super) is_elided: bool,
    pub(super) placeholders: Vec<u32>,
    /// The first line with a variable in braces.
    pub(super) braced: Option<u32>,
}

impl File {
    fn new(path: String, place: Place, content: &str, form: Form) -> Self {
        let (outline, repaired) = (Outline::of(content), repair(&path, content));
        Self {
            label: paths::file_name(&path).to_owned(),
            text: Text {
                name: path,
                file: place.file.clone(),
                first_line: place.line,
                content: repaired.text.into(),
            },
            form,
            encoding: Encoding::Plain,
            includes: outline.includes.iter().map(|it| (*it).to_owned()).collect(),
            has_identity: outline.has_identity(),
            braced: repaired.braced.first().map(|line| place.line + line),
            is_elided: repaired.is_elided,
            placeholders: repaired.placeholders.iter().map(|line| place.line + line).collect(),
            place,
        }
    }

    pub(super) fn whole(name: &str, content: &Content) -> Self {
        let file =
            Self::new(paths::normal(name), sections::place(name, 0), &content.text, Form::File);
        // Such a file is a copy that a shell or an editor saved for the ticket.
        let is_copy = paths::has_extension(name, &["txt", "md", "log", "out"]);
        Self { encoding: if is_copy { Encoding::Plain } else { content.encoding }, ..file }
    }

    /// A file that is a string in YAML or JSON.
    pub(super) fn embedded(path: String, value: &Yaml, content: &str, form: Form) -> Self {
        let is_literal = matches!(value.shape, Shape::Scalar(_, Style::Literal));
        let place = Place { line: value.place.line + u32::from(is_literal), ..value.place.clone() };
        let mut file = Self::new(path, place, content, form);
        if !is_literal {
            file.text.file = format!("{}{ONE_LINE}{}", file.place.file, file.place.line).into();
        }
        file
    }

    /// Whether the server may have seen another text.
    pub(super) fn is_altered(&self) -> bool {
        self.form == Form::Pasted || self.is_elided || !self.placeholders.is_empty()
    }
}

/// Turns a place in a string into the place of that string.
pub(super) fn to_outer_line(place: &mut Place) {
    if let Some((file, line)) = place.file.rsplit_once(ONE_LINE)
        && let Ok(line) = line.parse()
    {
        *place = Place { file: file.into(), line };
    }
}

struct Slot<'a> {
    input: &'a str,
    file: OnceCell<Option<File>>,
}

pub(super) struct Files<'a> {
    by_path: BTreeMap<String, Slot<'a>>,
    paths_by_name: BTreeMap<String, BTreeSet<String>>,
    /// Each of these is a server unless something else uses it.
    candidates: BTreeSet<String>,
    load: &'a dyn Fn(&str) -> Option<Content>,
    roles: RefCell<BTreeMap<String, Role>>,
}

impl<'a> Files<'a> {
    pub(super) fn new(inputs: &[Input<'a>], load: &'a dyn Fn(&str) -> Option<Content>) -> Self {
        let mut files = Self {
            by_path: BTreeMap::new(),
            paths_by_name: BTreeMap::new(),
            candidates: BTreeSet::new(),
            load,
            roles: RefCell::default(),
        };
        for input in inputs.iter().map(|it| it.name).collect::<BTreeSet<_>>() {
            files.insert(paths::normal(input), Slot { input, file: OnceCell::new() });
        }
        files
    }

    fn insert(&mut self, path: String, slot: Slot<'a>) {
        self.paths_by_name
            .entry(paths::file_name(&path).to_owned())
            .or_default()
            .insert(path.clone());
        self.by_path.insert(path, slot);
    }

    pub(super) fn add(&mut self, file: File) {
        self.insert(file.text.name.clone(), Slot { input: "", file: Some(file).into() });
    }

    pub(super) fn add_candidate(&mut self, file: File) {
        self.candidates.insert(file.text.name.clone());
        self.add(file);
    }

    /// A pasted file lies beside its ticket, under the name that the ticket gives it if that is free.
    pub(super) fn pasted(&self, ticket: &str, part: &Pasted) -> File {
        let place = sections::place(ticket, part.lines.start);
        let named = part.name.as_ref().map(|name| paths::beside(ticket, name));
        let path = named.filter(|path| !self.by_path.contains_key(path));
        let unnamed = paths::normal(&place.to_string());
        // The name comes from the text, which is never quoted.
        let label = paths::file_name(&unnamed).to_owned();
        File { label, ..File::new(path.unwrap_or(unnamed), place, &part.text, Form::Pasted) }
    }

    pub(super) fn get(&self, path: &str) -> Option<&File> {
        let slot = self.by_path.get(path)?;
        let load = || {
            let content = (self.load)(slot.input).filter(|it| it.text.len() <= MAX_TEXT_BYTES)?;
            Some(File::whole(slot.input, &content))
        };
        slot.file.get_or_init(load).as_ref()
    }

    /// The file at a path, or else the only one of its name in, above or below the folder of the file that refers to it.
    /// A folder beside that one is likely to belong to another server.
    pub(super) fn find(&self, path: &str, from: &str) -> Option<&File> {
        if self.by_path.contains_key(path) {
            return self.get(path);
        }
        let (name, home) = (paths::file_name(path), paths::folder(from));
        let flattened = paths::beside(from, name);
        if flattened != from && self.by_path.contains_key(&flattened) {
            return self.get(&flattened);
        }
        let only = self.paths_by_name.get(name).filter(|all| all.len() == 1)?.first()?;
        let is_near =
            paths::below(only, home).or(paths::below(home, paths::folder(only))).is_some();
        if is_near && only != from { self.get(only) } else { None }
    }

    pub(super) fn candidates(&self) -> impl Iterator<Item = &File> {
        self.candidates.iter().filter_map(|path| self.get(path))
    }

    pub(super) fn note(&self, input: &str, role: Role) {
        self.roles
            .borrow_mut()
            .entry(input.to_owned())
            .and_modify(|it| *it = role.max(*it))
            .or_insert(role);
    }

    pub(super) fn into_roles(self) -> BTreeMap<String, Role> {
        self.roles.into_inner()
    }
}
