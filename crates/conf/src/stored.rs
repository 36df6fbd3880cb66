//! Checks a configuration that comes from a redacted copy or a cut. Reports print its keys and fixed words unquoted.

use crate::settings::{is_allowed, is_declared, is_spelling};
use crate::{Flaw, FlawKind, Secret, ServerConfig, Setting, Value};

/// Most bytes in the description of a flaw.
const MAX_WORDING: usize = 200;

impl ServerConfig {
    /// Whether the reader of configuration text could have produced it.
    pub fn is_well_formed(&self) -> bool {
        let root = &self.settings;
        let release = self.container.as_ref().and_then(|it| it.release.as_ref());
        root.key.is_empty()
            && root.name.is_empty()
            && root.written.is_empty()
            && root.value == Value::Block
            && root.children.iter().all(|it| is_valid_setting(it, ""))
            && self.flaws.iter().all(is_valid_flaw)
            && self
                .container
                .iter()
                .flat_map(|it| [&it.memory_limit, &it.grace_period])
                .flatten()
                .all(is_valid_limit)
            && release.is_none_or(|it| it.splitn(3, '.').all(|part| part.parse::<u64>().is_ok()))
            && self
                .redacted_digests
                .iter()
                .all(|it| it.len() == 64 && it.bytes().all(|it| it.is_ascii_hexdigit()))
    }

    /// The numbers of secrets and volumes mean nothing beside those of another reading.
    pub fn forget_equalities(&mut self) {
        forget_secrets(&mut self.settings);
        for mount in self.container.iter_mut().flat_map(|it| &mut it.mounts) {
            mount.shared_volume = None;
        }
    }
}

fn forget_secrets(setting: &mut Setting) {
    match &mut setting.value {
        Value::Secret(_) => setting.value = Value::Unknown,
        Value::Url(url) => {
            url.user.iter_mut().chain(&mut url.password).for_each(|it| *it = Secret::Unknown);
        }
        _ => {}
    }
    setting.children.iter_mut().for_each(forget_secrets);
}

fn is_valid_setting(setting: &Setting, parent: &str) -> bool {
    let Setting { name, key, written, value, children, .. } = setting;
    let (above, last) = key.rsplit_once('.').unwrap_or(("", key));
    let has_valid_name =
        if last == "*" { key == "accounts.*" || name.parse::<u32>().is_ok() } else { name == last };
    above == parent
        && has_valid_name
        && is_allowed(key, value)
        && (written.is_empty() || is_spelling(written))
        && children.iter().all(|it| is_valid_setting(it, key))
}

fn is_valid_limit(limit: &Setting) -> bool {
    [&limit.name, &limit.key, &limit.written].iter().all(|it| is_wording(it))
        && limit.children.is_empty()
        && (limit.number().is_some() || limit.value == Value::Unknown)
}

fn is_valid_flaw(flaw: &Flaw) -> bool {
    let has_valid_texts = match &flaw.kind {
        FlawKind::IgnoredByChart { instead } => {
            return is_wording(instead) && is_wording(&flaw.key);
        }
        FlawKind::Syntax { problem: text, .. } | FlawKind::WrongType { expected: text } => {
            is_wording(text)
        }
        FlawKind::UnknownKey { nearest } | FlawKind::UnknownFlag { nearest } => {
            nearest.as_deref().is_none_or(is_spelling)
        }
        FlawKind::Replaced { lost, .. } => lost.iter().all(|key| is_declared(key)),
        _ => true,
    };
    has_valid_texts && (flaw.key.is_empty() || is_declared(&flaw.key))
}

/// Another release may word a flaw differently, so this only keeps out markup, links and control characters.
fn is_wording(text: &str) -> bool {
    text.len() <= MAX_WORDING
        && text.chars().all(|it| it.is_ascii_alphanumeric() || " ,;:.-_'\"".contains(it))
}
