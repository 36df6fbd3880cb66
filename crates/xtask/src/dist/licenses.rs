//! The licenses of the crates that are linked into a program. `cargo deny` decides which ones are allowed.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use serde_json::Value;

use super::{Any, Program, output};

/// Each dependency with its license expression, and the texts that its source package has.
pub(super) fn of(program: &Program) -> Any<String> {
    let tree =
        ["tree", "--locked", "--edges", "normal", "--prefix", "none", "--package", program.package];
    let tree = String::from_utf8(output(program.cargo().args(tree))?)?;
    let linked: BTreeSet<Vec<&str>> =
        tree.lines().map(|line| line.split(' ').take(2).collect()).collect();
    let metadata = output(program.cargo().args(["metadata", "--locked", "--format-version", "1"]))?;
    let metadata: Value = serde_json::from_slice(&metadata)?;
    let mut text = String::new();
    for package in metadata["packages"].as_array().into_iter().flatten() {
        let field = |name: &str| package[name].as_str().unwrap_or_default();
        let version = format!("v{}", field("version"));
        if package["source"].is_null() || !linked.contains(&vec![field("name"), &version]) {
            continue;
        }
        writeln!(text, "==== {} {version}: {} ====\n", field("name"), field("license"))?;
        let folder = Path::new(field("manifest_path")).with_file_name("");
        let files: BTreeSet<_> =
            fs::read_dir(folder)?.flatten().map(|entry| entry.path()).collect();
        for file in files.iter().filter(|file| file.is_file() && is_license(file)) {
            writeln!(text, "{}\n", String::from_utf8_lossy(&fs::read(file)?).trim_end())?;
        }
    }
    Ok(text)
}

fn is_license(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy().to_uppercase();
    ["LICENSE", "LICENCE", "COPYING", "COPYRIGHT", "NOTICE", "UNLICENSE"]
        .iter()
        .any(|start| name.starts_with(start))
}
