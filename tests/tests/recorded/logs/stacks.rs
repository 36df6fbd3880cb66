//! Go stacks and the signatures of known defects. All inputs are composed.

use nats_hindsight_analyzer::releases::{BUILT_IN, Release, Releases, Signature};
use serde_json::{Value, json};

use super::{codes, composed, finding, folder, listed, report, run};

const SERVER: &str = "github.com/nats-io/nats-server/v2/server";

/// The checks that only these tests make fire on a log.
pub(super) const FIRING: &str = "HINT_031 HINT_032 HINT_033";

/// `$` stands for the package of the server.
const CRASH: &str = "panic: runtime error: slice bounds out of range [:9] with capacity 4

goroutine 51 [running]:
$/stree.(*SubjectTree[...]).delete(0xc0001, {0xc0002?, 0x4})
\t$/stree/stree.go:231 +0x4f
$.(*fileStore).removePerSubject(...)
created by $.(*Server).startGoRoutine in goroutine 1
";

fn on(version: &str, text: &str) -> String {
    composed(&[]).replace("2.14.6", version) + text
}

/// The reports of some files and of their redacted copy.
fn reports(files: &[(String, String)]) -> [Value; 2] {
    let files = files.iter().map(|(name, text)| (format!("in/{name}"), text.replace('$', SERVER)));
    let work = folder(files.chain([("key".to_owned(), "a key for the tests".to_owned())]));
    let ran = run(&work, &["redact", "--out", "out", "--key", "key", "in"]);
    assert_eq!(ran.code, 0, "{ran:?}");
    ["in", "out"].map(|name| report(work.path().join(name), &[]))
}

/// The finding of a check on a text, which a redacted copy must also have.
fn found(text: &str, code: &str) -> Value {
    let [original, copy] = reports(&[("sent.txt".to_owned(), text.to_owned())]);
    assert_eq!(finding(&original, code)["details"], finding(&copy, code)["details"]);
    assert!(!original["headline"].to_string().contains("no trouble"));
    finding(&original, code).clone()
}

#[test]
fn a_defect_is_named_only_if_crash_and_version_fit() {
    assert_eq!(found(&on("2.11.3", CRASH), "HINT_001")["details"]["fixed_in"], "2.11.4");
    let other_kind = CRASH.replace("slice bounds", "index");
    for text in [on("2.11.4", CRASH), on("2.11.3", &other_kind)] {
        let crash = found(&text, "HINT_001");
        assert_eq!(crash["details"]["function"], "stree.SubjectTree.delete");
        assert!(crash["details"]["defect"].is_null());
        assert!(crash["do"].to_string().contains("2.11.17, the newest patch release"), "{crash}");
    }
}

#[test]
fn a_finding_says_where_its_version_comes_from() {
    let embedded =
        CRASH.replace("\t$", "\t/go/pkg/mod/github.com/nats-io/nats-server/v2@v2.11.1/server");
    for (text, applies, words) in [
        (CRASH.to_owned(), "maybe", "possibly"),
        (embedded, "yes", "2.11.1 is taken from the module paths"),
        (
            format!("```\n{CRASH}```\nOur server is on v2.11.2.\n"),
            "yes",
            "2.11.2 is taken from the text",
        ),
    ] {
        let crash = found(&text, "HINT_001");
        assert_eq!(crash["details"]["applies"], applies);
        assert!(crash.to_string().contains(words), "{crash}");
    }
}

#[test]
fn the_headline_names_the_function_however_long_it_gets() {
    let restarted = on("2.11.3", CRASH) + &on("2.11.3", "").replace(" 12:", " 13:");
    for text in [CRASH.to_owned(), restarted] {
        let files = folder([("the-log-of-our-third-server.txt", text.replace('$', SERVER))]);
        let screen = run(files, &["analyze", "."]).stdout.replace('\n', " ");
        let (sentence, _) = screen.split_once(". ").unwrap();
        assert!(
            sentence.contains("stree.SubjectTree.delete") && sentence.contains("2.11.4"),
            "{screen}"
        );
    }
}

#[test]
fn stacks_are_read_in_wrappers() {
    let wrappers: [fn(&str) -> String; 4] = [
        |line| format!("2026-06-01T12:00:01.5Z stderr F {line}\n"),
        |line| format!("Jun 01 12:00:01 host nats-server[7]: {line}\n"),
        |line| format!("nats-1  | {line}\r\n"),
        |line| {
            format!(
                "{}\n",
                json!({"log": format!("{line}\n"), "stream": "stderr", "time": "2026-06-01T12:00:01Z"})
            )
        },
    ];
    for wrap in wrappers {
        let text: String = CRASH.lines().map(wrap).collect();
        assert_eq!(found(&text, "HINT_001")["details"]["fixed_in"], "2.11.4", "{text}");
    }
}

#[test]
fn no_function_is_blamed_for_a_lack_of_memory() {
    let text = "fatal error: runtime: out of memory\ngoroutine 9 [running]:\n$.copyBytes(...)\n";
    let crash = found(text, "HINT_001");
    assert!(
        crash["details"]["function"].is_null() && crash["do"].to_string().contains("GOMEMLIMIT")
    );
}

#[test]
fn only_a_long_wait_for_a_mutex_is_a_hang() {
    for (start, kind) in [
        ("goroutine 4 [sync.Mutex.Lock, 6 minutes]:", "lock_wait"),
        ("goroutine 4 [semacquire, 6 minutes]:\nsync.(*RWMutex).RLock(...)", "lock_wait"),
        ("SIGQUIT: quit\ngoroutine 4 gp=0xc1 m=nil [sync.RWMutex.Lock, 2 minutes]:", "lock_wait"),
        ("goroutine 4 [semacquire, 6 minutes]:\nsync.(*WaitGroup).Wait(0xc1)", "dump"),
        ("goroutine 4 [sync.Cond.Wait, 900 minutes]:", "dump"),
        ("goroutine 4 [sync.Mutex.Lock]:", "dump"),
        ("WARNING: DATA RACE\nWrite at 0x00c1 by goroutine 8:", "data_race"),
        ("goroutine 4 [running]:\n$.handle()\npanic({0x1, 0x2})", "stack"),
        ("", "stack"),
    ] {
        let stacks = found(&format!("{start}\n$.(*consumer).info(0xc1)\n"), "HINT_037");
        assert_eq!(stacks["details"]["kind"], kind, "{start}");
        assert_eq!(stacks["details"]["groups"][0]["function"], "consumer.info");
    }
}

#[test]
fn a_profile_counts_its_goroutines() {
    let text = "goroutine profile: total 43\n40 @ 0x1 0x2\n#\t0x1\tsync.(*Mutex).Lock+0x1\tsync/mutex.go:9\n\
                #\t0x2\t$.(*raft).Peers+0x2\t$/raft.go:7\n\n3 @ 0x3\n#\t0x3\tmain.main+0x3\tmain.go:1\n";
    let details = &found(text, "HINT_037")["details"];
    assert_eq!(details["goroutines"], 43);
    assert_eq!(
        details["groups"],
        json!([{"function": "raft.Peers", "state": "waiting for a lock", "count": 40, "minutes": 0}])
    );
}

fn stack_of(signature: &Signature) -> String {
    let mut lines = vec![match &signature.crash {
        Some(words) => format!("panic: {words}\ngoroutine 1 [running]:"),
        None => "goroutine 1 [sync.Mutex.Lock, 5 minutes]:".to_owned(),
    }];
    lines.extend(signature.frames.iter().map(|function| format!("$.{function}(0x1)")));
    lines.join("\n")
}

#[test]
fn every_crash_and_deadlock_is_found_until_its_fix() {
    let mut files = Vec::new();
    let mut expected = Vec::new();
    for signature in Releases::built_in().signatures().iter().filter(|it| it.message.is_empty()) {
        expected.push(format!("nats-server@{}", signature.commit));
        for version in [signature.from, signature.fixed[0]].iter().map(Release::to_string) {
            let name = format!("n{}", files.len());
            let text = on(&version, &stack_of(signature)).replace(" s1", &format!(" {name}"));
            files.push((format!("{name}.log"), text.replace(" NA", &format!(" N{name}"))));
        }
    }
    expected.sort();
    for report in reports(&files) {
        let mut named: Vec<_> =
            listed(&report, "findings").filter_map(|it| it["details"]["defect"].as_str()).collect();
        named.sort_unstable();
        assert_eq!(named, expected);
    }
}

#[test]
fn a_message_needs_its_cause_and_its_version() {
    let log = |version, cause| {
        let line = format!("[WRN] Error processing inbound source \"A\" for 'APP' > 'B': {cause}");
        composed(&[(600, &line)]).replace("2.14.6", version)
    };
    let cause = "expected stream does not match";
    assert_eq!(found(&log("2.10.9", cause), "HINT_031")["details"]["fixed_in"], "2.10.14");
    for text in [log("2.10.14", cause), log("2.10.9", "maximum bytes exceeded")] {
        assert!(!codes(&report(folder([("s1.log", text)]), &[])).contains("HINT_031"));
    }
}

#[test]
fn the_versions_in_banners_are_judged() {
    let lines =
        [(1, "[INF]   Restored 5 messages for stream 'APP > A'"), (9, "[INF] Server Exiting..")];
    let judged = |before, after| {
        let [first, second] = [before, after].map(|it| composed(&lines).replace("2.14.6", it));
        codes(&report(folder([("s1.log", first + &second.replace(" 12:", " 13:"))]), &[]))
    };
    assert_eq!(judged("2.14.5", "2.14.6"), "-SERVER_002");
    assert_eq!(judged("2.11.8", "2.14.6"), "-HINT_033 -SERVER_002");
    assert_eq!(judged("2.12.1", "2.11.8"), "-HINT_029 -HINT_030 -SERVER_002 HINT_032");
}

#[test]
fn a_signature_without_a_symptom_is_refused() {
    let text =
        format!("{BUILT_IN}[[signature]]\ntrigger = 'a'\nfixed = ['2.14.1']\ncommit = 'abc'");
    assert!(Releases::parse(&text).unwrap_err().contains("commit abc needs exactly one of"));
}
