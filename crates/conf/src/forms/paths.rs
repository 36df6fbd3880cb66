//! Paths as text. No function here looks at the file system.

/// In the name of an input, this separates an archive from its entry.
pub const ENTRY_SEPARATOR: &str = ", entry ";

/// A path with single slashes and without `.` and `..`, in which an archive is a folder.
pub(super) fn normal(path: &str) -> String {
    let path = path.replace(ENTRY_SEPARATOR, "/");
    let mut parts = Vec::new();
    for part in path.split(['/', '\\']) {
        match part {
            "" | "." => {}
            ".." if parts.last().is_some_and(|last| *last != "..") => {
                parts.pop();
            }
            _ => parts.push(part),
        }
    }
    parts.join("/")
}

pub(super) fn folder(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(folder, _)| folder)
}

pub(super) fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

/// A path that is relative to a file.
pub(super) fn beside(file: &str, path: &str) -> String {
    normal(&format!("{}/{path}", folder(&normal(file))))
}

/// The rest of a path that is `top` or lies below it.
pub(super) fn below<'a>(path: &'a str, top: &str) -> Option<&'a str> {
    path.strip_prefix(top).filter(|rest| top.is_empty() || rest.is_empty() || rest.starts_with('/'))
}

pub(super) fn has_extension(path: &str, extensions: &[&str]) -> bool {
    path.rsplit_once('.')
        .is_some_and(|(_, own)| extensions.iter().any(|it| it.eq_ignore_ascii_case(own)))
}

pub(super) fn is_conf(path: &str) -> bool {
    has_extension(path, &["conf", "cfg", "config"])
}
