//! Generates the program for two small crates, and compiles it against changed versions of them.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use serde_json::Value;

const LOWER: &str = "
pub mod report {
    #[derive(Clone, Default)]
    pub struct Options { pub threads: usize }
    impl Options { pub fn name(&self, _: &str) -> &str { \"\" } }
    pub enum Verdict { Ok, Unknown(u8) }
    pub trait Watch { fn start(&self); fn stop(&self) {} }
    pub const LIMIT: u32 = 1;
    #[doc(hidden)]
    pub fn internal() {}
}";

const UPPER: &str =
    "pub use nats_hindsight_lower::report; pub use nats_hindsight_lower::report::*;";

/// Runs rustc or rustdoc on the source of a library.
fn run(tool: &str, folder: &Path, name: &str, source: &str) -> Output {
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
    command.output().unwrap()
}

/// The compiler's errors for the program, if the two crates have these sources.
fn errors(folder: &Path, sources: [&str; 2], program: &str) -> String {
    for (name, source) in ["lower", "upper"].into_iter().zip(sources) {
        let output = run("rustc", folder, name, source);
        assert!(output.status.success(), "{output:?}");
    }
    let macros = include_str!("../../../../../tests/released/fields.rs");
    let output = run("rustc", folder, "program", &format!("{macros}{program}"));
    String::from_utf8(output.stderr).unwrap()
}

#[test]
fn the_program_compiles_after_additions_and_not_after_breaking_changes() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    assert_eq!(errors(folder, [LOWER, UPPER], ""), "");
    let docs = [("lower", LOWER), ("upper", UPPER)].map(|(name, source)| {
        let output = run("rustdoc", folder, name, source);
        assert!(output.status.success(), "{output:?}");
        let json = fs::read(folder.join(format!("nats_hindsight_{name}.json"))).unwrap();
        serde_json::from_slice::<Value>(&json).unwrap()
    });
    assert_eq!(docs[0]["format_version"], super::FORMAT_VERSION);
    let program = super::write(&docs);

    let grown = LOWER.replace("Ok,", "Ok, Later,").replace("internal", "renamed");
    assert_eq!(errors(folder, [&grown, UPPER], &program), "", "{program}");

    for (released, changed, named) in [
        ("LIMIT", "MAX", "LIMIT"),
        ("LIMIT: u32", "LIMIT: u64", "LIMIT"),
        ("threads: usize", "threads: u8", "threads"),
        ("threads: usize", "threads: usize, pub more: u8", "Options"),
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
