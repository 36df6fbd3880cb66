//! Properties that hold for every size and every damage. The seed is fixed.

use std::sync::LazyLock;

use nats_hindsight_bundle::pasted::{Node, Value};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;

use crate::support::{all_recorded, leaves, only, read, trees};

static TEXTS: LazyLock<Vec<String>> =
    LazyLock::new(|| all_recorded().into_iter().map(|(_, text)| text).collect());

/// Prints a size by the rule of go-humanize: to tenths, and from 10 on to the nearest even unit.
fn humanized(bytes: u64) -> String {
    let power = bytes.ilog(1024);
    let unit = 1024_u128.pow(power);
    let tenths = (u128::from(bytes) * 20 + unit) / (2 * unit);
    let name = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"][power as usize];
    let rounds_up = tenths % 10 > 5 || (tenths % 10 == 5 && tenths / 10 % 2 == 1);
    if tenths < 100 && power > 0 {
        format!("{}.{} {name}", tenths / 10, tenths % 10)
    } else {
        format!("{} {name}", tenths / 10 + u128::from(rounds_up))
    }
}

/// Whether everything that a document of a damaged text says is also said by a document of the whole text.
fn says_nothing_new(damaged: &Node, whole: &[Node]) -> bool {
    let is_placeholder =
        |value: &Value| matches!(value, Value::Text(text) if text.starts_with("(unnamed"));
    whole.iter().map(leaves).any(|whole| {
        leaves(damaged).iter().all(|(path, leaf)| {
            leaf.value == Value::Unknown
                || is_placeholder(&leaf.value)
                || whole.get(path).is_some_and(|known| known.value == leaf.value)
        })
    })
}

/// Composed output of `nats server check` and `stream-check`.
const CHECKS: &[&str] = &[
    "CRITICAL MAIL Crit:1 lagged Warn:old OK:3 peers | peers=3\n",
    "MAIL: WARNING\n\nStatus Detail\n\n│ Status │ Message │\n│ Warning │ old │\n",
    "|Stream Replica|Raft|Status|\n|AA|S-1|IN SYNC|\n|BB|S-2|UNSYNCED|\n",
];

const PIECES: &[&str] = &[
    "\n",
    "│",
    "|",
    "...",
    ": ",
    "*",
    "!",
    "(",
    ")",
    ", ",
    "é",
    "-",
    "╰─",
    "99999999999999999999",
    "16 EiB",
    " of ",
    "```",
    "9999999999y",
    "State:\n",
    "nats: error: ",
    "$ nats s info ",
    "(10008)",
    "Replica: a, current, not seen\n",
];

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 1_000,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_rounded_size_is_exactly_the_sizes_that_print_the_same(bits in any::<u64>(), shift in 1_u32..54) {
        let bytes = (bits >> shift).max(1024);
        let printed = humanized(bytes);
        let stream = only(&format!("|Name|Created|Messages|Size|\n|A||1|{printed}|\n"));
        let Value::Rounded(range) = stream.get("state.bytes").unwrap().value else { panic!("{printed}") };
        prop_assert!((range.low..=range.high).contains(&bytes));
        prop_assert_eq!([humanized(range.low), humanized(range.high)], [printed.clone(), printed.clone()]);
        prop_assert!(humanized(range.low - 1) != printed && humanized(range.high + 1) != printed);
    }

    #[test]
    fn a_cut_never_changes_a_value(text in any::<Index>(), at in any::<Index>()) {
        let text = text.get(&TEXTS);
        let cut = &text[..text.floor_char_boundary(at.index(text.len()))];
        let whole = trees(text);
        for damaged in trees(cut) {
            prop_assert!(says_nothing_new(&damaged, &whole), "{cut}\n{}", damaged.to_json());
        }
    }

    #[test]
    fn an_elision_never_changes_a_value(text in any::<Index>(), at in any::<Index>(), count in 1_usize..12) {
        let text = text.get(&TEXTS);
        let mut lines: Vec<_> = text.lines().collect();
        let first = at.index(lines.len());
        lines.splice(first..(first + count).min(lines.len()), ["..."]);
        let elided = lines.join("\n") + "\n";
        let whole = trees(text);
        for damaged in trees(&elided) {
            prop_assert!(says_nothing_new(&damaged, &whole), "{elided}\n{}", damaged.to_json());
        }
    }

    #[test]
    fn any_damage_keeps_every_line_number_within_the_text(
        mut text in prop_oneof![3 => select(&TEXTS[..]), 1 => select(CHECKS).prop_map(str::to_owned)],
        edits in prop::collection::vec((any::<Index>(), 0_usize..30, select(PIECES)), 1..12),
    ) {
        for (at, length, piece) in edits {
            let start = text.floor_char_boundary(at.index(text.len()));
            text.replace_range(start..text.floor_char_boundary(start + length), piece);
        }
        let lines = 1..=u32::try_from(text.lines().count()).unwrap();
        prop_assert!(read(&text).remarks.iter().all(|remark| lines.contains(&remark.line)));
        for tree in trees(&text) {
            prop_assert!(leaves(&tree).values().all(|leaf| lines.contains(&leaf.line)));
        }
    }
}
