//! The environment variables of the `nats` tool.
//!
//! They are often set for another system than the one on the command line. So the options decide
//! which of them count; clap would hand over a variable as if it had been typed.

use std::collections::BTreeMap;
use std::ffi::OsString;

use nats_hindsight_collector::{ConnectionOptions, Field};

const VARIABLES: [(Field, &str); 11] = [
    (Field::Url, "NATS_URL"),
    (Field::User, "NATS_USER"),
    (Field::Password, "NATS_PASSWORD"),
    (Field::Token, "NATS_TOKEN"),
    (Field::Creds, "NATS_CREDS"),
    (Field::Nkey, "NATS_NKEY"),
    (Field::Jwt, "NATS_JWT"),
    (Field::Seed, "NATS_SEED"),
    (Field::Ca, "NATS_CA"),
    (Field::Cert, "NATS_CERT"),
    (Field::Key, "NATS_KEY"),
];

pub(super) struct Environment {
    values: BTreeMap<Field, (OsString, &'static str)>,
    /// `NATS_CONTEXT`.
    pub(super) context: Option<String>,
    /// Whether `NATS_SOCKS_PROXY` is set.
    pub(super) socks_proxy: bool,
}

impl Environment {
    /// An empty variable counts as unset, except for the password: a user may have none.
    pub(super) fn read() -> Self {
        let get = |name: &str| {
            std::env::var_os(name).filter(|value| !value.is_empty() || name == "NATS_PASSWORD")
        };
        let values = VARIABLES.into_iter().filter_map(|(to, name)| Some((to, (get(name)?, name))));
        Self {
            values: values.collect(),
            context: get("NATS_CONTEXT").map(|name| name.to_string_lossy().into_owned()),
            socks_proxy: get("NATS_SOCKS_PROXY").is_some(),
        }
    }

    pub(super) fn has(&self, field: Field) -> bool {
        self.values.contains_key(&field)
    }

    /// Sets those of the fields that the options leave open.
    pub(super) fn fill(&self, options: &mut ConnectionOptions, fields: &[Field]) {
        for (field, (value, name)) in self.values.iter().filter(|(to, _)| fields.contains(to)) {
            let stray = value.is_empty() && !options.has(Field::User);
            if !options.has(*field) && !stray {
                options.set(*field, value, name);
            }
        }
    }

    /// Offers TLS files, for the case that the server asks for TLS.
    pub(super) fn offer(&self, options: &mut ConnectionOptions, fields: &[Field]) {
        for (field, (value, name)) in self.values.iter().filter(|(to, _)| fields.contains(to)) {
            options.offer(*field, value, name);
        }
    }
}
