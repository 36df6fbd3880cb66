//! The questions of the page, and what every question can rely on.

use std::collections::BTreeSet;
use std::fs;
use std::ops::ControlFlow;
use std::os::unix::fs::symlink;

use nats_hindsight_export::table::Value;
use nats_hindsight_export::{Options, list};
use nats_hindsight_model::intake::{Source, open};
use nats_hindsight_query::{session, values};
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_testkit::workspace_root;
use serde_json::Value as Json;
use tempfile::TempDir;

use crate::{answer, fixture, fleet, run, said};

/// The questions of `docs/sql.md`.
fn questions() -> Vec<String> {
    let page = fs::read_to_string(workspace_root().join("docs/sql.md")).unwrap();
    let parts = page.split("```sql\n").skip(1);
    parts.map(|part| part.split("```").next().unwrap().to_owned()).collect()
}

#[test]
fn every_question_of_the_page_has_an_answer() {
    let fleet = fleet(1);
    // The recordings of the fleet have neither logs nor Kubernetes objects.
    for (system, name) in [("logs", "logs/crash-loop"), ("pods", "platform/server_oom_killed")] {
        symlink(fixture(name), fleet.path().join(format!("system={system}"))).unwrap();
    }
    let questions = questions();
    assert!(questions.len() >= 20, "{}", questions.len());
    for question in questions {
        let rows = answer(&[fleet.path().to_str().unwrap(), "--format", "csv", &question]);
        assert!(rows.lines().count() > 1, "no rows: {question}");
    }
}

/// Some names of columns, such as `cluster` and `group`, are words of SQL.
#[tokio::test]
async fn every_column_can_be_asked_for() {
    let session = session::open(&[fixture("healthy")], None, None).await.unwrap();
    for list::Exported { table, .. } in list::all() {
        for column in &table.columns {
            let quoted = if column.name == "group" { "\"group\"" } else { &column.name };
            let question = format!("SELECT 1 AS one, {quoted} FROM {} LIMIT 1", table.name);
            let asked = session.sql(&question).await;
            assert!(asked.is_ok(), "{question}: {}", asked.unwrap_err());
        }
    }
}

/// A folder with a file of settings, and a check that it names.
pub(crate) fn rules() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let write = |name: &str, text: &str| fs::write(folder.path().join(name), text).unwrap();
    write(
        "hindsight.toml",
        "own_checks = \"checks.d\"\n[checks.ACME_001]\nseverity = \"critical\"\n",
    );
    fs::create_dir(folder.path().join("checks.d")).unwrap();
    let check = r#"
code = "ACME_001"
slug = "stream-in-files"
title = "a stream fills the disk"
severity = "info"
table = "streams"
finding = "storage == 'file'"
says = "is in files"
steps = ["keep {} in memory"]
why = "The disks of this system are small."
"#;
    write("checks.d/stream_in_files.toml", check);
    folder
}

#[test]
fn questions_follow_the_settings_of_a_file() {
    let rules = rules();
    let config = rules.path().join("hindsight.toml");
    let recording = fixture("streams-in-use");
    let question = "SELECT DISTINCT code, severity FROM findings WHERE code = 'ACME_001'";
    let arguments = [&recording, "--format", "csv", "--config", config.to_str().unwrap(), question];
    assert_eq!(answer(&arguments), "code,severity\n\"ACME_001\",\"critical\"\n");
    fs::write(&config, "\n[cheks]\n").unwrap();
    let refused = run(&arguments);
    assert_eq!(refused.status.code(), Some(2));
    assert!(said(&refused).contains("hindsight.toml:2: `cheks` is not a section"), "{refused:?}");
}

/// What SQL says of findings is what `hindsight export` writes, which is what the report says.
#[test]
fn findings_are_those_of_the_report() {
    let recording = fixture("hung-server");
    let rows = answer(&[&recording, "--format", "jsonl", "SELECT id, steps FROM findings"]);
    let asked: Vec<Json> = rows.lines().map(|row| serde_json::from_str(row).unwrap()).collect();
    assert!(asked.iter().all(|row| row["steps"].is_array()), "JSON stays JSON: {asked:?}");
    let found: BTreeSet<&str> = asked.iter().map(|row| row["id"].as_str().unwrap()).collect();

    let go_on = |_: u64, _: u64| ControlFlow::Continue(());
    let intake = open(&[Source::Path(recording.into())], &Limits::default(), &go_on).unwrap();
    let tables = list::named(&["findings".to_owned()]).unwrap();
    let id = tables[0].table.columns.iter().position(|column| column.name == "id").unwrap();
    let tables = tables.into_iter().map(|table| table.with_columns(&[id])).collect::<Vec<_>>();
    let (mut rows, go_on) = (Vec::new(), |_: usize, _: usize| ControlFlow::Continue(()));
    nats_hindsight_export::read(&intake, &tables, &Options::default(), &go_on, &mut |part| {
        rows.extend(part.rows);
        Ok(())
    })
    .unwrap();
    let wanted: BTreeSet<&str> = rows
        .iter()
        .map(|row| match &row[0] {
            Value::Text(id) => id.as_str(),
            other => panic!("{other:?}"),
        })
        .collect();
    assert_eq!(found, wanted);
}

/// A condition on the check, the system or the time lets less be read, and changes no answer.
#[test]
fn reading_less_changes_no_answer() {
    let fleet = fleet(1);
    let fleet = fleet.path().to_str().unwrap();
    for (less, whole) in [
        (
            "SELECT system, id, says FROM findings WHERE code = 'SERVER_002' ORDER BY id",
            "SELECT system, id, says FROM findings WHERE concat(code, '') = 'SERVER_002' ORDER BY id",
        ),
        (
            "SELECT told_by, time FROM servers WHERE system IN ('canary', 'killed') ORDER BY 1, 2",
            "SELECT told_by, time FROM servers WHERE concat(system, '') IN ('canary', 'killed') \
             ORDER BY 1, 2",
        ),
        (
            "SELECT time, told_by FROM servers WHERE time > '2026-12-01' AND time <= '2026-12-18' \
             ORDER BY 1, 2",
            "SELECT time, told_by FROM servers WHERE concat(time, '') > '2026-12-01' \
             AND concat(time, '') <= '2026-12-18' ORDER BY 1, 2",
        ),
    ] {
        let answer = answer(&[fleet, less]);
        assert!(answer.lines().count() > 2, "{less}");
        assert_eq!(answer, self::answer(&[fleet, whole]), "{less}");
    }
    let one = run(&[fleet, "SELECT count(*) FROM findings WHERE system = 'killed'"]);
    assert!(said(&one).contains("of 1 system"), "{}", said(&one));
}

/// A system that is gone when its turn comes is a problem of its own, and not the end.
#[tokio::test]
async fn a_lost_system_stops_no_other() {
    lose_a_system(None).await;
}

/// Asks one process, or a cluster, after a system was lost.
pub(crate) async fn lose_a_system(scheduler: Option<&str>) {
    let folder = tempfile::tempdir().unwrap();
    for name in ["healthy", "killed"] {
        symlink(fixture(name), folder.path().join(format!("system={name}"))).unwrap();
    }
    let places = [folder.path().to_str().unwrap().to_owned()];
    let session = session::open(&places, None, scheduler).await.unwrap();
    fs::remove_file(folder.path().join("system=killed")).unwrap();
    for (question, rows) in [
        ("SELECT DISTINCT system FROM servers", "healthy"),
        ("SELECT system FROM problems WHERE kind = 'system_unreadable'", "killed"),
    ] {
        let found = session.sql(question).await.unwrap().collect().await.unwrap();
        let found: Vec<_> = found.iter().flat_map(|batch| values::rows(batch).unwrap()).collect();
        assert_eq!(found, [[Value::text(rows)]], "{question}");
    }
}
