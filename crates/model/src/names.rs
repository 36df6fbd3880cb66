//! What can be told from a name.

use nats_hindsight_snapshot::Digest;
use smol_str::SmolStr;

/// What a server calls a Raft peer whose name it does not know, before and after the id of that peer.
pub const UNKNOWN_PEER: [&str; 2] = ["Server name unknown at this time (peerID: ", ")"];

/// The id of a server in its Raft groups, which nats-server derives from its name.
pub fn peer_id(name: &str) -> SmolStr {
    const DIGITS: &[u8; 62] = b"0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    let hex = Digest::of(name.as_bytes());
    let bytes = (0..8).filter_map(|at| usize::from_str_radix(&hex[2 * at..2 * at + 2], 16).ok());
    bytes.map(|byte| char::from(DIGITS[byte % 62])).collect()
}

/// Whether a word of a name looks generated.
pub fn is_id(word: &str) -> bool {
    let has = |is: fn(&u8) -> bool| word.bytes().filter(is).count();
    let is_random = has(u8::is_ascii_uppercase) >= 3 && has(u8::is_ascii_lowercase) >= 3;
    let is_numbered =
        word.trim_end_matches(|c: char| c.is_ascii_digit()).contains(|c: char| c.is_ascii_digit());
    word.len() >= 8 && (is_random || is_numbered || has(u8::is_ascii_hexdigit) == word.len())
}

/// Where a server on Linux keeps its streams without a `store_dir`.
#[doc(hidden)]
pub const DEFAULT_STORE: &str = "/tmp/nats/jetstream";

/// Whether a `store_dir` in VARZ is one that a server chooses by itself on Linux, macOS or Windows.
#[doc(hidden)]
pub fn is_default_store(path: &str) -> bool {
    let Some(parent) = path.strip_suffix("jetstream") else { return false };
    let parent = parent.replace('\\', "/");
    let parent = parent.strip_suffix("nats/").unwrap_or(&parent);
    parent == "/tmp/"
        || (parent.starts_with("/var/folders/") && parent.ends_with("/T/"))
        || ["/appdata/local/temp/", "/windows/temp/", "/windows/systemtemp/"]
            .iter()
            .any(|it| parent.to_ascii_lowercase().ends_with(it))
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_peer_id_is_a_digest_of_the_name() {
        assert_eq!(super::peer_id("a1"), "xXtnewpY");
    }
}
