//! The output folder: a file for each reply, and the captures file. A run only adds to what is there.

use std::fs::{self, File, TryLockError};
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};

use nats_hindsight_files::NewFile;
use nats_hindsight_snapshot::fetched::{self, Capture, Period, Run, Status};
use serde::Serialize;
use uuid::Uuid;

pub(super) struct Folder {
    path: PathBuf,
    captures: File,
    /// The length of the captures file before this run.
    earlier: u64,
    /// Keeps the replies of this run apart from those of another one for the same time.
    id: u32,
    /// The names of the replies of this run.
    pub(super) files: Vec<String>,
}

impl Folder {
    /// Records what the run is going to ask for.
    pub(super) fn begin(path: &Path, run: &Run) -> io::Result<Self> {
        fs::create_dir_all(path)?;
        let mut options = File::options();
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        options.read(true).write(true).create(true).truncate(false);
        let mut captures = options.open(path.join(fetched::NAME))?;
        // Some network file systems have no locks.
        if matches!(captures.try_lock(), Err(TryLockError::WouldBlock)) {
            return Err(io::Error::other("another `collect --prometheus` is writing there"));
        }
        let mut old = Vec::new();
        (&captures).take(fetched::MAX_BYTES + 1).read_to_end(&mut old)?;
        if let Some(last) = old.last() {
            fetched::gaps(&old).map_err(|error| {
                io::Error::other(format!("{}: {error}; choose another folder", fetched::NAME))
            })?;
            if *last != b'\n' {
                captures.write_all(b"\n")?;
            }
        }
        let (id, ..) = Uuid::new_v4().as_fields();
        let mut folder = Self {
            path: path.to_owned(),
            captures,
            earlier: old.len() as u64,
            id,
            files: Vec::new(),
        };
        folder.append(run)?;
        folder.captures.sync_all()?;
        Ok(folder)
    }

    /// The reply is on disk before its capture says so.
    pub(super) fn store(
        &mut self,
        period: Period,
        status: Status,
        packed: &[u8],
    ) -> io::Result<()> {
        let start = period.from.strftime("%Y%m%dT%H%M%SZ");
        let name = format!("metrics.{start}.{:08x}.json.zst", self.id);
        let mut file = NewFile::create(&self.path.join(&name))?;
        file.write_all(packed)?;
        file.commit()?;
        self.files.push(name.clone());
        self.append(&Capture { period, status, file: Some(name), note: None })
    }

    /// Records a query without a reply.
    pub(super) fn miss(
        &mut self,
        period: Period,
        status: Status,
        note: Option<String>,
    ) -> io::Result<()> {
        self.append(&Capture { period, status, file: None, note })
    }

    /// Takes back a run without metrics. A mistyped URL would otherwise leave a gap that no later run fills.
    pub(super) fn discard(self) -> io::Result<()> {
        self.captures.set_len(self.earlier)?;
        let names = self.files.iter().map(String::as_str);
        names
            .chain((self.earlier == 0).then_some(fetched::NAME))
            .try_for_each(|name| fs::remove_file(self.path.join(name)))
    }

    fn append(&mut self, entry: &impl Serialize) -> io::Result<()> {
        self.captures.write_all((serde_json::to_string(entry)? + "\n").as_bytes())
    }
}
