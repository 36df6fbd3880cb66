//! What is asked for, what is stored, and what becomes a gap.

use std::process::Stdio;

use nats_hindsight_testkit::{PATIENCE, wait_until};
use regex::Regex;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;

use super::store::{Answer, Query, Store};
use super::{Desk, assert_says};

#[test]
fn replies_are_stored_as_sent_with_the_samples_on_their_edges() {
    let (desk, store) = (Desk::new(), Store::start(Query::answer));
    assert_says(
        &desk.fetch(&format!("{}/a/b/", store.url), &[], 0),
        "next: hindsight analyze history",
    );
    let queries = store.queries();
    assert_eq!(queries.len(), 3);
    assert_eq!(desk.replies(), queries.iter().rev().map(Query::body).collect::<Vec<_>>());
    assert_eq!(desk.minutes(), (0..=180).collect());
    assert_eq!(queries[0].path, "/a/b/api/v1/query");
    for (name, value) in
        [("dedup", "false"), ("partial_response", "false"), ("max_source_resolution", "0s")]
    {
        assert_eq!(queries[0].parameters[name], value);
    }
}

#[test]
fn any_prefix_is_fetched_and_other_programs_are_not() {
    let store = Store::start(Query::answer);
    Desk::new().fetch(&store.url, &[], 0);
    let query = store.queries()[0].parameters["query"].clone();
    let names =
        query.strip_prefix(r#"{team!="zebra",__name__=~""#).unwrap().split('"').next().unwrap();
    let names = Regex::new(&format!("^({names})$")).unwrap();
    let ours = "up scrape_duration_seconds nats_core_info gnatsd_varz_mem my_bus_varz_mem \
        bus_server_total_streams bus_stream_last_seq bus_consumer_num_pending bus_healthz_status";
    let others =
        "pg_up go_goroutines grpc_server_handled_total kafka_consumer_lag proxy_healthz_total";
    assert_eq!(ours.split(' ').find(|name| !names.is_match(name)), None);
    assert_eq!(others.split(' ').find(|name| names.is_match(name)), None);
}

#[test]
fn slices_that_time_out_break_off_or_are_refused_are_halved() {
    let store = Store::start(|query| match query.number {
        0 => Answer::Silence,
        1 => Answer::Body(query.body()[..500].to_owned()),
        _ if query.seconds() > 500 => Answer::Error(422, "too many samples".into()),
        _ => query.answer(),
    });
    let desk = Desk::new();
    desk.fetch(&store.url, &["--timeout", "3s"], 0);
    let lengths: Vec<i64> = store.queries().iter().map(Query::seconds).collect();
    assert_eq!(lengths[..4], [3601, 1801, 901, 451]);
    assert_eq!(desk.minutes(), (0..=180).collect());
    assert_eq!(desk.files("history")["captures.jsonl"].lines().count(), 1 + lengths.len());
}

#[test]
fn retry_after_is_followed_within_a_bound() {
    let store = Store::start(|query| match query.number {
        0 => Answer::Header(429, "Retry-After: 2".into()),
        1 => query.answer(),
        _ => Answer::Header(429, "Retry-After: 9000".into()),
    });
    let said = Desk::new().fetch(&store.url, &[], 4);
    assert_says(&said, "trying again in 2 s");
    assert_says(&said, "the server asks to try again in 9000 s");
    assert_eq!(store.queries().len(), 3);
}

#[test]
fn a_failed_slice_is_a_gap_until_another_run_fills_it() {
    let store = Store::start(|query| match query.number {
        1..=4 => Answer::Error(500, "storage is down".into()),
        _ => query.answer(),
    });
    let desk = Desk::new();
    assert_says(
        &desk.fetch(&store.url, &[], 4),
        "--from 2026-01-01T01:00:00Z --to 2026-01-01T02:00:00Z",
    );
    assert_says(
        &desk.headline("history"),
        "not fetched completely for 2026-01-01 01:00:00 to 02:00:00",
    );

    desk.hindsight(&["redact", "history", "--out", "copy"]);
    let copy = format!("{:?}", desk.files("copy"));
    assert!(!copy.contains("zebra") && !copy.contains(&store.url));
    assert_says(&desk.headline("copy"), "read only in part");

    let before = desk.files("history");
    desk.fetch(&store.url, &[], 0);
    let after = desk.files("history");
    assert!(before.iter().all(|(name, text)| after[name].starts_with(text)));
    assert!(!desk.headline("history").contains("not fetched"));
}

#[test]
fn a_partial_result_is_kept_and_is_a_gap() {
    let store = Store::start(|query| {
        let mut reply = query.matrix(&["shop"]);
        reply[if query.number == 0 { "warnings" } else { "infos" }] = json!(["a store is down"]);
        Answer::Body(reply.to_string())
    });
    let desk = Desk::new();
    assert_says(&desk.fetch(&store.url, &[], 4), "the result is partial (a store is down)");
    assert_eq!(desk.replies().len(), 3);
    assert_says(&desk.headline("history"), "2026-01-01 02:00:00 to 03:00:00");
}

#[test]
fn an_interrupted_or_killed_run_keeps_its_slices_and_names_the_rest() {
    for (signal, code) in [(Signal::INT, Some(4)), (Signal::KILL, None)] {
        let store =
            Store::start(|query| if query.number == 0 { query.answer() } else { Answer::Silence });
        let desk = Desk::new();
        let mut child = desk.command(&store.url).stderr(Stdio::null()).spawn().unwrap();
        let asked = wait_until("the second query", PATIENCE, || {
            store.queries().get(1).cloned().ok_or_else(String::new)
        });
        let rival = desk.command(&store.url).output().unwrap();
        kill_process(Pid::from_child(&child), signal).unwrap();
        assert_eq!(child.wait().unwrap().code(), code, "{asked:?}");
        assert_says(&String::from_utf8_lossy(&rival.stderr), "is writing there");
        assert_eq!(desk.minutes(), (120..=180).collect());
        assert_says(&desk.headline("history"), "2026-01-01 00:00:00 to 02:00:00");
    }
}

#[test]
fn no_match_is_an_error_that_leaves_the_folder_as_it_was() {
    let (desk, empty) =
        (Desk::new(), Store::start(|query| Answer::Body(query.matrix(&[]).to_string())));
    assert_says(&desk.fetch(&empty.url, &[], 1), r#"no series match {team!="zebra"}"#);
    assert!(desk.files("history").is_empty());
    desk.fetch(&Store::start(Query::answer).url, &[], 0);
    let before = desk.files("history");
    desk.fetch(&empty.url, &[], 1);
    assert_eq!(desk.files("history"), before);
}

#[test]
fn several_systems_are_listed_by_their_selectors() {
    let store = Store::start(|query| Answer::Body(query.matrix(&["shop", "bank"]).to_string()));
    assert_says(
        &Desk::new().fetch(&store.url, &[], 0),
        "  --match 'job=\"bank\"'\n  --match 'job=\"shop\"'\n",
    );
}
