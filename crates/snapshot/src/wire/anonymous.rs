//! The user as whom a server lets in clients without credentials.
//!
//! If the system account is the only account in the configuration, and there is no `authorization` block, the
//! server generates a user for the global account and makes it the `no_auth_user` (`configureAccounts` in
//! `server.go`). Its name is `nats-` and eight random letters and digits.

/// How a snapshot shows the generated user: this, the digest of its name, and `]`.
pub const ANONYMOUS_USER: &str = "[REDACTED anonymous ";

/// The random part of a name that has the form of the generated user.
fn random_part(user: &[u8]) -> Option<&[u8]> {
    let rest = user.strip_prefix(b"nats-")?;
    (rest.len() == 8 && rest.iter().all(u8::is_ascii_alphanumeric)).then_some(rest)
}

/// Whether an `authorized_user` is the generated user. People choose names of the same form, such as
/// `nats-exporter`, so it takes a capital letter inside the word. One generated name in fifty has none.
pub fn is_anonymous_user(user: &[u8]) -> bool {
    user.starts_with(ANONYMOUS_USER.as_bytes())
        || random_part(user).is_some_and(|part| part.iter().skip(1).any(u8::is_ascii_uppercase))
}

/// Whether an `authorized_user` cannot be ruled out as the generated user: it has that form, or it is redacted.
pub fn may_be_anonymous_user(user: &[u8]) -> bool {
    user.starts_with(b"[REDACTED") || random_part(user).is_some()
}

#[cfg(test)]
mod tests {
    use super::{is_anonymous_user, may_be_anonymous_user};

    #[test]
    fn names_that_people_choose_are_not_taken_for_the_generated_one() {
        let of = |user: &str| {
            (is_anonymous_user(user.as_bytes()), may_be_anonymous_user(user.as_bytes()))
        };
        for user in ["nats-4fQz81Lk", "[REDACTED anonymous 0123456789abcdef]"] {
            assert_eq!(of(user), (true, true), "{user}");
        }
        for user in ["nats-exporter", "nats-Surveyor", "[REDACTED 0123456789abcdef]", "[REDACTED]"]
        {
            assert_eq!(of(user), (false, true), "{user}");
        }
        for user in ["orders", "nats-4fQz81L", "nats-4fQz81Lk0", "nats-4fQz_1Lk", ""] {
            assert_eq!(of(user), (false, false), "{user}");
        }
    }
}
