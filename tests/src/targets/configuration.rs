//! The fuzz target for server configuration, and its composed seeds.

use std::cell::OnceCell;

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::report::Subject;
use nats_hindsight_analyzer::settings::CheckSettings;
use nats_hindsight_conf::{Content, Encoding, Input, ServerConfig, read};
use nats_hindsight_verdict::configured::{ConfiguredServer, Setup};
use nats_hindsight_verdict::releases::Release;

/// Any text, read as server configuration. What follows a form feed is a second file, which the first can include.
/// The result does not depend on the order of the files.
///
/// # Panics
/// If the reader has a defect.
pub fn conf(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let (main, part) = text.split_once('\u{c}').unwrap_or((&text, ""));
    let load = |name: &str| {
        let text = if name == "part.conf" { part } else { main };
        Some(Content { text: text.to_owned(), encoding: Encoding::Plain })
    };
    let [one, other] = ["nats.conf", "part.conf"].map(|name| Input { name, is_candidate: true });
    let reading = read(&[one, other], &load);
    assert_eq!(reading, read(&[other, one], &load));
    judge(&reading.servers);
}

/// Runs the rules without the engine, which would turn a panic into `unknown`. Returns the codes of those that ran.
pub(super) fn judge(configs: &[ServerConfig]) -> Vec<&'static str> {
    if configs.is_empty() {
        return Vec::new();
    }
    let servers: Vec<_> = configs
        .iter()
        .map(|config| {
            let subject =
                Subject::Server { cluster: config.label.clone(), server: config.label.clone() };
            ConfiguredServer { config, subject, processes: Vec::new() }
        })
        .collect();
    let (options, mut codes) = (Options::default(), Vec::new());
    for check in &options.checks {
        let Some(rule) = check.config_rule() else { continue };
        let settings = CheckSettings::new(check, &options.settings);
        rule(&Setup {
            servers: &servers,
            running: &[],
            view: None,
            time: None,
            target: Some(Release(2, 12, 0)),
            release_matches: &OnceCell::new(),
            settings,
        });
        codes.push(check.code);
    }
    codes
}

const FORMS: [&str; 6] = [
    "server_name: $POD\nport: 4222\ninclude part.conf\n",
    "It fails with this:\n```\nlisten: 127.0.0.1:4222\njetstream {\n  ...\n}\n```\n",
    "$ nats-server -js -sd /data -c part.conf\n",
    "services:\n  a:\n    image: nats:2.12\n    command: -c /n.conf\n    volumes: ['./part.conf:/n.conf']\n",
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  nats.conf: |\n    {\"port\": 4222}\n",
    "config:\n  jetstream:\n    enabled: true\n  merge:\n    max_payload: << 2MB >>\n",
];

const PARTS: [&str; 3] = [
    "jetstream { store_dir: \"/d\\x61ta\", max_file: 2Gi } # store\nping_interval: '2m'\n",
    "U = {user: a, password: $2a$11$b}\r\naccounts { A { users: [$U] } }\r\n",
    "cluster {\n  name: c; port: 6222\n  routes = [nats://u:p@a:6222\n  ]\n}\n",
];

/// Each form of configuration, with each second file.
pub fn configurations() -> Vec<Vec<u8>> {
    FORMS
        .iter()
        .flat_map(|form| PARTS.map(|part| format!("{form}\u{c}{part}").into_bytes()))
        .collect()
}
