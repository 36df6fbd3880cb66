//! Tells health checks and port scanners from clients that cannot connect.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::rows::tables::ClosedConnection;
use nats_hindsight_model::rows::tables::connection::closed;
use smol_str::SmolStr;

use crate::kit::Client;

const TLS_FAILURE: &str = "TLS Handshake Failure";

/// Failed handshakes of one address from which it is retrying, and not scanning.
const RETRIES: usize = 5;

/// Most health checks that share an address, such as the three probes of a kubelet.
const TIMERS: usize = 3;

/// No health check runs more often.
const SHORTEST_PERIOD_MS: i64 = 200;

/// How far a health check may be off its period. Client libraries add up to a second of jitter to TLS reconnects.
const TOLERANCE_MS: i64 = 150;

/// What the closed connections of a server show of probes.
pub(super) struct Probes {
    /// The addresses whose failed TLS handshakes are the retries of clients.
    retrying: BTreeSet<SmolStr>,
}

impl Probes {
    pub(super) fn among(all: &[Client<'_, ClosedConnection>]) -> Self {
        let mut attempts: BTreeMap<SmolStr, Vec<i64>> = BTreeMap::new();
        for one in all.iter().filter(|one| one.reason() == TLS_FAILURE) {
            let start = one.get(closed::START).map_or(0, jiff::Timestamp::as_millisecond);
            attempts.entry(one.get(closed::IP).unwrap_or_default()).or_default().push(start);
        }
        attempts.retain(|_, starts| starts.len() >= RETRIES && !is_periodic(starts));
        Self { retrying: attempts.into_keys().collect() }
    }

    pub(super) fn includes(&self, one: &Client<'_, ClosedConnection>) -> bool {
        match one.reason() {
            // The handshake comes before CONNECT, so only the timing tells.
            TLS_FAILURE => !self.retrying.contains(&one.get(closed::IP).unwrap_or_default()),
            // A server that requires a login takes anything but CONNECT for a failed one (parser.go).
            "Authentication Failure" | "Authentication Timeout" => !one.sent_connect(),
            _ => false,
        }
    }
}

/// Whether four in five of these times follow a fixed period.
fn is_periodic(times_ms: &mut [i64]) -> bool {
    times_ms.sort_unstable();
    (1..=TIMERS).any(|timers| {
        let mut gaps: Vec<i64> =
            times_ms.windows(timers + 1).map(|it| it[timers] - it[0]).collect();
        gaps.sort_unstable();
        let Some(&period) = gaps.get(gaps.len() / 2) else { return false };
        let on_time = gaps.iter().filter(|gap| (**gap - period).abs() <= TOLERANCE_MS).count();
        period >= SHORTEST_PERIOD_MS && on_time * 5 >= gaps.len() * 4
    })
}

#[cfg(test)]
mod tests {
    use super::is_periodic;

    #[test]
    fn health_checks_keep_their_period_and_clients_do_not() {
        assert!(is_periodic(&mut [0, 2003, 4001, 6020, 8005, 10_002]));
        assert!(is_periodic(&mut [0, 700, 10_000, 10_700, 20_000, 20_700, 30_000]));
        assert!(!is_periodic(&mut [0, 2100, 4300, 7250, 10_100, 12_900, 14_950, 17_100]));
        assert!(!is_periodic(&mut [0, 3, 6, 9, 12, 15]));
    }
}
