//! A link between a client and a server. It can be slow, and it can hold a chosen request, so that
//! a test can act in the middle of the client's work.

use std::io::{Read, Write};
use std::net::{Ipv4Addr, Shutdown, TcpStream};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use crate::error::{KitError, Result, io};
use crate::system::{PATIENCE, System};

/// Chunks in transit in one direction, beyond which the sender has to wait.
const QUEUE: usize = 64;

/// Bytes that are read at once, and so the granularity of a slow link.
const PIECE: usize = 4 << 10;

/// How fast a link is.
#[derive(Debug, Clone, Copy, Default)]
pub struct Speed {
    /// Delay of each byte, in each direction.
    pub latency: Duration,
    /// Bytes per second in each direction; unlimited if absent.
    pub bytes_per_s: Option<u32>,
}

/// A network fault on connections that are open or will be opened.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Impairment {
    /// Nothing arrives, not even the end of the connection.
    Cut,
    /// Additional latency in each direction.
    Delay(Duration),
}

/// The first bytes from the side that opened a connection. On a route, they contain its server id.
type Greeting = Arc<OnceLock<String>>;

/// A port that leads to a port of a server. Dropping it closes every connection.
#[derive(Debug)]
pub struct Proxy {
    port: u16,
    shared: Arc<Shared>,
}

#[derive(Debug)]
struct Shared {
    server: u16,
    speed: Speed,
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Debug, Default)]
struct State {
    /// The start of the next request to hold: `PUB <subject> `.
    needle: Option<Vec<u8>>,
    /// Whether a request is held.
    held: bool,
    over: bool,
    impairment: Option<Impairment>,
    /// The impairment applies to connections whose greeting contains this.
    impaired: String,
    streams: Vec<TcpStream>,
}

impl Proxy {
    /// A link to a server at full speed.
    pub fn start(system: &System, server: &str) -> Result<Proxy> {
        Proxy::slow(system, server, Speed::default())
    }

    /// A link to a server with this speed.
    pub fn slow(system: &System, server: &str, speed: Speed) -> Result<Proxy> {
        Proxy::to_port(system.ports[system.index(server)?].client, speed)
    }

    /// A link to any port of a server.
    pub(crate) fn to_port(server: u16, speed: Speed) -> Result<Proxy> {
        let listener = crate::ports::free_listener()?;
        let port = listener.local_addr().map_err(io("binding a proxy"))?.port();
        let state = Mutex::default();
        let shared = Arc::new(Shared { server, speed, state, changed: Condvar::new() });
        let accepting = Arc::clone(&shared);
        thread::spawn(move || {
            for stream in listener.incoming() {
                if accepting.lock().over {
                    return;
                }
                // If the server refuses, so does its proxy.
                let _ = stream.and_then(|client| join(&accepting, client));
            }
        });
        Ok(Proxy { port, shared })
    }

    /// `nats://user:password@127.0.0.1:port` for the first user of an account.
    pub fn url(&self, system: &System, account: &str) -> Result<String> {
        let user = system.first_user(account)?;
        Ok(format!("nats://{}:{}@127.0.0.1:{}", user.name, user.password, self.port))
    }

    /// The port that clients connect to.
    pub(crate) fn port(&self) -> u16 {
        self.port
    }

    /// `nats://127.0.0.1:port`, without a user.
    pub fn address(&self) -> String {
        format!("nats://127.0.0.1:{}", self.port)
    }

    /// From now on, holds the first request on this subject, and everything that its client sends
    /// after it, until [`Proxy::release`].
    pub fn hold(&self, subject: &str) {
        self.shared.lock().needle = Some(format!("PUB {subject} ").into_bytes());
    }

    /// Waits until the request has arrived.
    pub fn wait_held(&self) -> Result<()> {
        let (begin, limit) = (Instant::now(), PATIENCE);
        let mut state = self.shared.lock();
        while !state.held {
            let waited = begin.elapsed();
            if waited >= limit {
                let what = "a client sends the request that is to be held".to_owned();
                return Err(KitError::Timeout { what, waited, last: "it did not".to_owned() });
            }
            state = self
                .shared
                .changed
                .wait_timeout(state, limit.saturating_sub(waited))
                .unwrap_or_else(PoisonError::into_inner)
                .0;
        }
        Ok(())
    }

    /// Impairs or repairs the connections from the server with this id, or all if it is empty.
    pub(crate) fn impair(&self, from: &str, impairment: Option<Impairment>) {
        let mut state = self.shared.lock();
        state.impairment = impairment;
        from.clone_into(&mut state.impaired);
        self.shared.changed.notify_all();
    }

    /// Lets the request pass.
    pub fn release(&self) {
        let mut state = self.shared.lock();
        (state.needle, state.held) = (None, false);
        self.shared.changed.notify_all();
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        let mut state = self.shared.lock();
        state.over = true;
        state.streams.iter().for_each(close);
        drop(state);
        self.shared.changed.notify_all();
        // Wakes the accepting thread, which then ends.
        let _ = TcpStream::connect((Ipv4Addr::LOCALHOST, self.port));
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits while a connection is cut, and returns its additional latency.
    fn wait_passable(&self, greeting: &Greeting) -> Duration {
        let mut state = self.lock();
        while let Some(impairment) = state.impairment
            && !state.over
            && greeting.get().is_none_or(|text| text.contains(&state.impaired))
        {
            if let Impairment::Delay(latency) = impairment {
                return latency;
            }
            state = self.changed.wait(state).unwrap_or_else(PoisonError::into_inner);
        }
        Duration::ZERO
    }

    /// Passes on what a client sent, and returns how much. Waits while a request is held.
    fn pass(&self, bytes: &[u8], pass: &mut dyn FnMut(&[u8])) -> usize {
        let Some(needle) = self.lock().needle.clone() else {
            pass(bytes);
            return bytes.len();
        };
        let Some(at) = bytes.windows(needle.len()).position(|window| window == needle) else {
            // A possible beginning of the request waits for the rest of it.
            let begun = (1..needle.len()).rev().find(|&n| bytes.ends_with(&needle[..n]));
            let free = bytes.len() - begun.unwrap_or(0);
            pass(&bytes[..free]);
            return free;
        };
        pass(&bytes[..at]);
        let mut state = self.lock();
        state.held = true;
        self.changed.notify_all();
        while state.needle.as_ref() == Some(&needle) && !state.over {
            state = self.changed.wait(state).unwrap_or_else(PoisonError::into_inner);
        }
        drop(state);
        pass(&bytes[at..]);
        bytes.len()
    }
}

fn join(shared: &Arc<Shared>, client: TcpStream) -> std::io::Result<()> {
    let server = TcpStream::connect((Ipv4Addr::LOCALHOST, shared.server))?;
    for stream in [&client, &server] {
        stream.set_nodelay(true)?;
        let kept = stream.try_clone()?;
        shared.lock().streams.push(kept);
    }
    let greeting = Greeting::default();
    pump(shared, Arc::clone(&greeting), client.try_clone()?, server.try_clone()?, true);
    pump(shared, greeting, server, client, false);
    Ok(())
}

/// Copies bytes in one direction until one side closes, and then closes both.
fn pump(
    shared: &Arc<Shared>,
    greeting: Greeting,
    mut from: TcpStream,
    to: TcpStream,
    requests: bool,
) {
    let (queue, pieces) = sync_channel(QUEUE);
    let speed = shared.speed;
    let (link, dialer) = (Arc::clone(shared), Arc::clone(&greeting));
    thread::spawn(move || deliver(&pieces, to, &link, &dialer));
    let shared = Arc::clone(shared);
    thread::spawn(move || {
        let mut piece = [0; PIECE];
        let mut pending = Vec::new();
        while let Ok(length @ 1..) = from.read(&mut piece) {
            pending.extend_from_slice(&piece[..length]);
            if requests && greeting.get().is_none() {
                // Under the lock, so that the other direction cannot miss the notification.
                let _state = shared.lock();
                greeting.get_or_init(|| String::from_utf8_lossy(&pending).into_owned());
                shared.changed.notify_all();
            }
            let mut pass = |bytes: &[u8]| send(&queue, bytes, speed.latency);
            let passed = if requests {
                shared.pass(&pending, &mut pass)
            } else {
                pass(&pending);
                pending.len()
            };
            pending.drain(..passed);
        }
        close(&from);
    });
}

fn send(queue: &SyncSender<(Instant, Vec<u8>)>, bytes: &[u8], latency: Duration) {
    // The other side may have closed, which the next read shows.
    let _ = queue.send((Instant::now() + latency, bytes.to_vec()));
}

fn deliver(
    pieces: &Receiver<(Instant, Vec<u8>)>,
    mut to: TcpStream,
    shared: &Shared,
    greeting: &Greeting,
) {
    while let Ok((due, bytes)) = pieces.recv() {
        let due = due + shared.wait_passable(greeting);
        thread::sleep(due.saturating_duration_since(Instant::now()));
        if let Some(rate) = shared.speed.bytes_per_s {
            let length = u32::try_from(bytes.len()).unwrap_or(u32::MAX);
            thread::sleep(Duration::from_secs(1) * length / rate.max(1));
        }
        if to.write_all(&bytes).is_err() {
            break;
        }
    }
    shared.wait_passable(greeting);
    close(&to);
}

fn close(stream: &TcpStream) {
    // Fails if it is already closed.
    let _ = stream.shutdown(Shutdown::Both);
}
