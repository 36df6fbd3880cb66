//! Names from before 0.1.0, kept as deprecated aliases. Each module here is re-exported by the
//! public module of the same name.

#![expect(missing_docs, reason = "the deprecation note of each alias names what it stands for")]

use std::io;

use crate::container::{CompactEntries, Container, Kind, Reader};

pub(crate) mod container {
    #[deprecated(since = "0.1.0", note = "use `CompactEntries`")]
    pub type Kept = crate::CompactEntries;
}

pub(crate) mod document {
    pub mod loose {
        use std::borrow::Cow;

        use nats_hindsight_snapshot::format::Limits;

        use crate::document::saved;

        #[deprecated(since = "0.1.0", note = "use `saved::Replies`")]
        pub type Found<'a> = saved::Replies<'a>;

        #[deprecated(since = "0.1.0", note = "use `saved::Reply`")]
        pub type Reply<'a> = saved::Reply<'a>;

        #[deprecated(since = "0.1.0", note = "use `saved::find`")]
        pub fn find<'a>(text: &'a [u8], limits: &Limits) -> saved::Replies<'a> {
            saved::find(text, limits)
        }

        #[deprecated(since = "0.1.0", note = "use `saved::to_utf8`")]
        pub fn text(bytes: &[u8]) -> Cow<'_, [u8]> {
            saved::to_utf8(bytes)
        }
    }
}

#[doc(hidden)]
impl Container {
    #[deprecated(since = "0.1.0", note = "use `compact`")]
    pub fn keep(&self, entries: &[usize]) -> io::Result<CompactEntries> {
        self.compact(entries)
    }
}

#[doc(hidden)]
impl Reader<'_> {
    #[deprecated(since = "0.1.0", note = "use `read_chunks`")]
    pub fn read_pieces(
        &mut self,
        index: usize,
        take: &mut dyn FnMut(&[u8], bool) -> Option<usize>,
    ) -> bool {
        self.read_chunks(index, take)
    }
}

#[doc(hidden)]
impl Kind {
    #[deprecated(since = "0.1.0", note = "use `Compressed`")]
    #[expect(non_upper_case_globals, reason = "it stands in for a variant")]
    pub const Packed: Self = Self::Compressed;
}
