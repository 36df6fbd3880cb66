//! The frozen structs, which only other programs use.

use std::fmt::Debug;
use std::fs;

use nats_hindsight_snapshot::wire::{
    AccountStatz, AccountzDetail, Envelope, Expvarz, Gatewayz, Healthz, IpQueuesz, Jsz, Raftz,
    Subsz, VarzJetStream,
};
use serde::Deserialize;

use crate::{VERSIONS, folder, reply};

/// Parses a reply, and tells whether that set any field. The structs tolerate nearly everything, so
/// parsing alone would prove little.
type Parse = fn(&'static str) -> bool;

fn sets_a_field<T: Deserialize<'static> + Debug>(json: &'static str) -> bool {
    let parsed = |json| format!("{:?}", serde_json::from_str::<T>(json).unwrap());
    parsed(json) != parsed("{}")
}

#[derive(Debug, Deserialize)]
struct Varz<'a> {
    #[serde(borrow, default, rename = "jetstream")]
    _jetstream: VarzJetStream<'a>,
}

/// The start of the names of replies, and their struct.
const FROZEN: [(&str, Parse); 10] = [
    ("ACCOUNT_STATZ", sets_a_field::<AccountStatz<'_>>),
    ("ACCOUNTZ_DETAIL", sets_a_field::<AccountzDetail<'_>>),
    ("EXPVARZ", sets_a_field::<Expvarz>),
    ("GATEWAYZ", sets_a_field::<Gatewayz<'_>>),
    ("HEALTHZ", sets_a_field::<Healthz<'_>>),
    ("IPQUEUESZ", sets_a_field::<IpQueuesz>),
    ("JSZ", sets_a_field::<Jsz<'_>>),
    ("RAFTZ", sets_a_field::<Raftz<'_>>),
    ("SUBSZ", sets_a_field::<Subsz<'_>>),
    ("VARZ", sets_a_field::<Varz<'_>>),
];

#[test]
fn every_recorded_reply_still_parses() {
    let mut parsed = [0; FROZEN.len()];
    let parts = |version| ["", "http/", "operator/"].map(|part| (version, part));
    for (version, part) in VERSIONS.into_iter().flat_map(parts) {
        for file in fs::read_dir(folder(version).join(part)).unwrap() {
            let file = file.unwrap().file_name().into_string().unwrap();
            let Some(name) = file.strip_suffix(".json.zst") else { continue };
            let Some(at) = FROZEN.iter().position(|(start, _)| name.starts_with(start)) else {
                continue;
            };
            let mut json = reply(version, &format!("{part}{name}"));
            if part != "http/" {
                // An error has no data.
                let Some(data) = serde_json::from_str::<Envelope<'_>>(json).unwrap().data else {
                    continue;
                };
                json = data.get();
            }
            // The server in operator mode has no JetStream.
            let is_empty = json.trim() == "{}" || (part, name) == ("operator/", "VARZ");
            assert!(FROZEN[at].1(json) || is_empty, "{version} {part}{name}");
            parsed[at] += 1;
        }
    }
    assert!(parsed.iter().all(|count| *count >= VERSIONS.len()), "{parsed:?}");
}
