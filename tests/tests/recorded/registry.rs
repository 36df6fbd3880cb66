//! Rules for the list of checks: their declarations are correct.

use std::collections::BTreeSet;

use nats_hindsight_analyzer::registry;
use nats_hindsight_testkit::workspace_root;

/// Headings of every page, in this order.
const HEADINGS: [&str; 5] = [
    "## What it means",
    "## Why it matters",
    "## What to do",
    "## When it is harmless",
    "## How it is decided",
];

#[test]
fn codes_and_slugs_are_unique_and_well_formed() {
    let mut seen = BTreeSet::new();
    for check in registry::all() {
        assert!(seen.insert(check.code), "{} twice", check.code);
        assert!(seen.insert(check.slug), "{} twice", check.slug);
        let (family, number) = check.code.rsplit_once('_').unwrap();
        assert!(family.bytes().all(|b| b.is_ascii_uppercase() || b == b'_'), "{}", check.code);
        assert_eq!((number.len(), number.parse::<u16>().is_ok()), (3, true), "{}", check.code);
        let plain = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
        assert!(check.slug.bytes().all(plain), "{}", check.slug);
        assert!(!check.title.ends_with('.'), "{}", check.title);
    }
}

#[test]
fn every_page_has_its_headings_and_names_every_threshold() {
    for check in registry::all() {
        let mut from = 0;
        for heading in HEADINGS {
            let at = check.page[from..].find(heading);
            assert!(at.is_some(), "{}: no `{heading}` in its place", check.code);
            from += at.unwrap_or(0);
        }
        for threshold in check.thresholds {
            assert!(
                check.page.contains(&format!("`{}`", threshold.key)),
                "{}: its page does not mention `{}`",
                check.code,
                threshold.key
            );
        }
    }
}

#[test]
fn the_readme_counts_the_checks() {
    let readme = std::fs::read_to_string(workspace_root().join("README.md")).unwrap();
    let count = format!("{} checks judge", registry::all().len());
    assert!(readme.contains(&count), "README.md should say: {count}");
}

/// `cargo xtask new-check` marks the parts that are still to be written.
#[test]
fn no_check_has_unwritten_parts() {
    for check in registry::all() {
        for text in [check.title, check.category, check.page] {
            let line = text.lines().find(|line| line.contains("TODO"));
            assert_eq!(line, None, "{}: its title, category or page is not done", check.code);
        }
    }
}

#[test]
fn every_check_requires_known_endpoints() {
    for check in registry::all() {
        assert!(
            !check.required.is_empty() || !check.reads_epochs(),
            "{} requires nothing",
            check.code
        );
        for endpoint in check.required.iter().copied().flatten().chain(check.enriching) {
            assert!(endpoint.is_known(), "{} declares {endpoint}", check.code);
        }
    }
}

#[test]
fn a_check_requires_what_its_kinds_of_subjects_require() {
    for check in registry::all() {
        let kinds = check.kinds();
        let names: Vec<&str> = kinds.iter().map(|kind| kind.subject).collect();
        assert_eq!(names.join(", "), check.subject, "{}", check.code);
        for group in kinds.iter().flat_map(|kind| kind.required) {
            assert!(check.required.contains(group), "{}: {group:?}", check.code);
        }
        for group in check.required {
            let of_some = kinds.iter().any(|kind| kind.required.contains(group));
            assert!(of_some, "{}: {group:?} is required of no kind", check.code);
        }
    }
}

/// A misspelt code in `same_as`, `TOLD_BY` or a topic of good news matches no finding, and nothing else fails.
/// Codes also reach these through constants and closures, so every literal that has the shape of a code counts.
#[test]
fn every_code_that_a_check_names_exists() {
    let codes: BTreeSet<&str> = registry::all().iter().map(|check| check.code).collect();
    let mut named = BTreeSet::new();
    let mut paths = vec![workspace_root().join("crates/checks/src")];
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(std::fs::read_dir(&path).unwrap().map(|entry| entry.unwrap().path()));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let source = std::fs::read_to_string(&path).unwrap();
            let product = source.split("#[cfg(test)]").next().unwrap();
            let lines = product.lines().filter(|line| !line.trim_start().starts_with("code: "));
            for code in lines.flat_map(|line| line.split('"')).filter(|text| is_like_a_code(text)) {
                assert!(codes.contains(code), "{}: there is no check {code}", path.display());
                named.insert(code.to_owned());
            }
        }
    }
    assert!(named.contains("HINT_001"), "the codes in the topics were not found");
    for code in registry::all().iter().flat_map(|check| check.told_by()) {
        assert!(named.contains(*code), "{code} of `TOLD_BY` was not found");
    }
}

/// Whether a text is a word and a number, such as `HINT_001` or `Hint_01`.
fn is_like_a_code(text: &str) -> bool {
    text.rsplit_once('_').is_some_and(|(family, number)| {
        family.starts_with(|first: char| first.is_ascii_uppercase())
            && family.bytes().all(|b| b.is_ascii_alphabetic() || b == b'_')
            && number.parse::<u16>().is_ok()
    })
}

#[test]
fn a_check_is_found_by_code_and_slug_and_suggested_after_a_typo() {
    for check in registry::all() {
        assert_eq!(registry::find(check.slug).unwrap().code, check.code);
        assert_eq!(registry::find(&check.code.to_lowercase()).unwrap().code, check.code);
    }
    assert_eq!(registry::find("SERVER_02").unwrap_err(), Some("SERVER_002"));
    assert_eq!(registry::find("servcie-down").unwrap_err(), Some("SERVICE_002"));
    assert_eq!(registry::find("xyzzy").unwrap_err(), None);
}
