//! Discards unfinished output when a command is interrupted.

use std::io;
use std::thread;

use nats_hindsight_files::abandon_and_exit;

use crate::error::{CliError, print_message};

/// Exit codes, as a shell reports these signals.
const INTERRUPTED: i32 = 130;
#[cfg(unix)]
const TERMINATED: i32 = 143;

/// From here on, Ctrl-C and SIGTERM remove the temporary files before they end the process. The
/// collector handles signals itself, so this is for commands that do not record.
pub(crate) fn discard_output_on_signal() -> Result<(), CliError> {
    let start = || -> io::Result<()> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_io().build()?;
        let signal = {
            let _inside = runtime.enter();
            listen()?
        };
        let wait = move || {
            let code = runtime.block_on(signal);
            print_message("interrupted", "unfinished output is discarded");
            abandon_and_exit(code)
        };
        thread::Builder::new().spawn(wait).map(drop)
    };
    start().map_err(|error| CliError::Usage(format!("cannot listen for signals: {error}")))
}

#[cfg(unix)]
fn listen() -> io::Result<impl Future<Output = i32>> {
    use tokio::signal::unix::{SignalKind, signal};
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    // With a handler for this signal, exceeding `ulimit -f` is a write error like a full disk.
    drop(signal(SignalKind::from_raw(rustix::process::Signal::XFSZ.as_raw()))?);
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => INTERRUPTED,
            _ = terminate.recv() => TERMINATED,
        }
    })
}

#[cfg(windows)]
fn listen() -> io::Result<impl Future<Output = i32>> {
    let mut interrupt = tokio::signal::windows::ctrl_c()?;
    Ok(async move {
        interrupt.recv().await;
        INTERRUPTED
    })
}
