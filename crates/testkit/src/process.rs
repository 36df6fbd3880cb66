//! Child processes that never outlive the test, even if it panics, is killed or hangs.

use std::fs::File;
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use std::os::unix::process::CommandExt;

use rustix::process::{Pid, Signal, kill_process};

use crate::error::{KitError, Result, io, io_at};
use crate::wait::wait_until;

/// No process lives longer than these seconds. That is enough for every test.
static LIFETIME: AtomicU64 = AtomicU64::new(15 * 60);

/// Lets processes that are started from now on live for this long, for recordings that take hours.
pub(crate) fn live_for(time: Duration) {
    LIFETIME.fetch_max(time.as_secs(), Ordering::Relaxed);
}

/// Processes obey a stop signal long before this.
const STANDS: Duration = Duration::from_secs(10);

/// `cat` ends when this process ends for any reason, because only this process holds the other side
/// of the pipe. `timeout` ends `cat` when the lifetime is over. Either way the guarded process is
/// killed.
const GUARD: &str = r#"timeout -s KILL "$2" cat >/dev/null; kill -KILL "$1" 2>/dev/null"#;

/// One child process with the guard that ends it if this process cannot.
#[derive(Debug)]
pub struct Process {
    name: String,
    child: Child,
    guard: Child,
    ended: Option<ExitStatus>,
}

impl Process {
    /// Starts `command` in a process group of its own, so that Ctrl-C reaches only the test.
    ///
    /// # Errors
    /// If it cannot be started.
    pub fn spawn(name: &str, command: &mut Command) -> Result<Process> {
        let child = command.process_group(0).spawn().map_err(io(format!("cannot start {name}")))?;
        match guard(child.id()) {
            Ok(guard) => Ok(Process { name: name.to_owned(), child, guard, ended: None }),
            Err(error) => {
                let mut child = child;
                end(&mut child);
                Err(error)
            }
        }
    }

    /// The same for a server, whose standard error is appended to a log file.
    pub(crate) fn spawn_logged(name: &str, command: &mut Command, log: &Path) -> Result<Process> {
        let file = File::options().create(true).append(true).open(log);
        let file = file.map_err(io_at("cannot write", log))?;
        Self::spawn(name, command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(file))
    }

    /// The id of the process.
    pub(crate) fn id(&self) -> u32 {
        self.child.id()
    }

    /// The child's output, if it was started with a pipe. Can be taken once.
    pub(crate) fn take_stdout(&mut self) -> Option<std::process::ChildStdout> {
        self.child.stdout.take()
    }

    /// The exit status, if the process has ended.
    pub(crate) fn exited(&mut self) -> Option<ExitStatus> {
        if self.ended.is_none() {
            self.ended = self.child.try_wait().ok().flatten();
        }
        self.ended
    }

    /// Sends a signal to the process, by its own id. After SIGSTOP this waits until every thread
    /// has stopped, because a running thread might still answer.
    ///
    /// # Errors
    /// If the process has ended.
    pub fn signal(&mut self, signal: Signal) -> Result<()> {
        if self.exited().is_some() {
            return Err(KitError::Plan(format!("{} has already ended", self.name)));
        }
        let pid = Pid::from_child(&self.child);
        kill_process(pid, signal).map_err(|errno| KitError::Io {
            what: format!("cannot send {signal:?} to {}", self.name),
            source: errno.into(),
        })?;
        if signal != Signal::STOP {
            return Ok(());
        }
        let threads = format!("/proc/{}/task", self.id());
        wait_until(&format!("{} has stopped", self.name), STANDS, || {
            all_stopped(Path::new(&threads))
        })
    }

    /// Sends SIGTERM and waits until the process has ended.
    pub(crate) fn terminate(&mut self, limit: Duration) -> Result<()> {
        self.signal(Signal::TERM)?;
        self.wait_exit(limit)
    }

    /// Waits until the process ends by itself.
    ///
    /// # Errors
    /// If it does not end in time.
    pub fn wait_exit(&mut self, limit: Duration) -> Result<()> {
        let what = format!("{} ends", self.name);
        wait_until(&what, limit, || self.exited().map(drop).ok_or_else(|| "it runs".to_owned()))
    }

    /// Sends SIGKILL and waits until the system has removed the process.
    pub fn kill(&mut self) {
        end(&mut self.child);
        let _ = self.exited();
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // End the guard first: afterwards another process may get this process id.
        end(&mut self.guard);
        self.kill();
    }
}

/// Fails with the state of a thread that has not stopped yet. Where the system does not show
/// threads, all count as stopped.
fn all_stopped(threads: &Path) -> std::result::Result<(), String> {
    for thread in std::fs::read_dir(threads).into_iter().flatten().flatten() {
        let stat = std::fs::read_to_string(thread.path().join("stat")).unwrap_or_default();
        // The name in front of the state may contain any character.
        let state = stat.rsplit_once(") ").and_then(|(_, rest)| rest.chars().next());
        if state.is_some_and(|state| state != 'T') {
            return Err(format!("a thread is in state {state:?}"));
        }
    }
    Ok(())
}

fn end(child: &mut Child) {
    // Both fail only if the process has already ended.
    let _ = child.kill();
    let _ = child.wait();
}

fn guard(pid: u32) -> Result<Child> {
    Command::new("sh")
        .args([
            "-c",
            GUARD,
            "guard",
            &pid.to_string(),
            &LIFETIME.load(Ordering::Relaxed).to_string(),
        ])
        .process_group(0)
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .map_err(io("cannot start the guard of a process (sh, timeout)"))
}

/// Runs a tool to its end and returns its output.
pub(crate) fn run(what: &str, command: &mut Command) -> Result<String> {
    let output =
        command.stdin(Stdio::null()).output().map_err(io(format!("cannot start {what}")))?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    let text = [output.stdout, output.stderr].concat();
    Err(KitError::Tool { what: what.to_owned(), output: tail(&String::from_utf8_lossy(&text)) })
}

/// The last lines of a log, for error messages.
pub(crate) fn tail(text: &str) -> String {
    let lines: Vec<&str> = text.trim_end().lines().collect();
    lines[lines.len().saturating_sub(12)..].join("\n")
}

/// The last lines of a log file, empty if there is none.
pub(crate) fn tail_of_file(path: &Path) -> String {
    tail(&std::fs::read_to_string(path).unwrap_or_default())
}
