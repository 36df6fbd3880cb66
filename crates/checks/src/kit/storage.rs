//! The JetStream storage limits of a server: how to raise one, and whether its streams can reach it.

use nats_hindsight_model::assets::effective;
use nats_hindsight_model::rows::tables::{Server, server, stream};
use nats_hindsight_model::version::generation;
use nats_hindsight_snapshot::Endpoint;

use super::{Bad, Hidden, Seen};

/// The endpoints that add detail to a check on servers that also looks at their streams. All checks on storage limits
/// declare them: they stand for each other, and in output of the `nats` tool only JSZ may name the cluster of a server.
pub(crate) const WITH_STREAMS: &[Endpoint] = &[
    Endpoint::VARZ,
    Endpoint::STATSZ,
    Endpoint::ROUTEZ,
    Endpoint::CONNZ,
    Endpoint::CONNZ_CLOSED,
    Endpoint::ACCOUNTZ,
    Endpoint::LEAFZ,
    Endpoint::EVENTS,
    Endpoint::JSZ,
];

/// From this release on, a reload raises a limit that the configuration already sets (`diffOptions` in reload.go).
/// No reply shows whether it does.
const RELOADS_LIMITS: (u64, u64, u64) = (2, 12, 7);

/// Where streams keep their messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Storage {
    File,
    Memory,
}

impl Storage {
    /// The step that raises the limit on a server of this version.
    pub(crate) fn raise_limit(self, version: Option<&str>) -> String {
        let raise = match self {
            Self::File => "if the disk has room, raise max_file_store",
            Self::Memory => "if the host has free memory, raise max_memory_store",
        };
        let apply = match version.map(|version| generation(&[RELOADS_LIMITS], version).is_some()) {
            Some(true) => {
                " and reload the configuration. Only a limit that was not set before needs"
            }
            Some(false) => ". This release needs",
            None => {
                " and reload the configuration. Before 2.12.7, or if the limit was not set, this needs"
            }
        };
        format!("{raise}{apply} a restart, which empties R1 memory streams")
    }
}

impl Seen<'_, Server> {
    /// The step that raises one of its storage limits.
    pub(crate) fn raise_limit(&self, storage: Storage) -> String {
        storage.raise_limit(self.context().version.as_deref())
    }

    /// Lowers a finding about its storage to info if the streams cannot fill it. The check declares JSZ,
    /// `stream::STORAGE` and `stream::MAX_BYTES`.
    pub(crate) fn unless_bounded(&self, storage: Storage, bad: Bad) -> Bad {
        if self.is_bounded(storage).unwrap_or(false) {
            bad.milder().detail("bounded", true)
        } else {
            bad
        }
    }

    fn is_bounded(&self, storage: Storage) -> Result<bool, Hidden> {
        let (name, used, limit) = match storage {
            Storage::File => ("file", server::JS_STORAGE, server::JS_MAX_STORAGE),
            Storage::Memory => ("memory", server::JS_MEMORY, server::JS_MAX_MEMORY),
        };
        let mut bound = 0_i128;
        for (_, row) in self.replicas()? {
            if effective::storage(&row)? != name {
                continue;
            }
            let max_bytes @ 1.. = row.get(stream::MAX_BYTES)? else { return Ok(false) };
            bound += i128::from(max_bytes);
        }
        // Usage above the bound belongs to streams that are not listed.
        Ok(i128::from(self.get(used)?) <= bound && bound < i128::from(self.get(limit)?))
    }
}

#[cfg(test)]
mod tests {
    use super::Storage;

    #[test]
    fn a_reload_is_advised_where_it_works() {
        let reloads = |version| Storage::Memory.raise_limit(Some(version)).contains("reload");
        assert_eq!(["2.10.29", "2.11.17", "2.12.6"].map(reloads), [false; 3]);
        assert_eq!(["2.12.7", "2.14.0", "2.15.1"].map(reloads), [true; 3]);
        assert!(Storage::File.raise_limit(None).contains("Before 2.12.7"));
    }
}
