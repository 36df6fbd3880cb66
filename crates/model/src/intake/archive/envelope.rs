//! Puts replies that came without an envelope into the one that replies over `$SYS` have.

use serde::Serialize;

use super::sender::Sender;

/// A JSON text while it is written. An archive needs tens of thousands of envelopes.
struct Json(Vec<u8>);

impl Json {
    /// The beginning of an envelope, up to the fields that name a server.
    fn named(sender: &Sender, reply: &str) -> Self {
        Self(Vec::with_capacity(reply.len() + 512))
            .field(r#"{"server":{"id":"#, &sender.id)
            .field(r#","name":"#, &sender.name)
            .field(r#","cluster":"#, &sender.cluster)
    }

    /// An envelope up to its reply.
    fn envelope(sender: &Sender, reply: &str) -> Self {
        Self::named(sender, reply)
            .field(r#","ver":"#, &sender.version)
            .field(r#","time":"#, &sender.time)
            .field(r#","jetstream":"#, &sender.jetstream)
            .text(r#"},"data":"#)
    }

    fn text(mut self, json: &str) -> Self {
        self.0.extend(json.as_bytes());
        self
    }

    fn field(self, before: &str, value: &impl Serialize) -> Self {
        let mut json = self.text(before);
        // Writing a text or a time to memory cannot fail.
        let _ = serde_json::to_writer(&mut json.0, value);
        json
    }
}

/// The envelope that a server would put around a reply.
pub(super) fn wrap(sender: &Sender, reply: &str) -> Vec<u8> {
    Json::envelope(sender, reply).text(reply).text("}").0
}

/// The envelope for a saved reply. Streams from the JetStream API have no other place for their domain.
pub(in crate::intake) fn wrap_saved(sender: &Sender, field: &str, reply: &str) -> Vec<u8> {
    let json = Json::named(sender, reply)
        .field(r#","domain":"#, &sender.domain.as_ref().filter(|domain| !domain.is_empty()))
        .field(r#","ver":"#, &sender.version)
        .field(r#","time":"#, &sender.time)
        .field(r#","jetstream":"#, &sender.jetstream);
    json.field("},", &field).text(":").text(reply).text("}").0
}

/// A reply to ACCOUNTZ about one account. The servers were asked for the account in another way, and
/// replied without what ACCOUNTZ has around it.
pub(super) fn wrap_account(sender: &Sender, account: &str) -> Vec<u8> {
    let json = Json::envelope(sender, account).field(r#"{"now":"#, &sender.time);
    json.text(r#","account_detail":"#).text(account).text("}}").0
}

/// A reply to JSZ that holds one stream.
pub(super) fn wrap_stream(sender: &Sender, account: Option<&str>, stream: &str) -> Vec<u8> {
    let json = Json::named(sender, stream).text(r#"},"data":{"config":"#);
    let json = match &sender.domain {
        Some(domain) => json.field(r#"{"domain":"#, domain).text("}"),
        None => json.text("null"),
    };
    let json = json.field(r#","account_details":[{"id":"#, &account);
    json.text(r#","stream_detail":["#).text(stream).text("]}]}}").0
}
