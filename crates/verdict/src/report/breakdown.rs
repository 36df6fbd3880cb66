//! The largest parts of a total that a finding is about.

use super::measure::{Amount, Unit};
use super::sentence::Sentence;
use super::subject::Subject;

/// Most parts that are kept.
const MOST: usize = 3;

/// What one stream, client or account contributes to a total.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub struct Contribution {
    pub says: Sentence,
    pub subject: Option<Subject>,
    pub value: u64,
}

impl From<(Sentence, u64)> for Contribution {
    fn from((says, value): (Sentence, u64)) -> Self {
        Self { says, subject: None, value }
    }
}

/// The largest contributions under a title, such as `Largest streams`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub struct Breakdown {
    pub title: &'static str,
    pub largest: Vec<Contribution>,
    /// The unit of the total. There is none if the number is a maximum, which has no shares.
    pub unit: Option<Unit>,
    total: u64,
}

impl Breakdown {
    pub fn new(
        title: &'static str,
        all: impl IntoIterator<Item = impl Into<Contribution>>,
    ) -> Self {
        let mut largest: Vec<Contribution> = all.into_iter().map(Into::into).collect();
        largest.retain(|part| part.value > 0);
        let total = largest.iter().map(|part| part.value).fold(0, u64::saturating_add);
        largest.sort_by(|a, b| b.value.cmp(&a.value).then_with(|| a.says.cmp(&b.says)));
        largest.truncate(MOST);
        Self { title, largest, unit: None, total }
    }

    /// The contributions are shares of their own sum.
    #[must_use]
    pub fn of_sum(self, unit: Unit) -> Self {
        Self { unit: Some(unit), ..self }
    }

    /// They are shares of a reported total. It comes from another reply, so their sum may have outgrown it.
    #[must_use]
    pub fn of_total(self, unit: Unit, total: u64) -> Self {
        Self { unit: Some(unit), total: self.total.max(total), ..self }
    }

    /// `ORDERS (3 MiB, 75 %) and JOBS (1 MiB, 25 %)`. A part below one percent explains nothing and is left out.
    pub fn shares(&self) -> Option<Sentence> {
        let unit = self.unit?;
        let percent =
            |part: &Contribution| u128::from(part.value) * 100 / u128::from(self.total.max(1));
        let named: Vec<_> = self.largest.iter().filter(|part| percent(part) > 0).collect();
        let list = Sentence::default().list(&named, MOST, |list, part| {
            let amount = unit.words(Amount(part.value as f64));
            list.then(&part.says).text(&format!(" ({amount}, {} %)", percent(part)))
        });
        (!list.is_empty()).then_some(list)
    }
}
