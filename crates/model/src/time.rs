//! Times in replies.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;

/// Reads a time in RFC 3339.
pub(crate) fn parse(text: &str) -> Option<Timestamp> {
    usual(text).or_else(|| text.parse().ok())
}

/// Reads a time as servers write it: in UTC, and without zeros at the end of its fraction. Such a time is written
/// back as the same text. A stream and its consumer have ten of them, and the parser for all forms is slower.
pub(crate) fn usual(text: &str) -> Option<Timestamp> {
    let (whole, rest) = text.as_bytes().split_first_chunk::<19>()?;
    let nanos = match rest {
        b"Z" => 0,
        [b'.', fraction @ .., b'Z'] if fraction.len() <= 9 && *fraction.last()? != b'0' => {
            (fraction.len()..9).fold(number(fraction)?, |nanos, _| nanos * 10)
        }
        _ => return None,
    };
    if [whole[4], whole[7], whole[10], whole[13], whole[16]] != *b"--T::" {
        return None;
    }
    let year = i16::try_from(number(&whole[..4])?).ok()?;
    let two = |at: usize| i8::try_from(number(&whole[at..at + 2])?).ok();
    let time = DateTime::new(year, two(5)?, two(8)?, two(11)?, two(14)?, two(17)?, nanos);
    Offset::UTC.to_timestamp(time.ok()?).ok()
}

/// Up to nine digits.
#[inline]
fn number(digits: &[u8]) -> Option<i32> {
    digits.iter().try_fold(0_i32, |sum, digit| {
        digit.is_ascii_digit().then(|| sum.wrapping_mul(10).wrapping_add(i32::from(digit - b'0')))
    })
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn a_time_is_usual_if_it_is_written_back_as_it_came(
            text in "(0001|1969|202[0-9]|9999)-(0[0-9]|1[23])-[0-3][0-9](T|T|t)[0-2][0-4]:[0-6]0:[0-6][09](\\.[0-9]{0,10})?(Z|Z|Z|\\+01:00|)",
        ) {
            let wanted = text.parse::<Timestamp>().ok().filter(|time| time.to_string() == text);
            prop_assert_eq!(super::usual(&text), wanted);
        }
    }
}
