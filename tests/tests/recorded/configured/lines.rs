//! A step that names a setting says where it is set.

use super::{kinds, run, ticket};

fn first_screen(name: &str, digest: &str) -> String {
    let lines = [
        "[INF] Starting nats-server",
        "[INF]   Version:  2.15.1",
        "[INF]   Name:     front",
        &format!("[INF] Using configuration file: main.conf{digest}"),
        "[INF] Server is ready",
        "[ERR] 192.0.2.7:5100 - cid:9 - maximum connections exceeded",
    ];
    let log = lines.map(|line| format!("[7] 2026/11/02 10:00:00.000001 {line}\n")).concat();
    let main = format!("server_name: {name}\nport: 4222\ninclude sizes.conf\n");
    let files =
        ticket(&[("main.conf", &main), ("sizes.conf", "\nmax_conn: 5\n"), ("front.log", &log)]);
    run(&files, "analyze .").stdout
}

#[test]
fn the_line_is_named_only_in_a_file_that_the_server_may_run() {
    assert!(first_screen("front", "").contains("sizes.conf:2"));
    for screen in
        [first_screen("back", ""), first_screen("front", &format!(" (sha256:{})", "ab".repeat(32)))]
    {
        assert!(screen.contains("max_connections") && !screen.contains("sizes.conf:2"), "{screen}");
    }
}

#[test]
fn a_variable_in_braces_is_a_placeholder_only_in_a_template() {
    let text = "server_name: ${HOST}\nport: 4222\nmax_payload: 2MB\n";
    assert_eq!(kinds("CONF_002", &[("nats.conf", text)]), ["braces"]);
    assert_eq!(run(&ticket(&[("nats.conf.tpl", text)]), "analyze .").code, 0);
}

#[test]
fn a_missing_include_is_not_seen_and_no_finding() {
    let ran = run(
        &ticket(&[("a.conf", "server_name: a\nport: 4222\njetstream: on\ninclude store.conf\n")]),
        "analyze a.conf",
    );
    assert_eq!(ran.code, 0, "{ran:?}");
    assert!(ran.stdout.contains("a.conf:4"), "{ran:?}");
}
