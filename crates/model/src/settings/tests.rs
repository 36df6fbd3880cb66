use super::*;

/// The settings in a VARZ by path, with the releases whose servers can be compared.
fn read_all(text: &str) -> BTreeMap<String, (Option<String>, SettingValue)> {
    let varz: Fields<'_> = serde_json::from_str(text).unwrap();
    let values = Settings::from_varz(&varz).values;
    let read = |(setting, value): (&ComparableSetting, &SettingValue)| {
        let within = setting.within.as_deref().map(str::to_owned);
        (setting.path.to_string(), (within, value.clone()))
    };
    values.iter().map(read).collect()
}

fn read_one(text: &str, path: &str) -> Option<SettingValue> {
    read_all(text).remove(path).map(|(_, value)| value)
}

fn known(value: impl Into<Value>) -> SettingValue {
    SettingValue::Known(value.into())
}

#[test]
fn missing_and_mistyped_fields_are_unreadable_unless_servers_omit_them() {
    for (text, expected) in [
        ("{}", Some(SettingValue::Unreadable)),
        (r#"{"max_payload": null}"#, Some(SettingValue::Unreadable)),
        (r#"{"max_payload": "1MB"}"#, Some(SettingValue::Unreadable)),
        (r#"{"max_payload": 1.5}"#, Some(SettingValue::Unreadable)),
        (r#"{"max_payload": [1]}"#, Some(SettingValue::Unreadable)),
        (r#"{"max_payload": 1048576}"#, Some(known(1_048_576))),
        (r#"{"max_payload": 18446744073709551615}"#, Some(known(u64::MAX))),
        (r#"{"max_payload": 18446744073709551616}"#, Some(SettingValue::Unreadable)),
        (r#"{"max_payload": -1}"#, Some(known(-1))),
    ] {
        assert_eq!(read_one(text, "max_payload"), expected, "{text}");
    }
    for (text, expected) in [
        ("{}", Some(known(false))),
        (r#"{"auth_required": null}"#, Some(SettingValue::Unreadable)),
        (r#"{"auth_required": 1}"#, Some(SettingValue::Unreadable)),
        (r#"{"auth_required": true}"#, Some(known(true))),
    ] {
        assert_eq!(read_one(text, "auth_required"), expected, "{text}");
    }
    assert_eq!(read_one("{}", "max_subscriptions"), Some(known(0)));
    assert_eq!(read_one("{}", "system_account"), Some(known("")));
    assert_eq!(read_one(r#"{"auth_timeout": 0.5}"#, "auth_timeout"), Some(known(0.5)));
    let long = format!(r#"{{"system_account": "{}"}}"#, "x".repeat(MAX_TEXT + 1));
    assert_eq!(read_one(&long, "system_account"), Some(SettingValue::Unreadable));
}

#[test]
fn a_server_without_leaf_nodes_has_no_settings_of_leaf_nodes() {
    for (text, expected) in [
        ("{}", None),
        (r#"{"leaf": null}"#, None),
        (r#"{"leaf": {}}"#, None),
        (r#"{"leaf": {"port": null}}"#, None),
        (r#"{"leaf": 5}"#, Some(SettingValue::Unreadable)),
        (r#"{"leaf": {"port": 7422}}"#, Some(known(false))),
        (r#"{"leaf": {"port": 7422, "tls_required": true}}"#, Some(known(true))),
    ] {
        assert_eq!(read_one(text, "leaf.tls_required"), expected, "{text}");
    }
}

#[test]
fn a_setting_exists_only_from_its_first_release_on() {
    let strict = |version: &str, config: &str| {
        let text = format!(r#"{{"version": "{version}", "jetstream": {{"config": {config}}}}}"#);
        read_all(&text).remove("jetstream.config.strict")
    };
    let within = |release: &str, flag: bool| {
        Some((Some(release.to_owned()), SettingValue::Known(flag.into())))
    };
    assert_eq!(strict("2.10.25", "{}"), None);
    assert_eq!(strict("2.11.0", "{}"), within("2.11", false));
    assert_eq!(strict("2.12.8", r#"{"strict": true}"#), within("2.12", true));
    assert_eq!(strict("2.15.1", "{}"), within("2.12", false));
    assert_eq!(strict("dev", "{}"), None);
    // Without a version, a missing field may mean anything.
    assert_eq!(strict("", "{}"), Some((None, SettingValue::Unreadable)));
}

#[test]
fn feature_flags_are_compared_within_one_version() {
    let text = r#"{"version": "2.14.6", "feature_flags": {"js_b": true, "js_a": false, "c": 1}}"#;
    let all = read_all(text);
    let flag = |name: &str| all.get(&format!("feature_flags.{name}")).cloned();
    let within = |value| Some((Some("2.14.6".to_owned()), value));
    assert_eq!(flag("js_b"), within(SettingValue::Known(true.into())));
    assert_eq!(flag("js_a"), within(SettingValue::Known(false.into())));
    assert_eq!(flag("c"), within(SettingValue::Unreadable));
    for silent in ["{}", r#"{"version": "2.10.25", "feature_flags": null}"#] {
        assert!(read_all(silent).keys().all(|path| !path.starts_with("feature")), "{silent}");
    }
    for odd in [r#"{"version": "2.14.6", "feature_flags": 5}"#, r#"{"feature_flags": {"a": true}}"#]
    {
        assert_eq!(read_one(odd, "feature_flags"), Some(SettingValue::Unreadable), "{odd}");
    }
}

#[test]
fn every_path_is_listed_once() {
    let mut paths: Vec<&str> = SETTINGS.iter().map(|setting| setting.path).collect();
    paths.sort_unstable();
    paths.dedup();
    assert_eq!(paths.len(), SETTINGS.len());
}
