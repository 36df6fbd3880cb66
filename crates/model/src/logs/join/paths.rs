//! What the path of a log says: which files are one strand, and at times the pod.

use crate::intake::ENTRY_SEPARATOR;

/// The folder of a path with its separator, and the name of the file.
pub(super) fn split(path: &str) -> (&str, &str) {
    let entry = path.rfind(ENTRY_SEPARATOR).map(|at| at + ENTRY_SEPARATOR.len());
    path.split_at(path.rfind(['/', '\\']).map(|at| at + 1).max(entry).unwrap_or(0))
}

/// The path that the files of one strand have in common.
pub(super) fn strand(path: &str) -> String {
    let (folder, name) = split(path);
    let name = [".gz", ".zst"].iter().find_map(|it| name.strip_suffix(it)).unwrap_or(name);
    // The server and logrotate append a time or a number: `nats.log.2026.12.26.11.50.33.337970035`, `nats.log.1`.
    let bare = name.trim_end_matches(|c: char| c.is_ascii_digit() || ".-_".contains(c));
    let is_whole =
        [".log", ".txt", ".out", ".err", "syslog", "messages"].iter().any(|it| bare.ends_with(it));
    let name = if is_whole { bare } else { name };
    // A container runtime counts the processes of a container: `0.log`, `1.log`.
    if pod(path).is_some() && name.strip_suffix(".log").is_some_and(|it| it.parse::<u32>().is_ok())
    {
        return folder.to_owned();
    }
    let marks = ["-previous", ".previous", "_previous", "-prev.", ".prev.", "_prev."];
    let name = marks.iter().fold(name.to_owned(), |name, mark| {
        name.replacen(mark, if mark.ends_with('.') { "." } else { "" }, 1)
    });
    format!("{folder}{name}")
}

/// The pod in `pods/NAMESPACE_POD_UID/CONTAINER/0.log` or `containers/POD_NAMESPACE_CONTAINER-ID.log`.
pub(super) fn pod(path: &str) -> Option<&str> {
    let (folder, name) = split(path);
    let three = |text| <[&str; 3]>::try_from(str::split(text, '_').collect::<Vec<_>>()).ok();
    if name.starts_with(|c: char| c.is_ascii_digit()) && name.contains(".log") {
        let above =
            split(split(folder.trim_end_matches(['/', '\\'])).0.trim_end_matches(['/', '\\'])).1;
        if let Some([_, pod, _]) = three(above) {
            return Some(pod);
        }
    }
    let [pod, _, container] = three(name.strip_suffix(".log")?)?;
    container.rsplit_once('-').filter(|(_, id)| id.len() == 64).map(|_| pod)
}

#[cfg(test)]
mod tests {
    use super::{pod, strand};

    #[test]
    fn rotated_files_are_one_strand_and_numbered_servers_are_not() {
        for path in [
            "n.log.2026.12.26.11.50.33.337970035",
            "n.log.2.gz",
            "n.log-20261226",
            "n-previous.log",
        ] {
            assert_eq!(strand(&format!("a/{path}")), "a/n.log", "{path}");
        }
        for (one, other) in [("nats-1.log", "nats-2.log"), ("1.log", "2.log"), ("node.1", "node.2")]
        {
            assert_ne!(strand(one), strand(other));
        }
    }

    #[test]
    fn the_files_of_a_container_are_one_strand_of_its_pod() {
        let [first, second] = ["0.log.20261226-120000.gz", "1.log"]
            .map(|it| format!("t.zip, entry prod_nats-0_5f1/nats/{it}"));
        assert_eq!((strand(&first), pod(&first)), (strand(&second), Some("nats-0")));
    }
}
