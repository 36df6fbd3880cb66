//! `SERVER_007` and `CONN_003`: who gets in, and who is refused.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;

use nats_hindsight_snapshot::wire::is_anonymous_user;
use nats_hindsight_testkit::{
    Authority, Client, Login, PATIENCE, Result, System, V2_10_PATCHED, V2_14, V2_15, wait_until,
};

use super::{judge, record, record_http, told};

const SYSTEM_ACCOUNT: &str = "accounts { $SYS { users: [{ user: sys, password: sys }] } }";

fn start(version: &str, configuration: &str) -> System {
    System::builder().standalone("s1", version).open().extra(configuration).start().unwrap()
}

fn connect(system: &System, user: Option<&str>) -> Result<Client> {
    let port = system.address("s1")?.rsplit(':').next().unwrap().parse().unwrap();
    let user = user.map(|user| (user.to_owned(), user.to_owned()));
    Client::connect(&Login { port, user, creds: None })
}

/// Waits until the server lists this many connections that ended for a reason.
fn wait_for_closed(system: &System, reason: &str, count: usize) {
    let wait = wait_until("the server lists the closed connections", PATIENCE, || {
        let list = system.monitor("s1", "/connz?state=closed&auth=1").map_err(|e| e.to_string())?;
        let all = list["connections"].as_array().into_iter().flatten();
        let ended = all.filter(|one| one["reason"] == reason).count();
        (ended >= count).then_some(()).ok_or_else(|| list.to_string())
    });
    wait.unwrap();
}

/// The verdicts of `SERVER_007` on an epoch that is recorded as the system user.
fn verdicts(system: &System) -> Vec<String> {
    let address = system.address("s1").unwrap();
    let url = format!("nats://sys:sys@{}", address.trim_start_matches("nats://"));
    let judged = judge(record(["--server", &url]).path(), &["SERVER_007"]);
    judged.verdicts("SERVER_007", &judged.subjects("SERVER_007")[0])
}

/// A server with only a system account, and an anonymous client of it.
fn open_server(version: &str) -> (System, Client) {
    // One generated name in fifty looks like a word, and then the verdict is `unknown`.
    let is_recognised = |(system, _): &(System, Client)| {
        let list = system.monitor("s1", "/connz?auth=1").unwrap();
        let users = list["connections"].as_array().unwrap().iter();
        users
            .filter_map(|one| one["authorized_user"].as_str())
            .any(|user| is_anonymous_user(user.as_bytes()))
    };
    let servers = (0..8).map(|_| start(version, SYSTEM_ACCOUNT)).map(|system| {
        let client = connect(&system, None).unwrap();
        (system, client)
    });
    servers.into_iter().find(is_recognised).unwrap()
}

#[test]
fn a_server_with_only_a_system_account_is_open_to_everybody() {
    for version in [V2_10_PATCHED, V2_15] {
        assert_eq!(
            verdicts(&start(version, SYSTEM_ACCOUNT)),
            ["unknown(login_unproven)"],
            "{version}"
        );
        let (system, client) = open_server(version);
        assert_eq!(system.monitor("s1", "/varz").unwrap()["auth_required"], true);
        // Over HTTP the open connections are listed, and as the system user those that ended.
        let judged = judge(record_http(&system, "s1").path(), &["SERVER_007"]);
        let finding = judged.finding("SERVER_007", &judged.subjects("SERVER_007")[0]);
        assert_eq!(finding.details["kind"], "only_system_account", "{version}");
        drop(client);
        wait_until("the server lists the client as closed", PATIENCE, || {
            let list = system.monitor("s1", "/connz?state=closed").unwrap();
            let mut all = list["connections"].as_array().into_iter().flatten();
            all.any(|one| one["name"] == "testkit").then_some(()).ok_or_else(|| list.to_string())
        })
        .unwrap();
        assert_eq!(verdicts(&system), ["finding"], "{version}");
    }
}

#[test]
fn an_authorization_block_beside_a_system_account_is_not_accused() {
    let users = "authorization { users: [{ user: nats-exporter, password: nats-exporter }] }";
    for version in [V2_10_PATCHED, V2_15] {
        let system = start(version, &format!("{SYSTEM_ACCOUNT}\n{users}"));
        let _client = connect(&system, Some("nats-exporter")).unwrap();
        assert_eq!(verdicts(&system), ["unknown(login_unproven)"], "{version}");
        assert!(connect(&system, None).is_err());
        wait_for_closed(&system, "Authentication Failure", 1);
        assert_eq!(verdicts(&system), ["ok"], "{version}");
    }
}

#[test]
fn failed_tls_handshakes_are_refusals_and_the_step_names_the_certificates() {
    let authority = Authority::new().unwrap();
    let own = authority.server().unwrap();
    let (cert, key) = (own.cert.display(), own.key.display());
    let system = start(V2_14, &format!("tls {{ cert_file: \"{cert}\", key_file: \"{key}\" }}"));
    let address = system.address("s1").unwrap();
    for _ in 0..15 {
        let mut client =
            BufReader::new(TcpStream::connect(address.trim_start_matches("nats://")).unwrap());
        client.read_line(&mut String::new()).unwrap();
        // A fatal alert `unknown_ca`, as from a client that does not trust the server.
        client.get_mut().write_all(&[21, 3, 3, 0, 2, 2, 48]).unwrap();
        drop(client.read_to_end(&mut Vec::new()));
    }
    wait_for_closed(&system, "TLS Handshake Failure", 15);
    let judged = judge(record_http(&system, "s1").path(), &["CONN_003"]);
    let subject = &judged.subjects("CONN_003")[0];
    assert_eq!(judged.finding("CONN_003", subject).severity.as_str(), "warning");
    let told = told(&judged, "CONN_003", subject);
    assert!(told.contains(" rejected ") && told.contains("TLS certificates"), "{told}");
}
