//! What accounts take from each other: exports, and the imports that use them.

use nats_hindsight_model::rows::tables::account::{declared, export, import};
use nats_hindsight_model::rows::tables::{AccountDetail, DeclaredImport, Export, Import};
use nats_hindsight_model::rows::{Missing, Row};
use smol_str::SmolStr;

/// A subject that one account offers and another one takes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Shared {
    /// `stream` or `service`.
    pub(super) kind: SmolStr,
    /// The account that offers it.
    pub(super) account: SmolStr,
    pub(super) subject: SmolStr,
}

impl Shared {
    /// An import that is in force.
    pub(super) fn active(row: &Row<'_, Import>) -> Result<Self, Missing> {
        Ok(Self {
            kind: row.get(import::KIND)?,
            account: row.get(import::ACCOUNT)?,
            subject: row.get(import::SUBJECT)?,
        })
    }

    /// An import as the JWT has it. With `to`, the subject of a service import is the local one
    /// (`updateAccountClaimsWithRefresh` in accounts.go).
    pub(super) fn declared(row: &Row<'_, DeclaredImport>) -> Result<Self, Missing> {
        let (kind, to) = (row.get(declared::KIND)?, row.get(declared::TO)?);
        let subject = if kind == "service" && !to.is_empty() {
            with_wildcards(&to)
        } else {
            row.get(declared::SUBJECT)?
        };
        Ok(Self { kind, account: row.get(declared::ACCOUNT)?, subject })
    }

    /// An export of an account.
    pub(super) fn offered(account: &str, row: &Row<'_, Export>) -> Result<Self, Missing> {
        Ok(Self {
            kind: row.get(export::KIND)?,
            account: account.into(),
            subject: row.get(export::SUBJECT)?,
        })
    }

    /// Whether an import lies within this export.
    pub(super) fn offers(&self, import: &Self) -> bool {
        self.kind == import.kind
            && self.account == import.account
            && covers(&self.subject, &import.subject)
    }
}

/// The imports of an account on one server: those in force and those that its JWT declares.
pub(super) fn imports(row: &Row<'_, AccountDetail>) -> Result<Vec<Shared>, Missing> {
    let active = row.below::<Import>().map(|row| Shared::active(&row));
    active.chain(row.below::<DeclaredImport>().map(|row| Shared::declared(&row))).collect()
}

/// The subjects that the destination of a mapping can become: `eu.*` of `eu.$1` or `eu.{{wildcard(1)}}`.
pub(super) fn with_wildcards(destination: &str) -> SmolStr {
    let is_reference = |token: &str| {
        token.starts_with("{{")
            || token.strip_prefix('$').is_some_and(|it| it.parse::<u8>().is_ok())
    };
    let tokens = destination.split('.').map(|token| if is_reference(token) { "*" } else { token });
    tokens.collect::<Vec<_>>().join(".").into()
}

/// Whether every subject that `narrow` matches is matched by `wide` as well.
pub(super) fn covers(wide: &str, narrow: &str) -> bool {
    let mut narrow = narrow.split('.');
    for token in wide.split('.') {
        match (token, narrow.next()) {
            (">", Some(_)) => return true,
            ("*", Some(other)) if other != ">" => {}
            (token, Some(other)) if token == other => {}
            _ => return false,
        }
    }
    narrow.next().is_none()
}

/// Whether some subject is matched by both.
pub(crate) fn overlaps(one: &str, other: &str) -> bool {
    let mut other = other.split('.');
    for token in one.split('.') {
        match (token, other.next()) {
            (_, None) => return false,
            (">", _) | (_, Some(">")) => return true,
            ("*", _) | (_, Some("*")) => {}
            (token, Some(same)) if token == same => {}
            _ => return false,
        }
    }
    other.next().is_none()
}

#[cfg(test)]
mod tests {
    use super::{covers, overlaps, with_wildcards};

    #[test]
    fn references_in_a_mapping_match_any_token() {
        assert_eq!(with_wildcards("$KV.$2.{{wildcard(1)}}.>"), "$KV.*.*.>");
    }

    #[test]
    fn subjects_overlap_both_ways() {
        for (one, other) in [("a.>", "a.b"), ("a.*.c", "a.b.*"), ("a.*", "a.>"), ("a.b", "a.b")] {
            assert!(overlaps(one, other) && overlaps(other, one), "{one} {other}");
        }
        for (one, other) in [("a.b", "a.c"), ("a.>", "a"), ("a.*", "a.b.c"), ("*.b", "a.c")] {
            assert!(!overlaps(one, other) && !overlaps(other, one), "{one} {other}");
        }
    }

    #[test]
    fn a_subject_covers_what_is_narrower() {
        for (wide, narrow) in [("a.>", "a.b.c"), ("a.*", "a.b"), ("a.*", "a.*"), (">", "a.>")] {
            assert!(covers(wide, narrow), "{wide} {narrow}");
        }
        for (wide, narrow) in
            [("a.*", "a.>"), ("a.b", "a.*"), ("a.>", "a"), ("a", "a.b"), ("a.b", "a")]
        {
            assert!(!covers(wide, narrow), "{wide} {narrow}");
        }
    }
}
