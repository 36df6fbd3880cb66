//! An HTTP proxy on loopback in front of monitoring ports.

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread;

use nats_hindsight_testkit::{System, fetch};

use crate::recorder::Any;

/// A request, with its number and that of its connection.
pub(super) struct Asked<'a> {
    pub(super) path: &'a str,
    pub(super) request: usize,
    pub(super) connection: usize,
}

/// Chooses the port and the path that answer a request.
type Choose = dyn Fn(&Asked<'_>) -> (u16, String) + Send + Sync;

pub(super) struct Balancer {
    pub(super) url: String,
    port: u16,
    over: Arc<AtomicBool>,
}

/// The monitoring port of a server.
pub(super) fn port_of(system: &System, server: &str) -> Any<u16> {
    Ok(system.monitor_url(server)?.rsplit(':').next().ok_or("no port")?.parse()?)
}

impl Balancer {
    pub(super) fn start(
        choose: impl Fn(&Asked<'_>) -> (u16, String) + Send + Sync + 'static,
    ) -> Any<Self> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let (port, over) = (listener.local_addr()?.port(), Arc::new(AtomicBool::new(false)));
        let (choose, ended): (Arc<Choose>, _) = (Arc::new(choose), Arc::clone(&over));
        thread::spawn(move || {
            let requests = Arc::new(AtomicUsize::new(0));
            let streams = listener.incoming().take_while(|_| !ended.load(Ordering::SeqCst));
            for (connection, stream) in streams.flatten().enumerate() {
                let (choose, requests) = (Arc::clone(&choose), Arc::clone(&requests));
                thread::spawn(move || serve(&stream, connection, &requests, &*choose));
            }
        });
        Ok(Self { url: format!("http://127.0.0.1:{port}"), port, over })
    }
}

fn serve(
    mut stream: &TcpStream,
    connection: usize,
    requests: &AtomicUsize,
    choose: &Choose,
) -> Option<()> {
    let mut lines = BufReader::new(stream).lines().map_while(Result::ok);
    loop {
        let first = lines.next()?;
        lines.find(String::is_empty)?;
        let request = requests.fetch_add(1, Ordering::SeqCst);
        let (port, path) = choose(&Asked { path: first.split(' ').nth(1)?, request, connection });
        let (status, body) = fetch(port, &path).ok()?;
        let head = format!("HTTP/1.1 {status} Proxied\r\nContent-Length: {}\r\n\r\n", body.len());
        stream.write_all(&[head.as_bytes(), &body].concat()).ok()?;
    }
}

impl Drop for Balancer {
    fn drop(&mut self) {
        self.over.store(true, Ordering::SeqCst);
        // Wakes the thread that waits for the next connection.
        let _ = TcpStream::connect(("127.0.0.1", self.port));
    }
}
