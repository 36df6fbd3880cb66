//! Replaces the names in server configurations, with the pseudonyms that they have in recordings and logs.

use nats_hindsight_model::conf::{
    Container, DigestStyle, FlawKind, MemoryLimit, Place, ServerConfig, Setting, Value,
};
use nats_hindsight_model::rows::Holds;
use smol_str::{SmolStr, format_smolstr};

use crate::addresses::SCHEMES;
use crate::names::HEX;
use crate::redactor::Redactor;

/// Directories whose names stay, because rules know them as temporary.
const KEPT_DIRECTORIES: [&str; 4] = ["/tmp/nats", "/var/tmp", "/dev/shm", "/private/tmp"];

const KEPT_ENDINGS: [&str; 5] = ["conf", "yaml", "yml", "json", "txt"];

/// An account that is named like a system account, and that no server declares as one. Rules go by that name.
fn undeclared_system_account(all: &[ServerConfig]) -> Option<&SmolStr> {
    let mut names = all.iter().flat_map(|it| it.settings.list("accounts")).map(|it| &it.name);
    let name =
        names.find(|it| it.eq_ignore_ascii_case("SYS") || it.eq_ignore_ascii_case("SYSTEM"))?;
    let mut declared = all.iter().filter_map(|it| it.settings.get("system_account")?.text());
    declared.all(|it| it != name).then_some(name)
}

fn rename_to_sys(setting: &mut Setting, account: &str) {
    match &mut setting.value {
        Value::Name(name) if setting.key.contains("account") && *name == account => {
            *name = "SYS".into();
        }
        _ if setting.key == "accounts.*" && setting.name == account => setting.name = "SYS".into(),
        _ => {}
    }
    setting.children.iter_mut().for_each(|it| rename_to_sys(it, account));
}

impl Redactor {
    pub(crate) fn configurations(&self, originals: &[ServerConfig]) -> Vec<ServerConfig> {
        let mut copies: Vec<_> = originals.iter().map(|it| self.configuration(it)).collect();
        if let Some(account) = undeclared_system_account(originals) {
            for copy in &mut copies {
                rename_to_sys(&mut copy.settings, &self.name(account));
            }
        }
        copies
    }

    fn configuration(&self, original: &ServerConfig) -> ServerConfig {
        let mut copy = original.clone();
        copy.label = self.text(Holds::Name, &copy.label);
        copy.redacted_digests = self.digests(original);
        self.place(&mut copy.place);
        self.setting(&mut copy.settings);
        copy.holes.iter_mut().for_each(|hole| self.place(&mut hole.place));
        for flaw in &mut copy.flaws {
            self.place(&mut flaw.place);
            if let FlawKind::Replaced { earlier: place, .. } | FlawKind::Aliases { other: place } =
                &mut flaw.kind
            {
                self.place(place);
            }
        }
        if let Some(container) = &mut copy.container {
            self.container(container);
        }
        copy
    }

    /// The real digests stay out of the map, since passwords could be guessed against them.
    fn digests(&self, config: &ServerConfig) -> Vec<SmolStr> {
        let pseudonym =
            |digest: &str| self.key.spell(digest.trim_start_matches("sha256:"), HEX, 64).into();
        match &config.digest {
            Some(source) if !source.needs_name() => {
                [DigestStyle::WithVariables, DigestStyle::WithoutVariables]
                    .map(|style| pseudonym(&source.digest("", style)))
                    .into()
            }
            _ => config.redacted_digests.iter().map(|it| pseudonym(it)).collect(),
        }
    }

    fn setting(&self, setting: &mut Setting) {
        self.place(&mut setting.place);
        if setting.key == "accounts.*" {
            setting.name = self.text(Holds::Name, &setting.name);
        }
        match &mut setting.value {
            Value::Name(text) | Value::Subject(text) => *text = self.text(Holds::Name, text),
            Value::Host(host) => *host = self.text(Holds::Address, host),
            Value::Path(path) => *path = self.directory(path),
            Value::Url(url) => {
                url.host = self.text(Holds::Address, &url.host);
                if !SCHEMES.contains(&url.scheme.as_str()) {
                    url.scheme = SmolStr::default();
                }
            }
            Value::Block
            | Value::Switch(_)
            | Value::Number(_)
            | Value::Bytes(_)
            | Value::Nanoseconds(_)
            | Value::Word(_)
            | Value::Secret(_)
            | Value::Withheld
            | Value::Unknown => {}
        }
        setting.children.iter_mut().for_each(|it| self.setting(it));
    }

    fn container(&self, container: &mut Container) {
        for host in &mut container.hosts {
            *host = self.text(Holds::Address, host);
        }
        for mount in &mut container.mounts {
            mount.path = self.directory(&mount.path);
            self.place(&mut mount.place);
        }
        for limit in container.memory_limit.iter_mut().chain(&mut container.grace_period) {
            self.setting(limit);
        }
        if let Some(MemoryLimit::Bytes(_, place) | MemoryLimit::Malformed(place)) =
            &mut container.go_memory_limit
        {
            self.place(place);
        }
    }

    /// Each part is replaced by itself, so that a store stays below its mount.
    fn directory(&self, path: &str) -> SmolStr {
        let shared = |known: &&str| {
            path.split('/').zip(known.split('/')).take_while(|(one, other)| one == other).count()
        };
        let kept = KEPT_DIRECTORIES.iter().map(shared).max().unwrap_or(0);
        let part = |(at, part): (usize, &str)| {
            if at < kept || part == "jetstream" { part.to_owned() } else { self.name(part) }
        };
        path.split('/').enumerate().map(part).collect::<Vec<_>>().join("/").into()
    }

    fn place(&self, place: &mut Place) {
        place.file = match place.file.rsplit_once('.') {
            Some((stem, ending)) if KEPT_ENDINGS.contains(&ending) => {
                format_smolstr!("{}.{ending}", self.name(stem))
            }
            _ => self.text(Holds::Name, &place.file),
        };
    }
}
