//! A server that refuses every login and repeats it in its error, which no real one does.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, channel};

use nats_hindsight_testkit::PATIENCE;
use serde_json::Value;

pub(super) struct Echo {
    pub(super) url: String,
    logins: Receiver<Value>,
}

impl Echo {
    pub(super) fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("nats://{}", listener.local_addr().unwrap());
        let (sender, logins) = channel();
        std::thread::spawn(move || {
            for login in listener.incoming().flatten().filter_map(|stream| refuse(&stream)) {
                if sender.send(login).is_err() {
                    break;
                }
            }
        });
        Self { url, logins }
    }

    /// The names of the credentials in the next CONNECT.
    pub(super) fn next_login(&self) -> Vec<&'static str> {
        let login = self.logins.recv_timeout(PATIENCE).unwrap();
        let fields = ["user", "pass", "auth_token", "jwt", "nkey", "sig"];
        fields.into_iter().filter(|field| login[field].is_string()).collect()
    }
}

fn refuse(mut stream: &TcpStream) -> Option<Value> {
    let info = r#"{"server_id":"MOCK","nonce":"n","auth_required":true,"max_payload":1024}"#;
    write!(stream, "INFO {info}\r\n").ok()?;
    let mut lines = BufReader::new(stream).lines();
    let connect = lines.next()?.ok()?;
    // Closing with the PING unread would reset the connection before the error arrives.
    lines.next()?.ok()?;
    write!(stream, "-ERR 'tls certificate lookup failed for {connect}'\r\n").ok()?;
    serde_json::from_str(connect.strip_prefix("CONNECT ")?).ok()
}
