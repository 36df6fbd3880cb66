//! A real scheduler and real executors on loopback give the answers of one process, also if executors
//! are lost.

use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};

use nats_hindsight_export::list;
use nats_hindsight_testkit::{PATIENCE, Process, free_port, wait_until};
use rustix::process::Signal;
use tempfile::TempDir;

use crate::questions::{lose_a_system, rules};
use crate::store::Store;
use crate::{answer, fixture, fleet, query, said};

/// Seconds of silence after which an executor counts as lost, where one is killed.
const SOON: &str = "5";
/// Where none is killed: on a busy machine, one may be silent for a while.
const LATE: &str = "60";

struct Cluster {
    address: String,
    folder: TempDir,
    executors: Vec<Process>,
    _scheduler: Process,
}

impl Cluster {
    fn start(store: Option<&Store>, lost_after: &str) -> Self {
        Self::judging(store, lost_after, &[])
    }

    /// Starts one whose executors have these arguments, too.
    fn judging(store: Option<&Store>, lost_after: &str, rules: &[&str]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let address = format!("127.0.0.1:{}", free_port().unwrap());
        let start = |name: &str, arguments: &[&str]| {
            let log = File::create(folder.path().join(name)).unwrap();
            let mut command = query();
            if let Some(store) = store {
                store.known_to(&mut command);
            }
            command
                .env("RUST_LOG", "info")
                .args(arguments)
                .stdin(Stdio::null())
                .stdout(Stdio::null());
            Process::spawn(name, command.stderr(log)).unwrap()
        };
        let scheduler =
            start("scheduler", &["scheduler", "--listen", &address, "--lost-after", lost_after]);
        let executor = |number: usize| {
            // It takes the next port as well.
            let port = free_port().unwrap().max(free_port().unwrap() - 1);
            let listen = format!("127.0.0.1:{port}");
            let arguments =
                ["executor", "--scheduler", &address, "--listen", &listen, "--cores", "1"];
            start(&format!("executor-{number}"), &[&arguments, rules].concat())
        };
        let executors = vec![executor(0), executor(1)];
        let cluster = Self { address, folder, executors, _scheduler: scheduler };
        for number in 0..2 {
            cluster.wait_for(number, 1, "Executor registration succeed");
        }
        cluster
    }

    /// Waits until the log of an executor has this text so many times.
    fn wait_for(&self, executor: usize, times: usize, text: &str) {
        let path = self.log(&format!("executor-{executor}"));
        wait_until(&format!("executor {executor} says {text}"), PATIENCE, || {
            let log = fs::read_to_string(&path).unwrap_or_default();
            if log.matches(text).count() >= times { Ok(()) } else { Err(log) }
        })
        .unwrap();
    }

    fn log(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn asking(&self, place: &str, question: &str) -> Command {
        let mut command = query();
        command.args(["--scheduler", &self.address, place, question]);
        command
    }

    fn ask(&self, place: &str, question: &str) -> Output {
        self.asking(place, question).output().unwrap()
    }

    fn answer(&self, place: &str, question: &str) -> String {
        let output = self.ask(place, question);
        assert!(output.status.success(), "{question}: {}", said(&output));
        String::from_utf8(output.stdout).unwrap()
    }
}

const QUESTION: &str =
    "SELECT system, code, says, opened, closed FROM findings ORDER BY system, id";

/// Ballista cuts plans only at leaves that it knows. Otherwise each task would read everything, and each
/// row would come many times.
#[test]
fn a_cluster_gives_the_same_bytes_as_one_process() {
    let (cluster, fleet) = (Cluster::start(None, LATE), fleet(1));
    let fleet = fleet.path().to_str().unwrap();
    let count = |list::Exported { table, .. }: list::Exported| {
        format!("SELECT '{0}' AS name, count(*) AS rows FROM {0}", table.name)
    };
    let counts: Vec<String> = list::all().into_iter().map(count).collect();
    let counts = counts.join(" UNION ALL ") + " ORDER BY name";
    assert_eq!(cluster.answer(fleet, QUESTION), answer(&[fleet, QUESTION]));
    // Two systems are enough to count a row twice.
    let two = tempfile::tempdir().unwrap();
    for name in ["stream-faults", "client-faults"] {
        symlink(fixture(name), two.path().join(format!("system={name}"))).unwrap();
    }
    let two = two.path().to_str().unwrap();
    assert_eq!(cluster.answer(two, &counts), answer(&[two, &counts]));
    let (there, here) = (cluster.ask(fleet, QUESTION), crate::run(&[fleet, QUESTION]));
    assert_eq!(said(&there), said(&here), "executors tell what they read");
}

#[test]
fn answers_survive_an_executor_and_fail_without_any() {
    let (mut cluster, fleet) = (Cluster::start(None, SOON), fleet(12));
    let fleet = fleet.path().to_str().unwrap().to_owned();
    let wanted = answer(&[&fleet, QUESTION]);
    let asked = cluster.asking(&fleet, QUESTION).stdout(Stdio::piped()).spawn().unwrap();
    cluster.wait_for(1, 3, "Finished task");
    cluster.executors[1].kill();
    let output = asked.wait_with_output().unwrap();
    assert!(output.status.success());
    assert_eq!(String::from_utf8(output.stdout).unwrap(), wanted);

    let asked = cluster.asking(&fleet, QUESTION).stderr(Stdio::piped()).spawn().unwrap();
    let before = fs::read_to_string(cluster.log("executor-0")).unwrap();
    cluster.wait_for(0, before.matches("Finished task").count() + 2, "Finished task");
    cluster.executors[0].kill();
    let output = asked.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(2), "{}", said(&output));
    assert!(said(&output).contains("executor"), "{}", said(&output));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_system_stops_no_other_on_a_cluster() {
    let cluster = Cluster::start(None, LATE);
    lose_a_system(Some(&cluster.address)).await;
}

/// Settings travel with the question. Checks of somebody else have to be everywhere, because two sets of
/// rules in one answer would be worse than no answer.
#[test]
fn executors_judge_by_the_rules_of_the_question() {
    let (rules, fleet) = (rules(), fleet(1));
    let fleet = fleet.path().to_str().unwrap();
    let (config, checks) = (rules.path().join("hindsight.toml"), rules.path().join("checks.d"));
    let (config, checks) = (config.to_str().unwrap(), checks.to_str().unwrap());
    let cluster = Cluster::judging(None, LATE, &["--own-checks", checks]);
    let asked = cluster.asking(fleet, QUESTION).args(["--config", config]).output().unwrap();
    assert!(asked.status.success(), "{}", said(&asked));
    let alone = answer(&["--config", config, fleet, QUESTION]);
    assert!(alone.contains("ACME_001"), "{alone}");
    assert_eq!(String::from_utf8(asked.stdout).unwrap(), alone);
    let other = cluster.ask(fleet, QUESTION);
    assert_eq!(other.status.code(), Some(2));
    assert!(said(&other).contains("run the same version"), "{}", said(&other));
}

#[test]
fn an_interrupted_question_ends_on_the_cluster() {
    let (cluster, fleet) = (Cluster::start(None, LATE), fleet(12));
    let mut asking = cluster.asking(fleet.path().to_str().unwrap(), QUESTION);
    let mut asked =
        Process::spawn("client", asking.stdout(Stdio::null()).stderr(Stdio::null())).unwrap();
    cluster.wait_for(0, 2, "Finished task");
    asked.signal(Signal::INT).unwrap();
    asked.wait_exit(PATIENCE).unwrap();
    wait_until("the scheduler cancels the job", PATIENCE, || {
        let log = fs::read_to_string(cluster.log("scheduler")).unwrap_or_default();
        if log.to_lowercase().contains("cancel") { Ok(()) } else { Err(log) }
    })
    .unwrap();
}

#[test]
fn a_cluster_reads_and_writes_an_object_store() {
    let store = Store::start();
    for name in ["hung-server", "canary"] {
        store.put(name, &format!("recordings/system={name}"));
    }
    let cluster = Cluster::start(Some(&store), LATE);
    let ask = |question: &str| {
        let mut asking = cluster.asking("s3://acme/recordings", question);
        let output = store.known_to(&mut asking).output().unwrap();
        assert!(output.status.success(), "{question}: {}", said(&output));
        String::from_utf8(output.stdout).unwrap()
    };
    let folder = store.bucket().join("recordings");
    assert_eq!(ask(QUESTION), answer(&[folder.to_str().unwrap(), QUESTION]));
    ask(
        "COPY (SELECT * FROM findings) TO 's3://acme/findings/' STORED AS PARQUET PARTITIONED BY (code)",
    );
    let written = store.bucket().join("findings/code=SERVICE_002");
    assert!(fs::read_dir(written).unwrap().flatten().count() > 0);
}
