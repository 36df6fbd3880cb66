//! `docs/configuration.md` describes the configuration that this crate reads.

use std::collections::BTreeSet;

use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::settings::Settings;
use toml::de::DeTable;

use crate::config::{self, SECTIONS};

fn examples() -> Vec<String> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/configuration.md");
    let page = std::fs::read_to_string(path).unwrap();
    let blocks = page.split("```toml\n").skip(1);
    blocks.map(|block| block.split("```").next().unwrap().to_owned()).collect()
}

#[test]
fn every_example_is_a_valid_configuration() {
    for example in examples() {
        let read =
            config::read("configuration.md", &example, &Rules::default(), &mut Settings::default());
        assert!(read.is_ok(), "{read:?} in:\n{example}");
    }
}

#[test]
fn every_top_level_key_has_an_example() {
    let mut shown = BTreeSet::new();
    for example in examples() {
        let root = DeTable::parse(&example).unwrap();
        shown.extend(root.get_ref().keys().map(|key| key.get_ref().to_string()));
    }
    let missing: Vec<_> = SECTIONS.iter().filter(|key| !shown.contains(**key)).collect();
    assert!(missing.is_empty(), "docs/configuration.md has no example of {missing:?}");
}
