mod differential;
mod generator;

use std::collections::BTreeMap;

use super::*;
use crate::{FlawKind, HoleKind};

#[derive(Debug, Default)]
struct Case {
    files: BTreeMap<String, String>,
    environment: BTreeMap<String, String>,
}

impl Case {
    fn new(main: &str) -> Self {
        Self::default().file("nats.conf", main)
    }

    fn file(mut self, name: &str, content: &str) -> Self {
        self.files.insert(name.into(), content.into());
        self
    }

    fn env(mut self, name: &str, value: &str) -> Self {
        self.environment.insert(name.into(), value.into());
        self
    }

    fn text(&self, name: &str) -> Option<Text> {
        let content = self.files.get(name)?.as_str().into();
        Some(Text { name: name.into(), file: name.into(), first_line: 1, content })
    }

    fn parse(&self) -> Parsed {
        parse(&self.text("nats.conf").unwrap(), self)
    }

    fn holes(&self) -> Vec<HoleKind> {
        let parsed = self.parse();
        assert_eq!(parsed.flaws, []);
        parsed.holes.iter().map(|it| it.kind).collect()
    }

    fn error(&self) -> String {
        match &self.parse().flaws[..] {
            [Flaw { kind: FlawKind::Syntax { column, problem }, place, .. }] => {
                format!("{place}:{column} {problem}")
            }
            other => panic!("{other:?}"),
        }
    }
}

impl Surroundings for Case {
    fn include(&self, _: &Text, path: &str) -> Option<Text> {
        self.text(path)
    }

    fn variable(&self, name: &str) -> Option<String> {
        self.environment.get(name).cloned()
    }
}

#[test]
fn an_error_points_to_its_cause() {
    for (text, expected) in [
        ("a: 1\r\nb: ./x", "2:4 a value that begins with a dot"),
        ("a: [1]\nb: 2\n", "1:5 a number needs a space"),
        ("a {\n b: 1\n", "1:3 an opening brace"),
        ("a{\n b: 1\n}", "1:1 a key needs a space"),
        ("a: 1\n}\nb: 2", "2:1 a closing brace"),
        ("é: \"x\n\n", "1:4 a quote"),
        ("a: 1.5GB", "1:4 a size"),
        ("a: 12-a", "1:4 a value that begins with digits"),
        ("a: \"C:\\data\"", "1:4 a backslash"),
        ("a: (\r\nx\r\n)\r\n", "1:4 a text in parentheses cannot"),
        ("a\0:\0", "1:2 the text has a zero byte"),
        ("\ninclude nats.conf", "2:1 a file includes itself"),
        ("\na: $LOOP", "2:1 in the environment variable"),
    ] {
        let error = Case::new(text).env("LOOP", "[\n\n$LOOP]").error();
        assert!(error.starts_with(&format!("nats.conf:{expected}")), "{error}");
    }
}

#[test]
fn entries_before_an_error_are_kept() {
    let case = Case::new("a: 1\ninclude x\nz: 1").file("x", "b { c: 1\n d: .5 }");
    assert!(case.error().starts_with("x:2:5"));
    let entries = case.parse().entries;
    assert_eq!(entries.len(), 2);
    assert!(matches!(&entries[1].value.data, Data::Map(block) if block.len() == 1));
}

#[test]
fn what_the_input_lacks_is_a_hole() {
    assert_eq!(
        Case::new("a: $b\nb: 1\ninclude x").holes(),
        [HoleKind::Variable, HoleKind::Include]
    );
    assert_eq!(Case::new("a: 1\ninclude x").file("x", "b: $a").holes(), [HoleKind::Variable]);
    assert_eq!(Case::new("a { b: ${H}:${P}}\nc: 1").holes(), [HoleKind::Placeholder]);
}

#[test]
fn reading_goes_on_after_other_flaws() {
    for (text, kind) in [
        ("\u{feff}a: 1", FlawKind::ByteOrderMark),
        ("a { b: 8mbi }", FlawKind::DroppedValue),
        ("a { b: }", FlawKind::DroppedValue),
        ("a: 4e2abc", FlawKind::NumberLikeString),
    ] {
        let parsed = Case::new(&format!("{text}\nz: 1")).parse();
        assert_eq!(parsed.flaws[0].kind, kind);
        assert_eq!(parsed.entries.iter().map(|it| &*it.key).collect::<Vec<_>>(), ["a", "z"]);
    }
}

#[test]
fn expansion_ends_at_a_limit() {
    let (mut includes, mut variables) = (Case::new("include f0"), Case::new("a: $V0"));
    for level in 0..20 {
        let next = level + 1;
        includes = includes.file(&format!("f{level}"), &format!("include f{next}\n").repeat(2));
        variables = variables.env(&format!("V{level}"), &format!("[$V{next}, $V{next}]"));
    }
    for case in [
        includes.file("f20", ""),
        variables.env("V20", &format!("x\nb: 1\n{}", "b: [$b, $b]\n".repeat(8))),
        Case::new(&format!("a: 1\n{}", "a: [$a, $a]\n".repeat(40))),
        Case::new(&format!("a: 1\n{}", "a: [$a]\n".repeat(MAX_DEPTH + 1))),
        Case::new(&"a [{".repeat(10_000)),
        Case::new(&" ".repeat(MAX_SIZE + 1)),
    ] {
        assert_eq!(case.holes(), [HoleKind::Limit]);
    }
    assert_eq!(Case::new(&format!("a: 1\n{}", "b: [$a]\n".repeat(10_000))).holes(), []);
}

#[test]
fn only_the_name_can_be_filled_into_a_digest() {
    let source = |text| DigestSource::of(&Case::new(text).parse());
    let open = source("server_name: $POD\ntoken: hush").unwrap();
    let named = source("token: hush\nserver_name: 'n<1'").unwrap();
    assert!(open.needs_name() && !named.needs_name());
    for style in [DigestStyle::WithVariables, DigestStyle::WithoutVariables] {
        assert_eq!(open.digest("n<1", style), named.digest("other", style));
    }
    assert_eq!(format!("{open:?}"), "DigestSource { .. }");
    for text in ["a: $X", "a { server_name: $X }", "server_name: 8mbi", "include x", r"a: \xff"] {
        assert_eq!(source(text), None, "{text}");
    }
}

#[test]
fn a_lone_value_is_read() {
    let read = |text| {
        let case = Case::new(text);
        parse_value(&case.text("nats.conf").unwrap(), &case)
    };
    assert!(matches!(
        read(" 2Ki ").0.unwrap().data,
        Data::Integer { value: 2048, has_suffix: true }
    ));
    assert_eq!(read("$X").1.len(), 1);
    assert!(read("[a").0.is_none());
}

#[test]
fn spliced_files_have_at_most_one_error_and_only_lines_that_exist() {
    for seed in 1000..3000_u16 {
        let case = generator::case(seed.into());
        let whole = &case.files["nats.conf"];
        let cut =
            |factor: usize| whole.floor_char_boundary(usize::from(seed) * factor % whole.len());
        let spliced = [&whole[..cut(7)], &whole[cut(13)..]].concat();
        let case = case.file("nats.conf", &spliced);
        let parsed = case.parse();
        let errors =
            parsed.flaws.iter().filter(|it| matches!(it.kind, FlawKind::Syntax { .. })).count();
        assert!(errors <= usize::from(DigestSource::of(&parsed).is_none()), "{case:?}");
        let places =
            parsed.flaws.iter().map(|it| &it.place).chain(parsed.holes.iter().map(|it| &it.place));
        for place in places.chain(parsed.entries.iter().map(|it| &it.place)) {
            let lines = case.files[place.file.as_str()].split('\n').count();
            assert!((1..=lines).contains(&(place.line as usize)), "{case:?}");
        }
    }
}
