//! Reads a sound page of CONNZ along known ways. These pages are a third of what is read of an archive.
//!
//! The structs read all other pages, and say what is wrong with them. The fuzz target `json` holds the two together.
//! A new field of a connection has to be added in both.

use std::borrow::Cow;
use std::ops::Range;

use super::connz::{Connection, Connz, Subscriptions, concerns_services};
use super::{ServerIdentity, fields_of};
use crate::json::{Cursor, Ways};

/// Bytes that a server takes at least for a connection. A reply may claim more connections than it has.
const LEAST_ROW: usize = 256;

/// A reply to CONNZ over `$SYS`.
#[derive(Debug, Default)]
pub struct SoundConnz<'a> {
    /// The server that sent it.
    pub server: Option<ServerIdentity<'a>>,
    /// Its page.
    pub page: Connz<'a>,
    reply: &'a str,
    /// Where the details of subscriptions stand in the reply.
    details: Vec<Range<usize>>,
}

impl<'a> SoundConnz<'a> {
    /// Reads a reply; `None` if anything about it is unusual.
    pub fn read(reply: &'a str) -> Option<Self> {
        let (mut read, mut json) = (Self { reply, ..Self::default() }, Cursor::new(reply));
        let mut parts = ["server", "data"].into_iter();
        json.object(|json, name| match parts.next().filter(|next| next == name)? {
            "server" => json.parse().map(|server| read.server = server),
            _ => read.page(json),
        })?;
        (parts.next().is_none() && json.peek().is_none()).then_some(read)
    }

    /// The reply without the details of subscriptions, which are more than half of it.
    pub fn without_details(&self) -> Cow<'a, str> {
        if self.details.is_empty() {
            return self.reply.into();
        }
        let left_out: usize = self.details.iter().map(|list| list.len() - "[]".len()).sum();
        let (mut short, mut from) = (String::with_capacity(self.reply.len() - left_out), 0);
        for list in &self.details {
            short.extend([&self.reply[from..list.start], "[]"]);
            from = list.end;
        }
        (short + &self.reply[from..]).into()
    }

    fn page(&mut self, json: &mut Cursor<'a>) -> Option<()> {
        static WAYS: Ways = Ways::new();
        let of_rows = fields_of::<Connection<'_>>();
        fields(json, &WAYS, fields_of::<Connz<'_>>(), |json, name| {
            match name {
                "server_id" => self.page.server_id = Some(json.text()?),
                "now" => self.page.now = Some(json.text()?),
                "num_connections" => self.page.num_connections = json.parse()?,
                "total" => self.page.total = json.parse()?,
                "offset" => self.page.offset = json.parse()?,
                "limit" => self.page.limit = json.parse()?,
                "connections" => {
                    let count =
                        self.page.num_connections.and_then(|count| usize::try_from(count).ok());
                    self.page
                        .connections
                        .reserve(count.unwrap_or(0).min(self.reply.len() / LEAST_ROW));
                    json.list(|json| self.connection(json, of_rows))?;
                }
                _ => return None,
            }
            Some(())
        })
    }

    fn connection(&mut self, json: &mut Cursor<'a>, names: &[&str]) -> Option<()> {
        static WAYS: Ways = Ways::new();
        let row = self.page.connections.push_mut(Connection::default());
        fields(json, &WAYS, names, |json, name| {
            let start = json.position();
            match name {
                "cid" => row.cid = json.parse()?,
                "subscriptions_list" => row.subscriptions_list = subscriptions(json, Cursor::text)?,
                "subscriptions_list_detail" => {
                    row.subscriptions_list_detail = subscriptions(json, subject)?;
                    self.details.push(start..json.position());
                }
                _ => *text_of(row, name)? = Some(json.text()?),
            }
            Some(())
        })
    }
}

fn text_of<'r, 'a>(
    row: &'r mut Connection<'a>,
    name: &str,
) -> Option<&'r mut Option<Cow<'a, str>>> {
    Some(match name {
        "kind" => &mut row.kind,
        "name" => &mut row.name,
        "lang" => &mut row.lang,
        "version" => &mut row.version,
        "ip" => &mut row.ip,
        "account" => &mut row.account,
        "name_tag" => &mut row.name_tag,
        "authorized_user" => &mut row.authorized_user,
        "jwt" => &mut row.jwt,
        "start" => &mut row.start,
        "stop" => &mut row.stop,
        "reason" => &mut row.reason,
        _ => return None,
    })
}

fn subscriptions<'a>(
    json: &mut Cursor<'a>,
    subject: impl Fn(&mut Cursor<'a>) -> Option<Cow<'a, str>>,
) -> Option<Subscriptions<'a>> {
    let mut kept = Vec::new();
    json.list(|json| {
        let subject = subject(json)?;
        if concerns_services(&subject) {
            kept.push(subject);
        }
        Some(())
    })?;
    Some(Subscriptions(kept))
}

/// The subject in the details of a subscription.
fn subject<'a>(json: &mut Cursor<'a>) -> Option<Cow<'a, str>> {
    static WAYS: Ways = Ways::new();
    let mut subject = None;
    fields(json, &WAYS, &["subject"], |json, _| json.text().map(|text| subject = Some(text)))?;
    subject
}

/// Goes through an object, and gives the fields with these names to `read`. None of them may stand twice.
#[inline]
fn fields<'a>(
    json: &mut Cursor<'a>,
    ways: &Ways,
    names: &[&str],
    mut read: impl FnMut(&mut Cursor<'a>, &str) -> Option<()>,
) -> Option<()> {
    let number = |name: &str| names.iter().take_while(|known| **known != name).count();
    let mut seen = 0_u64;
    ways.object(json, &number, |json, number| {
        let Some(name) = names.get(number) else { return json.skip() };
        (seen & (1 << number) == 0).then(|| seen |= 1 << number)?;
        read(json, name)
    })
}
