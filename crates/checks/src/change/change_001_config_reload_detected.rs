//! `CHANGE_001`: servers reloaded their configuration.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::kit::{Bad, ClusterCheck, Hidden, Judged, ON_CLUSTERS, Outcome, Seen, scan_clusters};
use crate::logged;
use crate::report::{Sentence, Severity, Subject};
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "CHANGE_001",
    slug: "config-reload-detected",
    title: "servers reloaded their configuration",
    severity: Severity::Info,
    category: "Change",
    scan: scan_clusters::<ConfigReloadDetected>()
        .and_logs(logged::changes::reloads)
        .finds(Trouble::Reload),
    page: include_str!("change_001_config_reload_detected.md"),
    ..ON_CLUSTERS
};

struct ConfigReloadDetected;

/// A configuration that a process loaded.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Loaded {
    start: Timestamp,
    at: Timestamp,
    digest: Option<SmolStr>,
    /// The value of each of `LIMITS`, and its value before this configuration.
    limits: [Option<i64>; LIMITS.len()],
    limits_before: [Option<i64>; LIMITS.len()],
}

/// The limits that a reload can change and that VARZ shows, by their names in the configuration.
const LIMITS: [(&str, &Declared); 4] = [
    ("max_connections", server::MAX_CONNECTIONS.declared()),
    ("max_payload", server::MAX_PAYLOAD.declared()),
    ("max_file_store", server::JS_MAX_STORAGE.declared()),
    ("max_memory_store", server::JS_MAX_MEMORY.declared()),
];

fn differences(loaded: &Loaded) -> Phrase {
    let mut all = Vec::new();
    for (((name, _), before), now) in LIMITS.iter().zip(loaded.limits_before).zip(loaded.limits) {
        if let (Some(before), Some(now)) = (before, now)
            && before != now
        {
            all.push(format!("{name} from {before} to {now}"));
        }
    }
    Phrase::default().sentence(&Sentence::default().list(&all, 2, |text, one| text.text(one)))
}

impl ClusterCheck for ConfigReloadDetected {
    /// By the name of the server.
    type Past = BTreeMap<SmolStr, Loaded>;
    const COLUMNS: &'static [&'static Declared] = &[
        server::START.declared(),
        server::CONFIG_LOADED.declared(),
        server::CONFIG_DIGEST.declared(),
        LIMITS[0].1,
        LIMITS[1].1,
        LIMITS[2].1,
        LIMITS[3].1,
    ];
    const SINCE_BEFORE: bool = true;

    fn judge(servers: &[Seen<'_, Server>], past: &mut Self::Past, _: &Judging<'_>) -> Judged {
        if past.is_empty() {
            for server in servers {
                past.insert(server.name().clone(), Loaded::of(server)?);
            }
            return Err(Reason::FirstEpoch.into());
        }
        let mut reloaded: Vec<(&Seen<'_, Server>, Loaded)> = Vec::new();
        for server in servers {
            let now = Loaded::of(server)?;
            let before = past.insert(server.name().clone(), now.clone());
            if let Some(before) = before.filter(|before| now.replaces(before)) {
                reloaded.push((server, Loaded { limits_before: before.limits, ..now }));
            }
        }
        if reloaded.is_empty() { Ok(Outcome::Ok) } else { bad(&reloaded).into() }
    }
}

fn bad(reloaded: &[(&Seen<'_, Server>, Loaded)]) -> Bad {
    let names: Vec<&SmolStr> = reloaded.iter().map(|(server, _)| server.name()).collect();
    let step = Phrase::from("to see what changed, search the log of ")
        .names(&names)
        .text(" for \"Reloaded\"");
    let what = Phrase::from("the configuration of ").names(&names);
    let claim = Claim::new(Verb::event("reloaded"), what, step)
        .at_that_time()
        .run(Command::new("nats server request variables").flag("--name", names[0]))
        .together("server configurations")
        .detail(differences(&reloaded[0].1))
        .related(
            Relation::Affects,
            reloaded.iter().map(|(server, _)| Subject::clone(server.subject())),
        );
    let content = |loaded: &Loaded| if loaded.digest.is_some() { "changed" } else { "not known" };
    let rows = reloaded.iter().map(|(server, now)| {
        json!({ "server": server.name(), "time": now.at.to_string(), "content": content(now) })
    });
    let known = reloaded.iter().all(|(_, now)| now.digest.is_some());
    let are_old =
        reloaded.iter().any(|(server, _)| server.predates(server::CONFIG_DIGEST.declared()));
    let words = match (known, are_old) {
        (true, _) => "",
        (false, true) => "; servers before 2.11 do not report whether the content changed",
        (false, false) => "; the input does not show whether the content changed",
    };
    let summary = match names[..] {
        [one] => format!("{one} reloaded its configuration{words}"),
        _ => format!("{} servers reloaded their configuration{words}", names.len()),
    };
    let columns = [server::CONFIG_LOADED.declared(), server::CONFIG_DIGEST.declared()];
    let facts = reloaded.iter().flat_map(|(server, _)| server.told_facts(&columns));
    Bad::new(Severity::Info, claim, summary)
        .detail("servers", rows.collect::<Vec<Value>>())
        .facts(facts)
}

impl Loaded {
    fn of(server: &Seen<'_, Server>) -> Result<Self, Hidden> {
        let row = server.row()?;
        Ok(Self {
            limits: LIMITS.map(|(_, column)| row.cell(column).to_json().as_i64()),
            limits_before: [None; LIMITS.len()],
            start: server.get(server::START)?,
            at: server.get(server::CONFIG_LOADED)?,
            digest: server.row()?.get(server::CONFIG_DIGEST).ok(),
        })
    }

    /// Whether the same process loaded another one before. A reload that only renews certificates leaves
    /// the digest as it was.
    fn replaces(&self, before: &Self) -> bool {
        let reloaded = before.start == self.start && before.at != self.at;
        reloaded && (self.digest.is_none() || before.digest != self.digest)
    }
}
