//! Keeps values by the bytes they were decoded from, for as long as these bytes keep coming.
//!
//! Services repeat their replies for days, and an idle system repeats most of them. So a body is
//! decoded again only after it changed.
//!
//! The bytes themselves are not kept: comparing them would take one more fetch from memory for
//! each reply. A hash of all bytes stands for them. It is seeded anew in each process, so that no
//! recording can be made to collide, and two bodies collide by chance once in 2^64.

use std::cell::Cell;
use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::hash::{BuildHasher, Hash};
use std::sync::{Mutex, MutexGuard, PoisonError};

use foldhash::fast::RandomState;

/// Threads seldom want the same shard at the same time.
const SHARDS: usize = 8;

/// Longer bodies are not kept: they are few, and change all the time.
const MAX_LENGTH: usize = 64 << 10;

/// Looks for a value by all of its bytes.
pub(super) const WHOLE: usize = usize::MAX;

/// Values that were decoded from at most `MAX_BYTES` bytes in this generation, and those of the
/// generation before.
///
/// A value is looked for by its origin and the first `PREFIX` bytes. For each prefix the last two
/// values are kept. So a body that changed takes the place of an older one of the same origin.
pub(super) struct ByteCache<T, const MAX_BYTES: usize, const PREFIX: usize = WHOLE> {
    shards: [Mutex<Shard<T>>; SHARDS],
    prefix_hasher: RandomState,
    /// Equal hashes count as equal bodies, so it has to be of high quality and have its own seed.
    body_hasher: foldhash::quality::RandomState,
}

/// The key of a value.
#[derive(Clone, Copy)]
pub(super) struct Key {
    /// Hash of the origin and the first bytes.
    prefix: u64,
    /// Hash of all bytes.
    body: u64,
    length: usize,
    shard: usize,
}

struct Shard<T> {
    /// By the hash of origin and prefix.
    slots: HashMap<u64, Slot<T>, RandomState>,
    generation: u64,
    /// Bytes whose values were added in this generation.
    added: usize,
}

/// The last two values with the same origin and prefix.
struct Slot<T> {
    newer: Decoded<T>,
    older: Option<Decoded<T>>,
    /// The generation in which one of them was last looked for.
    used: Cell<u64>,
}

struct Decoded<T> {
    /// Hash of all bytes.
    body: u64,
    value: T,
}

impl<T, const MAX_BYTES: usize, const PREFIX: usize> Default for ByteCache<T, MAX_BYTES, PREFIX> {
    fn default() -> Self {
        Self {
            shards: Default::default(),
            prefix_hasher: RandomState::default(),
            body_hasher: foldhash::quality::RandomState::default(),
        }
    }
}

impl<T: Clone, const MAX_BYTES: usize, const PREFIX: usize> ByteCache<T, MAX_BYTES, PREFIX> {
    /// The key of some bytes from one origin; `None` if they are too long to be kept.
    pub(super) fn key(&self, origin: impl Hash, bytes: &[u8]) -> Option<Key> {
        let prefix = &bytes[..bytes.len().min(PREFIX)];
        (bytes.len() <= MAX_LENGTH).then(|| {
            let prefix = self.prefix_hasher.hash_one((origin, prefix));
            let shard = (prefix >> 60) as usize % SHARDS;
            Key { prefix, body: self.body_hasher.hash_one(bytes), length: bytes.len(), shard }
        })
    }

    /// The key of some bytes in parts, in the shard of this thread. That is for values which thousands of replies
    /// share: threads that count references to the same one wait for each other.
    pub(super) fn own_key(&self, parts: &[&[u8]]) -> Option<Key> {
        let length = parts.iter().map(|part| part.len()).sum();
        (length <= MAX_LENGTH).then(|| {
            let body = self.body_hasher.hash_one(parts);
            Key { prefix: body, body, length, shard: own_shard() }
        })
    }

    pub(super) fn get(&self, key: &Key) -> Option<T> {
        lock(&self.shards[key.shard]).slot(key).and_then(|slot| slot.find(key)).cloned()
    }

    /// Looks for many values together: each lookup waits for memory, and so they wait side by side.
    pub(super) fn get_all(&self, keys: &[Option<Key>]) -> Vec<Option<T>> {
        let mut by_shard: [Vec<(usize, Key)>; SHARDS] = Default::default();
        for (at, key) in keys.iter().enumerate() {
            if let Some(key) = key {
                by_shard[key.shard].push((at, *key));
            }
        }
        let mut values: Vec<Option<T>> = keys.iter().map(|_| None).collect();
        let wanted = self.shards.iter().zip(&by_shard).filter(|(_, keys)| !keys.is_empty());
        for (shard, keys) in wanted {
            let shard = lock(shard);
            let slots: Vec<_> = keys.iter().map(|(_, key)| shard.slot(key)).collect();
            for ((at, key), slot) in keys.iter().zip(slots) {
                values[*at] = slot.and_then(|slot| slot.find(key)).cloned();
            }
        }
        values
    }

    /// The value of a text; `make` is called only if this thread does not know it.
    pub(super) fn get_or_insert_with(&self, text: &str, make: impl FnOnce() -> T) -> T {
        let Some(key) = self.own_key(&[text.as_bytes()]) else { return make() };
        self.get(&key).unwrap_or_else(|| {
            let made = make();
            self.insert(key, made.clone());
            made
        })
    }

    pub(super) fn insert(&self, key: Key, value: T) {
        lock(&self.shards[key.shard]).insert(key, value, MAX_BYTES / SHARDS);
    }

    /// Forgets the values that were not looked for since the last call, and begins the next
    /// generation.
    pub(super) fn next_generation(&self) {
        self.shards.iter().for_each(|shard| lock(shard).next_generation());
    }

    /// The same in the shard of this thread.
    pub(super) fn next_own_generation(&self) {
        lock(&self.shards[own_shard()]).next_generation();
    }
}

/// A thread that panicked while it held a shard leaves at most one value out.
fn lock<T>(shard: &Mutex<T>) -> MutexGuard<'_, T> {
    shard.lock().unwrap_or_else(PoisonError::into_inner)
}

fn own_shard() -> usize {
    rayon::current_thread_index().unwrap_or(0) % SHARDS
}

impl<T> Slot<T> {
    fn find(&self, key: &Key) -> Option<&T> {
        let mut both = [Some(&self.newer), self.older.as_ref()].into_iter().flatten();
        both.find(|decoded| decoded.body == key.body).map(|decoded| &decoded.value)
    }
}

impl<T> Default for Shard<T> {
    fn default() -> Self {
        Self { slots: HashMap::default(), generation: 0, added: 0 }
    }
}

impl<T> Shard<T> {
    fn slot(&self, key: &Key) -> Option<&Slot<T>> {
        let slot = self.slots.get(&key.prefix)?;
        slot.used.set(self.generation);
        Some(slot)
    }

    fn insert(&mut self, key: Key, value: T, max_bytes: usize) {
        let decoded = Decoded { body: key.body, value };
        match self.slots.entry(key.prefix) {
            Entry::Occupied(slot) => {
                let slot = slot.into_mut();
                // Another thread may have decoded the same bytes meanwhile.
                if slot.newer.body == key.body {
                    return;
                }
                slot.older = Some(std::mem::replace(&mut slot.newer, decoded));
            }
            Entry::Vacant(slot) => {
                slot.insert(Slot { newer: decoded, older: None, used: Cell::new(self.generation) });
            }
        }
        self.added += key.length;
        if self.added > max_bytes {
            self.next_generation();
        }
    }

    fn next_generation(&mut self) {
        let generation = self.generation;
        self.slots.retain(|_, slot| slot.used.get() == generation);
        self.generation += 1;
        self.added = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::{ByteCache, MAX_LENGTH};

    const MAX_BYTES: usize = 1 << 20;
    const PREFIX: usize = 128;

    type Cache = ByteCache<String, MAX_BYTES, PREFIX>;

    /// The values of some bodies, and how many of them the cache did not know. It knows them now.
    fn decode(cache: &Cache, origin: &str, bodies: &[&[u8]]) -> (Vec<String>, usize) {
        let keys: Vec<_> = bodies.iter().map(|body| cache.key(origin, body)).collect();
        let mut decoded = 0;
        let values =
            cache.get_all(&keys).into_iter().zip(keys).zip(bodies).map(|((value, key), body)| {
                value.unwrap_or_else(|| {
                    decoded += 1;
                    let value = format!("{origin} {}", String::from_utf8_lossy(body));
                    if let Some(key) = key {
                        cache.insert(key, value.clone());
                    }
                    value
                })
            });
        (values.collect(), decoded)
    }

    /// How many bodies the cache did not know, if they come one after the other.
    fn decoded(cache: &Cache, bodies: &[&[u8]]) -> usize {
        bodies.iter().map(|body| decode(cache, "N1", &[body]).1).sum()
    }

    #[test]
    fn many_values_come_in_the_order_of_their_keys() {
        let cache = Cache::default();
        let bodies: Vec<Vec<u8>> =
            (0..500).map(|number: u32| (number % 300).to_string().into()).collect();
        decoded(&cache, &bodies[..100].iter().map(Vec::as_slice).collect::<Vec<_>>());
        let long = vec![b'x'; MAX_LENGTH + 1];
        let all: Vec<&[u8]> = bodies.iter().map(Vec::as_slice).chain([long.as_slice()]).collect();
        // 200 of 501 are known. The second time only the one that is too long is not.
        for unknown in [301, 1] {
            let (values, decoded) = decode(&cache, "N1", &all);
            assert_eq!(decoded, unknown);
            for (body, value) in all.iter().zip(&values) {
                assert_eq!(value.as_bytes(), [b"N1 ", *body].concat());
            }
        }
    }

    #[test]
    fn the_same_bytes_are_decoded_once() {
        let cache = Cache::default();
        assert_eq!(decoded(&cache, &[b"a", b"b", b"a", b"a"]), 2);
    }

    #[test]
    fn the_same_bytes_of_another_origin_are_another_value() {
        let cache = Cache::default();
        assert_eq!(decode(&cache, "N1", &[b"a"]), (vec!["N1 a".to_owned()], 1));
        assert_eq!(decode(&cache, "N2", &[b"a"]), (vec!["N2 a".to_owned()], 1));
        assert_eq!(decode(&cache, "N1", &[b"a"]), (vec!["N1 a".to_owned()], 0));
    }

    #[test]
    fn a_value_that_is_not_used_for_a_whole_generation_is_forgotten() {
        let cache = Cache::default();
        decoded(&cache, &[b"a", b"b"]);
        cache.next_generation();
        assert_eq!(decoded(&cache, &[b"a"]), 0);
        cache.next_generation();
        assert_eq!(decoded(&cache, &[b"a", b"b"]), 1);
    }

    #[test]
    fn the_last_two_bodies_with_the_same_prefix_are_kept() {
        let cache = Cache::default();
        let body = |rest: &str| [&[b'x'; PREFIX], rest.as_bytes()].concat();
        let [a, b, c] = [body("a"), body("longer"), body("c")];
        assert_eq!(decoded(&cache, &[&a, &b, &a, &b]), 2);
        assert_eq!(decoded(&cache, &[&c, &b, &c]), 1);
        assert_eq!(decode(&cache, "N1", &[&c]).0[0].as_bytes(), [b"N1 ", c.as_slice()].concat());
    }

    #[test]
    fn it_never_holds_more_than_its_bound() {
        let cache = Cache::default();
        let body =
            |number: usize| [number.to_le_bytes().into(), vec![b'x'; MAX_LENGTH - 8]].concat();
        for number in 0..4 * MAX_BYTES / MAX_LENGTH {
            decoded(&cache, &[&body(number)]);
        }
        let slots = cache.shards.iter().map(|shard| super::lock(shard).slots.len());
        let held = slots.sum::<usize>() * MAX_LENGTH;
        assert!((1..=2 * MAX_BYTES + 32 * MAX_LENGTH).contains(&held), "{held}");
    }
}
