//! `hindsight test` with cases that hold logs.

use crate::logs::{composed, folder, run};

#[test]
fn a_case_reads_the_log_beside_it_and_its_mistakes_are_named() {
    let log = composed(&[(600, "[WRN] 10.0.0.9:5000 - cid:7 - Readloop processing time: 12s")]);
    let case = "about = 'A stall.'\nevidence = [{ fixture = 's1.log' }]\nlog_zones = ['UTC']\n\
                [[expect]]\nsubject = 's1/s1'\nverdicts = ['finding']";
    let test = |case: &str| {
        run(folder([("HINT_020/fires_once.toml", case), ("HINT_020/s1.log", &log)]), &["test", "."])
    };
    assert_eq!(test(case).code, 0);
    for (right, wrong, message) in [
        ("s1/s1", "s1/s2", "the check judged only s1/s1"),
        ("s1.log", "s2.log", "there is no recording s2.log"),
        ("fixture = 's1.log'", "text = 'hello'", "evidence 1 has neither a server log"),
        ("fixture =", "name =", "evidence 1 needs either"),
        ("evidence = [{ fixture = 's1.log' }]", "fixture = 's1.log'", "under `evidence`"),
        ("UTC", "Mars", "`Mars` is no time zone"),
        ("log_zones = ['UTC']", "epoch = 0", "apply to a recording"),
        ("verdicts = ['finding']", "epochs = [0, 0]", "one verdict per subject"),
    ] {
        let ran = test(&case.replace(right, wrong));
        assert!(ran.code == 1 && ran.stdout.contains(message), "{wrong}: {ran:?}");
    }
}
