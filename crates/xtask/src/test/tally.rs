//! Reads the output of `cargo test`: how many tests passed, and how long each program took.

use std::fmt;

/// Programs that take less are summed up in one line.
const QUICK_SECONDS: f64 = 2.0;

/// The results of all test programs so far.
#[derive(Debug, Default)]
pub(super) struct Tally {
    passed: u64,
    pub(super) failed: u64,
    skipped: u64,
    /// The program that cargo announced last.
    running: String,
    seconds: Vec<(String, f64)>,
}

impl Tally {
    /// Takes note of one line of standard output or standard error.
    pub(super) fn add(&mut self, line: &str) {
        if let Some(program) = program(line) {
            self.running = program;
        }
        let Some(result) = line.strip_prefix("test result: ") else { return };
        let (_, numbers) = result.split_once(". ").unwrap_or_default();
        for part in numbers.split("; ") {
            let (number, what) = part.split_once(' ').unwrap_or_default();
            let number: u64 = number.parse().unwrap_or(0);
            match what {
                "passed" => self.passed += number,
                "failed" => self.failed += number,
                "ignored" => self.skipped += number,
                _ => {}
            }
        }
        let took = numbers.rsplit_once("finished in ").map(|(_, took)| took.trim_end());
        if let Some(seconds) = took.and_then(|took| took.trim_end_matches('s').parse().ok()) {
            self.seconds.push((self.running.clone(), seconds));
        }
    }
}

/// The name in `Running tests/live/main.rs (target/debug/deps/live-8f2a)` or `Doc-tests NAME`.
fn program(line: &str) -> Option<String> {
    let line = line.trim();
    if line.starts_with("Doc-tests ") {
        return Some(line.to_owned());
    }
    let (source, binary) = line.strip_prefix("Running ")?.rsplit_once(" (")?;
    let (name, _hash) = binary.rsplit(['/', '\\']).next()?.rsplit_once('-')?;
    Some(format!("{name} ({source})"))
}

/// The slowest programs first, and the counts in the last line.
impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (mut slow, quick): (Vec<_>, Vec<_>) =
            self.seconds.iter().partition(|(_, seconds)| *seconds >= QUICK_SECONDS);
        slow.sort_by(|a, b| b.1.total_cmp(&a.1));
        for (program, seconds) in slow {
            writeln!(f, "{seconds:5.0} s  {program}")?;
        }
        if !quick.is_empty() {
            let seconds: f64 = quick.iter().map(|(_, seconds)| seconds).sum();
            writeln!(f, "{seconds:5.0} s  {} quick programs", quick.len())?;
        }
        writeln!(f, "{} passed, {} failed, {} skipped", self.passed, self.failed, self.skipped)
    }
}

#[cfg(test)]
mod tests {
    use super::Tally;

    #[test]
    fn programs_are_timed_and_their_results_added_up() {
        let text = "     Running unittests src/lib.rs (target/debug/deps/model-1a)\n\
            test result: ok. 3 passed; 0 failed; 1 ignored; 0 measured; 2 filtered out; finished in 3.10s\n\
            Running tests/live/main.rs (/cache/my-target/debug/deps/live-2b)\n\
            test result: FAILED. 1 passed; 2 failed; 0 ignored; 0 measured; 0 filtered out; finished in 91.2s\n\
            Doc-tests model\n\
            test result: ok. 1 passed; 0 failed; 0 ignored; 0 measured; 0 filtered out; finished in 0.9s\n";
        let mut tally = Tally::default();
        text.lines().for_each(|line| tally.add(line));
        let wanted = [
            "   91 s  live (tests/live/main.rs)",
            "    3 s  model (unittests src/lib.rs)",
            "    1 s  1 quick programs",
            "5 passed, 2 failed, 1 skipped",
        ];
        assert_eq!(tally.to_string().lines().collect::<Vec<_>>(), wanted);
    }
}
