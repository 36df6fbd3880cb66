//! Settings that real servers of each release report in VARZ.

use nats_hindsight_model::settings::{SETTINGS, SettingValue, Settings};
use nats_hindsight_snapshot::wire::Fields;
use nats_hindsight_testkit::{System, V2_10, V2_12, V2_14, V2_15};

/// Everything with settings is on, so that VARZ has them all.
const PARTS: &str = r#"
websocket {
  listen: "127.0.0.1:-1"
  no_tls: true
}
mqtt {
  listen: "127.0.0.1:-1"
}
"#;

#[test]
fn varz_of_2_10_has_the_known_settings() {
    check(V2_10);
}

#[test]
fn varz_of_2_12_has_the_known_settings() {
    check(V2_12);
}

#[test]
fn varz_of_2_14_has_the_known_settings() {
    check(V2_14);
}

#[test]
fn varz_of_2_15_has_the_known_settings() {
    check(V2_15);
}

/// The server reports every setting that its release knows, and no other.
fn check(version: &'static str) {
    let system = System::builder()
        .cluster("B", &["b1", "b2"], version)
        .cluster("A", &["a1", "a2"], version)
        .settings(PARTS)
        .jetstream()
        .start()
        .unwrap();
    let varz = system.monitor("a2", "/varz").unwrap().to_string();
    let fields: Fields<'_> = serde_json::from_str(&varz).unwrap();
    let settings = Settings::from_varz(&fields);
    assert!(settings.age_ms().is_some());
    for (setting, stated) in &*settings.values {
        assert!(matches!(stated, SettingValue::Known(_)), "{} is {stated:?}", setting.path);
    }
    let stated: Vec<&str> = settings.values.keys().map(|setting| setting.path.as_str()).collect();
    for setting in SETTINGS {
        let known = version != V2_10
            || !(setting.path.starts_with("jetstream.limits")
                || setting.path == "jetstream.config.strict");
        assert_eq!(stated.contains(&setting.path), known, "{}", setting.path);
    }
    let flags = stated.iter().filter(|path| path.starts_with("feature_flags.")).count();
    assert_eq!(flags > 0, [V2_14, V2_15].contains(&version));
    let strict = settings.values.iter().find(|(of, _)| of.path == "jetstream.config.strict");
    let on = SettingValue::Known(true.into());
    assert_eq!(strict.map(|(_, stated)| stated == &on), (version != V2_10).then_some(true));
}
