//! A mock of the query API on loopback. Its replies are composed, with a scrape at every full minute.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader, Read, Write};
use std::net::TcpListener;
use std::sync::{Arc, Mutex};
use std::thread;

use flate2::write::GzEncoder;
use rustls::{ServerConfig, ServerConnection, StreamOwned};
use serde_json::{Value, json};

/// One request.
#[derive(Clone, Debug)]
pub(super) struct Query {
    /// Counts from 0.
    pub(super) number: usize,
    pub(super) path: String,
    pub(super) parameters: BTreeMap<String, String>,
    pub(super) headers: BTreeMap<String, String>,
}

impl Query {
    pub(super) fn time(&self) -> i64 {
        self.parameters["time"].parse().unwrap()
    }

    pub(super) fn seconds(&self) -> i64 {
        self.parameters["query"].rsplit('[').next().unwrap().trim_end_matches("s]").parse().unwrap()
    }

    /// One healthy server in each job. As in Prometheus 3, the range excludes its start.
    pub(super) fn matrix(&self, jobs: &[&str]) -> Value {
        let times = (self.time() - self.seconds() + 1..=self.time()).filter(|time| time % 60 == 0);
        let mut result = Vec::new();
        for job in jobs {
            let mut add = |name: &str, mut labels: Value, value: fn(i64) -> i64| {
                labels["__name__"] = json!(name);
                labels["job"] = json!(job);
                labels["instance"] = json!("10.0.0.1:7777");
                let values: Value =
                    times.clone().map(|at| json!([at, value(at).to_string()])).collect();
                result.push(json!({"metric": labels, "values": values}));
            };
            add("up", json!({}), |_| 1);
            add("acme_varz_connections", json!({"server_id": "NAAA"}), |_| 3);
            add("acme_varz_http_req_stats_varz", json!({"server_id": "NAAA"}), |at| at / 60);
            for (name, value) in
                [("server_id", "NAAA"), ("server_name", "east-0"), ("version", "2.15.1")]
            {
                add(
                    &format!("acme_varz_{name}"),
                    json!({"server_id": "NAAA", "value": value}),
                    |_| 1,
                );
            }
        }
        json!({"status": "success", "data": {"resultType": "matrix", "result": result}})
    }

    /// Indented, so that a copy that was parsed and written again would differ.
    pub(super) fn body(&self) -> String {
        format!("{:#}\n", self.matrix(&["shop"]))
    }

    pub(super) fn answer(&self) -> Answer {
        Answer::Body(self.body())
    }
}

pub(super) enum Answer {
    Body(String),
    Error(u16, String),
    Header(u16, String),
    /// Nothing, until the client hangs up.
    Silence,
}

pub(super) struct Store {
    pub(super) url: String,
    queries: Arc<Mutex<Vec<Query>>>,
}

impl Store {
    pub(super) fn start(answer: impl Fn(&Query) -> Answer + Send + 'static) -> Self {
        Self::listen(None, answer)
    }

    /// Serves one request after the other until the tests end.
    pub(super) fn listen(
        tls: Option<Arc<ServerConfig>>,
        answer: impl Fn(&Query) -> Answer + Send + 'static,
    ) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let scheme = if tls.is_some() { "https" } else { "http" };
        let store = Self {
            url: format!("{scheme}://{}", listener.local_addr().unwrap()),
            queries: Arc::default(),
        };
        let queries = Arc::clone(&store.queries);
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                match tls.clone().map(|tls| ServerConnection::new(tls).unwrap()) {
                    Some(session) => serve(StreamOwned::new(session, stream), &queries, &answer),
                    None => serve(stream, &queries, &answer),
                };
            }
        });
        store
    }

    pub(super) fn queries(&self) -> Vec<Query> {
        self.queries.lock().unwrap().clone()
    }
}

fn serve(
    mut stream: impl Read + Write,
    queries: &Mutex<Vec<Query>>,
    answer: &dyn Fn(&Query) -> Answer,
) -> Option<()> {
    let lines = BufReader::new(&mut stream).lines().map_while(Result::ok);
    let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
    let (path, parameters) = head.first()?.split(' ').nth(1)?.split_once('?')?;
    let parameters = parameters.split('&').filter_map(|pair| pair.split_once('='));
    let headers = head.iter().filter_map(|line| line.split_once(": "));
    let query = Query {
        number: queries.lock().unwrap().len(),
        path: path.to_owned(),
        parameters: parameters.map(|(name, value)| (name.to_owned(), decoded(value))).collect(),
        headers: headers.map(|(name, value)| (name.to_lowercase(), value.to_owned())).collect(),
    };
    queries.lock().unwrap().push(query.clone());
    let (status, header, body) = match answer(&query) {
        Answer::Body(body) => {
            let mut packed = GzEncoder::new(Vec::new(), flate2::Compression::fast());
            packed.write_all(body.as_bytes()).unwrap();
            (200, "Content-Encoding: gzip".to_owned(), packed.finish().unwrap())
        }
        Answer::Error(status, error) => {
            let body = json!({"status": "error", "error": error}).to_string();
            (status, "Content-Type: application/json".to_owned(), body.into_bytes())
        }
        Answer::Header(status, header) => (status, header, Vec::new()),
        Answer::Silence => return stream.read_to_end(&mut Vec::new()).ok().map(drop),
    };
    let length = body.len();
    let head = format!(
        "HTTP/1.1 {status} X\r\n{header}\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n"
    );
    stream.write_all(&[head.into_bytes(), body].concat()).and_then(|()| stream.flush()).ok()
}

fn decoded(text: &str) -> String {
    let text = text.replace('+', " ");
    let mut parts = text.split('%');
    let mut plain = parts.next().unwrap().to_owned();
    for part in parts {
        plain.push(u8::from_str_radix(&part[..2], 16).unwrap().into());
        plain.push_str(&part[2..]);
    }
    plain
}
