//! `collect --server` with a login that may not monitor the server.

use nats_hindsight_testkit::{Client, Login, PATIENCE, V2_10, V2_15, free_port};

use super::user::Home;
use crate::recorder::Any;

#[test]
fn a_plain_server_gets_no_epoch_but_advice_that_works() -> Any<()> {
    for version in [V2_10, V2_15] {
        let (home, port, monitor) = (Home::new(), free_port()?, free_port()?.to_string());
        let (url, store) = (format!("nats://127.0.0.1:{port}"), home.path("store"));
        let plain = home.server(version, port, &["-js", "-sd", &store, "-m", &monitor])?;
        let says = ["not in the system account", "--http", "--account-server"];
        home.fails(&["-s", &url], &[], 1, &says);
        home.fails(&["-s", &url, "--every", "1s", "--count", "2"], &[], 1, &says);
        home.works(&["--http", &format!("http://127.0.0.1:{monitor}")], &[]);
        let advice = home.collect(&["-s", &url], &[]).output;
        let mut client = Client::connect(&Login { port, user: None, creds: None })?;
        client.request("$JS.API.STREAM.CREATE.S", r#"{"name":"S"}"#, PATIENCE)?;
        drop(plain);

        let lines: Vec<&str> = advice.lines().filter(|line| line.contains("users:")).collect();
        let config = home.file("server.conf", &lines.join("\n"));
        let _server = home.server(version, port, &["-js", "-sd", &store, "-c", &config])?;
        home.works(&["-s", &url, "--user", "sys", "--password", "SYS_PASSWORD"], &[]);
        home.fails(&["-s", &url], &[], 1, &["authorization violation"]);
        home.fails(&["-s", &url, "--user", "app", "--password", "APP_PASSWORD"], &[], 1, &says);
        let user = Some(("app".to_owned(), "APP_PASSWORD".to_owned()));
        let mut client = Client::connect(&Login { port, user, creds: None })?;
        let stream = client.request("$JS.API.STREAM.INFO.S", "", PATIENCE)?.ok_or("no reply")?;
        assert_eq!(stream.json()["config"]["name"], "S", "{version}: the stream is still there");
    }
    Ok(())
}
