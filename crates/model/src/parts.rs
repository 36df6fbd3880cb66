//! Joins a long list in parts, side by side.

use std::ops::Range;
use std::panic::resume_unwind;
use std::thread;

/// Fewer items than these are not worth a thread.
const LEAST: usize = 1000;

/// What `make` gives for the parts of `0..count`, in order. The threads are not those of the pool: these wait for
/// the join, and one that took other work meanwhile could wait for itself.
pub(crate) fn in_parts<T: Send>(
    count: usize,
    threads: usize,
    make: &(dyn Fn(Range<usize>) -> Vec<T> + Sync),
) -> Vec<T> {
    let parts = threads.min(count / LEAST).max(1);
    let part = |at: usize| make(count * at / parts..count * (at + 1) / parts);
    thread::scope(|scope| {
        let spawn = |at| thread::Builder::new().spawn_scoped(scope, move || part(at)).or(Err(at));
        let others: Vec<_> = (1..parts).map(spawn).collect();
        let mut all = part(0);
        for other in others {
            all.append(&mut match other {
                Ok(thread) => thread.join().unwrap_or_else(|panic| resume_unwind(panic)),
                Err(at) => part(at),
            });
        }
        all
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn parts_leave_nothing_out_and_stay_in_order() {
        for (count, threads) in [(0, 0), (5, 4), (2001, 2), (7919, 3), (7919, 64)] {
            let all = super::in_parts(count, threads, &Iterator::collect);
            assert!(all.into_iter().eq(0..count), "{count} on {threads}");
        }
    }
}
