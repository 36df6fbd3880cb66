//! Why a verdict is `unknown`, as the report gives it.
//!
//! A check only knows that a reply of a server is missing, and says [`Reason::ServerSilent`]. The
//! engine knows how the requests went, and says which of several causes it was.

use super::Reason;

/// The reason of an `unknown` verdict in the report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[doc(hidden)]
pub enum Why {
    /// As the check gave it.
    Of(Reason),
    /// A server answered some requests and not this one.
    RequestUnanswered,
    /// A reply was refused, too large, unreadable, or lost with a damaged file.
    ReplyUnusable,
    /// A server is known, and nobody asked it.
    NotIncluded,
    /// The metrics of a server are missing, and nothing shows that it is down.
    NotScraped,
    /// No metric has the data.
    NotInMetrics,
}

impl From<Reason> for Why {
    fn from(reason: Reason) -> Self {
        Self::Of(reason)
    }
}

impl Why {
    /// A server was asked and answered nothing.
    #[doc(hidden)]
    pub const SILENT: Self = Self::Of(Reason::ServerSilent);

    /// Stable name, as in the report.
    #[doc(hidden)]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Of(reason) => reason.name(),
            Self::RequestUnanswered => Reason::ServerSilent.name(),
            Self::ReplyUnusable => "reply_unusable",
            Self::NotIncluded => "server_not_included",
            Self::NotScraped => "server_not_scraped",
            Self::NotInMetrics => "not_in_metrics",
        }
    }

    /// The reason with this name.
    pub(crate) fn by_name(name: &str) -> Option<Self> {
        let own = [Self::ReplyUnusable, Self::NotIncluded, Self::NotScraped, Self::NotInMetrics]
            .into_iter()
            .find(|why| why.name() == name);
        own.or_else(|| Reason::by_name(name).map(Self::Of))
    }

    /// The reason in one sentence. The names of the servers concerned may follow it.
    #[doc(hidden)]
    pub const fn text(self) -> &'static str {
        match self {
            Self::Of(reason) => reason.text(),
            Self::RequestUnanswered => "a server answered only some of the requests",
            Self::ReplyUnusable => "a reply was refused, lost or could not be read",
            Self::NotIncluded => "a server is not included",
            Self::NotScraped => "the scrape of a server failed or is missing",
            Self::NotInMetrics => "the data that the check needs is not in the metrics",
        }
    }

    /// What to do about it.
    #[doc(hidden)]
    pub const fn cure(self) -> &'static str {
        match self {
            Self::Of(reason) => reason.cure(),
            Self::RequestUnanswered => {
                "check whether the server is overloaded; then record again with a longer --timeout"
            }
            Self::ReplyUnusable => "see `hindsight inspect` for the outcome of each request",
            Self::NotScraped => {
                "check the exporter of that server, and the state of its target in Prometheus"
            }
            Self::NotInMetrics => {
                "add an archive of `nats audit gather`, or record with `hindsight collect`"
            }
            Self::NotIncluded => {
                "record all servers: over the system account, or from the monitoring port of each"
            }
        }
    }
}
