//! A step of a declared check: words, and the commands among them.

use std::ops::Range;

use super::line::{self, Line};
use super::template::{self, About, Part, Placeholders};
use crate::report::{Command, Phrase};

/// Words with which a sentence goes on behind a command that has no backticks.
const PROSE: &str =
    "and then to for or if on in as with which that shows tells lists prints gives will - – —";

/// Most words of a command without backticks.
const LONGEST: usize = 64;

#[derive(Debug)]
pub(super) struct Step {
    pieces: Vec<Piece>,
    /// Whether it changes the system.
    pub(super) changes: bool,
}

#[derive(Debug)]
enum Piece {
    Words(Vec<Part>),
    Command(Line),
}

impl Step {
    /// `changes` says that it is declared as changing.
    pub(super) fn read(text: &str, mut changes: bool, placeholders: &mut Placeholders) -> Self {
        let (mut pieces, mut done) = (Vec::new(), 0);
        for place in commands(text) {
            pieces.push(Piece::Words(placeholders.read(&text[done..place.start])));
            let line = Line::read(text[place.clone()].trim_matches('`'), placeholders);
            changes |= line.changes;
            pieces.push(Piece::Command(line));
            done = place.end;
        }
        pieces.push(Piece::Words(placeholders.read(&text[done..])));
        Self { pieces, changes }
    }

    /// Its sentence and its command for a row. Commands after the first one stay in the sentence.
    pub(super) fn about(&self, about: About<'_>) -> (Phrase, Option<Command>) {
        let (mut phrase, mut command, mut is_named) = (Phrase::default(), None, false);
        for (at, piece) in self.pieces.iter().enumerate() {
            phrase = match piece {
                Piece::Words(parts) => template::add(phrase, parts, about, &mut is_named),
                Piece::Command(line) => {
                    let lead = if phrase == Phrase::default() { "run " } else { "" };
                    match line.command(about).filter(|_| at == 1) {
                        Some(first) => {
                            command = Some(if self.changes { first.changing() } else { first });
                            phrase.text(lead).text(self.in_place_of_command())
                        }
                        None => phrase.text(lead).name(&line.text(about)),
                    }
                }
            };
        }
        (phrase, command)
    }

    /// Outputs show the command below its step.
    fn in_place_of_command(&self) -> &'static str {
        let Some(Piece::Words(before)) = self.pieces.first() else { return "" };
        match before.last() {
            Some(Part::Text(text)) if text.trim_end().ends_with(':') => "run this command",
            _ => "this command",
        }
    }
}

/// The places of the commands in a step: in backticks, or a command of the `nats` tool without them.
pub(super) fn commands(text: &str) -> Vec<Range<usize>> {
    let (mut all, mut done) = (Vec::new(), 0);
    let ticks: Vec<usize> = text.match_indices('`').map(|(at, _)| at).collect();
    for [open, close] in ticks.as_chunks().0 {
        all.extend(bare(text, done..*open));
        done = close + 1;
        if is_command(&text[open + 1..*close]) {
            all.push(*open..done);
        }
    }
    all.extend(bare(text, done..text.len()));
    all
}

/// Backticks also enclose settings, such as `max_age: 1h`.
fn is_command(code: &str) -> bool {
    let mut words = code.split_whitespace();
    let (Some(program), Some(next)) = (words.next(), words.next()) else { return false };
    let is_name = |c: char| c.is_ascii_alphanumeric() || "-_./".contains(c);
    program.chars().all(is_name)
        && !program.starts_with('-')
        && !next.starts_with(['=', '<', '>'])
        && (program == "nats" || has_placeholder(code))
}

fn has_placeholder(text: &str) -> bool {
    let is_key = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_';
    text.split('{').skip(1).any(|rest| rest.trim_start_matches(is_key).starts_with('}'))
}

/// The commands of the `nats` tool in a part of a text. Each ends where the sentence goes on.
fn bare(text: &str, within: Range<usize>) -> Vec<Range<usize>> {
    let (mut words, mut at) = (Vec::new(), within.start);
    for piece in text[within].split_inclusive(char::is_whitespace) {
        words.extend(Some((at, piece.trim_end())).filter(|(_, word)| !word.is_empty()));
        at += piece.len();
    }
    let (mut all, mut next) = (Vec::new(), 0);
    for (first, (start, _)) in words.iter().enumerate().filter(|(_, (_, word))| *word == "nats") {
        if first < next {
            continue;
        }
        let (mut own, mut end, mut is_quoted) = (Vec::new(), *start, false);
        for (at, word) in words[first..].iter().take(LONGEST) {
            if !is_quoted && (PROSE.split(' ').any(|prose| prose == *word) || word.starts_with('('))
            {
                break;
            }
            is_quoted ^= word.matches(['\'', '"']).count() % 2 == 1;
            let kept = if is_quoted { word } else { word.trim_end_matches([',', '.', ';', ':']) };
            own.push(kept);
            end = at + kept.len();
            if kept.len() < word.len() {
                break;
            }
        }
        let leads = *start == 0 && has_placeholder(&text[..end]);
        if leads || line::is_of_nats(&own) {
            all.push(*start..end);
            next = first + own.len();
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use nats_hindsight_model::rows::{Cell, TableKind};
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;
    use crate::own::table::Table;
    use crate::report::{Claim, Invocation, Sentence, Subject, Verb};

    /// The sentence and the command of a step about a stream, or about its consumer `billing`.
    fn told(text: &str, table: TableKind, stream: &str) -> (String, Option<Invocation>) {
        let (account, account_id, stream) = ("APP".into(), "AB12".into(), stream.into());
        let (domain, cluster) = ("".into(), "A".into());
        let subject = if table == TableKind::Streams {
            Subject::Stream { account, account_id, domain, cluster, stream }
        } else {
            let consumer = "billing".into();
            Subject::Consumer { account, account_id, domain, cluster, stream, consumer }
        };
        let about = About { subject: &subject, cell: &|_| Some(Cell::Unsigned(2048)) };
        let (phrase, command) =
            Step::read(text, false, &mut Placeholders::of(Table::Replies(table))).about(about);
        let said = Claim::new(Verb::BE, "", phrase).steps_about(&Sentence::from("SUBJECT"));
        (said[0].to_string(), command.and_then(|command| command.about(&subject)))
    }

    #[test]
    fn a_command_is_found_however_it_is_written() {
        let info = "nats stream info ORDERS";
        for (text, says, line) in [
            ("nats stream info {}", "run this command", info),
            ("`nats stream info {}`", "run this command", info),
            ("run nats stream info {stream}.", "run this command.", info),
            ("nats stream info '{}' and read it", "run this command and read it", info),
            (
                "check {} with `nats stream info {name}`",
                "check SUBJECT with this command",
                "nats stream info 2048",
            ),
            ("see {bytes}: nats stream info {}", "see 2 KiB: run this command", info),
            ("`nats sub {}.> --count=1`", "run this command", "nats sub 'ORDERS.>' --count=1"),
            ("`ls -l \"/a b/{stream}\"`", "run this command", "ls -l '/a b/ORDERS'"),
            (
                "`nats stream ls` or `nats stream info {}`",
                "run this command or nats stream info ORDERS",
                "nats stream ls",
            ),
            ("nats stream info {} -j|jq .state", "run nats stream info ORDERS -j|jq .state", ""),
            ("set `max_age: 1h` of {}", "set `max_age: 1h` of SUBJECT", ""),
            (
                "restart the nats server of stream {}",
                "restart the nats server of stream ORDERS",
                "",
            ),
            ("send {\"a\": 1} to ${HOME}", "send {\"a\": 1} to ${HOME}", ""),
        ] {
            let (said, command) = told(text, TableKind::Streams, "ORDERS");
            assert_eq!((&*said, &*command.unwrap_or_default().line()), (says, line), "{text}");
        }
    }

    #[test]
    fn a_consumer_is_named_as_each_command_needs_it() {
        for (text, line) in [
            ("nats consumer info {}", "nats consumer info ORDERS billing"),
            ("nats consumer info {stream} {}", "nats consumer info ORDERS billing"),
            ("nats consumer report {}", "nats consumer report ORDERS"),
            ("nats stream info {}", "nats stream info ORDERS"),
            (
                "nats consumer cluster step-down {}",
                "nats consumer cluster step-down ORDERS billing",
            ),
        ] {
            let command = told(text, TableKind::Consumers, "ORDERS").1.unwrap();
            assert_eq!((&*command.line(), command.changes), (line, text.contains("step-down")));
        }
    }

    #[test]
    fn a_name_is_one_argument_and_never_a_flag() {
        let line = |text, name| told(text, TableKind::Streams, name).1.unwrap().line();
        assert_eq!(line("nats stream info {} -j", "--force"), "nats stream info -j -- --force");
        assert_eq!(line("nats stream info '{}'", "$(id);{}"), "nats stream info '$(id);{}'");
        let torn = told("nats stream edit {} --description old", TableKind::Streams, "-f");
        assert_eq!(torn, ("run nats stream edit {} --description old".to_owned(), None));
        let piped = |name| told("`nats stream info '{}' | less`", TableKind::Streams, name).0;
        assert_eq!(piped("a;b"), "run nats stream info 'a;b' | less");
        assert_eq!(piped("--force"), "run nats stream info '{}' | less");
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn no_command_gets_the_words_of_a_sentence(
            text in "(nats stream info |nats |and |\\{\\}|\\{stream\\}|[`'\"{}|.$é \u{2003}a-]){0,16}",
        ) {
            let (said, command) = told(&text, TableKind::Consumers, "ORDERS");
            prop_assert!(!command.unwrap_or_default().line().contains("SUBJECT"));
            prop_assert!(said.matches("SUBJECT").count() <= 1);
        }
    }
}
