//! Which server sent a saved reply that does not name one, as a reply to `/healthz` never does.
//!
//! People save one file per server and endpoint. If the file names differ only in the endpoint, as
//! `a1.varz.json` and `a1.healthz.json` do, the replies are from the same server.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_snapshot::Endpoint;

/// The servers whose replies were saved under each name.
#[derive(Default)]
pub(super) struct Siblings(BTreeMap<String, Option<Arc<str>>>);

impl Siblings {
    /// Adds a reply that names its server.
    pub(super) fn add(&mut self, path: &str, endpoint: &Endpoint, id: &Arc<str>) {
        let known = self.0.entry(stem(path, endpoint)).or_insert_with(|| Some(Arc::clone(id)));
        known.take_if(|known| known != id);
    }

    /// The id of the server, if all files with such a name are from one.
    pub(super) fn server(&self, path: &str, endpoint: &Endpoint) -> Option<&Arc<str>> {
        self.0.get(&stem(path, endpoint))?.as_ref()
    }
}

/// The path without the endpoint in its file name.
fn stem(path: &str, endpoint: &Endpoint) -> String {
    let (folder, file) = path.rsplit_once('/').unwrap_or(("", path));
    let file = file.to_ascii_lowercase().replace(&endpoint.as_str().to_ascii_lowercase(), "");
    format!("{folder}/{file}")
}

#[cfg(test)]
mod tests {
    use nats_hindsight_snapshot::Endpoint;

    use super::Siblings;

    #[test]
    fn a_name_decides_only_if_it_fits_one_server() {
        let mut siblings = Siblings::default();
        for (path, id) in [("r/a1.VARZ.json", "N1"), ("r/varz-a2", "N2")] {
            siblings.add(path, &Endpoint::VARZ, &id.into());
        }
        for id in ["N1", "N2", "N1"] {
            siblings.add("r/varz.txt", &Endpoint::VARZ, &id.into());
        }
        let server = |path| siblings.server(path, &Endpoint::HEALTHZ).map(|id| &**id);
        assert_eq!(server("r/a1.healthz.json"), Some("N1"));
        assert_eq!(server("r/HEALTHZ-a2"), Some("N2"));
        for path in ["r/healthz.txt", "r/a3.HEALTHZ.json", "other/a1.HEALTHZ.json"] {
            assert_eq!(server(path), None, "{path}");
        }
    }
}
