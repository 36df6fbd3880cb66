//! What the last epoch and the logs show of the configuration that servers run.

use std::collections::BTreeMap;

use nats_hindsight_checks::{logged_server, seat_of};
use nats_hindsight_model::View;
use nats_hindsight_model::logs::{self, Kind, SystemLogs};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_model::settings::SettingValue;
use nats_hindsight_verdict::configured::RunningServer;
use smol_str::SmolStr;

pub(super) const COLUMNS: &[&Declared] = &[
    server::CONFIG_DIGEST.declared(),
    server::JS_STORE_DIR.declared(),
    server::JS_MAX_STORAGE.declared(),
    server::JS_MAX_MEMORY.declared(),
];

/// The epoch counts for a server that is in both.
pub(super) fn servers(view: Option<&View<'_>>, logs: Option<&SystemLogs>) -> Vec<RunningServer> {
    let logged = logs.iter().flat_map(|it| &it.scenes).flat_map(|it| &it.servers);
    let mut logged: BTreeMap<_, _> =
        logged.filter_map(in_log).map(|it| (it.name.clone(), it)).collect();
    let mut all = view.map(in_epoch).unwrap_or_default();
    for server in &mut all {
        server.has_refused_reload =
            logged.remove(&server.name).is_some_and(|it| it.has_refused_reload);
    }
    all.extend(logged.into_values());
    all
}

fn digest(text: &str) -> Option<SmolStr> {
    let digits = text.trim_start_matches("sha256:");
    (digits.len() == 64 && digits.bytes().all(|it| it.is_ascii_hexdigit())).then(|| digits.into())
}

fn in_epoch(view: &View<'_>) -> Vec<RunningServer> {
    let census = view.census();
    let mut all = BTreeMap::new();
    for (id, server) in census.members() {
        all.insert(
            id.as_str(),
            RunningServer {
                subject: seat_of(id, server),
                name: server.name.clone(),
                cluster: server.cluster.clone(),
                version: server.version.as_ref().map(|it| it.value.clone()),
                address: server.address.clone(),
                digest: None,
                values: BTreeMap::new(),
                has_refused_reload: false,
            },
        );
    }
    for (id, _, row) in view.rows::<Server>() {
        let Some(running) = all.get_mut(id) else { continue };
        running.digest = row.text(server::CONFIG_DIGEST).and_then(|it| digest(it));
        running.values.extend(
            row.text(server::JS_STORE_DIR)
                .map(|it| (server::JS_STORE_DIR.declared().path.into(), it.as_str().into())),
        );
        for column in [server::JS_MAX_STORAGE, server::JS_MAX_MEMORY] {
            running
                .values
                .extend(row.get(column).map(|it| (column.declared().path.into(), it.into())));
        }
    }
    for record in view.settings() {
        let Some(running) = all.get_mut(record.server.as_str()) else { continue };
        // An excerpt, or the rounded output of the `nats` tool, lacks settings that every server reports.
        if record.settings().values.values().any(|it| *it == SettingValue::Unreadable) {
            running.values.clear();
            continue;
        }
        for (setting, value) in &*record.settings().values {
            if let SettingValue::Known(value) = value {
                running.values.insert(setting.path.clone(), value.clone());
            }
        }
    }
    all.into_values().collect()
}

fn in_log(server: &logs::Server) -> Option<RunningServer> {
    let (run, banner) = (server.runs.len().checked_sub(1)?, &server.runs.last()?.banner);
    let reload = server.of_run(Kind::Reloaded, run).next_back();
    let refusal = server.of_run(Kind::ReloadRefused, run).next_back();
    let loaded = reload.map_or(banner.digest.as_deref(), |it| it.names.values().pop());
    Some(RunningServer {
        subject: logged_server(server),
        name: server.name.clone(),
        cluster: server.cluster.clone(),
        version: banner.version.clone(),
        address: banner.clients.clone(),
        // A filtered log may lack a later reload.
        digest: if server.is_whole() { loaded.and_then(digest) } else { None },
        values: BTreeMap::new(),
        has_refused_reload: refusal.map(|it| it.last().time) > reload.map(|it| it.first.time),
    })
}
