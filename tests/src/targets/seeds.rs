//! The seeds of the fuzz targets: real recordings and their parts.

use std::collections::BTreeSet;
use std::path::Path;

use serde_json::Value;

pub use super::configuration::configurations;
pub use super::metrics::histories;
use crate::bundles::sorted_entries;
use crate::frames::{files, pieces};
use crate::recording::fixtures;
use crate::recording::scenarios;

/// Larger seeds make every step slow, and cover nothing that smaller ones miss.
const LARGEST: usize = 24 << 10;

/// The seeds of every target, by its name.
pub fn all() -> [(&'static str, Vec<Vec<u8>>); 12] {
    [
        ("frame", frames()),
        ("record", records()),
        ("wire", replies()),
        ("json", replies()),
        ("pasted", tickets()),
        ("log", logs()),
        ("platform", objects()),
        ("conf", configurations()),
        ("metrics", histories()),
        ("profile", crate::profiles::seeds()),
        ("file", [recordings(), tickets()].concat()),
        ("redact", [recordings(), tickets(), logs(), objects()].concat()),
    ]
}

/// Text and JSON of the `nats` tool, each by itself and behind the output before it.
pub fn tickets() -> Vec<Vec<u8>> {
    let moments = sorted_entries(&fixtures().join("tool/0.5.0"));
    let files = moments.iter().flat_map(|moment| sorted_entries(moment));
    let texts: Vec<Vec<u8>> = files.filter_map(|file| std::fs::read(file).ok()).collect();
    let pairs = texts.windows(2).map(<[_]>::concat);
    pairs.chain(texts.iter().cloned()).filter(|text| text.len() <= LARGEST).collect()
}

/// The first and the last lines of each server log, and some of them in each kind of wrapper.
pub fn logs() -> Vec<Vec<u8>> {
    let cases = sorted_entries(&fixtures().join("logs")).into_iter().filter(|it| it.is_dir());
    let files = cases.flat_map(|case| sorted_entries(&case));
    let mut all = Vec::new();
    for text in files.filter_map(|file| std::fs::read_to_string(file).ok()) {
        let lines: Vec<&str> = text.lines().collect();
        let (head, rest) = lines.split_at(lines.len().min(30));
        let lines = head.iter().chain(&rest[rest.len().saturating_sub(30)..]);
        let (first, form) = WRAPPERS[all.len() % WRAPPERS.len()];
        let wrapped = lines.map(|line| {
            let quoted = Value::from(*line).to_string();
            form.replace("QUOTED", &quoted).replace("LINE", line) + "\n"
        });
        all.push((first.to_owned() + &wrapped.collect::<String>()).into_bytes());
    }
    let message = "JetStream cluster no metadata leader";
    all.extend(
        LOGGERS
            .map(|form| form.replace("QUOTED", "\"LINE\"").replace("LINE", message).into_bytes()),
    );
    all.extend(STACKS.map(|it| it.replace('$', "github.com/nats-io/nats-server/v2").into_bytes()));
    all
}

/// Kubernetes objects: each with its neighbors in a list, as JSON, as YAML and before the log section of a dump.
pub fn objects() -> Vec<Vec<u8>> {
    let list = std::fs::read(fixtures().join("platform/healthy/kubectl-get.json"));
    let list: Value = serde_json::from_slice(&list.unwrap_or_default()).unwrap_or_default();
    let items = list["items"].as_array().map_or(&[][..], Vec::as_slice);
    let section = "logs for container nats of pod messaging/nats-0 ====";
    let forms = items.windows(2).step_by(2).flat_map(|items| {
        let list = serde_json::json!({"apiVersion": "v1", "items": items, "kind": "List"});
        let log = "[7] 2026/12/26 02:54:31.000001 [INF] Starting nats-server";
        let dump = format!("{list}\n==== START {section}\n{log}\n==== END {section}\n");
        [list.to_string(), serde_saphyr::to_string(&list).unwrap_or_default(), dump]
    });
    forms.chain(KUBECTL.map(str::to_owned)).map(String::into_bytes).collect()
}

/// A table, a description and events, composed in the format of `kubectl`.
pub const KUBECTL: [&str; 3] = [
    include_str!("kubectl/get-pods.txt"),
    include_str!("kubectl/describe-pod.txt"),
    include_str!("kubectl/get-events.txt"),
];

/// An error at noon on 1 June 2026, in the formats of logrus, slog, zap and zerolog.
pub const LOGGERS: [&str; 9] = [
    r#"time="2026-06-01T12:00:00Z" level=error msg=QUOTED part=bus"#,
    "ERRO[2026-06-01T12:00:00Z] LINE     part=bus",
    "app-1  | time=2026-06-01T12:00:00.000Z level=ERROR msg=QUOTED",
    r#"2026/06/01 12:00:00 ERROR LINE part="the bus""#,
    r#"{"time":"2026-06-01T12:00:00Z","level":"ERROR","msg":QUOTED}"#,
    r#"{"level":"error","ts":1780315200.0,"caller":"bus/log.go:31","msg":QUOTED}"#,
    "2026-06-01T12:00:00.000Z\terror\tbus\tbus/log.go:31\tLINE\t{\"part\": \"bus\"}",
    r#"{"level":"error","time":1780315200,"message":QUOTED}"#,
    "12:00PM ERR bus/log.go:31 > LINE part=bus",
];

/// What stands before the first line, and the form of each.
const WRAPPERS: [(&str, &str); 8] = [
    ("", "LINE"),
    ("", "[pod/nats-0/nats] 2026-12-26T18:30:00.5Z LINE"),
    ("", "LINE"),
    ("", "2026-12-26T18:30:00+01:00 stderr F LINE"),
    ("", "Dec 26 18:30:00 node1 nats-server[7]: LINE"),
    ("", r#"{"log":QUOTED,"stream":"stderr","time":"2026-12-26T18:30:00Z"}"#),
    (r#"{"stream":{"pod":"a"},"values":["#, r#"["1798309800000000000",QUOTED],"#),
    ("Time,Line\n", "2026-12-26 18:30:00,QUOTED"),
];

/// Files: one epoch of every scenario as it is stored, and unpacked.
pub fn recordings() -> Vec<Vec<u8>> {
    let mut all = Vec::new();
    for scenario in scenarios() {
        let files = files(&scenario);
        all.extend(files.iter().take(1).cloned());
        all.extend(files.last().map(|file| unpacked(file)));
    }
    all
}

/// Stored frames: each endpoint of every scenario once.
pub fn frames() -> Vec<Vec<u8>> {
    let mut all = BTreeSet::new();
    for scenario in scenarios() {
        let file = &files(&scenario)[0];
        all.extend(pieces(file).iter().map(|piece| file[piece.frame..piece.bytes.end].to_vec()));
    }
    small(all)
}

/// Lines: some of each kind of every scenario.
pub fn records() -> Vec<Vec<u8>> {
    let mut all = BTreeSet::new();
    for scenario in scenarios() {
        let text = unpacked(&files(&scenario)[0]);
        let lines = text.split(|byte| *byte == b'\n').filter(|line| !line.is_empty());
        all.extend(lines.step_by(7).map(<[u8]>::to_vec));
    }
    small(all)
}

/// Bodies of replies: those of every server release to every endpoint.
pub fn replies() -> Vec<Vec<u8>> {
    let mut all = BTreeSet::new();
    gather(&fixtures().join("replies"), &mut all);
    for record in records() {
        let Ok(line) = serde_json::from_slice::<Value>(&record) else { continue };
        all.insert(line["reply"]["body"].to_string().into_bytes());
    }
    small(all)
}

fn small(all: BTreeSet<Vec<u8>>) -> Vec<Vec<u8>> {
    all.into_iter().filter(|seed| seed.len() <= LARGEST).collect()
}

fn unpacked(file: &[u8]) -> Vec<u8> {
    zstd::stream::decode_all(file).unwrap_or_else(|error| panic!("{error}"))
}

/// All JSON below a folder.
fn gather(folder: &Path, into: &mut BTreeSet<Vec<u8>>) {
    let listed =
        std::fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    for path in listed.flatten().map(|entry| entry.path()) {
        if path.is_dir() {
            gather(&path, into);
        } else if path.extension().is_some_and(|extension| extension == "zst") {
            let packed = std::fs::read(&path).unwrap_or_else(|error| panic!("{error}"));
            into.insert(unpacked(&packed));
        }
    }
}

/// Composed stacks of each form. `$` stands for the module of the server.
const STACKS: [&str; 4] = [
    "NATS 2.10.3\npanic: close of closed channel\n\ngoroutine 5 [running]:\n$/server.(*fileStore).Stop(0x1)\n",
    "goroutine 5 [semacquire, 9 minutes]:\nsync.(*Mutex).Lock(...)\n$/server.(*raft).Peers(0x1)\n\t$@v2.11.1/server/raft.go:7 +0x1\n",
    "goroutine profile: total 4\n4 @ 0x1 0x2\n#\t0x2\t$/server.(*client).readLoop+0x2\t$/server/client.go:7\n",
    "WARNING: DATA RACE\nRead at 0x1 by goroutine 8:\n  $/server/avl.(*SequenceSet).Exists()\n",
];
