//! What acting on advice would gain.

use crate::report::{Finding, Suggestion};
use crate::words::{bytes, quantity};

/// The sum of the gains of findings of one check.
pub(in crate::engine::overview) fn of(findings: &[&Finding]) -> Suggestion {
    let mut advice = Suggestion::default();
    let unit = findings.iter().find_map(|finding| Some(finding.claim.circumstances().gain?.unit));
    let gains =
        findings.iter().filter_map(|finding| Some(finding.claim.circumstances().gain?.amount));
    if let Some((unit, gain)) = unit.zip(gains.reduce(u64::saturating_add)) {
        (advice.gain, advice.gain_unit) = (Some(gain), unit.to_owned());
        advice.gains = in_words(gain, unit).into();
    }
    advice
}

fn in_words(gain: u64, unit: &str) -> String {
    match unit {
        _ if gain == 0 => String::new(),
        "bytes" => format!("up to {} of storage", bytes(gain)),
        "bytes_in_memory" => format!("{} of memory", bytes(gain)),
        "bytes_at_risk" => format!("redundancy for {}", bytes(gain)),
        "bytes_reserved" => format!("{} of reservations", bytes(gain)),
        "bytes_per_second" => format!("up to {}/s of gateway traffic", bytes(gain)),
        "servers" => quantity(gain, "server", "servers"),
        "consumers" => quantity(gain, "consumer", "consumers"),
        "connections" => quantity(gain, "connection", "connections"),
        _ => String::new(),
    }
}

/// A gain in bytes, so that different units can be ranked. `docs/advice.md` has these rates.
pub(in crate::engine::overview) fn worth(advice: &Suggestion) -> Option<u128> {
    let each: u128 = match advice.gain_unit.as_str() {
        "servers" => 100 << 30,
        "consumers" | "connections" => 1 << 20,
        "bytes_per_second" => 3600,
        _ => 1,
    };
    Some(u128::from(advice.gain?) * each)
}
