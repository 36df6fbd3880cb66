//! What findings about servers and clusters say, and which findings they point to.

use nats_hindsight_analyzer::report::Finding;
use nats_hindsight_tests::verdicts::recorded;

fn findings(scenario: &str) -> impl Iterator<Item = &'static Finding> + use<> {
    recorded(scenario).report.systems.iter().flat_map(|system| &system.findings)
}

fn first(scenario: &str, code: &str) -> &'static Finding {
    findings(scenario).find(|finding| finding.code == code).unwrap()
}

fn code_of(scenario: &str, id: Option<&String>) -> Option<&'static str> {
    findings(scenario).find(|finding| Some(&finding.id) == id).map(|finding| finding.code)
}

#[test]
fn a_claim_names_the_server_the_setting_and_the_values() {
    for (scenario, code, says) in [
        ("forgotten-server", "SERVER_002", "mixed versions: 2.10.25 on a5, 2.14.6 on 4 servers"),
        (
            "staging-joined",
            "SERVER_002",
            "had mixed versions after staging1 joined: 2.10.25 on staging1",
        ),
        ("cluster-faults", "SKEW_001", "max_payload: 2 MiB on e2, 1 MiB on e1 and e3"),
        ("owners-limits", "SERVER_008", "a2 restarted at 18:41:25: cause unknown"),
        ("client-faults", "SERVER_004", "a3 disconnected 1 slow consumer: client report"),
        ("hung-server", "SERVER_012", "closed 4 stale route connections"),
        ("broken-stream", "SERVER_015", "s1 could not recover stream ORDERS"),
    ] {
        let said = first(scenario, code).says.to_string();
        assert!(said.contains(says), "{scenario}: {said}");
    }
}

#[test]
fn an_effect_points_to_its_cause() {
    for (scenario, effect, cause) in [
        ("client-faults", "SERVER_004", "CONN_002"),
        ("gateway-lost", "CLUSTER_007", "HINT_001"),
        ("hung-server", "SERVER_012", "HINT_001"),
        ("owners-limits", "SERVER_015", "JETSTREAM_016"),
    ] {
        let by = first(scenario, effect).explained_by.as_ref();
        assert_eq!(code_of(scenario, by), Some(cause), "{scenario}: {effect}");
    }
}

#[test]
fn one_number_is_reported_once() {
    for (scenario, milder, severe) in [
        ("servers-under-load", "SERVER_005", "JETSTREAM_007"),
        ("owners-limits", "SERVER_017", "JETSTREAM_012"),
        ("owners-limits", "SERVER_019", "JETSTREAM_016"),
    ] {
        let by = first(scenario, milder).told_by.as_ref();
        assert_eq!(code_of(scenario, by), Some(severe), "{scenario}: {milder}");
    }
}
