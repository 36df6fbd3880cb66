//! The pages of one epoch, stored compactly: one takes five numbers.
//!
//! A large archive has tens of thousands of pages, but few different endpoints, servers and
//! accounts. The pages of every archive of a sequence are held until it is read.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Arc;
use std::{io, mem};

use foldhash::fast::RandomState;
use nats_hindsight_bundle::{CompactEntries, Container};
use nats_hindsight_snapshot::Endpoint;

use super::page::{Page, PageBytes, PageKind};
use super::sender::Sender;

/// One page, by positions in the lists of [`Pages`].
#[derive(Clone, Copy, Debug)]
struct Row {
    kind: u32,
    /// Positions of the account and the stream it is restricted to, counted from 1; 0 for none.
    account: u32,
    stream: u32,
    /// Position of its sender, counted from 1; 0 for none.
    sender: u32,
    /// Index of its entry in the archive, unless it is in memory.
    entry: u32,
}

/// Pages in the order in which they are read.
#[derive(Debug, Default)]
pub(in crate::intake) struct Pages {
    rows: Box<[Row]>,
    kinds: Box<[PageKind]>,
    /// Names of accounts and streams.
    names: Box<[Arc<str>]>,
    senders: Box<[Arc<Sender>]>,
    /// The bytes of each page, if they are in memory; empty if pages are entries of an archive.
    bodies: Box<[Arc<[u8]>]>,
    /// Bytes of all pages as they are stored.
    pub(in crate::intake) stored: u64,
}

impl Pages {
    pub(in crate::intake) fn len(&self) -> usize {
        self.rows.len()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = Page<'_>> {
        self.rows.iter().enumerate().filter_map(|(at, row)| {
            Some(Page {
                kind: self.kinds.get(row.kind as usize)?,
                account: nth(&self.names, row.account),
                stream: nth(&self.names, row.stream),
                sender: nth(&self.senders, row.sender),
                bytes: self
                    .bodies
                    .get(at)
                    .map_or(PageBytes::Entry(row.entry as usize), PageBytes::Held),
            })
        })
    }

    /// The entries of the pages in compact form. From now on the pages refer to these.
    pub(in crate::intake) fn compact(
        &mut self,
        container: &Container,
    ) -> io::Result<CompactEntries> {
        let renumber = |(row, at): (&mut Row, u32)| mem::replace(&mut row.entry, at) as usize;
        let entries: Vec<usize> = self.rows.iter_mut().zip(0..).map(renumber).collect();
        container.compact(&entries)
    }

    /// Ids of the servers that sent pages.
    pub(in crate::intake) fn servers(&self) -> impl Iterator<Item = &str> {
        self.senders.iter().filter_map(|sender| sender.id.as_deref())
    }

    /// Endpoints that have pages.
    pub(in crate::intake) fn endpoints(&self) -> impl Iterator<Item = &Endpoint> {
        self.kinds.iter().map(|kind| &kind.endpoint)
    }
}

fn nth<T>(all: &[T], position: u32) -> Option<&T> {
    all.get(usize::try_from(position).ok()?.checked_sub(1)?)
}

/// Collects the pages of one epoch. Either all are entries of an archive, or all are in memory.
#[derive(Default)]
pub(in crate::intake) struct PagesBuilder {
    rows: Vec<Row>,
    kinds: Numbered<PageKind>,
    names: Numbered<Arc<str>>,
    senders: Numbered<Arc<Sender>>,
    bodies: Vec<Arc<[u8]>>,
    stored: u64,
}

/// The fields of a page without its bytes.
pub(in crate::intake) struct PageLabel<'a> {
    pub(in crate::intake) kind: PageKind,
    pub(in crate::intake) account: Option<&'a Arc<str>>,
    pub(in crate::intake) stream: Option<&'a Arc<str>>,
    pub(in crate::intake) sender: Option<&'a Arc<Sender>>,
}

impl PagesBuilder {
    /// Adds a page that is an entry of the archive.
    pub(in crate::intake) fn add_entry(&mut self, label: PageLabel<'_>, index: usize, stored: u64) {
        // Limit `max_entries` allows far fewer.
        self.add(label, u32::try_from(index).unwrap_or(u32::MAX), stored);
    }

    /// Adds a page that is in memory.
    pub(in crate::intake) fn add_body(&mut self, label: PageLabel<'_>, body: &Arc<[u8]>) {
        self.add(label, 0, body.len() as u64);
        self.bodies.push(Arc::clone(body));
    }

    fn add(&mut self, label: PageLabel<'_>, entry: u32, stored: u64) {
        let PageLabel { kind, account, stream, sender } = label;
        let [account, stream] =
            [account, stream].map(|name| name.map_or(0, |name| self.names.number(name)));
        let sender = sender.map_or(0, |sender| self.senders.number(sender));
        let kind = self.kinds.number(&kind).saturating_sub(1);
        self.rows.push(Row { kind, account, stream, sender, entry });
        self.stored = self.stored.saturating_add(stored);
    }

    pub(in crate::intake) fn finish(self) -> Pages {
        Pages {
            rows: self.rows.into(),
            kinds: self.kinds.all.into(),
            names: self.names.all.into(),
            senders: self.senders.all.into(),
            bodies: self.bodies.into(),
            stored: self.stored,
        }
    }
}

/// Distinct values, numbered from 1.
struct Numbered<T> {
    all: Vec<T>,
    numbers: HashMap<T, u32, RandomState>,
    /// The number that was asked for last. Hundreds of pages in a row have the same server.
    last: u32,
}

impl<T> Default for Numbered<T> {
    fn default() -> Self {
        Self { all: Vec::new(), numbers: HashMap::default(), last: 0 }
    }
}

impl<T: Clone + Eq + Hash> Numbered<T> {
    fn number(&mut self, value: &T) -> u32 {
        if nth(&self.all, self.last) != Some(value) {
            self.last = self.numbers.get(value).copied().unwrap_or_else(|| self.add(value));
        }
        self.last
    }

    fn add(&mut self, value: &T) -> u32 {
        self.all.push(value.clone());
        // Limit `max_entries` allows far fewer.
        let number = u32::try_from(self.all.len()).unwrap_or(0);
        self.numbers.insert(value.clone(), number);
        number
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use nats_hindsight_snapshot::Endpoint;

    use super::{PageBytes, PageKind, PageLabel, PagesBuilder, Sender};

    #[test]
    fn pages_come_back_as_they_were_added() {
        let mut builder = PagesBuilder::default();
        let account: Arc<str> = "APP".into();
        let server = |id: &str| Arc::new(Sender { id: Some(id.into()), ..Sender::default() });
        let kind = |endpoint, of_stream| PageKind { endpoint, of_stream };
        let all = [
            (kind(Endpoint::CONNZ, false), Some(&account), Some(server("N1"))),
            (kind(Endpoint::VARZ, false), None, Some(server("N2"))),
            (kind(Endpoint::JSZ, true), Some(&account), None),
            (kind(Endpoint::JSZ, false), None, Some(server("N1"))),
        ];
        for (at, (kind, account, sender)) in all.iter().enumerate() {
            let label = PageLabel {
                kind: kind.clone(),
                account: *account,
                stream: None,
                sender: sender.as_ref(),
            };
            builder.add_entry(label, 10 + at, 5);
        }
        let pages = builder.finish();
        assert_eq!((pages.len(), pages.stored), (4, 20));
        for (at, (page, (kind, account, sender))) in pages.iter().zip(&all).enumerate() {
            assert_eq!(page.kind, kind);
            assert_eq!((page.account, page.sender), (*account, sender.as_ref()));
            assert!(matches!(page.bytes, PageBytes::Entry(entry) if entry == 10 + at));
        }
        assert_eq!(pages.servers().collect::<Vec<_>>(), ["N1", "N2"]);
    }
}
