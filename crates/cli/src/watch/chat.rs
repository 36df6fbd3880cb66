//! Events as text that a chat can show.
//!
//! Whoever can connect to a server chooses the names of connections, streams and services. A chat must
//! not turn such a name into a mention or a link. Chats differ in their markup, and some find links
//! even in code spans, so the characters that begin one are put into brackets: `[@]here`,
//! `example[.]org`.

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Invocation, Sentence};

use super::groups::{Group, Item};

/// Most columns of the label of the system, and of the sentence. Chats limit the length of a message.
const SYSTEM: usize = 100;
const SAYS: usize = 500;

/// Most effects that a message lists.
const EFFECTS: usize = 10;

/// One event in one line.
pub(super) fn message(system: &str, item: Item<'_>) -> String {
    let step = item.first_step().map(|step| format!(". {}", first_step(step)));
    line(Some(system), item) + &step.unwrap_or_default()
}

/// The causes, their effects as a list, and the first step.
pub(super) fn group(system: &str, group: &Group<'_>) -> String {
    let mut lines: Vec<String> = Vec::new();
    for (items, system, bullet) in [(&group.causes, Some(system), ""), (&group.effects, None, "• ")]
    {
        lines.extend(
            items.iter().take(EFFECTS).map(|item| bullet.to_owned() + &line(system, *item)),
        );
        let more = items.len().saturating_sub(EFFECTS);
        lines.extend((more > 0).then(|| format!("{bullet}and {more} more")));
    }
    lines.extend(group.root_cause().map(|says| format!("Cause: {}", sentence(says))));
    lines.extend(group.first_step().map(first_step));
    lines.join("\n")
}

fn line(system: Option<&str>, item: Item<'_>) -> String {
    let system = system.map(|system| inert(&plain::cut(system, SYSTEM)) + ": ").unwrap_or_default();
    let (finding, says) = (item.finding, sentence(&item.finding.says));
    format!("[{}] {system}{says} ({} {})", item.mark(), finding.code, finding.id)
}

fn sentence(sentence: &Sentence) -> String {
    inert(&plain::cut(&sentence.to_string(), SAYS))
}

/// A command that had to be escaped or cut would name something else, so it is left out.
fn first_step((step, command): (&Sentence, Option<&Invocation>)) -> String {
    let step = format!("First step: {}", sentence(step));
    let Some(command) = command else { return step };
    let line = command.line();
    if line.len() > SAYS || inert(&line) != line {
        return format!("{step} (`hindsight analyze` shows the command)");
    }
    let account = command.run_in().map(|name| format!(" ({})", inert(&plain::cut(&name, SYSTEM))));
    format!("{step}: `{line}`{}", account.unwrap_or_default())
}

fn inert(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for (at, c) in text.char_indices() {
        let next = text[at + c.len_utf8()..].chars().next();
        let begins_markup = match c {
            '@' => true,
            // Channels.
            '#' | '~' => next.is_some_and(char::is_alphanumeric),
            // Schemes, but not times or ports.
            ':' => next.is_some_and(|next| !next.is_whitespace() && !next.is_ascii_digit()),
            // Host names, but not versions or addresses.
            '.' => next.is_some_and(char::is_alphabetic) || ends_with_www(&text[..at]),
            _ => false,
        };
        match c {
            '&' => safe.push_str("&amp;"),
            '<' => safe.push_str("&lt;"),
            '>' => safe.push_str("&gt;"),
            // A name must not end the code span of a command, or pass for one.
            '`' => safe.push('\''),
            // `[text](target)` is a link in Markdown.
            '(' if safe.ends_with(']') => safe.push_str(" ("),
            c if begins_markup => safe.extend(['[', c, ']']),
            c => safe.push(c),
        }
    }
    safe
}

fn ends_with_www(text: &str) -> bool {
    text.as_bytes().last_chunk::<3>().is_some_and(|end| end.eq_ignore_ascii_case(b"www"))
}

#[cfg(test)]
mod tests {
    use super::{Invocation, first_step, inert};

    #[test]
    fn a_command_is_shown_whole_or_not_at_all() {
        let shown = |name: &str| {
            let command = ["nats", "stream", "info", name].map(str::to_owned).to_vec();
            let command =
                Invocation { command, account: Some("@A".into()), ..Invocation::default() };
            first_step((&"look".into(), Some(&command)))
        };
        assert_eq!(shown("ORDERS"), "First step: look: `nats stream info ORDERS` (account [@]A)");
        for name in ["a`b", "@here", "<!channel>", "evil.example", &"x".repeat(600)] {
            assert_eq!(shown(name), "First step: look (`hindsight analyze` shows the command)");
        }
    }

    #[test]
    fn ordinary_sentences_stay_as_they_are() {
        let says = "a_3 runs 2.15.1 (10.0.0.1:4222) since 12:20:58: 90% of max_payload, 注文.";
        assert_eq!(inert(says), says);
    }

    #[test]
    fn no_name_is_a_mention_or_a_link() {
        for (name, shown) in [
            ("<!channel> & <@U1>", "&lt;!channel&gt; &amp; &lt;[@]U1&gt;"),
            ("@here #ops ~town", "[@]here [#]ops [~]town"),
            ("<https://a.example|b>", "&lt;https[:]//a[.]example|b&gt;"),
            ("[a](//1) @(b)", "[a] (//1) [@] (b)"),
            ("WWW.1a mailto:b", "WWW[.]1a mailto[:]b"),
            ("&lt;!here&gt;", "&amp;lt;!here&amp;gt;"),
        ] {
            assert_eq!(inert(name), shown);
        }
    }

    #[test]
    fn no_combination_of_characters_makes_markup() {
        let pieces = ["a", "www", "é", "@", "#", ":", "/", ".", "<", "[", "]", "(", "\\"];
        let mut names = vec![String::new()];
        for _ in 0..4 {
            names = names
                .iter()
                .flat_map(|name| pieces.map(|piece| format!("{name}{piece}")))
                .collect();
        }
        for name in names {
            let shown = inert(&name);
            let markup = ["<", "](", "@a", "#a", ":/", ":a", ".a", ".é", "www."];
            assert!(!markup.iter().any(|markup| shown.contains(markup)), "{name}: {shown}");
        }
    }
}
