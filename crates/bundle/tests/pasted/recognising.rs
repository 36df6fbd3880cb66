//! What each kind of JSON becomes. The texts here are composed, in the shapes of the server's own types.

use nats_hindsight_bundle::document::{recognise, split};
use nats_hindsight_bundle::pasted::RemarkKind::{Note, Partial, Trouble};
use nats_hindsight_bundle::pasted::{Body, Kind};
use nats_hindsight_snapshot::Endpoint;

use crate::support::{files, fixtures, http, only, read, remarks, reply, sources, unpacked};

const STREAM: &str = r#"{"config":{"name":"A","retention":"limits"},"created":"x","state":{"messages":1,"bytes":2}}"#;
const CONSUMER: &str =
    r#"{"stream_name":"A","name":"c","delivered":{},"ack_floor":{},"num_pending":3}"#;

fn response(kind: &str, fields: &str) -> String {
    format!(r#"{{"type":"io.nats.jetstream.api.v1.{kind}_response",{fields}}}"#)
}

#[test]
fn every_recorded_reply_is_what_the_released_recogniser_says() {
    let mut compared = 0;
    for path in
        files(&fixtures().join("replies")).iter().filter(|path| path.extension().unwrap() == "zst")
    {
        let json = unpacked(path);
        let (reading, parts) = (read(&json), split(json.as_bytes()).unwrap());
        if parts.error.is_some() {
            assert_eq!((reading.documents.len(), remarks(&reading)), (0, vec![(Trouble, 1)]));
        } else if let Some(endpoint) = parts.body.and_then(|body| recognise(body).unwrap()) {
            assert_eq!(reading.documents[0].kind, Kind::Reply(endpoint), "{}", path.display());
            assert_eq!(reading.documents[0].body, Body::Json(json.trim().into()));
            assert!(reading.remarks.is_empty() && reading.others.is_empty());
            compared += 1;
        }
    }
    assert!(compared > 200);
}

#[test]
fn jsz_of_old_and_of_disabled_servers_is_not_accountz() {
    for fields in
        [r#""memory":0,"storage":0,"accounts":1,"api":{}"#, r#""disabled":true,"config":{}"#]
    {
        let reading = read(format!(r#"{{"server_id":"N1","now":"x",{fields}}}"#));
        assert_eq!(reading.documents[0].kind, Kind::Reply(Endpoint::JSZ));
        assert_eq!(reading.remarks, []);
    }
}

#[test]
fn replies_are_found_anywhere() {
    let (health, varz) = (r#"{"status":"ok"}"#, reply("VARZ"));
    let text = format!(
        "03:04:05 <<< (379B) {varz}\n[#1] Received on \"x\": {health}{health}$ \n\
         {{\"a1\": {{\"varz\": {varz},\n\"healthz\": {health}}}}}\nIt gave `{health}`, then [{varz}]."
    );
    let reading = read(text);
    let expected = [
        ("VARZ", 1),
        ("/healthz", 2),
        ("/healthz", 2),
        ("VARZ", 3),
        ("/healthz", 4),
        ("/healthz", 5),
        ("VARZ", 5),
    ];
    assert_eq!((sources(&reading), reading.remarks), (expected.to_vec(), vec![]));
}

#[test]
fn commands_and_prose_are_neither_replies_nor_damage() {
    let reading = read(
        "$ nats req '$SYS.REQ.SERVER.PING.JSZ' '{\"accounts\":true}'\nPS C:\\> nats pub x \"{\\\"status\\\":\\\"ok\\\"}\"\n\
         $ nats pub x '{\"status\":\"ok\"}'\n03:04:05 >>> a.b: {\"status\":\"ok\"}\n\
         See [the docs](x) {or not}, \"this\": [1, 2 and {...}.\n[ops@h ~]$ echo ${HOME}",
    );
    assert_eq!((reading.documents, reading.remarks), (vec![], vec![]));
    assert!(reading.others.is_empty());
}

#[test]
fn each_stream_and_consumer_is_a_document() {
    let streams =
        response("stream_list", &format!("\"total\":2,\"streams\":[\n{STREAM},\n{STREAM}]"));
    let consumers = response("consumer_list", &format!("\"total\":1,\"consumers\":[{CONSUMER}]"));
    let reading = read(format!("{streams}\n{consumers}\n{STREAM}\n[{CONSUMER}]"));
    let list = "$JS.API.STREAM.LIST";
    assert_eq!(
        sources(&reading),
        [
            (list, 2),
            (list, 3),
            ("$JS.API.CONSUMER.LIST", 4),
            ("stream info", 5),
            ("consumer info", 6)
        ]
    );
    assert_eq!(
        (&reading.documents[0].kind, &reading.documents[0].body),
        (&Kind::Stream, &Body::Json(STREAM.into()))
    );
    assert_eq!((&reading.documents[2].kind, reading.remarks.len()), (&Kind::Consumer, 0));
}

#[test]
fn items_of_jsz_are_read_by_themselves() {
    let jsz = only(&read(http("JSZ")));
    let account = jsz
        .get("account_details")
        .unwrap()
        .items()
        .iter()
        .find(|account| account.get("stream_detail").is_some())
        .unwrap();
    let stream = &account.get("stream_detail").unwrap().items()[0];
    let reading = read(format!("{},\n{},", account.to_json(), stream.to_json()));
    assert_eq!(
        reading.documents.iter().map(|document| &document.kind).collect::<Vec<_>>(),
        [&Kind::Account, &Kind::Stream]
    );
}

#[test]
fn a_list_says_what_it_lacks() {
    let reading = read(response(
        "stream_list",
        &format!(r#""total":9,"streams":[{STREAM}],"missing":["B"],"offline":{{"C":"x"}}"#),
    ));
    assert_eq!(remarks(&reading), [(Partial, 1), (Trouble, 1)]);
    assert!(reading.remarks[1].text.contains("`B`, `C`"));
}

#[test]
fn an_error_is_trouble_and_its_empty_list_means_nothing() {
    let reading = read(response(
        "stream_list",
        r#""error":{"code":503,"err_code":10008,"description":"unavailable"},"streams":[]"#,
    ));
    assert_eq!((reading.documents.len(), remarks(&reading)), (0, vec![]));
    assert_eq!(reading.errors[0].quote.code, Some(10_008));
}

#[test]
fn an_error_by_itself_is_trouble() {
    let reading = read(r#"failed: {"code":400,"err_code":10047,"description":"no storage"}"#);
    let quote = &reading.errors[0].quote;
    assert_eq!((quote.text.as_str(), quote.code), ("no storage", Some(10_047)));
}

#[test]
fn names_and_configurations_point_to_the_state() {
    let texts = [
        response("stream_names", r#""total":1,"streams":["A"]"#),
        response("stream_list", r#""total":0,"streams":[]"#),
        response("stream_list", r#""total":0,"streams":null"#),
        r#"{"name":"A","subjects":["a"],"retention":"limits"}"#.to_owned(),
        "[\n  \"A\",\n  \"B\"\n]\n".to_owned(),
        "$ nats stream ls --json\n[\n  \"A\"\n]\n$ ".to_owned(),
    ];
    for text in texts {
        let reading = read(&text);
        assert_eq!(
            (reading.documents.len(), reading.remarks.len(), reading.remarks[0].kind),
            (0, 1, Note),
            "{text}"
        );
        assert!(reading.remarks[0].text.contains("nats stream info"));
    }
}

#[test]
fn the_limits_of_an_account_become_its_reservations() {
    let usage = r#""memory":0,"storage":90,"reserved_storage":5,"streams":3,"consumers":0"#;
    let reading = read(response(
        "account_info",
        &format!(r#"{usage},"limits":{{"max_memory":-1,"max_storage":100,"max_streams":3}}"#),
    ));
    let account = only(&reading);
    assert_eq!(
        (account.count("reserved_storage"), account.count("reserved_memory")),
        (Some(100), Some(u64::MAX))
    );
    assert_eq!(
        (&reading.documents[0].kind, remarks(&reading)),
        (&Kind::Account, vec![(Trouble, 1)])
    );
}

#[test]
fn of_several_tiers_the_fullest_is_judged() {
    let tier = |used, limit| {
        format!(
            r#"{{"memory":0,"storage":{used},"limits":{{"max_memory":0,"max_storage":{limit}}}}}"#
        )
    };
    let tiers = format!(
        r#""memory":0,"storage":509,"limits":{{}},"tiers":{{"R1":{},"R3":{}}}"#,
        tier(500, 1000),
        tier(9, 10)
    );
    let reading = read(response("account_info", &tiers));
    assert_eq!(
        (only(&reading).count("storage"), only(&reading).count("reserved_storage")),
        (Some(9), Some(10))
    );
    assert!(reading.remarks[0].kind == Note && reading.remarks[0].text.contains("`R3`"));
}

#[test]
fn reported_connections_are_sorted_by_server() {
    let connection = |cid, id| {
        format!(
            r#"{{"cid":{cid},"ip":"x","port":1,"server":{{"name":"n","id":"{id}","time":"t"}}}}"#
        )
    };
    let reading =
        read(format!("[{},{},{}]", connection(1, "A"), connection(2, "B"), connection(3, "A")));
    let first = reading.documents[0].tree().unwrap();
    assert_eq!(sources(&reading), [("/connz", 1), ("/connz", 1)]);
    assert_eq!(
        (first.text("server_id"), first.get("connections").unwrap().items().len()),
        (Some("A"), 2)
    );
}
