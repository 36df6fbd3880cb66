//! Older and rarer layouts. All samples here are composed, not recorded.

use nats_hindsight_bundle::pasted::{Node, RemarkKind, Value};

use crate::support::{assert_has, assert_remark, only, read, trees};

const STREAM_OF_2021: &str = "
Information for Stream PARCELS created 2021-06-01T10:00:00+02:00

Configuration:

     Acknowledgements: true
            Retention: Memory - WorkQueue
             Replicas: 3
     Duplicate Window: 2m0s
     Maximum Messages: 10,000
        Maximum Bytes: 1.5 GB
          Maximum Age: 1y2d
 Maximum Message Size: unlimited
    Maximum Consumers: unlimited
              Sources: NORTH, Start Seq: 5, API Prefix: $JS.north.API
                       SOUTH

Cluster Information:

                 Name: depot
               Leader: d1
              Replica: d2, current, seen 0.00s ago
              Replica: d3, outdated, OFFLINE, not seen, 1 operation behind

Source Information:

          Stream Name: NORTH
                  Lag: 1,500
            Last Seen: never
                Error: stream not found

          Stream Name: SOUTH
                  Lag: 0
            Last Seen: 1.50s

State:

             Messages: 9,990
                Bytes: 900 B
        Lost Messages: 12 (3.4 KiB)
             FirstSeq: 11 @ 2021-06-02T08:00:00 UTC
              LastSeq: 10,000 @ 2021-06-03 08:00:00 UTC
     Active Consumers: 2
";

#[test]
fn a_stream_of_2021() {
    let stream = only(STREAM_OF_2021);
    assert!(!stream.is_open());
    assert_has(
        &stream,
        "name=PARCELS ts=@0 created=- config.storage=memory config.retention=workqueue config.discard=old
         config.sealed=false config.max_bytes=~1500000000 config.max_age=31708800000000000 config.max_msg_size=-1
         config.deny_delete=? config.compression=? config.sources.NORTH.external.api=$JS.north.API
         config.sources.SOUTH.name=SOUTH cluster.leader=d1 cluster.replicas.d2.active=1 cluster.replicas.d3.active=0
         cluster.replicas.d3.offline=true cluster.replicas.d3.lag=1 sources.NORTH.active=-1 sources.NORTH.lag=1500
         sources.NORTH.error.description=stream_not_found sources.SOUTH.active=1500000000 state.bytes=900
         state.first_ts=2021-06-02T08:00:00Z state.last_seq=10000 state.last_ts=? state.num_subjects=?",
    );
    assert_remark(STREAM_OF_2021, RemarkKind::Trouble, &["PARCELS", "lost 12"]);
}

#[test]
fn a_push_consumer_of_2021() {
    let consumer = only(
        "Information for Consumer PARCELS > scan
         Configuration:
         Durable Name: scan
         Delivery Subject: scan.in
         Deliver All: true
         Ack Policy: explicit
         Ack Wait: 30s
         State:
         Last Delivered Message: Consumer sequence: 90 Stream sequence: 80 Last delivery: 2h0m1s ago
         Acknowledgement floor: Consumer sequence: 70 Stream sequence: 60
         Outstanding Acks: 20 out of maximum 20
         Redelivered Messages: 10
         Unprocessed Messages: 7\n",
    );
    assert_has(
        &consumer,
        "stream_name=PARCELS name=scan delivered.last_active=@7201000 ack_floor.stream_seq=60 num_ack_pending=20
         config.max_ack_pending=20 num_pending=7 push_bound=? num_waiting=- paused=?",
    );
}

#[test]
fn ascii_tables_with_other_columns() {
    let streams = trees(
        "+--------+-----------+----------+--------+---------+-------------+
         | STREAM | CONSUMERS | MESSAGES | BYTES  | STORAGE | CLUSTER     |
         +--------+-----------+----------+--------+---------+-------------+
         | A      | 1         | 1,000    | 12 kB  | File    | d1!, d2!    |
         | B      | 0         | 0        | 0 B    | Memory  | d1*, d2     |
         +--------+-----------+----------+--------+---------+-------------+
         +----------------------------------------------------------------+
         |                       Replication Report                       |
         +--------+--------+---------------+--------+-----+---------------+
         | Stream | Kind   | Source Stream | Active | Lag | Error         |
         +--------+--------+---------------+--------+-----+---------------+
         | B      | Mirror | A             | never  | 9   | gone (10059)  |
         +--------+--------+---------------+--------+-----+---------------+\n",
    );
    assert_eq!(streams.len(), 2);
    assert_has(
        &streams[0],
        "name=A state.bytes=~12000 cluster.leader=- config.num_replicas=- config.storage=file",
    );
    assert_has(
        &streams[1],
        "config.num_replicas=2 mirror.active=-1 mirror.lag=9 mirror.error.description=gone",
    );
}

#[test]
fn a_raw_report_has_its_replicas_one_column_early() {
    let stream = only(
        "│ Stream │ Storage │ Consumers │ Messages │ Bytes │ API Level │ Replicas │
         │ A      │ File    │ 1         │ 1000     │ 12345 │ d1*, d2!  │          │\n",
    );
    assert_has(&stream, "state.bytes=12345 cluster.leader=d1 cluster.replicas.d2.current=false");
}

const SUMMARY: &str = "
+--------+---------+---------+-----------+--------+---------+
| Server | Cluster | Streams | Consumers | File   | API Err |
+--------+---------+---------+-----------+--------+---------+
| d1*    | depot   | 2       | 3         | 27 MiB | 4 / 2%  |
| d2     | depot   | 2       | 3         | 27 MiB | 0       |
+--------+---------+---------+-----------+--------+---------+
|        |         | 4       | 6         | 54 MiB | 4       |
+--------+---------+---------+-----------+--------+---------+
";

const META_GROUP: &str = "
+------------------------------------------------------+
|             RAFT Meta Group Information              |
+----------+--------+---------+---------+--------+-----+
| Name     | Leader | Current | Offline | Active | Lag |
+----------+--------+---------+---------+--------+-----+
| d1.north | yes    | true    | false   | 0.00s  | 0   |
| d2.north |        | true    | false   | 0.05s  | 0   |
| d3.south |        | false   | true    | 9m1s   | 2   |
+----------+--------+---------+---------+--------+-----+
";

#[test]
fn shortened_names_are_joined_with_the_meta_group() {
    let servers = trees(&format!("{SUMMARY}{META_GROUP}"));
    assert_eq!(servers.len(), 2);
    assert_has(
        &servers[0],
        "server.name=d1.north data.api.errors=4 data.meta_cluster.replicas.d3.south.offline=true
         data.meta_cluster.replicas.d3.south.active=541000000000",
    );
    assert_has(
        &servers[1],
        "server.name=d2.north data.meta_cluster.leader=d1.north data.meta_cluster.cluster_size=3",
    );
}

#[test]
fn either_table_of_the_jetstream_report_is_read_alone() {
    assert_has(
        &only(META_GROUP),
        "server.name=d1.north data.meta_cluster.cluster_size=3 data.streams=-",
    );
    assert_has(&trees(SUMMARY)[1], "data.meta_cluster.leader=d1 data.meta_cluster.cluster_size=-");
    let unmarked = SUMMARY.replace('*', " ");
    assert_eq!(trees(&unmarked)[0].get("data.meta_cluster"), None);
    assert_remark(&unmarked, RemarkKind::Trouble, &["meta leader"]);
}

#[test]
fn the_usage_of_one_account_is_not_that_of_the_server() {
    let text = format!("+---+\n| JetStream Summary for Account APP |{SUMMARY}");
    assert_has(&trees(&text)[0], "server.name=d1 data.streams=- data.storage=-");
    assert_remark(&text, RemarkKind::Note, &["--account"]);
}

#[test]
fn a_server_list_in_markdown() {
    let servers = trees(
        "| Name | Cluster | IP | Version | JS | Conns | CPU | Slow | Uptime |
         | --- | --- | --- | --- | --- | ---:| --- | --- | --- |
         | d1 | depot | 0.0.0.0 | 2.2.6 | hub | 1,200 | 0.5 | 7 (c: 4 r: 3) | 1d0h0m0s |
         | d2 | depot | 0.0.0.0 | 2.3.0 | no | 0 | 0.0 | 0 | 5.00s |
         | | 1 Clusters | 2 Servers | | 1 | 1,200 | | 7 | |\n",
    );
    assert_eq!(servers.len(), 2);
    assert_has(
        &servers[0],
        "server.id=- server.domain=hub server.jetstream=true statsz.slow_consumers=7",
    );
    assert_has(&servers[1], "server.ver=2.3.0 server.jetstream=false statsz.start=@5000");
}

#[test]
fn a_server_without_jetstream() {
    let text = "Server information for d1 (NABC)
        Process Details:
        Version: 2.6.1
        Uptime: 3d4h5m6s
        Connection Details:
        Auth Required: false
        Host: 0.0.0.0:4222
        Client URLs: 10.0.0.1:4222
        10.0.0.2:4222
        Limits:
        Max Conn: 100
        Statistics:
        Connections: 99
        Msgs: 5 in 6 out
        Slow Consumers: 3
        Cluster:
        Name: depot
        URLs: d2:6222
        d3:6222";
    let server = only(text);
    assert_has(
        &server,
        "server.id=NABC server.cluster=depot data.max_connections=100 data.host=0.0.0.0",
    );
    assert_eq!(server.get("data.jetstream").unwrap().value, Node::object(0, false).value);
    assert_eq!(read(text).remarks, []);
    let cut = only(&text.replace("Limits:", "..."));
    assert_eq!(cut.get("data.jetstream"), None);
}

#[test]
fn health_errors_name_their_assets() {
    let servers = trees(
        "│ Server │ Cluster │ Domain │ Status        │ Type     │ Error │
         │ d1     │ depot   │        │ error (500)   │          │       │
         │        │         │        │               │ CONSUMER │ JetStream consumer 'APP > A > scan' is not current │
         │        │         │        │ 3 more errors │          │       │
         │ d2     │ depot   │        │ ok (200)      │          │       │
         │ 2      │ 1       │        │ ok: 1 / err: 1 │         │ 4     │\n",
    );
    assert_eq!(servers.len(), 2);
    assert_has(
        &servers[0],
        "data.status=error data.errors.0.account=APP data.errors.0.stream=A data.errors.0.consumer=scan",
    );
    assert_has(&servers[1], "data.status=ok data.errors.0.type=-");
}

#[test]
fn the_tier_closest_to_its_limit_is_taken() {
    let text = "Account Information
        Account: Shop (ABC)
        Headers Supported: true
        JetStream Account Information:
        Account Usage:
        Storage: 19 GiB
        Memory: 0 B
        Account Limits:
        Tier: R1:
        Memory: 0 B of Unlimited
        Storage: 10 GiB of 100 GiB (20 GiB reserved)
        Streams: 3 of 10
        Tier: R3:
        Memory: 0 B of Unlimited
        Storage: 9.0 GiB of 10 GiB
        Streams: 5 of 5\n";
    assert_has(
        &only(text),
        "id=ABC name=Shop storage=~9663676416 reserved_storage=~10737418240 reserved_memory=18446744073709551615",
    );
    assert_remark(text, RemarkKind::Note, &["R3"]);
    assert_remark(text, RemarkKind::Trouble, &["Shop", "5 of 5 streams", "R3", "max_streams"]);
}

#[test]
fn an_account_of_2021_has_no_name() {
    let text = "Connection Information:
        Client ID: 8
        Connected Server ID: NABC
        JetStream Account Information:
        Memory: 0 B of Unlimited
        Storage: 1.0 GB of 1.0 GB
        Streams: 1 of Unlimited\n";
    assert_has(&only(text), "id=(unnamed,_line_1) server.id=NABC reserved_storage=~1000000000");
}

#[test]
fn an_object_store_is_its_stream() {
    let stream = only(
        "Information for Object Store Bucket FILES created 2024-01-01 10:00:00
         Configuration:
         Bucket Name: FILES
         Replicas: 1
         TTL: unlimited
         Size: 990 MiB
         Maximum Bucket Size: 1.0 GiB
         JetStream Stream: OBJ_FILES\n",
    );
    assert_has(
        &stream,
        "name=OBJ_FILES config.max_age=0 config.max_bytes=~1073741824 state.bytes=~1038090240",
    );
    assert_eq!(stream.get("config.discard").map(|node| &node.value), None::<&Value>);
}
