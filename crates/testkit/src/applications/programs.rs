//! Installs the pinned client libraries, and builds the programs that use them.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::Command;

use crate::error::{Result, io_at};
use crate::go::go;
use crate::natscli::nats_binary;
use crate::process::run;
use crate::python::python_with;
use crate::workspace::{cache, lock, root};

/// The client programs, ready to start.
#[derive(Debug)]
pub struct Programs {
    pub(super) nats: PathBuf,
    go: PathBuf,
    python: PathBuf,
    javascript: PathBuf,
    /// Keeps another process from replacing the programs while they run.
    _lock: File,
}

pub(super) struct Program {
    pub(super) name: &'static str,
    /// The server that it connects to first.
    pub(super) server: &'static str,
    pub(super) command: Command,
}

impl Programs {
    /// Needs Python 3, Node.js and the package registries. The first call takes a few minutes.
    pub fn install() -> Result<Self> {
        let requirements = include_str!("../../applications/python/requirements.txt");
        Ok(Self {
            _lock: lock("applications")?,
            javascript: install_javascript()?,
            python: python_with("applications-python", requirements)?,
            go: build_go()?,
            nats: nats_binary()?,
        })
    }

    pub(super) fn clients(&self) -> [Program; 4] {
        let python = |script: &str| {
            let mut command = Command::new(&self.python);
            command.arg("-B").arg(sources("python").join(script));
            command
        };
        let mut node = Command::new("node");
        node.arg(&self.javascript);
        [
            Program { name: "nats.go", server: "a1", command: Command::new(&self.go) },
            Program { name: "nats.py", server: "a2", command: python("main.py") },
            Program { name: "nats.js", server: "a3", command: node },
            Program { name: "paho-mqtt", server: "a3", command: python("devices.py") },
        ]
    }
}

fn sources(language: &str) -> PathBuf {
    root().join("crates/testkit/applications").join(language)
}

fn build_go() -> Result<PathBuf> {
    let binary = cache().join("applications-go");
    let mut build = go()?;
    build.args(["build", "-buildvcs=false", "-o"]).arg(&binary).current_dir(sources("go"));
    run("go build of the client applications", &mut build)?;
    Ok(binary)
}

/// Node.js looks for packages beside the sources, so these run from a copy.
fn install_javascript() -> Result<PathBuf> {
    let (from, to) = (sources("javascript"), cache().join("applications-javascript"));
    fs::create_dir_all(&to).map_err(io_at("cannot create", &to))?;
    for entry in fs::read_dir(&from).map_err(io_at("cannot list", &from))? {
        let entry = entry.map_err(io_at("cannot list", &from))?;
        let path = entry.path();
        if path.is_file() {
            fs::copy(&path, to.join(entry.file_name())).map_err(io_at("cannot copy", &path))?;
        }
    }
    let mut install = Command::new("npm");
    install.args(["ci", "--omit=dev", "--ignore-scripts", "--no-audit", "--prefer-offline"]);
    run("npm ci (Node.js 20.19 or later is needed)", install.current_dir(&to))?;
    Ok(to.join("main.js"))
}
