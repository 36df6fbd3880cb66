//! What the JWT of an account says in operator mode, beside its name.

use serde_json::{Value, json};

use crate::error::Result;
use crate::validity::Validity;

/// How an import is allowed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Activation {
    /// The export needs no token, or the import lacks it.
    None,
    /// A token that never ends.
    Valid,
    /// A token that has ended.
    Expired,
}

/// The claims of an account.
#[derive(Debug, Clone, Default)]
pub(crate) struct Claims {
    pub(crate) limits: Vec<(&'static str, i64)>,
    /// Most bytes on disk for the streams with a number of replicas.
    pub(crate) tiers: Vec<(u8, i64)>,
    pub(crate) exports: Vec<Export>,
    pub(crate) imports: Vec<Import>,
    pub(crate) validity: Validity,
    /// Users whose JWT is enough to log in.
    pub(crate) bearers: Vec<String>,
}

#[derive(Debug, Clone)]
pub(crate) struct Export {
    pub(crate) kind: &'static str,
    pub(crate) subject: String,
    pub(crate) needs_token: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct Import {
    pub(crate) kind: &'static str,
    pub(crate) account: String,
    pub(crate) subject: String,
    pub(crate) activation: Activation,
}

impl Claims {
    /// The claims as a JWT has them. `id` finds the id of another account, and `token` makes one.
    pub(crate) fn to_json(
        &self,
        id: &dyn Fn(&str) -> Result<String>,
        token: &dyn Fn(&Import) -> Result<Option<String>>,
    ) -> Result<Value> {
        // Without explicit limits an account may do nothing at all. −1 means no limit.
        let mut limits = json!({
            "subs": -1, "data": -1, "payload": -1, "imports": -1, "exports": -1,
            "wildcards": true, "conn": -1, "leaf": -1,
        });
        for (name, limit) in &self.limits {
            limits[*name] = json!(limit);
        }
        for (replicas, bytes) in &self.tiers {
            limits["tiered_limits"][format!("R{replicas}")] =
                json!({ "disk_storage": bytes, "streams": -1, "consumer": -1 });
        }
        let export = |export: &Export| {
            let Export { kind, subject, needs_token } = export;
            json!({ "name": subject, "type": kind, "subject": subject, "token_req": needs_token })
        };
        let import = |import: &Import| {
            let Import { kind, account, subject, .. } = import;
            let mut claims = json!({
                "name": subject, "type": kind, "account": id(account)?, "subject": subject,
            });
            if let Some(token) = token(import)? {
                claims["token"] = token.into();
            }
            Ok(claims)
        };
        Ok(json!({
            "type": "account", "version": 2, "limits": limits,
            "exports": self.exports.iter().map(export).collect::<Vec<_>>(),
            "imports": self.imports.iter().map(import).collect::<Result<Vec<_>>>()?,
        }))
    }
}
