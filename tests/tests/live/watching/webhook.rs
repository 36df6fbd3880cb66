//! The webhook of `hindsight watch`, with receivers that hang, fail and refuse.

use std::fs::{self, File};
use std::process::{Command, Stdio};

use nats_hindsight_testkit::{Authority, PATIENCE, Process, System, V2_15, hindsight, wait_until};
use rustix::process::Signal;
use serde_json::Value;
use tempfile::TempDir;

use super::hook::{Hook, SECRET};
use super::{epochs, events};
use crate::recorder::Any;

const PROXIES: [&str; 3] = ["ALL_PROXY", "HTTPS_PROXY", "HTTP_PROXY"];

/// `watch` on two servers that need no login. Each of them is a finding in the first epoch.
struct Watching {
    process: Process,
    folder: TempDir,
    _system: System,
}

impl Watching {
    fn start(url: &str, adjust: impl FnOnce(&mut Command) -> &mut Command) -> Any<Self> {
        let system = System::builder().standalone("s1", V2_15).standalone("s2", V2_15);
        let system = system.open().start()?;
        let folder = tempfile::tempdir()?;
        let mut command = Command::new(hindsight()?);
        command.current_dir(&folder).args(["watch", "--format", "jsonl", "--every", "1s"]);
        command.args(["--http", &system.monitor_url("s1")?, "--http", &system.monitor_url("s2")?]);
        command.args(["--out", "epochs", "--webhook", url]).stdin(Stdio::null());
        command.stdout(File::create(folder.path().join("out"))?);
        command.stderr(File::create(folder.path().join("err"))?);
        for proxy in PROXIES {
            command.env_remove(proxy).env_remove(proxy.to_lowercase());
        }
        let process = Process::spawn("watch", adjust(&mut command))?;
        let watching = Self { process, folder, _system: system };
        wait("two events are printed", || watching.printed().len() >= 2)?;
        Ok(watching)
    }

    fn printed(&self) -> Vec<Value> {
        events(&self.folder.path().join("out"))
    }

    /// The warnings about dropped events.
    fn dropped(&self) -> Vec<String> {
        let said = fs::read_to_string(self.folder.path().join("err")).unwrap();
        assert!(!said.contains(SECRET), "{said}");
        let dropped = said.lines().filter(|line| line.starts_with("warning: webhook: dropped "));
        dropped.map(str::to_owned).collect()
    }

    fn interrupt(&mut self) -> Any<()> {
        self.process.signal(Signal::INT)?;
        Ok(self.process.wait_exit(PATIENCE)?)
    }
}

fn wait(what: &str, holds: impl Fn() -> bool) -> Any<()> {
    Ok(wait_until(what, PATIENCE, || holds().then_some(()).ok_or_else(|| "not yet".to_owned()))?)
}

fn is_about(warning: &str, event: &Value) -> bool {
    warning.contains(event["finding"]["id"].as_str().unwrap())
}

#[test]
fn epochs_go_on_while_the_receiver_hangs() -> Any<()> {
    let hook = Hook::default();
    hook.hang(true);
    let watching = Watching::start(&hook.start()?, |command| command)?;
    wait("the first event arrives", || !hook.posted().is_empty())?;
    wait("three epochs are written", || epochs(&watching.folder.path().join("epochs")) >= 3)?;
    let printed = watching.printed();
    assert!(hook.posted().iter().all(|one| *one == printed[0]), "the others wait for the first");
    hook.hang(false);
    wait("all events arrive", || printed.iter().all(|one| hook.posted().contains(one)))?;
    let mut posted = hook.posted();
    posted.dedup();
    assert_eq!(posted[..printed.len()], printed);
    assert_eq!(watching.dropped(), [""; 0]);
    Ok(())
}

#[test]
fn events_that_wait_at_the_end_are_reported() -> Any<()> {
    let hook = Hook::default();
    hook.hang(true);
    let mut watching = Watching::start(&hook.start()?, |command| command)?;
    watching.interrupt()?;
    let (dropped, printed) = (watching.dropped(), watching.printed());
    assert_eq!(dropped.len(), printed.len(), "{dropped:?}");
    for (warning, event) in dropped.iter().zip(&printed) {
        assert!(is_about(warning, event) && warning.contains("the run ended"), "{warning}");
    }
    Ok(())
}

#[test]
fn an_event_is_sent_again_until_it_is_accepted() -> Any<()> {
    let hook = Hook::default();
    hook.respond_with(&["503 Service Unavailable", "429 Too Many Requests\r\nretry-after: 1", "?"]);
    let watching = Watching::start(&hook.start()?, |command| command)?;
    wait("five requests arrive", || hook.posted().len() >= 5)?;
    let printed = watching.printed();
    assert_eq!(hook.posted()[..5], [0, 0, 0, 0, 1].map(|at| printed[at].clone()));
    assert_eq!(watching.dropped(), [""; 0]);
    Ok(())
}

#[test]
fn a_redirect_and_a_refusal_are_reported_and_not_repeated() -> Any<()> {
    let hook = Hook::default();
    hook.respond_with(&["301 Moved Permanently\r\nlocation: /s3cret-path/new", "404 Not Found"]);
    let watching = Watching::start(&hook.start()?, |command| command)?;
    wait("both are dropped", || watching.dropped().len() >= 2)?;
    let (dropped, printed) = (watching.dropped(), watching.printed());
    assert!(is_about(&dropped[0], &printed[0]) && dropped[0].contains("redirect"), "{dropped:?}");
    assert!(is_about(&dropped[1], &printed[1]) && dropped[1].contains("HTTP 404"), "{dropped:?}");
    assert_eq!(hook.posted()[..2], printed[..2]);
    Ok(())
}

#[test]
fn a_private_ca_is_trusted_if_the_environment_names_it() -> Any<()> {
    let (authority, hook) = (Authority::new()?, Hook::default());
    let url = hook.start_with_tls(&authority.server()?)?;
    let distrusting = Watching::start(&url, |command| command)?;
    wait("an event is dropped", || !distrusting.dropped().is_empty())?;
    assert!(distrusting.dropped()[0].contains("unknown CA"), "{:?}", distrusting.dropped());
    drop(distrusting);
    assert!(hook.posted().is_empty());
    let trusting = Watching::start(&url, |command| command.env("SSL_CERT_FILE", authority.ca()))?;
    wait("the events arrive", || hook.posted().len() >= 2)?;
    assert_eq!(hook.posted()[..2], trusting.printed()[..2]);
    Ok(())
}

#[test]
fn the_text_for_a_chat_mentions_nobody() -> Any<()> {
    let hook = Hook::default();
    let name = "<!channel> @here evil.example";
    let _watching = Watching::start(&hook.start()?, |command| command.args(["--system", name]))?;
    let of_login = || hook.posted().into_iter().find(|one| one["finding"]["code"] == "SERVER_007");
    wait("the event arrives", || of_login().is_some())?;
    let event = of_login().unwrap();
    let text = event["text"].as_str().unwrap();
    assert!(text.starts_with("[warning] &lt;!channel&gt; [@]here evil[.]example: "), "{text}");
    assert!(text.contains(event["finding"]["subject"]["server"].as_str().unwrap()), "{text}");
    assert_eq!(event["system"], name);
    Ok(())
}

#[test]
fn a_malformed_url_is_refused_before_anything_is_recorded() -> Any<()> {
    let folder = tempfile::tempdir()?;
    let monitor = Hook::default().start()?;
    for start in ["127.0.0.1/", "ftp://127.0.0.1/", "http://127.0.0.1:port/", "http:// /"] {
        let mut command = Command::new(hindsight()?);
        command
            .current_dir(&folder)
            .args(["watch", "--http", &monitor, "--every", "1s", "--count", "1"]);
        let output = command.args(["--out", "epochs", "--webhook", &format!("{start}{SECRET}")]);
        let output = output.output()?;
        let said = String::from_utf8(output.stderr)?;
        assert_eq!(output.status.code(), Some(2), "{said}");
        assert!(said.contains("--webhook: ") && !said.contains(SECRET), "{said}");
        assert!(!folder.path().join("epochs").exists());
    }
    Ok(())
}
