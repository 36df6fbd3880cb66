//! An epoch that a signal cuts short says nothing about servers or services.

use nats_hindsight_testkit::{PATIENCE, Proxy, Service, System, V2_14};
use rustix::process::Signal;

use super::{Report, assert_nobody_is_blamed, collect, read};
use crate::faults::process::Collector;
use crate::recorder::{Any, Recorder};

#[test]
fn an_interrupted_epoch_is_blamed_on_the_collector() -> Any<()> {
    let system = System::builder().cluster("A", &["a1", "a2"], V2_14).jetstream().start()?;
    let _orders = Service::rust("orders", "1.2.0").on(&["a1", "a2"]).instances(2).start(&system)?;
    let a2 = |endpoint: &str| format!("$SYS.REQ.SERVER.{}.{endpoint}", system.id("a2").unwrap());
    let cuts = [
        ("SYS", "$SYS.REQ.SERVER.PING.STATSZ".to_owned(), Signal::INT),
        ("SYS", "$SYS.REQ.SERVER.PING.VARZ".to_owned(), Signal::TERM),
        ("SYS", a2("JSZ"), Signal::INT),
        ("APP", "$SRV.PING".to_owned(), Signal::INT),
    ];
    for (held, subject, signal) in cuts {
        let (recorder, proxy) = (Recorder::new()?, Proxy::start(&system, "a1")?);
        let url = |account| {
            if account == held { proxy.url(&system, account) } else { system.url("a1", account) }
        };
        let args = ["--server", &url("SYS")?, "--account-server", &url("APP")?];
        let run = collect(&recorder, &args)?;
        assert_eq!(run.code, Some(0), "{}", run.stderr);
        proxy.hold(&subject);
        let mut command = Recorder::bare(&args)?;
        command.args(["--system", "s", "--timeout", "60s", "--out"]).arg(recorder.folder.path());
        let run = Collector::start(command)?;
        proxy.wait_held()?;
        run.send_signal(signal)?;
        let run = run.wait(PATIENCE)?;
        assert_eq!(run.code, Some(4), "{subject}: {}", run.stderr);
        assert!(run.stderr.contains("the collector was interrupted"), "{subject}: {}", run.stderr);
        assert!(
            !run.stderr.contains("did not answer") && !run.stderr.contains("error"),
            "{}",
            run.stderr
        );
        assert_nobody_is_blamed(&recorder)?;
        let report = Report::of(&recorder)?;
        assert!(report.list("blind").any(|blind| blind["reason"] == "interrupted"), "{subject}");
        assert!(read(&recorder, &["inspect"])?.contains(" s interrupted "), "{subject}");
    }
    Ok(())
}
