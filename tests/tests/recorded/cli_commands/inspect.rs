//! The full output of `inspect`: answers of each server, clocks, and checks that cannot judge.

use std::path::PathBuf;

use crate::cli_commands::support::{EVEN, epoch, folder, hindsight};

fn fixture(name: &str) -> PathBuf {
    [env!("CARGO_MANIFEST_DIR"), "..", "fixtures", name].iter().collect()
}

#[test]
fn each_server_has_a_row_of_endpoints() {
    let path = fixture("hung-server");
    let ran = hindsight(&[&"inspect", &path]);
    assert_eq!(ran.code, 0, "{}", ran.stderr);
    for wanted in [
        "  A/a1                    +++++++\n",
        "  A/a3                    ~~~~~~~\n",
        "              timeout in epochs 1-2: STATSZ\n",
        "a ACCOUNTZ b CONNZ",
    ] {
        assert!(ran.stdout.contains(wanted), "{wanted}\n{}", ran.stdout);
    }
    let json = hindsight(&[&"inspect", &path, &"--format", &"json"]).survey();
    let silent = json["epochs"][1]["silent"].as_object().unwrap();
    let [server] = silent.values().collect::<Vec<_>>()[..] else { panic!("{silent:?}") };
    assert_eq!(server["name"], "a3");
    assert_eq!(
        (&server["answers"]["STATSZ"], &server["answers"]["VARZ"]),
        (&"timeout".into(), &"skipped".into())
    );
    assert!(json["epochs"][0]["silent"].as_object().unwrap().is_empty());
    let answering = json["epochs"][1]["servers"].as_object().unwrap();
    assert!(answering.values().all(|server| server["answers"]["CONNZ"] == "ok"));
}

#[test]
fn clocks_are_shown_with_their_uncertainty() {
    let path = fixture("healthy");
    let json = hindsight(&[&"inspect", &path, &"--format", &"json"]).survey();
    for server in json["epochs"][0]["servers"].as_object().unwrap().values() {
        let offset = server["clock"]["offset_us"].as_i64().unwrap();
        let known = server["clock"]["uncertainty_us"].as_i64().unwrap();
        // All servers of this recording ran on one machine with one clock.
        assert!(offset.abs() <= known + 1000, "{offset} within {known}");
    }
    let text = hindsight(&[&"inspect", &path]).stdout;
    assert!(text.contains("Server clocks compared with the collector's"), "{text}");
    assert!(text.contains("accuracy\n"), "{text}");
}

#[test]
fn a_check_that_cannot_judge_is_named_with_its_cure() {
    let recording = folder(&[epoch(0, EVEN)]);
    let json = hindsight(&[&"inspect", &recording.path(), &"--format", &"json"]).survey();
    let blind = json["blind"].as_array().unwrap();
    let of_services: Vec<_> = blind.iter().filter(|blind| blind["code"] == "SERVICE_002").collect();
    assert!(!of_services.is_empty(), "{blind:?}");
    for blind in blind {
        assert!(!blind["cure"].as_str().unwrap().is_empty(), "{blind}");
    }
    assert!(
        of_services
            .iter()
            .any(|blind| blind["cure"].as_str().unwrap().contains("--account-server"))
    );
    let text = hindsight(&[&"inspect", &recording.path()]).stdout;
    assert!(text.contains("    to do     record with a connection to the account"), "{text}");
}

#[test]
fn unknown_subjects_are_named_with_their_cure() {
    let path = fixture("hung-server");
    let text = hindsight(&[&"inspect", &path]).stdout;
    for wanted in
        ["Not known\n", "  a server did not answer: server a3 of cluster A (epochs 1-2)\n"]
    {
        assert!(text.contains(wanted), "{wanted}\n{text}");
    }
    let json = hindsight(&[&"inspect", &path, &"--format", &"json"]).survey();
    let report = hindsight(&[&"analyze", &path, &"--format", &"json"]).report();
    assert_eq!(json["unknown"][0]["unknowns"], report["systems"][0]["unknowns"]);
}

#[test]
fn streams_are_listed_with_their_silent_replicas() {
    let path = fixture("bundles").join("server_lost");
    let ran = hindsight(&[&"inspect", &path]);
    assert_eq!(ran.code, 0, "{}", ran.stderr);
    for wanted in [
        "  2 streams, 3 replicas reported, 1 not reported.\n",
        "  APP      ORDERS  A        2 of 3    a1      a3         20\n",
    ] {
        assert!(ran.stdout.contains(wanted), "{wanted}\n{}", ran.stdout);
    }
    let json = hindsight(&[&"inspect", &path, &"--format", &"json"]).survey();
    let counts: Vec<&serde_json::Value> =
        (0..4).map(|epoch| &json["epochs"][epoch]["streams"]["silent"]).collect();
    assert_eq!(counts, [0, 0, 1, 1]);
    let orders = &json["epochs"][3]["streams"]["rows"][1];
    assert_eq!((&orders["stream"], &orders["silent"][0]["name"]), (&"ORDERS".into(), &"a3".into()));
    assert_eq!((&orders["domain"], &orders["replicas"][0]["last_seq"]), (&"".into(), &20.into()));
    // Servers that got no JSZ request are not silent.
    let json = hindsight(&[&"inspect", &fixture("healthy"), &"--format", &"json"]).survey();
    assert!(json["epochs"][0]["streams"].is_null());
}
