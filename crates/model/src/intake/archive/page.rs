//! One page of an archive, or one saved reply, and how it becomes a reply of the epoch.

use std::borrow::Cow;
use std::sync::{Arc, LazyLock};

use memchr::memmem::Finder;
use nats_hindsight_bundle::{self as bundle, Reader, document};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{Body, ExtraFields, Reply, UNTIMED};
use nats_hindsight_snapshot::json::{Cursor, utf8};
use nats_hindsight_snapshot::lines::FilterLine;
use nats_hindsight_snapshot::secrets::saved_reply;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::envelope::{wrap, wrap_account, wrap_stream};
use super::sender::Sender;
use crate::intake::ENTRY_SEPARATOR;
use crate::intake::FROM_API;
use crate::intake::input::InputSource;
use crate::intake::problem::Problem;

/// Where the bytes of a page are.
#[derive(Clone, Copy, Debug)]
pub(super) enum PageBytes<'a> {
    /// An entry of the archive.
    Entry(usize),
    /// In memory.
    Held(&'a Arc<[u8]>),
}

/// The kind of reply on a page.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::intake) struct PageKind {
    pub(in crate::intake) endpoint: Endpoint,
    /// Whether it holds only streams, and does not describe its server.
    pub(in crate::intake) of_stream: bool,
}

/// One page.
#[derive(Clone, Copy, Debug)]
pub(super) struct Page<'a> {
    pub(super) kind: &'a PageKind,
    /// Account it is restricted to.
    pub(super) account: Option<&'a Arc<str>>,
    /// The stream that it holds, as the archive names it.
    pub(super) stream: Option<&'a Arc<str>>,
    /// The server that sent it, for pages that do not say it themselves.
    pub(super) sender: Option<&'a Arc<Sender>>,
    pub(super) bytes: PageBytes<'a>,
}

/// Why a page cannot be used.
pub(super) enum PageError {
    /// Its entry of the archive is damaged.
    Entry(bundle::Problem),
    /// Nothing says which server sent it.
    NoSender,
    /// The archive cannot be read. A problem of its own says why.
    ArchiveLost,
}

/// How much of the requested content a page has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Detail {
    Full,
    /// Connections without their subscriptions.
    WithoutSubscriptions,
}

impl PageError {
    pub(super) fn problem(&self, input: &InputSource, page: &Page<'_>) -> Problem {
        let (kind, text, entry) = match self {
            Self::Entry(problem) => (problem.kind, problem.text.as_str(), problem.entry.as_deref()),
            Self::NoSender => ("reply_nameless", "does not say which server it is from", None),
            Self::ArchiveLost => ("input_unreadable", "cannot be read", None),
        };
        let server = page.sender.map_or("a server", |sender| &sender.name);
        let entry = entry.map(|entry| format!("{ENTRY_SEPARATOR}{entry}")).unwrap_or_default();
        Problem {
            epoch: None,
            kind,
            text: format!("{} of {server}: {text}", page.kind.endpoint),
            where_: Some(format!("{}{entry}", input.name)),
        }
    }
}

impl<'a> Page<'a> {
    /// Id of the server that sent it, where it is known.
    pub(super) fn target(&self) -> Option<&'a str> {
        self.sender.and_then(|sender| sender.id.as_deref())
    }

    /// Reads the page and decodes the reply in it. `is_sound` says whether the decoder has checked all of a reply.
    pub(super) fn read<T>(
        &self,
        reader: Option<&mut Reader<'_>>,
        decode: impl Fn(&Reply<'_>) -> T,
        is_sound: Option<impl Fn(&T) -> bool>,
    ) -> Result<(Detail, T), PageError> {
        let bytes: &[u8] = match (self.bytes, reader) {
            (PageBytes::Held(bytes), _) => bytes,
            (PageBytes::Entry(index), Some(reader)) => {
                reader.read(index).map_err(PageError::Entry)?
            }
            (PageBytes::Entry(_), None) => return Err(PageError::ArchiveLost),
        };
        let decode = |body: &[u8], detail| {
            let body = saved_reply(&self.kind.endpoint, body);
            (detail, decode(&Reply { body: Some(Body::new(&body)), ..self.reply(detail) }))
        };
        if let Some(is_sound) = is_sound
            && let Some(read) =
                self.unchecked_account(bytes).map(|body| decode(&body, Detail::Full))
            && is_sound(&read.1)
        {
            return Ok(read);
        }
        let body = self.in_envelope(bytes)?;
        // A list of one account never has subscriptions, so there is no need to look for them.
        let of_server = self.kind.endpoint == Endpoint::CONNZ && self.account.is_none();
        let detail = if of_server && !has_subscriptions(&body) {
            Detail::WithoutSubscriptions
        } else {
            Detail::Full
        };
        Ok(decode(&body, detail))
    }

    /// An account in the envelope of ACCOUNTZ, without a pass over it. There is one for each account and server.
    fn unchecked_account(&self, bytes: &[u8]) -> Option<Vec<u8>> {
        let sender =
            self.sender.filter(|sender| sender.id.is_some() && self.is_bare_account(bytes))?;
        Some(wrap_account(sender, data_of(bytes)?))
    }

    /// The reply without its body.
    pub(super) fn reply(&self, detail: Detail) -> Reply<'a> {
        let PageKind { endpoint, of_stream } = self.kind;
        let account = self.account.map(ToString::to_string);
        let filter =
            (account.is_some() || *of_stream).then_some(FilterLine { account, subject: None });
        let extra = ExtraFields {
            without_subscriptions: *endpoint == Endpoint::CONNZ
                && (detail == Detail::WithoutSubscriptions || self.account.is_some()),
            filter,
            ..ExtraFields::default()
        };
        let from_api = *of_stream && matches!(self.bytes, PageBytes::Held(_));
        Reply {
            endpoint: endpoint.clone(),
            subject: Cow::Borrowed(if from_api { FROM_API } else { "" }),
            source: self.target().map(Cow::Borrowed),
            account: None,
            arrival_us: 0,
            rtt_us: UNTIMED,
            body: None,
            extra: extra.boxed(),
        }
    }

    /// The reply in its envelope. If it has none, one is made for the known sender.
    fn in_envelope<'b>(&self, bytes: &'b [u8]) -> Result<Cow<'b, [u8]>, PageError> {
        let is_bare_account = self.is_bare_account(bytes);
        let has_envelope = !is_bare_account && begins_with_server(bytes);
        if Endpoint::VERBS.contains(&self.kind.endpoint) || has_envelope {
            return Ok(Cow::Borrowed(bytes));
        }
        let document = document::split(bytes).map_err(PageError::Entry)?;
        if document.server.is_some() && !is_bare_account {
            return Ok(Cow::Borrowed(bytes));
        }
        let sender = self.sender.ok_or(PageError::NoSender)?;
        let body = document.body.unwrap_or("null");
        let wrapped = if self.kind.of_stream {
            wrap_stream(sender, self.account.map(AsRef::as_ref), body)
        } else if sender.id.is_none() {
            return Err(PageError::NoSender);
        } else if is_bare_account {
            wrap_account(sender, body)
        } else {
            wrap(sender, body)
        };
        Ok(Cow::Owned(wrapped))
    }

    /// Whether it is an account as INFO tells it, which `nats audit gather` asks for. ACCOUNTZ has the same
    /// under `account_detail`.
    fn is_bare_account(&self, bytes: &[u8]) -> bool {
        static DETAIL: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(b"\"account_detail\""));
        self.kind.endpoint == Endpoint::ACCOUNTZ_DETAIL && DETAIL.find(bytes).is_none()
    }
}

/// Whether a reply begins with the server, as envelopes do. Then it need not be parsed to know that
/// it has one.
fn begins_with_server(bytes: &[u8]) -> bool {
    let rest = bytes.trim_ascii_start().strip_prefix(b"{").map(<[u8]>::trim_ascii_start);
    let rest = rest.and_then(|rest| rest.strip_prefix(b"\"server\""));
    let rest = rest.map(<[u8]>::trim_ascii_start).and_then(|rest| rest.strip_prefix(b":"));
    rest.is_some_and(|rest| rest.trim_ascii_start().starts_with(b"{"))
}

/// The reply in a usual envelope, unchecked.
fn data_of(envelope: &[u8]) -> Option<&str> {
    static AGAIN: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(b"\"data\""));
    let text = utf8(envelope)?;
    let mut json = Cursor::new(text);
    let field = |json: &mut Cursor<'_>, before: u8, name: &str| {
        json.pass(before)?;
        json.text().filter(|found| found == name)?;
        json.pass(b':')
    };
    field(&mut json, b'{', "server")?;
    json.skip()?;
    field(&mut json, b',', "data")?;
    let data = text.get(json.position()..)?.trim_ascii_end().strip_suffix('}')?;
    AGAIN.find(data.as_bytes()).is_none().then_some(data)
}

/// Whether a list of connections has their subscriptions: CONNZ leaves them out unless it is asked
/// for them.
fn has_subscriptions(body: &[u8]) -> bool {
    #[derive(Deserialize)]
    struct Row {
        #[serde(default)]
        subscriptions: u64,
        subscriptions_list: Option<IgnoredAny>,
        subscriptions_list_detail: Option<IgnoredAny>,
    }
    #[derive(Deserialize)]
    struct Rows {
        #[serde(default)]
        connections: Vec<Row>,
    }
    #[derive(Deserialize)]
    struct Envelope {
        data: Option<Rows>,
    }
    if memchr::memmem::find(body, b"\"subscriptions_list").is_some() {
        return true;
    }
    let Ok(Envelope { data: Some(rows) }) = serde_json::from_slice(body) else { return true };
    rows.connections.iter().all(|row| {
        row.subscriptions == 0
            || row.subscriptions_list.is_some()
            || row.subscriptions_list_detail.is_some()
    })
}
