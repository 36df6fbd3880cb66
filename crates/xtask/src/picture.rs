//! `cargo xtask picture`: the picture of a report in the README.

use std::path::PathBuf;
use std::process::Command;

use clap::Args;
use nats_hindsight_testkit::{chromium, hindsight, playwright, workspace_root};

use crate::Outcome;

/// A recording with a cause, its effects and a curve.
const RECORDING: &str = "fixtures/owners-limits";

/// Takes a picture of a page: browser, page, picture.
const SCRIPT: &str = r#"
import sys
from playwright.sync_api import sync_playwright
with sync_playwright() as playwright:
    browser = playwright.chromium.launch(executable_path=sys.argv[1], args=["--no-sandbox"])
    page = browser.new_page(viewport={"width": 1280, "height": 1100})
    page.goto("file://" + sys.argv[2])
    page.screenshot(path=sys.argv[3])
    browser.close()
"#;

/// Make docs/report.png, the picture of a report in the README
#[derive(Args)]
pub(crate) struct Picture {
    /// Write it here
    #[arg(long, value_name = "FILE", default_value = "docs/report.png")]
    out: PathBuf,
}

impl Picture {
    pub(crate) fn run(&self) -> Outcome {
        let folder = tempfile::tempdir()?;
        let page = folder.path().join("report.html");
        let mut analyze = Command::new(hindsight()?);
        analyze.current_dir(workspace_root()).args(["analyze", RECORDING, "--fail-on", "never"]);
        analyze.arg("--report").arg(format!("html={}", page.display()));
        let mut shoot = Command::new(playwright()?);
        shoot.args(["-c", SCRIPT]).arg(chromium()?).arg(&page);
        shoot.arg(workspace_root().join(&self.out));
        Ok(analyze.output()?.status.success() && shoot.status()?.success())
    }
}
