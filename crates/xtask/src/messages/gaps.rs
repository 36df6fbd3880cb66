//! Which messages of the server a catalogue lacks.

use nats_hindsight_messages::{Catalogue, Setting};
use regex::Regex;

use super::source::Printed;

pub(super) fn lacking<'a>(
    printed: &'a [Printed],
    catalogue: &Catalogue,
) -> Result<Vec<&'a Printed>, regex::Error> {
    let placeholder = Regex::new(r"%[-+#0-9.]*[a-zA-Z]|\{\w+\}")?;
    let is_known = |one: &Printed| {
        let sample =
            placeholder.replace_all(&one.format.replace("%q", "\"1\""), "1").replace("%%", "%");
        // A single word before a placeholder only passes on another message.
        let words = sample.split(' ').filter(|word| word.contains(char::is_alphabetic)).count();
        let has_words = words > 1 || (words == 1 && sample == one.format);
        // What stands before the first word is a connection or a prefix, which is read separately.
        let first_word = sample.find(char::is_alphabetic).unwrap_or(0);
        let begins = |text: &str| {
            catalogue.search(text, Setting::ServerLog).first().is_some_and(|it| it.range.start == 0)
        };
        one.code.is_none_or(|code| catalogue.with_code(code).is_some())
            && (!has_words || begins(&sample) || begins(&sample[first_word..]))
    };
    Ok(printed.iter().filter(|one| !is_known(one)).collect())
}
