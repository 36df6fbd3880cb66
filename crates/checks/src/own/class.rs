//! The role and the class of trouble that the file of a check may declare.

use nats_hindsight_verdict::suggest;
use serde::Deserialize;

use super::Mistake;
use crate::check::Scan;
use crate::internal::{Role, Trouble};

/// The keys that say what the findings of a check mean.
#[derive(Clone, Debug, Default, Deserialize)]
#[doc(hidden)]
pub struct Classification {
    role: Option<String>,
    trouble: Option<String>,
}

impl Classification {
    pub const KEYS: &[&str] = &["role", "trouble"];

    pub(super) fn apply(&self, mut scan: Scan) -> Result<Scan, Mistake> {
        if let Some(name) = &self.role {
            scan = scan.role(named("role", name, &Role::NAMED)?);
        }
        if let Some(name) = &self.trouble {
            let all: Vec<_> = Trouble::ALL.iter().map(|class| (class.name(), *class)).collect();
            scan = scan.finds(named("trouble", name, &all)?);
        }
        Ok(scan)
    }
}

fn named<T: Copy>(
    field: &'static str,
    wanted: &str,
    all: &[(&'static str, T)],
) -> Result<T, Mistake> {
    let found = all.iter().find(|(name, _)| *name == wanted);
    found.map(|(_, value)| *value).ok_or_else(|| {
        let names: Vec<&str> = all.iter().map(|(name, _)| *name).collect();
        Mistake { field, at: None, why: suggest::unknown(field, wanted, &names) }
    })
}
