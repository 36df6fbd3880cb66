//! Logins, TLS and options.

use std::fs;
use std::sync::Arc;

use nats_hindsight_testkit::Authority;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};

use super::store::{Answer, Query, Store};
use super::{Desk, assert_says};
use crate::recorder::{Recorder, Run};

#[test]
fn credentials_are_sent_and_neither_stored_nor_printed() {
    let logins: [(&str, &[&str], &str, &str); 4] = [
        ("me:hunter%32@", &[], "authorization", "Basic bWU6aHVudGVyMg=="),
        ("", &["--token-file", "token"], "authorization", "Bearer hunter2"),
        ("", &["--header", "X-Scope-OrgID: hunter2"], "x-scope-orgid", "hunter2"),
        ("", &["--header", "@headers"], "cookie", "id=hunter2"),
    ];
    for (login, options, header, value) in logins {
        let store = Store::start(move |query| match query.number {
            0 => query.answer(),
            _ => Answer::Error(401, format!("hunter2 has expired, in {value}")),
        });
        let desk = Desk::new();
        fs::write(desk.0.path().join("token"), "hunter2\n").unwrap();
        fs::write(desk.0.path().join("headers"), "A: b\r\n\r\nCookie: id=hunter2\r\n").unwrap();
        let said = desk.fetch(&store.url.replace("//", &format!("//{login}")), options, 4);
        assert_says(&said, "HTTP 401");
        assert_eq!(store.queries().len(), 2, "a refused login is not repeated");
        assert_eq!(store.queries()[0].headers[header], value);
        let all = format!("{said} {:?}", desk.files("history"));
        assert!(!all.contains("hunter") && !all.contains("bWU6"), "{said}");
    }
}

#[test]
fn neither_a_redirect_nor_the_environment_leads_elsewhere() {
    let other = Store::start(Query::answer);
    let location = format!("Location: {}/login?state=hunter2", other.url);
    let (desk, store) = (Desk::new(), Store::start(move |_| Answer::Header(307, location.clone())));
    fs::write(desk.0.path().join("hindsight.toml"), "not toml").unwrap();
    let mut command = desk.command(&store.url);
    command.envs(["NATS_URL", "NATS_SOCKS_PROXY", "ALL_PROXY"].map(|name| (name, &other.url)));
    command
        .envs(["NATS_TOKEN", "NATS_CONTEXT", "NATS_CA", "NATS_CERT"].map(|name| (name, "hunter2")));
    let run = Run::from(command.env_remove("NO_PROXY").env_remove("no_proxy").output().unwrap());
    assert_eq!(run.code, Some(1));
    assert_says(&run.stderr, "redirects are not followed");
    assert!(other.queries().is_empty());
    assert!(!format!("{} {:?}", run.stderr, store.queries()).contains("hunter2"));
}

#[test]
fn a_web_page_is_not_taken_for_a_reply() {
    let store = Store::start(|_| Answer::Body("<html>Sign in</html>".into()));
    assert_says(&Desk::new().fetch(&store.url, &[], 1), "not that of a Prometheus query API");
}

#[test]
fn both_sides_of_tls_are_verified() {
    let authority = Authority::new().unwrap();
    let (server, client) =
        (authority.server().unwrap(), authority.client("me@example.org").unwrap());
    let (ca, mut roots) = (authority.ca(), RootCertStore::empty());
    roots.add(CertificateDer::from_pem_file(&ca).unwrap()).unwrap();
    let config = ServerConfig::builder()
        .with_client_cert_verifier(WebPkiClientVerifier::builder(roots.into()).build().unwrap())
        .with_single_cert(
            vec![CertificateDer::from_pem_file(&server.cert).unwrap()],
            PrivateKeyDer::from_pem_file(&server.key).unwrap(),
        );
    let (desk, store) =
        (Desk::new(), Store::listen(Some(Arc::new(config.unwrap())), Query::answer));
    assert_says(&desk.fetch(&store.url, &[], 1), "--tls-ca");
    let [ca, cert, key] = [&ca, &client.cert, &client.key].map(|path| path.to_str().unwrap());
    desk.fetch(&store.url, &["--tls-ca", ca, "--tls-cert", cert, "--tls-key", key], 0);
}

#[test]
fn wrong_options_are_refused_before_any_query() {
    let (desk, store) = (Desk::new(), Store::start(Query::answer));
    let wrong: [(&str, &[&str], &str); 12] = [
        ("", &["--every", "1m"], "--every cannot be used"),
        ("", &["--redact"], "cannot be used with '--redact"),
        ("", &["--http", &store.url], "cannot be used with '--http"),
        ("", &["--token", "hunter2"], "--token-file"),
        ("", &["--token-file", "hunter2"], "cannot read the file from --token-file"),
        ("", &["--header", "hunter2"], "'Name: value'"),
        ("", &["--header", "A:", "hunter2"], "in quotes"),
        ("", &["--header", "A: hunter2\r\nB: c"], "on one line"),
        ("", &["--header", "Authorization: a", "--header", "authorization: b"], "two logins"),
        ("", &["--tls-ca", "ca.pem"], "https://"),
        ("/?key=hunter2", &[], "cannot have parameters"),
        (&store.url.replace("http://", "/hunter2@"), &[], "ambiguous"),
    ];
    for (path, options, why) in wrong {
        let said = desk.fetch(&format!("{}{path}", store.url), options, 2);
        assert_says(&said, why);
        assert!(!said.contains("hunter2"), "{said}");
    }
    let run = Recorder::new().unwrap().collect(&["--http", &store.url, "--from", "6h"]).unwrap();
    assert_says(&run.stderr, "--from needs --prometheus");
    assert!(store.queries().is_empty());
}
