//! The values of a row.

use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use smol_str::SmolStr;

use super::duration::span;
use super::labels::Labels;

/// A value as a reply has it.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Cell {
    /// The reply does not have the field.
    #[default]
    Absent,
    /// `null`, or a value of another shape.
    Other,
    /// An object or a list.
    Block,
    /// A whole number.
    Unsigned(u64),
    /// A negative number.
    Signed(i64),
    /// A fraction.
    Float(f64),
    /// `true` or `false`.
    Flag(bool),
    /// Text.
    Text(SmolStr),
    /// Text in a column of times, if it is written as servers usually do.
    Time(Timestamp),
    /// Several texts.
    Names(Names),
    /// Texts by name.
    Labels(Labels),
}

/// The texts of a list, the `name` or `subject` of each object in it, or the keys of an object; sorted.
pub type Names = Arc<[SmolStr]>;

/// What the values of a column are made of.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Shape {
    /// One value.
    #[default]
    Single,
    /// [`Names`].
    Names,
    /// [`Labels`].
    Labels,
}

/// What the values of a column are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Type {
    /// Whether there is an object or a list.
    Presence,
    /// `true` or `false`.
    Flag,
    /// A whole number.
    Unsigned,
    /// A whole number that may be negative.
    Signed,
    /// A number.
    Float,
    /// Text.
    Text,
    /// A moment.
    Time,
    /// A span of time as Go writes it.
    Duration,
    /// [`Names`].
    Names,
    /// [`Labels`].
    Labels,
}

impl Type {
    /// What such a value is made of.
    pub const fn shape(self) -> Shape {
        match self {
            Self::Names => Shape::Names,
            Self::Labels => Shape::Labels,
            _ => Shape::Single,
        }
    }
}

/// What it means if a server leaves a field out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Absent {
    /// Nothing is known.
    #[default]
    Unknown,
    /// Zero, `false` or an empty text: servers omit these.
    Zero,
}

impl Cell {
    /// The value as JSON, for evidence and details.
    pub fn to_json(&self) -> serde_json::Value {
        match self {
            Self::Absent | Self::Other | Self::Block => serde_json::Value::Null,
            Self::Unsigned(number) => (*number).into(),
            Self::Signed(number) => (*number).into(),
            Self::Float(number) => (*number).into(),
            Self::Flag(flag) => (*flag).into(),
            Self::Text(text) => text.as_str().into(),
            Self::Time(time) => time.to_string().into(),
            Self::Names(names) => names.iter().map(SmolStr::as_str).collect(),
            Self::Labels(labels) => {
                let texts = labels.iter().map(|(name, text)| (name.to_string(), text.as_str()));
                texts.collect()
            }
        }
    }

    /// Whether it says the same as a missing field: releases differ in which of these they omit.
    pub fn is_empty(&self) -> bool {
        match self {
            Self::Absent | Self::Other | Self::Unsigned(0) | Self::Flag(false) => true,
            Self::Text(text) => text.is_empty(),
            Self::Names(names) => names.is_empty(),
            Self::Labels(labels) => labels.is_empty(),
            _ => false,
        }
    }
}

/// A type that columns can have.
pub trait Value: Sized {
    /// What it is.
    const TYPE: Type;

    /// Takes the value from a cell; `None` if it is of another type.
    fn read(cell: &Cell) -> Option<Self>;

    /// The value that a missing field stands for, if it stands for one.
    fn absent(_: Absent) -> Option<Self> {
        None
    }
}

fn zero<V: Default>(absent: Absent) -> Option<V> {
    (absent == Absent::Zero).then(V::default)
}

/// Whether there is an object or a list.
impl Value for () {
    const TYPE: Type = Type::Presence;

    fn read(cell: &Cell) -> Option<Self> {
        (*cell == Cell::Block).then_some(())
    }
    fn absent(absent: Absent) -> Option<Self> {
        zero(absent)
    }
}

impl Value for Duration {
    const TYPE: Type = Type::Duration;

    fn read(cell: &Cell) -> Option<Self> {
        match cell {
            Cell::Text(text) => span(text, &[]),
            _ => None,
        }
    }
    fn absent(absent: Absent) -> Option<Self> {
        zero(absent)
    }
}

impl Value for u64 {
    const TYPE: Type = Type::Unsigned;

    fn read(cell: &Cell) -> Option<Self> {
        match cell {
            Cell::Unsigned(number) => Some(*number),
            _ => None,
        }
    }
    fn absent(absent: Absent) -> Option<Self> {
        zero(absent)
    }
}

impl Value for i64 {
    const TYPE: Type = Type::Signed;

    fn read(cell: &Cell) -> Option<Self> {
        match cell {
            Cell::Unsigned(number) => Self::try_from(*number).ok(),
            Cell::Signed(number) => Some(*number),
            _ => None,
        }
    }
    fn absent(absent: Absent) -> Option<Self> {
        zero(absent)
    }
}

impl Value for f64 {
    const TYPE: Type = Type::Float;

    fn read(cell: &Cell) -> Option<Self> {
        match cell {
            Cell::Unsigned(number) => Some(*number as Self),
            Cell::Signed(number) => Some(*number as Self),
            Cell::Float(number) => Some(*number),
            _ => None,
        }
    }
}

impl Value for bool {
    const TYPE: Type = Type::Flag;

    fn read(cell: &Cell) -> Option<Self> {
        match cell {
            Cell::Flag(flag) => Some(*flag),
            _ => None,
        }
    }
    fn absent(absent: Absent) -> Option<Self> {
        zero(absent)
    }
}

impl Value for SmolStr {
    const TYPE: Type = Type::Text;

    fn read(cell: &Cell) -> Option<Self> {
        match cell {
            Cell::Text(text) => Some(text.clone()),
            _ => None,
        }
    }
    fn absent(absent: Absent) -> Option<Self> {
        zero(absent)
    }
}

impl Value for Timestamp {
    const TYPE: Type = Type::Time;

    fn read(cell: &Cell) -> Option<Self> {
        match cell {
            Cell::Time(time) => Some(*time),
            Cell::Text(text) => text.parse().ok(),
            _ => None,
        }
    }
}

impl Value for Names {
    const TYPE: Type = Type::Names;

    fn read(cell: &Cell) -> Option<Self> {
        match cell {
            Cell::Names(names) => Some(Self::clone(names)),
            _ => None,
        }
    }
    fn absent(absent: Absent) -> Option<Self> {
        (absent == Absent::Zero).then(|| Self::from([]))
    }
}

impl Value for Labels {
    const TYPE: Type = Type::Labels;

    fn read(cell: &Cell) -> Option<Self> {
        match cell {
            Cell::Labels(labels) => Some(labels.clone()),
            _ => None,
        }
    }
    fn absent(absent: Absent) -> Option<Self> {
        zero(absent)
    }
}
