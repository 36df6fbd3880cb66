//! Configuration among the inputs.

use std::ops::ControlFlow;

use nats_hindsight_snapshot::format::Limits;

use crate::intake::{Intake, Source, open};

const FILE: &str = "port: 4222\n# nats: authorization violation\njetstream {}\ninclude more\n";

fn of(files: &[(&str, &str)]) -> Intake {
    let source = |(name, text): &(&str, &str)| Source::Held {
        name: (*name).to_owned(),
        bytes: text.as_bytes().into(),
    };
    let sources: Vec<Source> = files.iter().map(source).collect();
    open(&sources, &Limits::default(), &|_, _| ControlFlow::Continue(())).unwrap()
}

#[test]
fn equal_files_are_two_servers_with_their_own_includes() {
    let intake = of(&[("a/n", FILE), ("a/more", "debug: true\n"), ("b/n", FILE), ("b/more", "")]);
    assert_eq!(intake.configurations().iter().filter(|it| it.is_whole()).count(), 2);
    assert!(intake.inputs.iter().all(|it| it.kind == "configuration"));
    assert_eq!(intake.problems, []);
}

#[test]
fn errors_are_quoted_only_from_outside_the_configuration() {
    let intake = of(&[("t", &format!("```\n{FILE}```\nnats: maximum payload exceeded\n"))]);
    let lines: Vec<u32> = intake.quoted_errors()[0].errors.iter().map(|it| it.quote.line).collect();
    assert_eq!((lines, intake.configurations().len()), (vec![7], 1));
}
