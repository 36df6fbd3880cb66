//! Accepted reports: the results of each check on every recording, and a few whole reports.
//!
//! `INSTA_UPDATE=always` accepts what is printed now. Read the diff before you commit it.

mod checks;
mod summary;
mod whole;

use std::panic::catch_unwind;
use std::path::{Path, PathBuf};

/// The folder of the accepted texts.
fn accepted() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("snapshots")
}

/// Compares every text with the accepted one of its name in a folder. The test fails only after all
/// comparisons, so one run shows and accepts all changes.
fn assert_accepted(folder: &Path, texts: &[(String, String)]) {
    let mut settings = insta::Settings::clone_current();
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings.set_snapshot_path(folder);
    settings.add_filter(r#""rules": "sha256:[0-9a-f]{64}""#, r#""rules": "[digest]""#);
    let differs = |(name, text): &&(String, String)| {
        let compare = || settings.bind(|| insta::assert_snapshot!(name.as_str(), text));
        catch_unwind(std::panic::AssertUnwindSafe(compare)).is_err()
    };
    let changed: Vec<&String> = texts.iter().filter(differs).map(|(name, _)| name).collect();
    assert!(
        changed.is_empty(),
        "not as accepted: {changed:?}; INSTA_UPDATE=always accepts them, then read the diff"
    );
}
