//! A form that differs only in its wrapping gives the documents of the clean text, on the same lines.

use std::fmt::Write as _;

use nats_hindsight_bundle::pasted::{Body, RemarkKind};
use proptest::prelude::*;

use crate::support::{http, only, read, remarks, reply, seeded, sources};

const METER: &str =
    "\r100  1166  100  1166    0     0  14185      0 --:--:-- --:--:-- --:--:-- 15166";

fn each_line(text: &str, change: impl Fn(usize, &str) -> String) -> String {
    text.split('\n')
        .enumerate()
        .map(|(at, line)| change(at + 1, line))
        .collect::<Vec<_>>()
        .join("\n")
}

fn prefixed(text: &str, prefix: &str) -> String {
    each_line(text, |_, line| format!("{prefix}{line}"))
}

fn wide(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(bytes).collect()
}

fn coloured(text: &str, escape: &str) -> String {
    each_line(text, |_, line| {
        format!(
            "{escape}[1;39m{}{escape}[0m",
            line.replace("\": ", &format!("\"{escape}[0m: {escape}[0;32m"))
        )
    })
}

fn entities(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

type Wrapping = (&'static str, fn(&str) -> String);

const OF_LINES: [Wrapping; 13] = [
    ("quoted", |text| prefixed(text, "> ")),
    ("quoted thrice", |text| prefixed(text, ">> > ")),
    ("CI", |text| prefixed(text, "2026-01-02T03:04:05.6789012Z ")),
    ("gh", |text| prefixed(text, "test\tRun it\t2026-01-02T03:04:05.6789012Z ")),
    ("Jenkins", |text| prefixed(text, "03:04:05 ")),
    ("compose", |text| prefixed(text, "nats-box-1  | ")),
    ("journal", |text| prefixed(text, "Jan  2 03:04:05 host probe[71]: ")),
    ("colours", |text| coloured(text, "\x1b")),
    ("colours without ESC", |text| coloured(text, "")),
    ("colours with ^[", |text| coloured(text, "^[")),
    ("no-break spaces", |text| text.replace("  ", "\u{a0} ").replace('{', "\u{200b}{")),
    ("typographic quotes", |text| text.replace("\":", "”:").replace('"', "“")),
    ("fences", |text| format!("{{code:json}}{text}{{code}}")),
];

const OF_FILES: [Wrapping; 11] = [
    ("Docker", |text| {
        each_line(text, |_, line| {
            format!(
                r#"{{"log":{},"stream":"stdout"}}"#,
                serde_json::Value::from(format!("{line}\n"))
            )
        })
    }),
    ("Markdown", |text| text.replace('_', "\\_")),
    ("CRLF", |text| text.replace('\n', "\r\n")),
    ("CR", |text| text.replace('\n', "\r")),
    ("script", |text| {
        format!("\x1b]0;ops@host: ~\x07\x1b[?2004l\r{}", text.replace('\n', "\r\r\n"))
    }),
    ("code page 437", |text| {
        text.replace('µ', "┬╡")
            .replace('“', "ΓÇ£")
            .replace('”', "ΓÇ¥")
            .replace('\u{a0}', "┬á")
            .replace('\u{200b}', "ΓÇï")
    }),
    ("mark", |text| format!("\u{feff}{text}")),
    ("page", |text| {
        format!(
            "<!DOCTYPE html><html><script>x = {{\"status\":\"ok\"}}</script><pre>{}</pre></html>",
            entities(text)
        )
    }),
    ("page with breaks", |text| format!("<div>{}</div>", entities(text).replace('\n', "<br>\n"))),
    ("highlighted", |text| {
        format!(
            "<pre class=\"x\">{}</pre>",
            each_line(&entities(text), |_, line| format!("<span class=\"l\">{line}</span>"))
        )
    }),
    ("as it is", str::to_owned),
];

fn clean() -> String {
    format!("{}\n{}\n{}", http("VARZ"), reply("HEALTHZ"), http("CONNZ"))
}

#[test]
fn every_wrapping_gives_the_clean_documents() {
    let clean = clean();
    let expected = read(&clean).documents;
    assert_eq!(expected.len(), 3);
    assert!(clean.contains("µs"));
    for (name, wrap) in OF_LINES.into_iter().chain(OF_FILES) {
        let reading = read(wrap(&clean));
        assert!(reading.documents == expected, "{name}: {:?}", sources(&reading));
        assert_eq!(reading.remarks, [], "{name}");
    }
}

proptest! {
    #![proptest_config(seeded(60))]

    #[test]
    fn wrappings_combine(lines in 0..OF_LINES.len(), file in 0..OF_FILES.len(), encoding in 0..4) {
        let clean = clean();
        let text = OF_FILES[file].1(&OF_LINES[lines].1(&clean));
        let bytes = match encoding {
            0 => wide(&format!("\u{feff}{text}"), u16::to_le_bytes),
            1 => wide(&text, u16::to_le_bytes),
            2 => wide(&text, u16::to_be_bytes),
            _ => text.into_bytes(),
        };
        prop_assert!(read(bytes).documents == read(clean).documents, "{} in {}", OF_LINES[lines].0, OF_FILES[file].0);
    }
}

#[test]
fn any_repeated_prefix_is_removed_from_indented_json() {
    let varz = http("VARZ");
    let numbered = each_line(&varz, |number, line| format!("{number:6}\t{line}"));
    for text in [numbered, prefixed(&varz, "[probe] INFO "), prefixed(&varz, "# ")] {
        assert_eq!(read(text).documents, read(&varz).documents);
    }
}

#[test]
fn joined_files_may_differ_in_encoding() {
    let (first, second) = (format!("{}\n", reply("HEALTHZ")), format!("{}\n", http("CONNZ")));
    let expected = read(format!("{first}{second}{first}")).documents;
    for mark in ["", "\u{feff}"] {
        let marked = format!("{mark}{first}").into_bytes();
        let joined =
            [marked.clone(), wide(&format!("{mark}{second}"), u16::to_le_bytes), marked].concat();
        assert_eq!(read(joined).documents, expected);
    }
}

#[test]
fn a_code_page_is_assumed_with_a_note() {
    let reading = read(b"Gr\xfc\xdfe\n{\"status\":\"unavailable\",\"error\":\"Z\xfcrich\"}");
    assert_eq!(only(&reading).text("error"), Some("Zürich"));
    assert_eq!(remarks(&reading), [(RemarkKind::Note, 1)]);
}

#[test]
fn names_are_restored_where_a_console_garbled_the_text() {
    for (micro, name) in [("┬╡", "Z├╝rich"), ("┬Á", "Z├╝rich"), ("Âµ", "ZÃ¼rich")]
    {
        let reading =
            read(format!("rtt 457{micro}s\n{{\"status\":\"unavailable\",\"error\":\"{name}\"}}"));
        assert_eq!(only(&reading).text("error"), Some("Zürich"));
    }
}

#[test]
fn what_curl_adds_is_passed_over() {
    let varz = http("VARZ");
    let expected = only(&read(&varz)).to_json();
    let head = "[ops@h ~]$ curl -v h:8222/varz\n> GET /varz HTTP/1.1\n< HTTP/1.1 200 OK\n< \n{ [1166 bytes data]\n";
    for at in (0..varz.len()).step_by(37) {
        let reading = read(format!("{head}{}{METER}\n{}[ops@h ~]$ ", &varz[..at], &varz[at..]));
        assert_eq!(only(&reading).to_json(), expected, "at byte {at}");
        assert_eq!(reading.remarks, []);
    }
}

#[test]
fn lines_that_a_console_wrapped_are_joined() {
    let jsz = reply("JSZ");
    for width in [80, 120] {
        let mut text = String::from("PS C:\\> nats req x y\n");
        for line in jsz.as_bytes().chunks(width) {
            writeln!(text, "{}", str::from_utf8(line).unwrap()).unwrap();
        }
        let last = u32::try_from(text.lines().count()).unwrap() + 1;
        let reading = read(text + r#"{"status":"ok"}"#);
        assert_eq!(sources(&reading), [("JSZ", 2), ("/healthz", last)]);
        assert_eq!(reading.documents[0].body, Body::Json(jsz.as_str().into()));
    }
}

#[test]
fn json_in_a_string_is_read_on_its_line() {
    let varz = http("VARZ");
    let escaped = serde_json::to_string(&varz).unwrap();
    let twice = serde_json::to_string(&escaped).unwrap();
    for text in [
        format!("\nbody={escaped}"),
        format!("\n{{\"stdout\": {escaped}}}"),
        format!("\n{twice}"),
        format!("\nb'{}'", varz.replace('\n', "\\n")),
        format!("\na1,\"{}\",x", varz.replace('"', "\"\"")),
    ] {
        let reading = read(text);
        assert_eq!(sources(&reading), [("/varz", 2)]);
        assert_eq!(only(&reading).to_json(), only(&read(&varz)).to_json());
    }
}

#[test]
fn a_saved_mail_is_decoded() {
    let reading = read(
        "To: x\nContent-Transfer-Encoding: quoted-printable\n\n{\"status\":\"unavail=\nable\",\"error\":\"Z=C3=BCrich =3D a\"}\n{\"status\":\"ok\"}",
    );
    assert_eq!(sources(&reading), [("/healthz", 4), ("/healthz", 6)]);
    assert_eq!(reading.documents[0].tree().unwrap().text("error"), Some("Zürich = a"));
}

#[test]
fn valid_json_is_never_altered() {
    let names = [
        "> a",
        "&amp; &quot;: <b>x</b><pre>",
        "“a”\u{a0}\u{200b}\u{feff}",
        "[0m ^[[1m",
        "``` {code}",
        "@{a=b}",
        "Ã© ...",
        "// x",
    ];
    for name in names {
        let json = http("VARZ").replacen("\"a1\"", &format!("\"{name}\""), 1);
        for text in
            [json.clone(), format!("See\u{a0}“this”:\n<html>502</html>\n```json\n{json}\n```")]
        {
            let reading = read(text);
            assert_eq!(only(&reading).text("server_name"), Some(name));
            assert_eq!(reading.documents[0].body, Body::Json(json.as_str().into()));
        }
    }
}
