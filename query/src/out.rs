//! Where answers go: a file that appears whole or not at all, or standard output.

use std::io::{self, BufWriter, ErrorKind, Stdout, Write};
use std::ops::ControlFlow;
use std::path::Path;

use nats_hindsight_files::{Access, Inputs, NewFile};
use nats_hindsight_model::intake::{self, Source};
use nats_hindsight_snapshot::format::Limits;

/// Bytes that are discarded after the reader closed the pipe, before the answer is given up. An answer
/// of this size rests on some epoch, so only `--require-coverage` could still change the exit code.
const DISCARDED: usize = 1 << 20;

pub(crate) enum Out {
    File(NewFile),
    /// With the bytes that may still be discarded. A closed pipe must not change the exit code.
    Pipe(BufWriter<Stdout>, usize),
}

impl Out {
    /// Answers hold recorded data, so the file is private.
    pub(crate) fn file(path: &Path, inputs: &Inputs) -> io::Result<Self> {
        let file = inputs.protect(path).and_then(|()| spare_recording(path));
        let file = file.and_then(|()| NewFile::replace(path, Access::Private));
        let named = |error| io::Error::other(format!("cannot write {}: {error}", path.display()));
        file.map(Self::File).map_err(named)
    }

    /// `to_the_end` says that the exit code depends on all of the answer.
    pub(crate) fn pipe(to_the_end: bool) -> Self {
        Self::Pipe(BufWriter::new(io::stdout()), if to_the_end { usize::MAX } else { DISCARDED })
    }

    pub(crate) fn finish(mut self) -> io::Result<()> {
        self.flush()?;
        match self {
            Self::File(file) => file.commit(),
            Self::Pipe(..) => Ok(()),
        }
    }
}

impl Write for Out {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Self::File(file) => file.write(bytes),
            Self::Pipe(out, left) => match out.write(bytes) {
                Err(error) if error.kind() == ErrorKind::BrokenPipe => {
                    *left = left.checked_sub(bytes.len()).ok_or(error)?;
                    Ok(bytes.len())
                }
                written => written,
            },
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match self {
            Self::File(file) => file.flush(),
            Self::Pipe(out, _) => match out.flush() {
                Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
                flushed => flushed,
            },
        }
    }
}

/// Which files of a folder a question reads is known only afterwards, so no recording is replaced.
fn spare_recording(path: &Path) -> io::Result<()> {
    let go_on = |_, _| ControlFlow::Continue(());
    let open = || intake::open(&[Source::Path(path.to_owned())], &Limits::default(), &go_on);
    if path.is_file() && open().is_ok_and(|intake| !intake.epochs.is_empty()) {
        let text = "it is a recording, and an input is never overwritten; choose another name";
        return Err(io::Error::other(text));
    }
    Ok(())
}
