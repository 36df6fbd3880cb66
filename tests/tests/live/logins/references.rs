//! Every form in which a context or a flag of the `nats` tool can hold a login.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use nats_hindsight_testkit::{Account, System, V2_14, Validity};
use serde_json::{Value, json};

use super::mock::Echo;
use super::user::{Home, embedded};
use crate::recorder::Any;
use crate::secrets::run::leaks;

#[test]
fn credentials_log_in_from_wherever_they_are_kept() -> Any<()> {
    let builder = System::builder().operator_mode().account(Account::new("SYS").bearer("bearer"));
    let system = builder.standalone("a1", V2_14).start()?;
    let (home, url) = (Home::new(), system.address("a1")?);
    let creds = system.creds("SYS", "collector", Validity::Forever)?;
    let bearer = system.creds("SYS", "bearer", Validity::Forever)?.jwt;
    let (text, folder) = (creds.file(), home.path("keys"));
    home.file("keys/sys.creds", &text.replace('\n', "\r\n"));
    home.file("keys/sys.jwt", &format!("{}\n", creds.jwt));
    let variables = [("KEYS", &*folder), ("SYS_CREDS", &*text), ("SYS_SEED", &*creds.seed)];
    let signature = bearer.rsplit('.').next().unwrap_or_default();
    let marks = [creds.seed.clone(), signature.to_owned()];
    for mut fields in [
        json!({ "creds": embedded(&text) }),
        json!({ "creds": "env://SYS_CREDS" }),
        json!({ "creds": "file://~/keys/sys.creds" }),
        json!({ "creds": "${KEYS}/sys.creds" }),
        json!({ "user_jwt": "file://$KEYS/sys.jwt", "user_seed": "env://SYS_SEED" }),
        json!({ "user_jwt": embedded(&creds.jwt), "user_seed": embedded(&creds.seed) }),
        json!({ "user_jwt": bearer }),
    ] {
        fields["url"] = url.clone().into();
        home.context("sys", &fields);
        let run = home.collect(&["--context", "sys"], &variables);
        assert!(run.ended(&[0]), "{fields}: {run}");
        assert_eq!(leaks(&run, &marks), [""; 0], "{fields}");
    }
    let (with_user, missing) = (url.replace("://", "://u:p@"), home.path("missing"));
    home.fails(&["-s", &with_user, "--creds", &missing], &[], 1, &["--creds", "No such file"]);
    home.works(&["-s", &url, "--jwt", &creds.jwt, "--seed", &creds.seed], &[]);
    home.works(&["-s", &url], &[("NATS_CREDS", "~/keys/sys.creds")]);
    home.works(&[], &[("NATS_URL", &url), ("NATS_JWT", &creds.jwt), ("NATS_SEED", &creds.seed)]);
    let app = system.creds("APP", "collector", Validity::Forever)?;
    home.context("app", &json!({ "url": url, "creds": embedded(&app.file()) }));
    let run = home.collect(&["--context", "sys", "--account-context", "app"], &[]);
    assert!(run.ended(&[0]) && leaks(&run, &[app.seed]).is_empty(), "{run}");
    Ok(())
}

#[test]
fn passwords_and_nkeys_log_in_from_wherever_they_are_kept() -> Any<()> {
    let keys = System::builder().operator_mode().standalone("k1", V2_14).start()?;
    let creds = keys.creds("SYS", "collector", Validity::Forever)?;
    let claims = URL_SAFE_NO_PAD.decode(creds.jwt.split('.').nth(1).unwrap_or_default())?;
    let public = serde_json::from_slice::<Value>(&claims)?["sub"].clone();
    let users = format!(
        "users: [{{ user: sys, password: sys }}, {{ nkey: {public} }}, {{ user: nopass }}]"
    );
    let account = Account::new("SYS").extra(&users);
    let system = System::builder().standalone("a1", V2_14).account(account).start()?;
    let (home, url) = (Home::new(), system.address("a1")?);
    let (nkey, password) = (home.file("user.nk", &creds.seed), home.file("password", "sys\n"));
    for mut fields in [
        json!({ "user": "sys", "password": "env://SYS_PASSWORD" }),
        json!({ "user": "sys", "password": format!("file://{password}") }),
        json!({ "user": "nopass" }),
        json!({ "nkey": "$HOME/user.nk" }),
        json!({ "nkey": embedded(&creds.seed) }),
    ] {
        fields["url"] = url.clone().into();
        let file = home.context("sys", &fields);
        home.works(&["--context", &file], &[("SYS_PASSWORD", "sys")]);
    }
    home.works(&["-s", &url], &[("NATS_NKEY", &format!("file://{nkey}"))]);
    Ok(())
}

/// An auth callout gets the token or password, and the JWT only selects its account.
#[test]
fn credentials_are_sent_together_with_a_token_or_a_password() -> Any<()> {
    let keys = System::builder().operator_mode().standalone("k1", V2_14).start()?;
    let (home, echo) = (Home::new(), Echo::start());
    let creds = home.file("sentinel.creds", &keys.creds("APP", "s", Validity::Forever)?.file());
    home.context("callout", &json!({ "url": echo.url, "creds": creds, "token": "t" }));
    let in_url = echo.url.replace("://", "://u:p@");
    for (words, sent) in [
        (&["--context", "callout"][..], &["auth_token", "jwt", "sig"][..]),
        (&["-s", &echo.url, "--creds", &creds, "--token", "t"], &["auth_token", "jwt", "sig"]),
        (&["-s", &in_url, "--creds", &creds], &["user", "pass", "jwt", "sig"]),
    ] {
        home.collect(words, &[]);
        assert_eq!(echo.next_login(), sent, "{words:?}");
    }
    Ok(())
}

#[test]
fn what_is_not_supported_is_refused_by_name() {
    let (home, echo) = (Home::new(), Echo::start());
    for (mut fields, says) in [
        (json!({ "user": "u", "password": "op://vault/item" }), ["`password`", "op://"]),
        (json!({ "creds": "nsc://O/A/U" }), ["`creds`", "nsc://"]),
        (json!({ "token": "env://NO_SUCH_TOKEN" }), ["`token`", "NO_SUCH_TOKEN"]),
        (json!({ "nkey": "$NO_SUCH_FOLDER/user.nk" }), ["`nkey`", "NO_SUCH_FOLDER"]),
        (json!({ "creds": "data:;base64,!" }), ["`creds`", "base64"]),
        (json!({ "ca": embedded("x") }), ["`ca`", "must be a path"]),
        (json!({ "socks_proxy": "127.0.0.1:1" }), ["socks_proxy", "not support"]),
        (json!({ "windows_cert_store": "user" }), ["windows_cert_store", "not support"]),
    ] {
        fields["url"] = echo.url.clone().into();
        home.context("x", &fields);
        home.fails(&["--context", "x"], &[], 2, &says);
    }
    home.fails(&["-s", &echo.url, "--socks-proxy", "127.0.0.1:1"], &[], 2, &["SOCKS"]);
    home.fails(&["-s", &echo.url, "--certstore-match", "me"], &[], 2, &["certificate store"]);
    let variables = [("NATS_URL", &*echo.url), ("NATS_SOCKS_PROXY", "127.0.0.1:1")];
    home.fails(&[], &variables, 2, &["NATS_SOCKS_PROXY"]);
}
