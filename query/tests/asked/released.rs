//! What a release of this program and its library offered is still there.

use std::fs;
use std::path::Path;

use nats_hindsight_testkit::{command_line, workspace_root};

#[test]
fn nothing_that_a_release_offered_is_gone() {
    let program = Path::new(env!("CARGO_BIN_EXE_hindsight-query"));
    let offered = command_line::offered(program).unwrap();
    let releases = fs::read_dir(workspace_root().join("tests/released")).unwrap();
    let lists = releases.map(|release| release.unwrap().path().join("hindsight-query.txt"));
    let lists: Vec<_> = lists.filter(|list| list.is_file()).collect();
    assert!(!lists.is_empty());
    for path in lists {
        let list = fs::read_to_string(&path).unwrap();
        let lost = command_line::lost(program, &list, &offered);
        assert!(lost.is_empty(), "these items of {} are gone: {lost:#?}", path.display());
    }
    let never_offered = "option executor --threads";
    assert_eq!(command_line::lost(program, never_offered, &offered), [never_offered]);
}

/// Every public name of the library in 0.1.0. The test is that this compiles. Most signatures
/// consist of types of `DataFusion`, so they follow its releases and are not checked.
#[expect(unused_imports, dead_code, reason = "the names only have to exist")]
mod v0_1_0 {
    use nats_hindsight_query::ask::{Answered, Format, ask, statements};
    use nats_hindsight_query::cluster::roles::{ExecutorArgs, SchedulerArgs, execute, schedule};
    use nats_hindsight_query::coverage::Coverage;
    use nats_hindsight_query::prompt::{Prompt, Typed, WELCOME};
    use nats_hindsight_query::session::open;
    use nats_hindsight_query::stores::Stores;
    use nats_hindsight_query::systems::{Filed, is_remote, list};
    use nats_hindsight_query::table::{Recorded, Rules};
    use nats_hindsight_query::values::{batch, described, rows, schema};

    fn members(answered: &Answered, filed: &Filed) {
        let Answered { rows: _, coverage } = answered;
        let _ = [coverage.systems, coverage.epochs, coverage.incomplete, coverage.unreadable];
        let _ = (&filed.name, &filed.places);
        let _ = [Format::Table, Format::Csv, Format::Jsonl, Format::Parquet];
        let _ = [Typed::Question(String::new()), Typed::Tables, Typed::End];
        let _ = (Coverage::is_complete, Coverage::told, Prompt::new, Prompt::read);
        let _ = (Rules::new, Recorded::all, Recorded::name);
    }
}

/// The names that 0.2.0 added.
#[expect(unused_imports, dead_code, reason = "the names only have to exist")]
mod v0_2_0 {
    use nats_hindsight_query::cluster::roles::execute_with;
    use nats_hindsight_query::session::open_with;
    use nats_hindsight_query::table::Rules;

    fn members() {
        let _ = Rules::of;
    }
}
