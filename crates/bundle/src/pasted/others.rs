//! Recognises what a text holds besides replies, so that a report can say what a file is.

use memchr::memmem;

use super::found::Found;
use super::json::Fields;
use super::text::{behind, holds};
use crate::reading::Other;

const LEVELS: [&str; 6] = ["INF]", "WRN]", "ERR]", "DBG]", "TRC]", "FTL]"];

/// Settings that show a configuration of nats-server, or Helm values for one.
const SETTINGS: [&str; 24] = [
    "jetstream",
    "store_dir",
    "max_file_store",
    "max_memory_store",
    "max_mem_store",
    "max_file",
    "max_mem",
    "server_name",
    "http_port",
    "monitor_port",
    "system_account",
    "leafnodes",
    "authorization",
    "resolver",
    "resolver_preload",
    "max_payload",
    "write_deadline",
    "lame_duck_duration",
    "no_auth_user",
    "natsBox",
    "natsbox",
    "fileStore",
    "fileStorage",
    "promExporter",
];

/// Settings that other programs have too.
const COMMON_SETTINGS: [&str; 11] = [
    "port",
    "listen",
    "http",
    "cluster",
    "routes",
    "accounts",
    "gateway",
    "operator",
    "websocket",
    "users",
    "nats",
];

/// The first columns of tables of `kubectl`.
const TABLES: [&[&str]; 6] = [
    &["NAME", "READY"],
    &["NAME", "STATUS"],
    &["NAME", "TYPE", "CLUSTER-IP"],
    &["NAME", "CPU(cores)"],
    &["NAMESPACE", "NAME"],
    &["LAST", "SEEN", "TYPE"],
];

/// Whether a text is an HTML report of Hindsight, whose evidence quotes replies.
pub(super) fn is_own_page(text: &str) -> bool {
    text.trim_start().starts_with('<') && holds(text, "<summary>Made from</summary><p>hindsight ")
}

/// What an object is that is no reply, if it is something known.
pub(super) fn of_object(fields: &Fields<'_>) -> Option<Other> {
    let is_inspection = fields.first_of("inputs").has(&["path", "digest", "kind"]);
    if fields.text("report").is_some_and(|name| name == "nats-hindsight") || is_inspection {
        return Some(Other::OwnOutput);
    }
    if fields.has(&["apiVersion"]) && fields.has_any(&["kind", "items", "metadata"]) {
        return Some(Other::Kubernetes);
    }
    let jetstream = fields.inner("jetstream");
    let is_state = fields.has_any(&[
        "server_id",
        "ver",
        "http_host",
        "now",
        "mem",
        "slow_consumers",
        "config_load_time",
    ]) || jetstream.has_any(&["config", "stats", "meta"]);
    let is_configuration = are_settings(fields.count(&SETTINGS), fields.count(&COMMON_SETTINGS))
        || jetstream.has_any(&SETTINGS);
    (is_configuration && !is_state).then_some(Other::Configuration)
}

fn are_settings(telling: usize, common: usize) -> bool {
    (telling >= 1 && telling + common >= 2) || common >= 3
}

/// Looks at text that is not a part of a document.
pub(super) fn find(text: &str, found: &mut Found) {
    if is_server_log(text) {
        found.other(Other::ServerLog);
    }
    let blocks = ["-----BEGIN NATS ", "-----BEGIN USER NKEY SEED", "PRIVATE KEY-----"];
    if blocks.iter().any(|sign| holds(text, sign)) {
        found.other(Other::Credentials);
    }
    if is_own_report(text) {
        found.other(Other::OwnOutput);
    }
    let (mut telling, mut common, mut object) = (0_u32, 0_u32, 0_u32);
    for line in text
        .lines()
        .map(str::trim_ascii)
        .filter(|line| line.starts_with(|c: char| c.is_ascii_alphabetic()))
    {
        let (word, rest) = line.split_at(
            line.bytes().take_while(|byte| byte.is_ascii_alphanumeric() || *byte == b'_').count(),
        );
        if rest.is_empty() && is_seed(word) {
            found.other(Other::Credentials);
        }
        let is_table = |columns: &&[&str]| {
            columns[0] == word
                && line.split_whitespace().take(columns.len()).eq(columns.iter().copied())
        };
        if TABLES.iter().any(is_table) {
            found.other(Other::Kubernetes);
        }
        if rest.trim_ascii_start().starts_with([':', '=', '{']) {
            let bit = |names: &[&str]| {
                names.iter().position(|name| *name == word).map_or(0, |at| 1 << at)
            };
            telling |= bit(&SETTINGS);
            common |= bit(&COMMON_SETTINGS);
            object |=
                bit(&["apiVersion", "kind", "Namespace", "Labels", "Annotations", "server_id"]);
        }
    }
    if object & 0b11 == 0b11 || object & 0b1_1100 == 0b1_1100 {
        found.other(Other::Kubernetes);
    }
    // With `server_id` it is a rendering of `/varz`.
    if are_settings(telling.count_ones() as usize, common.count_ones() as usize)
        && object & 0b10_0000 == 0
    {
        found.other(Other::Configuration);
    }
}

/// A level in brackets behind a time or a process id, as in `[1] 2026/01/02 03:04:05.678901 [INF]`.
fn is_server_log(text: &str) -> bool {
    memmem::find_iter(text.as_bytes(), " [").any(|at| {
        let before = &text[..at];
        let has_time = before.ends_with(|c: char| c.is_ascii_digit())
            && before
                .len()
                .checked_sub(26)
                .and_then(|start| before.get(start..))
                .is_some_and(|time| behind(time, "9999/99/99 99:99:99.999999").is_some())
            || before
                .len()
                .checked_sub(19)
                .and_then(|start| before.get(start..))
                .is_some_and(|time| behind(time, "9999/99/99 99:99:99").is_some());
        let has_id =
            before.strip_suffix(']').is_some_and(|id| id.ends_with(|c: char| c.is_ascii_digit()));
        (has_time || has_id) && LEVELS.iter().any(|level| text[at + 2..].starts_with(level))
    })
}

fn is_seed(word: &str) -> bool {
    word.len() == 58
        && ["SU", "SA", "SO"].iter().any(|prefix| word.starts_with(prefix))
        && word.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit())
}

fn is_own_report(text: &str) -> bool {
    [
        "hindsight explain ",
        "\n- **How sure**: ",
        "\ndo first  ",
        "\nnot seen  ",
        "\ndo        1. ",
        "\ngood      ",
        "Details: --finding ",
        "\n#### What this is based on\n",
        " checks had nothing to check",
        " cut or damaged, ",
        " checks had nothing to judge",
        "[checks.",
        "[[accepted]]",
        "[[allowed_mix]]",
        "[[retired]]",
        "[[may_be_zero]]",
        "[inventory.",
    ]
    .iter()
    .any(|sign| holds(text, sign))
}
