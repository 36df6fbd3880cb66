//! Reads the pages of one epoch on several threads, and returns their replies in order.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::vec;

use nats_hindsight_bundle::{CompactEntries, Container, Reader};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{Line, ReadAt};
use nats_hindsight_snapshot::lines::{CaptureLine, Status};
use rayon::prelude::*;

use super::epoch::ArchiveEpoch;
use super::page::{Detail, Page, PageBytes, PageError};
use crate::intake::input::InputSource;
use crate::intake::lines::{Decode, OnLine, ReadLine};
use crate::intake::problem::Problem;
use crate::order::Order as _;

/// Bytes of unpacked pages that one thread reads in a row: enough that handing out work costs
/// nothing, little enough that no thread waits long for another.
const STRETCH: u64 = 256 << 10;

/// Stretches for each thread that are read before their replies are returned. What was decoded of
/// them is held until then.
const PER_THREAD: usize = 32;

/// The decoded values of a page.
type ReadPage<T> = Result<(Detail, Vec<T>), PageError>;

/// Reads the wanted pages of one epoch.
pub(in crate::intake) struct ArchiveReader<'a> {
    uuid: &'a str,
    input: &'a InputSource,
    archive: Option<OpenArchive>,
    /// The wanted pages, and how many of them were read.
    pages: Vec<Page<'a>>,
    done: usize,
    /// The wanted requests, which are returned behind all pages.
    captures: vec::IntoIter<&'a CaptureLine>,
    /// Requests whose replies turned out to lack something, by endpoint and server.
    lacking: BTreeMap<(&'a Endpoint, Option<&'a str>), Status>,
    problems: Vec<Problem>,
}

/// An archive whose entries can be read.
struct OpenArchive {
    container: Container,
    source: Box<dyn ReadAt>,
}

impl<'a> ArchiveReader<'a> {
    /// Reads the pages whose endpoint is wanted.
    pub(in crate::intake) fn new(
        epoch: &'a ArchiveEpoch,
        uuid: &'a str,
        wanted: &dyn Fn(&Endpoint) -> bool,
    ) -> Self {
        let pages: Vec<Page<'a>> =
            epoch.pages.iter().filter(|page| wanted(&page.kind.endpoint)).collect();
        let captures: Vec<&CaptureLine> =
            epoch.captures.iter().filter(|capture| wanted(&capture.endpoint)).collect();
        let mut problems = Vec::new();
        let entries = epoch.entries.as_ref().filter(|_| !pages.is_empty());
        let archive = entries.and_then(|entries| {
            let opened = OpenArchive::open(entries, &epoch.input);
            opened
                .map_err(|error| problems.push(epoch.input.unreadable(&error).of_epoch(uuid)))
                .ok()
        });
        let (captures, lacking) = (captures.into_iter(), BTreeMap::new());
        Self { uuid, input: &epoch.input, archive, pages, done: 0, captures, lacking, problems }
    }

    /// The replies of the next pages, decoded; behind all of them, how the requests went. All
    /// threads of the pool that this is called in read pages.
    pub(in crate::intake) fn next_lines<T: Send>(
        &mut self,
        decode: &Decode<'_, T>,
        each: &mut OnLine<'_, T>,
    ) -> bool {
        if self.done < self.pages.len() {
            self.next_replies(decode, each);
            return true;
        }
        self.captures.next().map(|next| each(capture(next, &self.lacking))).is_some()
    }

    fn next_replies<T: Send>(&mut self, decode: &Decode<'_, T>, each: &mut OnLine<'_, T>) {
        let (pages, archive) = (&self.pages[self.done..], self.archive.as_ref());
        let stretches = stretches(pages, archive, rayon::current_num_threads() * PER_THREAD);
        let reader =
            || archive.map(|archive| Reader::new(&archive.container, archive.source.as_ref()));
        // Each thread keeps its buffers, and takes the next stretch that is left.
        let next = AtomicUsize::new(0);
        let read_stretches = |_| {
            let (mut reader, mut done) = (reader(), Vec::new());
            loop {
                let at = next.fetch_add(1, Ordering::Relaxed);
                let Some(pages) = stretches.get(at) else { return done };
                let read = |page: &Page<'_>| page.read(reader.as_mut(), |reply| decode(&[reply]));
                done.push((at, pages.iter().map(read).collect::<Vec<ReadPage<T>>>()));
            }
        };
        let threads = rayon::current_num_threads().min(stretches.len());
        let read: Vec<_> = (0..threads).into_par_iter().map(read_stretches).collect();
        let mut read: Vec<_> = read.into_iter().flatten().collect();
        read.order_by_key(|(at, _)| *at);
        for (page, read) in pages.iter().zip(read.into_iter().flat_map(|(_, read)| read)) {
            self.done += 1;
            let request = (&page.kind.endpoint, page.target());
            match read {
                Ok((detail, decoded)) => {
                    if detail == Detail::WithoutSubscriptions {
                        self.lacking.entry(request).or_insert(Status::Partial);
                    }
                    for value in decoded {
                        each(ReadLine::Reply(&page.reply(detail), value));
                    }
                }
                Err(error) => {
                    // A page with one stream is not the reply to a request to the server.
                    if !page.kind.of_stream {
                        self.lacking.insert(request, Status::Malformed);
                    }
                    self.problems.push(error.problem(self.input, page).of_epoch(self.uuid));
                }
            }
        }
    }

    /// Problems of the pages that were read.
    pub(in crate::intake) fn problems(mut self) -> Vec<Problem> {
        self.problems.order();
        self.problems
    }
}

impl OpenArchive {
    fn open(entries: &CompactEntries, input: &InputSource) -> std::io::Result<Self> {
        Ok(Self { source: input.open()?, container: entries.open()? })
    }

    /// Bytes that an entry unpacks to.
    fn length(&self, entry: usize) -> u64 {
        self.container.entries().get(entry).map_or(0, |entry| entry.length)
    }
}

/// How a request went. Its status gets worse if its replies turned out to be incomplete.
fn capture<'a, T>(
    capture: &CaptureLine,
    lacking: &BTreeMap<(&Endpoint, Option<&str>), Status>,
) -> ReadLine<'a, T> {
    let lacking = lacking.get(&(&capture.endpoint, capture.target.as_deref()));
    let status = lacking.filter(|_| capture.status == Status::Ok).unwrap_or(&capture.status);
    let capture = CaptureLine { status: status.clone(), ..capture.clone() };
    ReadLine::Other(Line::Capture(Box::new(capture)))
}

/// Divides pages into stretches that are read by one thread each, up to `count` of them.
fn stretches<'s, 'p>(
    pages: &'s [Page<'p>],
    archive: Option<&OpenArchive>,
    count: usize,
) -> Vec<&'s [Page<'p>]> {
    let mut bytes = 0_u64;
    let same_stretch = |page: &Page<'_>, _: &Page<'_>| {
        let length = match page.bytes {
            PageBytes::Held(bytes) => bytes.len() as u64,
            PageBytes::Entry(index) => archive.map_or(0, |archive| archive.length(index)),
        };
        bytes = bytes.saturating_add(length);
        let ends = bytes >= STRETCH;
        bytes = if ends { 0 } else { bytes };
        !ends
    };
    pages.chunk_by(same_stretch).take(count).collect()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use nats_hindsight_snapshot::Endpoint;
    use nats_hindsight_snapshot::format::Reply;

    use super::super::pages::{PageLabel, PagesBuilder};
    use super::{ArchiveEpoch, ArchiveReader, PER_THREAD, Page, PageBytes, ReadLine, STRETCH};
    use crate::intake::archive::page::PageKind;
    use crate::intake::input::InputSource;

    /// An epoch with pages that hold their number and are at most as long as a stretch.
    fn epoch(pages: usize) -> ArchiveEpoch {
        let mut builder = PagesBuilder::default();
        for number in 0..pages {
            let length = usize::try_from(STRETCH).unwrap() / (1 + number % 5);
            let mut body =
                format!("{{\"server\":{{\"id\":\"N\"}},\"data\":{number}}}").into_bytes();
            body.resize(length, b' ');
            let kind = PageKind { endpoint: Endpoint::VARZ, of_stream: false };
            builder.add_body(PageLabel { kind, account: None, sender: None }, &Arc::from(body));
        }
        ArchiveEpoch {
            input: Arc::new(InputSource::held("saved".to_owned(), Arc::default(), true)),
            entries: None,
            pages: builder.finish().0,
            captures: Vec::new(),
            servers: 1,
        }
    }

    #[test]
    fn replies_come_in_the_order_of_pages_on_any_number_of_threads() {
        let epoch = epoch(PER_THREAD * 10);
        let decode = |replies: &[&Reply<'_>]| -> Vec<String> {
            let text =
                |reply: &&Reply<'_>| reply.body.unwrap().text().unwrap().trim_end().to_owned();
            replies.iter().map(text).collect()
        };
        let read_all = || {
            let (mut reader, mut all) = (ArchiveReader::new(&epoch, "", &|_| true), Vec::new());
            while reader.next_lines(&decode, &mut |line| {
                if let ReadLine::Reply(_, text) = line {
                    all.push(text);
                }
            }) {}
            assert_eq!(reader.problems(), []);
            all
        };
        let on = |threads| rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        let one = on(1).install(read_all);
        assert!(one[7].ends_with("\"data\":7}"), "{}", one[7]);
        assert_eq!(one.len(), epoch.pages.len());
        for threads in [2, 8] {
            assert!(on(threads).install(read_all) == one, "{threads} threads");
        }
    }

    #[test]
    fn stretches_are_bounded() {
        let epoch = epoch(100);
        let pages: Vec<Page<'_>> = epoch.pages.iter().collect();
        let stretches = super::stretches(&pages, None, usize::MAX);
        assert_eq!(stretches.iter().map(|stretch| stretch.len()).sum::<usize>(), pages.len());
        for stretch in stretches {
            let but_last = stretch.split_last().map_or(&[][..], |(_, rest)| rest);
            let length = |page: &Page<'_>| match page.bytes {
                PageBytes::Held(bytes) => bytes.len() as u64,
                PageBytes::Entry(_) => 0,
            };
            let bytes: u64 = but_last.iter().map(length).sum();
            assert!(bytes < STRETCH, "{bytes}");
        }
    }
}
