//! Names from before 0.1.0, kept as deprecated aliases. Each module here is re-exported by the
//! public module of the same name.

#![expect(missing_docs, reason = "the deprecation note of each alias names what it stands for")]

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;

use crate::lines::{EndLine, EpochLine, Unparsed};
use crate::wire::Fields;

pub(crate) mod scan {
    #[deprecated(since = "0.1.0", note = "use `format::ScanItem`")]
    pub type Found = crate::format::ScanItem;
}

pub(crate) mod reply {
    #[deprecated(since = "0.1.0", note = "use `format::ExtraFields`")]
    pub type Further = crate::format::ExtraFields;
}

pub(crate) mod lines {
    #[deprecated(since = "0.1.0", note = "use `lines::Unparsed`")]
    pub type Unread<'a> = crate::lines::Unparsed<'a>;
}

pub(crate) mod wire {
    #[deprecated(since = "0.1.0", note = "use `wire::BareReply`")]
    pub type Bare<'a> = crate::wire::BareReply<'a>;

    #[deprecated(since = "0.1.0", note = "use `wire::ServerIdentity`")]
    pub type ServerInfo<'a> = crate::wire::ServerIdentity<'a>;

    #[deprecated(since = "0.1.0", note = "use `wire::Lenient`")]
    pub type Told<T> = crate::wire::Lenient<T>;
}

#[doc(hidden)]
impl<R> EndLine<R> {
    #[deprecated(since = "0.1.0", note = "use `with_remember`")]
    pub fn remembering<O>(self, remember: O) -> EndLine<O> {
        self.with_remember(remember)
    }
}

#[doc(hidden)]
impl EndLine<Unparsed<'_>> {
    #[deprecated(since = "0.1.0", note = "use `parse_all`")]
    pub fn whole(self) -> serde_json::Result<EndLine> {
        self.parse_all()
    }

    #[deprecated(since = "0.1.0", note = "use `without_remember`")]
    pub fn without_memory(self) -> EndLine {
        self.without_remember()
    }
}

#[doc(hidden)]
impl<E> EpochLine<E> {
    #[deprecated(since = "0.1.0", note = "use `with_expects`")]
    pub fn expecting<O>(self, expects: O) -> EpochLine<O> {
        self.with_expects(expects)
    }
}

#[doc(hidden)]
impl EpochLine<Unparsed<'_>> {
    #[deprecated(since = "0.1.0", note = "use `parse_all`")]
    pub fn whole(self) -> serde_json::Result<EpochLine> {
        self.parse_all()
    }
}

#[doc(hidden)]
impl<'a> Unparsed<'a> {
    #[deprecated(since = "0.1.0", note = "use `parse`")]
    pub fn read<T: Default + Deserialize<'a>>(&self) -> serde_json::Result<T> {
        self.parse()
    }

    #[deprecated(since = "0.1.0", note = "use `parse_before`")]
    pub fn read_before<T: DeserializeOwned>(&self, field: &[u8]) -> Option<T> {
        self.parse_before(field)
    }
}

#[doc(hidden)]
impl<'a> Fields<'a> {
    #[deprecated(since = "0.1.0", note = "use `by_name`")]
    pub fn iter(&self) -> impl Iterator<Item = (&str, &'a RawValue)> {
        self.by_name().into_iter()
    }
}
