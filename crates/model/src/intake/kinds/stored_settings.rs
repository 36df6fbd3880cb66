//! The file in which a redacted copy or a cut keeps the server configurations of its original.

use std::io;

use serde::{Deserialize, Serialize};

use super::{Candidate, Found};
use crate::conf::{MAX_SERVERS, ServerConfig};
use crate::intake::configuration::KIND;
use crate::intake::input::Outcome;

const MAX_BYTES: u64 = 64 << 20;

/// Decoded settings, which have no secrets. Its only key tells the file from others.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SettingsFile {
    /// In the order of the original.
    #[serde(rename = "hindsight_server_settings")]
    pub servers: Vec<ServerConfig>,
}

impl SettingsFile {
    /// Its name in a copy.
    pub const NAME: &str = "server-settings.json";

    /// Writes it as JSON, unless it is too large to be read back.
    pub fn write(&self, out: &mut dyn io::Write) -> io::Result<()> {
        let json = serde_json::to_string(self)? + "\n";
        if json.len() as u64 > MAX_BYTES || self.servers.len() > MAX_SERVERS {
            return Err(too_large());
        }
        out.write_all(json.as_bytes())
    }
}

fn too_large() -> io::Error {
    io::Error::other(format!(
        "the server settings exceed {} MiB or {MAX_SERVERS} servers",
        MAX_BYTES >> 20
    ))
}

pub(super) fn begins(head: &[u8]) -> bool {
    let inside = head.trim_ascii_start().strip_prefix(b"{");
    inside.is_some_and(|it| it.trim_ascii_start().starts_with(b"\"hindsight_server_settings\""))
}

pub(super) fn open(file: &Candidate<'_>) -> io::Result<Option<Found>> {
    if file.input.size > MAX_BYTES {
        return Err(too_large());
    }
    // The message of the JSON parser would quote the file.
    let invalid =
        || io::Error::other("its server settings are damaged, or were written by a later release");
    let SettingsFile { servers } =
        serde_json::from_slice(&file.input.read_up_to(MAX_BYTES)?).map_err(|_| invalid())?;
    if servers.len() > MAX_SERVERS {
        return Err(too_large());
    }
    if !servers.iter().all(ServerConfig::is_well_formed) {
        return Err(invalid());
    }
    Ok(Some(Found {
        kind: KIND,
        outcome: Outcome::read("the server settings of the original"),
        configurations: servers,
        ..Found::default()
    }))
}
