//! A configuration as it is written, with includes and variables resolved. It holds secrets, so it has no `Debug`.

use std::rc::Rc;

use crate::Place;

#[derive(Clone)]
pub(crate) struct Node {
    pub(crate) data: Data,
    pub(crate) place: Place,
}

#[derive(Clone)]
pub(crate) enum Data {
    /// In the order of the text, including entries that later ones replace.
    Map(Rc<[Entry]>),
    List(Rc<[Node]>),
    Text(Rc<str>),
    Integer {
        value: i64,
        has_suffix: bool,
    },
    Float(f64),
    Bool(bool),
    Time(Rc<str>),
    /// A variable that the input lacks, or a value that the server drops.
    Unknown,
}

#[derive(Clone)]
pub(crate) struct Entry {
    pub(crate) key: Rc<str>,
    pub(crate) place: Place,
    pub(crate) value: Node,
    pub(crate) is_used_as_variable: bool,
}
