//! Serves metrics to Prometheus.

use std::io::{self, Read, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use crate::error::{CliError, print_message};

/// How long a client may take to ask or to listen.
const PATIENCE: Duration = Duration::from_secs(5);

/// Most pieces in which a request may come. Other clients wait meanwhile.
const MAX_PIECES: usize = 16;

/// The text that every request gets, whatever it asks.
pub(super) struct Metrics(Arc<Mutex<String>>);

impl Metrics {
    pub(super) fn serve(address: &str) -> Result<Self, CliError> {
        let listener = TcpListener::bind(address)
            .map_err(|error| CliError::Usage(format!("--metrics {address}: {error}")))?;
        if let Ok(address) = listener.local_addr() {
            print_message("metrics", &format!("http://{address}/metrics"));
        }
        let text = Arc::new(Mutex::new(String::new()));
        let served = Arc::clone(&text);
        // It ends with the process.
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let text = served.lock().unwrap_or_else(PoisonError::into_inner).clone();
                // A client that hangs up is its own business.
                let _ = answer(client, &text);
            }
        });
        Ok(Self(text))
    }

    pub(super) fn show(&self, text: String) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = text;
    }
}

fn answer(mut client: TcpStream, text: &str) -> io::Result<()> {
    client.set_read_timeout(Some(PATIENCE))?;
    client.set_write_timeout(Some(PATIENCE))?;
    // The request says nothing that changes the answer, but it has to be taken.
    take_request(&mut client)?;
    write!(
        client,
        "HTTP/1.1 200 OK\r\ncontent-type: text/plain; version=0.0.4\r\ncontent-length: {}\r\n\
         connection: close\r\n\r\n{text}",
        text.len()
    )
}

/// Reads up to the end of the headers. Hanging up before that resets the connection, and the answer is lost.
fn take_request(client: &mut impl Read) -> io::Result<()> {
    let (mut request, mut piece) = (Vec::new(), [0; 8192]);
    for _ in 0..MAX_PIECES {
        let length = client.read(&mut piece)?;
        request.extend(piece[..length].iter().filter(|byte| **byte != b'\r'));
        if length == 0 || request.windows(2).any(|two: &[u8]| two == b"\n\n") {
            break;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::io::{Read as _, read_to_string};

    #[test]
    fn a_request_that_comes_in_pieces_is_taken_whole() {
        let [a, b, c, d] = ["GET ", "/metrics HTTP/1.0\r\n\r", "\n", "later"].map(str::as_bytes);
        let mut client = a.chain(b).chain(c).chain(d);
        super::take_request(&mut client).unwrap();
        assert_eq!(read_to_string(client).unwrap(), "later");
    }
}
