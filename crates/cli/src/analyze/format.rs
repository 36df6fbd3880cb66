//! The formats of a report, and the format that `--report` selects for a file.

use std::path::PathBuf;

use clap::ValueEnum;

/// Formats of the report. To add one, add a variant here, an arm in [`super::render`], and a file in
/// the crate `render`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    /// For people: an overview on standard output, everything in a file.
    #[default]
    Text,
    /// For programs: everything.
    Json,
    /// A self-contained web page.
    Html,
    /// For a ticket.
    Markdown,
    /// One JSON object per finding and line.
    Jsonl,
    /// For spreadsheets.
    Csv,
    /// For code scanning, version 2.1.0.
    Sarif,
    /// For test reports: a check is a test case.
    Junit,
    /// Workflow commands, which GitHub Actions shows as annotations.
    Github,
    /// For the textfile collector of the Prometheus node exporter.
    Prometheus,
}

/// File name extensions and their formats. The first one that matches counts.
const EXTENSIONS: [(&str, Format); 13] = [
    (".html", Format::Html),
    (".htm", Format::Html),
    (".md", Format::Markdown),
    (".markdown", Format::Markdown),
    (".sarif", Format::Sarif),
    (".sarif.json", Format::Sarif),
    (".json", Format::Json),
    (".jsonl", Format::Jsonl),
    (".ndjson", Format::Jsonl),
    (".csv", Format::Csv),
    (".xml", Format::Junit),
    (".prom", Format::Prometheus),
    (".txt", Format::Text),
];

/// Parses `FORMAT=FILE`, or a file whose extension names the format.
pub(super) fn report_target(text: &str) -> Result<(Format, PathBuf), String> {
    // A word before `=` is meant as a format, so a misspelt one does not become part of a file name.
    let is_word = |word: &str| word.chars().all(|c| c.is_ascii_alphanumeric());
    let Some((format, path)) = text.split_once('=').filter(|(format, _)| is_word(format)) else {
        let name = text.to_ascii_lowercase();
        let known = EXTENSIONS.iter().find(|(extension, _)| name.ends_with(extension));
        return known.map(|(_, format)| (*format, text.into())).ok_or_else(|| {
            "end the name with .html, .md, .json, .txt or another known extension, or write it as \
             FORMAT=FILE"
                .to_owned()
        });
    };
    if path.is_empty() {
        return Err("write it as FORMAT=FILE, such as json=report.json".to_owned());
    }
    let format = Format::from_str(format, true).map_err(|_| {
        let known = Format::value_variants().iter().filter_map(ValueEnum::to_possible_value);
        let known: Vec<String> = known.map(|value| value.get_name().to_owned()).collect();
        format!("there is no format `{format}`; use one of: {}", known.join(", "))
    })?;
    Ok((format, path.into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_format_is_named_or_follows_from_the_extension() {
        for (text, format, path) in [
            ("Report.HTML", Format::Html, "Report.HTML"),
            ("a.sarif.json", Format::Sarif, "a.sarif.json"),
            ("lake/system=a/r.json", Format::Json, "lake/system=a/r.json"),
            ("junit=a=b.txt", Format::Junit, "a=b.txt"),
        ] {
            assert_eq!(report_target(text), Ok((format, path.into())));
        }
        assert!(report_target("htlm=a.html").unwrap_err().contains("no format `htlm`"));
        assert!(report_target("report").unwrap_err().contains("FORMAT=FILE"));
    }
}
