//! The secret from which all pseudonyms are derived.

use std::io;

use nats_hindsight_snapshot::hex;
use ring::hmac::{self, HMAC_SHA512, Tag};
use ring::rand::{SecureRandom as _, SystemRandom};

/// A key. Whoever has it can test guesses of names against a redacted copy.
#[derive(Clone, Debug)]
pub struct Key(hmac::Key);

impl Key {
    /// Fewest bytes of a secret.
    pub const SHORTEST: usize = 16;

    /// The key for a secret, whatever white space surrounds it. `None` if the secret is too short.
    pub fn new(secret: &[u8]) -> Option<Self> {
        let secret = secret.trim_ascii();
        (secret.len() >= Self::SHORTEST).then(|| Self(hmac::Key::new(HMAC_SHA512, secret)))
    }

    /// A random key, and its secret as a line of text.
    pub fn random() -> io::Result<(Self, String)> {
        let mut bytes = [0; 32];
        let filled = SystemRandom::new().fill(&mut bytes);
        filled.map_err(|_| io::Error::other("the operating system gives no random numbers"))?;
        let secret = hex(&bytes);
        Ok((Self(hmac::Key::new(HMAC_SHA512, secret.as_bytes())), secret + "\n"))
    }

    /// Tells this key from others, and nothing of its secret.
    pub fn id(&self) -> String {
        hex(&self.derive("id", b"").as_ref()[..6])
    }

    /// 64 bytes that stand for a value.
    pub(crate) fn derive(&self, purpose: &str, value: &[u8]) -> Tag {
        hmac::sign(&self.0, &[purpose.as_bytes(), b"\0", value].concat())
    }

    /// Up to 64 characters of an alphabet that stand for a value.
    pub(crate) fn spell(&self, value: &str, alphabet: &[u8], length: usize) -> String {
        let letter = |byte: &u8| char::from(alphabet[usize::from(*byte) % alphabet.len()]);
        self.derive("word", value.as_bytes()).as_ref().iter().take(length).map(letter).collect()
    }
}
