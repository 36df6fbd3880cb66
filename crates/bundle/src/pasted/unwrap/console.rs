//! Repairs UTF-8 that a Windows console decoded with its own code page before the text was saved.

use std::collections::BTreeMap;

use encoding_rs::WINDOWS_1252;

use crate::encoding::{CP437, CP850};
use crate::pasted::text::holds;

/// Characters that NATS and its tools print. Their garbled forms occur in no language, so they prove the mistake.
const WITNESSES: [&str; 5] = ["µs", "─", "│", "…", "\u{feff}"];

pub(super) fn repair(text: &str) -> Option<String> {
    if text.is_ascii() {
        return None;
    }
    let upper: Vec<u8> = (0x80..=0xff).collect();
    let windows = WINDOWS_1252.decode_without_bom_handling(&upper).0;
    let mut repaired: Option<String> = None;
    for page in [CP437, CP850, &windows] {
        let page: Vec<char> = page.chars().collect();
        let garble =
            |byte: u8| byte.checked_sub(0x80).map_or(byte.into(), |at| page[usize::from(at)]);
        let text = repaired.as_deref().unwrap_or(text);
        if WITNESSES.iter().any(|sign| holds(text, &sign.bytes().map(garble).collect::<String>())) {
            repaired = Some(restore(text, &page.iter().copied().zip(0x80..=0xff).collect()));
        }
    }
    repaired
}

/// Restores each run of characters whose bytes in the code page are UTF-8. Other runs were not garbled.
fn restore(mut text: &str, page: &BTreeMap<char, u8>) -> String {
    let mut restored = String::with_capacity(text.len());
    while let Some(start) = text.bytes().position(|byte| !byte.is_ascii()) {
        restored.push_str(&text[..start]);
        let rest = &text[start..];
        let (run, rest) =
            rest.split_at(rest.bytes().position(|byte| byte.is_ascii()).unwrap_or(rest.len()));
        let bytes: Option<Vec<u8>> = run.chars().map(|c| page.get(&c).copied()).collect();
        restored
            .push_str(bytes.as_deref().and_then(|bytes| str::from_utf8(bytes).ok()).unwrap_or(run));
        text = rest;
    }
    restored + text
}

#[cfg(test)]
mod tests {
    use super::repair;

    #[test]
    fn tables_are_restored_from_each_code_page() {
        let table = "╭──┬──╮ │ 5µs │";
        for garbled in [
            "Γò¡ΓöÇΓöÇΓö¼ΓöÇΓöÇΓò« Γöé 5┬╡s Γöé",
            "Ôò¡ÔöÇÔöÇÔö¼ÔöÇÔöÇÔò« Ôöé 5┬Ás Ôöé",
            "â•\u{ad}â”€â”€â”¬â”€â”€â•® â”‚ 5Âµs â”‚",
        ] {
            assert_eq!(repair(garbled).as_deref(), Some(table));
        }
        assert_eq!(repair(table), None);
    }
}
