//! Sources of bytes: a file, or memory.

use std::fs::File;
use std::io;
use std::sync::Arc;

/// Bytes that several threads can read at any offset.
pub trait ReadAt: Send + Sync {
    /// Number of bytes.
    fn size(&self) -> io::Result<u64>;

    /// Reads some bytes from `offset` on. 0 means the end.
    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize>;
}

impl ReadAt for File {
    fn size(&self) -> io::Result<u64> {
        Ok(self.metadata()?.len())
    }

    #[cfg(unix)]
    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        std::os::unix::fs::FileExt::read_at(self, into, offset)
    }

    #[cfg(windows)]
    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        std::os::windows::fs::FileExt::seek_read(self, into, offset)
    }
}

impl ReadAt for [u8] {
    fn size(&self) -> io::Result<u64> {
        Ok(self.len() as u64)
    }

    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        let rest = usize::try_from(offset).ok().and_then(|from| self.get(from..)).unwrap_or(&[]);
        let count = rest.len().min(into.len());
        into[..count].copy_from_slice(&rest[..count]);
        Ok(count)
    }
}

impl ReadAt for Arc<[u8]> {
    fn size(&self) -> io::Result<u64> {
        (**self).size()
    }

    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        (**self).read_at(offset, into)
    }
}

/// Reads `want` bytes from `offset` on; fewer only at the end of the source.
///
/// The caller has checked `want` against a limit.
pub fn read_up_to(
    source: &dyn ReadAt,
    offset: u64,
    want: usize,
    into: &mut Vec<u8>,
) -> io::Result<()> {
    if into.capacity() < want {
        make_room(into, want);
    }
    // The old content is overwritten, so it need not be cleared.
    into.truncate(want);
    into.resize(want, 0);
    let mut filled = 0;
    while filled < want {
        match source.read_at(offset + filled as u64, &mut into[filled..]) {
            Ok(0) => break,
            Ok(count) => filled += count,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    into.truncate(filled);
    Ok(())
}

/// Empties a buffer and makes room for `length` bytes. A buffer that is too small is freed first
/// and not made larger than needed, because one frame can take a large part of the memory.
pub(super) fn make_room(buffer: &mut Vec<u8>, length: usize) {
    buffer.clear();
    if buffer.capacity() < length {
        *buffer = Vec::new();
        buffer.reserve_exact(length);
    }
}
