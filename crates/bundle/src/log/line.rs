//! One line of a log, without its wrappers.

use super::header::{Header, Level};
use super::message::Message;
use super::stamp::Stamp;

/// Who wrote a line, as far as its form shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// It has the header of nats-server.
    Server,
    /// It has a level but no process id, like the lines of other programs.
    Unsure,
    /// It has the tag of nats-server: a message without a header, or a line of standard error.
    Syslog,
    /// The logger of an application wrote it, for an embedded server or for the application itself.
    Logger {
        /// Whether it may also be the record of a log store, which gives a level to standard error too.
        may_be_stderr: bool,
    },
    /// systemd, the kernel or compose, about a process that may be a server.
    Supervisor,
    /// It has no header: standard error of the server, another program, or prose.
    Bare,
    /// It belongs to a payload or to the line before. Only its number is given.
    Skipped,
}

/// One line.
#[derive(Clone, Copy, Debug)]
pub struct Line<'a> {
    /// Its place in the file, from 1.
    pub number: u64,
    pub origin: Origin,
    /// The pod, container or host that the wrapper names; empty if it names none.
    pub label: &'a str,
    /// What tells that one from others of its name.
    pub within: [&'a str; 2],
    /// The time that the wrapper gives.
    pub stamp: Option<Stamp>,
    pub pid: Option<i64>,
    /// The time that the server gives, in microseconds since 1970 on its clock.
    pub time: Option<i64>,
    pub level: Option<Level>,
    pub message: &'a [u8],
}

impl<'a> Line<'a> {
    #[doc(hidden)]
    pub fn new(number: u64, origin: Origin, message: &'a [u8]) -> Self {
        let (stamp, pid, time, level) = (None, None, None, None);
        Self { number, origin, label: "", within: [""; 2], stamp, pid, time, level, message }
    }

    pub(super) fn with_header(number: u64, header: Header, message: &'a [u8]) -> Self {
        let origin = if header.pid.is_some() { Origin::Server } else { Origin::Unsure };
        let (pid, time, level) = (header.pid, header.time, Some(header.level));
        Self { pid, time, level, ..Self::new(number, origin, message) }
    }

    pub(super) fn begins_payload(&self) -> bool {
        let is_trace = self.level == Some(Level::Trace);
        (is_trace || self.origin == Origin::Syslog)
            && Message::of(self.message).begins_payload(is_trace)
    }
}
