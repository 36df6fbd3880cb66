//! The replies decide what a system and an epoch are, not the folders.

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_tests::verdicts::Judged;
use serde_json::{Value, json};

use super::{findings, judge, only_system, reply};

const SERVERS: [&str; 3] = ["a1", "a2", "a3"];

/// VARZ, ROUTEZ and HEALTHZ of all servers in two rounds, ten seconds apart, each under a path.
fn rounds(path: impl Fn(i64, &str, &str) -> String) -> Vec<(String, String)> {
    let mut files = Vec::new();
    for (round, server) in (0..2).flat_map(|round| SERVERS.map(|server| (round, server))) {
        for (artifact, endpoint) in [("variables", "varz"), ("routes", "routez")] {
            files.push((
                path(round, server, endpoint),
                later(reply(0, server, artifact), round * 10).to_string(),
            ));
        }
        files.push((path(round, server, "healthz"), json!({"status": "ok"}).to_string()));
    }
    files
}

fn later(mut reply: Value, seconds: i64) -> Value {
    let now: Timestamp = reply["now"].as_str().unwrap().parse().unwrap();
    reply["now"] = json!(now + SignedDuration::from_secs(seconds));
    reply
}

fn shape(judged: &Judged) -> Vec<(usize, usize)> {
    judged.report.systems.iter().map(|system| (system.servers.len(), system.epochs.len())).collect()
}

#[test]
fn every_layout_of_folders_gives_the_same_epochs() {
    let by_round =
        judge(&rounds(|round, server, endpoint| format!("{round}/{server}.{endpoint}.json")));
    assert_eq!(shape(&by_round), [(3, 2)]);
    assert_eq!(by_round.verdicts("SERVER_014", "A/a2"), ["ok", "ok"]);
    let layouts: [fn(i64, &str, &str) -> String; 3] = [
        |round, server, endpoint| format!("{server}/{endpoint}-{round}.txt"),
        |round, server, endpoint| format!("t{round}-{server}-{endpoint}"),
        |round, server, endpoint| format!("{server}/{round}/{endpoint}.json"),
    ];
    for layout in layouts {
        assert_eq!(judge(&rounds(layout)).log, by_round.log, "{}", layout(0, "a1", "varz"));
    }
}

#[test]
fn a_clock_that_is_ahead_does_not_mix_the_rounds() {
    let varz = |round: i64, server: &str| {
        let ahead = if server == "a3" { 15 } else { 0 };
        (
            format!("{server}{round}"),
            later(reply(0, server, "variables"), round * 10 + ahead).to_string(),
        )
    };
    let files: Vec<_> =
        (0..2).flat_map(|round| SERVERS.map(|server| varz(round, server))).collect();
    let judged = judge(&files);
    assert_eq!(shape(&judged), [(3, 2)]);
    assert_eq!(judged.verdicts("SERVER_002", "A"), ["ok", "ok"]);
}

#[test]
fn servers_that_were_saved_minutes_apart_are_one_system() {
    let varz = |(minutes, server): (i64, &str)| {
        (server.to_owned(), later(reply(0, server, "variables"), minutes * 60).to_string())
    };
    let judged = judge(&[(0, "a1"), (5, "a2"), (10, "a3")].map(varz));
    assert_eq!(shape(&judged), [(3, 3)]);
    assert!(findings(&judged).iter().all(|finding| !finding.starts_with("HINT_001")));
}

#[test]
fn sites_stay_apart_in_one_folder_and_under_the_same_names() {
    for (cluster, folder) in [("B", "."), ("A", "other")] {
        let mut files = Vec::new();
        for server in SERVERS {
            let mut varz = reply(0, server, "variables");
            files.push((format!("./{server}"), varz.to_string()));
            varz["server_id"] = json!(format!("other-{server}"));
            varz["cluster"]["name"] = json!(cluster);
            files.push((format!("{folder}/{server}.other"), varz.to_string()));
        }
        assert_eq!(shape(&judge(&files)), [(3, 1), (3, 1)], "{cluster}");
    }
}

#[test]
fn blanked_ids_and_names_do_not_merge_servers() {
    for fields in [&["server_id"][..], &["server_id", "server_name"]] {
        for blank in ["REDACTED", "<hidden>", "xxxx", "", "ID"]
            .into_iter()
            .filter(|it| *it != "ID" || fields.len() == 1)
        {
            let blanked = |server| {
                let mut varz = reply(0, server, "variables");
                for field in fields {
                    varz[field] = json!(blank);
                }
                if server == "a3" {
                    varz["version"] = json!("2.10.1");
                }
                format!("$ curl localhost:8222/varz\n{varz:#}\n")
            };
            let judged = judge(&[("ticket.txt", SERVERS.map(blanked).concat())]);
            assert_eq!(shape(&judged), [(3, 1)], "{fields:?} {blank}");
            assert!(findings(&judged).contains("SERVER_002 A"), "{fields:?} {blank}");
        }
    }
}

#[test]
fn an_empty_list_of_closed_connections_is_no_further_round() {
    let mut files = rounds(|round, server, endpoint| format!("{round}-{server}-{endpoint}"));
    for round in 0..2 {
        let open = later(reply(0, "a1", "connections"), round * 10);
        let mut closed = later(open.clone(), 1);
        (closed["connections"], closed["num_connections"], closed["total"]) =
            (json!([]), json!(0), json!(0));
        files.extend([
            (format!("{round}-open"), open.to_string()),
            (format!("{round}-closed"), closed.to_string()),
        ]);
    }
    assert_eq!(only_system(&judge(&files)).epochs.len(), 2);
}

#[test]
fn a_reply_with_a_blanked_id_belongs_to_the_server_of_its_folder() {
    let blanked = |(server, artifact)| {
        let mut reply = reply(0, server, artifact);
        reply["server_id"] = json!("REDACTED");
        (format!("{server}/{artifact}"), reply.to_string())
    };
    let files =
        SERVERS.iter().flat_map(|server| [(*server, "variables"), (*server, "connections")]);
    let judged = judge(&files.map(blanked).collect::<Vec<_>>());
    assert_eq!(only_system(&judged).servers.len(), 3);
    assert!(judged.report.problems.iter().all(|problem| problem.kind != "reply_nameless"));
}

#[test]
fn routed_servers_from_before_2_2_are_one_cluster() {
    let old = |(server, version)| {
        let mut varz = reply(0, server, "variables");
        varz["cluster"].as_object_mut().unwrap().remove("name");
        varz["jetstream"] = json!({});
        varz["version"] = json!(version);
        (server, varz.to_string())
    };
    let judged = judge(&[("a1", "2.1.9"), ("a2", "2.1.9"), ("a3", "2.1.7")].map(old));
    assert_eq!(only_system(&judged).servers.len(), 3);
    assert!(findings(&judged).contains("SERVER_002 (unnamed)"));
}
