//! Reads the TOML files that people write: configurations, own checks and cases.

use std::fs::File;
use std::io::{self, Read as _};
use std::ops::Range;
use std::path::Path;

use nats_hindsight_bundle::encoding::{decode, is_text};
use serde::de::DeserializeOwned;
use sha2::{Digest, Sha256};
use toml::de::DeTable;
use toml_parser::Source;
use toml_parser::lexer::TokenKind;

use crate::excerpt::ConfigError;

/// Most MiB of one file.
const MAX_MIB: u64 = 16;

const MARK: char = '\u{feff}';

/// A TOML file, decoded.
#[derive(Debug)]
pub struct TomlFile {
    path: String,
    /// Without byte order marks, and with `\n` at the end of a line, also within strings.
    text: String,
    /// Digest of the bytes.
    pub(crate) digest: String,
    has_mark: bool,
    has_crlf: bool,
    is_guessed: bool,
    /// The first value whose bytes are in no Unicode encoding.
    doubt: Option<ConfigError>,
}

impl TomlFile {
    /// Reads a file in any encoding that [`decode`] knows.
    ///
    /// # Errors
    /// If it cannot be read, is too large or is not plain text.
    pub fn read(path: &Path) -> io::Result<Self> {
        let too_large =
            || io::Error::other(format!("it is larger than the limit of {MAX_MIB} MiB"));
        let (file, limit) = (File::open(path)?, MAX_MIB << 20);
        if file.metadata()?.len() > limit {
            return Err(too_large());
        }
        // A pipe has no length.
        let mut bytes = Vec::new();
        if file.take(limit + 1).read_to_end(&mut bytes)? as u64 > limit {
            return Err(too_large());
        }
        Self::of_bytes(path.display().to_string(), &bytes)
    }

    pub(crate) fn of_bytes(path: String, bytes: &[u8]) -> io::Result<Self> {
        let decoded = decode(bytes);
        let (text, is_guessed) = (normalized(&decoded.text), decoded.guessed_at.is_some());
        // A comment in a code page may look binary, so valid TOML is always text.
        if let Some(why) = not_plain(bytes).filter(|_| DeTable::parse(&text).is_err()) {
            return Err(io::Error::other(why));
        }
        // A syntax error comes first: it may be due to typographic quotes, which no encoding mends.
        let doubt = (str::from_utf8(bytes).is_err() && DeTable::parse(&text).is_ok()).then(|| {
            let lossy = is_guessed.then(|| normalized(&String::from_utf8_lossy(bytes)));
            let text = lossy.as_deref().unwrap_or(&text);
            let why = "this is neither UTF-8 nor UTF-16, so its letters are ambiguous; save the file as UTF-8";
            Some(ConfigError::new(&path, text, undecoded(text)?, why.to_owned()))
        });
        Ok(Self {
            digest: digest(bytes),
            has_mark: matches!(bytes, [0xef, 0xbb, 0xbf, ..] | [0xff, 0xfe, ..] | [0xfe, 0xff, ..]),
            has_crlf: decoded.text.contains("\r\n"),
            doubt: doubt.flatten(),
            path,
            text,
            is_guessed,
        })
    }

    /// The text, to which the spans of parsed values refer.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The text, unless a value in it rests on a guess at its code page.
    pub(crate) fn certain_text(&self) -> Result<&str, ConfigError> {
        self.doubt.clone().map_or(Ok(&self.text), Err)
    }

    /// Its content.
    ///
    /// # Errors
    /// The first mistake.
    pub fn parse<T: DeserializeOwned>(&self) -> Result<T, ConfigError> {
        let text = self.certain_text()?;
        toml::from_str(text).map_err(|error| ConfigError::of_toml(&self.path, text, &error))
    }

    /// Its content without some keys, which another type reads.
    pub(crate) fn parse_without<T: DeserializeOwned>(
        &self,
        keys: &[&str],
    ) -> Result<T, ConfigError> {
        let text = self.certain_text()?;
        let parsed = DeTable::parse(text).and_then(|mut table| {
            for key in keys {
                table.get_mut().remove(*key);
            }
            T::deserialize(toml::de::Deserializer::from(table))
        });
        parsed.map_err(|error| ConfigError::of_toml(&self.path, text, &error))
    }

    /// Whether a code page was guessed, so that writing the text back may garble a comment.
    pub fn is_guessed(&self) -> bool {
        self.is_guessed
    }

    /// An edited text with the byte order mark and the line endings of this file.
    pub fn as_saved(&self, text: &str) -> String {
        let text = if self.has_crlf { text.replace('\n', "\r\n") } else { text.to_owned() };
        if self.has_mark { format!("{MARK}{text}") } else { text }
    }
}

pub(crate) fn digest(bytes: &[u8]) -> String {
    format!("sha256:{:x}", Sha256::digest(bytes))
}

/// Why bytes are not plain text in one encoding.
fn not_plain(bytes: &[u8]) -> Option<String> {
    // `>>` of Windows PowerShell appends UTF-16 to a file in any encoding.
    if let Some(zero @ 2..) = bytes.iter().position(|byte| *byte == 0)
        && let (before, [0, (1..), 0, (1..), 0, ..]) = bytes.split_at(zero)
        && let line @ 2.. = before.split(|byte| *byte == b'\n').count()
        && is_text(before)
        && !matches!(before, [0xff, 0xfe, ..] | [0xfe, 0xff, ..])
    {
        return Some(format!("its encoding changes to UTF-16 at line {line}; save it as UTF-8"));
    }
    let why = "it is not plain text in UTF-8 or UTF-16, but a binary file or a document of a word processor";
    (!is_text(bytes) || bytes.starts_with(b"{\\rtf")).then(|| why.to_owned())
}

/// Unifies line endings, and removes what joining files leaves behind: a byte order mark at the start of a
/// line, and the Ctrl-Z that `copy` appends on Windows.
fn normalized(text: &str) -> String {
    let lines = text.trim_end_matches('\x1a').split('\n');
    let lines = lines.flat_map(|line| line.trim_end_matches('\r').split('\r'));
    let mut text = String::with_capacity(text.len() + 1);
    for line in lines {
        text.push_str(line.trim_start_matches(MARK));
        text.push('\n');
    }
    text.pop();
    unfenced(&text).unwrap_or(text)
}

/// The text of a file that is one Markdown code block, with the same line numbers.
fn unfenced(text: &str) -> Option<String> {
    let (before, rest) = text.split_once("```").filter(|(before, _)| before.trim().is_empty())?;
    let inner = rest.get(rest.find('\n')?..)?.trim_end().strip_suffix("```")?;
    Some(format!("{before}{inner}"))
}

/// The first replacement character outside a comment.
fn undecoded(text: &str) -> Option<Range<usize>> {
    let tokens = Source::new(text).lex().filter(|token| token.kind() != TokenKind::Comment);
    tokens.map(|token| token.span()).find_map(|span| {
        let at = span.start() + text.get(span.start()..span.end())?.find('\u{fffd}')?;
        Some(at..at + 1)
    })
}
