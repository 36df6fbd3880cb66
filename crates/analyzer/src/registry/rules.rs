//! A set of rules: the built-in checks, and those that files declare.

use nats_hindsight_checks::FAMILIES;
use nats_hindsight_checks::own::{self, Classification, Declaration, Mistake};
use nats_hindsight_messages::Messages;
use nats_hindsight_snapshot::hex;
use nats_hindsight_verdict::suggest::nearest;
use sha2::{Digest, Sha256};

use super::process;
use crate::aliases::{self, Alias};
use crate::check::{Check, Scan};

/// Families whose codes and slugs were free for own checks in 0.2.0.
const LATER_FAMILIES: [&str; 2] = ["CONF_", "UPGRADE_"];

/// Whether an own check may take the code or slug of this one.
fn gives_way(check: &Check) -> bool {
    !check.is_declared() && LATER_FAMILIES.iter().any(|family| check.code.starts_with(family))
}

/// The checks that a run can select from. The default is the built-in checks.
///
/// A program may hold several sets. Declaring a check in one does not affect the others.
#[derive(Clone, Debug)]
pub struct Rules {
    /// Sorted by code.
    checks: Vec<&'static Check>,
    messages: Messages,
}

impl Default for Rules {
    fn default() -> Self {
        let mut checks: Vec<_> =
            FAMILIES.iter().flat_map(|family| family.iter().copied()).collect();
        checks.sort_by_key(|check| check.code);
        Self { checks, messages: Messages::default() }
    }
}

/// Two sets are equal if their checks declare the same.
impl PartialEq for Rules {
    fn eq(&self, other: &Self) -> bool {
        self.digest() == other.digest()
    }
}

impl Eq for Rules {}

impl Rules {
    /// The built-in checks, and those that were added with [`declare`](crate::checks::own::declare).
    pub fn of_process() -> Self {
        process::rules()
    }

    /// The rules that a report of these checks names: those of the process, and the declared ones
    /// among `checks`.
    pub(crate) fn around(checks: &[&'static Check]) -> Self {
        let mut rules = Self::of_process();
        checks.iter().filter(|check| check.is_declared()).for_each(|check| rules.insert(check));
        rules
    }

    /// Adds the check that a file declares, and returns it. Like the built-in checks, it stays in
    /// memory until the process ends.
    ///
    /// # Errors
    /// The first mistake in the declaration. Its code and slug must be new to this set.
    pub fn declare(&mut self, declared: &Declaration) -> Result<&'static Check, Mistake> {
        self.declare_as(declared, &Classification::default())
    }

    /// The same with the role and the class of trouble that its file declares.
    #[doc(hidden)]
    pub fn declare_as(
        &mut self,
        declared: &Declaration,
        class: &Classification,
    ) -> Result<&'static Check, Mistake> {
        let known = |name: &str| self.find(name).ok().filter(|check| !gives_way(check));
        let check = own::check(declared, class, &known)?;
        self.insert(check);
        Ok(check)
    }

    fn insert(&mut self, check: &'static Check) {
        match self.checks.binary_search_by_key(&check.code, |known| known.code) {
            Ok(at) => self.checks[at] = check,
            Err(at) => self.checks.insert(at, check),
        }
    }

    /// The catalogue of messages that inputs are to be opened with.
    #[doc(hidden)]
    pub const fn messages(&self) -> Messages {
        self.messages
    }

    #[doc(hidden)]
    pub const fn set_messages(&mut self, messages: Messages) {
        self.messages = messages;
    }

    /// All checks, sorted by code.
    pub fn checks(&self) -> &[&'static Check] {
        &self.checks
    }

    pub(super) fn of_alias(&self, alias: &Alias) -> Vec<&'static Check> {
        self.checks.iter().copied().filter(|check| alias.codes.contains(&check.code)).collect()
    }

    /// The checks that a name stands for: one by its code or slug, or all of an alias.
    ///
    /// # Errors
    /// The most similar code or alias, if any is similar enough.
    pub fn named(&self, wanted: &str) -> Result<Vec<&'static Check>, Option<&'static str>> {
        if let Some(alias) = aliases::find(wanted.trim()) {
            return Ok(self.of_alias(alias));
        }
        if wanted.contains(':') {
            return Err(nearest(wanted, aliases::ALL.iter().map(|alias| (alias.name, alias.name))));
        }
        self.find(wanted).map(|check| vec![check])
    }

    /// A check by code or slug, in any case.
    ///
    /// # Errors
    /// The code of the check whose code or slug is most similar, if any is similar enough.
    pub fn find(&self, wanted: &str) -> Result<&'static Check, Option<&'static str>> {
        let wanted = wanted.trim();
        let is_wanted = |name: &str| name.eq_ignore_ascii_case(wanted);
        let found =
            self.checks.iter().filter(|check| is_wanted(check.code) || is_wanted(check.slug));
        found.max_by_key(|check| check.is_declared()).copied().ok_or_else(|| {
            let names = self.checks.iter().flat_map(|c| [(c.code, c.code), (c.code, c.slug)]);
            nearest(wanted, names)
        })
    }

    /// Digest of everything that the checks declare. Two reports with the same digest used the same rules.
    pub fn digest(&self) -> String {
        let mut hash = Sha256::new();
        for check in &self.checks {
            let kind = match check.scan {
                Scan::Epoch(_) => "epoch",
                Scan::Follow(_) => "follow",
            };
            hash.update(format!(
                "{}|{}|{:?}|{}|{:?}|{:?}|{:?}|{kind}\n{}\n",
                check.code,
                check.slug,
                check.severity,
                check.category,
                check.required,
                check.enriching,
                check.thresholds,
                check.page
            ));
            hash.update(format!("{:?}\n", check.profile()));
            // If there is only one kind, its requirements are already in the digest.
            for kind in check.kinds().iter().filter(|kind| kind.subject != check.subject) {
                hash.update(format!("{}|{:?}\n", kind.subject, kind.required));
            }
        }
        format!("sha256:{}", hex(&hash.finalize()))
    }
}
