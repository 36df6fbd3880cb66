//! The servers of an epoch, in the order of their ids and found by hash.

use std::collections::HashMap;

use foldhash::fast::RandomState;
use smol_str::SmolStr;

use super::Server;
use crate::by_id::first_bytes;

/// Servers by id. Every check looks up every server, and ids are long and begin alike. In a tree,
/// comparing them would take most of the time.
#[derive(Clone, Debug, Default)]
pub struct Servers {
    all: Vec<Server>,
    /// Position of each id in `all`.
    at: HashMap<SmolStr, usize, RandomState>,
}

/// Servers with their ids.
type Iter<'a> =
    std::iter::Map<std::slice::Iter<'a, Server>, fn(&'a Server) -> (&'a SmolStr, &'a Server)>;

impl Servers {
    pub(super) fn with_capacity(servers: usize) -> Self {
        let at = HashMap::with_capacity_and_hasher(servers, RandomState::default());
        Self { all: Vec::with_capacity(servers), at }
    }

    /// The server with an id.
    pub fn get(&self, id: &str) -> Option<&Server> {
        self.all.get(*self.at.get(id)?)
    }

    /// Whether there is a server with an id.
    pub fn contains_key(&self, id: &str) -> bool {
        self.at.contains_key(id)
    }

    /// All ids with their servers, in the order of ids.
    pub fn iter(&self) -> Iter<'_> {
        self.all.iter().map(|server| (&server.id, server))
    }

    /// All ids, in order.
    pub fn keys(&self) -> impl Iterator<Item = &SmolStr> {
        self.all.iter().map(|server| &server.id)
    }

    /// All servers, in the order of their ids.
    pub fn values(&self) -> std::slice::Iter<'_, Server> {
        self.all.iter()
    }

    /// How many servers there are.
    pub fn len(&self) -> usize {
        self.all.len()
    }

    /// Whether there is no server.
    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    pub(super) fn get_mut(&mut self, id: &str) -> Option<&mut Server> {
        self.all.get_mut(*self.at.get(id)?)
    }

    /// The server with an id. A new one has the id as its name.
    pub(super) fn entry(&mut self, id: &SmolStr) -> &mut Server {
        let known = self.at.get(id).copied();
        let at = known.unwrap_or(self.all.len());
        if known.is_none() {
            self.all.push(Server { id: id.clone(), name: id.clone(), ..Server::default() });
            self.at.insert(id.clone(), at);
        }
        &mut self.all[at]
    }

    /// Sorts the servers by id. Every reader relies on this order.
    pub(super) fn sort(&mut self) {
        // Servers are large, so each is moved only once. No id is hashed again.
        let mut order: Vec<usize> = (0..self.all.len()).collect();
        order.sort_by_cached_key(|at| (first_bytes(&self.all[*at].id), &self.all[*at].id));
        let mut places = vec![0; order.len()];
        for (to, from) in order.iter().enumerate() {
            places[*from] = to;
        }
        self.at.values_mut().for_each(|at| *at = places[*at]);
        let all = order.into_iter().map(|from| std::mem::take(&mut self.all[from])).collect();
        self.all = all;
    }
}

impl<'a> IntoIterator for &'a Servers {
    type Item = (&'a SmolStr, &'a Server);
    type IntoIter = Iter<'a>;

    fn into_iter(self) -> Iter<'a> {
        self.iter()
    }
}

#[cfg(test)]
mod tests {
    use smol_str::SmolStr;

    use super::Servers;

    #[test]
    fn servers_are_found_by_id_and_sorted() {
        let mut servers = Servers::default();
        for id in ["NB", "NA", "NC", "NA"] {
            servers.entry(&SmolStr::new(id)).remotes = Some(u64::from(id.as_bytes()[1]));
        }
        servers.sort();
        assert_eq!(servers.keys().collect::<Vec<_>>(), ["NA", "NB", "NC"]);
        for (id, server) in &servers {
            assert_eq!(servers.get(id).map(|found| found.remotes), Some(server.remotes));
            assert_eq!((&server.id, &server.name), (id, id));
        }
        assert_eq!((servers.len(), servers.contains_key("ND")), (3, false));
        assert!(servers.get("ND").is_none());
    }
}
