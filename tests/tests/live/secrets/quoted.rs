//! Real servers and the real `nats` tool print marked secrets, and no output of ours repeats them.

use std::fs::{self, File};
use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use nats_hindsight_testkit::{
    Account, PATIENCE, Process, System, V2_10, Validity, fetch, free_port, hindsight, nats_binary,
    server_binary, wait_until,
};
use nats_hindsight_tests::bundles::sorted_entries;
use nats_hindsight_tests::outputs::Outputs;
use rustix::process::Signal;
use tempfile::TempDir;

use super::VERSIONS;
use crate::recorder::{Any, without_nats_settings};

const MARK: &str = "PLANTED";

/// Each option that takes a secret, which is `%`. `LISTEN` is a free port, and `PEER` one of the test that stays silent.
const OPTIONS: [&str; 20] = [
    "authorization { user: a, password: % }",
    "authorization { token: % }",
    "authorization { users: [{ user: a, password: % }] }",
    "accounts { A { users: [{ user: a, password: % }] } }",
    "jetstream { store_dir: store, key: % }",
    "jetstream { store_dir: store, key: k, prev_key: % }",
    "cluster { name: c, LISTEN, authorization { user: a, password: % } }",
    "cluster { name: c, LISTEN, routes: [\"nats://a:%@PEER\"] }",
    "gateway { name: c, LISTEN, authorization { user: a, password: % } }",
    "gateway { name: c, LISTEN, gateways: [{ name: d, url: \"nats://a:%@PEER\" }] }",
    "leafnodes { LISTEN, authorization { user: a, password: % } }",
    "leafnodes { LISTEN, authorization { users: [{ user: a, password: % }] } }",
    "leafnodes { remotes: [{ url: \"nats://a:%@PEER\" }] }",
    "leafnodes { remotes: [{ url: \"nats://%@PEER\" }] }",
    "websocket { LISTEN, no_tls: true, authorization { user: a, password: % } }",
    "websocket { LISTEN, no_tls: true, authorization { token: % } }",
    "jetstream { store_dir: store }, mqtt { LISTEN, authorization { user: a, password: % } }",
    "jetstream { store_dir: store }, mqtt { LISTEN, authorization { token: % } }",
    "KEY: %, jetstream { store_dir: store, key: $KEY }",
    "jetstream { store_dir: store, cipher: aes, encryption_key: \"a b, new=% c\" }",
];

/// Configurations that no release accepts, some because it lacks the option.
const MISTAKES: [&str; 18] = [
    "authorization { users: [\"a:%\"] }",
    "authorization { users: { user: a, password: % } }",
    "authorization { user: a, password: $% }",
    "authorization { user: a, password: x,% y }",
    "authorization { user: a, password: \"x\"% }",
    "authorization { users: [{ nkey: % }] }",
    "authorization { auth_callout { issuer: %, xkey: % } }",
    "accounts { A { nkey: % } }",
    "cluster { name: c, LISTEN, routes: [\"nats://a:% #@PEER\"] }",
    "gateway { name: c, LISTEN, gateways: [\"a:%@PEER\"] }",
    "leafnodes { remotes: [{ url: \"nats://PEER\", nkey: % }] }",
    "leafnodes { remotes: [{ url: \"ws://PEER\", proxy { url: \"http://a:%/@PEER\", password: % } }] }",
    "jetstream { store_dir: store, cipher: % }",
    "jetstream { store_dir: store, tpm { encryption_password: [%], srk_password: [%] } }",
    "tls { cert_file: %, key_file: % }",
    "operator: %",
    "resolver: MEMORY, resolver_preload { A: % }, default_sentinel: %",
    "resolver: \"URL(http://a:%/@PEER/?t=%)\"",
];

/// A server whose standard error is a file of the ticket.
struct Server {
    process: Process,
    folder: TempDir,
    log: PathBuf,
    config: String,
    port: u16,
    monitor: u16,
    _peer: TcpListener,
}

impl Server {
    fn start(version: &str, ticket: &Path, name: &str, options: &str) -> Any<Self> {
        let (folder, log) = (tempfile::tempdir()?, ticket.join(format!("{name}.log")));
        let (port, monitor, peer) = (free_port()?, free_port()?, TcpListener::bind("127.0.0.1:0")?);
        let options = options
            .replace("LISTEN", &format!("listen: 127.0.0.1:{}", free_port()?))
            .replace("PEER", &peer.local_addr()?.to_string())
            .replace('%', &format!("{MARK}1"));
        let config = format!(
            "server_name: {name}\nlisten: 127.0.0.1:{port}\nhttp: 127.0.0.1:{monitor}\n{options}\n"
        );
        fs::write(folder.path().join("s.conf"), &config)?;
        let mut command = Command::new(server_binary(version)?);
        command.args(["-c", "s.conf"]).current_dir(&folder).stderr(File::create(&log)?);
        let process = Process::spawn(name, command.stdin(Stdio::null()))?;
        Ok(Self { process, folder, log, config, port, monitor, _peer: peer })
    }

    fn wait_for(&self, words: &str) -> Any<()> {
        Ok(wait_until(words, PATIENCE, || {
            let log = fs::read_to_string(&self.log).unwrap_or_default();
            if log.contains(words) { Ok(()) } else { Err(log) }
        })?)
    }

    /// Waits until the server has accepted or refused the configuration.
    fn reload(&mut self, config: &str) -> Any<()> {
        self.wait_for("Server is ready")?;
        fs::write(self.folder.path().join("s.conf"), config)?;
        self.process.signal(Signal::HUP)?;
        self.wait_for(" server configuration")
    }

    /// Sends something for which the server closes the connection.
    fn send(&self, protocol: &str) -> Any<()> {
        let mut client = TcpStream::connect(("127.0.0.1", self.port))?;
        client.set_read_timeout(Some(PATIENCE))?;
        client.write_all(protocol.replace('%', MARK).as_bytes())?;
        // It may reset the connection instead.
        let _ = client.read_to_end(&mut Vec::new());
        Ok(())
    }
}

/// Searches all outputs for the mark, which at least so many files of the ticket must have.
fn assert_no_secret(ticket: &Path, marked_files: usize, kept: &[&str]) -> Any<()> {
    let files = sorted_entries(ticket);
    let marked = files.iter().filter(|it| fs::read_to_string(it).unwrap().contains(MARK)).count();
    assert!(marked >= marked_files, "only {marked} files have a secret");
    let outputs = Outputs::of_all_commands(&hindsight()?, ticket)?;
    outputs.assert_lack(MARK);
    outputs.assert_have(kept);
    Ok(())
}

#[test]
fn a_reload_with_a_changed_secret_names_only_the_option() -> Any<()> {
    for version in VERSIONS {
        let ticket = tempfile::tempdir()?;
        for (number, option) in OPTIONS.iter().enumerate() {
            let mut server = Server::start(version, ticket.path(), &format!("s{number}"), option)?;
            server.reload(&server.config.replace(&format!("{MARK}1"), &format!("{MARK}2")))?;
        }
        let kept = ["for JetStreamKey", "for Gateway", "for LeafNode", "for Websocket", "for MQTT"];
        assert_no_secret(ticket.path(), 9, &kept)?;
    }
    Ok(())
}

#[test]
fn an_invalid_configuration_is_reported_without_its_values() -> Any<()> {
    for version in VERSIONS {
        let [starts, reloads] = [tempfile::tempdir()?, tempfile::tempdir()?];
        for (number, mistake) in MISTAKES.iter().enumerate() {
            let name = format!("s{number}");
            let mut refused = Server::start(version, starts.path(), &name, mistake)?;
            refused.process.wait_exit(PATIENCE)?;
            Server::start(version, reloads.path(), &name, "")?.reload(&refused.config)?;
        }
        let kept =
            ["s.conf:4:", "Expected user entry", "on line 4 can not be found", "parsing route url"];
        assert_no_secret(starts.path(), 10, &kept)?;
        assert_no_secret(reloads.path(), 10, &kept)?;
    }
    Ok(())
}

#[test]
fn failed_logins_and_errors_of_the_tool_are_reported_without_credentials() -> Any<()> {
    let seed = format!("SUA{MARK}{}", "A".repeat(48));
    for version in VERSIONS {
        let ticket = tempfile::tempdir()?;
        let options = "authorization { token: % }, jetstream { store_dir: store }";
        let server = Server::start(version, ticket.path(), "s1", options)?;
        server.wait_for("Server is ready")?;
        for _ in 0..15 {
            server.send("CONNECT {\"auth_token\":\"%\"}\r\n")?;
            server.send(&format!(
                "CONNECT {{\"pass\":\"%\",\"name\":\"{}\"}}\r\n",
                "n".repeat(5_000)
            ))?;
            server.send("CONNECT {\"auth_token\":\"%1\"}\r\nX %\r\n")?;
            server.send("CONNECT {\"auth_token\":\"%1\"}\r\nPUB a b c %\r\n")?;
        }
        let calls = [
            "-s nats://HOST --user a --password % stream ls",
            "-s nats://%@HOST stream ls",
            "-s nats://a:%#x@HOST stream ls",
            "-s nats://a:%/%@HOST stream ls",
            "-s nats://HOST --nkey SEED stream ls",
            "-s nats://HOST --creds % stream ls",
            "-s nats://HOST --tlscert % --tlskey % stream ls",
            "-s nats://%1@HOST account info",
            "-s nats://%1@HOST stream add S --subjects s --defaults --metadata api_key=% --description db://a:%@h",
        ];
        for (number, call) in calls.iter().enumerate() {
            let call = call.replace("HOST", &format!("127.0.0.1:{}", server.port));
            let call = call.replace('%', MARK).replace("SEED", &seed);
            let mut command = Command::new(nats_binary()?);
            without_nats_settings(&mut command);
            let output = command.args(call.split(' ')).stdin(Stdio::null()).output()?;
            let text = [format!("$ nats {call}\n").into_bytes(), output.stdout, output.stderr];
            fs::write(ticket.path().join(format!("nats-{number}.txt")), text.concat())?;
        }
        for (name, query) in
            [("varz", ""), ("connz", "auth=1&state=closed"), ("jsz", "streams=1&config=1")]
        {
            let (_, reply) = fetch(server.monitor, &format!("/{name}?{query}"))?;
            fs::write(ticket.path().join(format!("{name}.json")), reply)?;
        }
        let kept = [
            "CONN_003",
            "maximum control line",
            "invalid port",
            "no such file",
            "db://[REDACTED]@h",
        ];
        assert_no_secret(ticket.path(), calls.len() + 2, &kept)?;
    }
    Ok(())
}

/// Later releases hide the JWT of a bearer themselves.
#[test]
fn a_saved_list_of_connections_loses_the_signature_of_a_bearer_token() -> Any<()> {
    let builder = System::builder().standalone("s1", V2_10).operator_mode();
    let system = builder.account(Account::new("APP").bearer("web")).start()?;
    let jwt = system.creds("APP", "web", Validity::Forever)?.jwt;
    let mut client = TcpStream::connect(system.address("s1")?.trim_start_matches("nats://"))?;
    write!(client, "CONNECT {{\"jwt\":\"{jwt}\"}}\r\nPING\r\n")?;
    let connz = wait_until("the client is listed", PATIENCE, || {
        let connz = system.monitor("s1", "/connz?auth=1").map_err(|it| it.to_string())?.to_string();
        if connz.contains(&jwt) { Ok(connz) } else { Err(connz) }
    })?;
    let ticket = tempfile::tempdir()?;
    fs::write(ticket.path().join("connz.json"), connz)?;
    let outputs = Outputs::of_all_commands(&hindsight()?, ticket.path())?;
    let (claims, signature) = jwt.rsplit_once('.').unwrap();
    outputs.assert_lack(signature);
    outputs.assert_have(&[claims]);
    Ok(())
}
