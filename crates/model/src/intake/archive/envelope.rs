//! Puts replies that came without an envelope into the one that replies over `$SYS` have.

use serde::Serialize;

use super::sender::Sender;

fn json(value: &impl Serialize) -> String {
    // Writing a text or a time to memory cannot fail.
    serde_json::to_string(value).unwrap_or_default()
}

/// The fields that name a server.
fn named(sender: &Sender) -> String {
    let [id, name, cluster] = [json(&sender.id), json(&sender.name), json(&sender.cluster)];
    ["\"id\":", &id, ",\"name\":", &name, ",\"cluster\":", &cluster].concat()
}

/// The envelope that a server would put around a reply.
pub(super) fn wrap(sender: &Sender, reply: &str) -> String {
    let (named, jetstream) = (named(sender), sender.jetstream);
    let (version, time) = (json(&sender.version), json(&sender.time));
    let server = format!(r#"{{{named},"ver":{version},"time":{time},"jetstream":{jetstream}}}"#);
    ["{\"server\":", &server, ",\"data\":", reply, "}"].concat()
}

/// A reply to ACCOUNTZ about one account. The servers were asked for the account in another way, and
/// replied without what ACCOUNTZ has around it.
pub(super) fn wrap_account(sender: &Sender, account: &str) -> String {
    wrap(sender, &["{\"now\":", &json(&sender.time), ",\"account_detail\":", account, "}"].concat())
}

/// A reply to JSZ that holds one stream.
pub(super) fn wrap_stream(sender: &Sender, account: Option<&str>, stream: &str) -> String {
    let config = sender.domain.as_ref().map(|domain| format!(r#"{{"domain":{}}}"#, json(domain)));
    let (named, config, account) =
        (named(sender), config.as_deref().unwrap_or("null"), json(&account));
    let head = format!(r#"{{"server":{{{named}}},"data":{{"config":{config},"account_details":"#);
    [&head, "[{\"id\":", &account, ",\"stream_detail\":[", stream, "]}]}}"].concat()
}
