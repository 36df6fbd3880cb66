//! Digests that stand for things in ids.

use nats_hindsight_snapshot::hex;
use sha2::{Digest, Sha256};

use super::Subject;

/// Digest of code and subject. It is the same for the same finding in another recording.
pub fn fingerprint(code: &str, subject: &Subject) -> String {
    let subject = serde_json::to_string(subject).unwrap_or_default();
    digest(&[code, &subject])
}

/// Digest of some texts, which cannot run into each other.
#[doc(hidden)]
pub fn digest(parts: &[&str]) -> String {
    let mut hash = Sha256::new();
    for part in parts {
        hash.update(part.as_bytes());
        hash.update([0]);
    }
    hex(&hash.finalize()[..8])
}
