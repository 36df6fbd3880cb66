//! An event as one line that a chat can show.
//!
//! Whoever can connect to a server chooses the names of connections, streams and services. A chat must
//! not turn such a name into a mention or a link. Chats differ in their markup, and some find links
//! even in code spans, so the characters that begin one are put into brackets: `[@]here`,
//! `example[.]org`.

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::Finding;

/// Most columns of the label of the system, and of the sentence. Chats limit the length of a message.
const SYSTEM: usize = 100;
const SAYS: usize = 500;

/// `mark` is the severity of the finding, or says that it is over.
pub(super) fn message(mark: &str, system: &str, finding: &Finding) -> String {
    let system = inert(&plain::cut(system, SYSTEM));
    let says = inert(&plain::cut(&finding.says.to_string(), SAYS));
    format!("[{mark}] {system}: {says} ({} {})", finding.code, finding.id)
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
    use super::inert;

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
