//! In an archive the connections of a server name neither user nor account. Only the lists of single accounts say
//! whose they are.

use nats_hindsight_tests::bundles::{Archive, held};
use serde_json::{Value, json};

use super::judged_by;

/// A healthy archive in which account APP has more settings. Each of its five clients has ten subscriptions.
fn with_settings(settings: &Value) -> Archive {
    let mut archive = Archive::open("healthy/epoch-000.zip");
    archive.each("account", "APP", |kind, document| {
        for (name, value) in settings.as_object().unwrap().iter().filter(|_| kind == "account_info")
        {
            document["data"][name] = value.clone();
        }
    });
    archive
}

fn with_limit(subscriptions: u64) -> Archive {
    with_settings(&json!({ "decoded_jwt": { "nats": { "limits": { "subs": subscriptions } } } }))
}

fn without_lists_of_accounts(mut archive: Archive) -> Archive {
    archive.remove(|tag| tag("artifact_type") == "account_connections");
    archive
}

fn verdicts(code: &str, archive: &Archive) -> Vec<String> {
    judged_by(&[code], &held(archive.pack())).verdicts(code, "APP")
}

#[test]
fn an_import_that_a_client_may_use_is_not_called_unused() {
    let import = json!({ "type": "stream", "account": "SHOP", "subject": "$SRV.PING", "local_subject": "$SRV.PING" });
    let archive = with_settings(&json!({ "imports": [import] }));
    assert_eq!(verdicts("ACCOUNTS_005", &archive), ["unknown(not_asked)"]);
    assert_eq!(
        verdicts("ACCOUNTS_005", &without_lists_of_accounts(archive)),
        ["unknown(not_asked)"]
    );
}

#[test]
fn a_connection_near_the_limit_of_its_account_is_found() {
    assert_eq!(verdicts("ACCOUNTS_006", &with_limit(11)), ["finding"]);
    assert_eq!(verdicts("ACCOUNTS_006", &with_limit(12)), ["ok"]);
}

#[test]
fn a_connection_of_an_unknown_account_may_be_near_its_limit() {
    let archive = without_lists_of_accounts(with_limit(11));
    assert_eq!(verdicts("ACCOUNTS_006", &archive), ["unknown(field_unseen)"]);
}

#[test]
fn credentials_that_nobody_asked_for_are_not_called_good() {
    let mut archive = Archive::open("healthy/epoch-000.zip");
    archive.each("artifact_type", "variables", |_, document| {
        document["data"]["trusted_operators_jwt"] = json!(["a JWT"]);
    });
    let judged = judged_by(&["HINT_004"], &held(archive.pack()));
    assert_eq!(judged.verdicts("HINT_004", "A/a1"), ["unknown(not_asked)"]);
}
