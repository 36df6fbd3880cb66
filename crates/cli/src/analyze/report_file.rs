//! Tells a JSON report from a recording by its content, as editors, shells and `jq` leave it.

use std::borrow::Cow;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::Path;

use flate2::read::MultiGzDecoder;
use nats_hindsight_bundle::encoding::{decode, is_text};
use nats_hindsight_model::intake::Source;
use nats_hindsight_snapshot::secrets::{Content, quotable};
use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};

use crate::error::print_message;

/// Most GiB of a report, after it is unpacked.
pub(super) const MAX_GIB: u64 = 1;

/// Bytes at the start of a file that show whether it may be a report.
const HEAD: u64 = 64 << 10;

/// A longer report is measured before it is kept in memory, because a small file can unpack to any size.
const UNMEASURED: u64 = 32 << 20;

/// The fields at the top of a report. After `jq --sort-keys`, another one than `report` comes first.
const FIELDS: [&str; 9] = [
    "config",
    "inputs",
    "parameters",
    "problems",
    "rules",
    "systems",
    "tool",
    "version",
    "worst_first",
];

/// The report in a source; `None` if it is something else. The intake explains a path that cannot be read.
pub(super) fn read<T: DeserializeOwned>(source: &Source) -> Result<Option<T>, String> {
    let Some((head, rest)) = head(source) else { return Ok(None) };
    let is_certain = is_marked(&decode(&head).text);
    match whole(source, head, rest, MAX_GIB << 30) {
        Ok(Some(bytes)) => parse(&bytes),
        _ if !is_certain => Ok(None),
        Ok(None) => Err(format!("it is larger than the limit of {MAX_GIB} GiB")),
        Err(error) => Err(format!("the report cannot be read to its end: {error}")),
    }
}

/// Adds the rest of a source to its start; `None` if it has more than `most` bytes.
fn whole(
    source: &Source,
    mut bytes: Vec<u8>,
    mut rest: impl Read,
    most: u64,
) -> io::Result<Option<Vec<u8>>> {
    if matches!(source, Source::Path(path) if fs::metadata(path)?.len() > most) {
        return Ok(None);
    }
    rest.by_ref().take(UNMEASURED).read_to_end(&mut bytes)?;
    let more = io::copy(&mut rest.take(most), &mut io::sink())?;
    let length = bytes.len() as u64 + more;
    if length > most {
        return Ok(None);
    }
    if more > 0 {
        let (head, rest) = head(source).ok_or(io::ErrorKind::UnexpectedEof)?;
        bytes = Vec::with_capacity(usize::try_from(length).map_err(io::Error::other)?);
        head.chain(rest).take(length).read_to_end(&mut bytes)?;
    }
    Ok(Some(bytes))
}

/// Whether the start of a file says that it is a report.
pub(super) fn is_report(path: &Path) -> bool {
    head(&Source::Path(path.into())).is_some_and(|(head, _)| is_marked(&decode(&head).text))
}

/// The unpacked start of a source that may be a report, and a reader of the rest.
fn head(source: &Source) -> Option<(Vec<u8>, Box<dyn Read + '_>)> {
    let packed: Box<dyn Read> = match source {
        Source::Held { bytes, .. } => Box::new(&**bytes),
        Source::Path(path) if path.is_file() => Box::new(File::open(path).ok()?),
        Source::Path(_) => return None,
    };
    let (mut rest, mut head) = (unpacked(packed).ok()?, Vec::new());
    // What was read before an error still shows whether it is a damaged report.
    let _ = rest.by_ref().take(HEAD).read_to_end(&mut head);
    may_be_report(&head).then_some((head, rest))
}

fn unpacked<'a>(mut from: impl Read + 'a) -> io::Result<Box<dyn Read + 'a>> {
    let mut magic = Vec::new();
    from.by_ref().take(4).read_to_end(&mut magic)?;
    let whole = io::Cursor::new(magic.clone()).chain(from);
    Ok(match magic[..] {
        [0x1f, 0x8b, ..] => Box::new(MultiGzDecoder::new(whole)),
        [0x28, 0xb5, 0x2f, 0xfd] => Box::new(zstd::Decoder::new(whole)?),
        _ => Box::new(whole),
    })
}

/// Whether the start of a file has the mark of a report, or begins an object that may have it further down. This
/// keeps large recordings from being read twice.
fn may_be_report(head: &[u8]) -> bool {
    if !is_text(head) {
        return false;
    }
    let text = decode(head).text;
    let may_follow = |json: &str| {
        let first_field = json.split('"').nth(1);
        let first = serde_json::Deserializer::from_str(json).into_iter::<IgnoredAny>().next();
        first_field.is_some_and(|field| FIELDS.contains(&field))
            && first.is_some_and(|first| first.is_err_and(|error| error.is_eof()))
    };
    is_marked(&text) || start(&text).is_some_and(|start| may_follow(&text[start..]))
}

/// Whether a text has the field by which a report names itself.
fn is_marked(text: &str) -> bool {
    text.match_indices("\"report\"").any(|(at, key)| {
        let value = text[at + key.len()..].trim_start().strip_prefix(':');
        value.is_some_and(|value| value.trim_start().starts_with("\"nats-hindsight\""))
    })
}

/// The offset of the first line that opens an object. Messages of the run may come before it.
fn start(text: &str) -> Option<usize> {
    let before = text.split_inclusive('\n').take_while(|line| !line.trim_start().starts_with('{'));
    Some(before.map(str::len).sum()).filter(|start| *start < text.len())
}

/// The report that a text begins with, if it does.
fn parse<T: DeserializeOwned>(bytes: &[u8]) -> Result<Option<T>, String> {
    #[derive(Deserialize)]
    struct Marked<'a> {
        #[serde(borrow)]
        report: Option<Cow<'a, str>>,
    }
    let decoded = decode(bytes);
    let text = &*decoded.text;
    let Some(start) = start(text).filter(|_| is_marked(text)) else { return Ok(None) };
    let (before, json) = text.split_at(start);
    let explained = |error: serde_json::Error| {
        let line = before.matches('\n').count() + error.line();
        let said = error.to_string();
        let cause = said.rsplit_once(" at line ").map_or(&*said, |(cause, _)| cause);
        let what = match () {
            () if error.is_eof() => "is cut off",
            () if error.is_data() => "cannot be used",
            () => "is damaged",
        };
        format!("the report {what} at line {line}: {}", quotable(Content::Text, cause))
    };
    let mut values = serde_json::Deserializer::from_str(json).into_iter::<Marked<'_>>();
    let first = values.next().transpose().map_err(explained)?;
    if first.and_then(|first| first.report).is_none_or(|report| report != "nats-hindsight") {
        return Ok(None);
    }
    let (json, after) = json.split_at(values.byte_offset());
    if is_marked(after) {
        return Err("there are several reports in it; keep one".to_owned());
    }
    if let Some(line) = decoded.guessed_at {
        print_message(
            "note",
            &format!("line {line} of the report is not Unicode, so names may be misspelt"),
        );
    }
    serde_json::from_str(json).map(Some).map_err(explained)
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use serde_json::Value;

    use super::*;

    const REPORT: &str = r#"{
  "report": "nats-hindsight",
  "systems": [{"system": "Zürich", "findings": [
    {"fingerprint": "a1", "severity": "warning"}
  ]}]
}
"#;

    /// The systems of a report, which a file of any name and a pipe must agree on.
    fn systems(bytes: &[u8]) -> Result<Option<Value>, String> {
        let file = tempfile::NamedTempFile::new().unwrap();
        fs::write(&file, bytes).unwrap();
        let held = Source::Held { name: "pipe".to_owned(), bytes: bytes.into() };
        let [of_file, of_pipe] =
            [Source::Path(file.path().into()), held].map(|it| read::<Value>(&it));
        assert_eq!(of_file, of_pipe);
        Ok(of_file?.map(|report| report["systems"].clone()))
    }

    fn gzip(text: &str) -> Vec<u8> {
        let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        packed.write_all(text.as_bytes()).unwrap();
        packed.finish().unwrap()
    }

    #[test]
    fn a_report_is_known_by_its_content() {
        let windows = format!("\u{feff}{}", REPORT.replace('\n', "\r\n"));
        let long = format!("{{\"inputs\": \"{}\",", "x".repeat(100_000));
        let forms: [Vec<u8>; 9] = [
            REPORT.into(),
            windows.clone().into(),
            windows.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            REPORT.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            REPORT.chars().map(|c| u8::try_from(c).unwrap()).collect(),
            format!("note: from standard error\n{REPORT}error: 1 finding\n").into(),
            REPORT.replacen('{', &long, 1).into(),
            gzip(REPORT),
            zstd::encode_all(windows.as_bytes(), 1).unwrap(),
        ];
        let wanted = serde_json::from_str::<Value>(REPORT).unwrap()["systems"].clone();
        for (number, form) in forms.iter().enumerate() {
            assert_eq!(systems(form), Ok(Some(wanted.clone())), "form {number}");
        }
    }

    #[test]
    fn anything_else_is_left_to_the_intake() {
        let reply_first = format!("{{\"server_id\": \"N1\"}}\n{REPORT}");
        for bytes in [reply_first.as_bytes(), b"{\"config\": ", b"\x28\xb5\x2f\xfd\0", b""] {
            assert_eq!(systems(bytes), Ok(None));
        }
    }

    #[test]
    fn a_damaged_report_is_an_error_that_names_the_cause() {
        for (text, why) in [
            (format!("note\n{}", &REPORT[..50]), "cut off at line 4"),
            (REPORT.replace("\"a1\"", "“a1”"), "damaged at line 4"),
            (REPORT.repeat(2), "several reports"),
        ] {
            let said = systems(text.as_bytes()).unwrap_err();
            assert!(said.contains(why), "{said}");
        }
    }

    #[test]
    fn a_long_packed_report_is_measured_and_then_read_whole() {
        let text = REPORT.to_owned() + &" ".repeat(usize::try_from(UNMEASURED + 2 * HEAD).unwrap());
        let bytes = zstd::encode_all(text.as_bytes(), 1).unwrap().into();
        let source = Source::Held { name: "pipe".to_owned(), bytes };
        let within = |most: usize| {
            let (head, rest) = head(&source).unwrap();
            whole(&source, head, rest, most as u64).unwrap()
        };
        assert!(within(text.len()).is_some_and(|bytes| bytes == text.as_bytes()));
        assert!(within(text.len() - 1).is_none());
    }

    #[test]
    fn a_report_beyond_the_limit_is_refused() {
        let file = tempfile::NamedTempFile::new().unwrap();
        fs::write(&file, REPORT.repeat(4)).unwrap();
        file.as_file().set_len((MAX_GIB << 30) + 1).unwrap();
        let read = read::<Value>(&Source::Path(file.path().into()));
        assert!(read.is_err_and(|why| why.contains("limit of 1 GiB")));
    }
}
