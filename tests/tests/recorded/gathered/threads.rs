//! Several threads read the pages of one archive, and the report stays the same.

use std::io::{Cursor, Read as _, Write as _};
use std::ops::ControlFlow;

use nats_hindsight_analyzer::engine::{Options, analyze, systems};
use nats_hindsight_model::decode::{DecodeCache, load};
use nats_hindsight_model::epoch::Tables;
use nats_hindsight_model::intake::{Intake, Source, open};
use nats_hindsight_model::rows::tables::{Account, JetStream};
use nats_hindsight_render::json;
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_snapshot::{Digest, Endpoint, Endpoints};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipArchive, ZipWriter};

use super::{archives, bundles, held};

/// Bytes of a page that is padded with spaces. A few pages fill the batch of one thread.
const PAGE: usize = 96 << 10;

/// An archive with padded pages.
fn lengthened(archive: &[u8]) -> Vec<u8> {
    edited(archive, "0001.json", |bytes| bytes.resize(bytes.len().max(PAGE), b' '))
}

/// An archive in which entries whose names end so are edited, stored without compression.
fn edited(archive: &[u8], end: &str, edit: impl Fn(&mut Vec<u8>)) -> Vec<u8> {
    let mut from = ZipArchive::new(Cursor::new(archive)).unwrap();
    let mut to = ZipWriter::new(Cursor::new(Vec::new()));
    let stored = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    for index in 0..from.len() {
        let mut entry = from.by_index(index).unwrap();
        let (name, mut bytes) = (entry.name().to_owned(), Vec::new());
        entry.read_to_end(&mut bytes).unwrap();
        if name.ends_with(end) {
            edit(&mut bytes);
        }
        to.start_file(name, stored).unwrap();
        to.write_all(&bytes).unwrap();
    }
    to.finish().unwrap().into_inner()
}

/// Damages every third page that contains a word.
fn damaged(archive: &[u8], word: &[u8]) -> Vec<u8> {
    let mut bytes = archive.to_vec();
    let found = archive.windows(word.len()).enumerate().filter(|(_, window)| *window == word);
    for (at, _) in found.step_by(3) {
        bytes[at] ^= 1;
    }
    bytes
}

fn opened(bytes: &[u8], limits: &Limits) -> Intake {
    let source = Source::Held { name: "a.zip".to_owned(), bytes: bytes.into() };
    open(&[source], limits, &|_, _| ControlFlow::Continue(())).unwrap()
}

fn report(intake: &Intake, threads: usize) -> String {
    let options = Options { threads: Some(threads), ..Options::default() };
    json::render(&analyze(intake, &options, &|_, _| ControlFlow::Continue(())).unwrap())
}

#[test]
fn the_number_of_threads_changes_nothing() {
    for scenario in ["service_down", "supercluster_by_cluster", "hostile_names"] {
        let archive = std::fs::read(&archives(&bundles().join(scenario))[1]).unwrap();
        let long = lengthened(&archive);
        let mut damages = Vec::new();
        for (damage, bytes) in [
            ("none", long.clone()),
            ("pages", damaged(&long, b"\"num_connections\"")),
            ("cut", long[..long.len() * 2 / 3].to_vec()),
        ] {
            let intake = opened(&bytes, &Limits::default());
            let one = report(&intake, 1);
            for threads in [2, 8, 8] {
                let same = report(&intake, threads) == one;
                assert!(same, "{scenario}, damage: {damage}, {threads} threads");
            }
            damages.push(one.matches("\"entry_damaged\"").count());
        }
        assert_eq!(damages[0], 0, "{scenario}");
        assert!(damages[1] > 3, "{scenario}: {damages:?}");
    }
}

fn with_streams() -> Vec<u8> {
    std::fs::read(&archives(&bundles().join("jetstream_faults"))[0]).unwrap()
}

#[test]
fn the_same_streams_are_beyond_the_limit_on_any_number_of_threads() {
    // Each server's streams fill the batch of a thread, and take long enough that the next one begins meanwhile.
    let pad = |bytes: &mut Vec<u8>| bytes.resize(4 << 20, b' ');
    let archive = edited(&with_streams(), "/jetstream_info/0001.json", pad);
    let intake = opened(&archive, &Limits { max_streams: 2, ..Limits::default() });
    let rows = |threads| {
        let (pool, _) = systems(&intake, Some(threads)).unwrap();
        let (epoch, _) =
            pool.install(|| load(&intake.epochs[0], &|_| true, &DecodeCache::default()));
        assert!(epoch.streams_beyond > 2);
        let tables = Tables::new(&epoch, Endpoints::of(Endpoint::KNOWN));
        let accounts = tables.rows::<JetStream>().map(|(_, _, row)| row.below::<Account>().count());
        accounts.collect::<Vec<_>>()
    };
    for threads in [2, 8, 8] {
        assert_eq!(rows(threads), rows(1), "{threads} threads");
    }
}

#[test]
fn an_archive_has_the_digest_of_its_bytes_alone_and_beside_its_copy() {
    let files = ["a.zip", "b.zip"].map(|name| (name.to_owned(), with_streams()));
    let wanted = format!("sha256:{}", Digest::of(&files[0].1));
    for count in [1, 2] {
        let intake = held(&files[..count]);
        let digests: Vec<&String> = intake.inputs.iter().map(|input| &input.digest).collect();
        assert_eq!((digests, intake.epochs.len()), (vec![&wanted; count], 1));
    }
}

#[test]
fn an_account_that_is_not_sound_is_a_damaged_page() {
    for damage in [r#""expired"::"#, r#""a":1},"data":{"expired":"#] {
        let archive = edited(&with_streams(), "/account_info/0001.json", |bytes| {
            *bytes = String::from_utf8_lossy(bytes).replacen(r#""expired":"#, damage, 1).into();
        });
        let report = report(&opened(&archive, &Limits::default()), 2);
        assert!(report.contains("document_damaged") && !report.contains("reply_unreadable"));
    }
}

#[test]
fn a_stream_that_is_not_sound_is_a_damaged_page() {
    // The file of a stream is read only if JSZ lacks the stream.
    let only_files = edited(&with_streams(), "/jetstream_info/0001.json", |bytes| {
        *bytes = String::from_utf8_lossy(bytes).replace("stream_detail", "other").into();
    });
    for damage in
        [r#""state"::"#, r#""name":"twice","state":"#, r#""a":1}{"state":"#, r#""a":1},{"state":"#]
    {
        let archive = edited(&only_files, "/stream_info/0001.json", |bytes| {
            *bytes = String::from_utf8_lossy(bytes).replacen(r#""state":"#, damage, 1).into();
        });
        let report = report(&opened(&archive, &Limits::default()), 2);
        assert!(report.contains("document_damaged") && !report.contains("reply_unreadable"));
    }
}
