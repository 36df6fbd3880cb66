//! Runs rustdoc on the published libraries.
//!
//! `cargo doc` would first check every dependency again, which takes minutes. rustdoc itself needs
//! seconds when it is given the libraries that the tests have already built.

use std::fs;
use std::path::Path;
use std::process::Command;

use nats_hindsight_testkit::cargo;
use nats_hindsight_tests::released::{Examined, list, text};
use serde_json::Value;

/// The version of rustdoc's JSON format that this task reads. It changes with the toolchain.
pub(super) const FORMAT_VERSION: u64 = 57;

/// Makes rustdoc include items marked `#[doc(hidden)]`.
pub(super) const WITH_HIDDEN: &str = "--document-hidden-items";

/// A workspace whose libraries are built.
pub(super) struct Workspace {
    metadata: Value,
    /// Cargo's message about each library, including those of dependencies.
    artifacts: Vec<Value>,
}

impl Workspace {
    pub(super) fn build(source: &Path) -> Examined<Self> {
        let run = |arguments: &str| stdout(cargo().current_dir(source).args(arguments.split(' ')));
        let metadata = run("metadata --format-version=1 --filter-platform=host-tuple")?;
        let messages = run("build --workspace --lib --message-format=json-render-diagnostics")?;
        let mut artifacts: Vec<Value> =
            messages.lines().map(serde_json::from_str).collect::<Result<_, _>>()?;
        artifacts.retain(|it| {
            it["reason"] == "compiler-artifact" && it["target"]["kind"][0] != "custom-build"
        });
        Ok(Self { metadata: serde_json::from_str(&metadata)?, artifacts })
    }

    /// rustdoc's JSON output for each published library.
    pub(super) fn docs(&self, flags: &[&str]) -> Examined<Vec<Value>> {
        let is_published =
            |package: &&Value| package["source"].is_null() && package["publish"].is_null();
        let published = list(&self.metadata["packages"]).iter().filter(is_published);
        published
            .filter_map(|package| Some(self.doc(package, self.artifact(&package["id"])?, flags)))
            .collect()
    }

    /// A library that macros also use is built a second time for them, without optimisation.
    fn artifact(&self, package: &Value) -> Option<&Value> {
        let builds = self.artifacts.iter().filter(|it| it["package_id"] == *package);
        builds.max_by_key(|it| text(&it["profile"]["opt_level"]))
    }

    fn doc(&self, package: &Value, library: &Value, flags: &[&str]) -> Examined<Value> {
        let (out, target) = (tempfile::tempdir()?, &library["target"]);
        let name = text(&target["name"]);
        let mut command = Command::new("rustdoc");
        // JSON output is unstable. This variable unlocks it in the pinned stable toolchain.
        command.env("RUSTC_BOOTSTRAP", "1").args(["-Zunstable-options", "--output-format=json"]);
        command.current_dir(text(&self.metadata["workspace_root"]));
        command.env("CARGO_PKG_VERSION", text(&package["version"]));
        command.arg(text(&target["src_path"])).args(["--crate-type=lib", "--crate-name", name]);
        command.args(["--edition", text(&target["edition"])]).args(flags).arg("-o").arg(out.path());
        command
            .arg(format!("-Ldependency={}/debug/deps", text(&self.metadata["target_directory"])));
        let nodes = list(&self.metadata["resolve"]["nodes"]).iter();
        for dependency in
            nodes.filter(|it| it["id"] == package["id"]).flat_map(|it| list(&it["deps"]))
        {
            if let Some(built) = self.artifact(&dependency["pkg"]) {
                let file = text(&built["filenames"][0]);
                command.arg(format!("--extern={}={file}", text(&dependency["name"])));
            }
        }
        stdout(&mut command)?;
        let doc: Value =
            serde_json::from_slice(&fs::read(out.path().join(format!("{name}.json")))?)?;
        let version = &doc["format_version"];
        if version != FORMAT_VERSION {
            return Err(format!(
                "rustdoc writes format {version}, but this task reads {FORMAT_VERSION}"
            )
            .into());
        }
        Ok(doc)
    }
}

fn stdout(command: &mut Command) -> Examined<String> {
    let output = command.output()?;
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&output.stderr).into());
    }
    Ok(String::from_utf8(output.stdout)?)
}
