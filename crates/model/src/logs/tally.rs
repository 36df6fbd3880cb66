//! The most frequent of any number of values, in bounded memory.

use std::cmp::Reverse;

use smol_str::SmolStr;

/// Values with how often each occurred at least. If there is no room for a new value, the rarest ones make way.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tally<T = (), const ROOM: usize = 12> {
    values: Vec<(SmolStr, u64, T)>,
    distinct: u64,
}

impl<T, const ROOM: usize> Tally<T, ROOM> {
    /// Counts a value. `first` is kept with a new one.
    pub(super) fn add(&mut self, value: &str, first: T) {
        if let Some((_, count, _)) = self.values.iter_mut().find(|known| known.0 == value) {
            *count += 1;
            return;
        }
        if self.values.len() == ROOM {
            let least = self.values.iter().map(|known| known.1).min();
            self.values.retain(|known| Some(known.1) > least);
        }
        if self.values.is_empty() {
            self.values.reserve_exact(1);
        }
        self.values.push((value.into(), 1, first));
        self.distinct += 1;
    }

    /// The values with their counts, the most frequent first.
    pub fn ranked(&self) -> Vec<(&str, u64, &T)> {
        let mut all: Vec<_> = self.values.iter().map(|it| (it.0.as_str(), it.1, &it.2)).collect();
        all.sort_by_key(|(value, count, _)| (Reverse(*count), *value));
        all
    }

    /// The values, the most frequent first.
    pub fn values(&self) -> Vec<&str> {
        self.ranked().into_iter().map(|(value, ..)| value).collect()
    }

    /// How many different values there were. One that made way and came again counts twice.
    pub const fn distinct(&self) -> u64 {
        self.distinct
    }
}

#[cfg(test)]
mod tests {
    use super::Tally;

    #[test]
    fn a_frequent_value_outlasts_any_number_of_rare_ones() {
        let mut tally = Tally::<(), 4>::default();
        for number in 0..1000 {
            tally.add(&number.to_string(), ());
            tally.add("often", ());
            tally.add("often", ());
        }
        assert_eq!(tally.ranked()[0], ("often", 2000, &()));
        assert!(tally.ranked().len() <= 4);
    }
}
