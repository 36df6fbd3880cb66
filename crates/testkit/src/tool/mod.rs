//! Records what releases of the `nats` tool print about real servers, as text and as JSON of the same moment.

mod moments;

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use crate::error::{KitError, Result, io, io_at};
use crate::natscli::{NATSCLI, nats_binary_of};
use crate::system::System;

/// The moments that [`record_tool`] knows.
pub const TOOL_MOMENTS: [&str; 4] = ["healthy", "troubled", "no-leader", "full"];

const RELEASES: [&str; 3] = ["0.2.4", "0.4.0", NATSCLI];

/// The server that the tool connects to, which is up at every moment.
const SERVER: &str = "n1";

/// A command that prints text, and one that gives JSON of the same thing.
struct Call {
    file: String,
    account: &'static str,
    text: String,
    json: Option<String>,
}

impl Call {
    /// A call in the account `APP`. Its files are named after its words.
    fn app(text: &str) -> Self {
        Self { file: text.replace(' ', "-"), account: "APP", text: text.to_owned(), json: None }
    }

    fn sys(text: &str) -> Self {
        Self { account: "SYS", ..Self::app(text) }
    }

    fn named(self, file: &str) -> Self {
        Self { file: file.to_owned(), ..self }
    }

    fn beside(self, json: &str) -> Self {
        Self { json: Some(json.to_owned()), ..self }
    }

    fn with_flag(self) -> Self {
        let json = format!("{} --json", self.text);
        self.beside(&json)
    }

    fn with_api(self, call: &str) -> Self {
        self.beside(&format!("request --raw $JS.API.{call} {{}}"))
    }
}

/// Records one of [`TOOL_MOMENTS`] into `<folder>/<release>/<moment>/`, and returns the bytes written.
pub fn record_tool(moment: &str, folder: &Path) -> Result<usize> {
    // Building takes minutes, in which the moment would pass.
    for release in RELEASES {
        nats_binary_of(release)?;
    }
    let record = |system: &System, calls: &[Call]| {
        let each = RELEASES
            .iter()
            .map(|release| save(release, system, calls, &folder.join(release).join(moment)));
        each.sum()
    };
    match moment {
        "healthy" => moments::healthy(&record),
        "troubled" => moments::troubled(&record),
        "no-leader" => moments::no_leader(&record),
        "full" => moments::full(&record),
        _ => Err(KitError::Protocol(format!("there is no moment {moment}"))),
    }
}

fn save(release: &str, system: &System, calls: &[Call], folder: &Path) -> Result<usize> {
    if folder.exists() {
        fs::remove_dir_all(folder).map_err(io_at("cannot remove", folder))?;
    }
    fs::create_dir_all(folder).map_err(io_at("cannot create", folder))?;
    let mut bytes = 0;
    for call in calls {
        for (ending, words) in [("txt", Some(&call.text)), ("json", call.json.as_ref())] {
            let Some(words) = words else { continue };
            let printed = nats(release, system, call.account, words)?;
            // If the command fails, it prints an error in place of JSON.
            if ending == "txt" || printed.starts_with(b"{") || printed.starts_with(b"[") {
                let path = folder.join(format!("{}.{ending}", call.file));
                fs::write(&path, &printed).map_err(io_at("cannot write", &path))?;
                bytes += printed.len();
            }
        }
    }
    Ok(bytes)
}

/// Runs the tool without the contexts and settings of the machine, and returns its output and then its errors.
fn nats(release: &str, system: &System, account: &str, words: &str) -> Result<Vec<u8>> {
    let home = tempfile::tempdir().map_err(io("no temporary folder"))?;
    let (user, password) = system.credentials(account)?.unwrap_or_default();
    let output = Command::new(nats_binary_of(release)?)
        .env_clear()
        .envs([("HOME", home.path()), ("TZ", Path::new("UTC"))])
        .current_dir(home.path())
        .args([
            "--server",
            &system.address(SERVER)?,
            "--user",
            &user,
            "--password",
            &password,
            "--timeout",
            "2s",
        ])
        .args(words.split(' '))
        .stdin(Stdio::null())
        .output()
        .map_err(io(format!("cannot start nats {release}")))?;
    Ok([output.stdout, output.stderr].concat())
}
