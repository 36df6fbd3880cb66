//! `hindsight query` is a program of its own, because it takes ten minutes to build.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use crate::error::CliError;

const PROGRAM: &str = "hindsight-query";

/// Runs the program that is beside this one, or else the first one on the path.
pub(crate) fn run(
    mut arguments: Vec<OsString>,
    own_checks: Option<PathBuf>,
) -> Result<ExitCode, CliError> {
    // An option before the command is for it as well.
    let own_checks = own_checks.map(|folder| ["--own-checks".into(), folder.into()]);
    arguments.extend(own_checks.into_iter().flatten());
    let name = format!("{PROGRAM}{}", env::consts::EXE_SUFFIX);
    let beside = env::current_exe().ok().and_then(|own| Some(own.parent()?.to_owned()));
    let path = env::var_os("PATH").unwrap_or_default();
    // An entry without a beginning means the folder that the user is in, which may be anybody's.
    let on_path = env::split_paths(&path).filter(|folder| folder.is_absolute());
    let found = beside.into_iter().chain(on_path).map(|folder| folder.join(&name));
    let program = found.into_iter().find(|program| program.is_file()).ok_or_else(missing)?;
    let ended = Command::new(&program).args(arguments).status();
    let ended = ended.map_err(|error| unusable(&program, &error))?;
    let code = ended.code().and_then(|code| u8::try_from(code).ok());
    Ok(code.map_or(ExitCode::FAILURE, ExitCode::from))
}

fn missing() -> CliError {
    CliError::Usage(format!(
        "{PROGRAM} is not installed; build it with `cargo install --locked --path query` in the source, or put it \
         beside `hindsight`"
    ))
}

fn unusable(program: &Path, error: &std::io::Error) -> CliError {
    CliError::Usage(format!("cannot run {}: {error}", program.display()))
}
