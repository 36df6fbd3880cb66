//! Where metrics say something else than what happened.

use super::history::{History, Series, report_of};
use super::{alarms, case, lost};
use crate::logs::{codes, folder, listed, report};

#[test]
fn frozen_values_show_a_dead_server_with_any_flags_of_the_exporter() {
    let history = History::of("server-killed");
    let selections: [fn(&Series) -> bool; 4] = [
        |it| it.name().contains("varz_"),
        |it| !it.name().contains("varz_"),
        |it| !it.name().contains("http_req_stats"),
        |it| !it.name().ends_with("varz_start") && it.label("value").is_empty(),
    ];
    for (at, selects) in selections.iter().enumerate() {
        assert_eq!(lost(&history.only(|series, _| selects(series)).report()), ["nats-1"], "{at}");
    }
}

#[test]
fn a_target_that_is_gone_is_down_only_if_its_peers_drop_it() {
    let without_pod = |name| {
        History::of(name)
            .only(|it, second| second < if it.label("pod") == "nats-1" { 50.0 } else { 150.0 })
    };
    assert_eq!(lost(&without_pod("server-killed").report()), ["nats-1"]);
    let report = without_pod("exporter-down").report();
    assert_eq!(alarms(&report), "");
    assert!(
        report["systems"][0]["headline"].to_string().contains("the scrape failed or is missing")
    );
}

#[test]
fn an_exporter_that_cannot_reach_a_running_server_is_a_gap() {
    let counted =
        History::of("server-killed").only(|it, _| it.name().contains("varz_")).edited(|series| {
            if series.name().ends_with("varz_remotes") {
                series.values.iter_mut().for_each(|(_, value)| "2".clone_into(value));
            }
        });
    assert!(lost(&counted.report()).is_empty());
}

#[test]
fn a_single_text_is_frozen_if_its_peers_say_so() {
    let history = History::of("server-killed").only(|_, second| (99.0..104.0).contains(&second));
    let text = |pod: &str| {
        let line = |series: &Series| {
            let of_target =
                ["__name__", "container", "endpoint", "instance", "job", "namespace", "pod"];
            let labels =
                series.metric.iter().filter(|(name, _)| !of_target.contains(&name.as_str()));
            let labels: Vec<String> =
                labels.map(|(name, value)| format!("{name}={value:?}")).collect();
            format!("{}{{{}}} {}", series.name(), labels.join(","), series.values[0].1)
        };
        history
            .series
            .iter()
            .filter(|it| it.label("pod") == pod)
            .map(line)
            .collect::<Vec<_>>()
            .join("\n")
    };
    assert_eq!(lost(&report_of(&["nats-0", "nats-1", "nats-2"].map(text))), ["nats-1"]);
}

#[test]
fn namespaces_with_the_same_server_names_stay_apart() {
    let report =
        report_of(&["server-killed", "storage-full"].map(|name| History::of(name).reply()));
    assert_eq!(report["worst_first"].as_array().unwrap().len(), 2);
    assert_eq!(lost(&report), ["nats-1"]);
    assert!(!codes(&report).contains("META_002"));
}

#[test]
fn other_labels_of_targets_give_the_same_findings() {
    let history = History::of("server-killed");
    let expected = codes(&history.report());
    let edits: [fn(&mut Series); 4] = [
        |it| it.set("job", &it.label("pod").replace('-', "_")),
        |it| it.set("__name__", &it.name().replace("nats_", "acme_bus_")),
        |it| _ = it.metric.entry("cluster".to_owned()).or_insert_with(|| "k8s-east".to_owned()),
        |it| {
            if let Some(own) = it.metric.insert("cluster".to_owned(), "k8s-east".to_owned()) {
                it.set("exported_cluster", &own);
            }
        },
    ];
    for (at, edit) in edits.into_iter().enumerate() {
        let report = history.edited(edit).report();
        assert_eq!(
            (report["systems"].as_array().unwrap().len(), &codes(&report)),
            (1, &expected),
            "{at}"
        );
    }
}

#[test]
fn a_new_pod_takes_the_seat_of_the_old_one() {
    let history = History::of("server-killed");
    let old = history.only(|it, second| it.label("pod") != "nats-1" || second < 60.0);
    let new = history.only(|it, second| it.label("pod") == "nats-1" && second > 190.0);
    let report =
        report_of(&[old.reply(), new.edited(|it| it.set("instance", "10.42.9.9:7777")).reply()]);
    assert_eq!((lost(&report), listed(&report, "servers").count()), (vec!["nats-1"], 3));
}

#[test]
fn a_server_that_has_not_joined_its_groups_leads_none() {
    let timeline = crate::logs::run(case("server-killed"), &["timeline", "."]).stdout;
    assert!(
        timeline.contains("changed leader from nats-1") && !timeline.contains("to nats-1"),
        "{timeline}"
    );
}

#[test]
fn an_idle_follower_in_a_narrow_query_is_no_gap() {
    let report = History::of("worker-stopped")
        .only(|it, _| it.name().starts_with("jetstream_consumer_"))
        .report();
    assert_eq!(alarms(&report), "HINT_025");
    assert!(listed(&report, "epochs").all(|epoch| epoch["complete"] == true));
}

#[test]
fn the_frozen_storage_of_a_disabled_jetstream_is_not_judged() {
    let history = History::of("storage-full").edited(|series| {
        if series.name().ends_with("jetstream_disabled") && series.label("pod") == "nats-2" {
            series.values.iter_mut().for_each(|(_, value)| "1".clone_into(value));
        }
    });
    let report = history.report();
    assert!(report["systems"][0]["headline"].to_string().contains("JetStream is disabled"));
    assert_eq!(listed(&report, "findings").filter(|it| it["code"] == "JETSTREAM_016").count(), 2);
}

#[test]
fn what_is_not_exported_is_unknown() {
    let report = report(case("storage-full"), &[]);
    for code in ["OPT_SYS_019", "HINT_003", "SERVER_007"] {
        let totals = listed(&report, "checks").find(|it| it["code"] == code).unwrap();
        assert!(totals["ok"] == 0 && totals["finding"] == 0, "{totals}");
        assert!(
            listed(&report, "unknowns")
                .any(|it| it["code"] == code && it["reason"] == "not_in_metrics"),
            "{code}"
        );
    }
}

#[test]
fn samples_that_query_range_invents_are_a_pause() {
    let history = History::of("exporter-down").only(|_, second| !(55.0..185.0).contains(&second));
    for step in [2, 15] {
        let stepped = history.edited(|series| {
            let times =
                (5..265).step_by(step).map(|second| history.start.floor() + f64::from(second));
            let look_back =
                |time| Some((time, series.values.iter().rfind(|(at, _)| *at <= time)?.1.clone()));
            series.values = times.filter_map(look_back).collect();
        });
        let report = stepped.report();
        assert_eq!(
            (alarms(&report).as_str(), listed(&report, "pauses").count()),
            ("", 1),
            "{step}"
        );
        assert!(report.to_string().contains("times are approximate"));
    }
}

#[test]
fn thinning_keeps_the_ends_of_an_outage() {
    let ends = |args: &[&str]| {
        let report = report(case("server-killed"), args);
        let found = crate::logs::finding(&report, "HINT_001");
        (
            listed(&report, "epochs").count(),
            [&found["opened"]["time"], &found["closed"]["time"]]
                .map(|it| it.as_str().unwrap().to_owned()),
        )
    };
    let (whole, thinned) = (ends(&[]), ends(&["--limit", "max_epochs=24"]));
    assert!(whole.0 > 50 && thinned.0 <= 24);
    assert_eq!(whole.1, thinned.1);
}

#[test]
fn a_partial_result_proves_no_outage() {
    let history = History::of("quorum-lost")
        .only(|it, second| second < 20.0 || (second < 55.0 && it.label("server_name") != "nats-1"));
    let reply = history.only(|it, _| !it.name().contains("survey_")).reply();
    assert_eq!(lost(&report_of(std::slice::from_ref(&reply))), ["nats-1"]);
    let report = report(
        folder([("a.json", reply.replacen('{', r#"{"warnings":["a store is down"],"#, 1))]),
        &[],
    );
    assert_eq!(
        (alarms(&report).as_str(), &report["inputs"][0]["state"]),
        ("", &"partly_read".into())
    );
}
