//! Accounts, gateways and health.

use super::{VERSIONS, is_since, only, rows};
use crate::rows::TableKind::{
    AccountCounters, AccountDetails, DeclaredImports, Exports, Health, HealthErrors, Imports,
    OutboundGateways,
};

#[test]
fn an_account_from_a_configuration_file_has_no_jwt_and_a_name_from_2_11_on() {
    for version in VERSIONS {
        let name = if is_since(version, "2.11.11") { "APP" } else { "-" };
        let detail =
            rows(version, "ACCOUNTZ_DETAIL", AccountDetails, "ID NAME CLIENTS MAX_CLIENTS");
        assert_eq!(detail, [format!("APP {name} 1 -")], "{version}");
        let exports = rows(version, "ACCOUNTZ_DETAIL", Exports, "KIND SUBJECT");
        assert_eq!(exports, ["service help.*", "stream public.>"], "{version}");
    }
}

#[test]
fn imports_name_their_source_and_their_local_subject() {
    for version in VERSIONS {
        let of = |subject, names| {
            only(subject, rows(version, "ACCOUNTZ_DETAIL_IMPORTS", Imports, names))
        };
        let news = of("public.>", "SUBJECT KIND ACCOUNT LOCAL_SUBJECT INVALID");
        assert_eq!(news, ["stream APP app.public.> false"], "{version}");
        assert_eq!(of("help.ops", "SUBJECT KIND ACCOUNT"), ["service APP"], "{version}");
        // The server adds this one itself.
        assert_eq!(of("$JS.API.>", "SUBJECT ACCOUNT"), ["SYS"], "{version}");
    }
}

#[test]
fn an_account_of_an_operator_has_limits_and_lacks_imports_that_failed() {
    for version in VERSIONS {
        let names = "MAX_SUBSCRIPTIONS MAX_CLIENTS MAX_LEAFS EXPIRES";
        let limits = rows(version, "operator/ACCOUNTZ_DETAIL", AccountDetails, names);
        assert_eq!(limits, ["-1 100 -1 -"], "{version}");
        // The token of `audit.ops` has expired.
        let has = |table| {
            let subjects = rows(version, "operator/ACCOUNTZ_DETAIL_IMPORTS", table, "SUBJECT");
            ["help.ops", "audit.ops"].map(|wanted| subjects.iter().any(|subject| subject == wanted))
        };
        assert_eq!(
            (has(DeclaredImports), has(Imports)),
            ([true, true], [true, false]),
            "{version}"
        );
    }
}

#[test]
fn statistics_cover_only_used_accounts_unless_all_are_requested() {
    for version in VERSIONS {
        let of = |reply| rows(version, reply, AccountCounters, "ID");
        assert_eq!(of("ACCOUNT_STATZ"), ["$G", "APP", "OPS", "SYS"], "{version}");
        assert_eq!(of("http/ACCOUNT_STATZ"), ["$G", "APP", "OPS", "SYS"], "{version}");
        assert_eq!(of("ACCOUNT_STATZ_USED"), ["APP", "OPS", "SYS"], "{version}");
        assert_eq!(of("ACCOUNT_STATZ_ONE"), ["OPS"], "{version}");
    }
}

#[test]
fn a_server_has_one_gateway_to_each_remote_cluster_and_names_its_end_by_id() {
    for version in VERSIONS {
        let of = |reply| rows(version, reply, OutboundGateways, "NAME CONFIGURED REMOTE_ID");
        let remotes = only("B true", of("GATEWAYZ"));
        assert!(matches!(&remotes[..], [id] if id.len() == 56), "{version}: {remotes:?}");
        assert_eq!(of("http/GATEWAYZ"), of("GATEWAYZ"), "{version}");
    }
}

#[test]
fn bad_health_is_a_normal_reply_with_its_reasons() {
    for version in VERSIONS {
        for via in ["", "http/"] {
            let of = |reply, table, names| rows(version, &format!("{via}{reply}"), table, names);
            assert_eq!(of("HEALTHZ", Health, "STATUS ERROR"), ["ok -"], "{version} {via}");
            assert_eq!(of("HEALTHZ_QUORUM_LOST", Health, "STATUS"), ["error"], "{version} {via}");
            let errors = only("JETSTREAM", of("HEALTHZ_QUORUM_LOST", HealthErrors, "KIND TEXT"));
            assert!(errors[0].contains("meta leader"), "{version} {via}: {errors:?}");
        }
        let missing = rows(version, "HEALTHZ_STREAM", HealthErrors, "KIND ACCOUNT STREAM CONSUMER");
        assert_eq!(missing, ["STREAM APP MISSING -"], "{version}");
    }
}
