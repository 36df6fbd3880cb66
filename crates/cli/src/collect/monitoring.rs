//! The URLs in one value of `--http`.

/// Splits a list at its commas. A comma in a password or in a query belongs to its URL.
pub(super) fn urls(list: &str) -> Vec<&str> {
    let (mut all, mut start) = (Vec::new(), 0);
    for (comma, _) in list.match_indices(',') {
        let (before, after) = (&list[start..comma], list[comma + 1..].trim_start());
        let has_scheme = after.starts_with("http://") || after.starts_with("https://");
        let up_to_next = after.split("://").next().unwrap_or_default();
        let in_login = !before.contains('@') && up_to_next.contains('@');
        if has_scheme || !(in_login || before.contains(['?', '#'])) {
            all.push(before.trim());
            start = comma + 1;
        }
    }
    let last = list[start..].trim();
    if all.is_empty() || !last.is_empty() {
        all.push(last);
    }
    all
}

#[cfg(test)]
mod tests {
    use super::urls;

    #[test]
    fn commas_separate_urls_but_not_passwords() {
        let all: [(&str, &[&str]); 7] = [
            ("a:1,b:2, c:3,", &["a:1", "b:2", "c:3"]),
            ("http://a:1,https://u:p@b:2", &["http://a:1", "https://u:p@b:2"]),
            ("http://u:p,w@a:1", &["http://u:p,w@a:1"]),
            ("http://u:p,w@a:1,http://u:p,w@b:2", &["http://u:p,w@a:1", "http://u:p,w@b:2"]),
            ("u:p@a:1,u:p@b:2", &["u:p@a:1", "u:p@b:2"]),
            ("http://a:1?x=1,2", &["http://a:1?x=1,2"]),
            ("", &[""]),
        ];
        for (list, wanted) in all {
            assert_eq!(urls(list), wanted);
        }
    }
}
