//! The checks on epochs that have no route lists, no peer states and no configuration, as metrics give them.

mod history;
mod situations;

use std::ops::ControlFlow;

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::report::Severity;
use nats_hindsight_analyzer::{Limits, Source, open};
use nats_hindsight_tests::verdicts::{Judged, judge_opened};

fn judge(edit: fn(&mut history::Cluster, i64)) -> Judged {
    let source = Source::Held {
        name: "history.json".to_owned(),
        bytes: history::compose(edit).as_bytes().into(),
    };
    let intake = open(&[source], &Limits::default(), &|_, _| ControlFlow::Continue(())).unwrap();
    judge_opened(&intake, Options::default())
}

#[test]
fn each_situation_has_its_warnings_and_no_others() {
    for situation in situations::ALL {
        let judged = judge(situation.edit);
        let warnings =
            judged.report.systems[0].findings.iter().filter(|it| it.severity > Severity::Info);
        let mut codes: Vec<String> = warnings
            .map(|it| format!("{}{}", it.code, if it.closed.is_none() { "!" } else { "" }))
            .collect();
        codes.sort();
        assert_eq!(codes.join(" "), situation.warns, "{}", situation.name);
    }
}

#[test]
fn checks_without_their_columns_are_unknown() {
    let judged = judge(|_, _| ());
    let log = judged.log_by_check();
    for code in ["HINT_003", "HINT_008", "HINT_017", "META_004", "OPT_SYS_019", "SERVER_007"] {
        assert!(log[code].iter().all(|row| row.verdict == "unknown"), "{code}");
    }
}
