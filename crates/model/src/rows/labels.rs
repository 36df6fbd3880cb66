//! Texts by name.

use std::sync::Arc;

use smol_str::SmolStr;

use crate::by_id::ById;

/// Texts by name, as in the metadata of a stream. Most have a handful, so they are a sorted list, which takes a
/// quarter of the memory of a map.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Labels(Arc<[(SmolStr, SmolStr)]>);

impl Labels {
    /// All names and texts, by name.
    pub fn iter(&self) -> impl Iterator<Item = (&SmolStr, &SmolStr)> {
        self.0.iter().map(|(name, text)| (name, text))
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// Of several texts under one name the last one counts, as in a JSON object.
impl FromIterator<(SmolStr, SmolStr)> for Labels {
    fn from_iter<I: IntoIterator<Item = (SmolStr, SmolStr)>>(all: I) -> Self {
        Self(ById::from_iter(all).0.into())
    }
}

#[cfg(test)]
mod tests {
    use super::Labels;

    #[test]
    fn the_last_text_under_a_name_counts() {
        let all = [("b", "1"), ("a", "2"), ("b", "3")];
        let labels: Labels =
            all.iter().map(|(name, text)| ((*name).into(), (*text).into())).collect();
        let all: Vec<_> = labels.iter().map(|(name, text)| format!("{name}={text}")).collect();
        assert_eq!(all, ["a=2", "b=3"]);
    }
}
