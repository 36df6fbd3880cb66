//! Waits for conditions. Only this module of the kit sleeps.

use std::time::{Duration, Instant};

use crate::error::{KitError, Result};
use crate::interrupt;

/// Time between two probes; doubled up to [`SLOWEST`], so that long waits cost little.
const FASTEST: Duration = Duration::from_millis(10);
const SLOWEST: Duration = Duration::from_millis(200);

/// Repeats `probe` until it returns a value, at most for `limit`.
///
/// The probe's `Err` says what is missing. The timeout error contains the last one.
pub fn wait_until<T>(
    what: &str,
    limit: Duration,
    mut probe: impl FnMut() -> std::result::Result<T, String>,
) -> Result<T> {
    let begin = Instant::now();
    let mut pause = FASTEST;
    loop {
        interrupt::check()?;
        let last = match probe() {
            Ok(value) => return Ok(value),
            Err(missing) => missing,
        };
        let waited = begin.elapsed();
        if waited >= limit {
            return Err(KitError::Timeout { what: what.to_owned(), waited, last });
        }
        std::thread::sleep(pause.min(limit.saturating_sub(waited)));
        pause = (pause * 2).min(SLOWEST);
    }
}

/// Lets time pass, unless this process is interrupted.
pub(crate) fn pause(time: Duration) -> Result<()> {
    let end = Instant::now() + time;
    while let Some(left) = end.checked_duration_since(Instant::now()) {
        interrupt::check()?;
        std::thread::sleep(left.min(SLOWEST));
    }
    Ok(())
}
