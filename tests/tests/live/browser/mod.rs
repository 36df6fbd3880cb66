//! The HTML report in a real Chromium, driven by `page.py`.

use std::path::Path;
use std::process::{Command, Output};

use nats_hindsight_analyzer::report::Report;
use nats_hindsight_render::html;
use nats_hindsight_testkit::{chromium, hindsight, playwright, workspace_root};
use nats_hindsight_tests::figures::{largest, with_every_name};

const SCRIPT: &str = include_str!("page.py");

/// Recordings whose pages are looked at: nothing wrong, one finding, over, open, and hostile names.
const PAGES: [&str; 6] =
    ["healthy", "rolling-upgrade", "hung-server", "hung-for-long", "clean-stop", "hostile-names"];

/// The same for curves, gateways, leaf nodes, and one archive.
const WITH_FIGURES: [&str; 4] =
    ["owners-limits", "supercluster", "leaf-nodes", "bundles/healthy/epoch-000.zip"];

/// A name that tries to be markup, turns the direction of text, and is too long for any line.
fn hostile() -> String {
    format!("</textarea></title>\"'><img src=x onerror=alert(1)>`\u{202e}{}", "W".repeat(200))
}

/// What the accepted pictures show. They are about layout, and a new check should not change them.
const PICTURED: [&str; 2] = [
    "--check",
    "HINT_001,HINT_002,HINT_003,HINT_004,SERVER_002,SERVICE_001,SERVICE_002,SKEW_001,SKEW_002,SKEW_003",
];

/// Writes the report of a recording into a folder.
fn write_page(fixture: &str, folder: &Path, checks: &[&str]) {
    let page = folder.join(Path::new(fixture).file_name().unwrap()).with_extension("html");
    let mut command = Command::new(hindsight().unwrap());
    command.current_dir(workspace_root()).arg("analyze").arg(format!("fixtures/{fixture}"));
    let report = format!("html={}", page.display());
    command.args(["--fail-on", "never", "--report", &report]).args(checks);
    let output = command.output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

/// Runs the functions of the script whose names begin like this.
fn run(tests: &str) -> Output {
    let folder = tempfile::tempdir().unwrap();
    let checks: &[&str] = if tests == "pictures" { &PICTURED } else { &[] };
    // A page is only made for the functions that open it.
    let functions = SCRIPT.split("\ndef test_").filter(|function| function.starts_with(tests));
    let functions: String = functions.collect();
    let is_opened = |page: &str| {
        let name = Path::new(page).file_stem().unwrap().to_str().unwrap();
        functions.contains("PAGES") || functions.contains(&format!("\"{name}\""))
    };
    for fixture in PAGES.into_iter().chain(WITH_FIGURES).filter(|page| is_opened(page)) {
        write_page(fixture, folder.path(), checks);
    }
    let write = |name: &str, report: &dyn Fn() -> Report| {
        if is_opened(name) {
            let page = folder.path().join(format!("{name}.html"));
            std::fs::write(page, html::render(&report())).unwrap();
        }
    };
    write("large", &largest);
    write("every-name", &|| with_every_name("owners-limits", &hostile()));
    let mut command = Command::new(playwright().unwrap());
    command.arg("-c").arg(SCRIPT).arg(chromium().unwrap()).arg(folder.path()).arg(tests);
    command.arg(workspace_root().join("tests/pictures"));
    command.output().unwrap()
}

#[track_caller]
fn passes(tests: &str) {
    let output = run(tests);
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{text}{}", String::from_utf8_lossy(&output.stderr));
    assert!(text.contains("ok"), "no test is called {tests}: {text}");
}

#[test]
fn a_page_fits_phones_and_screens_and_fetches_nothing() {
    passes("layout");
}

#[test]
fn a_page_is_whole_without_script_and_style() {
    passes("plain");
}

#[test]
fn hostile_names_do_nothing() {
    passes("hostile");
}

#[test]
fn the_filter_is_in_the_address_and_keys_reach_every_row() {
    passes("filter");
}

#[test]
fn the_pointer_shows_the_time_below_it() {
    passes("pointer");
}

#[test]
fn the_story_has_steps_with_commands_and_one_button_copies_it() {
    passes("story");
}

#[test]
fn a_curve_stands_on_the_shared_axis_against_its_limit() {
    passes("curve");
}

#[test]
fn the_map_joins_clusters_and_leaf_nodes() {
    passes("map");
}

#[test]
fn tables_show_limits_and_lead_to_findings() {
    passes("tables");
}

/// 300 findings, 500 servers, 10,000 streams, 10,000 epochs.
#[test]
fn a_large_page_is_quick_and_folds() {
    passes("large");
}

#[test]
fn text_and_marks_have_enough_contrast_in_both_schemes() {
    passes("contrast");
}

/// Five recordings in light, dark, grey and print.
#[test]
fn pages_look_as_accepted() {
    passes("pictures");
}

#[test]
fn severity_is_seen_without_colour_and_on_paper() {
    passes("grey");
}
