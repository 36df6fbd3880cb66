//! Finds replies to PROFILEZ in a text. They hold the profile in Base64.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::Deserialize;

use super::{Heap, Refusal};

/// Most replies that are taken from one text.
const MAX_REPLIES: usize = 256;

/// The reply of one server.
#[derive(Debug, Deserialize)]
pub struct Reply {
    server: Server,
    data: Data,
}

#[derive(Debug, Deserialize)]
struct Server {
    name: String,
}

#[derive(Debug, Deserialize)]
struct Data {
    /// Null after an error. The key is required, because it tells these replies from all others.
    #[serde(deserialize_with = "Option::deserialize")]
    profile: Option<String>,
}

impl Reply {
    pub fn server(&self) -> &str {
        &self.server.name
    }

    pub fn heap(&self) -> Result<Heap, Refusal> {
        let encoded = self.data.profile.as_ref().ok_or(Refusal::Empty)?;
        super::read(&STANDARD.decode(encoded).map_err(|_| Refusal::Damaged)?)
    }
}

/// Whether a text has a field `profile` that begins like gzip in Base64.
pub fn has_encoded(text: &[u8]) -> bool {
    let key = b"\"profile\":";
    memchr::memmem::find_iter(text, key)
        .any(|at| text[at + key.len()..].trim_ascii_start().starts_with(b"\"H4sI"))
}

/// The replies in a text, and the text without them, with the same line numbers. `None` without a trace of one.
pub fn take_replies(text: &[u8]) -> Option<(Vec<Reply>, Vec<u8>)> {
    memchr::memmem::find(text, b"\"profile\"")?;
    let (mut replies, mut others, mut rest) = (Vec::new(), Vec::new(), text);
    while replies.len() < MAX_REPLIES
        && let Some(start) = memchr::memchr(b'{', rest)
    {
        let (before, object) = rest.split_at(start);
        others.extend_from_slice(before);
        // The search goes on where the parser stopped, so no byte is parsed twice.
        rest = object;
        let reply = Reply::deserialize(&mut serde_json::Deserializer::from_reader(&mut rest)).ok();
        let parsed = &object[..object.len() - rest.len()];
        others.extend(parsed.iter().filter(|byte| reply.is_none() || **byte == b'\n'));
        replies.extend(reply);
    }
    others.extend_from_slice(rest);
    (!replies.is_empty() || has_encoded(text)).then_some((replies, others))
}
