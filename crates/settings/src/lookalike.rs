//! Characters that word processors, chats and web pages put in place of quotes, spaces and hyphens. They
//! look right, so an error has to name them.

use std::ops::Range;

use toml_parser::Source;
use toml_parser::lexer::TokenKind;

/// What a character is, and what to do about it.
fn describe(c: char) -> Option<(&'static str, &'static str)> {
    Some(match c {
        c if is_quote(c) => ("a typographic quote", "write \" or ' instead"),
        '\u{a0}' | '\u{2007}' | '\u{202f}' => ("a no-break space", "write a plain space instead"),
        c if c.is_whitespace() && !c.is_ascii() => {
            ("a typographic space", "write a plain space instead")
        }
        '\u{2010}'..='\u{2015}' | '\u{2212}' => ("a typographic dash", "write - instead"),
        '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}' => {
            ("an invisible character", "delete it")
        }
        '\0' => ("a zero byte", "if UTF-16 was appended to UTF-8, save both parts as UTF-8"),
        _ => return None,
    })
}

fn is_quote(c: char) -> bool {
    matches!(c, '\u{2018}'..='\u{201f}' | '«' | '»' | '\u{2032}' | '\u{2033}')
}

/// A sentence about the first such character in a text.
pub(crate) fn cause(text: &str) -> Option<String> {
    text.chars().find_map(|c| {
        let (what, advice) = describe(c)?;
        Some(format!("there is {what} (U+{:04X}) here; {advice}", u32::from(c)))
    })
}

/// The first such character that breaks the syntax of TOML in the line at an offset. In comments and strings
/// they are fine, except for a quote that should have closed its string.
pub(crate) fn in_syntax(text: &str, offset: usize) -> Option<Range<usize>> {
    let offset = text.floor_char_boundary(offset);
    let line = text[..offset].rfind('\n').map_or(0, |newline| newline + 1);
    let tokens = Source::new(text).lex().skip_while(|token| token.span().start() < line);
    tokens.take_while(|token| token.kind() != TokenKind::Newline).find_map(|token| {
        let start = token.span().start();
        let raw = text.get(start..token.span().end())?;
        let within = match token.kind() {
            TokenKind::Atom => raw.find(|c| describe(c).is_some()),
            TokenKind::BasicString if !raw.ends_with('"') => raw.rfind(is_quote),
            TokenKind::LiteralString if !raw.ends_with('\'') => raw.rfind(is_quote),
            _ => None,
        }?;
        Some(start + within..start + within + 1)
    })
}
