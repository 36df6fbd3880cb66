//! The variables of the `nats` tool: where they count, and where they must not.

use nats_hindsight_testkit::{Authority, System, V2_14, Validity};
use serde_json::json;

use super::mock::Echo;
use super::user::Home;
use crate::recorder::Any;

#[test]
fn flags_override_variables_and_variables_override_the_context() -> Any<()> {
    let system = System::builder().standalone("a1", V2_14).start()?;
    let (home, url, wrong) = (Home::new(), system.address("a1")?, Echo::start().url);
    home.context("good", &json!({ "url": url, "user": "sys", "password": "sys" }));
    home.context("moved", &json!({ "url": wrong, "user": "sys", "password": "sys" }));
    home.context("stale", &json!({ "url": url, "user": "sys", "password": "op://old/one" }));
    home.works(&[], &[("NATS_URL", &system.url("a1", "SYS")?), ("NATS_CREDS", "")]);
    home.works(&[], &[("NATS_CONTEXT", "good")]);
    home.works(&[], &[("NATS_CONTEXT", "moved"), ("NATS_URL", &url)]);
    home.works(&["--context", "moved", "-s", &url], &[]);
    home.works(&["--password", "sys"], &[("NATS_CONTEXT", "stale"), ("NATS_PASSWORD", "wrong")]);
    home.file(".config/nats/context.txt", "good\n");
    home.works(&[], &[]);
    home.fails(&["--no-context"], &[("NATS_CONTEXT", "good")], 2, &["no system to record"]);
    Ok(())
}

#[test]
fn variables_for_another_system_do_not_change_a_complete_command_line() -> Any<()> {
    let system = System::builder().standalone("a1", V2_14).start()?;
    let (home, url, authority) = (Home::new(), system.address("a1")?, Authority::new()?);
    home.context("good", &json!({ "url": url, "user": "sys", "password": "sys" }));
    let (elsewhere, missing) = (Echo::start().url, home.path("missing"));
    let ca = authority.ca().display().to_string();
    let mut variables = vec![("NATS_URL", &*elsewhere), ("NATS_CONTEXT", "x"), ("NATS_CA", &*ca)];
    let files = ["NATS_CREDS", "NATS_NKEY", "NATS_JWT", "NATS_SEED", "NATS_CERT", "NATS_KEY"];
    variables.extend(files.map(|name| (name, &*missing)));
    for words in [
        &["--http", &system.monitor_url("a1")?][..],
        &["--account-server", &system.url("a1", "APP")?],
        &["--server", &system.url("a1", "SYS")?],
        &["--server", &url, "--user", "sys", "--password", "sys"],
        &["--context", "good"],
    ] {
        home.works(words, &variables);
    }
    Ok(())
}

#[test]
fn a_login_from_the_environment_goes_only_where_it_is_meant_to() -> Any<()> {
    let keys = System::builder().operator_mode().standalone("k1", V2_14).start()?;
    let (home, echo) = (Home::new(), Echo::start());
    let creds = home.file("sys.creds", &keys.creds("SYS", "s", Validity::Forever)?.file());
    home.context("prod", &json!({ "url": keys.address("k1")?, "creds": creds }));
    home.file(".config/nats/context.txt", "prod");
    let password = [("NATS_USER", "u"), ("NATS_PASSWORD", "p")];
    let all = [password[0], password[1], ("NATS_TOKEN", "t"), ("NATS_CREDS", &*creds)];
    for (words, variables, sent) in [
        (&["--account-server", &echo.url][..], &all[..], &[][..]),
        (&["-s", &echo.url], &[("NATS_CONTEXT", "prod")], &[]),
        (&[], &[("NATS_URL", &*echo.url)], &[]),
        (&["-s", &echo.url, "--creds", &creds], &password, &["jwt", "sig"]),
        (&["-s", &echo.url, "--user", "me"], &all, &["user", "pass"]),
    ] {
        home.collect(words, variables);
        assert_eq!(echo.next_login(), sent, "{words:?} {variables:?}");
    }
    Ok(())
}
