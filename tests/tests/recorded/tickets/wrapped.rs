//! Files whose wrapping or filtering must not cost a finding, or else must not pass as read.

use nats_hindsight_analyzer::report::FileState;

use super::files::states;
use super::{findings, judge, printed};

#[test]
fn a_table_saved_as_ascii_gives_the_findings_of_the_clean_one() {
    let text = printed("troubled/server-report-jetstream.txt");
    let clean = findings(&judge(&[("a.txt", &text)]));
    assert!(!clean.is_empty());
    assert_eq!(findings(&judge(&[("a.txt", text.replace(|c: char| !c.is_ascii(), "?"))])), clean);
}

#[test]
fn a_file_that_gave_nothing_is_never_read() {
    let judged = judge(&[
        ("a.txt", printed("healthy/server-list.txt")),
        ("b.txt", printed("troubled/server-report-jetstream.txt").replace('\n', " ")),
        ("c.txt", "No Streams defined\n".to_owned()),
    ]);
    let states: Vec<_> = states(&judged).into_values().collect();
    assert_eq!(states, [FileState::Read, FileState::NotRead, FileState::Ignored]);
}
