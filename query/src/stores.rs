//! Object stores, made from addresses and the environment of this process.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Write as _;
use std::path::{Component, Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use datafusion::error::{DataFusionError, Result};
use datafusion::execution::object_store::ObjectStoreRegistry;
use futures::{StreamExt as _, TryStreamExt as _};
use object_store::http::HttpBuilder;
use object_store::path::Path as Key;
use object_store::{
    ClientOptions, GetResult, ObjectMeta, ObjectStore, ObjectStoreExt as _, ObjectStoreScheme,
    RetryConfig, parse_url_opts,
};
use url::Url;

use crate::address::Address;

/// How the variables begin that describe stores.
const PREFIXES: [&str; 3] = ["AWS_", "AZURE_", "GOOGLE_"];

/// The variables that give credentials for S3 without a profile.
const AWS_LOGINS: [&str; 5] = [
    "AWS_ACCESS_KEY_ID",
    "AWS_WEB_IDENTITY_TOKEN_FILE",
    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
    "AWS_CONTAINER_CREDENTIALS_FULL_URI",
    "AWS_SKIP_SIGNATURE",
];

/// Some web servers refuse to list a folder with a status 501, which looks like a passing failure.
const WEB_RETRIES: usize = 2;

/// The stores that were used so far, by the beginning of their addresses. Credentials never leave the
/// process: they are in no plan, and in no message.
#[derive(Debug, Default)]
pub struct Stores(Mutex<BTreeMap<String, Arc<dyn ObjectStore>>>);

impl ObjectStoreRegistry for Stores {
    fn register_store(
        &self,
        url: &Url,
        store: Arc<dyn ObjectStore>,
    ) -> Option<Arc<dyn ObjectStore>> {
        let mut stores = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        stores.insert(Address::of(url.clone()).ok()?.root().into(), store)
    }

    fn get_store(&self, url: &Url) -> Result<Arc<dyn ObjectStore>> {
        let mut stores = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let address = Address::of(url.clone())?;
        let root = address.root();
        if let Some(store) = stores.get(root.as_str()) {
            return Ok(Arc::clone(store));
        }
        let store = open(&address)?;
        stores.insert(root.into(), Arc::clone(&store));
        Ok(store)
    }
}

fn open(address: &Address) -> Result<Arc<dyn ObjectStore>> {
    match address.scheme {
        Some(ObjectStoreScheme::Http) => return web(&address.root()),
        Some(ObjectStoreScheme::AmazonS3) => refuse_profile()?,
        _ => {}
    }
    let variables = std::env::vars_os().filter_map(|(name, value)| {
        let name = name.into_string().ok()?;
        // Without its beginning, a name such as `TOKEN` may mean anything.
        let known = PREFIXES.iter().any(|prefix| name.starts_with(prefix));
        Some((name.to_ascii_lowercase(), value.into_string().ok()?)).filter(|_| known)
    });
    Ok(parse_url_opts(&address.root(), variables)?.0.into())
}

/// A web server, with keys relative to this address.
fn web(url: &Url) -> Result<Arc<dyn ObjectStore>> {
    let options = ClientOptions::new().with_allow_http(url.scheme() == "http");
    let retry = RetryConfig { max_retries: WEB_RETRIES, ..RetryConfig::default() };
    let builder = HttpBuilder::new().with_url(url.as_str()).with_client_options(options);
    Ok(Arc::new(builder.with_retry(retry).build()?))
}

/// The store does not read profiles, and would silently try the role of the machine instead.
fn refuse_profile() -> Result<()> {
    let is_set = |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty());
    if is_set("AWS_PROFILE") && !AWS_LOGINS.into_iter().any(is_set) {
        let text = "AWS_PROFILE is not supported; export its credentials first with \
                    `eval \"$(aws configure export-credentials --format env)\"`, or unset it to \
                    use the role of this machine";
        return Err(DataFusionError::Configuration(text.to_owned()));
    }
    Ok(())
}

/// Copies everything at an address to a folder.
pub(crate) async fn fetch(
    address: &str,
    stores: &dyn ObjectStoreRegistry,
    to: &Path,
) -> Result<()> {
    let address = Address::parse(address)?;
    if address.is_signed() {
        return save(get(&address, stores).await?, &address.path, to).await;
    }
    let store = stores.get_store(&address.url)?;
    let mut found: Vec<ObjectMeta> = match store.list(Some(&address.path)).try_collect().await {
        Err(_) if address.may_be_web_file() => Vec::new(),
        listed => listed?,
    };
    if found.is_empty() {
        // The address may be that of one object.
        return save(get(&address, stores).await?, &address.path, to).await;
    }
    found.sort_by(|a, b| a.location.cmp(&b.location));
    for (number, ObjectMeta { location, size, .. }) in found.iter().enumerate() {
        match store.get(location).await {
            // The marker of a folder, `a/`, is listed as an empty object `a` that does not exist.
            Err(object_store::Error::NotFound { .. }) if *size == 0 => {}
            object => save(object?, location, &folder_of(location, number, to)).await?,
        }
    }
    Ok(())
}

/// Where an object is saved. Folders tell which files are one rotated log or one dump of Kubernetes, so they are kept.
/// An object whose key is no free, plain path gets a numbered folder, so that no name can lead elsewhere.
fn folder_of(key: &Key, number: usize, to: &Path) -> PathBuf {
    let relative = Path::new(key.as_ref());
    let path = to.join("objects").join(relative);
    let is_plain = relative.components().all(|part| matches!(part, Component::Normal(_)));
    match path.parent() {
        Some(folder) if is_plain && !path.exists() && fs::create_dir_all(folder).is_ok() => {
            folder.to_owned()
        }
        _ => to.join(number.to_string()),
    }
}

/// Requests the one object at an address.
pub(crate) async fn get(address: &Address, stores: &dyn ObjectStoreRegistry) -> Result<GetResult> {
    if address.is_signed() {
        return Ok(web(&address.url)?.get(&Key::default()).await?);
    }
    Ok(stores.get_store(&address.url)?.get(&address.path).await?)
}

async fn save(object: GetResult, key: &Key, folder: &Path) -> Result<()> {
    fs::create_dir_all(folder)?;
    let name = key.filename().unwrap_or("object").replace(['/', '\\'], "_");
    let mut file = File::create(folder.join(name))?;
    let mut bytes = object.into_stream();
    while let Some(some) = bytes.next().await {
        file.write_all(&some?)?;
    }
    Ok(())
}
