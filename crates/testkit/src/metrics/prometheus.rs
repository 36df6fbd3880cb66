//! The Prometheus that is installed on this machine, with a configuration and a database of its own.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf, absolute};
use std::process::Command;
use std::{env, fs};

use jiff::Timestamp;
use serde_json::Value;
use tempfile::TempDir;

use super::NAMESPACE;
use crate::error::{KitError, Result, io, io_at};
use crate::http;
use crate::ports::free_port;
use crate::process::{Process, tail_of_file};
use crate::system::PATIENCE;
use crate::wait::wait_until;

const VARIABLE: &str = "HINDSIGHT_TEST_PROMETHEUS";

/// Leaves out what the exporter reports of its own process.
const NAMES: &str = "up|scrape_duration_seconds|nats_.+";

const LOG: &str = "prometheus.log";

const CONFIGURATION: &str = "\
global: { scrape_interval: 5s, scrape_timeout: 4s }
scrape_configs:
  - job_name: nats
    file_sd_configs: [{ files: [targets.json], refresh_interval: 1s }]
";

/// The file that `$HINDSIGHT_TEST_PROMETHEUS` names, or else `prometheus` on the `PATH`.
pub fn prometheus_binary() -> Result<PathBuf> {
    find(env::var_os(VARIABLE), &env::var_os("PATH").unwrap_or_default())
}

fn find(named: Option<OsString>, path: &OsStr) -> Result<PathBuf> {
    let found = match named.map(PathBuf::from) {
        Some(file) if file.is_file() => Ok(file),
        Some(file) => Err(format!("{VARIABLE} names {}, which is not a file", file.display())),
        None => {
            let mut files = env::split_paths(path).map(|folder| folder.join("prometheus"));
            files.find(|file| file.is_file()).ok_or_else(|| {
                format!(
                    "prometheus is not on the PATH: install it, or set {VARIABLE} to its binary"
                )
            })
        }
    };
    absolute(found.map_err(KitError::Plan)?).map_err(io("cannot resolve the path of Prometheus"))
}

pub(crate) struct Prometheus {
    port: u16,
    /// Ends before its folder is deleted.
    _process: Process,
    folder: TempDir,
}

impl Prometheus {
    pub(super) fn start(max_samples: u32) -> Result<Self> {
        let folder = tempfile::tempdir().map_err(io("no temporary folder"))?;
        let path = folder.path().join("prometheus.yml");
        fs::write(&path, CONFIGURATION).map_err(io_at("cannot write", &path))?;
        let port = free_port()?;
        let mut command = Command::new(prometheus_binary()?);
        // The defaults of Debian's build are the files of its system service.
        command.args(["--config.file=prometheus.yml", "--storage.tsdb.path=data"]);
        command.arg(format!("--web.listen-address=127.0.0.1:{port}"));
        command.arg(format!("--query.max-samples={max_samples}")).current_dir(folder.path());
        let process = Process::spawn_logged("Prometheus", &mut command, &folder.path().join(LOG))?;
        Ok(Self { port, _process: process, folder })
    }

    pub(super) fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }

    pub(super) fn version(&self) -> Result<Value> {
        let reply = http::get(self.port, "/api/v1/status/buildinfo").map_err(KitError::Protocol)?;
        Ok(reply["data"]["version"].clone())
    }

    pub(super) fn set_targets(&self, targets: &Value) -> Result<()> {
        let path = self.folder.path().join("targets.json");
        // Prometheus watches the file, and must not see half of it.
        let draft = path.with_extension("partial");
        fs::write(&draft, targets.to_string()).map_err(io_at("cannot write", &draft))?;
        fs::rename(&draft, &path).map_err(io_at("cannot place", &path))
    }

    pub(super) fn wait_scraped(&self, servers: usize) -> Result<()> {
        wait_until(&format!("Prometheus has scraped {servers} servers"), PATIENCE, || {
            let reply = http::get(self.port, "/api/v1/query?query=nats_varz_start")
                .map_err(|_| tail_of_file(&self.folder.path().join(LOG)))?;
            let scraped = reply["data"]["result"].as_array().map_or(0, Vec::len);
            if scraped == servers { Ok(()) } else { Err(format!("it has scraped {scraped}")) }
        })
    }

    /// Saves all samples since a time in a new folder, as an operator would with `curl`.
    pub(crate) fn save(&self, since: Timestamp, folder: &Path) -> Result<()> {
        let (status, reply) = self.samples_since(since)?;
        if status != 200 {
            let output = String::from_utf8_lossy(&reply).into_owned();
            return Err(KitError::Tool { what: "the query of Prometheus".to_owned(), output });
        }
        fs::create_dir(folder).map_err(io_at("cannot create", folder))?;
        let path = folder.join("history.json.zst");
        let packed = zstd::bulk::compress(&reply, 0).map_err(io_at("cannot compress", &path))?;
        fs::write(&path, packed).map_err(io_at("cannot write", &path))
    }

    /// The status and the body of the reply to one query with a range selector.
    pub(super) fn samples_since(&self, since: Timestamp) -> Result<(u16, Vec<u8>)> {
        let seconds = Timestamp::now().duration_since(since).as_secs();
        let query = format!(r#"{{namespace="{NAMESPACE}",__name__=~"{NAMES}"}}[{seconds}s]"#);
        let escaped: Vec<String> = query.bytes().map(|byte| format!("%{byte:02X}")).collect();
        let path = format!("/api/v1/query?query={}", escaped.concat());
        http::fetch_within(self.port, &path, PATIENCE).map_err(KitError::Protocol)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_variable_wins_over_the_path_and_errors_name_it() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().as_os_str();
        let [installed, named] = ["prometheus", "other"].map(|name| folder.path().join(name));
        assert!(find(None, path).unwrap_err().to_string().contains(VARIABLE));
        fs::write(&installed, "").unwrap();
        assert_eq!(find(None, path).unwrap(), installed);
        let error = find(Some(named.clone().into()), path).unwrap_err().to_string();
        assert!(error.starts_with(VARIABLE) && error.ends_with("is not a file"), "{error}");
        fs::write(&named, "").unwrap();
        assert_eq!(find(Some(named.clone().into()), path).unwrap(), named);
    }
}
