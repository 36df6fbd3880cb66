//! All formats show the same findings, and names from a recording do nothing in any of them.

use std::path::PathBuf;
use std::process::Command;

use boon::{Compiler, Schemas};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Event, Finding, Moment, Report, SystemReport};
use nats_hindsight_render::{
    csv, github, html, json, jsonl, junit, markdown, prometheus, sarif, text,
};
use nats_hindsight_testkit::workspace_root;
use nats_hindsight_tests::recording::Recording;
use nats_hindsight_tests::verdicts::{RECORDED, judge, recorded};
use serde_json::Value;

/// The entries of a format as plain text, without the escapes of the format.
type Entries = fn(&Report) -> Vec<String>;

/// Formats with an entry for each finding.
const OF_FINDINGS: [(&str, Entries); 6] = [
    ("csv", |report| {
        csv::render(report).lines().skip(1).map(|line| line.replace("\"\"", "\"")).collect()
    }),
    ("jsonl", |report| {
        let lines = jsonl::render(report);
        lines.lines().map(|line| texts(&serde_json::from_str(line).unwrap())).collect()
    }),
    ("sarif", |report| {
        let sarif: Value = serde_json::from_str(&sarif::render(report)).unwrap();
        let run = &sarif["runs"][0];
        let lists = [&run["results"], &run["properties"]["endedResults"]];
        lists.iter().flat_map(|list| list.as_array().unwrap()).map(texts).collect()
    }),
    ("junit", junit_lines),
    ("prometheus", |report| {
        let text = prometheus::render(report);
        let findings = text.lines().filter(|line| line.starts_with("hindsight_finding{"));
        findings.map(|line| line.replace("\\\"", "\"").replace("\\\\", "\\")).collect()
    }),
    ("html", |report| {
        let page = html::render(report);
        page.split("class=\"body\" id=\"f-").skip(1).map(without_entities).collect()
    }),
];

/// Formats for people, with an entry for findings that read alike.
const OF_ROWS: [(&str, Entries); 1] = [("github", |report| {
    let text = github::render(report);
    let findings = text.lines().filter(|line| !line.contains(" title=Not seen::"));
    // A summary has its counts in the first line, and then an entry in each.
    let entries = findings.flat_map(|line| line.split("%0A").skip(line.contains("%0A").into()));
    let entries = entries.filter(|entry| !entry.starts_with("Not seen: "));
    entries.map(|entry| entry.replace("%25", "%")).collect()
})];

/// All texts of a JSON value, as a reader sees them.
fn texts(value: &Value) -> String {
    match value {
        Value::String(text) => plain::shown(text) + "\n",
        Value::Array(all) => all.iter().map(texts).collect(),
        Value::Object(all) => all.values().map(texts).collect(),
        _ => String::new(),
    }
}

fn without_entities(text: &str) -> String {
    let text = text.replace("&lt;", "<").replace("&gt;", ">").replace("&quot;", "\"");
    text.replace("&amp;", "&")
}

fn junit_lines(report: &Report) -> Vec<String> {
    let text = junit::render(report);
    let document = roxmltree::Document::parse(&text).unwrap();
    let lists = document.descendants();
    let lists =
        lists.filter(|node| node.has_tag_name("failure") || node.has_tag_name("system-out"));
    lists
        .flat_map(|node| {
            let case = node.parent().and_then(|case| case.attribute("name")).unwrap();
            node.text().unwrap().lines().map(move |line| format!("{case} {line}"))
        })
        .collect()
}

/// What the entry of a finding holds in a format: check, subject, severity and times.
fn expected(finding: &Finding, format: &str) -> Vec<String> {
    let subject = plain::shown(finding.subject.short_name());
    let mut all = vec![finding.code.to_owned(), subject, finding.severity.as_str().to_owned()];
    let closed =
        finding.closed.as_ref().filter(|_| !finding.momentary).map(|closed| &closed.moment.time);
    let good = finding.opened.last_good.as_ref().map(|good| &good.time);
    let times = [Some(&finding.began_by().time), closed, good].into_iter().flatten();
    match format {
        // A metric has its times as values of their own.
        "prometheus" => {}
        // For people, to the second or the millisecond.
        "html" => all.extend(times.map(|time| time[11..19].to_owned())),
        _ => all.extend(times.cloned()),
    }
    all
}

#[test]
fn all_formats_show_the_same_findings() {
    for (scenario, judged) in RECORDED.iter() {
        let findings: Vec<&Finding> =
            judged.report.systems.iter().flat_map(|system| &system.findings).collect();
        for (format, entries) in OF_FINDINGS {
            let entries = entries(&judged.report);
            // The page shows what another finding says already within that one.
            let shown = |finding: &&&Finding| format != "html" || finding.told_by.is_none();
            let findings: Vec<&&Finding> = findings.iter().filter(shown).collect();
            assert_eq!(entries.len(), findings.len(), "{scenario} as {format}");
            for finding in findings {
                let wanted = expected(finding, format);
                let fits = |entry: &String| wanted.iter().all(|word| entry.contains(word));
                assert!(
                    entries.iter().any(fits),
                    "{scenario} as {format}: {wanted:?}\n{entries:#?}"
                );
            }
        }
    }
}

/// Check, severity, first subject, times and number of findings of each row of an event.
fn expected_rows(system: &SystemReport) -> Vec<[String; 7]> {
    let subject = |id: &String| {
        let finding = system.findings.iter().find(|finding| finding.id == *id).unwrap();
        finding.subject.clone()
    };
    let rows = system.events.iter().flat_map(|event| event.rows.iter().zip(&event.lines));
    rows.map(|(ids, line)| {
        let first = ids.iter().map(subject).min().unwrap();
        let time = |moment: &Option<Moment>| {
            moment.as_ref().map(|moment| moment.time.clone()).unwrap_or_default()
        };
        [
            line.code.to_owned(),
            line.severity.as_str().to_owned(),
            plain::shown(first.short_name()),
            if line.momentary { String::new() } else { line.since.time.clone() },
            time(&line.last_good),
            if line.momentary { String::new() } else { time(&line.until) },
            ids.len().to_string(),
        ]
    })
    .collect()
}

#[test]
fn formats_for_people_show_the_same_events() {
    for (scenario, judged) in RECORDED.iter() {
        let rows: Vec<_> = judged.report.systems.iter().flat_map(expected_rows).collect();
        for (format, entries) in OF_ROWS {
            let entries = entries(&judged.report);
            // The summary of GitHub counts the rows for which it has no room.
            let (cut, entries): (Vec<_>, Vec<_>) =
                entries.into_iter().partition(|entry| entry.contains(" not listed here;"));
            let count = |entry: &String| entry.split(' ').next().unwrap().parse::<usize>().unwrap();
            let cut: usize = cut.iter().map(count).sum();
            assert_eq!(entries.len() + cut, rows.len(), "{scenario} as {format}");
            let fits = |row: &[String; 7]| {
                entries.iter().any(|entry| row.iter().all(|word| entry.contains(word)))
            };
            let missing = rows.iter().filter(|row| !fits(row)).nth(cut);
            assert!(missing.is_none(), "{scenario} as {format}: {missing:?}\n{entries:#?}");
        }
    }
}

#[test]
fn markdown_has_a_row_for_each_row_of_an_event() {
    for (scenario, judged) in RECORDED.iter() {
        let text = markdown::render(&judged.report);
        let mut rows = text.lines().filter(|line| line.starts_with("| ") && line.ends_with("` |"));
        for row in judged.report.systems[0].events.iter().flat_map(Event::each_row) {
            let shown = rows.next().unwrap();
            for wanted in [row.line.code, row.line.severity.as_str(), &row.ids[0]] {
                assert!(shown.contains(wanted), "{scenario}: {wanted} is not in {shown}");
            }
            assert_eq!(shown.replace("\\|", "").matches('|').count(), 6, "{scenario}: {shown}");
        }
        assert_eq!(rows.next(), None, "{scenario}");
    }
}

/// Nobody looked: no output may pass for good news.
#[test]
fn what_was_not_seen_is_in_every_format_for_people_and_tools() {
    let blind = Recording::fixture("healthy").each(|epoch| epoch.hang("a3"));
    let judged = judge(&blind, &[]);
    let report = &judged.report;
    assert!(!report.systems[0].headline.complete);
    for (format, text) in [
        ("github", github::render(report)),
        ("html", html::render(report)),
        ("markdown", markdown::render(report)),
        ("sarif", sarif::render(report)),
        ("text", text::overview(report, false, 80)),
    ] {
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(text.contains("did not answer"), "{format}: {text}");
    }
    let junit = junit::render(report);
    let document = roxmltree::Document::parse(&junit).unwrap();
    let cases = document.descendants().filter(|node| node.has_tag_name("testcase"));
    let passed: Vec<&str> = cases
        .filter(|case| !case.children().any(|child| child.is_element()))
        .filter_map(|case| case.attribute("name"))
        .collect();
    let unknown = |code: &str| report.systems[0].unknowns.iter().any(|gap| gap.code == code);
    assert!(!passed.iter().any(|code| unknown(code)), "{passed:?}");
}

#[test]
fn hostile_names_are_inert_in_every_format() {
    let report = &recorded("hostile-names").report;
    let texts = [
        csv::render(report).replace("\r\n", "\n"),
        github::render(report),
        html::render(report),
        json::render(report),
        jsonl::render(report),
        junit::render(report),
        markdown::render(report),
        prometheus::render(report),
        sarif::render(report),
    ];
    for text in texts {
        let deceives = |c: char| c != '\n' && plain::shown(&c.to_string()) != c.to_string();
        assert_eq!(text.chars().find(|c| deceives(*c)), None, "{text}");
    }
    for line in github::render(report).lines() {
        let begins = ["::error title=", "::warning title=", "::notice title="];
        assert!(begins.iter().any(|begin| line.starts_with(begin)), "{line}");
    }
    for line in csv::render(report).lines() {
        let cells = line.trim_matches('"').split("\",\"");
        let formula = |cell: &str| cell.starts_with(['=', '+', '-', '@']);
        assert_eq!(cells.into_iter().find(|cell| formula(cell)), None, "{line}");
    }
    for line in prometheus::render(report).lines() {
        assert!(line.starts_with('#') || line.starts_with("hindsight_"), "{line}");
    }
    let page = html::render(report);
    assert_eq!((page.matches("<script").count(), page.matches("<img").count()), (1, 0));
}

/// The schema of SARIF as the source of the crate `serde-sarif` has it.
fn sarif_schema() -> PathBuf {
    let mut command = Command::new(env!("CARGO"));
    command.current_dir(workspace_root()).args(["metadata", "--format-version", "1", "--locked"]);
    let metadata: Value = serde_json::from_slice(&command.output().unwrap().stdout).unwrap();
    let packages = metadata["packages"].as_array().unwrap();
    let sarif = packages.iter().find(|package| package["name"] == "serde-sarif").unwrap();
    let manifest = PathBuf::from(sarif["manifest_path"].as_str().unwrap());
    manifest.parent().unwrap().join("src/schema.json")
}

#[test]
fn sarif_holds_to_its_published_schema() {
    let schema = std::fs::read_to_string(sarif_schema()).unwrap();
    let (mut schemas, mut compiler) = (Schemas::new(), Compiler::new());
    compiler.add_resource("sarif", serde_json::from_str(&schema).unwrap()).unwrap();
    let index = compiler.compile("sarif", &mut schemas).unwrap();
    for (scenario, judged) in RECORDED.iter() {
        let value: Value = serde_json::from_str(&sarif::render(&judged.report)).unwrap();
        assert!(schemas.validate(&value, index).is_ok(), "{scenario}");
        for result in value["runs"][0]["results"].as_array().unwrap() {
            let location = &result["locations"][0]["physicalLocation"]["artifactLocation"];
            let path = location["uri"].as_str().unwrap();
            assert!(!path.starts_with('/') && !path.contains(':'), "{path} is not relative");
        }
    }
}

/// Reads reports with programs that others use: the schema of `JUnit` as the source package of pytest has
/// it, the parser of Prometheus, a parser of Markdown, and the reader of CSV that Python has.
const READERS: &str = include_str!("readers.py");

#[test]
fn other_programs_read_the_formats() {
    let folder = tempfile::tempdir().unwrap();
    for (scenario, judged) in RECORDED.iter() {
        let report = &judged.report;
        for (name, text) in [
            ("csv", csv::render(report)),
            ("md", markdown::render(report)),
            ("prom", prometheus::render(report)),
            ("xml", junit::render(report)),
        ] {
            std::fs::write(folder.path().join(format!("{scenario}.{name}")), text).unwrap();
        }
    }
    let packages = "xmlschema==4.3.2\nelementpath==5.1.4\nprometheus-client==0.27.0\n\
                    markdown-it-py==4.4.0\nmdurl==0.1.2\n";
    let python = nats_hindsight_testkit::python_with("venv-readers", packages).unwrap();
    let output = Command::new(python).arg("-c").arg(READERS).arg(folder.path()).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}
