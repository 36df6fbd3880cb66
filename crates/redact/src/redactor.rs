//! Gives each text its pseudonym, and remembers both.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError, RwLock};

use foldhash::fast::RandomState;
use nats_hindsight_model::names::peer_id;
use nats_hindsight_model::rows::Holds;
use smol_str::{SmolStr, format_smolstr};

use crate::key::Key;
use crate::words;

/// The kinds of text whose pseudonyms are remembered, and what they are called. Messages are not among them, because
/// their numbers would make memory grow with the input.
pub(crate) const KINDS: [(Holds, &str); 6] = [
    (Holds::Name, "names, ids and subjects"),
    (Holds::Address, "addresses, hosts and URLs"),
    (Holds::User, "users"),
    (Holds::Version, "versions with a suffix"),
    (Holds::Jwt, "JWTs"),
    (Holds::Prose, "descriptions and other free texts"),
];

/// Replaces names under one key. Its memory grows with the number of distinct names.
#[derive(Debug)]
pub struct Redactor {
    pub(crate) key: Key,
    known: [RwLock<HashMap<SmolStr, SmolStr, RandomState>>; KINDS.len()],
    learned: Mutex<Learned>,
    pub(crate) dropped: Dropped,
}

/// What the texts so far have shown.
#[derive(Debug, Default)]
pub(crate) struct Learned {
    /// The original of each pseudonym of a word, an address or a text.
    pub(crate) originals: BTreeMap<String, String>,
    /// Whether two originals have the same pseudonym.
    pub(crate) has_collision: bool,
    /// For each name, by the id that a server of that name has in Raft groups: the id of its pseudonym.
    peers: BTreeMap<SmolStr, SmolStr>,
    /// Ids that were met before any name explained them.
    unexplained: BTreeSet<SmolStr>,
}

impl Learned {
    /// Whether this is the Raft id of a name that stays, such as `localhost`.
    pub(crate) fn keeps_peer(&self, id: &str) -> bool {
        self.peers.get(id).is_some_and(|replaced| replaced == id)
    }
}

/// How much was left out.
#[derive(Debug, Default)]
pub(crate) struct Dropped {
    pub(crate) fields: AtomicU64,
    pub(crate) events: AtomicU64,
    pub(crate) lines: AtomicU64,
}

pub(crate) fn count(counter: &AtomicU64, more: u64) {
    counter.fetch_add(more, Ordering::Relaxed);
}

impl Redactor {
    /// A redactor that has met no name yet.
    pub fn new(key: Key) -> Self {
        Self {
            key,
            known: Default::default(),
            learned: Mutex::default(),
            dropped: Dropped::default(),
        }
    }

    /// What stands for a text.
    pub(crate) fn text(&self, holds: Holds, text: &str) -> SmolStr {
        let Some(at) = KINDS.iter().position(|(kind, _)| *kind == holds) else {
            return match holds {
                Holds::Message if words::is_fixed(text) => text.into(),
                Holds::Message => self.message(text).into(),
                Holds::Peer => self.peer(text),
                _ => self.text(Holds::Prose, text),
            };
        };
        if text.is_empty() {
            return SmolStr::default();
        }
        // Each connection has another port, so only the host is remembered.
        let is_socket = holds == Holds::Address && text.parse::<SocketAddr>().is_ok();
        if let Some((host, port)) = text.rsplit_once(':').filter(|_| is_socket) {
            return format_smolstr!("{}:{port}", self.text(holds, host));
        }
        if let Some(known) = self.known[at].read().unwrap_or_else(PoisonError::into_inner).get(text)
        {
            return known.clone();
        }
        let replaced = SmolStr::from(match holds {
            Holds::Name => self.replace_name(text),
            Holds::Address => self.address(text),
            Holds::User => self.user(text),
            Holds::Version => self.version(text),
            Holds::Jwt => self.jwt(text),
            _ => self.noted(self.key.spell(text, crate::names::LETTERS, 12), text),
        });
        if holds == Holds::Name && !text.starts_with(['$', '_']) {
            let ids = (peer_id(text), peer_id(&replaced));
            self.learned().peers.insert(ids.0, ids.1);
        }
        // The id of a Raft peer inside it may be explained later.
        if !text.starts_with(nats_hindsight_model::names::UNKNOWN_PEER[0]) {
            let mut known = self.known[at].write().unwrap_or_else(PoisonError::into_inner);
            known.insert(text.into(), replaced.clone());
        }
        replaced
    }

    pub(crate) fn name(&self, text: &str) -> String {
        self.text(Holds::Name, text).into()
    }

    /// The id of a Raft peer stays that of its server's name.
    fn peer(&self, id: &str) -> SmolStr {
        if id.is_empty() {
            return SmolStr::default();
        }
        let mut learned = self.learned();
        let replaced = learned.peers.get(id).cloned().unwrap_or_else(|| {
            learned.unexplained.insert(id.into());
            peer_id(&self.key.spell(id, crate::names::LETTERS, 32))
        });
        drop(learned);
        self.noted(replaced.into(), id).into()
    }

    /// Whether a name has turned up that explains an id which was already written. Forgets those ids.
    pub(crate) fn has_learned_peers(&self) -> bool {
        let mut learned = self.learned();
        let ids = std::mem::take(&mut learned.unexplained);
        ids.iter().any(|id| learned.peers.contains_key(id))
    }

    /// Notes what a pseudonym stands for, and returns it.
    pub(crate) fn noted(&self, pseudonym: String, original: &str) -> String {
        let mut learned = self.learned();
        match learned.originals.get(&pseudonym) {
            Some(known) => learned.has_collision |= known != original,
            None if pseudonym == original => {}
            None => drop(learned.originals.insert(pseudonym.clone(), original.to_owned())),
        }
        pseudonym
    }

    pub(crate) fn learned(&self) -> MutexGuard<'_, Learned> {
        self.learned.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The texts of one of [`KINDS`] that were changed, each with what stands for it, in no order.
    pub(crate) fn replaced(&self, kind: usize) -> Vec<(SmolStr, SmolStr)> {
        let known = self.known[kind].read().unwrap_or_else(PoisonError::into_inner);
        let changed = known.iter().filter(|(original, replaced)| original != replaced);
        changed.map(|(original, replaced)| (original.clone(), replaced.clone())).collect()
    }
}
