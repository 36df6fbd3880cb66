//! A receiver of webhooks.

use std::collections::VecDeque;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::sync::{Arc, Condvar, Mutex, MutexGuard};

use nats_hindsight_testkit::Certificate;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ServerConfig, ServerConnection, StreamOwned};
use serde_json::Value;

use crate::recorder::Any;

/// The part of the URL that no message may repeat.
pub(super) const SECRET: &str = "s3cret-path";

#[derive(Default)]
struct State {
    /// The body of each request; null if it is no JSON.
    posted: Vec<Value>,
    /// Status and headers of the next responses. Afterwards each request succeeds.
    responses: VecDeque<&'static str>,
    hangs: bool,
}

/// What was posted so far, and how to respond.
#[derive(Clone, Default)]
pub(super) struct Hook(Arc<(Mutex<State>, Condvar)>);

impl Hook {
    /// Listens on a free port until the tests end, and returns its URL.
    pub(super) fn start(&self) -> Any<String> {
        self.listen("http", None)
    }

    pub(super) fn start_with_tls(&self, certificate: &Certificate) -> Any<String> {
        let chain = vec![CertificateDer::from_pem_file(&certificate.cert)?];
        let key = PrivateKeyDer::from_pem_file(&certificate.key)?;
        let config = ServerConfig::builder().with_no_client_auth().with_single_cert(chain, key)?;
        self.listen("https", Some(Arc::new(config)))
    }

    fn listen(&self, scheme: &str, tls: Option<Arc<ServerConfig>>) -> Any<String> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let url = format!("{scheme}://{}/{SECRET}", listener.local_addr()?);
        let hook = self.clone();
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let (hook, tls) = (hook.clone(), tls.clone());
                std::thread::spawn(move || match tls {
                    Some(tls) => {
                        hook.serve(StreamOwned::new(ServerConnection::new(tls).ok()?, stream))
                    }
                    None => hook.serve(stream),
                });
            }
        });
        Ok(url)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.0.lock().unwrap()
    }

    pub(super) fn posted(&self) -> Vec<Value> {
        self.state().posted.clone()
    }

    pub(super) fn respond_with(&self, responses: &[&'static str]) {
        self.state().responses.extend(responses);
    }

    /// While it hangs, it reads requests and does not respond.
    pub(super) fn hang(&self, hangs: bool) {
        self.state().hangs = hangs;
        self.0.1.notify_all();
    }

    fn serve(&self, mut stream: impl Read + Write) -> Option<()> {
        let body = receive(&mut stream)?;
        let mut state = self.state();
        state.posted.push(serde_json::from_slice(&body).unwrap_or_default());
        let mut state = self.0.1.wait_while(state, |state| state.hangs).unwrap();
        let head = state.responses.pop_front().unwrap_or("200 OK");
        drop(state);
        let response = format!("HTTP/1.1 {head}\r\ncontent-length: 0\r\nconnection: close\r\n\r\n");
        stream.write_all(response.as_bytes()).and_then(|()| stream.flush()).ok()
    }
}

/// The body of a request.
fn receive(stream: &mut impl Read) -> Option<Vec<u8>> {
    let mut reader = BufReader::new(stream);
    let mut length = 0;
    loop {
        let mut line = String::new();
        reader.read_line(&mut line).ok()?;
        let header = line.trim().to_ascii_lowercase();
        if let Some(value) = header.strip_prefix("content-length:") {
            length = value.trim().parse().ok()?;
        }
        if header.is_empty() {
            break;
        }
    }
    let mut body = vec![0; length];
    reader.read_exact(&mut body).ok()?;
    Some(body)
}
