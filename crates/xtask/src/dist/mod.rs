//! `cargo xtask dist`: a tarball and a Debian package of a program, with their checksums.

mod licenses;

use std::fmt::Write as _;
use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use clap::Args;
use nats_hindsight_snapshot::Digest;
use nats_hindsight_testkit::{cargo, workspace_root};
use serde_json::Value;

use crate::Outcome;

type Any<T> = Result<T, Box<dyn std::error::Error>>;

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Build a tarball and, on Linux, a Debian package for this machine
#[derive(Args)]
pub(crate) struct Dist {
    /// Package `hindsight-query` instead of `hindsight`
    #[arg(long)]
    query: bool,
    /// The profile of the build
    #[arg(long, default_value = "dist")]
    profile: String,
    /// Where the packages go
    #[arg(long, value_name = "DIR", default_value = "target/packages")]
    out: PathBuf,
}

/// What is packaged.
struct Program {
    package: &'static str,
    binary: &'static str,
    /// The folder of its workspace, from the root.
    workspace: &'static str,
    summary: &'static str,
}

const MAIN: Program = Program {
    package: "nats-hindsight",
    binary: "hindsight",
    workspace: ".",
    summary: "records NATS systems and reports what went wrong",
};

const QUERY: Program = Program {
    package: "nats-hindsight-query",
    binary: "hindsight-query",
    workspace: "query",
    summary: "answers SQL on recordings of NATS systems",
};

/// Runs a program, and returns what it printed.
fn output(command: &mut Command) -> Any<Vec<u8>> {
    let name = command.get_program().display().to_string();
    let output = command.stderr(Stdio::inherit()).output();
    let output = output.map_err(|error| format!("cannot start {name}: {error}"))?;
    if output.status.success() {
        Ok(output.stdout)
    } else {
        Err(format!("{name} failed, see above").into())
    }
}

fn put(path: &Path, bytes: impl AsRef<[u8]>) -> io::Result<()> {
    fs::create_dir_all(path.parent().unwrap_or(path))?;
    fs::write(path, bytes)
}

impl Dist {
    pub(crate) fn run(self) -> Outcome {
        let program = if self.query { QUERY } else { MAIN };
        let name = format!(
            "{}-{VERSION}-{}-{}",
            program.package,
            std::env::consts::ARCH,
            std::env::consts::OS
        );
        let stage = tempfile::tempdir()?;
        let prefix = stage.path().join(&name);
        program.install(&program.build(&self.profile)?, &prefix)?;
        fs::create_dir_all(&self.out)?;
        let mut files = vec![format!("{name}.tar.gz")];
        // Some versions of tar take the drive in a path of Windows for a host.
        let tarball =
            output(Command::new("tar").args(["-czf", "-", &name]).current_dir(stage.path()))?;
        fs::write(self.out.join(&files[0]), tarball)?;
        if cfg!(target_os = "linux") {
            files.push(program.debian(&prefix, &stage.path().join("root"), &self.out)?);
        }
        let mut sums = String::new();
        for file in &files {
            writeln!(sums, "{}  {file}", Digest::of(&fs::read(self.out.join(file))?))?;
        }
        fs::write(self.out.join(format!("{name}.sha256")), &sums)?;
        write!(io::stdout(), "{sums}")?;
        Ok(true)
    }
}

impl Program {
    fn cargo(&self) -> Command {
        let mut command = cargo();
        command.current_dir(workspace_root().join(self.workspace));
        command
    }

    fn build(&self, profile: &str) -> Any<PathBuf> {
        let build = ["build", "--locked", "--profile", profile, "--bin", self.binary];
        let printed =
            output(self.cargo().args(build).args(["--message-format", "json-render-diagnostics"]))?;
        let mut messages =
            serde_json::Deserializer::from_slice(&printed).into_iter::<Value>().flatten();
        Ok(messages
            .find_map(|it| it["executable"].as_str().map(PathBuf::from))
            .ok_or("cargo built no program")?)
    }

    /// Lays the files out as they are below `/usr` or `/usr/local`.
    fn install(&self, built: &Path, prefix: &Path) -> Any<()> {
        let (root, docs) = (workspace_root(), prefix.join("share/doc").join(self.package));
        fs::create_dir_all(prefix.join("bin"))?;
        fs::copy(built, prefix.join("bin").join(built.file_name().unwrap_or_default()))?;
        for (name, copy) in [("LICENSE", "copyright"), ("CHANGELOG.md", "CHANGELOG.md")] {
            put(&docs.join(copy), fs::read(root.join(name))?)?;
        }
        put(&docs.join("THIRD-PARTY-LICENSES.txt"), licenses::of(self)?)?;
        if self.binary != MAIN.binary {
            return Ok(());
        }
        output(Command::new(built).args(["man", "--out"]).arg(prefix.join("share/man/man1")))?;
        for (shell, path) in [
            ("bash", "share/bash-completion/completions/hindsight"),
            ("zsh", "share/zsh/vendor-completions/_hindsight"),
            ("fish", "share/fish/vendor_completions.d/hindsight.fish"),
        ] {
            put(&prefix.join(path), output(Command::new(built).args(["completions", shell]))?)?;
        }
        Ok(put(
            &prefix.join(UNIT),
            fs::read(root.join("docs/deploying/hindsight-collect.service"))?,
        )?)
    }

    /// Moves the files into a Debian package, and returns its name.
    fn debian(&self, prefix: &Path, root: &Path, out: &Path) -> Any<String> {
        let architecture =
            String::from_utf8(output(Command::new("dpkg").arg("--print-architecture"))?)?;
        let (architecture, Self { package, summary, .. }) = (architecture.trim(), self);
        let control = format!(
            "Package: {package}\nVersion: {VERSION}\nArchitecture: {architecture}\nSection: admin\nPriority: optional\n\
             Maintainer: The NATS Hindsight authors\nHomepage: {}\nDepends: libc6, libgcc-s1\nDescription: {summary}\n",
            env!("CARGO_PKG_REPOSITORY")
        );
        put(&root.join("DEBIAN/control"), control)?;
        fs::rename(prefix, root.join("usr"))?;
        let unit = root.join("usr").join(UNIT);
        if unit.exists() {
            fs::write(&unit, fs::read_to_string(&unit)?.replace("/usr/local/bin/", "/usr/bin/"))?;
        }
        // Whatever the umask is, everybody may read what is installed.
        output(Command::new("chmod").args(["-R", "u=rwX,go=rX"]).arg(root))?;
        let name = format!("{package}_{VERSION}_{architecture}.deb");
        output(
            Command::new("dpkg-deb")
                .args(["--root-owner-group", "-Zgzip", "--build"])
                .arg(root)
                .arg(out.join(&name)),
        )?;
        Ok(name)
    }
}

const UNIT: &str = "lib/systemd/system/hindsight-collect.service";
