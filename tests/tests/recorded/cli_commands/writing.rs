//! Results appear whole or not at all, and never replace an input.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

use nats_hindsight_testkit::{PATIENCE, wait_until};
use nats_hindsight_tests::recording::fixtures;
use rustix::process::{Pid, Signal, kill_process};
use tempfile::TempDir;

/// A working directory with a copy of a recording in `rec`.
struct Desk(TempDir);

impl Desk {
    fn new() -> Self {
        let desk = Self(tempfile::tempdir().unwrap());
        fs::create_dir(desk.at("rec")).unwrap();
        let files = nats_hindsight_tests::frames::files("hung-server");
        for (number, bytes) in files.iter().enumerate() {
            fs::write(desk.at(&format!("rec/{number}.ndjson.zst")), bytes).unwrap();
        }
        desk
    }

    fn at(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// `hindsight` with these arguments, after a line of shell such as `ulimit -f 1`.
    fn command(&self, before: &str, args: &str) -> Command {
        let mut command = Command::new("sh");
        command.args(["-c", &format!("umask 022; {before}\nexec \"$@\""), "sh"]);
        command.arg(nats_hindsight_testkit::hindsight().unwrap()).args(args.split(' '));
        command.current_dir(self.0.path()).stdin(Stdio::null());
        command
    }

    fn run(&self, args: &str) -> (Option<i32>, String) {
        outcome(self.command("", args).output().unwrap())
    }

    /// Every file with its content, and every folder.
    fn contents(&self) -> BTreeMap<PathBuf, Option<Vec<u8>>> {
        let (mut all, mut folders) = (BTreeMap::new(), vec![self.at("")]);
        while let Some(folder) = folders.pop() {
            for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
                if path.is_dir() {
                    folders.push(path.clone());
                }
                all.insert(path.clone(), path.is_file().then(|| fs::read(path).unwrap()));
            }
        }
        all
    }

    /// Starts a command, and returns once it has begun to write.
    fn writing(&self, args: &str) -> Child {
        let child = self.command("", args).stderr(Stdio::piped()).spawn().unwrap();
        wait_until("there is a temporary file", PATIENCE, || {
            let mut names = fs::read_dir(self.at("")).unwrap().map(|one| one.unwrap().file_name());
            let is_there = names.any(|name| name.to_string_lossy().starts_with(".hindsight-"));
            if is_there { Ok(()) } else { Err("not yet".to_owned()) }
        })
        .unwrap();
        child
    }
}

fn outcome(output: Output) -> (Option<i32>, String) {
    (output.status.code(), String::from_utf8(output.stderr).unwrap())
}

fn mode(path: &Path) -> u32 {
    path.metadata().unwrap().permissions().mode() & 0o777
}

#[test]
fn an_input_is_never_overwritten() {
    let desk = Desk::new();
    fs::write(desk.at("hindsight.toml"), "own_checks = 'checks'\n").unwrap();
    fs::create_dir(desk.at("checks")).unwrap();
    let check = "code = 'ACME_001'\nslug = 'acme-empty'\ntitle = 'A stream is empty'\n\
                 table = 'streams'\nfinding = 'messages == 0'\nseverity = 'info'\nsays = 'is empty'\n\
                 steps = ['look at {}']\nwhy = 'It is.'\nharmless = 'At first.'\n";
    fs::write(desk.at("checks/empty.toml"), check).unwrap();
    assert_eq!(desk.run("analyze rec --report json=old.json").0, Some(1));
    symlink("rec/1.ndjson.zst", desk.at("soft")).unwrap();
    fs::hard_link(desk.at("rec/2.ndjson.zst"), desk.at("hard")).unwrap();
    let before = desk.contents();
    for args in [
        "rec --report json=rec/0.ndjson.zst",
        "rec --report json=./rec/../rec/0.ndjson.zst",
        "rec --report text=new.txt --report json=soft",
        "rec --report json=hard",
        "rec --config hindsight.toml --report json=hindsight.toml",
        "rec --config hindsight.toml --report json=checks/empty.toml",
        "rec --baseline old.json --report json=old.json",
        "rec/0.ndjson.zst --baseline rec --report json=rec/3.ndjson.zst",
        "- --report json=rec/4.ndjson.zst",
    ] {
        let mut command = desk.command("", &format!("analyze {args}"));
        let piped = File::open(desk.at("rec/4.ndjson.zst")).unwrap();
        let (code, said) = outcome(command.stdin(piped).output().unwrap());
        assert!(code == Some(2) && said.contains("it is an input"), "{args}: {said}");
        assert!(desk.contents() == before, "{args}");
    }
}

#[test]
fn a_report_replaces_the_old_one_in_one_step() {
    let desk = Desk::new();
    let args = "analyze rec --fail-on never --report prometheus=rec/nats.prom --report json=link";
    symlink("report.json", desk.at("link")).unwrap();
    assert_eq!(desk.run(args), (Some(0), String::new()));
    assert_eq!(mode(&desk.at("rec/nats.prom")), 0o644, "the node exporter is another user");
    fs::write(desk.at("rec/nats.prom"), "old").unwrap();
    fs::set_permissions(desk.at("report.json"), fs::Permissions::from_mode(0o640)).unwrap();
    let reader = File::open(desk.at("rec/nats.prom")).unwrap();
    assert_eq!(desk.run(args), (Some(0), String::new()));
    assert_eq!(
        std::io::read_to_string(reader).unwrap(),
        "old",
        "a reader keeps the whole old file"
    );
    assert!(fs::read_to_string(desk.at("rec/nats.prom")).unwrap().starts_with("# HELP"));
    assert!(desk.at("link").is_symlink());
    assert_eq!(mode(&desk.at("report.json")), 0o640);
}

#[test]
fn a_failed_write_leaves_everything_as_it_was() {
    let desk = Desk::new();
    fs::write(desk.at("old.json"), "the old report").unwrap();
    fs::create_dir(desk.at("empty")).unwrap();
    let before = desk.contents();
    let all = [
        "analyze rec --fail-on never --report github=new.txt --report json=old.json",
        "cut rec --out part.ndjson.zst",
        "export rec --format csv --out tables",
        "export rec --format jsonl --out empty",
        "export rec --format csv --partition --out lake",
    ];
    for args in all {
        let (code, said) = outcome(desk.command("ulimit -f 8", args).output().unwrap());
        assert!(code == Some(2) && said.contains("cannot write"), "{args}: {code:?} {said}");
        assert!(desk.contents() == before, "{args}");
    }
    for args in all {
        assert_eq!(desk.run(args).0, Some(0), "{args} works once there is space");
    }
}

#[test]
fn an_interrupted_command_says_so_and_leaves_nothing() {
    let desk = Desk::new();
    fs::write(desk.at("old.json"), "the old report").unwrap();
    symlink(fixtures(), desk.at("many")).unwrap();
    // Nobody reads this pipe, so the command waits there with the first report already written.
    assert!(Command::new("mkfifo").arg(desk.at("pipe")).status().unwrap().success());
    let names = || fs::read_dir(desk.at("")).unwrap().count();
    let before = names();
    for (args, signal, code) in [
        ("analyze rec --report json=old.json --report text=pipe", Signal::INT, 130),
        ("analyze rec --report json=old.json --report text=pipe", Signal::TERM, 143),
        ("export many --format csv --out tables", Signal::INT, 130),
    ] {
        let child = desk.writing(args);
        kill_process(Pid::from_child(&child), signal).unwrap();
        let (ended, said) = outcome(child.wait_with_output().unwrap());
        assert!(ended == Some(code) && said.contains("interrupted"), "{args}: {ended:?} {said}");
        assert_eq!(names(), before, "{args}");
        assert_eq!(fs::read(desk.at("old.json")).unwrap(), b"the old report");
    }
}

#[test]
fn recorded_data_is_as_private_as_a_snapshot() {
    let desk = Desk::new();
    let before = desk.contents();
    for args in
        ["cut rec --out part", "export rec --out tables", "export rec --partition --out lake"]
    {
        assert_eq!(desk.run(args).0, Some(0), "{args}");
    }
    let new: Vec<_> = desk.contents().into_keys().filter(|one| !before.contains_key(one)).collect();
    assert!(new.len() > 40, "{new:?}");
    for path in new {
        assert_eq!(mode(&path), if path.is_dir() { 0o700 } else { 0o600 }, "{}", path.display());
    }
}

#[test]
fn a_file_beyond_its_limit_is_refused_with_the_limit() {
    let desk = Desk::new();
    fs::create_dir(desk.at("checks")).unwrap();
    for (name, size, args, limit) in [
        ("large.toml", 16 << 20, "--config large.toml", "limit of 16 MiB"),
        ("checks/large.toml", 16 << 20, "--own-checks checks", "limit of 16 MiB"),
        ("large.json", 1 << 30, "--baseline large.json", "limit of 1 GiB"),
    ] {
        File::create(desk.at(name)).unwrap().set_len(size + 1).unwrap();
        let (code, said) = desk.run(&format!("analyze rec {args}"));
        assert!(code == Some(2) && said.contains(name) && said.contains(limit), "{said}");
    }
}
