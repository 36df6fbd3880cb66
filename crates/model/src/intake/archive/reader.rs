//! Reads the pages of one epoch on several threads, and returns their replies in order.

use std::collections::BTreeMap;
use std::mem::take;
use std::sync::{Arc, Mutex, PoisonError};
use std::vec;

use nats_hindsight_bundle::{Container, Entry, Reader};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{Line, ReadAt};
use nats_hindsight_snapshot::lines::{CaptureLine, Status};

use super::epoch::{ArchiveEpoch, Entries};
use super::page::{Detail, Page, PageBytes, PageError};
use crate::intake::input::InputSource;
use crate::intake::lines::{Decode, OnLine, ReadLine, StreamCopies};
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
pub(in crate::intake) struct ArchiveReader<'a, T> {
    archive: Option<OpenArchive>,
    /// The wanted pages, and how many of them were returned.
    pages: Vec<Page<'a>>,
    done: usize,
    /// The wanted files of single streams. They become pages once all others are returned.
    files: Vec<Page<'a>>,
    /// What was read of the pages behind these.
    ahead: Vec<ReadPage<T>>,
    /// The wanted requests, which are returned behind all pages.
    captures: vec::IntoIter<&'a CaptureLine>,
    threads: usize,
    /// Whether the decoder has checked all of a reply, if it can tell.
    pub(in crate::intake) is_sound: Option<fn(&T) -> bool>,
    flaws: Flaws<'a>,
}

/// What is wrong with the pages of an epoch that were returned.
struct Flaws<'a> {
    uuid: &'a str,
    input: &'a InputSource,
    /// Requests whose replies turned out to lack something, by endpoint and server.
    lacking: BTreeMap<(&'a Endpoint, Option<&'a str>), Status>,
    problems: Vec<Problem>,
}

/// An archive whose entries can be read.
struct OpenArchive {
    container: Arc<Container>,
    source: Box<dyn ReadAt>,
}

impl<'a, T: Send> ArchiveReader<'a, T> {
    /// Reads the pages whose endpoint is wanted, on all threads of the pool that this is called in.
    pub(in crate::intake) fn new(
        epoch: &'a ArchiveEpoch,
        uuid: &'a str,
        wanted: &dyn Fn(&Endpoint) -> bool,
    ) -> Self {
        let all = epoch.pages.iter().filter(|page| wanted(&page.kind.endpoint));
        let (files, pages): (Vec<Page<'a>>, Vec<Page<'a>>) =
            all.partition(|page| page.kind.of_stream);
        let captures: Vec<&CaptureLine> =
            epoch.captures.iter().filter(|capture| wanted(&capture.endpoint)).collect();
        let mut problems = Vec::new();
        let entries = epoch.entries.as_ref().filter(|_| !pages.is_empty() || !files.is_empty());
        let archive = entries.and_then(|entries| {
            let opened = OpenArchive::open(entries, &epoch.input);
            opened
                .map_err(|error| problems.push(epoch.input.unreadable(&error).of_epoch(uuid)))
                .ok()
        });
        let flaws = Flaws { uuid, input: &epoch.input, lacking: BTreeMap::new(), problems };
        let (captures, threads) = (captures.into_iter(), rayon::current_num_threads());
        Self {
            archive,
            pages,
            done: 0,
            files,
            ahead: Vec::new(),
            captures,
            threads,
            is_sound: None,
            flaws,
        }
    }

    pub(in crate::intake) fn set_threads(&mut self, threads: usize) {
        self.threads = threads.max(1);
    }

    /// If the files of single streams are next, leaves out those of the `reported` streams.
    pub(in crate::intake) fn leave_out<'s>(&mut self, reported: impl FnOnce() -> StreamCopies<'s>) {
        if self.done == self.pages.len() && !self.files.is_empty() {
            let reported = reported();
            let copy = |file: &Page<'a>| Some([file.target()?, &**file.account?, &**file.stream?]);
            self.files.retain(|file| copy(file).is_none_or(|copy| !reported.contains(&copy)));
        }
    }

    /// The replies of the next pages, decoded; behind all of them, how the requests went.
    pub(in crate::intake) fn next_lines(
        &mut self,
        decode: &Decode<'_, T>,
        each: &mut OnLine<'_, T>,
    ) -> bool {
        if self.done == self.pages.len() {
            self.pages.append(&mut self.files);
        }
        if self.done < self.pages.len() {
            self.next_replies(decode, each);
            return true;
        }
        self.captures.next().map(|next| each(capture(next, &self.flaws.lacking))).is_some()
    }

    /// Gives the replies that were read ahead to `each`, while other threads begin with the next pages.
    fn next_replies(&mut self, decode: &Decode<'_, T>, each: &mut OnLine<'_, T>) {
        let (ahead, archive) = (take(&mut self.ahead), self.archive.as_ref());
        let (pages, further) = self.pages[self.done..].split_at(ahead.len());
        let stretches = further.chunk_by(same_stretch(archive, |page| page));
        let count = stretches.take(self.threads * PER_THREAD).map(<[_]>::len).sum();
        let mut read: Vec<Option<ReadPage<T>>> = (0..count).map(|_| None).collect();
        let mut work: Vec<_> = further.iter().zip(&mut read).collect();
        // Neighbours in the archive are fetched together. One thread keeps the order of pages: it decides which
        // streams are beyond the limit.
        if self.threads > 1 {
            work.sort_by_cached_key(|(page, _)| entry(page, archive).map(Entry::offset));
        }
        let stretches: Vec<_> =
            work.chunk_by_mut(same_stretch(archive, |(page, _)| *page)).collect();
        let threads = self.threads.min(stretches.len());
        // Each thread keeps its buffers, and takes the next stretch that is left.
        let left = Mutex::new(stretches.into_iter());
        let next = || left.lock().unwrap_or_else(PoisonError::into_inner).next();
        let is_sound = self.is_sound.map(|is| move |all: &Vec<T>| all.iter().all(is));
        let read_stretches = || {
            let mut reader = archive.map(|open| Reader::new(&open.container, open.source.as_ref()));
            for (page, into) in std::iter::from_fn(next).flatten() {
                **into = Some(page.read(reader.as_mut(), |reply| decode(&[reply]), is_sound));
            }
        };
        rayon::in_place_scope(|scope| {
            for _ in 1..threads {
                scope.spawn(|_| read_stretches());
            }
            pages.iter().zip(ahead).for_each(|(page, read)| self.flaws.give(page, read, each));
            read_stretches();
        });
        self.done += pages.len();
        self.ahead = read.into_iter().flatten().collect();
    }

    /// Problems of the pages that were read.
    pub(in crate::intake) fn problems(mut self) -> Vec<Problem> {
        self.flaws.problems.order();
        self.flaws.problems
    }
}

impl<'a> Flaws<'a> {
    /// Gives the replies of a page to `each`, and notes what it lacks.
    fn give<T>(&mut self, page: &Page<'a>, read: ReadPage<T>, each: &mut OnLine<'_, T>) {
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

impl OpenArchive {
    fn open(entries: &Entries, input: &InputSource) -> std::io::Result<Self> {
        Ok(Self { source: input.open()?, container: entries.open()? })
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

/// The entry of a page that is not in memory.
fn entry<'a>(page: &Page<'_>, archive: Option<&'a OpenArchive>) -> Option<&'a Entry> {
    let PageBytes::Entry(index) = page.bytes else { return None };
    archive?.container.entries().get(index)
}

/// Says of one page after the other whether the next one belongs to the same stretch.
fn same_stretch<'a, P>(
    archive: Option<&'a OpenArchive>,
    page: impl Fn(&P) -> &Page<'a>,
) -> impl FnMut(&P, &P) -> bool {
    let mut bytes = 0_u64;
    move |item, _| {
        let length = match page(item).bytes {
            PageBytes::Held(bytes) => bytes.len() as u64,
            PageBytes::Entry(_) => entry(page(item), archive).map_or(0, |entry| entry.length),
        };
        bytes = bytes.saturating_add(length);
        let ends = bytes >= STRETCH;
        bytes = if ends { 0 } else { bytes };
        !ends
    }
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
            builder.add_body(
                PageLabel { kind, account: None, stream: None, sender: None },
                &Arc::from(body),
            );
        }
        ArchiveEpoch {
            input: Arc::new(InputSource::held("saved".to_owned(), Arc::default(), true)),
            entries: None,
            pages: builder.finish(),
            captures: Vec::new(),
            servers: 1,
            saved: None,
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
        let stretches = pages.chunk_by(super::same_stretch(None, |page| page)).collect::<Vec<_>>();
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
