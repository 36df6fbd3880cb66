//! The HTML page as text: its size, and what it shows of reports with and without figures.

use nats_hindsight_analyzer::report::{Mark, Report, Story};
use nats_hindsight_render::html;
use nats_hindsight_tests::figures::{largest, of_many_streams, with_figures};
use nats_hindsight_tests::verdicts::{RECORDED, recorded};

const KIB: usize = 1 << 10;
/// Most bytes of any page.
const MOST: usize = 1536 * KIB;

#[track_caller]
fn page_within(report: &Report, bytes: usize) -> String {
    let page = html::render(report);
    assert!(page.len() <= bytes, "{} bytes instead of {bytes}", page.len());
    page
}

#[test]
fn one_small_archive_makes_a_small_page() {
    let page = page_within(&with_figures("bundles/healthy/epoch-000.zip"), 40 * KIB);
    let between =
        |from: &str, to: &str| page.split_once(from).unwrap().1.split_once(to).unwrap().0.len();
    let own = between("<style>", "</style>") + between("<script>", "</script>");
    assert!(own <= 18 * KIB, "style and script have {own} bytes");
}

#[test]
fn a_thousand_streams_are_summed_up() {
    let page = page_within(&of_many_streams(1_000), 250 * KIB);
    assert!(page.contains("-copy-99") && page.contains("971 streams"), "{page}");
}

#[test]
fn the_largest_report_has_forty_curves_and_folded_rows() {
    let page = page_within(&largest(), MOST);
    assert_eq!(page.matches("class=\"bar curve\"").count(), 40);
    assert_eq!(page.matches("class=\"ink unseen\"").count(), 40);
    assert!(page.contains("Show the next ") && page.contains("10,000 streams"));
}

#[test]
fn a_page_that_would_be_too_large_shortens_its_lists_and_says_so() {
    let mut flapping = largest();
    let mark = |at: usize| Mark(at * 50, at * 50 + 49, ["ok", "warning"][at % 2]);
    let lines = flapping.systems[0].events.iter_mut().flat_map(|event| &mut event.lines);
    lines.for_each(|line| line.marks = (0..200).map(mark).collect());
    assert!(page_within(&flapping, MOST).contains("more in the JSON report"));

    let mut many = with_figures("owners-limits");
    many.worst_first = (0..60).map(|at| format!("system-{at}")).collect();
    many.systems = vec![many.systems[0].clone(); 60];
    many.systems
        .iter_mut()
        .zip(&many.worst_first)
        .for_each(|(one, label)| one.system.clone_from(label));
    let page = page_within(&many, MOST);
    assert!(page.contains("system-59") && page.contains("--system NAME"));
}

#[test]
fn pages_grow_with_their_findings_and_are_the_same_each_time() {
    for (scenario, judged) in RECORDED.iter() {
        let report = &judged.report;
        let findings: usize = report.systems.iter().map(|system| system.findings.len()).sum();
        // Hostile names are long, and each of their characters is escaped.
        let each = if scenario == "hostile-names" { 12 * KIB } else { 4 * KIB };
        let page = page_within(report, 52 * KIB + findings * each);
        assert_eq!(page, html::render(report));
        assert!(page.contains("Not seen"), "{scenario}");
    }
}

#[test]
fn a_report_without_story_and_figures_makes_a_whole_page() {
    let mut report = recorded("hung-server").report.clone();
    report.systems[0].story = Story::default();
    let page = html::render(&report);
    for part in ["<dt>When</dt>", "class=\"steps\"", "class=\"finding\" open", "Server versions"] {
        assert!(page.contains(part), "{part} is missing");
    }
    for part in ["class=\"table\"", "class=\"map\"", "class=\"bar curve\"", "Why it matters"] {
        assert!(!page.contains(part), "{part} has nothing to show");
    }
}

#[test]
fn an_event_is_never_open() {
    let mut report = with_figures("owners-limits");
    let lines = report.systems[0].events.iter_mut().flat_map(|event| &mut event.lines);
    lines.for_each(|line| line.momentary = true);
    let page = html::render(&report);
    for part in ["<b>since</b>", "open at the end</button>", "href=\"#later\""] {
        assert!(!page.contains(part), "{part}");
    }
}
