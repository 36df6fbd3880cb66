use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::table::{Scalar, Shape, TABLE};
use super::*;
use crate::Origin;
use crate::syntax::{Surroundings, Text, parse};

struct Nothing;

impl Surroundings for Nothing {
    fn include(&self, _: &Text, _: &str) -> Option<Text> {
        None
    }

    fn variable(&self, _: &str) -> Option<String> {
        None
    }
}

fn words(line: &str) -> Vec<Argument> {
    line.split_whitespace()
        .map(|it| Argument { text: Some(it.into()), place: Place::default() })
        .collect()
}

fn server(file: &str, line: &str) -> ServerConfig {
    let text = Text {
        name: "a.conf".into(),
        file: "a.conf".into(),
        first_line: 1,
        content: format!("{file}\n").into(),
    };
    read(&parse(&text, &Nothing), &words(line), &mut Secrets::default())
}

fn assert_hidden(file: &str, line: &str) {
    let json = serde_json::to_string(&server(file, line)).unwrap();
    assert!(!json.contains("hunter"), "{file} {line}\n{json}");
}

#[test]
fn every_sample_is_read_without_a_flaw() {
    for sample in key_samples() {
        let config = server(&sample.text, "-c a.conf");
        let rows = config.settings.rows();
        assert_eq!(config.flaws, [], "{}", sample.text);
        assert!(
            !rows.is_empty()
                && rows.iter().all(|it| is_declared(&it.key) && it.value != Value::Unknown),
            "{}",
            sample.text
        );
    }
    for key in TABLE.flags.values().flat_map(|it| it.split(' ')) {
        assert!(is_declared(key) || ["config", "exit", "exit_with_value"].contains(&key), "{key}");
    }
}

#[test]
fn notations_are_normalized() {
    for (file, line, path, value) in [
        ("listen: '[::1]:4'", "", "host", Value::Host("::1".into())),
        ("https: 'a:8'", "", "https_port", Value::Number(8)),
        ("MAX_CONN: 3", "", "max_connections", Value::Number(3)),
        ("jetstream { enabled: false }", "", "jetstream", Value::Switch(false)),
        ("jetstream { max_file: '1K' }", "-js", "jetstream.max_file_store", Value::Bytes(1024)),
        ("store_dir: /a", "", "jetstream.store_dir", Value::Path("/a".into())),
        ("", "-sd /a", "jetstream", Value::Switch(false)),
        ("", "-sd /a -c missing", "jetstream", Value::Unknown),
        ("accounts { A { jetstream: enabled } }", "", "accounts.A.jetstream", Value::Switch(true)),
        (
            "cluster { permissions { import: a } }",
            "",
            "cluster.permissions.publish.allow.0",
            Value::Subject("a".into()),
        ),
        ("ping_interval: '1m0.5s'", "", "ping_interval", Value::Nanoseconds(60_500_000_000)),
        ("port: 1", "-p 2 --port=3", "port", Value::Number(3)),
        ("", "-cluster nats://a:-1", "cluster.port", Value::Number(-1)),
    ] {
        let config = server(file, line);
        assert_eq!(config.flaws, [], "{file} {line}");
        assert_eq!(config.settings.get(path).unwrap().value, value, "{file} {line}");
    }
}

#[test]
fn a_password_in_a_url_equals_the_same_one_elsewhere() {
    let file = "cluster { authorization { user: u } }\ngateway { gateways: [{ url: 'nats://u:a%2Fb@h:1' }] }";
    let settings = server(file, "--pass a/b --cluster nats://h:2").settings;
    let Value::Url(url) = &settings.get("gateway.gateways.0.urls.0").unwrap().value else {
        panic!("no URL")
    };
    let password = settings.get("authorization.password").unwrap();
    assert_eq!(password.value, Value::Secret(url.password.unwrap()));
    assert_eq!(password.origin, Origin::Flag);
    assert_eq!(settings.get("cluster.authorization.user"), None);
}

#[test]
fn mistakes_are_flaws() {
    for (file, line, key, kind) in [
        ("jetstream { stor_dir: a }", "", "jetstream", "Some(\"store_dir\")"),
        ("port: 1\nUNUSED: a", "", "", "UnknownKey"),
        ("", "--max_payload 1", "max_payload", "UnknownFlag"),
        ("", "-js true", "", "UnknownFlag"),
        ("jetstream { store: a }", "-sd b", "jetstream.store_dir", "FlagConflict"),
        ("max_payload: '8MB'", "", "max_payload", "WrongType"),
        ("lame_duck_duration: 2m", "", "lame_duck_duration", "WrongType"),
        ("jetstream { store: a }\njetstream: on", "", "jetstream", "[\"jetstream.store_dir\"]"),
        (
            "authorization { users: [{user: a}], users: [{user: b}] }",
            "",
            "authorization.users",
            "Replaced",
        ),
        ("port: 1\nlisten: 2", "", "port", "Aliases"),
        ("cluster { routes: ['nats://$U:$P@h:1'] }", "", "cluster.routes.*", "Unexpanded"),
        ("ping_interval: 2m", "", "ping_interval", "seconds: 2000000"),
        ("server_name: a\nlog_file: $server_name", "", "server_name", "UsedAsVariable"),
        ("max_payload: 8mbi", "", "max_payload", "DroppedValue"),
    ] {
        let flaws = server(file, line).flaws;
        assert!(
            matches!(&*flaws, [it] if it.key == key && format!("{it:?}").contains(kind)),
            "{file} {line}: {flaws:?}"
        );
    }
}

#[test]
fn harmless_text_has_no_flaw() {
    for file in [
        "port: 'a'\nport: 2",
        "PORT: 1\nport: $PORT",
        "ADMIN: { publish: a }",
        "port: 1\nresolver { type: full, other: 1 }",
        "system_account: '$SYS'\nauthorization { user: '$ecret', password: 'pa$SWORD' }",
        "leaf { remotes: [{ creds: '$HOME/a' }] }\nleafnodes { port: 1 }",
        "authorization { users: [{user: a}], users: [{user: b}, {user: a}] }",
        "jetstream { store: a }\njetstream {\ninclude missing.conf\n}",
        "accounts { P: a, A { users: [{ user: $P }] } }",
    ] {
        assert_eq!(server(file, "").flaws, [], "{file}");
    }
}

#[test]
fn placeholders_are_holes() {
    for value in ["***", "<port>", "REDACTED", "[REDACTED]", "xxx", "'{{ x }}'"] {
        let config = server(&format!("port: {value}"), "");
        assert_eq!(config.flaws, [], "{value}");
        assert_eq!(config.holes[0].kind, HoleKind::Placeholder);
        assert!(config.digest.is_none());
    }
    assert!(server("mappings { 'a.*': 'b.{{wildcard(1)}}' }", "--pass ***").digest.is_some());
}

#[test]
fn command_lines_name_their_file_and_purpose() {
    assert_eq!(config_path(&words("-c a --config=b --pass -c")).unwrap().text.unwrap(), "b");
    assert!(starts_server(&words("-V --name -t")));
    assert!(["-t", "--signal reload", "version"].iter().all(|it| !starts_server(&words(it))));
}

#[test]
fn rows_and_flaws_are_limited() {
    let node = |line| Node { data: Data::Bool(true), place: Place { line, ..Place::default() } };
    let list = Node { data: Data::List((0..1000).map(node).collect()), place: Place::default() };
    let mut secrets = Secrets::default();
    let mut reader = Reader::new(&Parsed::default(), &[], &mut secrets);
    reader.steps = MAX_STEPS - 501;
    assert_eq!(
        reader.setting(ROOT.get("server_tags").unwrap(), &list).unwrap().children.len(),
        500
    );
    assert_eq!(reader.flaws.len(), MAX_FLAWS);
    assert_eq!(reader.holes[0].kind, HoleKind::Limit);
}

fn plant(parent: &Key, frame: &str) {
    for key in &parent.children {
        let frame = samples::nest(frame, parent, key.name);
        let mut values = vec![
            "'a\npassword: hunter'",
            "'a,pass:hunter'",
            "'nats://hunter:1/hunter@h:1'",
            "$hunter",
            "{ hunter: 1 }",
        ];
        let is_public =
            [Scalar::Name, Scalar::Host, Scalar::Path, Scalar::Subject, Scalar::Address]
                .into_iter()
                .any(|it| key.takes(it));
        if key.shape == Shape::Scalar && !is_public {
            values.push("hunter");
        }
        for value in values {
            assert_hidden(&frame.replace('%', value), "");
        }
        plant(key, &frame);
    }
}

#[test]
fn no_secret_leaves_from_any_position() {
    plant(&ROOT, "%");
    for flag in TABLE.flags.keys().flat_map(|it| it.split(' ')) {
        assert_hidden("", &format!("--{flag}=hunter://hunter:hunter@h:1 hunter --hunter"));
    }
}

#[test]
fn a_url_that_ends_inside_its_password_has_no_host() {
    for start in ["u:a@hunter.b", "u:a@hunter.b:12", "hunter:12"] {
        for end in [";#", ",#", " #", ";//", "'#", "; # "] {
            let url = format!("nats://{start}{end}c@h:1");
            assert_hidden(&format!("leaf {{ remotes: [{{\nurl: {url}\n}}] }}"), "");
            assert_hidden(&format!("U: {url}\ncluster {{ routes: [$U] }}"), "");
        }
        assert_hidden(&format!("cluster {{ routes: [\n'nats://{start}'#c@h:1'\n] }}"), "");
    }
    assert_hidden("", "--routes nats://u:a@hunter.b");
    for line in
        ["nats://u:p@a:1,nats://u:p@b:1", "nats://a:1 # nats://u:p@b:1", "'nats://a:1' # ops@b.org"]
    {
        let settings = server(&format!("cluster {{ routes: [\n{line}\n] }}"), "").settings;
        assert!(
            matches!(&settings.list("cluster.routes")[0].value, Value::Url(url) if url.host == "a"),
            "{line}"
        );
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn no_part_of_a_password_leaves_a_url(password in "(hunter|@hunter|[@:/#?,; %=}\\]'\"é1]){1,6}") {
        let url = format!("nats://hunter:{password}@h:1");
        for quote in ["", "'"] {
            assert_hidden(&format!("cluster {{ routes: [{quote}{url}{quote}] }}"), "");
            assert_hidden(&format!("leaf {{ remotes: [{{\nurl: {quote}{url}{quote}\n}}] }}"), "");
        }
        assert_hidden("", &format!("--routes {url} --cluster {url}"));
    }
}
