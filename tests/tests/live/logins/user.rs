//! The home folder of a user, with files and contexts, and runs of the collector from it.

use std::fs;
use std::net::TcpStream;
use std::process::{Command, Stdio};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use nats_hindsight_testkit::{PATIENCE, Process, server_binary, wait_until};
use serde_json::Value;
use tempfile::TempDir;

use crate::recorder::Any;
use crate::secrets::run::{Arguments, Case, Outcome};

pub(super) struct Home(TempDir);

impl Home {
    pub(super) fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    pub(super) fn path(&self, name: &str) -> String {
        self.0.path().join(name).display().to_string()
    }

    /// Writes a file and returns its path.
    pub(super) fn file(&self, name: &str, content: &str) -> String {
        let path = self.0.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, content).unwrap();
        self.path(name)
    }

    pub(super) fn context(&self, name: &str, fields: &Value) -> String {
        self.file(&format!(".config/nats/context/{name}.json"), &fields.to_string())
    }

    pub(super) fn case(&self, words: &[&str], variables: &[(&str, &str)]) -> Case {
        let (home, configuration) = (self.path(""), self.path(".config"));
        let own = [("HOME", &*home), ("XDG_CONFIG_HOME", &*configuration)];
        let environment = own.iter().chain(variables);
        Case::new(&Arguments {
            words: words.iter().map(|word| (*word).to_owned()).collect(),
            environment: environment.map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect(),
        })
    }

    /// Runs `collect` with a timeout that a busy machine does not reach.
    pub(super) fn collect(&self, words: &[&str], variables: &[(&str, &str)]) -> Outcome {
        self.case(words, variables).patient().run()
    }

    /// Asserts that the run records a complete epoch.
    #[track_caller]
    pub(super) fn works(&self, words: &[&str], variables: &[(&str, &str)]) {
        let run = self.collect(words, variables);
        assert!(run.ended(&[0]) && run.bytes_recorded > 0, "{words:?} {variables:?}: {run}");
    }

    /// Asserts that the run fails with this exit code, says all of these, and writes no snapshot.
    #[track_caller]
    pub(super) fn fails(
        &self,
        words: &[&str],
        variables: &[(&str, &str)],
        code: i32,
        says: &[&str],
    ) {
        let run = self.collect(words, variables);
        assert!(run.ended(&[code]) && run.bytes_recorded == 0, "{words:?}: {run}");
        assert!(says.iter().all(|part| run.output.contains(part)), "{words:?} {says:?}: {run}");
    }

    /// Starts a server with nothing but these arguments, and waits for its client port.
    pub(super) fn server(&self, version: &str, port: u16, words: &[&str]) -> Any<Process> {
        let mut command = Command::new(server_binary(version)?);
        command.args(["-a", "127.0.0.1", "-p", &port.to_string()]).args(words);
        command.current_dir(self.0.path());
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
        let process = Process::spawn("nats-server", &mut command)?;
        wait_until("the server listens", PATIENCE, || {
            TcpStream::connect(("127.0.0.1", port)).map_err(|error| error.to_string())
        })?;
        Ok(process)
    }
}

/// A file as `nats context add --embed` stores it.
pub(super) fn embedded(content: &str) -> String {
    format!("data:;base64,{}", STANDARD.encode(content))
}
