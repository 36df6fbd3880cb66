//! Addresses as web servers and object stores hand them out.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::process::{Command, Output};
use std::{fs, thread};

use crate::store::Store;
use crate::{fixture, query, said};

const EPOCHS: &str = "SELECT system, count(*) FROM epochs GROUP BY 1";

/// A server on loopback that answers `GET` for the targets that `serve` knows, and nothing else.
fn web_server(serve: impl Fn(&str) -> Option<Vec<u8>> + Send + 'static) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    thread::spawn(move || {
        for mut socket in listener.incoming().flatten() {
            let lines = BufReader::new(&socket).lines().map_while(Result::ok);
            let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
            let mut words = head.first().map_or("", String::as_str).split(' ');
            let (method, target) = (words.next(), words.next().unwrap_or_default());
            let (status, body) = match (method, serve(target)) {
                (Some("GET"), Some(body)) => (200, body),
                (Some("GET" | "HEAD"), _) => (404, Vec::new()),
                _ => (405, Vec::new()),
            };
            let length = body.len();
            let head = format!(
                "HTTP/1.1 {status} -\r\nContent-Length: {length}\r\nConnection: close\r\nETag: \"1\"\r\n\
                 Last-Modified: Sat, 21 Nov 2026 12:00:00 GMT\r\n\r\n"
            );
            // A client that hangs up is its own business.
            let _ = socket.write_all(&[head.into_bytes(), body].concat());
        }
    });
    address
}

/// All six epochs of a recording in one file.
fn bundle() -> Vec<u8> {
    let files = fs::read_dir(fixture("hung-server")).unwrap().map(|file| file.unwrap().path());
    let snapshots = files.filter(|path| path.extension().is_some_and(|ending| ending == "zst"));
    snapshots.flat_map(|path| fs::read(path).unwrap()).collect()
}

fn ask(command: &mut Command, address: &str) -> Output {
    command.args([address, EPOCHS]).output().unwrap()
}

#[test]
fn a_plain_web_server_serves_one_file() {
    let server = web_server(|target| (target == "/ticket/all.ndjson.zst").then(bundle));
    let output = ask(&mut query(), &format!("{server}/ticket/all.ndjson.zst"));
    assert!(output.status.success() && said(&output).contains("6 epochs"), "{}", said(&output));
    let output = ask(&mut query(), &format!("{server}/ticket/"));
    assert_eq!(output.status.code(), Some(2));
    assert!(said(&output).contains("cannot be listed"), "{}", said(&output));
}

#[test]
fn a_signed_url_is_requested_as_given_and_never_shown() {
    const SIGNED: &str = "/date%3D1/all.ndjson.zst?expires=1&signature=s3cr%2Bet";
    let server = web_server(|target| (target == SIGNED).then(bundle));
    let output = ask(&mut query(), &format!("{server}{SIGNED}"));
    assert!(output.status.success() && said(&output).contains("6 epochs"), "{}", said(&output));
    let expired = format!("{server}{SIGNED}0");
    let output = query().args([&expired, "SELECT * FROM problems"]).output().unwrap();
    let told = said(&output) + &String::from_utf8_lossy(&output.stdout);
    assert!(!output.status.success() && told.contains("404") && !told.contains("s3cr"), "{told}");
}

#[test]
fn the_bucket_in_an_https_address_is_no_part_of_the_key() {
    let store = Store::start();
    store.put("hung-server", "recordings/system=a%20b");
    for address in ["s3://acme/recordings", "https://s3.us-east-1.amazonaws.com/acme/recordings"] {
        // The endpoint in the environment sends every request to the store on loopback.
        let output = ask(store.known_to(&mut query()), address);
        assert!(said(&output).contains("6 epochs"), "{address}: {}", said(&output));
        assert!(String::from_utf8_lossy(&output.stdout).contains("a b"), "{address}");
    }
}

/// The console of S3 creates an empty object `day/` for a folder, which a file system cannot hold.
#[test]
fn the_marker_of_a_folder_is_not_fetched() {
    let object = |key: &str, size: usize| {
        format!(
            "<Contents><Key>{key}</Key><Size>{size}</Size>\
             <LastModified>2026-11-21T12:00:00Z</LastModified></Contents>"
        )
    };
    let listed = object("rec/day/", 0) + &object("rec/day/all.ndjson.zst", bundle().len());
    let server = web_server(move |target| match target {
        "/acme/rec/day/all.ndjson.zst" => Some(bundle()),
        _ if target.contains("list-type=2") => {
            Some(format!("<ListBucketResult>{listed}</ListBucketResult>").into_bytes())
        }
        _ => None,
    });
    let output =
        ask(Store::start().known_to(&mut query()).env("AWS_ENDPOINT", server), "s3://acme/rec");
    assert!(output.status.success() && said(&output).contains("6 epochs"), "{}", said(&output));
}

#[test]
fn a_profile_of_aws_is_refused_by_name() {
    let (store, mut command) = (Store::start(), query());
    store.put("hung-server", "rec");
    store.known_to(&mut command).env("AWS_PROFILE", "sso");
    let output = ask(&mut command, "s3://acme/rec");
    assert!(output.status.success(), "explicit keys come first: {}", said(&output));
    // Without keys, the store would ask this endpoint for the role of the machine.
    command.env("AWS_METADATA_ENDPOINT", web_server(|_| None));
    command.env_remove("AWS_ACCESS_KEY_ID").env_remove("AWS_SECRET_ACCESS_KEY");
    let output = command.output().unwrap();
    assert_eq!(output.status.code(), Some(2));
    assert!(said(&output).contains("aws configure export-credentials"), "{}", said(&output));
}
