//! Recordings as decoded epochs, and the joins that several checks share.
//!
//! | module | has |
//! |---|---|
//! | [`intake`] | the epochs in files and archives |
//! | [`decode`] | the decoder, which fills the tables of an [`epoch`] |
//! | [`View`] | the tables that a check declared, and their joins |
//! | [`census`], [`clusters`] | servers of one epoch, and clusters along a track |
//! | [`roster`], [`services`] | services of one epoch, and along a track |
//! | [`streams`], [`users`] | streams with their replicas, and users with a JWT |
//! | `assets` | the role and the effective configuration of streams and consumers |
//! | [`rows`] | what servers report of themselves, of streams and consumers, column by column |
//! | [`settings`], [`version`] | settings of servers, and how versions compare |
//! | [`connection_lists`], [`events`] | lists of connections, and events that servers publish |
//! | `logs` | logs of nats-server, as runs and bursts of lines |
//! | `heap` | heap profiles, by what the memory is used for |
//! | `names` | what can be told from a name |
//! | [`expected`] | the servers and services that the collector expected |
//! | [`systems`], [`clocks`] | which epochs are of one system, and in which order |
//! | [`order`] | one sort for all who need an order |

#[doc(hidden)]
pub mod assets;
mod by_id;
pub mod census;
pub mod clocks;
pub mod clusters;
pub mod connection_lists;
pub mod decode;
pub mod epoch;
pub mod events;
pub mod expected;
#[doc(hidden)]
pub mod heap;
pub mod intake;
#[doc(hidden)]
pub mod logs;
#[doc(hidden)]
pub mod names;
pub mod order;
mod parts;
#[doc(hidden)]
pub mod platform;
mod renamed;
pub mod roster;
pub mod rows;
pub mod services;
pub mod settings;
pub mod streams;
pub mod systems;
mod time;
pub mod users;
pub mod version;
mod view;

pub use by_id::ById;
#[doc(hidden)]
pub use nats_hindsight_conf as conf;
pub use view::{JoinCache, View};

#[doc(hidden)]
pub use crate::renamed::root::*;
