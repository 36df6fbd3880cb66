//! A running program, and the work that it reports.

use std::collections::BTreeMap;
use std::fs;
use std::process::{Command, Stdio};

use tempfile::NamedTempFile;

use crate::error::{KitError, Result, io, io_at};
use crate::process::{Process, tail_of_file};
use crate::system::PATIENCE;
use crate::wait::wait_until;

pub(super) struct Running {
    pub(super) name: &'static str,
    process: Process,
    stdout: NamedTempFile,
    stderr: NamedTempFile,
}

impl Running {
    pub(super) fn start(name: &'static str, command: &mut Command) -> Result<Self> {
        let create = || NamedTempFile::new().map_err(io("no temporary file"));
        let open = |file: &NamedTempFile| file.reopen().map_err(io_at("cannot open", file.path()));
        let (stdout, stderr) = (create()?, create()?);
        command.stdin(Stdio::null()).stdout(open(&stdout)?).stderr(open(&stderr)?);
        Ok(Self { name, process: Process::spawn(name, command)?, stdout, stderr })
    }

    pub(super) fn wait_ready(&mut self) -> Result<()> {
        wait_until(&format!("{} is ready", self.name), PATIENCE, || {
            match self.check_alive().and_then(|()| self.output()) {
                Ok(output) if !output.lines().any(|line| line == "ready") => {
                    Err(tail_of_file(self.stderr.path()))
                }
                outcome => Ok(outcome.map(drop)),
            }
        })?
    }

    pub(super) fn check_alive(&mut self) -> Result<()> {
        match self.process.exited() {
            Some(status) => Err(self.failure(&status.to_string())),
            None => Ok(()),
        }
    }

    /// Waits for a program that ends by itself.
    pub(super) fn finish(mut self) -> Result<()> {
        self.process.wait_exit(PATIENCE)?;
        match self.process.exited() {
            Some(status) if !status.success() => Err(self.failure(&status.to_string())),
            _ => Ok(()),
        }
    }

    /// How often each activity succeeded. It is an error if one never did.
    pub(super) fn work_done(&self) -> Result<BTreeMap<String, u64>> {
        let mut counts = BTreeMap::new();
        for line in self.output()?.lines() {
            if let Some((event @ ("start" | "done"), activity)) = line.split_once(' ') {
                *counts.entry(activity.to_owned()).or_default() += u64::from(event == "done");
            }
        }
        match counts.iter().find(|(_, count)| **count == 0) {
            Some((activity, _)) => Err(self.failure(&format!("`{activity}` never succeeded"))),
            None => Ok(counts),
        }
    }

    fn output(&self) -> Result<String> {
        fs::read_to_string(&self.stdout).map_err(io_at("cannot read", self.stdout.path()))
    }

    fn failure(&self, reason: &str) -> KitError {
        let output = format!("{reason}\n{}", tail_of_file(self.stderr.path()));
        KitError::Tool { what: self.name.to_owned(), output }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ended(output: &str) -> Result<Running> {
        let mut client = Running::start("client", Command::new("echo").arg(output))?;
        client.process.wait_exit(PATIENCE)?;
        Ok(client)
    }

    #[test]
    fn a_client_that_ends_or_gets_nothing_done_fails_the_run() -> Result<()> {
        let mut busy = ended("start a b\nready\ndone a b\ndone a b")?;
        assert_eq!(busy.work_done()?, BTreeMap::from([("a b".to_owned(), 2)]));
        assert!(busy.check_alive().is_err());
        let idle = ended("start push\nstart pull\ndone pull")?.work_done();
        assert!(idle.is_err_and(|error| error.to_string().contains("`push` never succeeded")));
        Ok(())
    }
}
