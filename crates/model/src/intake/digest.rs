//! The digest of an archive, which takes longer than opening the archive.
//!
//! Digests tell several inputs apart, so opening waits for them. That of a single archive is needed only for
//! the report, and is computed on an extra thread while the archive is judged.

use std::collections::BTreeMap;
use std::io;
use std::panic::resume_unwind;
use std::sync::{Arc, LazyLock};
use std::thread::{self, JoinHandle};

use nats_hindsight_snapshot::Digest;
use nats_hindsight_snapshot::format::ReadAt;
use nats_hindsight_snapshot::format::source::read_up_to;

use super::attached::Attached;
use super::input::{Input, InputSource, Outcome};
use crate::order::Order as _;

/// Bytes that are hashed at a time. They should stay in the cache of the processor.
const CHUNK: usize = 128 << 10;

/// The digest of an input, or the thread that makes it.
#[derive(Debug)]
pub(super) enum InputDigest {
    Known(String),
    Begun(JoinHandle<io::Result<String>>),
}

impl InputDigest {
    pub(super) fn begin(input: &Arc<InputSource>) -> io::Result<Self> {
        let input = Arc::clone(input);
        thread::Builder::new().spawn(move || digest(input.open()?.as_ref())).map(Self::Begun)
    }

    pub(super) fn wait(self) -> io::Result<String> {
        match self {
            Self::Known(digest) => Ok(digest),
            Self::Begun(thread) => thread.join().unwrap_or_else(|panic| resume_unwind(panic)),
        }
    }
}

/// An [`Input`] whose digest may still be in the making.
#[derive(Debug)]
pub(super) struct ListedInput {
    pub(super) path: String,
    /// `None` if its bytes were not read.
    pub(super) digest: Option<InputDigest>,
    pub(super) kind: &'static str,
    pub(super) bytes: u64,
    pub(super) outcome: Outcome,
    pub(super) attached: Attached,
    /// Position of the archive that it is in.
    pub(super) within: Option<usize>,
}

/// Inputs, by digest and path. The first look at them waits for their digests.
pub type Inputs = LazyLock<Vec<Input>, Box<dyn FnOnce() -> Vec<Input> + Send>>;

/// `listed` has each input after the archive that it is in.
pub(super) fn inputs(listed: Vec<ListedInput>) -> Inputs {
    let sorted = |mut inputs: Vec<Input>| {
        inputs.order_by(|a, b| (&a.digest, &a.path).cmp(&(&b.digest, &b.path)));
        inputs
    };
    LazyLock::new(Box::new(move || {
        let mut inside: BTreeMap<Option<usize>, Vec<Input>> = BTreeMap::new();
        for (at, listed) in listed.into_iter().enumerate().rev() {
            let ListedInput { path, digest, kind, bytes, outcome, attached, within } = listed;
            let digest = match digest.map(InputDigest::wait) {
                Some(Ok(digest)) => digest,
                // Pages that could not be read have problems of their own.
                Some(Err(error)) => format!("unknown: {error}"),
                None => "unknown: not read".to_owned(),
            };
            let entries = sorted(inside.remove(&Some(at)).unwrap_or_default());
            inside.entry(within).or_default().push(Input {
                path,
                digest,
                kind,
                bytes,
                outcome,
                entries,
                attached,
            });
        }
        sorted(inside.remove(&None).unwrap_or_default())
    }))
}

pub(super) fn digest(source: &dyn ReadAt) -> io::Result<String> {
    let (mut hasher, mut chunk, mut at) = (Digest::default(), Vec::new(), 0_u64);
    loop {
        read_up_to(source, at, CHUNK, &mut chunk)?;
        if chunk.is_empty() {
            return Ok(format!("sha256:{}", hasher.finish()));
        }
        hasher.update(&chunk);
        at += chunk.len() as u64;
    }
}
