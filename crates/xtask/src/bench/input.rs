//! Generated inputs, which later runs reuse because generating them is slow.

use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use super::Any;

/// A generated file or folder.
pub(super) struct Input {
    pub(super) path: PathBuf,
    /// Its parameters and its size.
    pub(super) description: String,
}

impl Input {
    /// Reuses `path` if it was completely generated for the same `plan`, which must name every
    /// parameter. Otherwise `generate` writes it and returns the number of bytes of JSON in it.
    pub(super) fn reuse_or_generate(
        path: &Path,
        plan: &str,
        generate: impl FnOnce(&Path) -> Any<u64>,
    ) -> Any<Self> {
        let stamp = path.with_extension("complete");
        let plan = format!("{plan}; ");
        let kept = fs::read_to_string(&stamp).ok();
        if let Some(description) = kept.filter(|kept| kept.starts_with(&plan) && path.exists()) {
            return Ok(Self { path: path.to_owned(), description });
        }
        writeln!(io::stderr(), "generating {}", path.display())?;
        // The stamp goes first and comes back last, so an interrupted run is never reused.
        remove(&stamp)?;
        remove(path)?;
        let json = generate(path)? as f64 / 1e6;
        let stored = stored(path)? as f64 / 1e6;
        let json = if json > 0.0 { format!("{json:.0} MB of JSON, ") } else { String::new() };
        let description = format!("{plan}{json}{stored:.0} MB on disk");
        fs::write(&stamp, &description)?;
        Ok(Self { path: path.to_owned(), description })
    }
}

fn remove(path: &Path) -> io::Result<()> {
    match (path.exists(), path.is_dir()) {
        (false, _) => Ok(()),
        (true, true) => fs::remove_dir_all(path),
        (true, false) => fs::remove_file(path),
    }
}

fn stored(path: &Path) -> io::Result<u64> {
    if path.is_dir() {
        fs::read_dir(path)?.map(|entry| stored(&entry?.path())).sum()
    } else {
        Ok(fs::metadata(path)?.len())
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::Input;

    #[test]
    fn only_a_complete_input_of_the_same_plan_is_reused() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("input");
        let ask_for = |plan: &str, content: &str| {
            let input = Input::reuse_or_generate(&path, plan, |path| {
                fs::write(path, content)?;
                if content == "interrupted" { Err("interrupted".into()) } else { Ok(0) }
            });
            input.map(|input| fs::read_to_string(input.path).unwrap()).ok()
        };
        assert_eq!(ask_for("size 10", "first").unwrap(), "first");
        assert_eq!(ask_for("size 10", "second").unwrap(), "first");
        assert_eq!(ask_for("size 1", "third").unwrap(), "third");
        assert_eq!(ask_for("size 2", "interrupted"), None);
        assert_eq!(ask_for("size 1", "fourth").unwrap(), "fourth");
    }
}
