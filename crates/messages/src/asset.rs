//! The stream or consumer that a message names, whether its words are known or not.

/// A part that the message does not name is empty.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Asset<'t> {
    pub account: &'t str,
    pub stream: &'t str,
    pub consumer: &'t str,
}

impl<'t> Asset<'t> {
    pub fn named_in(text: &'t str) -> Self {
        Self::quoted(text).or_else(|| Self::stored(text)).unwrap_or_default()
    }

    /// `'ACCOUNT > STREAM > CONSUMER'`, also with quotes around each name.
    fn quoted(text: &'t str) -> Option<Self> {
        let (before, rest) = text.split_once(" > ")?;
        let (_, account) = before.trim_end_matches('\'').rsplit_once('\'')?;
        let rest = rest.trim_start_matches('\'');
        let stream = name(rest);
        let behind = rest[stream.len()..].trim_start_matches('\'').strip_prefix(" > ");
        let consumer = name(behind.unwrap_or_default().trim_start_matches('\''));
        (!account.contains(' ')).then_some(Self { account, stream, consumer })
    }

    /// `jetstream/ACCOUNT/streams/STREAM/obs/CONSUMER`.
    fn stored(text: &'t str) -> Option<Self> {
        let mut parts = text.split(['/', '\\']).filter(|part| !part.is_empty());
        let mut account = "";
        loop {
            match parts.next()? {
                "streams" if !account.is_empty() && name(account) == account => break,
                part => account = part,
            }
        }
        let stream = name(parts.next()?);
        let consumer = if parts.next() == Some("obs") { parts.next().map_or("", name) } else { "" };
        Some(Self { account, stream, consumer })
    }
}

fn name(text: &str) -> &str {
    text.split([' ', '\'', '"']).next().unwrap_or_default().trim_end_matches(':')
}
