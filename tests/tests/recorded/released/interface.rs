//! This build offers every item in the list of each release.

use std::collections::BTreeSet;
use std::fs;
use std::sync::LazyLock;

use nats_hindsight_testkit::command_line;
use nats_hindsight_tests::released;

use super::this_build;

static OFFERED: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let build = this_build();
    &command_line::offered(&build.program).unwrap() | &build.offered().unwrap()
});

fn lost(released: &str) -> Vec<&str> {
    command_line::lost(&this_build().program, released, &OFFERED)
}

#[test]
fn nothing_that_a_release_offered_is_gone() {
    for path in released::stored("hindsight.txt").unwrap() {
        let list = fs::read_to_string(&path).unwrap();
        let lost = lost(&list);
        assert!(
            lost.is_empty(),
            "these items of {} are gone:\n{}",
            path.display(),
            lost.join("\n")
        );
    }
}

#[test]
fn an_item_that_this_build_lacks_is_named() {
    let never_offered = [
        "command analyse",
        "flag analyze --whole",
        "flag analyze --from",
        "option analyze --full",
        "option collect -x",
        "value analyze --format yaml",
        "default analyze --fail-on info",
        "variable collect NATS_PASS",
        "exit analyze fixtures/tie => 0",
        "config accepted.since",
        "threshold SERVER_002 old",
        "json report .systems[].findings[].code number",
        "column servers.colour text",
        "metric hindsight_up",
    ];
    assert_eq!(lost(&never_offered.join("\n")), never_offered);
}

#[test]
fn a_flag_that_remains_as_a_hidden_alias_is_not_gone() {
    let alias = "option collect --tlsca";
    assert!(!OFFERED.contains(alias));
    assert_eq!(lost(alias), [""; 0]);
}
