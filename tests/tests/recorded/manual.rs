//! The manual shows real output of the binary, and its links lead somewhere.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use nats_hindsight_testkit::{hindsight, workspace_root};
use nats_hindsight_tests::recording::fixtures;
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

/// The pages that show what a command prints for one of the fixtures.
const WITH_OUTPUT: [&str; 6] = [
    "README.md",
    "docs/reports.md",
    "docs/inputs.md",
    "docs/timeline-and-diff.md",
    "docs/times.md",
    "docs/working-a-ticket.md",
];

/// The arguments and the output of each console block that runs `hindsight` on a fixture.
fn examples(page: &str) -> impl Iterator<Item = (&str, &str)> {
    page.split("```console\n").skip(1).filter_map(|block| {
        let (command, output) = block.split("```").next()?.split_once('\n')?;
        let mut programs = ["$ hindsight ", "$ cargo run -- "].into_iter();
        let arguments = programs.find_map(|program| command.strip_prefix(program))?;
        arguments.contains("fixtures/").then_some((arguments, output))
    })
}

/// A last line of three dots stands for the rest of the output.
#[test]
fn the_manual_shows_real_output() {
    // Some examples write a file.
    let folder = tempfile::tempdir().unwrap();
    std::os::unix::fs::symlink(fixtures(), folder.path().join("fixtures")).unwrap();
    for name in WITH_OUTPUT {
        let page = fs::read_to_string(workspace_root().join(name)).unwrap();
        assert!(examples(&page).next().is_some(), "{name} shows no output");
        for (arguments, shown) in examples(&page) {
            let mut command = Command::new(hindsight().unwrap());
            command.current_dir(folder.path()).args(arguments.split_whitespace());
            let run = command.output().unwrap();
            let printed = String::from_utf8([run.stdout, run.stderr].concat()).unwrap();
            let same = match shown.strip_suffix("...\n") {
                Some(start) => printed.starts_with(start),
                None => printed.trim_end() == shown.trim_end(),
            };
            assert!(same, "{name}: `hindsight {arguments}` now prints:\n{printed}");
        }
    }
}

/// The Markdown files in a folder, and with `deep` those in its subfolders.
fn pages(folder: &Path, deep: bool) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if deep && path.is_dir() {
            found.extend(pages(&path, deep));
        } else if path.extension().is_some_and(|extension| extension == "md") {
            found.push(path);
        }
    }
    found
}

/// The targets of the links and images of a page, except those on the web.
fn links(page: &str) -> Vec<String> {
    let targets = Parser::new_ext(page, Options::ENABLE_TABLES).filter_map(|event| match event {
        Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => Some(dest_url),
        _ => None,
    });
    targets.filter(|target| !target.contains("://")).map(String::from).collect()
}

/// The anchors that GitHub derives from the headings of a page.
fn anchors(page: &str) -> BTreeSet<String> {
    let (mut anchors, mut text) = (BTreeSet::new(), String::new());
    for event in Parser::new_ext(page, Options::ENABLE_TABLES) {
        match event {
            Event::Start(Tag::Heading { .. }) => text.clear(),
            Event::Text(part) | Event::Code(part) => text.push_str(&part),
            Event::End(TagEnd::Heading(_)) => {
                text.retain(|c| c.is_alphanumeric() || " -_".contains(c));
                anchors.insert(text.to_lowercase().replace(' ', "-"));
            }
            _ => {}
        }
    }
    anchors
}

fn resolves(from: &Path, link: &str) -> bool {
    let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
    let target = if file.is_empty() { from.to_owned() } else { from.parent().unwrap().join(file) };
    if anchor.is_empty() {
        return target.exists();
    }
    fs::read_to_string(target).is_ok_and(|page| anchors(&page).contains(anchor))
}

/// The pages beside the sources of checks are covered by their generated copies in `docs/checks`.
#[test]
fn every_relative_link_resolves() {
    let root = workspace_root();
    let all = [pages(&root, false), pages(&root.join("docs"), true), pages(&fixtures(), true)];
    let mut broken = Vec::new();
    for page in all.concat() {
        let links = links(&fs::read_to_string(&page).unwrap());
        let wrong = links.iter().filter(|link| !resolves(&page, link));
        broken.extend(wrong.map(|link| format!("{}: {link}", page.display())));
    }
    assert!(broken.is_empty(), "broken links:\n{}", broken.join("\n"));
}

#[test]
fn a_link_to_a_missing_file_or_heading_is_noticed() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("page.md");
    let page = "# `cut`, and more\n\n[a](#cut-and-more) [b](page.md#cut) ![c](gone.png) \
                [d](https://nats.io) `[e](code.md)`\n";
    fs::write(&path, page).unwrap();
    let found: Vec<bool> = links(page).iter().map(|link| resolves(&path, link)).collect();
    assert_eq!(found, [true, false, false]);
}
