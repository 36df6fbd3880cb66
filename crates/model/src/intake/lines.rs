//! The lines of an epoch as its readers return them.

use std::collections::HashSet;

use foldhash::fast::RandomState;
use nats_hindsight_snapshot::format::{Line, Reply};

/// A line of an epoch. A reply comes with its decoded value.
pub enum ReadLine<'r, T> {
    /// A reply. One of an archive has lost its body, which only the decoder sees.
    Reply(&'r Reply<'r>, T),
    /// Any other line.
    Other(Line<'r>),
}

/// Takes lines in the order of their epoch.
pub type OnLine<'a, T> = dyn FnMut(ReadLine<'_, T>) + 'a;

/// Decodes some replies, and returns one value for each. Several threads may call it at once.
pub type Decode<'a, T> = dyn Fn(&[&Reply<'_>]) -> Vec<T> + Sync + 'a;

/// Copies of streams, each as the id of its server, its account and its name.
pub(crate) type StreamCopies<'a> = HashSet<[&'a str; 3], RandomState>;
