//! Parses the replies that the cache does not know.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use nats_hindsight_snapshot::format::{Limits, Reply};
use nats_hindsight_snapshot::{Endpoint, Endpoints};

use super::cache::{ByteCache, Key};
use super::parse::{ParsedReply, Parser, ServicePartCache};
use crate::epoch::Epoch;
use crate::expected::Header;
use crate::rows::Layout;

/// Bytes of replies that are kept parsed.
const MAX_REPLY_BYTES: usize = 48 << 20;

/// The first bytes of a reply by which it is looked for, beside its sender: the envelope, which
/// seldom changes. So a reply that changed takes the place of the one before.
const REPLY_PREFIX: usize = 128;

/// Tables with more rows are not used again.
const MAX_SPARE_ROWS: usize = 1 << 17;

/// Parsed replies and empty tables that the next epoch can use again.
///
/// The cache changes only how long decoding takes, never the result.
#[expect(clippy::struct_excessive_bools, reason = "each is a choice of its own")]
pub struct DecodeCache {
    replies: ByteCache<ParsedReply, MAX_REPLY_BYTES, REPLY_PREFIX>,
    service_parts: ServicePartCache,
    /// Epochs that were judged. There are never more of them than are observed at the same time.
    spare: Mutex<Vec<Epoch>>,
    /// Whether a check reads the settings of servers.
    settings: bool,
    /// The columns that checks on rows read.
    layout: Arc<Layout>,
    /// Whether only rows are wanted of servers, and no records.
    rows_only: bool,
    /// Whether somebody wants to know what the collector expected.
    pub(super) expected: bool,
    /// Whether somebody wants the second copy that an archive has of each stream and connection.
    pub(super) copies: bool,
    /// Whether replies may come again. In a single epoch they do not, and keeping them takes memory.
    repeats: bool,
    /// How many threads work on one epoch.
    threads: usize,
}

impl Default for DecodeCache {
    fn default() -> Self {
        Self {
            replies: ByteCache::default(),
            service_parts: ServicePartCache::default(),
            spare: Mutex::default(),
            settings: false,
            layout: Layout::of_joins(),
            rows_only: false,
            expected: true,
            copies: true,
            repeats: true,
            threads: 1,
        }
    }
}

impl DecodeCache {
    /// An empty cache, for checks that read the settings of servers or for others.
    #[must_use]
    pub fn with_settings(self, settings: bool) -> Self {
        Self { settings, ..self }
    }

    /// The same cache, for checks that read these columns.
    #[must_use]
    pub fn with_layout(self, layout: Layout) -> Self {
        Self { layout: Arc::new(layout), ..self }
    }

    /// The same cache, for somebody who may want nothing of servers but their rows. One pass reads these.
    #[must_use]
    pub fn with_rows_only(self, rows_only: bool) -> Self {
        Self { rows_only, ..self }
    }

    /// The same cache, for somebody who does not want to know what the collector expected.
    #[must_use]
    pub fn without_expected(self) -> Self {
        Self { expected: false, ..self }
    }

    /// The same cache, for somebody who wants each stream and connection of an archive once. The file of a stream
    /// is read only if JSZ of its server lacks the stream, and the list of an account gives no rows.
    #[must_use]
    pub fn without_copies(self) -> Self {
        Self { copies: false, ..self }
    }

    /// The same cache, for so many epochs.
    #[must_use]
    pub fn for_epochs(self, count: usize) -> Self {
        Self { repeats: count > 1, ..self }
    }

    /// The same cache, for epochs of which each has so many threads of the pool to itself.
    #[must_use]
    pub fn with_threads(self, threads: usize) -> Self {
        Self { threads: threads.max(1), ..self }
    }

    /// How many threads work on one epoch.
    pub fn threads(&self) -> usize {
        self.threads
    }

    /// Forgets the replies that did not come again since the last call.
    pub fn next_generation(&self) {
        self.replies.next_generation();
    }

    /// An epoch without records, in tables that may have served another one before.
    pub(super) fn empty_epoch(&self, header: Header) -> Epoch {
        match self.spare.lock().unwrap_or_else(PoisonError::into_inner).pop() {
            Some(spare) => Epoch { header, ..spare },
            None => Epoch::empty(header),
        }
    }

    /// Takes back an epoch that is no longer needed, so that the next one can use its memory.
    pub fn recycle(&self, epoch: Epoch) {
        if !self.repeats && self.threads > 1 {
            rayon::spawn(move || drop(epoch));
        } else if epoch.sightings.capacity().max(epoch.services.capacity()) <= MAX_SPARE_ROWS {
            let spare = epoch.cleared();
            self.spare.lock().unwrap_or_else(PoisonError::into_inner).push(spare);
        }
    }

    /// The key of a reply; `None` if it has to be parsed each time. JSZ never repeats, and the
    /// account of a list of connections without subscriptions is only in the request. Services have a cache of
    /// their own.
    fn key(&self, line: &Reply<'_>) -> Option<Key> {
        const NOT_KEPT: Endpoints =
            Endpoints::of(Endpoint::VERBS).or(Endpoints::of(&[Endpoint::JSZ]));
        if !self.repeats || NOT_KEPT.contains(&line.endpoint) || line.without_subscriptions() {
            return None;
        }
        let first_row = line.page().map_or(0, |page| page.offset);
        let origin = (&line.endpoint, line.source.as_deref(), first_row);
        self.replies.key(origin, line.body?.bytes())
    }
}

/// Decodes the replies of one epoch, from several threads.
pub(super) struct ReplyDecoder<'a> {
    parser: Parser<'a>,
    cache: &'a DecodeCache,
    stopped: AtomicBool,
}

impl<'a> ReplyDecoder<'a> {
    pub(super) fn new(limits: &'a Limits, cache: &'a DecodeCache) -> Self {
        cache.service_parts.next_epoch();
        let parser = Parser {
            limits,
            service_parts: &cache.service_parts,
            settings: cache.settings,
            layout: &cache.layout,
            rows_only: cache.rows_only,
            copies: cache.copies,
            streams: AtomicU64::new(0),
        };
        Self { parser, cache, stopped: AtomicBool::new(false) }
    }

    /// Decodes no further reply, because the epoch is over a limit and none of them counts.
    pub(super) fn stop(&self) {
        self.stopped.store(true, Ordering::Relaxed);
    }

    /// Decodes some replies, in their order.
    pub(super) fn decode(&self, lines: &[&Reply<'_>]) -> Vec<ParsedReply> {
        if self.stopped.load(Ordering::Relaxed) {
            return lines.iter().map(|_| ParsedReply::Nothing).collect();
        }
        let keys: Vec<Option<Key>> = lines.iter().map(|line| self.cache.key(line)).collect();
        if keys.iter().all(Option::is_none) {
            return lines.iter().map(|line| self.parser.parse(line)).collect();
        }
        let known = self.cache.replies.get_all(&keys);
        let parsed = known.into_iter().zip(keys).zip(lines).map(|((known, key), line)| {
            known.unwrap_or_else(|| {
                let parsed = self.parser.parse(line);
                if let Some(key) = key {
                    self.cache.replies.insert(key, parsed.clone());
                }
                parsed
            })
        });
        parsed.collect()
    }
}
