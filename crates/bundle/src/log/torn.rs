//! Lines that a failed write cut short, so that the next line follows without a line break.

use memchr::memmem;

use super::header::Header;
use super::message::{Message, Scope};

/// A message with the header of another line in it.
pub(super) struct Torn<'a> {
    /// What is left of the message.
    pub(super) front: &'a [u8],
    /// The header and the message of the next line, unless a client may have chosen this text.
    pub(super) next: Option<(Header, &'a [u8])>,
}

impl<'a> Torn<'a> {
    pub(super) fn of(message: &'a [u8]) -> Option<Self> {
        let (front, header, rest) = memchr::memchr_iter(b'[', message).find_map(|at| {
            let (header, rest) = Header::parse(&message[at..])?;
            header.pid.map(|_| (&message[..at], header, rest))
        })?;
        let is_quoted = ends_in_quotes(front);
        if is_quoted && rest != b" Starting nats-server" {
            return None;
        }
        // Text from outside stands in quotes, after a colon, or in a line about a connection.
        let may_be_forged = is_quoted
            || memmem::find(front, b": ").is_some()
            || matches!(Message::of(front).scope, Scope::Connection(_));
        let next = if may_be_forged { None } else { Some((header, rest)) };
        Some(Self { front: without_cut_value(front), next })
    }
}

fn ends_in_quotes(text: &[u8]) -> bool {
    let (mut bytes, mut is_open) = (text.iter(), false);
    while let Some(byte) = bytes.next() {
        is_open ^= *byte == b'"';
        if *byte == b'\\' {
            bytes.next();
        }
    }
    is_open
}

/// Drops the value from a text that ends like `Version: 2.1`, where it would pass for another version or name.
pub(super) fn without_cut_value(text: &[u8]) -> &[u8] {
    match memchr::memrchr(b' ', text) {
        Some(at) if text[..at].trim_ascii_end().ends_with(b":") => &text[..at],
        _ => text,
    }
}
