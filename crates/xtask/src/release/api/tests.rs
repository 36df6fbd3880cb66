//! Generates the program for two small crates, and compiles it against changed versions of them. Also
//! holds this workspace to the lists of its public items.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use nats_hindsight_testkit::workspace_root;
use nats_hindsight_tests::released;
use serde_json::Value;

use super::crates::Crates;
use super::items;
use super::rustdoc::{FORMAT_VERSION, WITH_HIDDEN, Workspace};

const LOWER: &str = "
pub mod report {
    #[derive(Clone, Default)]
    pub struct Options { pub threads: usize }
    impl Options { pub fn name(&self, _: &str) -> &str { \"\" } }
    pub struct Inventory { pub clusters: u8, #[doc(hidden)] pub platform: u8 }
    pub struct Report { pub systems: u8 }
    pub enum Verdict { Ok, Unknown(u8) }
    pub trait Watch { fn start(&self); fn stop(&self) {} }
    pub const LIMIT: u32 = 1;
    #[doc(hidden)]
    pub fn internal() {}
}";

const UPPER: &str =
    "pub use nats_hindsight_lower::report; pub use nats_hindsight_lower::report::*;";

/// Runs rustc or rustdoc on the source of a library.
fn run(tool: &str, folder: &Path, name: &str, source: &str, flags: &[&str]) -> Output {
    let file = format!("nats_hindsight_{name}.rs");
    fs::write(folder.join(&file), source).unwrap();
    let mut command = Command::new(tool);
    command.arg(folder.join(file)).args(["--edition=2024", "--crate-type=lib", "-Awarnings"]);
    command.arg("-L").arg(folder).arg("--out-dir").arg(folder);
    for below in ["lower", "upper"].into_iter().take_while(|below| *below != name) {
        command.arg(format!("--extern=nats_hindsight_{below}"));
    }
    match tool {
        "rustdoc" => {
            command.env("RUSTC_BOOTSTRAP", "1").args(["-Zunstable-options", "--output-format=json"])
        }
        _ => command.arg("--emit=metadata"),
    };
    command.args(flags).output().unwrap()
}

/// The compiler's errors for the program, if the two crates have these sources.
fn errors(folder: &Path, sources: [&str; 2], program: &str) -> String {
    for (name, source) in ["lower", "upper"].into_iter().zip(sources) {
        let output = run("rustc", folder, name, source, &[]);
        assert!(output.status.success(), "{output:?}");
    }
    let macros = include_str!("../../../../../tests/released/fields.rs");
    let output = run("rustc", folder, "program", &format!("{macros}{program}"), &[]);
    String::from_utf8(output.stderr).unwrap()
}

fn docs(folder: &Path, lower: &str, flags: &[&str]) -> [Value; 2] {
    assert_eq!(errors(folder, [lower, UPPER], ""), "");
    [("lower", lower), ("upper", UPPER)].map(|(name, source)| {
        let output = run("rustdoc", folder, name, source, flags);
        assert!(output.status.success(), "{output:?}");
        let json = fs::read(folder.join(format!("nats_hindsight_{name}.json"))).unwrap();
        serde_json::from_slice(&json).unwrap()
    })
}

/// The documented items that a list lacks. A member may be listed under any path of its type.
fn unlisted(docs: &[Value], listed: &BTreeSet<String>) -> Vec<items::PublicItem> {
    let mut missing = Vec::new();
    for mut item in items::all(&Crates::new(docs)) {
        item.members
            .retain(|name| !item.paths.iter().any(|it| listed.contains(&format!("{it}::{name}"))));
        let members = item.members.iter().map(|name| format!("{}::{name}", item.paths[0]));
        let paths =
            item.paths.iter().filter(|path| !listed.contains(*path)).cloned().chain(members);
        missing.push(items::PublicItem { paths: paths.collect(), members: BTreeSet::new() });
    }
    missing
}

#[test]
fn every_public_item_is_released_or_intended() {
    let mut lists = released::stored("items.txt").unwrap();
    lists.push(released::folder().join("additions.txt"));
    let listed = lists.iter().flat_map(|path| items::read(&fs::read_to_string(path).unwrap()));
    let docs = Workspace::build(&workspace_root()).unwrap().docs(&[]).unwrap();
    assert!(!docs.is_empty());
    let new = items::write(&unlisted(&docs, &listed.collect()));
    assert!(
        new.is_empty(),
        "make these items `pub(crate)` or `#[doc(hidden)]`, or add them to tests/released/additions.txt:\n{new}"
    );
}

#[test]
fn a_new_item_is_noticed_unless_it_is_hidden() {
    let folder = tempfile::tempdir().unwrap();
    let released = docs(folder.path(), LOWER, &[]);
    let listed = items::read(&items::write(&items::all(&Crates::new(&released))));
    let grown = LOWER
        .replace("Ok,", "Ok, Later,")
        .replace("systems: u8", "systems: u8, pub more: u8")
        .replace(
            "impl Options {",
            "impl Options { pub fn new() {} #[doc(hidden)] pub fn ours() {}",
        )
        + "pub fn helper() {} pub use report::LIMIT; #[doc(hidden)] pub mod ours { pub struct A; }";
    assert_eq!(
        items::write(&unlisted(&docs(folder.path(), &grown, &[]), &listed)),
        "lower LIMIT helper\nupper::Options new\nupper::Report more\nupper::Verdict Later\n"
    );
}

#[test]
fn the_program_compiles_after_additions_and_not_after_breaking_changes() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let (documented, with_hidden) = (docs(folder, LOWER, &[]), docs(folder, LOWER, &[WITH_HIDDEN]));
    assert_eq!(documented[0]["format_version"], FORMAT_VERSION);
    let growing = items::read("lower::report Report");
    let program = super::write(&documented) + &super::literals(&documented, &with_hidden, &growing);

    let grown = LOWER
        .replace("Ok,", "Ok, Later,")
        .replace("internal", "renamed")
        .replace("systems: u8", "systems: u8, pub more: u8");
    assert_eq!(errors(folder, [&grown, UPPER], &program), "", "{program}");

    for (released, changed, named) in [
        ("LIMIT", "MAX", "LIMIT"),
        ("LIMIT: u32", "LIMIT: u64", "LIMIT"),
        ("threads: usize", "threads: u8", "threads"),
        ("threads: usize", "threads: usize, pub more: u8", "Options"),
        ("clusters: u8", "clusters: u8, pub more: u8", "Inventory"),
        ("clusters: u8", "clusters: u8, #[doc(hidden)] pub more: u8", "Inventory"),
        ("clusters: u8", "clusters: u8, more: u8", "Inventory"),
        ("Clone, ", "", "Clone"),
        ("_: &str", "_: u8", "name"),
        ("Unknown(u8)", "Unknown(u8, u8)", "Unknown"),
        ("fn stop(&self) {}", "fn stop(&self);", "stop"),
    ] {
        let errors = errors(folder, [&LOWER.replace(released, changed), UPPER], &program);
        assert!(errors.contains(named), "{released} became {changed}: {errors}");
    }
    let without_the_module = UPPER.replacen("pub use", "use", 1);
    assert!(
        errors(folder, [LOWER, &without_the_module], &program).contains("upper::report::Options")
    );
}
