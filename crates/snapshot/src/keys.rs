//! Recognises private keys in text that should not contain any, such as a path or a message.

/// Characters of an nkey seed in base32.
const SEED_LENGTH: usize = 58;

/// Characters of the shortest header of a JWT. Shorter words that begin alike are not JWTs.
const JWT_HEADER_LENGTH: usize = 20;

/// Whether the text contains an nkey seed, a JWT, a private key in PEM format, or a file that is
/// embedded as the `nats` tool does it (`data:;base64,…`).
///
/// It judges by shape and verifies no checksum, because a key with one wrong character is still
/// worth protecting. It takes time in proportion to the length of the text, which is not limited.
pub fn holds_key(text: &str) -> bool {
    // The last two are `-----BEGIN` in base64, as Kubernetes stores a secret.
    let marks = [";base64,", "PRIVATE KEY-----", "NKEY SEED-----", "LS0tLS1CRUdJT", "LS0tQkVHSU4"];
    marks.iter().any(|mark| text.contains(mark)) || holds_seed(text) || holds_jwt(text)
}

fn holds_seed(text: &str) -> bool {
    let mut words = text.split(|letter| !matches!(letter, 'A'..='Z' | '2'..='7'));
    // Public keys have 56 characters, so a seed that lost its last one is still recognised.
    words.any(|word| {
        let start = ["SU", "SA", "SO"].iter().filter_map(|prefix| word.find(prefix)).min();
        start.is_some_and(|start| word.len() - start >= SEED_LENGTH - 1)
    })
}

fn holds_jwt(text: &str) -> bool {
    let mut words = text.split(|letter: char| !letter.is_ascii_alphanumeric());
    words.any(|word| word.starts_with("eyJ") && word.len() >= JWT_HEADER_LENGTH)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_are_found_wherever_they_stand() {
        let seed = format!("SU{}", "A7".repeat(28));
        let jwt = "eyJ0eXAiOiJKV1QiLCJhbGciOiJlZDI1NTE5LW5rZXkifQ.e30.c2ln";
        for key in [&seed, &seed[..57], jwt, "data:;base64,U1VB", "-----BEGIN EC PRIVATE KEY-----"]
        {
            for (before, after) in
                [("", ""), ("cannot use ", " to log in"), ("/é/", "\n"), ("=", "X")]
            {
                assert!(holds_key(&format!("{before}{key}{after}")), "{before}{key}{after}");
            }
        }
    }

    #[test]
    fn paths_public_keys_and_our_advice_are_not_keys() {
        let public = format!("/keys/U{}.nk", "SU".repeat(27) + "A");
        for text in [
            "connected",
            "cannot use /data:/eyJ/SUPPORT/sys.creds to log in",
            "it contains no PRIVATE KEY in PEM format (a line that starts with `-----BEGIN`)",
            &public,
        ] {
            assert!(!holds_key(text), "{text}");
        }
    }
}
