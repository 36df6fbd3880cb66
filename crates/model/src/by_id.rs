//! Instances or servers in the order of their ids.

use smol_str::SmolStr;

use crate::order::Order as _;

/// Values by id, in a sorted list. Each epoch makes them anew for thousands of instances, and checks mostly go
/// through all of them. A tree is slower at both.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ById<T>(pub(crate) Vec<(SmolStr, T)>);

/// Ids with their values.
type Iter<'a, T> = std::iter::Map<
    std::slice::Iter<'a, (SmolStr, T)>,
    fn(&'a (SmolStr, T)) -> (&'a SmolStr, &'a T),
>;

impl<T> ById<T> {
    /// The value of an id.
    pub fn get(&self, id: &str) -> Option<&T> {
        let at = self.0.binary_search_by(|(other, _)| other.as_str().cmp(id)).ok()?;
        Some(&self.0[at].1)
    }

    /// Whether an id has a value.
    pub fn contains_key(&self, id: &str) -> bool {
        self.get(id).is_some()
    }

    /// All ids with their values.
    pub fn iter(&self) -> Iter<'_, T> {
        self.0.iter().map(|(id, value)| (id, value))
    }

    /// All ids.
    pub fn keys(&self) -> impl Iterator<Item = &SmolStr> + Clone {
        self.0.iter().map(|(id, _)| id)
    }

    /// All values.
    pub fn values(&self) -> impl Iterator<Item = &T> + Clone {
        self.0.iter().map(|(_, value)| value)
    }

    /// How many there are.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// Of several values of one id the last one counts, as in a map.
impl<T> FromIterator<(SmolStr, T)> for ById<T> {
    fn from_iter<I: IntoIterator<Item = (SmolStr, T)>>(all: I) -> Self {
        let mut all: Vec<_> = all.into_iter().collect();
        if !all.is_sorted_by(|(one, _), (next, _)| one < next) {
            all.reverse();
            all.order_by(|(one, _), (other, _)| one.cmp(other));
            all.dedup_by(|(later, _), (first, _)| later == first);
        }
        Self(all)
    }
}

impl<'a, T> IntoIterator for &'a ById<T> {
    type Item = (&'a SmolStr, &'a T);
    type IntoIter = Iter<'a, T>;

    fn into_iter(self) -> Iter<'a, T> {
        self.iter()
    }
}

/// The first bytes of an id as a number. Numbers compare faster than texts, and few ids share them.
pub(crate) fn first_bytes(id: &str) -> u64 {
    if let Some(first) = id.as_bytes().first_chunk() {
        return u64::from_be_bytes(*first);
    }
    let mut first = [0; 8];
    first.iter_mut().zip(id.bytes()).for_each(|(to, byte)| *to = byte);
    u64::from_be_bytes(first)
}
