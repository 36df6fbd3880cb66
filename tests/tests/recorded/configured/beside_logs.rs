//! Which log a file belongs to, what it explains there, and steps that must not cost stored data.

use super::{findings, run, ticket};

/// The log of a server that started, and then logged an error twelve times.
fn log(cluster: &str, name: &str, error: &str) -> String {
    let (cluster, name) = (format!("  Cluster:  {cluster}"), format!("  Name:     {name}"));
    let start = ["Starting nats-server", "  Version:  2.14.6", &cluster, &name, "Server is ready"];
    start.map(|it| format!("[7] 2026/03/02 10:00:00.000000 [INF] {it}\n")).concat()
        + &format!("[7] 2026/03/02 10:10:00.000000 [ERR] {error}\n").repeat(12)
}

fn file(cluster: &str, name: &str, rest: &str) -> String {
    format!(
        "server_name: {name}\ncluster {{name: {cluster}, port: 6222, routes: ['nats://a:6222']}}\n{rest}\n"
    )
}

#[test]
fn a_fault_in_a_login_explains_only_the_failures_of_that_user() {
    let users =
        |more: &str| format!("authorization {{users: [{{user: web, password: k8h2}}\n{more}]}}");
    let usual = users("{user: api, password: w7q1}");
    for faulty in [
        users("{user: api, password: z3r5}"),
        users("{user: api, password: '$API_PASSWORD'}"),
        users("{user: '$API_USER', password: w7q1}"),
        users(""),
    ] {
        for (who, is_explained) in
            [(" - User \"api\"", true), (" - User \"web\"", false), ("", false)]
        {
            let log =
                log("main", "b", &format!("192.0.2.7:5100 - cid:9 - authentication error{who}"));
            let [a, b] = [file("main", "a", &usual), file("main", "b", &faulty)];
            let all = findings(&ticket(&[("a.conf", &a), ("b.conf", &b), ("b.log", &log)]), ".");
            let rejected = all.iter().find(|it| it["code"] == "CONN_003").unwrap();
            assert_eq!(rejected["explained_by"].is_string(), is_explained, "{faulty}{who}");
        }
    }
}

#[test]
fn of_files_with_one_server_name_that_of_the_same_cluster_counts() {
    let [east, west] = ["east", "west"].map(|it| file(it, "a", "max_connections: 5"));
    let log = log("west", "a", "192.0.2.7:5100 - cid:9 - maximum connections exceeded");
    let files = ticket(&[("east/a.conf", &east), ("west/a.conf", &west), ("a.log", &log)]);
    let text = run(&files, "analyze .").stdout;
    assert!(text.contains("west/a.conf:3") && !text.contains("east/a.conf:3"), "{text}");
}

#[test]
fn the_first_step_after_a_refused_reload_protects_the_store() {
    for (option, words) in [
        ("JetStreamKey: old=hunter1, new=hunter2", "set prev_key"),
        ("JetStreamOldKey: old=hunter1, new=", "keep prev_key"),
        ("JetStreamCipher: old=ChaCha20-Poly1305, new=AES-GCM", "same key"),
        ("JetStreamTpm: old={a hunter1  0}, new={a hunter2  0}", "back up"),
        ("JetStreamDomain: old=a, new=b", "mirrors and sources"),
        ("ServerName: old=a, new=b", "new peer"),
        ("SystemAccount: old=A, new=B", "Raft state"),
        ("jetstream storage directory", "copy its store"),
    ] {
        let error = format!(
            "Failed to reload server configuration: config reload not supported for {option}"
        );
        let all = findings(&ticket(&[("a.log", &log("main", "a", &error))]), ".");
        let refused = all.iter().find(|it| it["code"] == "HINT_018").unwrap();
        assert!(refused["do"][0].to_string().contains(words), "{refused}");
        assert!(!refused.to_string().contains("hunter"), "{refused}");
    }
}

#[test]
fn a_key_that_was_not_expanded_is_still_needed_for_the_store() {
    let files = ticket(&[("a.conf", "port: 4222\njetstream {store_dir: /data, key: '$JS_KEY'}\n")]);
    let text = run(&files, "analyze .").stdout;
    assert!(text.contains("prev_key"), "{text}");
}

#[test]
fn what_blocks_the_move_comes_before_a_past_incident() {
    let log = log("main", "a", "192.0.2.7:5100 - cid:9 - authentication error");
    let text = run(&ticket(&[("a.log", &log)]), "analyze . --target-release 2.12").stdout;
    assert!(
        text.starts_with("Not ready for 2.12.") && text.lines().next().unwrap().contains("a would"),
        "{text}"
    );
}
