//! Values that point somewhere else, as the `nats` tool writes them: `env://NAME`, `file://PATH`,
//! `data:;base64,…`, and paths with `~` and `$NAME`.
//!
//! No error contains the value. Each is the rest of a sentence that begins with the value's origin.

use std::env;
use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf, is_separator};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use nats_hindsight_snapshot::holds_key;

use crate::secret::Secret;

/// Limit for a context and for a file with credentials or certificates. A bundle of all public CAs
/// has about 250 KB.
const MAX_FILE_BYTES: u64 = 4 << 20;

/// Longer names of variables are not repeated in messages.
const MAX_SHOWN_NAME: usize = 40;

/// Where the content of a file is.
pub(super) enum Location {
    File(PathBuf),
    Content(Secret),
}

/// Resolves a field that is a secret itself unless it is a reference: password, token, JWT, seed.
pub(super) fn secret(value: &OsStr) -> Result<Secret, String> {
    let text = value.to_str().ok_or("is not valid UTF-8")?;
    let content = match reference(text)? {
        None => return Ok(Secret::new(text)),
        Some(Location::Content(content)) => content.reveal().to_owned(),
        Some(Location::File(path)) => {
            read(&path).map_err(|error| format!("refers to a file that cannot be read: {error}"))?
        }
    };
    match content.trim_end_matches(['\r', '\n']) {
        "" => Err("refers to an empty value".to_owned()),
        content => Ok(Secret::new(content)),
    }
}

/// Resolves a field that is a path unless it is a reference: a credentials file or an nkey.
pub(super) fn location(value: &OsStr) -> Result<Location, String> {
    let Some(text) = value.to_str().filter(|_| !Path::new(value).exists()) else {
        return Ok(Location::File(value.into()));
    };
    match reference(text)? {
        Some(location) => Ok(location),
        None => expand(text).map(Location::File),
    }
}

/// Resolves a field that can only be a path: a certificate or its key.
pub(super) fn path(value: &OsStr) -> Result<PathBuf, String> {
    match location(value)? {
        Location::File(path) => Ok(path),
        Location::Content(_) => {
            Err("must be a path or a file:// URL; env:// and data: do not work for TLS".to_owned())
        }
    }
}

/// Reads a small file as text.
pub(crate) fn read(path: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    File::open(path)?.take(MAX_FILE_BYTES + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > MAX_FILE_BYTES {
        return Err(io::Error::other("it is larger than 4 MiB"));
    }
    let text = String::from_utf8_lossy(&bytes);
    Ok(text.trim_start_matches('\u{feff}').to_owned())
}

fn reference(text: &str) -> Result<Option<Location>, String> {
    let Some((scheme, rest)) = text.split_once(':') else { return Ok(None) };
    let location = match (scheme.to_ascii_lowercase().as_str(), rest.strip_prefix("//")) {
        ("env", Some(name)) => Location::Content(Secret::new(variable(name)?)),
        ("file", Some(path)) => Location::File(expand(path)?),
        ("data", _) if rest.contains("base64") => Location::Content(embedded(rest)?),
        ("op", Some(_)) => {
            return Err("is an op:// reference to 1Password, which the collector does not \
                        support; put the output of `op read` into a variable and write env://NAME"
                .to_owned());
        }
        ("nsc", Some(_)) => {
            return Err("is an nsc:// reference, which the collector does not support; export a \
                        credentials file with `nsc generate creds`"
                .to_owned());
        }
        _ => return Ok(None),
    };
    Ok(Some(location))
}

fn embedded(rest: &str) -> Result<Secret, String> {
    let payload = rest.split_once(',').map(|(_, payload)| payload.replace(['\r', '\n'], ""));
    let bytes = payload.and_then(|payload| STANDARD.decode(payload).ok());
    let text = bytes.and_then(|bytes| String::from_utf8(bytes).ok());
    text.filter(|text| !text.is_empty()).map(Secret::new).ok_or_else(|| {
        "is a data: URL that does not contain text in base64; embed the file again with \
         `nats context add --embed`"
            .to_owned()
    })
}

fn variable(name: &str) -> Result<String, String> {
    env::var(name).ok().filter(|value| !value.is_empty()).ok_or_else(|| unset(name))
}

/// Names the variable only if it is spelled like one: after a `$` it may be part of a password.
fn unset(name: &str) -> String {
    let usual = name.bytes().all(|byte| matches!(byte, b'A'..=b'Z' | b'0'..=b'9' | b'_'));
    if usual && (1..=MAX_SHOWN_NAME).contains(&name.len()) {
        format!("refers to the environment variable {name}, which is not set or empty")
    } else {
        "refers to an environment variable that is not set or empty".to_owned()
    }
}

/// Replaces `$NAME`, `${NAME}` and a leading `~`. A file that exists under the literal name wins.
fn expand(text: &str) -> Result<PathBuf, String> {
    if Path::new(text).exists() {
        return Ok(text.into());
    }
    if holds_key(text) || text.contains('\n') {
        return Err("must be the path of a file, but looks like the content of one; save it to a \
                    file and give the path"
            .to_owned());
    }
    let expanded = with_variables(text)?;
    let below_home = expanded.strip_prefix('~').filter(|rest| rest.starts_with(is_separator));
    Ok(match (below_home, env::home_dir()) {
        (Some(rest), Some(home)) => home.join(rest.trim_start_matches(is_separator)),
        _ => expanded.into(),
    })
}

fn with_variables(text: &str) -> Result<String, String> {
    let (mut expanded, mut rest) = (String::new(), text);
    while let Some((before, after)) = rest.split_once('$') {
        let bare = after.find(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
        let braced = after.strip_prefix('{').and_then(|inner| inner.split_once('}'));
        let (name, tail) = braced.unwrap_or_else(|| after.split_at(bare.unwrap_or(after.len())));
        expanded.push_str(before);
        if name.is_empty() {
            expanded.push('$');
        } else {
            expanded.push_str(&env::var(name).map_err(|_| unset(name))?);
        }
        rest = tail;
    }
    Ok(expanded + rest)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    #[test]
    fn a_password_that_only_resembles_a_reference_is_literal() {
        for text in ["env:x", "data:x", "https://x", "a$HOME", "~/x", "file:x"] {
            assert_eq!(secret(text.as_ref()), Ok(Secret::new(text)));
        }
        assert_eq!(secret("DATA:text/plain;base64,cHcK".as_ref()), Ok(Secret::new("pw")));
    }

    #[test]
    fn variables_are_expanded_in_both_spellings() {
        let value = env::var("PATH").unwrap();
        assert_eq!(with_variables("/$PATH/${PATH}x/$/é$"), Ok(format!("/{value}/{value}x/$/é$")));
        assert!(with_variables("$NO_SUCH_FOLDER/x").unwrap_err().contains("NO_SUCH_FOLDER"));
    }

    #[test]
    fn a_file_above_the_limit_is_refused() {
        let file = tempfile::NamedTempFile::new().unwrap();
        file.as_file().set_len(MAX_FILE_BYTES + 1).unwrap();
        assert_eq!(read(file.path()).unwrap_err().to_string(), "it is larger than 4 MiB");
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn no_error_repeats_the_value(
            start in "(env://|file://|data:;base64,|op://|nsc://|~/|)",
            before in "[${}=,:é\n\\x00]{0,4}",
            after in "[${}=,:é\n\\x00]{0,4}",
        ) {
            let value = format!("{start}{before}hunter2{after}");
            let errors = [secret(value.as_ref()).err(), path(value.as_ref()).err()];
            prop_assert!(errors.iter().flatten().all(|error| !error.contains("hunter2")));
        }

        #[test]
        fn embedded_text_comes_back(text in "[ -~\n]{0,60}[a-z]") {
            let value = format!("data:;base64,{}", STANDARD.encode(&text));
            prop_assert_eq!(secret(value.as_ref()), Ok(Secret::new(text)));
        }
    }
}
