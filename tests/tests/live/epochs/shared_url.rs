//! One monitoring URL in front of several servers.

use std::collections::BTreeSet;
use std::sync::Mutex;

use nats_hindsight_testkit::{System, V2_11, V2_14};
use serde_json::{Value, json};

use super::balancer::{Asked, Balancer, port_of};
use super::{Report, assert_nobody_is_blamed, collect, composed, read};
use crate::recorder::{Any, Recorder};

const SEVERAL: &str = "this URL leads to several servers";
const NAMES: [&str; 3] = ["a1", "a2", "a3"];

/// Names of the servers that `inspect` finds in any epoch.
fn servers(recorder: &Recorder) -> Any<BTreeSet<String>> {
    let survey: Value = serde_json::from_str(&read(recorder, &["inspect", "--format", "json"])?)?;
    let epochs = survey["epochs"].as_array().into_iter().flatten();
    let servers = epochs.flat_map(|epoch| epoch["servers"].as_object().into_iter().flatten());
    Ok(servers.map(|(_, server)| server["name"].as_str().unwrap_or_default().to_owned()).collect())
}

#[test]
fn a_load_balancer_is_recognised() -> Any<()> {
    let system = System::builder().cluster("A", &NAMES, V2_11).start()?;
    let ports = NAMES.map(|name| port_of(&system, name).unwrap());
    let choices: [fn(&Asked<'_>) -> usize; 3] = [
        |asked| asked.request,
        |asked| asked.connection,
        // Only after the replies without a server id have arrived.
        |asked| asked.request.saturating_sub(8),
    ];
    for choice in choices {
        let proxy =
            Balancer::start(move |asked| (ports[choice(asked) % 3], asked.path.to_owned()))?;
        let recorder = Recorder::new()?;
        for _ in 0..3 {
            let run = collect(&recorder, &["--http", &proxy.url])?;
            assert_eq!(run.code, Some(4), "{}", run.stderr);
            assert!(
                run.stderr.contains(SEVERAL) && run.stderr.contains("its own --http"),
                "{}",
                run.stderr
            );
            let epoch = recorder.last()?;
            let ids: BTreeSet<_> =
                epoch.every_reply().map(|reply| reply["body"]["server_id"].as_str()).collect();
            assert!(ids.len() == 1 && !ids.contains(&None), "{ids:?}");
        }
        assert!(servers(&recorder)?.iter().all(|name| NAMES.contains(&name.as_str())));
        assert!(Report::of(&recorder)?.total("SERVER_007", "subjects") <= Some(3));
        let text = read(&recorder, &["analyze", "--full"])?;
        assert!(text.contains(SEVERAL) && !text.contains("unconnected clusters"), "{text}");
        assert_nobody_is_blamed(&recorder)?;
        let plan = Recorder::bare(&["--dry-run", "--http", &proxy.url])?.output()?;
        assert!(String::from_utf8(plan.stdout)?.contains(SEVERAL));
    }
    Ok(())
}

#[test]
fn a_restart_is_not_taken_for_a_load_balancer() -> Any<()> {
    let system = System::builder().standalone("a1", V2_14).start()?;
    let (port, old) = (port_of(&system, "a1")?, system.id("a1")?);
    let system = Mutex::new(system);
    let proxy = Balancer::start(move |asked| {
        if asked.path.starts_with("/accstatz") {
            system.lock().unwrap().restart("a1").unwrap();
        }
        (port, asked.path.to_owned())
    })?;
    let recorder = Recorder::new()?;
    let mut command = Recorder::bare(&["--http", &proxy.url, "--timeout", "60s", "--out"])?;
    let stderr = String::from_utf8(command.arg(recorder.folder.path()).output()?.stderr)?;
    assert!(stderr.contains("restarted during the epoch") && !stderr.contains(SEVERAL), "{stderr}");
    let epoch = recorder.last()?;
    assert_eq!(epoch.end()["complete"], false);
    assert!(epoch.every_reply().all(|reply| reply["body"]["server_id"] == *old));
    assert!(!read(&recorder, &["analyze", "--full"])?.contains("several servers"));
    assert_nobody_is_blamed(&recorder)
}

/// Composed: three ports under one URL, with VARZ of one of them, in an epoch that is called complete.
#[test]
fn an_earlier_recording_through_a_load_balancer_has_no_phantom_servers() -> Any<()> {
    let system = System::builder().cluster("A", &NAMES, V2_11).start()?;
    let [a1, a2, a3] = NAMES.map(|name| system.monitor_url(name).unwrap());
    let recorder = Recorder::new()?;
    let run = collect(&recorder, &["--http", &a1, "--http", &a2, "--http", &a3])?;
    assert_eq!(run.code, Some(0), "{}", run.stderr);
    let old = composed(&recorder, |line| {
        for (kind, field) in [("reply", "source"), ("capture", "target")] {
            let Some(one) = line.get_mut(kind) else { continue };
            if one["endpoint"] == "VARZ" && one[field] != *a1 {
                *line = json!({"capture": {"endpoint": "VARZ", "status": "ok"}});
            } else {
                one[field] = json!(a1);
            }
        }
    })?;
    assert_eq!(servers(&old)?, BTreeSet::from(["a1".to_owned()]));
    assert_eq!(Report::of(&old)?.0["epochs"][0]["complete"], false);
    assert!(read(&old, &["analyze"])?.contains(SEVERAL));
    assert_nobody_is_blamed(&old)
}
