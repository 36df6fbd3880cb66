//! Names from before 0.1.0, kept as deprecated aliases. Each module here is re-exported by the
//! public module of the same name.

#![expect(missing_docs, reason = "the deprecation note of each alias names what it stands for")]

use std::collections::BTreeSet;

use jiff::Timestamp;
use nats_hindsight_snapshot::wire::Fields;
use smol_str::SmolStr;

use crate::census::{Census, Server, ServerRequests};
use crate::connection_lists::ConnectionList;
use crate::decode::DecodeCache;
use crate::epoch::{Epoch, Leave};
use crate::events::Farewells;
use crate::intake::EpochIndex;
use crate::roster::Roster;
use crate::services::{AbsenceThresholds, ServiceFacts, ServiceTracker, Services};
use crate::settings::Settings;

pub(crate) mod root {
    #[deprecated(since = "0.1.0", note = "use `JoinCache`")]
    pub type Joined = crate::JoinCache;

    pub mod sweeps {
        use crate::connection_lists::{ConnectionList, connection_lists};
        use crate::epoch::ConnzPage;

        #[deprecated(since = "0.1.0", note = "use `ConnectionList`")]
        pub type Sweep = ConnectionList;

        #[deprecated(since = "0.1.0", note = "use `connection_lists`")]
        pub fn sweeps(pages: &[ConnzPage]) -> Vec<ConnectionList> {
            connection_lists(pages)
        }
    }
}

pub(crate) mod census {
    #[deprecated(since = "0.1.0", note = "use `census::ServerRequests`")]
    pub type Directed = crate::census::ServerRequests;

    #[deprecated(since = "0.1.0", note = "use `census::Sourced`")]
    pub type Told = crate::census::Sourced<smol_str::SmolStr>;
}

pub(crate) mod decode {
    #[deprecated(since = "0.1.0", note = "use `decode::DecodeCache`")]
    pub type Memo = crate::decode::DecodeCache;
}

pub(crate) mod epoch {
    #[deprecated(since = "0.1.0", note = "use `epoch::InstanceReply`")]
    pub type InstanceTold = crate::epoch::InstanceReply;

    #[deprecated(since = "0.1.0", note = "use `epoch::Event`")]
    pub type What = crate::epoch::Event;

    #[deprecated(since = "0.1.0", note = "use `epoch::ServerIdentity`")]
    pub type Who = crate::epoch::ServerIdentity;
}

pub(crate) mod events {
    #[deprecated(since = "0.1.0", note = "use `events::Disconnect`")]
    pub type Ended = crate::events::Disconnect;
}

pub(crate) mod intake {
    #[deprecated(since = "0.1.0", note = "use `intake::ReadLine`")]
    pub type Met<'r, 'a, T> = crate::intake::ReadLine<'r, T>;
}

pub(crate) mod roster {
    #[deprecated(since = "0.1.0", note = "use `roster::Request`")]
    pub type Ask = crate::roster::Request;

    #[deprecated(since = "0.1.0", note = "use `roster::ClosedConnection`")]
    pub type Stop = crate::roster::ClosedConnection;
}

pub(crate) mod services {
    #[deprecated(since = "0.1.0", note = "use `services::AbsenceThresholds`")]
    pub type Patience = crate::services::AbsenceThresholds;

    #[deprecated(since = "0.1.0", note = "use `services::ServiceStatus`")]
    pub type Seen = crate::services::ServiceStatus;

    #[deprecated(since = "0.1.0", note = "use `services::NoInstances`")]
    pub type Zero = crate::services::NoInstances;
}

pub(crate) mod settings {
    #[deprecated(since = "0.1.0", note = "use `settings::ComparableSetting`")]
    pub type Comparable = crate::settings::ComparableSetting;

    #[deprecated(since = "0.1.0", note = "use `settings::SettingValue`")]
    pub type Stated = crate::settings::SettingValue;
}

pub(crate) mod streams {
    #[deprecated(since = "0.1.0", note = "use `epoch::JszRecord`")]
    pub type JszRecord = crate::epoch::JszRecord;

    #[deprecated(since = "0.1.0", note = "use `streams::ReportedReplica`")]
    pub type MemberTold = crate::streams::ReportedReplica;

    #[deprecated(since = "0.1.0", note = "use `streams::SilentReplica`")]
    pub type Silent = crate::streams::SilentReplica;

    #[deprecated(since = "0.1.0", note = "use `streams::ReportedStream`")]
    pub type StreamTold = crate::streams::ReportedStream;
}

pub(crate) mod systems {
    use crate::systems::{Identity, System, group};

    #[deprecated(since = "0.1.0", note = "use `group`")]
    pub fn sort(identities: &[Identity]) -> (Vec<System>, Vec<(&'static str, String)>) {
        group(identities)
    }
}

pub(crate) mod users {
    #[deprecated(since = "0.1.0", note = "use `epoch::Credential`")]
    pub type Credential = crate::epoch::Credential;

    #[deprecated(since = "0.1.0", note = "use `users::UserConnection`")]
    pub type Held = crate::users::UserConnection;
}

#[doc(hidden)]
impl Census {
    #[deprecated(since = "0.1.0", note = "use `count_no_others`")]
    pub fn count_nobody_else(&self, ids: &[SmolStr]) -> bool {
        self.count_no_others(ids)
    }

    #[deprecated(since = "0.1.0", note = "use `requests_to`")]
    pub fn directed(&self, id: &str, url: Option<&str>) -> Option<&ServerRequests> {
        self.requests_to(id, url)
    }
}

#[doc(hidden)]
impl Server {
    #[deprecated(since = "0.1.0", note = "use `time_from_age`")]
    pub fn ago(&self, epoch: Timestamp, age_ms: i64) -> Option<Timestamp> {
        self.time_from_age(epoch, age_ms)
    }

    #[deprecated(since = "0.1.0", note = "use `started_at`")]
    pub fn born(&self, epoch: Timestamp) -> Option<Timestamp> {
        self.started_at(epoch)
    }
}

#[doc(hidden)]
impl DecodeCache {
    #[deprecated(since = "0.1.0", note = "use `next_generation`")]
    pub fn next_stretch(&self) {
        self.next_generation();
    }

    #[deprecated(since = "0.1.0", note = "use `recycle`")]
    pub fn take_back(&self, epoch: Epoch) {
        self.recycle(epoch);
    }
}

#[doc(hidden)]
impl Epoch {
    #[deprecated(since = "0.1.0", note = "use `unasked_servers`")]
    pub fn unheard_servers(&self) -> BTreeSet<&str> {
        self.unasked_servers()
    }
}

#[doc(hidden)]
impl EpochIndex {
    #[deprecated(since = "0.1.0", note = "use `is_archive`")]
    pub fn is_captured(&self) -> bool {
        self.is_archive()
    }

    #[deprecated(since = "0.1.0", note = "use `input`")]
    pub fn place(&self) -> Option<String> {
        self.input()
    }
}

#[doc(hidden)]
impl Farewells {
    #[deprecated(since = "0.1.0", note = "use `retain`")]
    pub fn keep(&mut self, wanted: impl Fn(&str) -> bool) {
        self.retain(wanted);
    }
}

#[doc(hidden)]
impl Leave {
    #[deprecated(since = "0.1.0", note = "use `subject_token`")]
    pub const fn word(self) -> &'static str {
        self.subject_token()
    }
}

#[doc(hidden)]
impl Roster {
    #[deprecated(since = "0.1.0", note = "use `connection_lists_of`")]
    pub fn sweeps_of(&self, server: &str) -> &[ConnectionList] {
        self.connection_lists_of(server)
    }
}

#[doc(hidden)]
impl ServiceTracker {
    #[deprecated(since = "0.1.0", note = "use `next_epoch`")]
    pub fn step(
        &mut self,
        facts: &ServiceFacts,
        epoch: usize,
        time: Timestamp,
        thresholds: AbsenceThresholds,
    ) -> Services {
        self.next_epoch(facts, epoch, time, thresholds)
    }
}

#[doc(hidden)]
impl Settings {
    #[deprecated(since = "0.1.0", note = "use `from_varz`")]
    pub fn of(varz: &Fields<'_>) -> Self {
        Self::from_varz(varz)
    }
}
