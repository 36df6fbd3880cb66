//! One incident in every form in which people send it. The wrappers are composed, after the documentation of each
//! tool; the lines in them are real.

use std::io::Write as _;

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use rayon::prelude::*;
use serde_json::{Value, json};

use super::{codes, composed, folder, listed, logs_of, report, run};

const INCIDENT: &str = "lost-quorum";

struct Line {
    server: String,
    text: String,
    time: Timestamp,
}

impl Line {
    fn pid(&self) -> &str {
        self.text[1..].split_once(']').unwrap().0
    }

    /// The message without the header of the server, and its syslog severity.
    fn bare(&self) -> (&str, u8) {
        let (header, message) = self.text.split_at(self.pid().len() + 36);
        let levels = [("[ERR] ", 3), ("[WRN] ", 4)];
        (message, levels.iter().find(|it| header.ends_with(it.0)).map_or(5, |it| it.1))
    }

    fn as_time(&self, format: &str) -> String {
        self.time.strftime(format).to_string()
    }
}

/// The lines of all servers, in the order of time.
fn lines() -> Vec<Line> {
    let mut all = Vec::new();
    for (server, log) in logs_of(INCIDENT) {
        all.extend(log.lines().map(|text| {
            let time =
                DateTime::strptime("%Y/%m/%d %H:%M:%S%.f", &text.split_once("] ").unwrap().1[..26]);
            let time = TimeZone::UTC.to_timestamp(time.unwrap()).unwrap();
            Line { server: server.clone(), text: text.to_owned(), time }
        }));
    }
    all.sort_by_key(|line| line.time);
    all
}

type Wrap = fn(&Line) -> String;

fn csv(text: &str) -> String {
    format!("\"{}\"", text.replace('"', "\"\""))
}

fn journal(it: &Line) -> Value {
    json!({
        "__REALTIME_TIMESTAMP": it.time.as_microsecond().to_string(), "_HOSTNAME": it.server, "_PID": it.pid(),
        "SYSLOG_IDENTIFIER": "nats-server", "PRIORITY": "6", "MESSAGE": it.text,
    })
}

fn fluent_bit(it: &Line) -> String {
    json!({ "time": it.time, "stream": "stderr", "log": it.text, "kubernetes": { "pod_name": it.server } }).to_string()
}

/// Wrappers that put all servers into one file.
const SHARED: &[(&str, Wrap)] = &[
    ("kubectl --prefix", |it| format!("[pod/{}/nats] {}", it.server, it.text)),
    ("kubectl --timestamps", |it| format!("[pod/{}/nats] {:.9} {}", it.server, it.time, it.text)),
    ("stern", |it| format!("\x1b[36m{}\x1b[0m \x1b[32mnats\x1b[0m {}", it.server, it.text)),
    ("compose", |it| format!("{}-1  | {}", it.server, it.text)),
    ("compose -t", |it| format!("{}-1  | {:.9} {}", it.server, it.time, it.text)),
    ("grep", |it| format!("{}.log:{}", it.server, it.text)),
    ("journalctl", |it| {
        format!("{} {} nats-server[{}]: {}", it.as_time("%b %d %T"), it.server, it.pid(), it.text)
    }),
    ("journalctl -o short-iso", |it| {
        format!("{} {} nats-server[{}]: {}", it.as_time("%FT%T+0000"), it.server, it.pid(), it.text)
    }),
    ("journalctl -o json", |it| journal(it).to_string()),
    ("journalctl -o json-pretty", |it| format!("{:#}", journal(it))),
    ("rsyslog file", |it| {
        format!(
            "{} {} nats-server[{}]: {}",
            it.as_time("%FT%T%.6f+00:00"),
            it.server,
            it.pid(),
            it.bare().0
        )
    }),
    ("RFC 5424", |it| {
        format!(
            "<{}>1 {:.6} {} nats-server {} - - {}",
            24 + it.bare().1,
            it.time,
            it.server,
            it.pid(),
            it.bare().0
        )
    }),
    ("logcli", |it| {
        format!(
            "{} {{container=\"nats\", pod=\"{}\"}} {}",
            it.as_time("%FT%TZ"),
            it.server,
            it.text
        )
    }),
    ("logcli -o jsonl", |it| {
        json!({ "labels": { "pod": it.server }, "line": it.text, "timestamp": it.time }).to_string()
    }),
    ("Fluent Bit", fluent_bit),
    ("Fluent Bit in Loki", |it| {
        json!({ "line": fluent_bit(it), "timestamp": it.time }).to_string()
    }),
    ("Fluent Bit in logcli", |it| format!("{} {{job=\"logs\"}} {}", it.time, fluent_bit(it))),
    ("Fluent Bit in syslog", |it| {
        format!("<14>1 {} node fluent-bit 9 - - {}", it.time, fluent_bit(it))
    }),
    ("Azure", |it| {
        json!({ "TimeGenerated": it.time, "PodName": it.server, "LogMessage": it.text }).to_string()
    }),
    ("the journal in Splunk", |it| {
        json!({ "result": { "_raw": journal(it).to_string(), "_time": it.time } }).to_string()
    }),
    ("RFC 5424 with a byte order mark", |it| {
        let (message, severity) = it.bare();
        format!(
            "<{severity}>1 {:.6} {} nats-server {} - - \u{feff}{message}",
            it.time,
            it.server,
            it.pid()
        )
    }),
];

/// Wrappers with one file per server. `{}` in its path is the server.
const SEPARATE: &[(&str, Wrap)] = &[
    ("{}.log", |it| format!("{}\r", it.text)),
    ("{}-colours.txt", |it| {
        it.text.replacen("[INF]", "[\x1b[32mINF\x1b[0m]", 1).replacen(
            "[WRN]",
            "[\x1b[0;93mWRN\x1b[0m]",
            1,
        )
    }),
    ("pods/nats_{}_0f3a/nats/0.log", |it| format!("{:.9} stderr F {}", it.time, it.text)),
    ("pods/parts_{}_0f3a/nats/0.log", |it| {
        format!(
            "{0:.9} stderr P {1}\n{0:.9} stderr F {2}",
            it.time,
            &it.text[..it.text.len() - 1],
            &it.text[it.text.len() - 1..]
        )
    }),
    ("{}-json.log", |it| {
        json!({ "log": format!("{}\n", it.text), "stream": "stderr", "time": it.time }).to_string()
    }),
    ("Explore-logs-{}.txt", |it| {
        format!("{}\t{:.3}\t{}", it.time.as_millisecond(), it.time, it.text)
    }),
    ("Logs-{}.txt", |it| format!("{}\t{}", it.as_time("%F %T%.3f"), it.text)),
];

type Files = Vec<(String, Vec<u8>)>;

fn joined<'a>(lines: impl Iterator<Item = &'a Line>, wrap: Wrap) -> Vec<u8> {
    lines.flat_map(|line| (wrap(line) + "\n").into_bytes()).collect()
}

fn separate(lines: &[Line], path: &str, wrap: Wrap) -> Files {
    let of = |server| joined(lines.iter().filter(|it| it.server == server), wrap);
    ["a1", "a2", "a3"].map(|server| (path.replace("{}", server), of(server))).into()
}

pub(super) fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    packed.write_all(bytes).unwrap();
    packed.finish().unwrap()
}

pub(super) fn zip(files: &Files) -> Vec<u8> {
    let mut zip = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
    for (name, bytes) in files {
        zip.start_file(name.as_str(), zip::write::SimpleFileOptions::default()).unwrap();
        zip.write_all(bytes).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

pub(super) fn tar(files: &Files) -> Vec<u8> {
    let folder = folder(files.clone());
    let names = files.iter().map(|(name, _)| name);
    let tar = std::process::Command::new("tar")
        .args(["-cf", "-"])
        .args(names)
        .current_dir(&folder)
        .output();
    tar.unwrap().stdout
}

/// Exports that are one document.
fn documents(lines: &[Line]) -> [(&'static str, Vec<u8>); 3] {
    let stream = |server: &str| {
        let own = lines.iter().rev().filter(|it| it.server == server);
        let values: Value =
            own.map(|it| json!([it.time.as_nanosecond().to_string(), it.text])).collect();
        json!({ "stream": { "pod": server }, "values": values })
    };
    let loki = json!({ "status": "success", "data": { "resultType": "streams", "result": (["a1", "a2", "a3"].map(stream)) } });
    let row = |it: &Line| json!({ "line": it.text, "timestamp": it.time.as_nanosecond().to_string(), "fields": { "pod": it.server } });
    let grafana: Value = lines.iter().rev().map(row).collect();
    let cells: Wrap = |it| format!("{},{},{}", it.as_time("%F %T"), csv(&it.text), it.server);
    [
        ("the API of Loki", loki.to_string().into_bytes()),
        ("Grafana as JSON", format!("{grafana:#}").into_bytes()),
        (
            "Grafana as CSV",
            [b"\"Time\",\"Line\",\"pod\"\n".to_vec(), joined(lines.iter().rev(), cells)].concat(),
        ),
    ]
}

fn repacked(plain: &Files) -> Vec<(String, Files)> {
    let each = |ending: &str, change: fn(&[u8]) -> Vec<u8>| {
        let files = plain.iter().map(|(name, bytes)| (format!("{name}{ending}"), change(bytes)));
        (ending.to_owned(), files.collect())
    };
    let utf16 = |bytes: &[u8]| {
        let text = format!("\u{feff}{}", str::from_utf8(bytes).unwrap());
        text.encode_utf16().flat_map(u16::to_le_bytes).collect()
    };
    let one = |name: &str, bytes| (name.to_owned(), vec![(name.to_owned(), bytes)]);
    let rotated = plain.iter().flat_map(|(name, bytes)| {
        let half = bytes[..bytes.len() / 2].iter().rposition(|byte| *byte == b'\n').unwrap() + 1;
        [(format!("{name}.1.gz"), gzip(&bytes[..half])), (name.clone(), bytes[half..].to_vec())]
    });
    vec![
        each(".gz", gzip),
        each(".zst", |bytes| zstd::encode_all(bytes, 1).unwrap()),
        each(".utf16", utf16),
        one("logs.zip", zip(plain)),
        one("logs.tar.gz", gzip(&tar(plain))),
        ("logrotate".to_owned(), rotated.collect()),
        ("twice".to_owned(), [plain.clone(), each(".copy.gz", gzip).1].concat()),
    ]
}

/// Each finding with its subject and the second at which it began.
pub(super) fn outline(files: Files) -> Vec<String> {
    let report = run(folder(files), &["analyze", ".", "--format", "json"]).report();
    let line = |it: &Value| {
        format!(
            "{} {} {} {}",
            it["code"],
            it["severity"],
            it["subject"],
            &it["opened"]["at"].as_str().unwrap()[..19]
        )
    };
    let mut all: Vec<String> = listed(&report, "findings").map(line).collect();
    all.sort();
    all
}

#[test]
fn every_wrapper_gives_the_findings_of_the_plain_logs() {
    let lines = lines();
    let plain = separate(&lines, "{}.log", |it| it.text.clone());
    let mut forms = repacked(&plain);
    let one = |bytes| vec![("export.txt".to_owned(), bytes)];
    for (name, wrap) in SHARED {
        forms.push(((*name).to_owned(), one(joined(lines.iter(), *wrap))));
        forms.push((format!("{name}, newest first"), one(joined(lines.iter().rev(), *wrap))));
    }
    forms.extend(
        SEPARATE.iter().map(|(path, wrap)| ((*path).to_owned(), separate(&lines, path, *wrap))),
    );
    forms.extend(documents(&lines).map(|(name, bytes)| (name.to_owned(), one(bytes))));
    let expected = outline(plain);
    assert!(expected.len() >= 5, "{expected:#?}");
    let found = forms.into_par_iter().map(|(name, files)| (name, outline(files)));
    let wrong: Vec<_> = found.filter(|(_, found)| *found != expected).collect();
    assert!(wrong.is_empty(), "{wrong:#?} instead of {expected:#?}");
}

#[test]
fn a_log_beyond_the_limits_on_entries_is_streamed_out_of_any_container() {
    let debug = "[7] 2026/06/01 12:00:01.000000 [DBG] 10.0.0.9:5000 - cid:7 - Client Ping Timer\n";
    let last =
        "[7] 2026/06/01 12:00:02.000000 [ERR] JetStream out of File resources, will be DISABLED\n";
    let log = [composed(&[]), debug.repeat(80_000), last.to_owned()].concat().into_bytes();
    let plain = vec![("s1.log".to_owned(), log.clone())];
    let packed = [
        log.clone(),
        gzip(&log),
        zstd::encode_all(&*log, 1).unwrap(),
        zip(&plain),
        tar(&plain),
        gzip(&tar(&plain)),
    ];
    for (at, bytes) in packed.iter().enumerate() {
        let limits = ["--limit", "max_entry_length=1000000", "--limit", "max_held=1000000"];
        let report = report(folder([("sent", bytes)]), &limits);
        assert_eq!(codes(&report), "SERVER_014", "{at}");
        assert_eq!(listed(&report, "logs").next().unwrap()["lines"], 80_006, "{at}");
    }
}

#[test]
fn what_precedes_the_cut_in_a_compressed_log_is_kept() {
    let log = gzip(logs_of(INCIDENT)["a1"].as_bytes());
    let report = report(folder([("a1.log.gz", &log[..log.len() - 40])]), &[]);
    assert!(codes(&report).contains("JETSTREAM_008"));
    assert!(report.to_string().contains("partly_read"));
}

#[test]
fn a_table_is_read_wherever_it_stands() {
    let slow = r#"[INF] 10.0.0.9:5000 - cid:7 - "v1.3.0:go:w" - Slow Consumer Detected: MaxPending of 1 Exceeded"#;
    let log = composed(&[(600, slow)]);
    let rows: String =
        log.lines().flat_map(|line| ["1,".to_owned(), csv(line), ",x\n".to_owned()]).collect();
    let expected = outline(vec![("sent".to_owned(), log.into())]);
    assert!(expected.concat().contains("SERVER_004"));
    for text in [
        format!("Explore,,\n\nid,Line,job\n{rows}"),
        format!("Hello, see below.\n```csv\n\"id\",\"Line\",\"job\"\n{rows}```\nThanks\n"),
        format!("Some rows:\n{rows}"),
    ] {
        assert_eq!(outline(vec![("sent".to_owned(), text.clone().into())]), expected, "{text}");
    }
}
