//! Names with blanks in them. Newer servers refuse to start with some of these, and every name with a
//! blank is hard to type.

/// Whether a name contains any white space, tabs included.
pub(crate) fn has_blank(name: &str) -> bool {
    name.contains(char::is_whitespace)
}

#[cfg(test)]
mod tests {
    use super::has_blank;

    #[test]
    fn any_white_space_is_a_blank() {
        assert!([" a", "a b", "a\t", "a\u{a0}b"].into_iter().all(has_blank));
        assert!(!["", "a-b", "a_b.c"].into_iter().any(has_blank));
    }
}
