//! Walks the tree along the table of keys.

use std::collections::HashMap;
use std::{mem, slice};

use smol_str::ToSmolStr;

use super::losses::{self, Kept};
use super::table::{self, Key, Scalar, Shape};
use super::{MAX_FLAWS, Reader, row, take, text};
use crate::syntax::{Data, Entry, Node};
use crate::{Flaw, FlawKind, HoleKind, Place, Setting, UserName, Value};

/// The entry that counts for a key, and those that it replaces.
struct Winner<'a> {
    entry: &'a Entry,
    replaced: Vec<&'a Entry>,
    next: Option<&'a Entry>,
}

impl Reader<'_> {
    /// There is no setting for an empty string, which the server treats as unset, or beyond the limit.
    pub(super) fn setting(&mut self, key: &Key, node: &Node) -> Option<Setting> {
        let bytes = if let Data::Text(text) = &node.data { text.len() } else { 0 };
        if !self.spend(bytes, &node.place) {
            return None;
        }
        self.claim_parser_flaw(key, node);
        let mut setting = row(key, Value::Block, &node.place);
        match (key.shape, &node.data) {
            (_, Data::Unknown) => setting.value = Value::Unknown,
            (_, data) if is_unquoted_placeholder(key, data) => {
                self.hole(HoleKind::Placeholder, &node.place);
                setting.value = Value::Unknown;
            }
            (Shape::Block { .. }, Data::Map(entries)) => {
                setting.children = self.block(key, entries);
                if key.takes(Scalar::Enabled) {
                    setting.value =
                        take(&mut setting, "enabled").map_or(Value::Switch(true), |it| it.value);
                }
            }
            (Shape::Block { shorthand, .. }, _) if !shorthand.is_empty() => {
                setting.children.extend(self.setting(key.get(shorthand)?, node));
            }
            (Shape::Map | Shape::Accounts, Data::Map(entries)) => {
                setting.children = self.map(key, entries);
            }
            (Shape::Accounts, Data::List(names)) => {
                setting.children = self.account_names(&key.children[0], names);
            }
            (Shape::List | Shape::Many, Data::List(items)) => {
                setting.children = self.list(key, items);
            }
            (Shape::Many, _) => setting.children = self.list(key, slice::from_ref(node)),
            (_, data) => {
                setting.value = self.scalar(key, node);
                if let ("user" | "nkey", Value::Secret(_), Data::Text(name)) =
                    (key.name, &setting.value, data)
                {
                    setting.user_name = Some(UserName::new(name));
                }
                if matches!(data, Data::Text(text) if text.is_empty())
                    && !matches!(setting.value, Value::Unknown | Value::Bytes(_))
                {
                    return None;
                }
            }
        }
        Some(setting)
    }

    fn list(&mut self, key: &Key, items: &[Node]) -> Vec<Setting> {
        let mut settings: Vec<Setting> = Vec::new();
        let mut has_split_url = false;
        for item in items {
            if self.is_exhausted() {
                break;
            }
            // A comma in a password ends the URL early, and its beginning can then pass for a host.
            has_split_url |= matches!(&item.data, Data::Text(text) if text.contains('@') && !text.contains("://"));
            if let Some(setting) = self.setting(&key.children[0], item) {
                settings.push(Setting { name: settings.len().to_smolstr(), ..setting });
            }
        }
        if has_split_url && key.children[0].takes(Scalar::Url) {
            for setting in &mut settings {
                setting.value = Value::Withheld;
            }
        }
        settings
    }

    fn account_names(&mut self, key: &Key, names: &[Node]) -> Vec<Setting> {
        let mut accounts = Vec::new();
        for (position, node) in names.iter().enumerate() {
            let name = if let Data::Text(name) = &node.data { name } else { "" };
            if !self.spend(name.len(), &node.place) {
                break;
            }
            accounts.push(self.name_account(row(key, Value::Block, &node.place), name, position));
        }
        accounts
    }

    fn name_account(&mut self, account: Setting, name: &str, position: usize) -> Setting {
        if text::is_placeholder(name) {
            self.hole(HoleKind::Placeholder, &account.place);
        } else if !name.is_empty() && text::may_leave_as_name(name) {
            return Setting { name: name.into(), ..account };
        }
        Setting { name: position.to_smolstr(), value: Value::Unknown, ..account }
    }

    fn map(&mut self, key: &Key, entries: &[Entry]) -> Vec<Setting> {
        let mut settings = Vec::new();
        for winner in self.winners(entries) {
            let entry = winner.entry;
            if key.shape == Shape::Accounts && entry.is_used_as_variable {
                continue;
            }
            let Some(setting) = self.entry(&key.children[0], &winner) else { continue };
            if key.shape == Shape::Accounts
                && matches!(entry.value.data, Data::Map(_) | Data::Unknown)
            {
                settings.push(self.name_account(setting, &entry.key, settings.len()));
            } else {
                settings.push(Setting { name: settings.len().to_smolstr(), ..setting });
            }
        }
        settings
    }

    pub(super) fn block(&mut self, block: &Key, entries: &[Entry]) -> Vec<Setting> {
        let is_lenient = matches!(block.shape, Shape::Block { is_lenient: true, .. });
        let mut settings = Vec::new();
        let mut variables = Vec::new();
        for winner in self.winners(entries) {
            let entry = winner.entry;
            let key = match block.spelled(&entry.key) {
                // This is the only alias that always yields to the main name.
                Some(_)
                    if &*entry.key == "system"
                        && entries.iter().any(|it| &*it.key == "system_account") =>
                {
                    continue;
                }
                // Unlike the other keys, `system_account` only has an effect in lower case.
                Some(key)
                    if (is_lenient || key.path == "system_account")
                        && !key.spellings.contains(&&*entry.key) =>
                {
                    continue;
                }
                Some(key) => key,
                None if is_lenient || entry.is_used_as_variable => continue,
                None => {
                    self.unknown_key(block, entry);
                    continue;
                }
            };
            let Some(mut setting) = self.entry(key, &winner) else { continue };
            setting.written = entry.key.to_ascii_lowercase().into();
            for setting in normalize(block, key, setting, &entry.value) {
                if entry.is_used_as_variable {
                    variables.push(setting);
                } else {
                    self.merge(&mut settings, setting);
                }
            }
        }
        // The releases that drop variables do not look inside lists.
        let is_in_list = block.path.trim_start_matches("accounts.*").contains('*');
        for setting in variables {
            if !is_in_list && !settings.iter().any(|it| it.name == setting.name) {
                self.flaw(FlawKind::UsedAsVariable, &setting.key, &setting.place);
            }
            self.merge(&mut settings, setting);
        }
        settings
    }

    fn winners<'a>(&mut self, entries: &'a [Entry]) -> Vec<Winner<'a>> {
        let mut positions = HashMap::new();
        let mut winners: Vec<Winner<'a>> = Vec::new();
        for (index, entry) in entries.iter().enumerate() {
            if !self.spend(entry.key.len(), &entry.place) {
                return Vec::new();
            }
            let next = entries.get(index + 1);
            let position = *positions.entry(&*entry.key).or_insert(winners.len());
            if let Some(winner) = winners.get_mut(position) {
                winner.replaced.push(mem::replace(&mut winner.entry, entry));
                winner.next = next;
            } else {
                winners.push(Winner { entry, replaced: Vec::new(), next });
            }
        }
        winners
    }

    fn entry(&mut self, key: &Key, winner: &Winner<'_>) -> Option<Setting> {
        let entry = winner.entry;
        let flaws = self.flaws.len();
        let setting = Setting { place: entry.place.clone(), ..self.setting(key, &entry.value)? };
        // Some releases drop a variable before they check it. Its value is judged where it is used.
        if entry.is_used_as_variable && self.flaws.len() > flaws {
            self.flaws.truncate(flaws);
            return Some(row(key, Value::Unknown, &entry.place));
        }
        if winner.replaced.is_empty() || self.is_replaced || self.is_incomplete(winner) {
            return Some(setting);
        }
        let kept = Kept::of(&setting);
        for earlier in winner.replaced.iter().filter(|it| !it.is_used_as_variable) {
            self.is_replaced = true;
            let lost =
                self.setting(key, &earlier.value).map(|it| kept.lost_from(&it)).unwrap_or_default();
            self.is_replaced = false;
            if !lost.is_empty() && !self.is_exhausted() {
                self.flaw(
                    FlawKind::Replaced { earlier: earlier.place.clone(), lost },
                    &key.path,
                    &entry.place,
                );
            }
        }
        Some(setting)
    }

    /// Whether text that was not read may belong to the value.
    fn is_incomplete(&self, winner: &Winner<'_>) -> bool {
        let start = &winner.entry.place;
        let line = match winner.next {
            Some(next) if next.place.file == start.file => next.place.line.max(start.line),
            _ => u32::MAX,
        };
        self.unread.range(start.clone()..=Place { file: start.file.clone(), line }).next().is_some()
    }

    /// The server reads all spellings of a key, in random order.
    fn merge(&mut self, settings: &mut Vec<Setting>, setting: Setting) {
        let Some(other) = settings.iter_mut().find(|it| it.name == setting.name) else {
            settings.push(setting);
            return;
        };
        if setting.key == "accounts" || setting.name == "mappings" {
            for mut child in setting.children {
                if losses::is_list_entry(&child) {
                    child.name = other.children.len().to_smolstr();
                }
                other.children.push(child);
            }
        } else if other.value == setting.value
            && !setting.children.iter().any(losses::is_list_entry)
        {
            for child in setting.children {
                self.merge(&mut other.children, child);
            }
        } else if losses::content(other) != losses::content(&setting) {
            if !losses::is_partly_unknown(other) && !losses::is_partly_unknown(&setting) {
                self.flaw(
                    FlawKind::Aliases { other: other.place.clone() },
                    &setting.key,
                    &setting.place,
                );
            }
            other.value = Value::Unknown;
            other.children.clear();
        }
    }

    fn unknown_key(&mut self, block: &Key, entry: &Entry) {
        if entry.key.contains('@')
            || matches!(&entry.value.data, Data::Text(text) if text.contains('@'))
        {
            self.broken_lines.insert(entry.place.clone());
        }
        if text::is_placeholder(&entry.key) || entry.key.starts_with(['{', '<', '$', '%']) {
            self.hole(HoleKind::Placeholder, &entry.place);
            return;
        }
        let is_dropped = matches!(entry.value.data, Data::Unknown)
            && self.parser_flaws.contains_key(&entry.value.place);
        if self.is_replaced
            || self.is_cut_short
            || is_dropped
            || self.flaws.len() + self.possible_variables.len() >= MAX_FLAWS
        {
            return;
        }
        let nearest = table::nearest(
            &entry.key,
            block.children.iter().flat_map(|it| it.spellings.iter().copied()),
        );
        let is_top_level = block.path.is_empty();
        let is_doubtful = *entry.key == entry.key.to_ascii_uppercase()
            || (is_top_level && table::is_key(&entry.key))
            || (nearest.is_none() && (is_top_level || matches!(entry.value.data, Data::Map(_))));
        let kind = FlawKind::UnknownKey { nearest: nearest.map(Into::into) };
        if is_doubtful {
            self.possible_variables.push(Flaw {
                kind,
                key: block.path.clone(),
                place: entry.place.clone(),
            });
        } else {
            self.flaw(kind, &block.path, &entry.place);
        }
    }
}

/// Without quotes, `[REDACTED]` parses as a list and `{{ x }}` as a map.
fn is_unquoted_placeholder(key: &Key, data: &Data) -> bool {
    match data {
        Data::Map(entries) => {
            key.shape != Shape::Map && entries.first().is_some_and(|it| it.key.starts_with('{'))
        }
        Data::List(items) if key.shape == Shape::Scalar => {
            matches!(&**items, [Node { data: Data::Text(text), .. }] if text.len() < 64 && text::is_placeholder(text))
        }
        _ => false,
    }
}

/// Rewrites the keys that stand for other keys of the same block.
fn normalize(block: &Key, key: &Key, setting: Setting, node: &Node) -> Vec<Setting> {
    let sibling = |name: &str, value: Value| {
        block.get(name).map(|key| Setting {
            written: setting.written.clone(),
            ..row(key, value, &setting.place)
        })
    };
    if key.path == "gateway.gateways.*.url" {
        let children = sibling("urls.*", setting.value.clone())
            .map(|it| Setting { name: "0".into(), ..it })
            .into_iter()
            .collect();
        return sibling("urls", Value::Block)
            .map(|it| Setting { children, ..it })
            .into_iter()
            .collect();
    }
    if !key.takes(Scalar::Listen) {
        return vec![setting];
    }
    let (host_key, port_key) = match key.name {
        "http" => ("http_host", "http_port"),
        "https" => ("http_host", "https_port"),
        _ => ("host", "port"),
    };
    let host = match &node.data {
        _ if setting.value == Value::Unknown => Some(Value::Unknown),
        Data::Text(text) if !text.starts_with(':') => {
            let host = text.rsplit_once(':').and_then(|(host, _)| text::host(host));
            Some(host.map_or(Value::Withheld, |it| Value::Host(it.into())))
        }
        _ => None,
    };
    host.and_then(|it| sibling(host_key, it))
        .into_iter()
        .chain(sibling(port_key, setting.value.clone()))
        .collect()
}
