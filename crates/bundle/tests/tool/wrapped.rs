//! Output of the tool in composed wrappings gives the documents of the recorded text, or a remark that it is not read.

use std::fmt::Write as _;

use nats_hindsight_bundle::pasted::{self, Reading, RemarkKind};
use nats_hindsight_snapshot::format::Limits;

use crate::support::{all_recorded, leaves, read, recorded, tree};

/// The documents with their lines counted from another one, and the kinds of the remarks other than notes.
fn result(reading: &Reading, line: impl Fn(u32) -> u32) -> (Vec<(u32, String)>, Vec<RemarkKind>) {
    let documents = reading.documents.iter().map(|it| (line(it.line), tree(it).to_json()));
    let kinds = reading.remarks.iter().map(|it| it.kind).filter(|it| *it != RemarkKind::Note);
    (documents.collect(), kinds.collect())
}

#[track_caller]
fn assert_same<B: AsRef<[u8]>>(keeps_lines: bool, wrap: impl Fn(&str) -> B) {
    for (path, text) in all_recorded() {
        let clean = read(&text);
        if !clean.documents.is_empty() {
            let wrapped = pasted::read(wrap(&text).as_ref(), &Limits::default());
            let line = |line| if keeps_lines { line } else { 0 };
            assert_eq!(result(&wrapped, line), result(&clean, line), "{}", path.display());
        }
    }
}

fn each_line(text: &str, prefix: impl Fn(usize) -> String) -> String {
    text.split_inclusive('\n').zip(1..).map(|(line, number)| prefix(number) + line).collect()
}

#[test]
fn oem_code_pages_are_decoded() {
    let bytes = b"\xc4\xb3\xc3\xb4\xc2\xc1\xc5\xe6";
    for corner in [b'+', b'?'] {
        let encode = |c: char| match "─│├┤┬┴┼µ".chars().position(|known| known == c)
        {
            Some(at) => bytes[at],
            None => u8::try_from(c).unwrap_or(corner),
        };
        assert_same(true, |text| text.chars().map(encode).collect::<Vec<u8>>());
    }
}

#[test]
fn question_marks_are_borders_and_units() {
    assert_same(true, |text| text.replace(|c: char| !c.is_ascii(), "?"));
    assert_same(true, |text| {
        text.bytes().map(|byte| if byte.is_ascii() { byte } else { b'?' }).collect::<Vec<u8>>()
    });
}

#[test]
fn text_that_a_console_decoded_is_restored() {
    assert_same(true, |text| encoding_rs::WINDOWS_1252.decode(text.as_bytes()).0.into_owned());
}

#[test]
fn markers_may_share_a_line_with_the_output() {
    for (before, after) in [
        ("here it is: ```", "``` any idea?"),
        ("see {noformat}", "{noformat} thanks"),
        ("<details><summary>out</summary><pre>", "</pre></details>"),
        ("<details><summary>out</summary>", "</details>"),
    ] {
        assert_same(true, |text| format!("{before}{}{after}\n", text.trim_end()));
    }
}

#[test]
fn html_breaks_end_lines() {
    let html =
        |text: &str| text.replace('>', "&gt;").replace("  ", "&nbsp; ").replace('\n', "<br>");
    assert_same(true, |text| format!("<html><body><div>{}</div></body></html>", html(text)));
}

#[test]
fn quoted_printable_tables_keep_their_rows_together() {
    let mail = |text: &str| {
        let (mut mail, mut width) =
            ("Content-Transfer-Encoding: quoted-printable\n\n".to_owned(), 0);
        for byte in text.bytes() {
            if width > 72 {
                mail += "=\n";
                width = 0;
            }
            if byte.is_ascii() && byte != b'=' {
                mail.push(byte.into());
                width = if byte == b'\n' { 0 } else { width + 1 };
            } else {
                write!(mail, "={byte:02X}").unwrap();
                width += 3;
            }
        }
        mail
    };
    assert_same(false, mail);
    let mail = mail(&recorded("healthy/server-list"));
    let first = tree(&read(&mail).documents[0]);
    let line = mail.lines().nth(first.line as usize - 1).unwrap();
    assert!(line.starts_with("=E2=94=82 ") && line.contains(" 2."), "{line}");
}

#[test]
fn line_numbers_and_comment_signs_are_removed() {
    assert_same(true, |text| each_line(text, |number| format!("{number:6}\t")));
    assert_same(true, |text| each_line(text, |number| format!("{}:", number + 95)));
    assert_same(true, |text| each_line(text, |_| "# ".to_owned()));
    assert_same(true, |text| each_line(text, |_| "// ".to_owned()));
}

#[test]
fn output_in_a_json_string_is_read_on_the_line_of_the_string() {
    let ticket = |text: &str| {
        let body = serde_json::Value::from(format!("see\n```\n{text}```"));
        format!("{{\n\"title\": \"x\",\n\"comments\": [{{\"body\": {body}}}]\n}}")
    };
    assert_same(false, ticket);
    let reading = read(&ticket(&recorded("troubled/stream-info-JOBS")));
    assert!(leaves(&tree(&reading.documents[0])).values().all(|leaf| leaf.line == 3));
    assert!(reading.others.is_empty());
}

#[test]
fn output_that_lost_its_layout_is_unreadable() {
    let beside = recorded("healthy/kv-info-SETTINGS");
    for name in
        ["server-report-jetstream", "server-list", "stream-report", "server-info", "account-info"]
    {
        let mangled = each_line(&recorded(&format!("healthy/{name}")), |_| "~~ ".to_owned());
        let mangled = mangled.replace('\n', " ");
        for (text, documents) in [(format!("{mangled}\n{beside}"), 1), (mangled, 0)] {
            let (found, kinds) = result(&read(&text), |line| line);
            assert_eq!((found.len(), kinds), (documents, vec![RemarkKind::Unreadable]), "{name}");
        }
    }
}
