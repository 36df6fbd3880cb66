//! Configurations, inventories, own checks and cases of every release work with all their keys.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use nats_hindsight_tests::cases;
use nats_hindsight_tests::released::{self, entries, list, text};
use serde_json::{Value, json};

use super::{all, analyze, this_build};

/// Recordings that `hindsight.toml` is written for.
const RECORDINGS: [&str; 2] = ["fixtures/service-down", "fixtures/stalled-rollout"];

fn folders() -> Vec<PathBuf> {
    released::stored("config").unwrap()
}

fn read(path: &Path) -> Value {
    json!(toml::from_str::<toml::Table>(&fs::read_to_string(path).unwrap()).unwrap())
}

fn own_checks(folder: &Path) -> Vec<PathBuf> {
    entries(&folder.join("checks.d")).unwrap().into_iter().filter(|path| path.is_file()).collect()
}

fn stored_cases(folder: &Path) -> Vec<cases::Case> {
    cases::find(&folder.join("checks.d")).unwrap()
}

/// Adds the keys of a file as the list of a release names them.
fn add_keys(value: &Value, prefix: &str, keys: &mut BTreeSet<String>) {
    for element in list(value) {
        add_keys(element, prefix, keys);
    }
    let is_named_by_user = prefix.ends_with(" checks.") || prefix.ends_with(".clusters.");
    for (name, inner) in value.as_object().into_iter().flatten() {
        let key = format!("{prefix}{}", if is_named_by_user { "*" } else { name });
        add_keys(inner, &format!("{key}."), keys);
        keys.insert(key);
    }
}

#[test]
fn the_stored_files_use_every_key_of_their_release() {
    for folder in folders() {
        let mut used = BTreeSet::new();
        add_keys(&read(&folder.join("hindsight.toml")), "config ", &mut used);
        for path in own_checks(&folder) {
            add_keys(&read(&path), "own-check ", &mut used);
        }
        for case in stored_cases(&folder) {
            add_keys(&read(&case.path), "case ", &mut used);
        }
        let offered = fs::read_to_string(folder.with_file_name("hindsight.txt")).unwrap();
        let is_key = |item: &&str| {
            ["config ", "own-check ", "case "].iter().any(|kind| item.starts_with(kind))
        };
        let unused: Vec<&str> =
            offered.lines().filter(is_key).filter(|key| !used.contains(*key)).collect();
        assert!(
            unused.is_empty(),
            "add these keys to the files in {}: {unused:?}",
            folder.display()
        );
    }
}

/// Another valid value for a line of `hindsight.toml`.
fn another(key: &str, value: &str) -> &'static str {
    match (key, value.chars().next()) {
        ("check", _) => "\"CONN_001\"",
        ("severity", _) => "\"info\"",
        ("own_checks", _) => "\"other.d\"",
        ("from" | "until", _) => "2100-01-01T00:00:00Z",
        (_, Some('"')) => "\"other\"",
        (_, Some('[')) => "[\"other\", \"yet-another\"]",
        (_, Some('f')) => "true",
        (_, Some('t')) => "false",
        _ => "99",
    }
}

/// What a configuration decides in the report of a recording.
fn effects(recording: &str, config: &Path) -> Vec<Value> {
    let report = analyze(&[&recording, &"--config", &config]);
    ["findings", "exceptions", "checks"]
        .iter()
        .flat_map(|name| all(&report, name))
        .cloned()
        .collect()
}

#[test]
fn every_value_of_a_stored_configuration_changes_the_report() {
    for folder in folders() {
        let scratch = tempfile::tempdir().unwrap();
        let (config, other) =
            (scratch.path().join("hindsight.toml"), scratch.path().join("other.d"));
        symlink(folder.join("checks.d"), scratch.path().join("checks.d")).unwrap();
        fs::create_dir(&other).unwrap();
        let own = fs::read_to_string(&own_checks(&folder)[0]).unwrap();
        fs::write(other.join("other.toml"), own.replace("ACME_", "OTHER_")).unwrap();

        let stored = fs::read_to_string(folder.join("hindsight.toml")).unwrap();
        fs::write(&config, &stored).unwrap();
        let before = RECORDINGS.map(|recording| effects(recording, &config));
        for (at, line) in stored.lines().enumerate() {
            let Some((key, value)) = line.split_once(" = ") else { continue };
            let mut lines: Vec<String> = stored.lines().map(str::to_owned).collect();
            lines[at] = format!("{key} = {}", another(key, value));
            fs::write(&config, lines.join("\n")).unwrap();
            let mut compared = RECORDINGS.iter().zip(&before);
            let matters =
                compared.any(|(recording, before)| effects(recording, &config) != *before);
            assert!(matters, "{}: line {} has no effect: {line}", folder.display(), at + 1);
        }
    }
}

#[test]
fn every_stored_threshold_is_in_effect() {
    for folder in folders() {
        let config = folder.join("thresholds.toml");
        // Some checks run only if the input has logs or Kubernetes objects.
        let (logs, pods) = ("fixtures/logs/healthy-start", "fixtures/platform/service_crash_loop");
        let (report, stored) = (analyze(&[&logs, &pods, &"--config", &config]), read(&config));
        let offered = fs::read_to_string(folder.with_file_name("hindsight.txt")).unwrap();
        for item in offered.lines().filter_map(|item| item.strip_prefix("threshold ")) {
            let (code, key) = item.split_once(' ').unwrap();
            // The report and the file may use different units.
            let parse = |value: &Value| {
                let set = format!("{code}.{key}={}", value.to_string().trim_matches('"'));
                nats_hindsight_settings::load(None, &[set]).unwrap().thresholds
            };
            let used = &report["parameters"][format!("{code}.{key}")];
            assert_eq!(parse(used), parse(&stored["checks"][code][key]), "{code}.{key}");
        }
    }
}

#[test]
fn a_stored_inventory_matches_the_system_that_it_was_written_from() {
    for folder in folders() {
        let config = folder.join("inventory.toml");
        let (read, stored) =
            (nats_hindsight_settings::load(Some(&config), &[]).unwrap(), read(&config));
        let clusters = read.inventory.clusters.iter().map(|(name, cluster)| {
            (name.clone(), json!({ "version": cluster.version, "servers": cluster.servers }))
        });
        let services = read.inventory.services.iter().map(|one| {
            json!({ "service": one.service, "account": one.account, "version": one.version, "instances": one.instances })
        });
        let read = json!({ "clusters": clusters.collect::<Value>(), "services": services.collect::<Value>() });
        assert_eq!(read, stored["inventory"]);

        let report = analyze(&[&"fixtures/service-down", &"--config", &config]);
        for code in ["HINT_015", "HINT_016"] {
            assert!(all(&report, "checks").any(|check| check["code"] == code && check["ok"] != 0));
            assert!(
                !all(&report, "findings").any(|one| one["code"] == code && one["closed"].is_null())
            );
        }
    }
}

#[test]
fn stored_own_checks_keep_their_texts_and_pass_their_cases() {
    for folder in folders() {
        let checks = folder.join("checks.d");
        let run = |arguments: &[&str]| {
            let output =
                this_build().command(&[&"--own-checks", &checks]).args(arguments).output().unwrap();
            assert!(output.status.success(), "{output:?}");
            String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
        };
        let count = stored_cases(&folder).len();
        let tested = run(&["test", checks.to_str().unwrap(), "--recordings=fixtures"]);
        assert!(tested.contains(&format!("{count} of {count} passed")), "{tested}");
        for declared in own_checks(&folder).iter().map(|path| read(path)) {
            let code = text(&declared["code"]);
            let shown = run(&["explain", code])
                + &run(&[
                    "analyze",
                    "fixtures/owners-limits",
                    "--check",
                    code,
                    "--fail-on=never",
                    "--format=jsonl",
                ]);
            let values = declared.as_object().unwrap().values();
            for value in values.flat_map(|value| list(value).iter().chain([value])) {
                let start = text(value).split("{}").next().unwrap();
                assert!(
                    shown.to_lowercase().contains(&start.to_lowercase()),
                    "{value} is not in:\n{shown}"
                );
            }
        }
    }
}

#[test]
fn a_stored_releases_file_is_used() {
    for path in released::stored("releases.toml").unwrap() {
        let report = analyze(&[&"fixtures/old-server", &"--releases", &path]);
        let advisories = all(&report, "findings").find(|finding| finding["code"] == "HINT_029");
        let date = read(&path)["date"].clone();
        assert!(advisories.unwrap().to_string().contains(text(&date)), "{}", path.display());
    }
}
