//! Addresses of recordings in object stores and on web servers.

use datafusion::error::{DataFusionError, Result};
use object_store::ObjectStoreScheme;
use object_store::path::Path;
use url::Url;

/// An address, taken apart.
pub(crate) struct Address {
    pub(crate) url: Url,
    /// `None` for a scheme under which a program registered a store of its own.
    pub(crate) scheme: Option<ObjectStoreScheme>,
    /// The key within the store. An `https://` address may have the bucket before it.
    pub(crate) path: Path,
}

impl Address {
    pub(crate) fn parse(text: &str) -> Result<Self> {
        let wrong = |error| DataFusionError::Configuration(format!("{}: {error}", shown(text)));
        Self::of(Url::parse(text).map_err(wrong)?)
    }

    pub(crate) fn of(url: Url) -> Result<Self> {
        let (scheme, path) = match ObjectStoreScheme::parse(&url) {
            Ok((scheme, path)) => (Some(scheme), path),
            Err(_) => (None, Path::from_url_path(url.path())?),
        };
        Ok(Self { url, scheme, path })
    }

    /// Whether the query is part of the address. Then it names one file, and has to be requested
    /// exactly as it was given.
    pub(crate) fn is_signed(&self) -> bool {
        matches!(self.url.scheme(), "http" | "https") && self.url.query().is_some()
    }

    /// Whether this may be one file on a web server, which cannot list anything without `PROPFIND`.
    pub(crate) fn may_be_web_file(&self) -> bool {
        self.scheme == Some(ObjectStoreScheme::Http) && !self.url.path().ends_with('/')
    }

    /// The address of the store, with its bucket or container.
    pub(crate) fn root(&self) -> Url {
        let segments = self.url.path_segments().into_iter().flatten();
        let segments: Vec<&str> = segments.filter(|segment| !segment.is_empty()).collect();
        let bucket = &segments[..segments.len().saturating_sub(self.path.parts_count())];
        let mut root = self.url.clone();
        root.set_path(&format!("/{}", bucket.join("/")));
        root.set_query(None);
        root.set_fragment(None);
        root
    }

    /// The address of another key in the same store.
    pub(crate) fn beside(&self, key: &Path) -> String {
        let mut url = self.root();
        if let Ok(mut segments) = url.path_segments_mut() {
            segments.pop_if_empty().extend(key.parts());
        }
        url.into()
    }
}

/// An address without its signature and its password, for messages.
pub(crate) fn shown(address: &str) -> String {
    scrubbed(address, address)
}

/// A message without the signature and the password of an address that it may quote.
pub(crate) fn scrubbed(text: &str, address: &str) -> String {
    let normal = Url::parse(address).map(String::from).unwrap_or_default();
    let mut text = text.to_owned();
    for address in [address, &normal] {
        let (before, query) = address.split_once('?').unwrap_or((address, ""));
        if !query.is_empty() {
            text = text.replace(&format!("?{query}"), "");
        }
        let authority = before.split('/').nth(2).unwrap_or_default();
        if let Some((login, _)) =
            authority.rsplit_once('@').filter(|(login, _)| login.contains(':'))
        {
            text = text.replace(&format!("{login}@"), "");
        }
    }
    text
}
