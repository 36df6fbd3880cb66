//! Each form in which configuration arrives, on composed texts.

use nats_hindsight_conf::{
    Content, Encoding, FlawKind, Form, HoleKind, Input, MAX_SERVERS, MemoryLimit, Reading, Role,
    ServerConfig, Value, read, without_configuration,
};
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

const FILE: &str = "server_name: a\nport: 4222\njetstream {\n  store_dir: /data\n}\n";

const COMPOSE: &str = r#"x-nats: &nats
  image: nats:2.11.4-alpine
  mem_limit: 1.5g
  volumes: ["store:/data", "./conf/base.conf:/etc/nats/nats-server.conf:ro"]
services:
  one:
    <<: *nats
    environment: [NAME=first, GOMEMLIMIT=1GB]
  two:
    <<: *nats
    command: -c /inline --name=${NAME} -js
    configs: [inline]
  idle:
    image: nats
configs:
  inline:
    content: |
      port: ${PORT}
      max_payload: 2048
"#;

const CONFIG_MAP: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: bus-conf\ndata:\n  nats.conf: |\n    server_name: $POD\n    port: 4222\n";

const WORKLOAD: &str = "apiVersion: apps/v1
kind: StatefulSet
metadata: {name: bus}
spec:
  replicas: 3
  template:
    spec:
      containers:
      - image: nats:2.12
        args: [-c, /etc/bus/nats.conf]
        env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
        volumeMounts: [{name: conf, mountPath: /etc/bus}, {name: js, mountPath: /data}]
      volumes: [{name: conf, configMap: {name: bus-conf}}]
  volumeClaimTemplates:
  - {metadata: {name: js}, spec: {resources: {requests: {storage: 2Gi}}}}
---
apiVersion: v1
kind: Pod
metadata: {name: bus-0, ownerReferences: [{kind: StatefulSet, name: bus}]}
spec:
  containers: [{image: nats, args: [-js]}]
";

const VALUES: &str = "cluster:\n  enabled: true\nconfig:\n  jetstream:\n    enabled: true\n  merge:\n    max_payload: << 2MB >>\n";

fn encoded(files: &[(&str, &str)], encoding: Encoding) -> Reading {
    let inputs: Vec<_> = files.iter().map(|(name, _)| Input { name, is_candidate: true }).collect();
    read(&inputs, &|name| {
        files.iter().find(|it| it.0 == name).map(|it| Content { text: it.1.to_owned(), encoding })
    })
}

fn servers(files: &[(&str, &str)]) -> Vec<ServerConfig> {
    encoded(files, Encoding::Plain).servers
}

#[track_caller]
fn only(files: &[(&str, &str)]) -> ServerConfig {
    let mut servers = servers(files);
    assert_eq!(servers.len(), 1, "{files:?}");
    servers.remove(0)
}

fn labels(files: &[(&str, &str)]) -> Vec<String> {
    servers(files).iter().map(|it| it.label.to_string()).collect()
}

fn place(server: &ServerConfig, key: &str) -> String {
    server.settings.get(key).map(|it| it.place.to_string()).unwrap_or_default()
}

#[test]
fn files_are_known_by_content() {
    assert!(only(&[("attachment", FILE)]).is_whole());
    assert_eq!(
        labels(&[("x", r#"{"server_name":"j","port":4222,"jetstream":{"store_dir":"/d"}}"#)]),
        ["j"]
    );
    let broken = only(&[("x", &format!("pid_file: ./pid\n{FILE}"))]);
    assert!(matches!(broken.flaws[0].kind, FlawKind::Syntax { .. }));
}

#[test]
fn the_source_of_a_config_map_is_no_further_server() {
    let source = "# kept beside the manifests\nserver_name: $POD\nport: 4222\n";
    assert_eq!(
        labels(&[("map.yaml", CONFIG_MAP), ("set.yaml", WORKLOAD), ("nats.conf", source)]),
        ["bus"]
    );
}

#[test]
fn letter_case_and_stray_keys_do_not_hide_a_file() {
    for text in [
        "Port: 4222\nJetStream { store_dir: /d }\n",
        "PORT: 4222\nJETSTREAM { STORE_DIR: /d }\n",
        "port: 4222\njetstream { store_dir: /d }\ncluster_id: old\n",
    ] {
        assert_eq!(place(&only(&[("a.conf", text)]), "jetstream.store_dir"), "a.conf:2");
    }
}

#[test]
fn damaged_yaml_is_named() {
    let reading =
        encoded(&[("compose.yml", "services:\n\tbus:\n\t\timage: nats\n")], Encoding::Plain);
    assert!(matches!(reading.roles["compose.yml"], Role::UnreadableYaml(Some(1 | 2))));
}

#[test]
fn a_reference_of_another_program_is_a_placeholder() {
    let server = only(&[(
        "a.conf",
        &format!("{FILE}authorization {{ token: \"${{vault://bus/token}}\" }}\n"),
    )]);
    assert_eq!((server.flaws.len(), server.holes[0].kind), (0, HoleKind::Placeholder));
}

#[test]
fn files_of_other_programs_are_no_servers() {
    for file in [
        ("nats.conf", "stream {\n server {\n  listen 4222;\n  server_name a;\n }\n}\n"),
        ("site.conf", "listen 80;\nserver_name a;\n"),
        ("redis.conf", "port 6379\nlogfile /x\nbind 0.0.0.0\n"),
        ("job.hcl", "job \"nats\" {\n  port = 4222\n  jetstream = true\n}\n"),
        ("app.yaml", "broker:\n  port: 4222\n  jetstream: true\n"),
        ("app.json", r#"{"host":"nats","port":4222,"jetstream":true}"#),
        ("varz", r#"{"server_name":"a","port":4222,"max_payload":1,"uptime":"1s"}"#),
        ("stan.conf", "port: 4222\nstreaming {\n id: a\n}\n"),
        ("context.json", r#"{"url":"nats://a:4222","jetstream_domain":"a"}"#),
        (
            "notes",
            "nats-server -js fails on start\nnats-server -c missing.conf\nnats-server --signal reload\n",
        ),
    ] {
        assert_eq!(servers(&[file]), [], "{}", file.0);
    }
}

#[test]
fn includes_resolve_among_the_inputs() {
    let (main, limits) = ("port: 4222\ninclude sub/limits.conf\n", "max_payload: 1024\n");
    for name in ["t.zip, entry sub/limits.conf", "t.zip, entry limits.conf"] {
        let server = only(&[("t.zip, entry n.conf", main), (name, limits)]);
        assert_eq!(place(&server, "max_payload"), format!("{name}:1"));
    }
    let files = [("a/n.conf", main), ("a/sub/limits.conf", limits), ("b/n.conf", main)];
    assert_eq!(labels(&files), ["a/n.conf", "b/n.conf"]);
    assert_eq!(servers(&files)[1].holes[0].kind, HoleKind::Include);
    assert!(!only(&[("n.conf", main), ("limits.conf", "include n.conf\n")]).is_whole());
}

#[test]
fn pasted_configuration_keeps_the_lines_of_its_ticket() {
    for (before, margin, after) in [
        ("```", "", "```"),
        ("", "    ", ""),
        ("", "> ", ""),
        ("$ cat nats.conf", "", "[1] [INF] Starting"),
    ] {
        let body = FILE.replace('\n', &format!("\n{margin}"));
        let ticket =
            format!("This is what we run:\n{before}\n{margin}{body}\n{after}\nCan you help us?\n");
        let server = only(&[("t.md", &ticket)]);
        assert_eq!((server.form, server.is_whole()), (Form::Pasted, true));
        assert_eq!(place(&server, "jetstream.store_dir"), "t.md:6");
        let rest = without_configuration("t.md", &ticket).unwrap();
        assert!(!rest.contains("/data") && rest.contains("help"));
    }
    assert_eq!(labels(&[("t", &format!("{FILE}\n{}", FILE.replace(": a", ": b")))]), ["a", "b"]);
    for (text, form) in
        [(COMPOSE, Form::Compose), (CONFIG_MAP, Form::Kubernetes), (VALUES, Form::HelmValues)]
    {
        assert_eq!(only(&[("t", &format!("Hello,\n```yaml\n{text}```\n"))]).form, form);
    }
}

#[test]
fn damage_from_pasting_and_templates_is_no_flaw() {
    for text in [
        "port: 4222\n...\njetstream { ... }\n",
        "Here it is:\nport: 4222\njetstream {\n store_dir: “/a b”\n",
        "port: {{ port }}\n{% if a %}\njetstream { domain: a }\n{% else %}\njetstream: false\n{% endif %}\n",
        "# for envsubst\nport: ${PORT}\nmax_payload: <our limit>\n",
    ] {
        assert_eq!(only(&[("t", text)]).flaws, [], "{text}");
    }
}

#[test]
fn command_lines_join_their_file_once() {
    let unit =
        "[Service]\nUser=nats\nExecStart=/usr/bin/nats-server -c /etc/n.conf \\\n  -m 8222\n";
    let server =
        only(&[("n.conf", FILE), ("n.service", unit), ("t", "$ nats-server -c n.conf &\n")]);
    assert!(server.has_command_line);
    assert_eq!(place(&server, "http_port"), "n.service:4");
    let run =
        "docker run -d --name nats -v $(pwd)/n.conf:/c.conf -v js:/data nats:2.10.7 -c /c.conf\n";
    let container = only(&[("n.conf", FILE), ("run.sh", run)]).container.unwrap();
    assert_eq!((container.release.as_deref(), container.mounts.len()), (Some("2.10.7"), 1));
}

#[test]
fn compose_services_have_their_files_variables_and_volumes() {
    let files = [("c.yml", COMPOSE), ("conf/base.conf", "server_name: $NAME\n")];
    assert_eq!(labels(&files), ["first", "two"]);
    let found = servers(&files);
    assert_eq!(place(&found[1], "max_payload"), "c.yml:19");
    assert_eq!(found[1].settings.get("port").unwrap().value, Value::Unknown);
    let [one, two] = [0, 1].map(|at| found[at].container.clone().unwrap());
    assert_eq!(one.memory_limit.unwrap().number(), Some(3 << 29));
    assert!(matches!(one.go_memory_limit, Some(MemoryLimit::Malformed(_))));
    assert_eq!([one.mounts[0].shared_volume, two.mounts[0].shared_volume], [Some(0); 2]);
}

#[test]
fn a_workload_and_its_pods_count_once() {
    let server = only(&[("map", CONFIG_MAP), ("set", WORKLOAD)]);
    assert_eq!((server.label.as_str(), place(&server, "port").as_str()), ("bus", "map:8"));
    let container = server.container.unwrap();
    assert_eq!((container.replicas, container.mounts[0].claim_bytes), (Some(3), Some(2 << 30)));
    assert_eq!(
        servers(&[("map", &CONFIG_MAP.replace("bus-conf", "other")), ("set", WORKLOAD)]),
        []
    );
    let json = "{\"metadata\":{\"name\":\"m\"},\n\"data\":{\"nats.conf\":\"\\n\\nport: 4222\"}}";
    assert_eq!(place(&only(&[("j", json)]), "port"), "j:2");
}

#[test]
fn values_get_the_defaults_of_the_chart() {
    let server = only(&[("v", VALUES)]);
    assert_eq!(server.settings.get("max_payload").unwrap().number(), Some(2 << 20));
    assert_eq!(server.settings.get("jetstream.max_file_store").unwrap().number(), Some(10 << 30));
    let flaws: Vec<_> = server.flaws.into_iter().map(|it| it.kind).collect();
    assert_eq!(flaws, [FlawKind::IgnoredByChart { instead: "config.cluster".into() }]);
    let patched = format!("{VALUES}  patch: [{{op: remove, path: /http_port}}]\n");
    assert_eq!(only(&[("v", &patched)]).holes[0].kind, HoleKind::Patch);
    let old =
        encoded(&[("v", "nats:\n  jetstream:\n    fileStorage: {size: 1Gi}\n")], Encoding::Plain);
    assert_eq!((old.servers.len(), old.roles["v"]), (0, Role::OtherChart));
}

#[test]
fn only_the_encoding_of_the_servers_own_file_matters() {
    assert_eq!(
        encoded(&[("n.conf", FILE)], Encoding::Utf16).servers[0].flaws[0].kind,
        FlawKind::Utf16
    );
    assert_eq!(encoded(&[("m", CONFIG_MAP)], Encoding::Utf16).servers[0].flaws, []);
    for text in [FILE, COMPOSE, CONFIG_MAP, VALUES] {
        assert_eq!(only(&[("x", text)]), only(&[("x", &text.replace('\n', "\r\n"))]));
    }
}

#[test]
fn limits_end_the_reading() {
    let levels: Vec<String> =
        (0..40).map(|at| format!("    a{0}: &a{0} [*a{at}, *a{at}]\n", at + 1)).collect();
    assert_eq!(servers(&[("v.yaml", &format!("{VALUES}    a0: &a0 x\n{}", levels.concat()))]), []);
    let many = encoded(&[("t", &FILE.repeat(MAX_SERVERS + 1))], Encoding::Plain);
    assert_eq!((many.servers.len(), many.roles["t"]), (MAX_SERVERS, Role::BeyondLimit));
}

fn damaged() -> impl Strategy<Value = String> {
    let texts = prop::sample::select(vec![FILE, COMPOSE, CONFIG_MAP, WORKLOAD, VALUES]);
    let marks = prop::sample::select(vec![
        "\n",
        "{",
        "}",
        "\"",
        "\\",
        "…",
        "é",
        "\u{a0}",
        "\u{feff}",
        "{{",
        "${",
        "\n> ",
        "\n```\n",
        "\ninclude a.conf\n",
        "\nnats-server -c a.conf\n",
    ]);
    (texts, prop::collection::vec((any::<prop::sample::Index>(), marks), 0..4)).prop_map(
        |(text, edits)| {
            let mut text = text.to_owned();
            for (at, mark) in edits {
                text.insert_str(text.floor_char_boundary(at.index(text.len())), mark);
            }
            text + "\n# PLANTED\n"
        },
    )
}

proptest! {
    #![proptest_config(Config { cases: 300, rng_seed: RngSeed::Fixed(7), failure_persistence: None, ..Config::default() })]

    #[test]
    fn damaged_texts_give_the_same_servers_in_any_order(one in damaged(), other in damaged()) {
        let found = servers(&[("a.conf", &one), ("b", &other)]);
        prop_assert_eq!(&found, &servers(&[("b", &other), ("a.conf", &one)]));
        let shown = format!("{found:?}");
        prop_assert!(!shown.contains("PLANTED"));
    }
}
