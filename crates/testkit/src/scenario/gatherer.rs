//! The stock gatherer, which takes one archive at a time.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use crate::error::{KitError, Result, io, io_at};
use crate::process::{Process, run, tail_of_file};
use crate::system::System;
use crate::validity::Validity;

/// It waits five seconds for servers, again for accounts, and may take a profile of each server.
const LIMIT: Duration = Duration::from_mins(3);

/// How archives are gathered.
pub(crate) struct Gatherer<'a> {
    /// The `nats` tool.
    nats: &'a Path,
    /// Where the archives go.
    output: &'a Path,
    /// An empty home folder, so that the tool finds no contexts or settings of the current user.
    home: PathBuf,
    /// Whether the servers' profiles are taken too.
    profiles: bool,
}

impl<'a> Gatherer<'a> {
    /// Creates its home folder in `scratch`.
    pub(crate) fn new(
        nats: &'a Path,
        profiles: bool,
        output: &'a Path,
        scratch: &Path,
    ) -> Result<Self> {
        let home = scratch.join("home");
        fs::create_dir_all(&home).map_err(io_at("cannot create", &home))?;
        Ok(Self { nats, output, home, profiles })
    }

    /// Name and version of the tool.
    pub(super) fn version(&self) -> Result<String> {
        let printed = run("nats --version", self.command().arg("--version"))?;
        let printed = printed.trim();
        Ok(format!("nats {}", printed.strip_prefix('v').unwrap_or(printed)))
    }

    /// Takes one archive and returns the name of its file.
    pub(crate) fn gather(&self, system: &System, through: &str, number: usize) -> Result<String> {
        let file = format!("epoch-{number:03}.zip");
        let log = self.home.join("gather.log");
        let log_file = File::create(&log).map_err(io_at("cannot write", &log))?;
        let again = log_file.try_clone().map_err(io_at("cannot write", &log))?;
        let mut command = self.command();
        command.args(credentials(system, through)?);
        command.args(["audit", "gather", "--no-progress", "--output", &file]);
        if !self.profiles {
            command.arg("--no-server-profiles");
        }
        command.stdin(Stdio::null()).stdout(log_file).stderr(again);
        let mut process = Process::spawn("nats audit gather", &mut command)?;
        process.wait_exit(LIMIT)?;
        let failed = |output| KitError::Tool { what: "nats audit gather".to_owned(), output };
        match process.exited() {
            Some(status) if status.success() && self.output.join(&file).is_file() => Ok(file),
            _ => Err(failed(tail_of_file(&log))),
        }
    }

    /// The archive gets a bare name, so that no path of this machine reaches its log.
    fn command(&self) -> Command {
        let mut command = Command::new(self.nats);
        command.current_dir(self.output).env_clear().env("HOME", &self.home);
        command
    }
}

/// Older gatherers log the whole address, so the user is passed separately.
fn credentials(system: &System, through: &str) -> Result<Vec<String>> {
    let mut arguments = vec!["--server".to_owned(), system.address(through)?];
    if system.in_operator_mode() {
        let creds = system.creds_file("SYS", "gatherer", Validity::Forever)?;
        arguments.extend(["--creds".to_owned(), creds.display().to_string()]);
    } else if let Some((user, password)) = system.credentials("SYS")? {
        arguments.extend(["--user".to_owned(), user, "--password".to_owned(), password]);
    }
    Ok(arguments)
}

/// Unpacks every entry of an archive into a folder, to check it for private data.
pub(super) fn unpack(archive: &Path, folder: &Path) -> Result<Vec<PathBuf>> {
    let damaged = |error: zip::result::ZipError| {
        KitError::Protocol(format!("{} cannot be read: {error}", archive.display()))
    };
    let file = File::open(archive).map_err(io_at("cannot open", archive))?;
    let mut zip = zip::ZipArchive::new(file).map_err(damaged)?;
    let mut paths = Vec::new();
    for index in 0..zip.len() {
        let mut entry = zip.by_index(index).map_err(damaged)?;
        let path = folder.join(format!("{index}.entry"));
        let mut to = File::create(&path).map_err(io_at("cannot write", &path))?;
        std::io::copy(&mut entry, &mut to)
            .map_err(io(format!("cannot unpack {}", entry.name())))?;
        paths.push(path);
    }
    Ok(paths)
}
