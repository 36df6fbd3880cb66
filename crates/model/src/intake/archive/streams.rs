//! Finds the server of pages that hold one stream each.
//!
//! Such a page has no server id. Only the manifest says which server it is from, by name and
//! cluster, and that is the cluster of the *stream*: none if the JetStream of the server is in no
//! cluster, even if the server itself is in one. A leaf node, for instance, calls its cluster by
//! its own name.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_bundle::Artifact;
use nats_hindsight_snapshot::Endpoint;

use super::page::PageKind;
use super::pages::{PageLabel, PagesBuilder};
use super::sender::{Seat, Sender};

/// A server, and its cluster as the manifest has it.
type InCluster = (Option<Arc<str>>, Arc<Sender>);

/// The servers of an archive, by the names and folders under which it stores streams.
#[derive(Default)]
pub(super) struct StreamServers {
    by_name: BTreeMap<Arc<str>, Vec<InCluster>>,
    /// By the folder `<cluster>__<server>`, which is all there is if the manifest is lost.
    by_folder: BTreeMap<String, Vec<Arc<Sender>>>,
}

impl StreamServers {
    pub(super) fn of(servers: &BTreeMap<Seat, Vec<Arc<Sender>>>) -> Self {
        let mut all = Self::default();
        for ((cluster, name), senders) in servers {
            for sender in senders {
                let named = all.by_name.entry(Arc::clone(name)).or_default();
                named.push((cluster.clone(), Arc::clone(sender)));
                for folder in folders(cluster.as_deref(), name) {
                    all.by_folder.entry(folder).or_default().push(Arc::clone(sender));
                }
            }
        }
        all
    }

    /// Adds a page for each entry of a stream.
    pub(super) fn add_pages(
        &self,
        artifact: &Artifact,
        stored: &dyn Fn(usize) -> u64,
        pages: &mut PagesBuilder,
    ) {
        let sender = self.find(artifact);
        for entry in &artifact.pages {
            let kind = PageKind { endpoint: Endpoint::JSZ, of_stream: true };
            let (account, stream) = (artifact.account.as_ref(), artifact.stream.as_ref());
            let label = PageLabel { kind, account, stream, sender: Some(&sender) };
            pages.add_entry(label, *entry, stored(*entry));
        }
    }

    /// The server of a stream; one without an id if no server fits, or several do.
    fn find(&self, artifact: &Artifact) -> Arc<Sender> {
        let fitting = match (&artifact.server, &artifact.folder) {
            (Some(name), _) => self.named(name, artifact.cluster.as_deref()),
            (None, Some(folder)) => {
                self.by_folder.get(&**folder).map_or_else(Vec::new, |all| all.iter().collect())
            }
            (None, None) => Vec::new(),
        };
        if let [one] = fitting[..] {
            return Arc::clone(one);
        }
        let name = artifact.server.as_deref().or(artifact.folder.as_deref());
        Arc::new(Sender {
            name: name.unwrap_or_default().to_owned(),
            cluster: artifact.cluster.as_ref().map(ToString::to_string),
            ..Sender::default()
        })
    }

    fn named(&self, name: &Arc<str>, cluster: Option<&str>) -> Vec<&Arc<Sender>> {
        let named = || self.by_name.get(name).into_iter().flatten();
        let fits = |of: Option<&str>| {
            of == cluster || (cluster.is_none() && of.is_none_or(|of| *of == **name))
        };
        let fitting: Vec<&Arc<Sender>> =
            named().filter(|(of, _)| fits(of.as_deref())).map(|(_, sender)| sender).collect();
        if fitting.is_empty() && cluster.is_none() {
            return named().map(|(_, sender)| sender).collect();
        }
        fitting
    }
}

/// The folders in which `nats audit gather` stores the streams of a server. Its releases differ in
/// how they write that there is no cluster.
fn folders(cluster: Option<&str>, name: &str) -> Vec<String> {
    match cluster {
        Some(cluster) if cluster == name => vec![format!("{cluster}__{name}"), format!("__{name}")],
        Some(cluster) => vec![format!("{cluster}__{name}")],
        None => vec![format!("unclustered__{name}"), format!("__{name}")],
    }
}
