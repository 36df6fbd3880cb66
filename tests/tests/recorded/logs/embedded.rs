//! A server that logs through the logger of an application. All lines are composed.

use nats_hindsight_bundle::log::{Level, Order, read};
use nats_hindsight_tests::targets::seeds::LOGGERS;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use serde_json::Value;

use super::{codes, folder, report, run};

fn logged(form: &str, message: &str) -> String {
    form.replace("QUOTED", &Value::from(message).to_string()).replace("LINE", message) + "\n"
}

const OF_APPLICATION: [&str; 5] = [
    "Version: 1.4.0",
    "authentication error",
    "Can't start the mailer",
    "panic: recovered",
    "cart is empty",
];

#[test]
fn only_the_lines_of_the_server_count() {
    let of_server = [
        "JetStream out of resources, will be DISABLED",
        "RAFT [yrzKKRBu - _meta_] Critical write error: no space left on device",
    ];
    for form in LOGGERS {
        let own = OF_APPLICATION
            .into_iter()
            .filter(|it| !it.starts_with("panic") || !form.contains("\"message\""));
        let others = own.clone().count();
        let text: String = of_server.into_iter().chain(own).map(|it| logged(form, it)).collect();
        let work = folder([("in/app.log", text)]);
        let original = report(work.path().join("in"), &[]);
        assert!(codes(&original).contains("SERVER_014"), "{form}");
        assert!(
            original.to_string().contains(&format!("2 lines, and {others} lines of other text")),
            "{form}"
        );
        let ran = run(&work, &["redact", "in", "--out", "out", "--key", "key", "--map", "map"]);
        assert_eq!(ran.code, 0, "{ran:?}");
        assert_eq!(codes(&report(work.path().join("out"), &[])), codes(&original), "{form}");
    }
}

#[test]
fn an_application_alone_is_no_server() {
    let text = LOGGERS.map(|form| OF_APPLICATION.map(|it| logged(form, it)).concat()).concat();
    assert_eq!(run(folder([("app.log", text)]), &["analyze", "."]).code, 3);
}

#[test]
fn non_breaking_spaces_are_spaces() {
    let line = logged(LOGGERS[0], "JetStream out of resources, will be DISABLED");
    let report = report(folder([("app.log", line.replace(' ', "\u{a0}"))]), &[]);
    assert!(codes(&report).contains("SERVER_014"));
}

proptest! {
    #![proptest_config(Config { rng_seed: RngSeed::Fixed(7), failure_persistence: None, cases: 64, ..Config::default() })]

    #[test]
    fn every_logger_gives_back_message_level_and_time(message in r#"[A-Z][a-z]{1,9}( [a-zé'"$>\\]{1,9}){0,9}"#) {
        for form in LOGGERS {
            let mut lines = Vec::new();
            read(&mut logged(form, &message).as_bytes(), Order::OldestFirst, 0, &mut |line| {
                lines.push((line.message.to_vec(), line.level, line.stamp.map(|it| it.local)));
            });
            let time = (!form.contains("PM")).then_some(1_780_315_200_000_000);
            prop_assert_eq!(lines, [(message.clone().into_bytes(), Some(Level::Error), time)], "{}", form);
        }
    }
}
