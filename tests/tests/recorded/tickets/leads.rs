//! The first paragraph answers what a paste asks. The pastes are composed, or edited from recorded output.

use nats_hindsight_render::text;

use super::{judge, printed};

fn lead(paste: &str) -> String {
    let screen = text::overview(&judge(&[("ticket.md", paste)]).report, false, 80);
    screen.split("\n\n").next().unwrap().split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn assert_leads(paste: &str, parts: &[&str]) {
    let lead = lead(paste);
    assert!(parts.iter().all(|part| lead.contains(part)), "{parts:?}: {lead}");
}

const CAUGHT_UP: &str = "Information for Consumer ORDERS > packer created 2026-03-01 08:00:00
Configuration:
  Pull Mode: true
  Ack Policy: Explicit
  Ack Wait: 30s
  Replay Policy: Instant
  Maximum Deliveries: 4
State:
  Last Delivered Message: Consumer sequence: 900 Stream sequence: 900 Last delivery: 2h0m0s ago
  Acknowledgment floor: Consumer sequence: 900 Stream sequence: 900
  Outstanding Acks: 0 out of maximum 40
  Redelivered Messages: 0
  Unprocessed Messages: 0
  Waiting Pulls: 0 of maximum 512
";

fn waiting() -> String {
    CAUGHT_UP.replace("Unprocessed Messages: 0", "Unprocessed Messages: 731")
}

#[test]
fn a_consumer_gets_its_state_with_numbers() {
    assert_leads(CAUGHT_UP, &["packer is caught up"]);
    assert!(!lead(CAUGHT_UP).contains("No findings"));
    assert_leads(&waiting(), &["Unconfirmed", "no client pulling", "731", "2 h ago"]);
    let busy = waiting().replace("2h0m0s", "1s");
    assert!(lead(&busy).starts_with("Consumer ORDERS > packer has 731 unprocessed"));
    assert_leads(&busy.replace("731", "73,100"), &["Unconfirmed", "is behind", "73,100"]);
    let paused = waiting() + "  Paused Until: 2026-04-01 08:00:00 (3h0m0s remaining)\n";
    assert_leads(&paused, &["packer is paused", "731"]);
    let failed = CAUGHT_UP.replace("Redelivered Messages: 0", "Redelivered Messages: 9");
    assert_leads(&failed, &["given up on 9 messages"]);
    let held = CAUGHT_UP.replace("900 Stream sequence: 900\n", "3 Stream sequence: 3\n");
    assert_leads(&held, &["Unconfirmed", "max_deliver", "sequence 3"]);
    let slow = held.replace("Acks: 0", "Acks: 1").replace("2h0m0s", "1s");
    assert_leads(&slow, &["ack floor at sequence 3", "900"]);
}

#[test]
fn the_ack_limit_is_told_once() {
    for limit in [1, 40] {
        let acks = format!("{limit} out of maximum {limit}");
        let lead = lead(&waiting().replace("0 out of maximum 40", &acks));
        assert_eq!(lead.matches("max_ack_pending").count(), 1, "{lead}");
    }
}

#[test]
fn a_filter_is_compared_with_the_subjects_of_its_stream() {
    let with_filter = |filter: &str| {
        let own = CAUGHT_UP.replace("true\n", &format!("true\n  Filter Subject: {filter}\n"));
        printed("healthy/stream-info-ORDERS.txt") + &own
    };
    assert_leads(&with_filter("odrers.new"), &["matches no subject"]);
    assert_leads(&with_filter("*.new"), &["caught up"]);
}

#[test]
fn a_lone_section_is_judged() {
    assert_leads(waiting().split_once("Deliveries: 4\n").unwrap().1, &["no client", "731"]);
    let cluster = "Cluster Information:\nName: west\nLeader: w1\nReplica: w2, current, seen 0.2s ago\n\
                   Replica: w3, outdated, seen 0.3s ago, 770,000 operations behind\n";
    assert_leads(cluster, &["lagging replica on w3"]);
    assert_leads(&cluster.replace("770,000", "770"), &["Unconfirmed", "w3", "770"]);
    for title in ["Mirror", "Source"] {
        let section = format!("{title} Information:\nStream Name: HUB\nLag: 0\nLast Seen: never\n");
        assert_leads(&section, &["never seen its source HUB"]);
        assert_leads(&section.replace("never", "3h2m1s"), &["no contact with its source HUB"]);
        assert_leads(&section.replace("never", "0.1s").replace("Lag: 0", "Lag: 640,000"), &["HUB"]);
    }
}

#[test]
fn trouble_that_the_tool_states_is_named_alone_and_beside_other_output() {
    let cases = [
        ("╭───╮\n│ Inaccessible S │\n│ treams │\n├───┤\n│ AA │ BB │ │ │\n╰───╯\n", "AA, BB"),
        ("CRITICAL MAIL Crit:1 lagged Warn:old OK:3 peers | peers=3\n", "MAIL: 1 lagged; old."),
        (
            "MAIL: WARNING\n\nStatus Detail\n\n│ Status │ Message │\n│ Warning │ old │\n",
            "MAIL: old",
        ),
        ("|Stream Replica|Raft|Status|\n|AA|S-1|IN SYNC|\n|BB|S-2|UNSYNCED|\n", "(UNSYNCED): BB."),
    ];
    for (paste, named) in cases {
        assert_leads(paste, &[named]);
        assert!(!lead(paste).contains("Nothing could be checked"), "{paste}");
        assert_leads(&(printed("healthy/stream-ls.txt") + paste), &[named]);
    }
    assert!(!lead("CRITICAL our orders are late\n").contains("server check"));
}

#[test]
fn a_server_list_counts_the_servers_that_did_not_answer() {
    let whole = printed("healthy/server-list.txt");
    assert_leads(&whole, &["output of `nats server list`"]);
    assert!(!lead(&whole).contains("did not answer"));
    let two: String = whole.split_inclusive('\n').filter(|row| !row.contains("│ n3 ")).collect();
    assert_leads(&two, &["Unconfirmed", "did not answer", "2 of the 3"]);
    assert_leads(&format!("$ nats server list 5\n{whole}"), &["3 of 5"]);
    assert!(!lead(&format!("$ nats server list 2\n{two}")).contains("did not answer"));
}

#[test]
fn jsz_says_that_jetstream_is_disabled_and_how_many_servers_there_are() {
    let jsz = |rest: &str| {
        let usage = r#""memory":0,"storage":0,"accounts":0,"api":{},"streams":0"#;
        format!(r#"{{"server_id":"NAB","now":"2026-03-01T08:00:00Z",{usage},{rest}}}"#)
    };
    assert_leads(&jsz(r#""disabled":true"#), &["JetStream is disabled"]);
    let follower = jsz(r#""meta_cluster":{"name":"west","leader":"w1","cluster_size":3}"#);
    assert_leads(&follower, &["1 of 3 servers"]);
}

#[test]
fn an_unnamed_account_that_two_servers_describe_is_one() {
    let info = |server: &str| {
        format!(
            "Connection Information:\nConnected Server ID: N{server}\nConnected Server Name: {server}\n\
             JetStream Account Information:\nMemory: 0 B of Unlimited\nStorage: 99 MiB of 100 MiB\nStreams: 2 of Unlimited\n"
        )
    };
    let lead = lead(&(info("w1") + &info("w2")));
    assert_eq!(lead.matches("unnamed").count(), 1, "{lead}");
}
