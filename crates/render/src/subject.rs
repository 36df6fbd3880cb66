//! Subjects of findings in words.

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::Subject;

/// Characters of a public key, which servers and accounts have as their id.
const KEY: usize = 56;
/// Columns of a shortened key. Keys are random, so that is enough to tell them apart.
const SHORT_KEY: usize = 24;

/// A subject in words.
pub(crate) fn name(subject: &Subject) -> String {
    match subject {
        Subject::Cluster { cluster } => format!("cluster {cluster}"),
        // A server without a cluster counts as a cluster of its own name.
        Subject::Server { cluster, server } if cluster.is_empty() || cluster == server => {
            format!("server {server}")
        }
        Subject::Server { cluster, server } => format!("server {server} of cluster {cluster}"),
        Subject::LeafNode { leaf } => format!("leaf node {leaf}"),
        Subject::Service { account, service, .. } => {
            format!("service {service} of account {account}")
        }
        Subject::User { account, user, .. } => format!("user {user} of account {account}"),
        Subject::Gateway { cluster, remote } => format!("gateway to {remote} of cluster {cluster}"),
        Subject::Stream { account, stream, .. } => format!("stream {stream} of account {account}"),
        Subject::Consumer { account, stream, consumer, .. } => {
            format!("consumer {stream} > {consumer} of account {account}")
        }
        Subject::Account { account, .. } => format!("account {account}"),
        Subject::MetaGroup { domain } if domain.is_empty() => "meta group".to_owned(),
        Subject::MetaGroup { domain } => format!("meta group of domain {domain}"),
        Subject::Workload { workload } => format!("workload {workload}"),
        Subject::Other => "a kind of subject that this release does not know".to_owned(),
    }
}

/// A subject as the value of a label or a column. Programs select by it, so its words never change.
pub(crate) fn key(subject: &Subject) -> String {
    match subject {
        Subject::Server { cluster, server } if cluster == server => {
            format!("server {server} of cluster {cluster}")
        }
        Subject::Consumer { stream, consumer, .. } => {
            format!("consumer {consumer} of stream {stream}")
        }
        _ => name(subject),
    }
}

/// A name as it is, or a public key without its middle.
pub(crate) fn name_or_short_key(name: &str) -> String {
    let is_base32 = |byte: u8| byte.is_ascii_uppercase() || matches!(byte, b'2'..=b'7');
    let is_key = name.len() == KEY && name.bytes().all(is_base32);
    if is_key { plain::cut(name, SHORT_KEY) } else { name.to_owned() }
}
