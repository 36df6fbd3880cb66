//! Settings of a server in its VARZ: which there are, and how each is read.
//!
//! The meaning of a missing field depends on nats-server (`server/monitor.go`, and the defaults in
//! `server/const.go`, releases 2.9 to 2.15). It omits many fields that are false, zero or empty,
//! always writes others, and some releases do not have a field at all. So a setting of a server has
//! a value, is unreadable, or does not exist there.

use std::collections::BTreeMap;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_snapshot::format::Body;
use nats_hindsight_snapshot::wire::{Envelope, Field, Fields};
use serde_json::Value;
use serde_json::value::RawValue;
use smol_str::{SmolStr, format_smolstr};

use crate::version::generation;

#[doc(hidden)]
pub use crate::renamed::settings::*;

/// Longest text that is kept, in bytes: no name of an account or a user is that long.
const MAX_TEXT: usize = 256;
/// Most feature flags that a plausible server has.
const MAX_FLAGS: usize = 64;
/// Path of the feature flags. Each of them is a setting.
pub const FEATURE_FLAGS: &str = "feature_flags";

/// The unit of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// A whole number of bytes.
    Bytes,
    /// A whole number.
    Count,
    /// A whole number of nanoseconds.
    Nanoseconds,
    /// Seconds, which may have a fraction.
    Seconds,
    /// True or false.
    Flag,
    /// A name.
    Text,
}

/// One setting in VARZ.
#[derive(Debug)]
pub struct Setting {
    /// Path in VARZ.
    pub path: &'static str,
    /// The unit of its value.
    pub unit: Unit,
    /// Whether servers always write it. They omit other settings that are false, zero or empty.
    pub always: bool,
    /// The part of the server that it configures, as a path: a listener, or JetStream. Without that
    /// part the setting does not exist.
    pub part_of: Option<&'static str>,
    /// Releases that introduced the setting or changed its default, in order; empty if every
    /// release has it with the same default. Only servers of one such generation can be compared.
    pub generations: &'static [(u64, u64, u64)],
}

impl Setting {
    const fn always(path: &'static str, unit: Unit) -> Self {
        Self { path, unit, always: true, part_of: None, generations: &[] }
    }

    const fn unless_zero(path: &'static str, unit: Unit) -> Self {
        Self { path, unit, always: false, part_of: None, generations: &[] }
    }

    const fn part_of(mut self, part: &'static str) -> Self {
        self.part_of = Some(part);
        self
    }

    const fn generations(mut self, generations: &'static [(u64, u64, u64)]) -> Self {
        self.generations = generations;
        self
    }
}

const ROUTES: &str = "cluster.cluster_port";
const GATEWAY: &str = "gateway.port";
const LEAFS: &str = "leaf.port";
const MQTT: &str = "mqtt.port";
const WEBSOCKET: &str = "websocket.port";
const JETSTREAM: &str = "jetstream.config";
const V2_10: &[(u64, u64, u64)] = &[(2, 10, 0)];
const V2_11: &[(u64, u64, u64)] = &[(2, 11, 0)];
/// The strict mode of JetStream came with 2.11, and is on by default from 2.12 on.
const STRICT: &[(u64, u64, u64)] = &[(2, 11, 0), (2, 12, 0)];

/// Every setting that is read, apart from feature flags.
pub static SETTINGS: &[Setting] = &[
    Setting::always("max_payload", Unit::Bytes),
    Setting::always("max_control_line", Unit::Bytes),
    Setting::always("max_connections", Unit::Count),
    Setting::unless_zero("max_subscriptions", Unit::Count),
    Setting::always("max_pending", Unit::Bytes),
    Setting::always("write_deadline", Unit::Nanoseconds),
    Setting::always("ping_interval", Unit::Nanoseconds),
    Setting::always("ping_max", Unit::Count),
    Setting::unless_zero("auth_required", Unit::Flag),
    Setting::always("auth_timeout", Unit::Seconds),
    Setting::unless_zero("tls_required", Unit::Flag),
    Setting::unless_zero("tls_verify", Unit::Flag),
    Setting::always("tls_timeout", Unit::Seconds),
    Setting::unless_zero("tls_ocsp_peer_verify", Unit::Flag).generations(V2_10),
    Setting::unless_zero("system_account", Unit::Text),
    Setting::unless_zero("cluster.tls_required", Unit::Flag).part_of(ROUTES),
    Setting::unless_zero("cluster.pool_size", Unit::Count).part_of(ROUTES).generations(V2_10),
    Setting::unless_zero("gateway.tls_required", Unit::Flag).part_of(GATEWAY),
    Setting::unless_zero("gateway.reject_unknown", Unit::Flag).part_of(GATEWAY),
    Setting::unless_zero("leaf.tls_required", Unit::Flag).part_of(LEAFS),
    Setting::unless_zero("leaf.tls_verify", Unit::Flag).part_of(LEAFS),
    Setting::unless_zero("mqtt.no_auth_user", Unit::Text).part_of(MQTT),
    Setting::unless_zero("websocket.no_tls", Unit::Flag).part_of(WEBSOCKET),
    Setting::unless_zero("websocket.no_auth_user", Unit::Text).part_of(WEBSOCKET),
    Setting::unless_zero("websocket.same_origin", Unit::Flag).part_of(WEBSOCKET),
    Setting::unless_zero("jetstream.config.domain", Unit::Text).part_of(JETSTREAM),
    Setting::unless_zero("jetstream.config.strict", Unit::Flag)
        .part_of(JETSTREAM)
        .generations(STRICT),
    Setting::unless_zero("jetstream.config.sync_always", Unit::Flag)
        .part_of(JETSTREAM)
        .generations(V2_10),
    Setting::unless_zero("jetstream.config.sync_interval", Unit::Nanoseconds)
        .part_of(JETSTREAM)
        .generations(V2_10),
    Setting::unless_zero("jetstream.config.unique_tag", Unit::Text)
        .part_of(JETSTREAM)
        .generations(V2_10),
    Setting::unless_zero("jetstream.limits.max_ack_pending", Unit::Count)
        .part_of(JETSTREAM)
        .generations(V2_11),
    Setting::unless_zero("jetstream.limits.max_request_batch", Unit::Count)
        .part_of(JETSTREAM)
        .generations(V2_11),
    Setting::unless_zero("jetstream.limits.max_duplicate_window", Unit::Nanoseconds)
        .part_of(JETSTREAM)
        .generations(V2_11),
];

/// One setting, among releases in which it means the same.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ComparableSetting {
    /// Position in [`SETTINGS`]; feature flags come last.
    rank: usize,
    /// Path in VARZ.
    pub path: SmolStr,
    /// The releases whose servers can be compared: `2.12` for 2.12 up to the next change, a whole
    /// version for feature flags, `None` for all releases.
    pub within: Option<SmolStr>,
}

impl ComparableSetting {
    /// The value as VARZ has it: `null` if servers omit it.
    pub fn as_sent(&self, value: &Value) -> Value {
        let omitted = SETTINGS
            .get(self.rank)
            .is_some_and(|setting| !setting.always && *value == zero(setting.unit));
        if omitted { Value::Null } else { value.clone() }
    }

    /// The unit of its value.
    pub fn unit(&self) -> Unit {
        SETTINGS.get(self.rank).map_or(Unit::Flag, |setting| setting.unit)
    }
}

/// The value of one setting in the VARZ of one server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SettingValue {
    /// A value of the right type for the unit.
    Known(Value),
    /// A value of another type, or none although servers always write one.
    Unreadable,
}

/// Settings with their values.
pub type SettingValues = BTreeMap<ComparableSetting, SettingValue>;

/// The settings of one server.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The settings that exist for this server.
    pub values: Arc<SettingValues>,
    /// When the server started or last reloaded its configuration, by its own clock.
    pub loaded: Option<Timestamp>,
    /// The server's clock.
    pub now: Option<Timestamp>,
}

impl Settings {
    /// Milliseconds since the server loaded its configuration.
    pub fn age_ms(&self) -> Option<i64> {
        Some((self.now?.as_millisecond() - self.loaded?.as_millisecond()).max(0))
    }

    /// Reads the settings from a reply to VARZ, with an envelope or `bare`. There are none if the
    /// reply cannot be read.
    pub(crate) fn from_reply(body: &[u8], bare: bool) -> Self {
        let body = Body::new(body);
        let enveloped = || body.parse::<Envelope<'_, Fields<'_>>>().ok()?.data;
        let varz = if bare { body.parse().ok() } else { enveloped() };
        varz.map(|varz| Self::from_varz(&varz)).unwrap_or_default()
    }

    /// Reads the settings from the fields of VARZ.
    pub fn from_varz(varz: &Fields<'_>) -> Self {
        let version = text(varz.get("version"));
        let mut values = BTreeMap::new();
        for (rank, setting) in SETTINGS.iter().enumerate() {
            if let Some((within, value)) = read(setting, varz, version.as_deref()) {
                let path = SmolStr::new_static(setting.path);
                values.insert(ComparableSetting { rank, path, within }, value);
            }
        }
        add_flags(varz, version, &mut values);
        let time = |path| text(varz.get(path)).and_then(|text| crate::time::parse(&text));
        Self { values: Arc::new(values), loaded: time("config_load_time"), now: time("now") }
    }
}

fn text(field: Field<'_>) -> Option<SmolStr> {
    let Field::Sent(raw) = field else { return None };
    let text: SmolStr = serde_json::from_str(raw.get()).ok()?;
    (!text.is_empty() && text.len() <= MAX_TEXT).then_some(text)
}

/// The value of a setting, and the releases whose servers can be compared. `None` if the setting
/// does not exist for this server.
fn read(
    setting: &Setting,
    varz: &Fields<'_>,
    version: Option<&str>,
) -> Option<(Option<SmolStr>, SettingValue)> {
    let mut value = match varz.get(setting.path) {
        Field::Missing if setting.always => SettingValue::Unreadable,
        Field::Missing => SettingValue::Known(zero(setting.unit)),
        Field::Unreadable => SettingValue::Unreadable,
        Field::Sent(raw) => parse(setting.unit, raw),
    };
    match setting.part_of.map(|part| varz.get(part)) {
        Some(Field::Missing) => return None,
        Some(Field::Sent(raw)) if raw.get() == "null" => return None,
        Some(Field::Unreadable) => value = SettingValue::Unreadable,
        Some(Field::Sent(_)) | None => {}
    }
    if setting.generations.is_empty() {
        return Some((None, value));
    }
    // Without a version, a missing field may mean anything.
    let Some(version) = version else { return Some((None, SettingValue::Unreadable)) };
    let (major, minor, _) = generation(setting.generations, version)?;
    Some((Some(format_smolstr!("{major}.{minor}")), value))
}

/// The value of a setting that a server omits.
fn zero(unit: Unit) -> Value {
    match unit {
        Unit::Flag => false.into(),
        Unit::Text => "".into(),
        _ => 0.into(),
    }
}

fn parse(unit: Unit, raw: &RawValue) -> SettingValue {
    let Ok(value) = serde_json::from_str::<Value>(raw.get()) else {
        return SettingValue::Unreadable;
    };
    // A whole number that fits only a float is larger than any that a server sends.
    let fits = match &value {
        Value::Bool(_) => unit == Unit::Flag,
        Value::String(text) => unit == Unit::Text && text.len() <= MAX_TEXT,
        Value::Number(number) if number.is_f64() => unit == Unit::Seconds,
        Value::Number(_) => !matches!(unit, Unit::Flag | Unit::Text),
        _ => false,
    };
    if fits { SettingValue::Known(value) } else { SettingValue::Unreadable }
}

/// Adds the feature flags. Their defaults change with the release, so each is compared only among
/// servers of the same version.
fn add_flags(varz: &Fields<'_>, version: Option<SmolStr>, values: &mut SettingValues) {
    let rank = SETTINGS.len();
    let flags = match varz.get(FEATURE_FLAGS) {
        Field::Missing => return,
        Field::Sent(raw) if raw.get() == "null" => return,
        Field::Sent(raw) => serde_json::from_str::<Fields<'_>>(raw.get()).ok(),
        Field::Unreadable => None,
    };
    let plausible = flags.as_ref().map(Fields::by_name).filter(|flags| flags.len() <= MAX_FLAGS);
    let (Some(flags), Some(version)) = (plausible, version) else {
        let all = ComparableSetting { rank, path: FEATURE_FLAGS.into(), within: None };
        values.insert(all, SettingValue::Unreadable);
        return;
    };
    for (name, raw) in flags.into_iter().filter(|(name, _)| name.len() <= MAX_TEXT) {
        let path = format_smolstr!("{FEATURE_FLAGS}.{name}");
        let within = Some(version.clone());
        values.insert(ComparableSetting { rank, path, within }, parse(Unit::Flag, raw));
    }
}

#[cfg(test)]
mod tests;
