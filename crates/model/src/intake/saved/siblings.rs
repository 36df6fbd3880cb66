//! The documents that were saved beside another one. They settle what its content leaves open: the server behind a
//! reply to `/healthz`, or the epoch of an output without a time.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::piece::{Piece, Request};
use crate::intake::names::folder;

/// Gives each reply that names no server the one of the files that were saved with it.
///
/// People save one file per server and endpoint, or one folder per server. If the file names differ only in the
/// endpoint, as `a1.varz.json` and `a1.healthz.json` do, the replies are from the same server.
pub(super) fn name_senders(pieces: &mut [Piece]) {
    let mut servers: BTreeMap<String, Option<Arc<str>>> = BTreeMap::new();
    let places = |piece: &Piece| [stem(piece), format!("{}/", folder(&piece.input.name))];
    for piece in pieces.iter().filter(|piece| piece.is_of_server()) {
        let Some(id) = &piece.sender.id else { continue };
        for place in places(piece) {
            servers
                .entry(place)
                .or_insert_with(|| Some(Arc::clone(id)))
                .take_if(|known| known != id);
        }
    }
    let crowded = crowded_folders(pieces);
    for piece in pieces.iter_mut().filter(|piece| piece.is_of_server() && piece.is_anonymous()) {
        let by_stem_only = piece.is_renamed && crowded.contains(folder(&piece.input.name));
        let mut places = places(piece).into_iter().take(if by_stem_only { 1 } else { 2 });
        let id = places.find_map(|place| servers.get(&place)).cloned().flatten();
        piece.sender.id = id.filter(|_| piece.facts.start.is_none());
    }
}

/// The folders in which replies with blanked ids may be from other servers than the known one: its own id was not
/// blanked, or one of their requests was answered more often than any of its own.
fn crowded_folders(pieces: &[Piece]) -> BTreeSet<String> {
    let mut counts: BTreeMap<(&str, Request<'_>), usize> = BTreeMap::new();
    let mut crowded = BTreeSet::new();
    for piece in pieces.iter().filter(|piece| piece.is_of_server() && !piece.facts.lists_nobody) {
        let folder = folder(&piece.input.name);
        if piece.is_renamed {
            *counts.entry((folder, piece.request())).or_default() += 1;
        } else if piece.sender.id.is_some() {
            crowded.insert(folder);
        }
    }
    let mut rounds: BTreeMap<&str, usize> = BTreeMap::new();
    for ((folder, _), count) in counts.iter().filter(|((_, (_, id, _)), _)| id.is_some()) {
        let most = rounds.entry(folder).or_default();
        *most = (*most).max(*count);
    }
    let beyond = counts.iter().filter(|((folder, _), count)| rounds.get(folder) < Some(*count));
    crowded.extend(beyond.map(|((folder, _), _)| *folder));
    crowded.into_iter().map(str::to_owned).collect()
}

/// The path of a document without its endpoint, and without the ending of the file.
fn stem(piece: &Piece) -> String {
    let (folder, file) = piece.input.name.split_at(folder(&piece.input.name).len());
    let mut file = file.to_ascii_lowercase();
    if let Some(endpoint) = piece.endpoint() {
        file = file.replace(&endpoint.as_str().to_ascii_lowercase(), "");
    }
    let endings = [".json", ".txt", ".log", ".out"];
    let file = endings.iter().find_map(|ending| file.strip_suffix(ending)).unwrap_or(&file);
    format!("{folder}{file}*")
}

/// Some documents by where they were saved, each with a value.
pub(super) struct Neighbours<'a, T> {
    /// By path and line.
    places: Vec<((&'a str, u32), T)>,
    stems: BTreeMap<String, Option<T>>,
}

impl<'a, T: Copy + PartialEq> Neighbours<'a, T> {
    pub(super) fn of(pieces: impl Iterator<Item = (&'a Piece, T)>) -> Self {
        let (mut places, mut stems) = (Vec::new(), BTreeMap::new());
        for (piece, value) in pieces {
            places.push(((piece.input.name.as_str(), piece.document.line), value));
            stems.entry(stem(piece)).or_insert(Some(value)).take_if(|known| *known != value);
        }
        places.sort_by_key(|(place, _)| *place);
        Self { places, stems }
    }

    /// The values of the documents next to one, the closest first: a sibling, then those before and after it in
    /// the same file, or in the files whose paths begin most alike.
    pub(super) fn around(&self, piece: &Piece) -> Vec<T> {
        let name = piece.input.name.as_str();
        let at = self.places.partition_point(|(place, _)| *place <= (name, piece.document.line));
        let mut next: Vec<_> = self.places[at.saturating_sub(1)..].iter().take(2).collect();
        next.sort_by_key(|((other, _), _)| {
            let shared = other.bytes().zip(name.bytes()).take_while(|(a, b)| a == b).count();
            (*other != name, folder(other) != folder(name), usize::MAX - shared)
        });
        let sibling = self.stems.get(&stem(piece)).copied().flatten();
        sibling.into_iter().chain(next.into_iter().map(|(_, value)| *value)).collect()
    }
}
