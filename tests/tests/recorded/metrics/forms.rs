//! The forms in which people save metrics.

use serde_json::{Value, json};

use super::case;
use super::history::{History, Series, report_of};
use crate::logs::{codes, folder, listed, report, run};

#[test]
fn slices_and_exports_give_the_same_report() {
    let history = History::of("server-killed");
    let slice = |from: f64| history.only(|_, second| (from..from + 97.0).contains(&second)).reply();
    let family =
        |is_varz: bool| history.only(|it, _| it.name().contains("varz") == is_varz).reply();
    let line = |series: &Series| {
        let (times, values): (Vec<f64>, Vec<f64>) = series
            .values
            .iter()
            .map(|(time, value)| ((time * 1000.0).round(), value.parse::<f64>().unwrap()))
            .unzip();
        json!({"metric": series.metric, "values": values, "timestamps": times}).to_string() + "\n"
    };
    let forms = [
        ("overlapping slices", [180.0, 0.0, 90.0].map(slice).to_vec()),
        ("one file for each family", vec![family(true), family(false)]),
        ("export", vec![history.series.iter().map(line).collect()]),
        (
            "pasted result",
            vec![format!("$ curl … | jq .data.result\r\n{:#}\r\n$ ", json!(history.series))],
        ),
    ];
    let whole = history.report();
    for (name, files) in forms {
        assert!(report_of(&files)["systems"] == whole["systems"], "{name}");
    }
}

#[test]
fn forms_without_labels_are_refused_with_a_command() {
    let result = |labels: Value| {
        json!({"data": {"resultType": "matrix", "result": [{"metric": labels, "values": [[1, "2"]]}]}}).to_string()
    };
    let forms = [
        (result(json!({"server_id": "N1", "pod": "nats-0"})), "`rate` or `sum`"),
        (result(json!({"__name__": "nats_consumer_num_pending"})), "`rate` or `sum`"),
        ("\"Time\",\"nats-0\"\n2026-12-27 09:00:00,12\n".to_owned(), "Grafana"),
        (
            r#"{"status":"error","errorType":"bad_data","error":"parse error"}"#.to_owned(),
            "bad_data",
        ),
    ];
    for (text, cause) in forms {
        let ran = run(folder([("saved", &text)]), &["analyze", "."]);
        let said = (ran.stdout + &ran.stderr).split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(
            ran.code == 3 && said.contains(cause) && said.contains("collect --prometheus"),
            "{text}: {said}"
        );
    }
}

#[test]
fn a_ticket_keeps_its_other_evidence() {
    let metrics = std::fs::read_to_string(case("half-upgrade").join("metrics-2.txt")).unwrap();
    let ticket = format!("Publishers get `nats: maximum payload exceeded`.\n```\n{metrics}```\n");
    let report = report(folder([("ticket.md", ticket)]), &[]);
    assert!(codes(&report).contains("HINT_036"), "{}", codes(&report));
    assert_eq!(listed(&report, "servers").count(), 1);
}
