//! Laws of the columns that checks on rows read.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::registry;
use nats_hindsight_model::rows::tables::columns;
use nats_hindsight_model::rows::{Absent, Declared, Role, TableKind};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_testkit::VERSIONS;
use nats_hindsight_tests::cases::rows::{rows, set_column};
use nats_hindsight_tests::recording::{Recording, fixtures};
use nats_hindsight_tests::verdicts::judge_opened;
use nats_hindsight_tests::workers::on_all_cores;
use serde_json::Value;

/// Columns that no recorded reply has, because servers omit them: nothing there uses TLS, a domain, a
/// filter or one of the newer settings of streams, no request waits, JetStream is on, and the operator
/// has one key that never expires.
const OMITTED: &[&str] = &[
    "account-details.MAX_CONSUMERS",
    "account-details.R1_MAX_CONSUMERS",
    "account-details.R1_MAX_MEMORY",
    "account-details.R1_MAX_STORAGE",
    "account-details.R2_MAX_CONSUMERS",
    "account-details.R2_MAX_MEMORY",
    "account-details.R2_MAX_STORAGE",
    "account-details.R3_MAX_CONSUMERS",
    "account-details.R3_MAX_MEMORY",
    "account-details.R3_MAX_STORAGE",
    "account-details.R4_MAX_CONSUMERS",
    "account-details.R4_MAX_MEMORY",
    "account-details.R4_MAX_STORAGE",
    "account-details.R5_MAX_CONSUMERS",
    "account-details.R5_MAX_MEMORY",
    "account-details.R5_MAX_STORAGE",
    "account-details.REVOCATIONS",
    "account-details.SIGNING_KEYS",
    "connections.STALLS",
    "consumers.FILTER",
    "consumers.FILTERS",
    "consumers.FLOW_CONTROL",
    "consumers.PAUSED",
    "consumers.RATE_LIMIT",
    "consumers.SOURCING",
    "declared-imports.TO",
    "exports.APPROVED",
    "health-errors.CONSUMER",
    "health.ERROR",
    "jetstream.API_INFLIGHT",
    "jetstream.DISABLED",
    "jetstream.DOMAIN",
    "jetstream.META_SNAPSHOT_TOOK",
    "operators.EXPIRES",
    "priority-groups.PINNED",
    "raft-groups.CATCHING_UP",
    "raft-groups.OVERRUNS",
    "servers.CERT_CLIENTS",
    "servers.CERT_CLUSTER",
    "servers.CERT_GATEWAY",
    "servers.CERT_LEAF",
    "servers.CERT_MQTT",
    "servers.CERT_WEBSOCKET",
    "servers.JS_API_INFLIGHT",
    "servers.JS_DOMAIN",
    "servers.MAX_HA_ASSETS",
    "servers.MEMORY_LIMIT",
    "servers.MQTT_NO_AUTH_USER",
    "servers.MQTT_PORT",
    "servers.REJECT_UNKNOWN",
    "servers.TLS_CLUSTER",
    "servers.TLS_GATEWAY",
    "servers.TLS_LEAF",
    "servers.TLS_REQUIRED",
    "servers.TLS_VERIFY",
    "servers.WEBSOCKET_NO_AUTH_USER",
    "servers.WEBSOCKET_PORT",
    "sources.DELIVER",
    "sources.ERROR",
    "sources.EXTERNAL",
    "sources.TRANSFORMS",
    "streams.ALLOW_ATOMIC",
    "streams.ALLOW_BATCHED",
    "streams.ALLOW_COUNTER",
    "streams.ALLOW_SCHEDULES",
    "streams.CONSUMER_ACK_PENDING",
    "streams.CONSUMER_INACTIVE",
    "streams.DESCRIPTION",
    "streams.DISCARD_PER_SUBJECT",
    "streams.MARKER_TTL",
    "streams.MIGRATING",
    "streams.MIRROR_API",
    "streams.MIRROR_DELIVER",
    "streams.MIRROR_ERROR",
    "streams.MIRROR_FILTER",
    "streams.MIRROR_TRANSFORMS",
    "streams.NO_ACK",
    "streams.PERSIST_MODE",
    "streams.REPUBLISH",
    "streams.TRANSFORM",
];

fn is_not_recorded(column: &Declared) -> bool {
    OMITTED.contains(&&*name(column))
}

fn name(column: &Declared) -> String {
    format!("{}.{}", column.table.name(), column.name)
}

/// All recorded replies of a release to the endpoint of a table, without their envelopes.
fn replies(release: &std::path::Path, table: TableKind) -> Vec<Value> {
    let endpoint = table.endpoint().to_string();
    let folders = [release.to_owned(), release.join("operator")];
    let files = folders.iter().flat_map(|folder| std::fs::read_dir(folder).unwrap());
    let files = files.map(|file| file.unwrap().path());
    let of_endpoint = files.filter(|path| {
        let name = path.file_name().unwrap().to_str().unwrap();
        name == format!("{endpoint}.json.zst") || name.starts_with(&format!("{endpoint}_"))
    });
    let read = |path| {
        let reply = zstd::decode_all(std::fs::File::open(path).unwrap()).unwrap();
        serde_json::from_slice::<Value>(&reply).unwrap()["data"].take()
    };
    of_endpoint.map(read).collect()
}

#[test]
fn every_column_is_in_the_replies_of_every_release_that_has_it() {
    let mut wrong = Vec::new();
    for column in TableKind::ALL.into_iter().flat_map(|table| columns(table).iter().copied()) {
        // The name of a field is there if the field is.
        let path = if column.path.is_empty() { String::new() } else { format!("/{}", column.path) };
        let pointer = path.replace('.', "/");
        let releases = std::fs::read_dir(fixtures().join("replies")).unwrap();
        let without = releases.map(|release| release.unwrap().path()).filter(|release| {
            let mut replies = replies(release, column.table);
            let mut all = replies.iter_mut().flat_map(|reply| rows(reply, column.table, &[]));
            !all.any(|row| row.pointer(&pointer).is_some_and(|value| !value.is_null()))
        });
        let without: BTreeSet<String> =
            without.map(|path| path.file_name().unwrap().to_str().unwrap().to_owned()).collect();
        // 2.10.25 has RAFTZ over HTTP only.
        let is_asked =
            |release: &String| column.table.endpoint() != Endpoint::RAFTZ || release != "2.10.25";
        let is_late =
            |release: &String| !is_asked(release) || !column.is_reported_by(Some(release));
        let expected = is_not_recorded(column);
        let may_be_omitted = expected || column.absent == Absent::Zero;
        if expected != (without.len() == 6) || (!may_be_omitted && !without.iter().all(is_late)) {
            wrong.push(format!("{} is not in {without:?}", name(column)));
        }
        // Operator mode has had the names of accounts for longer.
        let is_early =
            |release: &&str| !column.is_reported_by(Some(release)) && !without.contains(*release);
        if name(column) != "account-details.NAME" && VERSIONS.iter().any(is_early) {
            wrong.push(format!("{} is older than it is declared", name(column)));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// Columns that only add to what a check says: without them it judges all the same. `CHANGE_004`
/// compares the settings that there are.
const ADDED: &[(&str, &[&str])] = &[
    ("CHANGE_001", &["CONFIG_DIGEST"]),
    ("CHANGE_004", &["RAFT_GROUP"]),
    // A member that is current is heard, whatever `active` says, and a list of members shows that a server joined.
    ("CONSUMER_001", &["ACTIVE", "GROUP", "LEADER_SINCE"]),
    ("CONSUMER_002", &["ACTIVE", "LEADER_SINCE"]),
    ("CONSUMER_003", &["ACTIVE", "GROUP", "LEADER_SINCE", "NAME"]),
    ("HINT_009", &["CREATED", "RAFT_GROUP", "REPLICAS", "STORAGE"]),
    // Those of a consumer that is ahead.
    ("CONSUMER_005", &["DELIVERED", "DELIVERED_AT", "NOW", "MESSAGES"]),
    ("HINT_005", &["ACTIVE", "GROUP", "LEADER_SINCE", "REPLICAS"]),
    // Those of the traffic at this moment, and of a replica that is behind.
    ("JETSTREAM_001", &["FIRST_SEQ", "FIRST_TS", "LAST_TS", "NOW", "CURRENT"]),
    ("JETSTREAM_008", &["ACTIVE", "GROUP", "LEADER_SINCE", "NAME", "REPLICAS"]),
    // There is no error in the recording.
    ("SERVER_001", &["KIND", "TEXT"]),
    // An idle server is `ok` with any number of processors.
    ("SERVER_003", &["CORES", "PROCESSORS", "START", "TOTAL_CONNECTIONS"]),
    // Those of a consumer with a backlog.
    ("HINT_012", &["CREATED", "DELIVERED_AT", "NOW", "REPLAY"]),
    ("OPT_SYS_003", &["ACKED", "DELIVERED_SEQ", "DELIVERED_AT", "NOW"]),
    ("SERVER_004", &["IP", "STOP"]),
    ("META_001", META_GROUP),
    ("META_002", &["JS_META_LEADER"]),
    ("META_003", META_GROUP),
    ("META_004", &["META_SNAPSHOT_AT"]),
    ("META_005", &["NAME", "streams.CONSUMERS"]),
    ("META_006", META_GROUP),
    ("META_001", &["ACTIVE"]),
    ("META_006", &["ACTIVE", "meta-peers.NAME"]),
    ("META_008", &["META_PENDING_CHANGES", "JS_META_PENDING"]),
    ("OPT_IDLE_002", &["BYTES", "CREATED", "DELIVERED", "DELIVERED_AT", "MESSAGES", "REPLICAS"]),
    ("OPT_SYS_001", &["BYTES", "MAX_MEMORY", "MAX_STORAGE", "REPLICAS", "STORAGE"]),
    // Those of a server whose only account is the system account.
    ("SERVER_007", &["CONFIG_LOADED", "HOST", "START"]),
    ("HINT_017", &["MIGRATING"]),
    // Those of a consumer that stands before the first message.
    ("CONSUMER_004", &["CREATED", "LAST_TS", "MIRROR_TRANSFORMS", "consumers.NOW", "RETENTION"]),
    ("SERVER_008", &["CONFIG_DIGEST", "CONNECTIONS", "MEMORY"]),
    // The place of a route in its list, and what only one end shows.
    ("SERVER_010", &["ID", "PENDING", "REMOTE_NAME"]),
    ("SERVER_011", &["IP", "STOP"]),
    ("SERVER_014", &["KIND", "TEXT"]),
    ("SERVER_015", &["KIND", "TEXT"]),
    ("SERVER_016", &["KIND", "TEXT"]),
    ("SERVER_019", &["START", "CONFIG_DIGEST"]),
    ("CLUSTER_005", &["REMOTE_ID"]),
    ("CLUSTER_006", &["IP", "STOP"]),
    // What shows that a finding is harmless.
    ("CONN_003", &["START", "connections.IP"]),
    ("JETSTREAM_009", &["API_ERRORS", "NAME"]),
    // A server without JetStream has none.
    ("CONF_002", &["JS_SYNC_INTERVAL"]),
    ("SERVER_005", &["MAX_BYTES", "STORAGE"]),
    ("SERVER_019", &["MAX_BYTES", "STORAGE"]),
    ("CLUSTER_001", &["JS_MEMORY", "CONNECTIONS", "SUBSCRIPTIONS"]),
    ("HINT_006", &["NOW"]),
    ("HINT_007", &["START"]),
    // Those of a finding, of which the recording has none.
    ("HINT_022", &["CREATED", "DELIVERED", "DELIVERED_AT", "NAME", "NOW"]),
    ("HINT_025", &["ACKED_AT", "DELIVERED_AT", "NOW"]),
    ("OPT_SYS_003", &["DELIVERED", "REDELIVERED"]),
    ("OPT_SYS_015", &["REDELIVERED"]),
    ("OPT_SYS_018", &["BYTES"]),
    ("OPT_COST_001", &["DELIVERED_AT", "consumers.NOW", "BYTES", "CREATED"]),
    ("OPT_COST_003", &["BYTES", "MAX_BYTES", "NAME", "STORAGE"]),
    ("OPT_COST_005", &["BYTES", "MAX_BYTES", "NAME", "STORAGE"]),
    (
        "OPT_IDLE_003",
        &["CREATED", "DELIVERED_AT", "NOW", "BYTES", "MESSAGES", "REPLICAS", "RETENTION"],
    ),
    ("OPT_IDLE_004", &["ACK_PENDING", "DELIVERED_AT", "NOW", "CREATED", "LAST_TS"]),
    ("OPT_IDLE_005", &["BYTES", "REPLICAS"]),
    ("OPT_SYS_005", &["ID", "REMOTE_ID", "REMOTE_NAME", "MAX_PENDING"]),
    ("OPT_SYS_007", &["STATE"]),
    ("OPT_SYS_009", &["STATE"]),
    ("OPT_SYS_011", &["AVG_FANOUT", "CACHED"]),
    ("OPT_SYS_013", &["LAST_ENTRY"]),
    ("OPT_SYS_017", &["CORES", "CPU", "PROCESSORS"]),
    ("OPT_SYS_019", &["NOW", "FIRST_SEQ", "FIRST_TS", "LAST_SEQ", "MESSAGES"]),
    ("OPT_SYS_021", &["META_SIZE", "BYTES", "STORAGE"]),
    ("CONSUMER_005", &["CONFIG", "REPLICAS"]),
    // Each has a substitute.
    ("HINT_024", &["ID", "accounts.NAME", "CREATED", "FIRST_TS", "LAST_TS", "RAFT_GROUP"]),
    ("HINT_027", &["NAME", "FILTER"]),
    ("JETSTREAM_011", &["FILTER"]),
    ("HINT_028", &["ACTIVE"]),
    // The envelope has the version too, and nothing is known against that of the recording.
    ("HINT_029", &["GO", "JETSTREAM", "OPERATOR_MODE", "VERSION"]),
    ("HINT_030", &["VERSION"]),
    (
        "HINT_031",
        &["META", "JETSTREAM", "VERSION", "CONSUMERS", "NAME", "REPLICAS", "RETENTION", "STORAGE"],
    ),
    ("HINT_031", &["MAX_MSGS_PER_SUBJECT"]),
    ("HINT_032", &["VERSION", "NAME", "CONSUMERS"]),
    ("HINT_033", &["VERSION"]),
    ("HINT_028", META_GROUP),
    // Without the state of peers, each follower that names the leader is in contact.
    ("HINT_005", &["CURRENT"]),
    ("HINT_028", &["CURRENT"]),
    ("JETSTREAM_008", &["CURRENT"]),
    ("META_001", &["CURRENT"]),
    ("META_006", &["CURRENT"]),
    ("OPT_SYS_007", RAFT_NAMES),
    ("OPT_SYS_009", RAFT_NAMES),
    ("OPT_SYS_010", RAFT_NAMES),
    ("OPT_SYS_013", RAFT_NAMES),
    ("OPT_SYS_023", RAFT_NAMES),
    ("OPT_SYS_026", RAFT_NAMES),
    ("CHANGE_001", &["JS_MAX_MEMORY", "JS_MAX_STORAGE", "MAX_CONNECTIONS", "MAX_PAYLOAD"]),
    ("SERVER_003", &["ID", "IN_MSGS", "IP"]),
    ("CLUSTER_003", SHARES),
    ("JETSTREAM_004", SHARES),
    ("JETSTREAM_005", SHARES),
    ("JETSTREAM_007", SHARES),
    ("JETSTREAM_009", SHARES),
    ("JETSTREAM_012", SHARES),
    ("JETSTREAM_016", SHARES),
    ("META_008", SHARES),
    ("SERVER_005", SHARES),
    ("SERVER_017", SHARES),
    ("SERVER_019", SHARES),
];

/// What names the largest shares of a total that a server reports.
const SHARES: &[&str] = &[
    "accounts.ID",
    "accounts.NAME",
    "accounts.API_TOTAL",
    "streams.NAME",
    "streams.BYTES",
    "streams.MAX_BYTES",
    "streams.REPLICAS",
    "streams.STORAGE",
];

/// Keys of RAFTZ, which no edit removes, and the two fields that name the group of a stream.
const RAFT_NAMES: &[&str] = &["ACCOUNT", "GROUP", "MEMBER", "RAFT_GROUP"];

/// What RAFTZ adds to JSZ about the meta group.
const META_GROUP: &[&str] = &[
    "META_QUORUM",
    "META_SIZE",
    "GROUP",
    "SIZE",
    "QUORUM",
    "LAST_ENTRY",
    "LEADER_SINCE",
    "MEMBER",
];

/// Whether a column only adds to what a check says.
fn only_adds(code: &str, column: &Declared) -> bool {
    let mut of_check = ADDED.iter().filter(|(known, _)| *known == code);
    // Without `num_replicas`, a reply has no configuration at all.
    let is_setting =
        code == "CHANGE_004" && column.role == Role::Setting && column.name != "REPLICAS";
    let is_listed =
        |names: &[&str]| names.contains(&column.name) || names.contains(&&*name(column));
    is_setting || of_check.any(|(_, names)| is_listed(names))
}

/// How often each check says `ok`, if it does.
fn ok(recording: &Recording, checks: &[&'static Check]) -> BTreeMap<&'static str, usize> {
    let options = Options { checks: checks.to_vec(), ..Options::default() };
    let mut counts = BTreeMap::new();
    for row in judge_opened(&recording.open(), options).log {
        *counts.entry(row.code).or_default() += usize::from(row.verdict == "ok");
    }
    counts.retain(|_, count| *count > 0);
    counts
}

/// A recording without a column is judged once, by all checks that need the column.
#[test]
fn without_a_column_that_it_needs_no_check_says_ok() {
    let whole = Recording::fixture("streams-in-use");
    let before = ok(&whole, &registry::all());
    let mut needs: BTreeMap<String, (&'static Declared, Vec<&'static Check>)> = BTreeMap::new();
    for check in registry::all().into_iter().filter(|check| before.contains_key(check.code)) {
        let columns = check.columns().iter().filter(|column| column.absent == Absent::Unknown);
        for column in columns.copied() {
            needs.entry(name(column)).or_insert((column, Vec::new())).1.push(check);
        }
    }
    let jobs: Vec<_> = needs.into_values().collect();
    let wrong = on_all_cores(&jobs, |(column, checks)| {
        let without = whole.clone().each(|epoch| {
            set_column(epoch, column, (None, ""), None);
        });
        let after = ok(&without, checks);
        let differs =
            |check: &&&Check| after.contains_key(check.code) != only_adds(check.code, column);
        let wrong = checks.iter().filter(differs);
        wrong.map(|check| format!("{} without {}", check.code, column.name)).collect::<Vec<_>>()
    });
    assert!(wrong.concat().is_empty(), "{}", wrong.concat().join("\n"));
    let needed: usize = jobs.iter().map(|(_, checks)| checks.len()).sum();
    assert!(needed > 40, "{needed}");
}
