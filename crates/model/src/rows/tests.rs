use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::Body;
use proptest::prelude::*;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::tables::stream::{self, account, consumer};
use super::tables::{Account, Consumer, JetStream, Peer, Stream, StreamPeer, jetstream};
use super::{Declared, Layout, Quota, ReadReply, ReplyRows, Row, TableKind, read};

const REPLY: &str = r#"{"now":"x","config":{"domain":"hub"},"account_details":[
    {"stream_detail":[{"name":"A","cluster":{"leader":"a1","replicas":[{"name":"a2","lag":3}]},
     "config":{"num_replicas":3,"sources":[{"name":"T"},{"name":"S"}],"metadata":{"a.b":"1","c":2}},
     "state":{"last_seq":18446744073709551615},
     "consumer_detail":[{"name":"c"}]},7,null],"id":"ACC","name":"acc"},
    {"id":"NONE"},"odd",{"id":"B","stream_detail":"odd"},
    {"id":"C","stream_detail":[{"name":"D"},{"name":"E"}]}],"server_id":"N1"}"#;

fn rows(json: &str, layout: &Arc<Layout>, quota: &Quota) -> Result<ReplyRows, String> {
    let body = Body::new(json.as_bytes());
    let ReadReply { rows, .. } = read(&Endpoint::JSZ, &body, true, layout, quota)?;
    let (table, data) = rows.ok_or("no row")?;
    let endpoint = Endpoint::JSZ;
    Ok(ReplyRows { endpoint, server: SmolStr::default(), bare: true, scope: None, table, data })
}

fn whole(reply: &ReplyRows) -> Row<'_, JetStream> {
    Row::whole(reply.table, &reply.data).unwrap()
}

fn names(reply: &ReplyRows) -> Vec<(String, Vec<String>)> {
    let text = |value: Result<SmolStr, _>| value.map_or("?".to_owned(), |text| text.to_string());
    let accounts = whole(reply).below::<Account>();
    let named = accounts.map(|account| {
        let streams = account.below::<Stream>().map(|stream| text(stream.get(stream::NAME)));
        (text(account.get(account::ID)), streams.collect())
    });
    named.collect()
}

#[test]
fn streams_are_read_with_their_accounts_and_all_below_them() {
    let wanted: [&Declared; 3] =
        [consumer::NAME.declared(), stream::SOURCES.declared(), stream::METADATA.declared()];
    let layout = Arc::new(Layout::new(wanted));
    let reply = rows(REPLY, &layout, &Quota::new(100, 100)).unwrap();
    let of = |id: &str, streams: [&str; 3]| {
        let streams = streams.iter().filter(|name| !name.is_empty());
        (id.to_owned(), streams.map(|name| (*name).to_owned()).collect())
    };
    assert_eq!(names(&reply), [of("ACC", ["A", "?", "?"]), of("C", ["D", "E", ""])]);
    let reply = whole(&reply);
    assert_eq!(reply.get(jetstream::DOMAIN).unwrap(), "hub");
    let account = reply.below::<Account>().next().unwrap();
    let stream = account.below::<Stream>().next().unwrap();
    assert_eq!(stream.get(stream::LAST_SEQ).unwrap(), u64::MAX);
    assert_eq!(*stream.get(stream::SOURCES).unwrap(), ["S", "T"]);
    assert_eq!(stream.get(stream::METADATA).unwrap().iter().collect::<Vec<_>>().len(), 1);
    assert_eq!(stream.below::<StreamPeer>().next().unwrap().get(StreamPeer::LAG).unwrap(), 3);
    let consumer = stream.below::<Consumer>().next().unwrap();
    assert_eq!(
        consumer.path_of(consumer::NAME.declared()),
        "account_details[id=ACC].stream_detail[name=A].consumer_detail[name=c].name"
    );
    assert_eq!(consumer.above::<Stream>().get(stream::NAME).unwrap(), "A");
    let kept = consumer.keep();
    let again: Row<'_, Consumer> = kept.row().unwrap();
    assert_eq!(again.get(consumer::NAME).unwrap(), "c");
}

#[test]
fn streams_above_the_limit_are_only_counted() {
    let layout = Layout::of_joins();
    let quota = Quota::new(4, 100);
    let reply = rows(REPLY, &layout, &quota).unwrap();
    assert_eq!(names(&reply)[1].1, ["D"]);
    assert_eq!(quota.skipped.get(), 1);
    let quota = Quota::new(0, 100);
    rows(REPLY, &layout, &quota).unwrap();
    assert_eq!(quota.skipped.get(), 5);
}

#[test]
fn a_reply_with_too_many_other_rows_is_unreadable() {
    let error = rows(REPLY, &Layout::of_joins(), &Quota::new(100, 3)).unwrap_err();
    assert!(error.contains("`max_rows`"), "{error}");
}

#[test]
fn a_list_with_more_members_than_a_stream_can_have_is_empty() {
    let layout = Layout::of_joins();
    for (count, read) in [(64, 64), (65, 0)] {
        let members = vec!["{}"; count].join(",");
        let stream = format!(r#"{{"name":"A","cluster":{{"leader":"x","replicas":[{members}]}}}}"#);
        let json = format!(r#"{{"account_details":[{{"id":"A","stream_detail":[{stream}]}}]}}"#);
        let reply = rows(&json, &layout, &Quota::new(9, 100)).unwrap();
        let account = whole(&reply).below::<Account>().next().unwrap();
        let stream = account.below::<Stream>().next().unwrap();
        assert_eq!(stream.below::<StreamPeer>().count(), read);
        assert_eq!(stream.get(stream::LEADER).unwrap(), "x");
    }
}

#[test]
fn other_json_has_no_streams() {
    let layout = Layout::of_joins();
    for json in ["null", "[]", "7", "\"x\"", r#"{"account_details":{}}"#, "{}"] {
        assert!(names(&rows(json, &layout, &Quota::new(9, 9)).unwrap()).is_empty());
    }
    for json in [
        "",
        "{",
        "{} {}",
        r#"{"config":{"domain":"a","domain":"b"}}"#,
        r#"{"meta_cluster":{"replicas":[{}],"replicas":[{}]}}"#,
    ] {
        assert!(rows(json, &layout, &Quota::new(9, 9)).is_err(), "{json}");
    }
}

#[test]
fn a_value_of_another_type_is_missing_and_an_omitted_zero_is_zero() {
    let layout = Arc::new(Layout::new([jetstream::NOW.declared()]));
    let reply = rows(r#"{"now":7,"config":{}}"#, &layout, &Quota::new(9, 9)).unwrap();
    let row = whole(&reply);
    let now: Result<Timestamp, _> = row.get(jetstream::NOW);
    assert_eq!(now.unwrap_err().column.name, "NOW");
    assert_eq!(row.get(jetstream::DOMAIN).unwrap(), "");
    assert!(row.get(jetstream::CONFIG).is_ok());
}

/// An object with some of these fields, whose values often repeat or begin alike.
fn object(names: &'static str) -> impl Strategy<Value = Value> {
    let single = prop_oneof![
        prop::sample::select(vec![
            json!(null),
            json!(true),
            json!(1),
            json!(12),
            json!(1.5),
            json!(-1)
        ]),
        "[a\",}µ]{0,2}|2026-12-17T12:04:08(\\.[01]{2})?Z".prop_map(Value::from),
    ];
    prop::collection::btree_map(names, single, 0..5).prop_map(|fields| json!(fields))
}

proptest! {
    /// All cases share one layout, and so the ways that earlier ones left in it.
    #[test]
    fn cells_are_what_serde_json_finds_at_their_paths(
        streams in prop::collection::vec((object("name|created|nam|x[a-z]"), object("bytes|messages|x")), 1..8),
        is_indented: bool,
    ) {
        let streams: Vec<Value> = streams.into_iter().map(|(mut stream, state)| {
            stream["state"] = state;
            stream
        }).collect();
        let reply = json!({ "account_details": [{ "stream_detail": streams }] });
        let text = if is_indented { format!("{reply:#}") } else { reply.to_string() };
        let reply = rows(&text, &Layout::of_joins(), &Quota::new(9, 9)).unwrap();
        let account = whole(&reply).below::<Account>().next().unwrap();
        prop_assert_eq!(account.below::<Stream>().count(), streams.len());
        for (row, wanted) in account.below::<Stream>().zip(&streams) {
            for column in super::tables::JOINED.iter().filter(|one| one.table == TableKind::Streams) {
                let wanted = column.path.split('.').fold(wanted, |value, name| &value[name]);
                prop_assert_eq!(&row.cell(column).to_json(), wanted);
            }
        }
    }
}
