//! Opens a page in the browser of the user.

use std::ffi::OsString;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::error::{CliError, print_message};

/// The program that opens a file with its default application. On Windows, `start` would need a
/// shell, which interprets characters in the path.
const OPENER: &str = if cfg!(windows) {
    "explorer.exe"
} else if cfg!(target_os = "macos") {
    "open"
} else {
    "xdg-open"
};

/// Writes a page to a temporary file and opens it. The file stays, because the browser reads it when
/// we are gone.
pub(super) fn open(page: &str) -> Result<(), CliError> {
    let path = write(page)
        .map_err(|source| CliError::Write { what: "a temporary file".to_owned(), source })?;
    // BROWSER lists commands, separated like the entries of PATH.
    let chosen = std::env::var_os("BROWSER").unwrap_or_default();
    let browsers = std::env::split_paths(&chosen).chain([PathBuf::from(OPENER)]);
    let mut commands = browsers.filter_map(|browser| command(browser.to_str()?, &path));
    let starts = |mut command: Command| {
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn().is_ok()
    };
    if commands.any(starts) {
        print_message("report", &path.display().to_string());
    } else {
        print_message("report", &format!("open {} in a browser", path.display()));
    }
    Ok(())
}

/// Writes a new file that only we can read. It never follows a link that another user made.
fn write(page: &str) -> io::Result<PathBuf> {
    let mut file = tempfile::Builder::new().prefix("hindsight-").suffix(".html").tempfile()?;
    file.write_all(page.as_bytes())?;
    Ok(file.into_temp_path().keep()?)
}

/// The command for an entry of BROWSER: a program and its options. The page takes the place of `%s`,
/// or else comes last.
fn command(browser: &str, page: &Path) -> Option<Command> {
    let (program, options) = split(browser.trim())?;
    let mut command = Command::new(program);
    for option in options.split_whitespace() {
        let Some((before, after)) = option.split_once("%s") else {
            command.arg(option);
            continue;
        };
        let mut with_page = OsString::from(before);
        with_page.extend([page.as_os_str(), after.as_ref()]);
        command.arg(with_page);
    }
    if !options.contains("%s") {
        command.arg(page);
    }
    Some(command)
}

/// Separates the program from its options. On Windows and macOS, its path usually has spaces.
fn split(browser: &str) -> Option<(&str, &str)> {
    let spaces = browser.match_indices(char::is_whitespace).map(|(at, _)| at);
    let ends: Vec<usize> = spaces.chain([browser.len()]).collect();
    let of_file = ends.iter().rfind(|end| Path::new(&browser[..**end]).is_file());
    let end = *of_file.or(ends.first())?;
    (end > 0).then(|| browser.split_at(end))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(browser: &str) -> Vec<String> {
        let Some(command) = command(browser, Path::new("a page.html")) else { return Vec::new() };
        let all = std::iter::once(command.get_program()).chain(command.get_args());
        all.map(|word| word.to_string_lossy().into_owned()).collect()
    }

    #[test]
    fn the_page_is_one_argument() {
        assert_eq!(words("firefox --new-tab"), ["firefox", "--new-tab", "a page.html"]);
        assert_eq!(words(" chrome --app=%s -x"), ["chrome", "--app=a page.html", "-x"]);
        assert!(words(" ").is_empty());
    }

    #[test]
    fn the_path_of_a_browser_may_have_spaces() {
        let folder = tempfile::tempdir().unwrap();
        let program = folder.path().join("Google Chrome");
        std::fs::write(&program, "").unwrap();
        let program = program.to_str().unwrap();
        assert_eq!(
            words(&format!("{program} --incognito")),
            [program, "--incognito", "a page.html"]
        );
    }
}
