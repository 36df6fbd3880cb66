//! The simulated system: what runs where, what it counts, and what goes wrong when.
//!
//! Every value follows from its position alone, so epochs can be written in any order and the same
//! plan always gives the same replies. Incidents happen at fixed fractions of the recording.

use data_encoding::BASE32_NOPAD;
use jiff::{SignedDuration, Timestamp};

use crate::bench::chance::Dice;

/// Servers, all in one cluster. The first one leads the meta group.
pub(super) const SERVERS: usize = 9;
/// Routes between two servers: a pool of three, and one for the system account.
pub(super) const ROUTES: usize = 4;
pub(super) const SERVICES: usize = 10;
/// Instances of each service.
pub(super) const INSTANCES: usize = 6;
/// Bytes of a stored message.
pub(super) const MESSAGE: u64 = 412;
/// Minutes for which a stream with `max_age` keeps its messages.
pub(super) const MAX_AGE: u64 = 60;

/// Minutes for which everything has been running at the first epoch.
const AGE: u64 = 3 * 24 * 60;
/// `max_ack_pending` of the recorded consumer.
const MAX_ACK_PENDING: u64 = 1000;

/// The size of a recording.
#[derive(Clone, Copy, Debug)]
pub(super) struct Plan {
    /// Epochs, one minute apart.
    pub(super) epochs: usize,
    /// Streams, each with three replicas and one consumer.
    pub(super) streams: usize,
    /// Whether nine of ten streams get no messages during the recording.
    pub(super) is_mostly_idle: bool,
}

/// The position of a value in the recording.
#[derive(Clone, Copy, Debug)]
pub(super) struct At {
    pub(super) plan: Plan,
    /// Start of the first epoch.
    pub(super) first: Timestamp,
    pub(super) epoch: usize,
    /// The server that replies.
    pub(super) server: usize,
    /// The server that a row is about.
    pub(super) peer: usize,
    /// The stream, route, service instance or closed connection that a row is about.
    pub(super) item: usize,
}

/// Time and chance.
impl At {
    /// A number below `limit` that differs by position and by `salt`.
    pub(super) fn noise(self, salt: usize, limit: u64) -> u64 {
        let dice = Dice::of(self.server, self.item).with(self.epoch).with(self.peer);
        dice.with(salt).roll() % limit
    }

    /// Minutes since the system was set up.
    pub(super) fn minute(self) -> u64 {
        AGE + self.epoch as u64
    }

    /// The start of a minute, counted like [`Self::minute`].
    pub(super) fn time_of(self, minute: u64) -> Timestamp {
        self.first + SignedDuration::from_mins(minute.cast_signed() - AGE.cast_signed())
    }

    /// A time shortly after the start of the epoch.
    pub(super) fn now(self, salt: usize) -> Timestamp {
        self.time_of(self.minute()) + nanos(200_000_000 + self.noise(salt, 1_000_000))
    }

    /// A time in the second before a minute, on which all servers agree.
    pub(super) fn just_before(self, minute: u64, salt: usize) -> Timestamp {
        let roll = Dice::of(salt, self.item).roll() ^ minute.wrapping_mul(0x9e37_79b9_7f4a_7c15);
        self.time_of(minute) - nanos(roll % 1_000_000_000)
    }

    /// The epoch at so many 24ths of the recording: an hour of a full day.
    fn hour(self, hour: usize) -> usize {
        self.plan.epochs * hour / 24
    }

    fn is_between(self, from: usize, to: usize) -> bool {
        (self.hour(from)..self.hour(to)).contains(&self.epoch)
    }
}

/// Servers. Incidents: a rolling upgrade from 06:00, and slow consumers on one server at 18:00.
impl At {
    pub(super) fn servers(self) -> Vec<Self> {
        (0..SERVERS).map(|server| Self { server, ..self }).collect()
    }

    /// The servers that do not lead the meta group.
    pub(super) fn followers(self) -> Vec<Self> {
        self.servers().split_off(1)
    }

    pub(super) fn peers(self) -> Vec<Self> {
        (0..SERVERS).filter(|peer| *peer != self.server).map(|peer| Self { peer, ..self }).collect()
    }

    pub(super) fn routes(self) -> Vec<Self> {
        let to = |peer: Self| (0..ROUTES).map(move |item| Self { item, ..peer });
        self.peers().into_iter().flat_map(to).collect()
    }

    /// The position of the peer itself.
    pub(super) fn remote(self) -> Self {
        Self { server: self.peer, ..self }
    }

    /// The epoch in which the server came back with the new version, if it has.
    fn upgraded(self) -> Option<usize> {
        let step = (self.plan.epochs / 288).max(1);
        Some(self.hour(6) + self.server * step).filter(|epoch| *epoch <= self.epoch)
    }

    pub(super) fn version(self) -> &'static str {
        if self.upgraded().is_some() { "2.14.6" } else { "2.14.5" }
    }

    pub(super) fn name(self) -> String {
        format!("n{}", self.server + 1)
    }

    pub(super) fn id(self) -> String {
        let mut dice = Dice::of(self.server, usize::from(self.upgraded().is_some()));
        let bytes: Vec<u8> = (0..5).flat_map(|_| dice.roll().to_le_bytes()).collect();
        format!("N{}", &BASE32_NOPAD.encode(&bytes)[..55])
    }

    /// Its id in Raft groups.
    pub(super) fn raft_id(self) -> String {
        format!("{:08x}", Dice::of(self.server, 2).roll() >> 32)
    }

    /// The minute just before which the server started.
    pub(super) fn start_minute(self) -> u64 {
        self.upgraded().map_or(0, |epoch| AGE + epoch as u64)
    }

    pub(super) fn started(self) -> Timestamp {
        self.time_of(self.start_minute()) - SignedDuration::from_secs(20)
    }

    pub(super) fn uptime(self) -> String {
        let minutes = self.minute() - self.start_minute();
        format!("{}d{}h{}m20s", minutes / 1440, minutes / 60 % 24, minutes % 60)
    }

    /// A counter that grows by about `rate` a minute, and starts again with the server.
    pub(super) fn counter(self, rate: u64) -> u64 {
        (self.minute() - self.start_minute()) * rate + self.noise(1, rate)
    }

    pub(super) fn clients(self) -> u64 {
        200 + Self { item: 0, peer: 0, ..self }.noise(2, 20)
    }

    pub(super) fn slow_consumers(self) -> usize {
        let during = self.epoch.clamp(self.hour(18), self.hour(19)) - self.hour(18);
        if self.server == 4 { 3 * during } else { 0 }
    }
}

/// Streams and their consumers. Incidents: one stream in fifty has no limit, and one consumer in a
/// hundred is stalled from 12:00 to 14:00.
impl At {
    /// The servers with a replica of the stream, its leader first.
    fn members(self) -> [usize; 3] {
        let spread = self.item / SERVERS % 4;
        [0, 1 + spread, 5 + spread].map(|offset| (self.item + offset) % SERVERS)
    }

    /// The streams with a replica on this server.
    pub(super) fn replicas(self) -> Vec<Self> {
        let all = (0..self.plan.streams).map(|item| Self { item, ..self });
        all.filter(|stream| stream.members().contains(&self.server)).collect()
    }

    pub(super) fn other_members(self) -> Vec<Self> {
        let others = self.members().into_iter().filter(|member| *member != self.server);
        others.map(|peer| Self { peer, ..self }).collect()
    }

    /// The leader of the stream and of its consumer.
    pub(super) fn leader(self) -> Self {
        Self { server: self.members()[0], ..self }
    }

    pub(super) fn leads(self) -> bool {
        self.server == self.members()[0]
    }

    fn has_max_age(self) -> bool {
        self.item % 50 != 3
    }

    /// The messages of an idle stream do not expire during the recording.
    pub(super) fn max_age_minutes(self) -> u64 {
        u64::from(self.has_max_age()) * if self.is_idle() { 30 * 24 * 60 } else { MAX_AGE }
    }

    fn is_idle(self) -> bool {
        self.plan.is_mostly_idle && self.item % 10 != 7
    }

    /// The minute of the last message.
    pub(super) fn last_minute(self) -> u64 {
        if self.is_idle() { AGE } else { self.minute() }
    }

    /// Messages that were published until a minute, at 20 to 600 a minute. The streams whose consumer
    /// stalls are busier, so that it reaches `max_ack_pending` even in a short recording.
    fn published(self, minute: u64) -> u64 {
        let mut dice = Dice::of(SERVERS, self.item);
        let rate = if self.stalls() { 2 * MAX_ACK_PENDING } else { 20 + dice.roll() % 580 };
        rate * minute + (dice.roll() ^ minute.wrapping_mul(0x9e37_79b9_7f4a_7c15)) % rate
    }

    pub(super) fn last_seq(self) -> u64 {
        self.published(self.last_minute())
    }

    /// The minute of the oldest message.
    pub(super) fn first_minute(self) -> u64 {
        if self.has_max_age() { self.last_minute() - MAX_AGE + 1 } else { 0 }
    }

    pub(super) fn first_seq(self) -> u64 {
        if self.has_max_age() { self.published(self.first_minute()) } else { 1 }
    }

    pub(super) fn messages(self) -> u64 {
        self.last_seq() - self.first_seq() + 1
    }

    /// Messages in all replicas on this server.
    pub(super) fn stored(self) -> u64 {
        self.replicas().into_iter().map(Self::messages).sum()
    }

    fn stalls(self) -> bool {
        self.item % 100 == 7
    }

    fn is_stalled(self) -> bool {
        self.stalls() && self.is_between(12, 14)
    }

    /// The minute of the consumer's last acknowledgement.
    pub(super) fn acked_minute(self) -> u64 {
        if self.is_stalled() { AGE + self.hour(12) as u64 - 1 } else { self.last_minute() }
    }

    pub(super) fn acked(self) -> u64 {
        if self.is_idle() {
            return self.last_seq();
        }
        let minute = self.acked_minute();
        self.published(minute) - self.published(minute - 1) % 8
    }

    pub(super) fn delivered(self) -> u64 {
        let most = if self.is_stalled() { MAX_ACK_PENDING } else { 4 };
        self.last_seq().min(self.acked() + most)
    }
}

/// Service instances. Incidents: one service is rolled out from 09:00, and one is down from 20:00 to
/// 21:00.
impl At {
    pub(super) fn service(self) -> usize {
        self.item / INSTANCES
    }

    pub(super) fn service_name(self) -> String {
        format!("service-{}", self.service())
    }

    pub(super) fn is_down(self) -> bool {
        self.service() == 5 && self.is_between(20, 21)
    }

    /// The instances that run, each at the server that it is connected to.
    pub(super) fn instances(self) -> Vec<Self> {
        let all =
            (0..SERVICES * INSTANCES).map(|item| Self { item, server: item % SERVERS, ..self });
        all.filter(|instance| !instance.is_down()).collect()
    }

    /// The minute just before which the instance started.
    pub(super) fn instance_minute(self) -> u64 {
        let replaced = match self.service() {
            2 => Some(self.hour(9) + self.item % INSTANCES),
            5 => Some(self.hour(21)),
            _ => None,
        };
        replaced.filter(|epoch| *epoch <= self.epoch).map_or(0, |epoch| AGE + epoch as u64)
    }

    pub(super) fn instance_id(self) -> String {
        Dice::of(usize::from(self.instance_minute() > 0), self.item).id()
    }

    pub(super) fn instance_version(self) -> &'static str {
        if self.service() == 2 && self.instance_minute() > 0 { "1.3.0" } else { "1.2.0" }
    }

    pub(super) fn requests(self) -> u64 {
        (self.minute() - self.instance_minute()) * 90 + self.noise(3, 90)
    }
}

fn nanos(count: u64) -> SignedDuration {
    SignedDuration::from_nanos(count.cast_signed())
}
