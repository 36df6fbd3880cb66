//! Gives each server a label that tells it from the others.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use super::paths;
use crate::{Form, ServerConfig};

/// Most parts of a path in a label.
const MAX_PARTS: usize = 8;

pub(super) fn server_name(server: &ServerConfig) -> Option<&SmolStr> {
    server.settings.get("server_name")?.text().filter(|name| !name.is_empty())
}

/// Servers that share a `server_name` keep it, because that is a fault to report.
pub(super) fn assign(servers: &mut [ServerConfig]) {
    for server in &mut *servers {
        if let Some(name) = server_name(server) {
            server.label = name.clone();
        } else if server.label.is_empty() {
            server.label = tail(&server.place.file, 1).into();
        }
    }
    let original: Vec<SmolStr> = servers.iter().map(|it| it.label.clone()).collect();
    for parts in 1..=MAX_PARTS + 1 {
        let mut by_label = BTreeMap::<SmolStr, Vec<usize>>::new();
        for (at, server) in servers.iter().enumerate() {
            by_label.entry(server.label.clone()).or_default().push(at);
        }
        for at in by_label.into_values().filter(|equal| equal.len() > 1).flatten() {
            let (server, label) = (&mut servers[at], &original[at]);
            if server_name(server).is_some() {
                continue;
            }
            let (path, line) = (tail(&server.place.file, parts), server.place.line);
            server.label = match server.form {
                _ if parts > MAX_PARTS => format!("{label} ({})", at + 1),
                Form::File => path,
                _ if label.starts_with(paths::file_name(&path)) => format!("{path}:{line}"),
                _ => format!("{label} ({path}:{line})"),
            }
            .into();
        }
    }
}

fn tail(path: &str, parts: usize) -> String {
    let path = paths::normal(path);
    let start = path.rmatch_indices('/').nth(parts - 1).map_or(0, |(at, _)| at + 1);
    path[start..].to_owned()
}
