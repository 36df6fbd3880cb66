//! Configurations that are compared with each other, and that explain what logs show.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;
use tempfile::TempDir;

use super::{findings, kinds, run, ticket};

#[derive(Deserialize)]
struct Case {
    kind: String,
    blames: String,
    fault: String,
    near_misses: Vec<String>,
    explains: Option<String>,
    files: BTreeMap<String, String>,
}

impl Case {
    fn all() -> Vec<Self> {
        let mut table: BTreeMap<String, Vec<Self>> =
            toml::from_str(include_str!("several.toml")).unwrap();
        table.remove("case").unwrap()
    }

    fn ticket(&self, value: &str) -> TempDir {
        let texts: Vec<_> = self
            .files
            .values()
            .map(|it| it.replace('?', value).replace("; ", "\n") + "\n")
            .collect();
        ticket(
            &self
                .files
                .keys()
                .zip(&texts)
                .map(|(name, text)| (name.as_str(), text.as_str()))
                .collect::<Vec<_>>(),
        )
    }
}

fn comparisons(all: &[Value]) -> Vec<&Value> {
    all.iter().filter(|it| it["code"] == "CONF_005" || it["code"] == "CONF_006").collect()
}

#[test]
fn each_fault_is_found_once_and_its_near_misses_are_not() {
    for case in Case::all() {
        let all = findings(&case.ticket(&case.fault), ".");
        let [found] = comparisons(&all)[..] else { panic!("{}: {all:#?}", case.kind) };
        assert_eq!(found["details"]["kind"], case.kind);
        assert_eq!(found["subject"]["server"], case.blames, "{}", case.kind);
        if let Some(code) = &case.explains {
            let effect = all.iter().find(|it| it["code"] == *code).unwrap();
            assert_eq!(effect["explained_by"], found["id"]);
        }
        for value in &case.near_misses {
            let all = findings(&case.ticket(value), ".");
            assert!(comparisons(&all).is_empty(), "{} with {value}: {all:#?}", case.kind);
        }
    }
}

#[test]
fn a_file_that_the_server_does_not_run_explains_nothing_and_does_not_lead() {
    let mut case = Case::all().into_iter().find(|it| it.explains.is_some()).unwrap();
    let log = case.files.get_mut("b.log").unwrap();
    let loaded = format!("Using configuration file: b.conf (sha256:{})", "5e".repeat(32));
    *log = log.replace(
        "Server is ready",
        &format!("{loaded}\n[7] 2026/03/02 10:00:00.000000 [INF] Server is ready"),
    );
    let ticket = case.ticket(&case.fault);
    let all = findings(&ticket, ".");
    assert_eq!(comparisons(&all).len(), 1);
    assert!(all.iter().all(|it| it["explained_by"].is_null()), "{all:#?}");
    let text = run(&ticket, "analyze .").stdout;
    assert!(text.lines().next().unwrap().contains("cannot be established"), "{text}");
}

#[test]
fn files_alone_have_no_time_and_ask_for_no_recording() {
    let case = &Case::all()[0];
    let [faulty, healthy] =
        [&case.fault, &case.near_misses[0]].map(|it| run(&case.ticket(it), "analyze ."));
    assert_eq!([faulty.code, healthy.code], [1, 0]);
    assert!(healthy.stdout.contains("No problem was found in them."), "{healthy:?}");
    for words in ["1970", "ongoing", "began", "gather an archive"] {
        assert!(!faulty.stdout.contains(words) && !healthy.stdout.contains(words), "{words}");
    }
}

#[test]
fn services_of_different_profiles_may_use_one_volume() {
    let service = |name: &str, profile: &str| {
        format!(
            "  {name}:\n    image: nats\n    command: -js -sd /data\n    volumes: ['js:/data']\n    profiles: [{profile}]\n"
        )
    };
    for (profile, expected) in [("plain", &["shared_store"][..]), ("tls", &[])] {
        let text = format!("services:\n{}{}", service("a", "plain"), service("b", profile));
        assert_eq!(kinds("CONF_006", &[("compose.yaml", &text)]), expected);
    }
}
