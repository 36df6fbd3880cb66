//! `docs/messages`: the catalogue of messages, with one page for each family.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use nats_hindsight_messages::Catalogue;
use nats_hindsight_render::message;

const MADE: &str = "<!-- Made by `cargo xtask docs`. -->\n\n";

/// By the name of the file.
pub(crate) fn all() -> BTreeMap<String, String> {
    let catalogue = Catalogue::built_in();
    let mut index = format!(
        "{MADE}# Messages\n\nWhat servers, the `nats` tool and client libraries print. `hindsight explain 10047` and `hindsight explain \"MESSAGE\"` look one up,\nand you can [add your own](../own-messages.md).\n\n| family | name | entries |\n|---|---|--:|\n"
    );
    let mut pages = BTreeMap::new();
    for family in catalogue.families() {
        let entries = catalogue.entries().iter().filter(|entry| entry.family == family.name);
        let sections: Vec<String> = entries.map(message::entry).collect();
        let _ = writeln!(
            index,
            "| [{}]({1}.md) | `{1}` | {2} |",
            family.title,
            family.name,
            sections.len()
        );
        pages.insert(
            format!("{}.md", family.name),
            format!("{MADE}# {}\n\n{}", family.title, sections.join("\n")),
        );
    }
    pages.insert("README.md".to_owned(), index);
    pages
}
