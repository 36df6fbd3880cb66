//! Baselines for a recording or a history of metrics: the least that reading all of it takes. They use no code of the product.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use clap::ValueEnum;
use nats_hindsight_tests::workers::on_all_cores;
use serde::de::IgnoredAny;
use zstd::zstd_safe;

/// How much of the work is done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Floor {
    /// Unpack all frames, and do nothing with them
    Unpack,
    /// Unpack them, and let `serde_json` pass over every line
    PassOver,
}

impl Floor {
    /// Reads every file of a folder. Returns the number of unpacked bytes.
    pub(super) fn run(self, folder: &Path) -> io::Result<usize> {
        let files = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
        let files: Vec<PathBuf> = files.collect::<io::Result<_>>()?;
        on_all_cores(&files, |file| self.read(file)).into_iter().sum()
    }

    fn read(self, file: &Path) -> io::Result<usize> {
        let bytes = fs::read(file)?;
        let mut unpacker = zstd::bulk::Decompressor::new()?;
        let (mut rest, mut text, mut unpacked) = (&bytes[..], Vec::new(), 0);
        while !rest.is_empty() {
            let stored = zstd_safe::find_frame_compressed_size(rest)
                .map_err(|code| io::Error::other(zstd_safe::get_error_name(code)))?;
            let (frame, behind) = rest.split_at(stored);
            let length = zstd_safe::get_frame_content_size(frame).ok().flatten().unwrap_or(0);
            text.clear();
            text.reserve(usize::try_from(length).map_err(io::Error::other)?);
            unpacked += unpacker.decompress_to_buffer(frame, &mut text)?;
            if self == Self::PassOver {
                let mut lines = serde_json::Deserializer::from_slice(&text).into_iter();
                lines.try_for_each(|line| line.map(|IgnoredAny| ()))?;
            }
            rest = behind;
        }
        Ok(unpacked)
    }
}
