//! Finds the systems whose recordings lie under some paths and addresses.

use std::fs;
use std::path::{Path, PathBuf};

use datafusion::error::{DataFusionError, Result};
use datafusion::execution::object_store::ObjectStoreRegistry;
use object_store::{ObjectStoreExt as _, ObjectStoreScheme};
use percent_encoding::percent_decode_str;
use serde::{Deserialize, Serialize};

use crate::address::{Address, scrubbed};
use crate::stores::get;

/// The beginning of the name of a folder that holds one system.
const SYSTEM: &str = "system=";

/// A system, and where its recordings are.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Filed {
    /// Its name, if the folder has one. Otherwise it is the label in the recording.
    pub name: Option<String>,
    /// Paths and addresses.
    pub places: Vec<String>,
}

/// Whether this is an address of an object store, and no path.
pub fn is_remote(place: &str) -> bool {
    place.contains("://")
}

/// The systems in some places. A folder with subfolders `system=NAME` holds one in each of these. All
/// other places together are one recording.
///
/// # Errors
/// If a place does not exist or cannot be listed.
pub async fn list(places: &[String], stores: &dyn ObjectStoreRegistry) -> Result<Vec<Filed>> {
    let mut systems = Vec::new();
    let mut others = Vec::new();
    for place in places {
        let below = if is_remote(place) {
            let hidden = |error: DataFusionError| {
                DataFusionError::Execution(scrubbed(&error.strip_backtrace(), place))
            };
            remote_folders(place, stores).await.map_err(hidden)?
        } else {
            local_folders(Path::new(place))?
        };
        let named = below.into_iter().filter_map(|(folder, place)| {
            let name = percent_decode_str(folder.strip_prefix(SYSTEM)?).decode_utf8_lossy();
            Some(Filed { name: Some(name.into_owned()), places: vec![place] })
        });
        let before = systems.len();
        systems.extend(named);
        if systems.len() == before {
            others.push(place.clone());
        }
    }
    if !others.is_empty() {
        systems.push(Filed { name: None, places: others });
    }
    systems.sort_by(|a, b| (&a.name, &a.places).cmp(&(&b.name, &b.places)));
    Ok(systems)
}

/// The names of the folders in a folder, with their places.
fn local_folders(path: &Path) -> Result<Vec<(String, String)>> {
    let failed = |error| {
        let path = path.display();
        DataFusionError::Execution(format!("cannot read {path}: {error}; check the spelling"))
    };
    if !fs::metadata(path).map_err(failed)?.is_dir() {
        return Ok(Vec::new());
    }
    // An executor has another working directory.
    let path: PathBuf = fs::canonicalize(path).map_err(failed)?;
    let entries = fs::read_dir(&path).map_err(failed)?.filter_map(std::result::Result::ok);
    let folders = entries.filter(|entry| entry.path().is_dir()).map(|entry| {
        let name = entry.file_name().to_string_lossy().into_owned();
        (name, entry.path().to_string_lossy().into_owned())
    });
    Ok(folders.collect())
}

async fn remote_folders(
    place: &str,
    stores: &dyn ObjectStoreRegistry,
) -> Result<Vec<(String, String)>> {
    let address = Address::parse(place)?;
    // A URL is signed for one method, so `HEAD` cannot tell whether it works.
    let one_file = async || {
        let found = get(&address, stores).await.map(|_| Vec::new());
        found.map_err(|error| DataFusionError::Execution(format!("cannot fetch {place}: {error}")))
    };
    if address.is_signed() {
        return one_file().await;
    }
    let store = stores.get_store(&address.url)?;
    let listed = match store.list_with_delimiter(Some(&address.path)).await {
        Err(_) if address.may_be_web_file() => return one_file().await,
        Err(error) if address.scheme == Some(ObjectStoreScheme::Http) => {
            return Err(DataFusionError::Execution(format!(
                "{place} cannot be listed; on a web server without WebDAV, name each file ({error})"
            )));
        }
        listed => listed?,
    };
    if listed.common_prefixes.is_empty()
        && listed.objects.is_empty()
        && store.head(&address.path).await.is_err()
    {
        let text = format!("found nothing at {place}; check the bucket and the path");
        return Err(DataFusionError::Execution(text));
    }
    let folder = |path: object_store::path::Path| {
        let name = path.filename().unwrap_or_default().to_owned();
        (name, address.beside(&path))
    };
    Ok(listed.common_prefixes.into_iter().map(folder).collect())
}
