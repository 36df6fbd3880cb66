//! Findings about clients, accounts and services point from effect to cause.

use nats_hindsight_tests::recording::Recording;
use nats_hindsight_tests::verdicts::{Judged, judge_by_all};

/// The check and the subject of the finding that explains the first one of a check and subject.
fn cause(judged: &Judged, code: &str, subject: &str) -> Option<String> {
    let id = judged.finding(code, subject).explained_by.as_ref()?;
    let mut all = judged.report.systems.iter().flat_map(|system| &system.findings);
    let cause = all.find(|finding| finding.id == *id)?;
    Some(format!("{} {}", cause.code, cause.subject.short_name()))
}

#[test]
fn a_slow_client_comes_first_and_the_counter_of_its_account_last() {
    let judged = judge_by_all(&Recording::fixture("client-faults"));
    assert_eq!(cause(&judged, "CONN_002", "A/a3"), None);
    let says = judged.finding("CONN_002", "A/a3").says.to_string();
    assert_eq!(says, "a3 had 35 MiB pending for client report: cid 22, 55 % of max_pending 64 MiB");
    assert_eq!(cause(&judged, "ACCOUNTS_002", "APP").unwrap(), "SERVER_004 a3");
}

#[test]
fn an_account_in_operator_mode_explains_the_connections_that_it_rejects() {
    let judged = judge_by_all(&Recording::fixture("account-faults"));
    assert_eq!(cause(&judged, "CONN_003", "A/a2").unwrap(), "ACCOUNTS_001 SHOP");
}

#[test]
fn a_service_that_went_with_a_leaf_node_is_explained_by_it() {
    let judged = judge_by_all(&Recording::fixture("hung-afar"));
    assert_eq!(cause(&judged, "SERVICE_002", "APP/scan").unwrap(), "HINT_013 leaf-west");
    assert_eq!(cause(&judged, "SERVICE_002", "APP/billing").unwrap(), "HINT_001 b1");
}
