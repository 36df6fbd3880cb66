//! Stores every name once, however often the manifest repeats it.

use std::collections::HashMap;
use std::sync::Arc;

use foldhash::fast::RandomState;

/// Number of a text in a [`TextTable`]; 0 means no text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(super) struct TextId(u32);

/// Texts by number. A large archive repeats a few thousand names a million times.
#[derive(Debug, Default)]
pub(super) struct TextTable {
    ids: HashMap<Arc<str>, TextId, RandomState>,
    texts: Vec<Arc<str>>,
}

impl TextTable {
    /// The number of a text.
    pub(super) fn id(&mut self, text: &str) -> TextId {
        if let Some(known) = self.ids.get(text) {
            return *known;
        }
        let new: Arc<str> = text.into();
        self.texts.push(new.clone());
        // Limits keep a manifest far below this number of texts.
        let id = TextId(u32::try_from(self.texts.len()).unwrap_or(0));
        self.ids.insert(new, id);
        id
    }

    /// The number of a cluster's name. Two different names mean "no cluster".
    pub(super) fn cluster(&mut self, name: &str) -> TextId {
        if name.is_empty() || name == "unclustered" { TextId::default() } else { self.id(name) }
    }

    /// The text with a number.
    pub(super) fn get(&self, id: TextId) -> Option<&Arc<str>> {
        self.texts.get(usize::try_from(id.0).ok()?.checked_sub(1)?)
    }

    /// The alphabetical rank of each text. No text comes first.
    pub(super) fn ranks(&self) -> Ranks {
        let mut order: Vec<u32> = (1..=u32::try_from(self.texts.len()).unwrap_or(0)).collect();
        order.sort_by(|a, b| self.get(TextId(*a)).cmp(&self.get(TextId(*b))));
        let mut ranks = vec![0; order.len() + 1];
        for (rank, id) in (1..).zip(order) {
            if let Some(place) = ranks.get_mut(id as usize) {
                *place = rank;
            }
        }
        Ranks(ranks)
    }
}

/// The alphabetical order of texts.
pub(super) struct Ranks(Vec<u32>);

impl Ranks {
    pub(super) fn of(&self, id: TextId) -> u32 {
        self.0.get(id.0 as usize).copied().unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::{TextId, TextTable};

    #[test]
    fn a_text_has_one_number_and_its_rank() {
        let mut texts = TextTable::default();
        let ids = ["b", "a", "c", "b"].map(|text| texts.id(text));
        assert_eq!(ids[0], ids[3]);
        assert_eq!(texts.get(ids[1]).map(AsRef::as_ref), Some("a"));
        assert_eq!(texts.get(TextId::default()), None);
        let ranks = texts.ranks();
        assert_eq!(ids.map(|id| ranks.of(id)), [2, 1, 3, 2]);
        assert_eq!(ranks.of(TextId::default()), 0);
        assert_eq!([texts.cluster(""), texts.cluster("unclustered")], [TextId::default(); 2]);
    }
}
