//! Finds the file and the line of a value, by the path that evidence gives for it.

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use foldhash::fast::RandomState;
use nats_hindsight_bundle::pasted::{Document, Node, Value};

use super::compose::{Content, Reply};
use super::fields::content;
use super::merge::set_file;
use super::piece::Piece;
use crate::intake::input::InputSource;

/// What an epoch of saved documents remembers of them.
#[derive(Debug)]
pub(in crate::intake) struct Saved {
    pub(in crate::intake) is_time_unknown: bool,
    /// What made them, such as `nats server list`.
    pub(in crate::intake) sources: BTreeSet<&'static str>,
    /// By their numbers: the file of each document, the document if a reply is just that, and the id of its service.
    documents: Vec<(Arc<InputSource>, Option<Document>, String)>,
    replies: Vec<Reply>,
}

impl Saved {
    pub(super) fn new(round: &[&Piece], replies: Vec<Reply>, is_time_unknown: bool) -> Self {
        let document = |piece: &&Piece| {
            let whole = piece.is_whole_reply().then(|| piece.document.clone());
            let instance =
                if piece.is_of_service() { piece.facts.page.clone() } else { String::new() };
            (Arc::clone(&piece.input), whole, instance)
        };
        let sources = round.iter().map(|piece| piece.source()).collect();
        Self { is_time_unknown, sources, documents: round.iter().map(document).collect(), replies }
    }

    pub(in crate::intake) fn locator(&self) -> Locator<'_> {
        let mut by_source: HashMap<(&str, &str), Vec<usize>, RandomState> = HashMap::default();
        for (at, reply) in self.replies.iter().enumerate() {
            let number = match &reply.content {
                Content::Whole(number) => *number,
                Content::Tree(tree) => tree.file,
            };
            let instance = self.documents.get(number as usize).map(|(_, _, id)| id.as_str());
            let names = [Some(reply.sender.name.as_str()), reply.sender.id.as_deref(), instance];
            for name in names.into_iter().flatten().filter(|name| !name.is_empty()) {
                by_source.entry((reply.endpoint.as_str(), name)).or_default().push(at);
            }
        }
        let trees = self.replies.iter().map(|_| OnceCell::new()).collect();
        Locator { saved: self, by_source, trees, lists: RefCell::default() }
    }
}

/// The items of a list by the value of a field.
type Index = HashMap<String, usize, RandomState>;

/// Finds values in the documents of one epoch. It parses a reply when the first value is looked for in it.
pub struct Locator<'a> {
    saved: &'a Saved,
    /// Positions of replies, by endpoint and by the name or id of their sender.
    by_source: HashMap<(&'a str, &'a str), Vec<usize>, RandomState>,
    trees: Vec<OnceCell<Option<Node>>>,
    /// By the address of a list and the name of the field.
    lists: RefCell<HashMap<(usize, String), Index, RandomState>>,
}

/// One step of a path.
pub(in crate::intake) enum Step<'p> {
    Field(String),
    /// The item of a list that has a value in a field.
    Item(&'p str, String),
}

impl Locator<'_> {
    /// `file:line` of the value at a path in the reply of a server or instance. For a value that is missing, it is
    /// that of the object which lacks it.
    pub fn find(&self, endpoint: &str, source: &str, path: &str) -> Option<String> {
        let path =
            ["data.", "statsz."].iter().find_map(|root| path.strip_prefix(root)).unwrap_or(path);
        let steps = steps(path);
        let replies = self.by_source.get(&(endpoint, source))?;
        let found = replies.iter().rev().filter_map(|at| self.follow(*at, &steps));
        let (_, file, line) = found.max_by_key(|(depth, ..)| *depth)?;
        Some(self.saved.documents.get(file as usize)?.0.line(line))
    }

    /// How many steps lead somewhere in a reply, and the document and line that the last of them leads to.
    fn follow(&self, reply: usize, steps: &[Step<'_>]) -> Option<(usize, u32, u32)> {
        let mut node = match &self.saved.replies.get(reply)?.content {
            Content::Tree(tree) => tree,
            Content::Whole(number) => {
                let document = self.saved.documents.get(*number as usize)?.1.as_ref()?;
                let parse = || {
                    let mut tree = document.tree()?.into_owned();
                    set_file(&mut tree, *number);
                    Some(tree)
                };
                let Some(tree) = self.trees.get(reply)?.get_or_init(parse) else {
                    return Some((0, *number, document.line));
                };
                if matches!(steps.first(), Some(Step::Field(name)) if name == "server")
                    && tree.get("server").is_some()
                {
                    tree
                } else {
                    content(tree)
                }
            }
        };
        let mut depth = 0;
        while let Some(next) = steps.get(depth).and_then(|step| self.step(node, step)) {
            (node, depth) = (next, depth + 1);
        }
        // The envelope of a reply from a monitoring port is made from the reply's own fields.
        if depth == 0 && matches!(steps, [_, Step::Field(name)] if name == "ver") {
            node = node.get("version").unwrap_or(node);
        }
        Some((depth, node.file, node.line))
    }

    fn step<'n>(&self, node: &'n Node, step: &Step<'_>) -> Option<&'n Node> {
        match step {
            Step::Field(name) => {
                node.fields().iter().find(|(field, _)| field == name).map(|(_, it)| it)
            }
            Step::Item(field, value) => {
                let key = |item: &Node| match &item.get(field)?.value {
                    Value::Text(text) => Some(text.clone()),
                    Value::Number(number) => Some(number.to_string()),
                    _ => None,
                };
                let index = || {
                    node.items()
                        .iter()
                        .enumerate()
                        .rev()
                        .filter_map(|(at, it)| Some((key(it)?, at)))
                        .collect()
                };
                let list = (std::ptr::from_ref(node).addr(), (*field).to_owned());
                node.items()
                    .get(*self.lists.borrow_mut().entry(list).or_insert_with(index).get(value)?)
            }
        }
    }
}

/// The steps of a path such as `account_details[id=APP].stream_detail[name="a b"].state.messages`.
pub(in crate::intake) fn steps(mut path: &str) -> Vec<Step<'_>> {
    let mut steps = Vec::new();
    while !path.is_empty() {
        if let Some((field, rest)) = path.strip_prefix('[').and_then(|rest| rest.split_once('=')) {
            let (value, rest) = word(rest, &[']']);
            steps.push(Step::Item(field, value));
            path = rest.strip_prefix(']').unwrap_or("");
        } else {
            let (name, rest) = word(path, &['.', '[']);
            steps.push(Step::Field(name));
            path = if rest.len() == path.len() { "" } else { rest };
        }
        path = path.strip_prefix('.').unwrap_or(path);
    }
    steps
}

/// A name at the start of a text, which is quoted as in JSON or goes up to one of `ends`, and the rest.
fn word<'p>(text: &'p str, ends: &[char]) -> (String, &'p str) {
    let mut quoted = serde_json::Deserializer::from_str(text).into_iter::<String>();
    if let Some(Ok(name)) = text.starts_with('"').then(|| quoted.next()).flatten() {
        return (name, text.get(quoted.byte_offset()..).unwrap_or(""));
    }
    let (name, rest) = text.split_at(text.find(ends).unwrap_or(text.len()));
    (name.to_owned(), rest)
}
