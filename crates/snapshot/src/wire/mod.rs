//! Tolerant structs for the replies of NATS servers and services.
//!
//! Each struct has some fields of a reply and skips all others. Every field may be missing,
//! `null` or set, because servers from 2.9 to 2.15 and four client libraries differ in that.
//! Strings are borrowed from the reply where possible.
//!
//! Servers omit some numbers that are zero and some flags that are false. These stay `None` here,
//! and the doc of the field says what that means. A value of an unexpected type reads as missing
//! and affects no other field. Fields name the version that introduced them, measured on 2.10.25,
//! 2.10.26, 2.11.11, 2.12.8, 2.14.6 and 2.15.1; `docs/endpoints.md` has a table.
//!
//! # Frozen structs
//!
//! Hindsight itself does not use [`AccountStatz`], [`AccountzDetail`], [`Expvarz`], [`Gatewayz`],
//! [`Healthz`], [`IpQueuesz`], [`Jsz`], [`Raftz`], [`Subsz`], [`VarzJetStream`] or the structs inside
//! them, except for [`JetStreamConfig`]. They stay because they are public, but they get no new
//! fields. Checks read replies through the columns in `nats_hindsight_model::rows::tables`, so that
//! is where a new field belongs.

mod account_statz;
mod accountz;
mod anonymous;
mod connz;
mod connz_ways;
mod events;
mod expvarz;
mod fields;
mod gatewayz;
mod healthz;
mod identity;
mod ipqueuesz;
mod jsz;
mod jwt;
mod leafz;
mod names;
mod raftz;
mod server;
mod service;
mod subsz;
mod tolerant;

pub use account_statz::{AccountStat, AccountStatz, Traffic, Volume};
pub use accountz::{
    AccountClaims, AccountDetail, AccountGrants, AccountLimits, AccountzDetail, Export, Import,
    JwtIssue, TierLimits,
};
pub use anonymous::{ANONYMOUS_USER, is_anonymous_user, may_be_anonymous_user};
pub use connz::{COLLECTOR_NAME, Connection, Connz, Subscriptions};
pub use connz_ways::SoundConnz;
pub use events::{ClientEvent, EventClient};
pub use expvarz::{Expvarz, MemStats};
pub use fields::{Field, Fields};
pub use gatewayz::{Gateway, GatewayAccount, GatewayConnection, Gatewayz};
pub use healthz::{HealthError, Healthz};
pub use identity::{BareReply, Cluster, JetStreamBlock, ServerIdentity};
pub use ipqueuesz::{IpQueue, IpQueuesz};
pub use jsz::{
    AssetGroup, Consumer, ConsumerConfig, JetStreamAccount, JetStreamApi, JetStreamConfig,
    JetStreamStats, Jsz, MetaCluster, MetaSnapshot, PriorityGroup, RaftMembers, Replica,
    SequencePair, SourceConfig, SourceError, SourceState, Stream, StreamConfig, StreamState,
    VarzJetStream,
};
pub use jwt::{UserClaims, UserRights};
pub use leafz::{Leaf, Leafz};
pub use names::fields_of;
pub use raftz::{RaftGroup, RaftGroups, RaftLog, RaftPeer, Raftz};
pub use server::{Accountz, ApiError, Envelope, Peer, Routez, Statsz, UserInfo, Varz};
pub use service::{
    Endpoint as ServiceEndpoint, Lenient, Metadata as ServiceMetadata, REPLY_TYPE_PREFIX,
    ServiceOutline, ServiceReply,
};
pub use subsz::Subsz;

use std::borrow::Cow;

use serde::{Deserialize, Deserializer};

#[doc(hidden)]
pub use crate::renamed::wire::*;

/// Reads text that may be missing or `null`, and borrows it where it holds no escapes: an
/// `Option<Cow>` alone would always be allocated.
pub fn text<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Cow<'de, str>>, D::Error> {
    #[derive(Deserialize)]
    #[serde(transparent)]
    struct Text<'a>(#[serde(borrow)] Cow<'a, str>);
    Ok(Option::<Text<'de>>::deserialize(deserializer)?.map(|text| text.0))
}

/// Reads a list that may be missing or `null` as empty.
fn list<'de, D, T>(deserializer: D) -> Result<Vec<T>, D::Error>
where
    D: Deserializer<'de>,
    T: Deserialize<'de>,
{
    Ok(Option::<Vec<T>>::deserialize(deserializer)?.unwrap_or_default())
}
