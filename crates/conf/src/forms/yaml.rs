//! YAML and JSON as a tree with lines. It holds secrets, so it has no `Debug`, and errors of the parser are dropped.

use std::collections::BTreeMap;
use std::rc::Rc;

use serde_saphyr::granit_parser::{Event, Parser, ScalarStyle};
use smol_str::SmolStr;

use crate::Place;

/// Most levels, and most bytes that aliases add to a text. Both count what aliases expand to.
const MAX_DEPTH: usize = 64;
const MAX_ALIASED_BYTES: usize = 1 << 20;

#[derive(Clone, Default)]
pub(super) struct Yaml {
    pub(super) shape: Shape,
    /// That of its key, if it has one.
    pub(super) place: Place,
}

#[derive(Clone, Default)]
pub(super) enum Shape {
    #[default]
    Null,
    Scalar(Rc<str>, Style),
    List(Rc<[Yaml]>),
    Map(Rc<BTreeMap<SmolStr, Yaml>>),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Style {
    Plain,
    Quoted,
    /// Written with `|`, so that its lines are lines of the file.
    Literal,
}

impl Yaml {
    /// The value at a path such as `metadata.name`, unless it is null.
    pub(super) fn get(&self, path: &str) -> Option<&Self> {
        path.split('.').try_fold(self, Self::field)
    }

    pub(super) fn field(&self, key: &str) -> Option<&Self> {
        let Shape::Map(fields) = &self.shape else { return None };
        fields.get(key).filter(|it| !matches!(it.shape, Shape::Null))
    }

    pub(super) fn has(&self, path: &str) -> bool {
        self.get(path).is_some()
    }

    pub(super) fn scalar(&self) -> Option<&str> {
        if let Shape::Scalar(text, _) = &self.shape { Some(text) } else { None }
    }

    pub(super) fn text(&self, path: &str) -> Option<&str> {
        self.get(path)?.scalar()
    }

    /// Helm and Kubernetes read YAML 1.1, in which `yes` and `on` are true.
    pub(super) fn as_switch(&self) -> Option<bool> {
        match self.scalar()?.to_ascii_lowercase().as_str() {
            "true" | "yes" | "on" => Some(true),
            "false" | "no" | "off" => Some(false),
            _ => None,
        }
    }

    pub(super) fn switch(&self, path: &str) -> Option<bool> {
        self.get(path)?.as_switch()
    }

    pub(super) fn items(&self) -> &[Self] {
        if let Shape::List(items) = &self.shape { items } else { &[] }
    }

    pub(super) fn list(&self, path: &str) -> &[Self] {
        self.get(path).map_or(&[], Self::items)
    }

    pub(super) fn fields(&self) -> impl Iterator<Item = (&SmolStr, &Self)> {
        let fields = if let Shape::Map(fields) = &self.shape { Some(&**fields) } else { None };
        fields.into_iter().flatten()
    }

    pub(super) fn map(&self, path: &str) -> impl Iterator<Item = (&SmolStr, &Self)> + use<'_> {
        self.get(path).into_iter().flat_map(Self::fields)
    }

    /// A scalar at the same place.
    pub(super) fn with_text(&self, text: &str, style: Style) -> Self {
        Self { shape: Shape::Scalar(text.into(), style), place: self.place.clone() }
    }

    /// An empty map at the same place.
    pub(super) fn emptied(&self) -> Self {
        Self { shape: Shape::Map(Rc::default()), place: self.place.clone() }
    }

    pub(super) fn set(&mut self, key: &str, value: Self) {
        if let Shape::Map(fields) = &mut self.shape {
            Rc::make_mut(fields).insert(key.into(), value);
        }
    }

    /// Merges maps at every depth. Other values replace those that are there.
    pub(super) fn merge(&mut self, other: &Self) {
        match (&mut self.shape, &other.shape) {
            (Shape::Map(own), Shape::Map(fields)) => {
                for (key, value) in fields.iter() {
                    Rc::make_mut(own).entry(key.clone()).or_default().merge(value);
                }
            }
            _ => self.clone_from(other),
        }
    }
}

/// A value with the size and depth that it has when its aliases are expanded.
#[derive(Clone, Default)]
struct Measured {
    value: Yaml,
    bytes: usize,
    depth: usize,
}

/// A list or a map whose end has not come yet.
#[derive(Default)]
struct Open {
    items: Vec<Yaml>,
    place: Place,
    anchor: usize,
    bytes: usize,
    depth: usize,
}

/// The documents of a text. There are none if it is damaged or exceeds a limit.
pub(super) fn parse(text: &str, start: &Place) -> Option<Vec<Yaml>> {
    let mut open = vec![Open::default()];
    let (mut anchors, mut aliased) = (BTreeMap::<usize, Measured>::new(), 0);
    for event in Parser::new_from_str(text) {
        let (event, span) = event.ok()?;
        let line = start.line + u32::try_from(span.start.line().saturating_sub(1)).ok()?;
        let place = Place { file: start.file.clone(), line };
        let (anchor, done) = match event {
            Event::SequenceStart { anchor_id, .. } | Event::MappingStart { anchor_id, .. } => {
                if open.len() > MAX_DEPTH {
                    return None;
                }
                open.push(Open { place, anchor: anchor_id, ..Open::default() });
                continue;
            }
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => {
                let Open { items, place, anchor, bytes, depth } = open.pop()?;
                let is_map = matches!(event, Event::MappingEnd { .. });
                let shape = if is_map { map_of(&items) } else { Shape::List(items.into()) };
                (anchor, Measured { value: Yaml { shape, place }, bytes, depth: depth + 1 })
            }
            Event::Scalar { value, style, anchor_id, .. } => {
                let shape = scalar_of(&value, style);
                (anchor_id, Measured { value: Yaml { shape, place }, bytes: value.len(), depth: 0 })
            }
            Event::Alias { anchor_id, .. } => {
                let known = anchors.get(&anchor_id)?.clone();
                aliased += known.bytes;
                (0, known)
            }
            _ => continue,
        };
        if aliased > MAX_ALIASED_BYTES || done.depth > MAX_DEPTH {
            return None;
        }
        if anchor != 0 {
            anchors.insert(anchor, done.clone());
        }
        let parent = open.last_mut()?;
        parent.bytes += done.bytes + 1;
        parent.depth = parent.depth.max(done.depth);
        parent.items.push(done.value);
    }
    Some(open.pop()?.items)
}

/// The line behind which a text that [`parse`] refuses stops being YAML; `None` if it only exceeds a limit.
pub(super) fn damaged_line(text: &str) -> Option<usize> {
    let mut line = 1;
    for event in Parser::new_from_str(text) {
        let Ok((_, span)) = event else { return Some(line) };
        line = span.start.line();
    }
    None
}

fn scalar_of(text: &str, style: ScalarStyle) -> Shape {
    let style = match style {
        ScalarStyle::Plain { .. } if matches!(text, "" | "~" | "null") => return Shape::Null,
        ScalarStyle::Plain { .. } => Style::Plain,
        ScalarStyle::Literal { .. } => Style::Literal,
        _ => Style::Quoted,
    };
    Shape::Scalar(text.into(), style)
}

fn map_of(items: &[Yaml]) -> Shape {
    let mut fields = BTreeMap::new();
    for [key, value] in items.as_chunks().0 {
        match key.scalar() {
            Some("<<") => {
                for (name, inherited) in value.items().iter().chain([value]).flat_map(Yaml::fields)
                {
                    fields.entry(name.clone()).or_insert_with(|| inherited.clone());
                }
            }
            Some(name) => {
                // An alias keeps the earlier line of its anchor.
                let place = Ord::min(&key.place, &value.place).clone();
                fields.insert(name.into(), Yaml { shape: value.shape.clone(), place });
            }
            // Without quotes, `{{ name }}` of a template is a map whose key is a map.
            None => return Shape::Scalar("{{ }}".into(), Style::Quoted),
        }
    }
    Shape::Map(fields.into())
}
