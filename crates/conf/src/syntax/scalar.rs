//! Strings, numbers and the other values that contain no further values.

use super::Data;
use super::cursor::Cursor;

/// What is wrong, in words that never come from the input.
pub(super) type Problem = &'static str;

const OPEN_QUOTE: Problem = "a quote is never closed";
const TOO_LARGE: Problem = "a number is too large; if it is a string, it needs quotes";

const WORD_ENDS: &str = " \t\r\n;,}]";
/// A closing bracket is not among them.
const NUMBER_ENDS: &str = " \t\r\n;,}";
/// In rising order of size.
const UNITS: &str = "kmgtpe";

pub(super) enum Scalar<'a> {
    Plain(Data),
    Variable(&'a str),
    /// `${NAME}`, which only a program such as `envsubst` fills in.
    Template,
    /// A string such as `4e2abc`.
    NumberLike(Data),
    OddSuffix,
}

pub(super) fn read<'a>(cursor: &mut Cursor<'a>) -> Result<Scalar<'a>, Problem> {
    match cursor.peek() {
        Some('\'') => quoted(cursor).map(text),
        Some('"') => {
            cursor.advance();
            let content = unescape(cursor, "", |it| it == '"')?;
            if cursor.eat("\"") { Ok(text(&content)) } else { Err(OPEN_QUOTE) }
        }
        Some('(') => parenthesized(cursor).map(text),
        Some('-' | '0'..='9') => number(cursor),
        Some('.') => Err("a value that begins with a dot needs quotes"),
        Some('\r' | '\n') => Err("a value must begin on the line of its key"),
        _ => word(cursor),
    }
}

/// The text between the quote at the cursor and the next one of its kind, without escapes.
pub(super) fn quoted<'a>(cursor: &mut Cursor<'a>) -> Result<&'a str, Problem> {
    let quote = cursor.advance();
    let content = cursor.take_while(|it| Some(it) != quote);
    cursor.advance().map(|_| content).ok_or(OPEN_QUOTE)
}

pub(super) fn include_path<'a>(cursor: &mut Cursor<'a>) -> Result<&'a str, Problem> {
    if cursor.is_at("'\"") {
        return quoted(cursor);
    }
    if cursor.is_at("[{(\\-0123456789") {
        return Err("the path of this include needs quotes");
    }
    let path = cursor.take_while(|it| !" \t\r\n;}'".contains(it));
    cursor.eat("'");
    if path.is_empty() { Err("an include needs a path on the same line") } else { Ok(path) }
}

fn text(content: &str) -> Scalar<'static> {
    Scalar::Plain(Data::Text(content.into()))
}

fn word<'a>(cursor: &mut Cursor<'a>) -> Result<Scalar<'a>, Problem> {
    let start = *cursor;
    let content = rest_of_word(cursor, start)?;
    let written = cursor.since(start);
    if written.starts_with("${") && cursor.eat("}") {
        while cursor.take_while(|it| !WORD_ENDS.contains(it)).contains("${") && cursor.eat("}") {}
        return Ok(Scalar::Template);
    }
    if written != content || written.starts_with("$2a$") {
        return Ok(text(&content));
    }
    Ok(match written.to_ascii_lowercase().as_str() {
        "true" | "yes" | "on" => Scalar::Plain(Data::Bool(true)),
        "false" | "no" | "off" => Scalar::Plain(Data::Bool(false)),
        _ => written.strip_prefix('$').map_or_else(|| text(written), Scalar::Variable),
    })
}

/// A single quote also ends an unquoted string, and is discarded.
fn rest_of_word<'a>(cursor: &mut Cursor<'a>, start: Cursor<'a>) -> Result<String, Problem> {
    let beginning = cursor.since(start);
    let content = unescape(cursor, beginning, |it| it == '\'' || WORD_ENDS.contains(it))?;
    cursor.eat("'");
    Ok(content)
}

fn unescape(
    cursor: &mut Cursor<'_>,
    beginning: &str,
    is_end: fn(char) -> bool,
) -> Result<String, Problem> {
    let mut bytes = beginning.as_bytes().to_vec();
    loop {
        bytes.extend_from_slice(cursor.take_while(|it| it != '\\' && !is_end(it)).as_bytes());
        if !cursor.eat("\\") {
            return Ok(String::from_utf8_lossy(&bytes).into_owned());
        }
        bytes.push(match cursor.advance() {
            Some('t') => b'\t',
            Some('n') => b'\n',
            Some('r') => b'\r',
            Some('"') => b'"',
            Some('\\') => b'\\',
            Some('x') => hex_byte(cursor).ok_or("a hexadecimal escape needs two digits")?,
            _ => {
                return Err(
                    "a backslash begins an unknown escape; double it, or use single quotes",
                );
            }
        });
    }
}

fn hex_byte(cursor: &mut Cursor<'_>) -> Option<u8> {
    let high = cursor.advance()?.to_digit(16)?;
    let low = cursor.advance()?.to_digit(16)?;
    u8::try_from(high * 16 + low).ok()
}

fn parenthesized<'a>(cursor: &mut Cursor<'a>) -> Result<&'a str, Problem> {
    cursor.advance();
    let start = *cursor;
    loop {
        cursor.take_while(|it| it != '\n');
        if !cursor.eat("\n") {
            return Err(if start.rest().contains("\n)\r\n") {
                "a text in parentheses cannot be closed in a file with Windows line endings"
            } else {
                "a text in parentheses must end with a line that has only the closing parenthesis"
            });
        }
        let content = cursor.since(start);
        if cursor.eat(")") {
            match cursor.peek() {
                Some('\n') => return Ok(content),
                // At the very end of a file, the server keeps the parenthesis.
                None => return Ok(cursor.since(start)),
                Some(_) => {}
            }
        }
    }
}

fn number<'a>(cursor: &mut Cursor<'a>) -> Result<Scalar<'a>, Problem> {
    let start = *cursor;
    let is_negative = cursor.eat("-");
    if cursor.take_while(|it| it.is_ascii_digit()).is_empty() {
        return Err("a value that begins with a hyphen needs quotes");
    }
    let digits = cursor.since(start);
    match cursor.peek() {
        Some('.') => dotted(cursor, start),
        Some(unit) if UNITS.contains(unit.to_ascii_lowercase()) => {
            cursor.advance();
            let binary_mark = cursor.take_while(|it| "bBiI".contains(it));
            if cursor.is_at_end() || cursor.is_at(NUMBER_ENDS) {
                return sized(digits, unit, binary_mark);
            }
            let is_number_like = cursor.is_at("0123456789");
            let data = Data::Text(rest_of_word(cursor, start)?.into());
            Ok(if is_number_like { Scalar::NumberLike(data) } else { Scalar::Plain(data) })
        }
        Some('-') if !is_negative => time(cursor, start),
        Some(next) if !is_negative && !NUMBER_ENDS.contains(next) => {
            // This character joins the string even if it is a bracket, a quote or a backslash.
            cursor.advance();
            Ok(text(&rest_of_word(cursor, start)?))
        }
        _ => {
            let value = digits.parse().map_err(|_| TOO_LARGE)?;
            Ok(Scalar::Plain(Data::Integer { value, has_suffix: false }))
        }
    }
}

fn sized(digits: &str, unit: char, binary_mark: &str) -> Result<Scalar<'static>, Problem> {
    let count: i64 = digits.parse().map_err(|_| TOO_LARGE)?;
    let base = match binary_mark.to_ascii_lowercase().as_str() {
        "" => 1000,
        "b" | "i" | "ib" => 1024,
        _ => return Ok(Scalar::OddSuffix),
    };
    let rank = UNITS.find(unit.to_ascii_lowercase()).unwrap_or(0);
    // The server lets the product overflow.
    let value = (0..=rank).fold(count, |value, _| value.wrapping_mul(base));
    Ok(Scalar::Plain(Data::Integer { value, has_suffix: true }))
}

/// A decimal number or, with a second dot, an address.
fn dotted<'a>(cursor: &mut Cursor<'a>, start: Cursor<'a>) -> Result<Scalar<'a>, Problem> {
    const NEEDS_QUOTES: Problem = "a string that begins with digits and a dot needs quotes";
    cursor.advance();
    if cursor.take_while(|it| it.is_ascii_digit()).is_empty() {
        return Err(NEEDS_QUOTES);
    }
    let is_address = cursor.is_at(".");
    if is_address {
        cursor.take_while(|it| it.is_ascii_digit() || ".:-".contains(it));
    }
    let has_letter = cursor.peek().is_some_and(char::is_alphabetic);
    if is_address {
        return if has_letter { Err(NEEDS_QUOTES) } else { Ok(text(cursor.since(start))) };
    }
    if has_letter {
        return Err("a size must be a whole number, and a duration with a fraction needs quotes");
    }
    match cursor.since(start).parse::<f64>() {
        Ok(value) if value.is_finite() => Ok(Scalar::Plain(Data::Float(value))),
        _ => Err(TOO_LARGE),
    }
}

fn time<'a>(cursor: &mut Cursor<'a>, start: Cursor<'a>) -> Result<Scalar<'a>, Problem> {
    *cursor = start;
    let fits = |shape: char, found: char| {
        if shape == '9' { found.is_ascii_digit() } else { found == shape }
    };
    if !"9999-99-99T99:99:99Z"
        .chars()
        .all(|shape| cursor.advance().is_some_and(|it| fits(shape, it)))
    {
        return Err("a value that begins with digits and a hyphen needs quotes");
    }
    let written = cursor.since(start);
    let is_leap_second = written.ends_with("60Z");
    if is_leap_second || written.trim_end_matches('Z').parse::<jiff::civil::DateTime>().is_err() {
        return Err("the date or the time of day does not exist");
    }
    Ok(Scalar::Plain(Data::Time(written.into())))
}
