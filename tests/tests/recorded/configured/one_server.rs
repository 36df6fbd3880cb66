//! The checks on the configuration of one server.

use nats_hindsight_tests::misconfigured::{Example, mistakes, near_misses};

use super::{findings, kinds, run, ticket};

const NAMED: &str = "server_name: one\nport: 4222\n";
const TEMPORARY: &str =
    "[WRN] Temporary storage directory used, data could be lost on system reboot";
const LISTENING: &str = "[INF] Listening for client connections on 0.0.0.0:4222";

fn times_reported(example: &Example) -> usize {
    let files = example.files();
    let files: Vec<_> = files.iter().map(|(name, text)| (*name, text.as_str())).collect();
    kinds(&example.code, &files).iter().filter(|it| **it == example.kind).count()
}

fn log(version: &str, lines: &[&str]) -> String {
    let version = format!("[INF]   Version:  {version}");
    let all = [&["[INF] Starting nats-server", &version, "[INF]   Name:     one"], lines].concat();
    all.iter()
        .map(|line| format!("[7] 2026/03/02 10:00:00.000000 {line}"))
        .collect::<Vec<_>>()
        .join("\n")
        + "\n"
}

fn beside_log(code: &str, text: &str, log: &str) -> Vec<String> {
    kinds(code, &[("nats.conf", &format!("{NAMED}{text}\n")), ("one.log", log)])
}

#[test]
fn each_mistake_is_reported_once() {
    for example in mistakes(8222) {
        assert_eq!(times_reported(&example), 1, "{example:?}");
    }
}

#[test]
fn no_near_miss_is_reported() {
    for example in near_misses(8222) {
        assert_eq!(times_reported(&example), 0, "{example:?}");
    }
}

#[test]
fn a_newer_release_may_know_an_unknown_key() {
    let on = |version| beside_log("CONF_001", "max_paylod: 1", &log(version, &[LISTENING]));
    assert_eq!(on("2.15.1"), ["unknown_key"]);
    assert!(on("2.99.0").is_empty());
}

#[test]
fn a_digest_only_clears_a_file_if_the_server_got_past_its_start() {
    let loaded = "[INF] Using configuration file: nats.conf (sha256:cb791e45db187cc57bf65e48dfa3f3421f500dab199b8b0732333bc02ec2496e)";
    let with = |lines: &[&str]| beside_log("CONF_001", "http_port: 4222", &log("2.14.6", lines));
    assert_eq!(with(&[loaded]), ["port_twice"]);
    assert!(with(&[loaded, LISTENING]).is_empty());
}

#[test]
fn the_report_fits_the_form_and_the_effect() {
    let values = |line: &str| ("values.yaml", format!("config:\n  merge:\n    {line}\n"));
    let file = |text: &str| ("nats.conf", format!("{NAMED}{text}\n"));
    for ((name, text), expected) in [
        (values("max_payload: 2MB"), "<< 8MB >>"),
        (values("authorization: {token: $TOKEN}"), "<< $NAME >>"),
        (values("ping_interval: << 2m >>"), "without << and >>"),
        (file("jetstream { store_dir: '/data/$HOST' }"), "which directory has the streams"),
        (
            file("authorization { token: a }\nauthorization { timeout: 3 }"),
            "loses all authentication",
        ),
    ] {
        let ran = run(&ticket(&[(name, text.as_str())]), "analyze .");
        let report = ran.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(report.contains(expected), "{report}");
    }
}

#[test]
fn a_file_in_utf_16_does_not_load() {
    let folder = ticket(&[]);
    let bytes: Vec<u8> =
        format!("\u{feff}{NAMED}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    std::fs::write(folder.path().join("nats.conf"), bytes).unwrap();
    assert_eq!(findings(&folder, ".")[0]["details"]["kind"], "encoding");
}

#[test]
fn a_temporary_store_is_reported_once_beside_other_kinds() {
    let found =
        beside_log("CONF_003", "jetstream: on\naccounts { SHOP {} }", &log("2.14.6", &[TEMPORARY]));
    assert_eq!(found, ["off_in_accounts", "temporary_store"]);
}

#[test]
fn a_log_without_file_storage_has_no_store_at_risk() {
    let with = |limit| kinds("CONF_003", &[("one.log", &log("2.14.6", &[TEMPORARY, limit]))]);
    assert_eq!(with("[INF]   Max Storage:     9.00 GB"), ["temporary_store"]);
    assert!(with("[INF]   Max Storage:     0 B").is_empty());
}
