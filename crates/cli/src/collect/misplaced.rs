//! Keeps credentials out of errors about the command line, which quote what they did not expect.

use clap::error::{ContextKind, ContextValue, ErrorKind};
use nats_hindsight_snapshot::holds_key;

/// Options whose value is a secret, or is often confused with one.
const SECRET_OPTIONS: [&str; 14] = [
    "--user",
    "--password",
    "--token",
    "--token-file",
    "--header",
    "--jwt",
    "--seed",
    "--creds",
    "--nkey",
    "--account-creds",
    "--tls-key",
    "--tlskey",
    "--tls-cert",
    "--tlscert",
];

/// A message in place of clap's, if that one would quote a credential. `words` are the arguments.
pub(crate) fn without_credentials(error: &clap::Error, words: &[String]) -> Option<String> {
    let text = |kind| match error.get(kind) {
        Some(ContextValue::String(text)) => Some(text.as_str()),
        _ => None,
    };
    let (quoted, option) = match error.kind() {
        ErrorKind::UnknownArgument => (text(ContextKind::InvalidArg)?, None),
        ErrorKind::InvalidSubcommand => (text(ContextKind::InvalidSubcommand)?, None),
        _ => (text(ContextKind::InvalidValue)?, text(ContextKind::InvalidArg)),
    };
    let of_secret_option = words.windows(2).find_map(|pair| match pair {
        [name, value] if value.starts_with(quoted) && quoted.starts_with('-') => {
            SECRET_OPTIONS.into_iter().find(|known| known == name)
        }
        _ => None,
    });
    let has_login = quoted.split_once('@').is_some_and(|(before, _)| before.contains(':'));
    let problem = match (of_secret_option, option) {
        (Some(name), _) => format!("the value of {name} starts with `-`; write {name}=VALUE"),
        _ if !has_login && !holds_key(quoted) => return None,
        (None, Some(option)) => {
            format!("invalid value for '{option}'; it is not shown, as it looks like a credential")
        }
        (None, None) => {
            "unexpected argument; it is not shown, as it looks like a credential".into()
        }
    };
    Some(format!("{problem}\n\nFor more information, try '--help'."))
}
