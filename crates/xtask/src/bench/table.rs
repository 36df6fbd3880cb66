//! The results, as the tables of `docs/performance.md`.

use std::io::{self, Write};

use super::contest::Taken;

/// Writes a table. The ratios of each row are relative to the first row of its group.
pub(super) fn write(out: &mut impl Write, caption: &str, groups: &[Vec<Taken>]) -> io::Result<()> {
    writeln!(out, "{caption}.\n")?;
    writeln!(out, "| run | time | processor time | peak memory | time ratio | memory ratio |")?;
    writeln!(out, "|---|--:|--:|--:|--:|--:|")?;
    for group in groups {
        for Taken { name, wall, cpu, memory, .. } in group {
            let megabytes = *memory as f64 / 1e6;
            let ratios = (wall / group[0].wall, *memory as f64 / group[0].memory as f64);
            writeln!(
                out,
                "| {name} | {wall:.2} s | {cpu:.2} s | {megabytes:.0} MB | {:.2} | {:.2} |",
                ratios.0, ratios.1
            )?;
        }
    }
    writeln!(out)
}

#[cfg(test)]
mod tests {
    use super::{Taken, write};

    #[test]
    fn ratios_are_relative_to_the_first_row_of_a_group() {
        let taken = |name: &str, wall, memory| Taken {
            name: name.to_owned(),
            wall,
            cpu: 1.0,
            memory,
            output: "".into(),
        };
        let first = vec![taken("a", 2.0, 8_000_000), taken("b", 5.0, 2_000_000)];
        let mut out = Vec::new();
        write(&mut out, "Input", &[first, vec![taken("c", 7.0, 3_000_000)]]).unwrap();
        let text = String::from_utf8(out).unwrap();
        assert!(text.contains("| b | 5.00 s | 1.00 s | 2 MB | 2.50 | 0.25 |\n"), "{text}");
        assert!(text.contains("| c | 7.00 s | 1.00 s | 3 MB | 1.00 | 1.00 |\n"), "{text}");
    }
}
