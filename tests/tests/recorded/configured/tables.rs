//! The table of declared settings, own checks on it, and the places of their findings.

use std::fs;

use serde_json::{Value, json};

use super::{findings, run, ticket};

fn check(code: &str, only: &str, finding: &str) -> String {
    format!(
        "code = '{code}'\nslug = 'house-rule'\ntitle = 'a rule is broken'\nseverity = 'warning'\n\
         table = 'declared-settings'\nonly = \"{only}\"\nfinding = \"{finding}\"\n\
         says = 'has {{path}} {{value}}'\nsteps = ['edit {{file}}:{{line}}']\nwhy = 'It is our rule.'\n"
    )
}

#[test]
fn configuration_alone_is_exported() {
    let text = "port: 4222\nmax_conn: 7\naccounts { SHOP { users: [{user: ann, pass: k9s2x}] } }\nmax_payload: $SIZE\n";
    let ticket = ticket(&[("n.conf", text)]);
    assert_eq!(run(&ticket, "export n.conf --format jsonl --out out").code, 0);
    let rows = fs::read_to_string(ticket.path().join("out/declared_settings.jsonl")).unwrap();
    let rows: Vec<Value> = rows.lines().map(|it| serde_json::from_str(it).unwrap()).collect();
    let row = |path: &str| {
        let row = rows.iter().find(|it| it["path"] == path).unwrap();
        json!([row["kind"], row["value"], row["number"], row["account"], row["line"]])
    };
    assert_eq!(row("max_connections"), json!(["number", "7", 7, "", 2]));
    assert_eq!(row("accounts.SHOP.users.0.password"), json!(["secret", "set", null, "SHOP", 3]));
    assert_eq!(row("max_payload"), json!(["unknown", null, null, "", 4]));
}

#[test]
fn cases_show_the_verdicts_of_own_checks() {
    let large = check("ACME_001", "key == 'jetstream.max_file_store'", "number > GiB");
    let absent = check("ACME_001", "key == ''", "!('tls' in children)");
    for (rule, included, kind, verdict) in [
        (&large, "jetstream { max_file: 2GB }", "fires", "finding"),
        (&large, "jetstream { max_file: 1GB }", "quiet", "ok"),
        (&large, "max_payload: $SIZE", "quiet", "ok"),
        (&large, "jetstream { max_file: $SIZE }", "unknown", "unknown"),
        (&large, "jetstream: $ALL", "unknown", "unknown"),
        (&absent, "debug: true", "fires", "finding"),
        (&absent, "include lost.conf", "unknown", "unknown"),
    ] {
        let case = format!(
            "about = 'A file with an include.'\nevidence = [\
             {{ name = 'n.conf', text = \"server_name: n\\nport: 4222\\ninclude more.conf\\n\" }},\
             {{ name = 'more.conf', text = '{included}' }}]\n\
             [[expect]]\nsubject = 'n/n'\nverdicts = ['{verdict}']"
        );
        let ran = run(
            &ticket(&[("rule.toml", rule), (&format!("ACME_001/{kind}_so.toml"), &case)]),
            "test .",
        );
        assert_eq!(ran.code, 0, "{included}: {ran:?}");
    }
}

#[test]
fn a_misspelt_key_is_refused() {
    let rule = check("ACME_001", "key in ['port', 'max_paylod']", "number > 1");
    let ran = run(&ticket(&[("own/rule.toml", &rule)]), "explain ACME_001 --own-checks own");
    assert!(ran.code == 2 && ran.stderr.contains("did you mean `max_payload`"), "{ran:?}");
}

#[test]
fn an_own_check_keeps_a_code_that_is_now_built_in() {
    let rule = check("CONF_008", "key == 'port'", "number == 4222");
    let ticket = ticket(&[("own/rule.toml", &rule), ("n.conf", "server_name: n\nport: 4222\n")]);
    assert!(
        findings(&ticket, "n.conf --own-checks own").iter().any(|it| it["slug"] == "house-rule")
    );
    assert!(
        run(&ticket, "analyze n.conf --own-checks own")
            .stderr
            .contains("replaces the built-in check")
    );
}

#[test]
fn findings_point_to_their_line_and_stay_known_when_it_moves() {
    let rule = check("ACME_001", "key == 'max_payload'", "number > MiB");
    let text = "server_name: n\nport: 4222\nmax_payload: 2MB\n";
    let ticket = ticket(&[("own/rule.toml", &rule), ("etc/a,b.conf", text)]);
    let analyze = |rest: &str| {
        run(&ticket, &format!("analyze ./etc --own-checks own --check ACME_001 {rest}"))
    };
    let sarif: Value = serde_json::from_str(&analyze("--format sarif").stdout).unwrap();
    let place = &sarif["runs"][0]["results"][0]["locations"][0]["physicalLocation"];
    assert_eq!(place["artifactLocation"]["uri"], "etc/a%2Cb.conf");
    assert_eq!(place["region"]["startLine"], 3);
    assert!(
        analyze("--format github")
            .stdout
            .contains("::warning file=etc/a%2Cb.conf,line=3,title=ACME_001::")
    );
    let before = analyze("--format json");
    fs::write(ticket.path().join("before.json"), before.stdout).unwrap();
    fs::write(ticket.path().join("etc/a,b.conf"), format!("# A comment.\n{text}")).unwrap();
    assert_eq!((before.code, analyze("--baseline before.json").code), (1, 0));
}
