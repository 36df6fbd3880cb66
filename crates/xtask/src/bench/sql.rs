//! The same questions for `hindsight-query` and for DuckDB, which reads the JSON of the snapshots.

use std::fs;
use std::path::{Path, PathBuf};

use nats_hindsight_testkit::{cargo, python_with, workspace_root};

use super::Any;
use super::contest::{self, Contender, Taken};

/// A question in both dialects.
struct Question {
    name: &'static str,
    hindsight: &'static str,
    duckdb: &'static str,
}

const QUESTIONS: [Question; 3] = [
    Question {
        name: "server versions",
        hindsight: "
            SELECT told_by AS server, told_by_version AS version, count(*) AS epochs
            FROM servers GROUP BY 1, 2 ORDER BY 1, 2",
        duckdb: "
            SELECT server.name AS server, server.ver AS version, count(*) AS epochs
            FROM (SELECT from_json(json -> '$.reply.body.server',
                                   '{\"name\": \"VARCHAR\", \"ver\": \"VARCHAR\"}') AS server
                  FROM replies('VARZ'))
            GROUP BY 1, 2 ORDER BY 1, 2",
    },
    Question {
        name: "service versions",
        hindsight: "
            SELECT service, version, count(DISTINCT instance) AS instances, count(*) AS answers
            FROM services WHERE answered GROUP BY 1, 2 ORDER BY 1, 2",
        duckdb: "
            SELECT said[1] AS service, said[2] AS version, count(DISTINCT said[3]) AS instances,
                   count(*) AS answers
            FROM (SELECT json ->> ['$.reply.body.name', '$.reply.body.version', '$.reply.body.id']
                         AS said
                  FROM replies('SRV_PING'))
            GROUP BY 1, 2 ORDER BY 1, 2",
    },
    Question {
        name: "consumer backlog",
        hindsight: "
            SELECT in_stream AS stream, name, max(pending) AS pending, max(ack_pending) AS ack_pending
            FROM consumers WHERE told_by = leader GROUP BY 1, 2 ORDER BY 1, 2",
        duckdb: r#"
            WITH servers AS (
                SELECT from_json(json, '{"reply": {"body": {
                    "server": {"name": "VARCHAR"},
                    "data": {"account_details": [{"stream_detail": [{"consumer_detail": [{
                        "stream_name": "VARCHAR", "name": "VARCHAR", "cluster": {"leader": "VARCHAR"},
                        "num_pending": "UBIGINT", "num_ack_pending": "UBIGINT"}]}]}]}}}}').reply.body
                    AS body
                FROM replies('JSZ')),
            accounts AS (
                SELECT body.server.name AS server, unnest(body.data.account_details) AS a FROM servers),
            streams AS (SELECT server, unnest(a.stream_detail) AS s FROM accounts),
            consumers AS (SELECT server, unnest(s.consumer_detail) AS c FROM streams)
            SELECT c.stream_name AS stream, c.name AS name, max(c.num_pending) AS pending,
                   max(c.num_ack_pending) AS ack_pending
            FROM consumers WHERE server = c.cluster.leader GROUP BY 1, 2 ORDER BY 1, 2"#,
    },
];

/// Builds `hindsight-query`, which is a workspace of its own.
pub(super) fn build_query() -> Any<PathBuf> {
    let target = workspace_root().join("query/target");
    let mut build = cargo();
    build.args(["build", "--release", "--manifest-path", "query/Cargo.toml", "--target-dir"]);
    if !build.arg(&target).status()?.success() {
        return Err("cargo could not build hindsight-query, see above".into());
    }
    Ok(target.join("release/hindsight-query"))
}

/// Asks both programs every question about a recording. Fails unless their answers are equal.
pub(super) fn measure(
    query: &Path,
    recording: &Path,
    runs: u32,
    outputs: &Path,
) -> Any<Vec<Vec<Taken>>> {
    let python = python_with("venv-bench", include_str!("requirements.txt"))?;
    let ask = |Question { name, hindsight, duckdb }: &Question| {
        let ours = Contender::new(&format!("{name}: `hindsight query`"), query, &["--format=csv"]);
        let script = ["-c", include_str!("questions.py")];
        let theirs = Contender::new(&format!("{name}: DuckDB"), &python, &script);
        let both = [ours.arg(recording).arg(hindsight), theirs.arg(recording).arg(duckdb)];
        let taken = contest::run(&both, runs, outputs)?;
        let answer = |at: usize| fs::read_to_string(&taken[at].output);
        compare(&answer(0)?, &answer(1)?).map_err(|difference| format!("{name}: {difference}"))?;
        Ok(taken)
    };
    QUESTIONS.iter().map(ask).collect()
}

/// Compares two sorted answers in CSV. Two empty answers prove nothing, so they are an error, too.
fn compare(ours: &str, theirs: &str) -> Result<(), String> {
    // Only hindsight-query quotes text, and no value of the day contains a quote or a comma.
    let ours = &*ours.replace('"', "");
    if let Some((ours, theirs)) = ours.lines().zip(theirs.lines()).find(|(one, other)| one != other)
    {
        return Err(format!("hindsight-query answers `{ours}` where DuckDB answers `{theirs}`"));
    }
    match [ours, theirs].map(|answer| answer.lines().skip(1).count()) {
        [0, 0] => Err("both answers are empty".to_owned()),
        [ours, theirs] if ours == theirs => Ok(()),
        [ours, theirs] => Err(format!("hindsight-query has {ours} rows, and DuckDB {theirs}")),
    }
}

#[cfg(test)]
mod tests {
    use super::compare;

    #[test]
    fn answers_must_be_equal_and_have_rows() {
        assert_eq!(compare("n,s\r\n1,\"a\"\r\n", "n,s\n1,a\n"), Ok(()));
        assert!(compare("n\n1\n", "n\n2\n").unwrap_err().contains("`1` where DuckDB answers `2`"));
        assert!(compare("n\n1\n", "n\n1\n2\n").unwrap_err().contains("1 rows, and DuckDB 2"));
        assert!(compare("n\n", "n\n").unwrap_err().contains("empty"));
    }
}
