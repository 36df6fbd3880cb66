//! Applies flags to the settings of the file, as the server does.

use super::arguments::{self, CommandLine, Flag};
use super::table::{Key, ROOT, Scalar, Shape};
use super::{Reader, row, take};
use crate::syntax::{Data, Node};
use crate::{FlawKind, HoleKind, Origin, Secret, Setting, Value};

impl Reader<'_> {
    pub(super) fn apply(&mut self, root: &mut Setting, line: CommandLine) {
        for flaw in line.flaws {
            self.flaw(flaw.kind, &flaw.key, &flaw.place);
        }
        for hole in line.holes {
            self.hole(hole.kind, &hole.place);
        }
        // Any TLS flag discards the certificates and the verification of the file.
        if line.flags.iter().any(|it| it.keys.starts_with("tls")) {
            for path in ["tls.cert_file", "tls.key_file", "tls.ca_file", "tls.certs", "tls.verify"]
            {
                take(root, path);
            }
        }
        for flag in &line.flags {
            if flag.value.text.is_none() {
                self.hole(HoleKind::Variable, &flag.value.place);
            }
            for key in flag.keys.split(' ').filter_map(|it| ROOT.get(it)) {
                match key.path.as_str() {
                    "tls" => self.set(root, "tls", Value::Block, flag),
                    "cluster.listen" => self.cluster(root, key, flag),
                    _ => self.flag(root, key, flag),
                }
            }
        }
        if line.flags.iter().any(|it| {
            it.keys == "tls" && it.value.text.as_deref().and_then(arguments::switch) == Some(false)
        }) {
            take(root, "tls");
        }
    }

    fn flag(&mut self, root: &mut Setting, key: &Key, flag: &Flag) {
        let place = &flag.value.place;
        let node = |data| Node { data, place: place.clone() };
        let data = match flag.value.text.as_deref() {
            None => Data::Unknown,
            Some(text) if key.shape == Shape::List => {
                Data::List(text.split(',').map(|it| node(Data::Text(it.into()))).collect())
            }
            Some(text) if key.takes(Scalar::Switch) => {
                arguments::switch(text).map_or_else(|| Data::Text(text.into()), Data::Bool)
            }
            Some(text) if key.takes(Scalar::Number) || key.takes(Scalar::Bytes) => {
                if let Some(value) = arguments::integer(text) {
                    Data::Integer { value, has_suffix: false }
                } else {
                    if !self.stands_in(key, text, place) {
                        self.wrong_type("a whole number", &key.path, place);
                    }
                    Data::Unknown
                }
            }
            Some(text) => Data::Text(text.into()),
        };
        let earlier = if key.path == "jetstream" { None } else { take(root, &key.path) };
        let Some(setting) = self.setting(key, &node(data)) else { return };
        if key.path == "jetstream.store_dir" && earlier.is_some() && flag.value.text.is_some() {
            self.flaw(FlawKind::FlagConflict, &key.path, place);
        }
        self.put(root, from_flag(setting, flag));
    }

    /// `--cluster` sets the address, and replaces the login of the file even if it has none itself.
    fn cluster(&mut self, root: &mut Setting, key: &Key, flag: &Flag) {
        let place = &flag.value.place;
        let text = flag.value.text.as_deref();
        if text == Some("") {
            take(root, "cluster.port");
            return;
        }
        for path in ["cluster.host", "cluster.authorization.user", "cluster.authorization.password"]
        {
            take(root, path);
        }
        let random = text.and_then(|it| it.strip_suffix(":-1")).map(|it| format!("{it}:0"));
        let value =
            random.as_deref().or(text).map_or(Value::Unknown, |it| self.url(key, it, place));
        let is_refused = match &value {
            Value::Url(url) => url.port.is_none(),
            Value::Withheld => text.is_some_and(|it| !it.contains("//")),
            _ => false,
        };
        if is_refused {
            self.wrong_type("a URL such as nats://0.0.0.0:6222", &key.path, place);
        }
        match value {
            Value::Url(url) if !is_refused => {
                if !url.host.is_empty() {
                    self.set(root, "cluster.host", Value::Host(url.host), flag);
                }
                let port = if random.is_some() { -1 } else { url.port.map_or(0, i64::from) };
                self.set(root, "cluster.port", Value::Number(port), flag);
                for (path, secret) in [
                    ("cluster.authorization.user", url.user),
                    ("cluster.authorization.password", url.password),
                ] {
                    match secret {
                        Some(Secret::Unknown) => self.set(root, path, Value::Unknown, flag),
                        Some(secret) => self.set(root, path, Value::Secret(secret), flag),
                        None => {}
                    }
                }
            }
            _ => {
                self.set(root, "cluster.host", Value::Unknown, flag);
                self.set(root, "cluster.port", Value::Unknown, flag);
                if text.is_none_or(|it| it.contains('@')) {
                    self.set(root, "cluster.authorization", Value::Unknown, flag);
                }
            }
        }
    }

    fn set(&self, root: &mut Setting, path: &str, value: Value, flag: &Flag) {
        if let Some(key) = ROOT.get(path) {
            self.put(root, from_flag(row(key, value, &flag.value.place), flag));
        }
    }

    /// Puts a setting at its key, keeps the children that are there, and adds the blocks around it.
    pub(super) fn put(&self, root: &mut Setting, mut setting: Setting) {
        let mut key = &*ROOT;
        let mut target = root;
        for name in setting.key.split('.') {
            let Some(child) = key.get(name) else { return };
            key = child;
            let position = target
                .children
                .iter()
                .position(|it| it.name == name)
                .unwrap_or(target.children.len());
            if position == target.children.len() {
                // A store directory alone does not enable JetStream.
                let value = match name {
                    "jetstream" if self.may_lack_text => Value::Unknown,
                    "jetstream" => Value::Switch(false),
                    _ => Value::Block,
                };
                target.children.push(Setting {
                    origin: setting.origin,
                    written: setting.written.clone(),
                    ..row(key, value, &setting.place)
                });
            }
            target = &mut target.children[position];
        }
        // If the file enables JetStream too, it does not depend on the flag after a reload.
        if setting.key == "jetstream"
            && target.origin == Origin::File
            && target.value == setting.value
        {
            return;
        }
        setting.children.append(&mut target.children);
        *target = setting;
    }
}

fn from_flag(setting: Setting, flag: &Flag) -> Setting {
    let children = setting.children.into_iter().map(|it| from_flag(it, flag)).collect();
    Setting { origin: Origin::Flag, written: flag.written.clone(), children, ..setting }
}
