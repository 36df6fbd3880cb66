//! Names that contain whitespace. Newer servers refuse to start with some of them.

use crate::report::Severity;

/// Whether a name contains any whitespace, including tabs.
pub(crate) fn has_blank(name: &str) -> bool {
    name.contains(char::is_whitespace)
}

/// What a name with whitespace contains: `a space`, or `whitespace` if it is another character.
pub(crate) fn blank_in(name: &str) -> &'static str {
    if name.contains(' ') { "a space" } else { "whitespace" }
}

/// Servers refuse only a space in a server or cluster name. Other whitespace is merely hard to type.
pub(crate) fn severity_of(name: &str) -> Severity {
    if name.contains(' ') { Severity::Warning } else { Severity::Info }
}

/// The step after one that changes a `server_name`.
pub(crate) const BEFORE_RENAMING: &str = "in a JetStream cluster, move the R1 streams off a server before you rename it: \
    it joins as a new peer, and they stay assigned to the old name";

#[cfg(test)]
mod tests {
    use super::has_blank;

    #[test]
    fn any_white_space_is_a_blank() {
        assert!([" a", "a b", "a\t", "a\u{a0}b"].into_iter().all(has_blank));
        assert!(!["", "a-b", "a_b.c"].into_iter().any(has_blank));
    }
}
