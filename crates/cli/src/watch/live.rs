//! Runs the collector beside the judging.

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;

use nats_hindsight_collector::{CollectError, EpochSummary, Settings, Watch};
use nats_hindsight_model::intake::Intake;

use crate::error::{CliError, print_message};
use crate::sources;

/// Hands over each epoch, and waits until it is judged.
struct Handover {
    written: SyncSender<EpochSummary>,
    judged: Mutex<Receiver<bool>>,
    more: AtomicBool,
}

impl Watch for Handover {
    fn epoch_written(&self, summary: &EpochSummary) {
        // If nobody listens or answers any more, there is nothing left to record for.
        let told = self.written.send(summary.clone());
        let judged = self.judged.lock().unwrap_or_else(PoisonError::into_inner);
        let more = told.is_ok() && judged.recv().unwrap_or(false);
        self.more.store(more, Ordering::Relaxed);
    }

    fn wants_more(&self) -> bool {
        self.more.load(Ordering::Relaxed)
    }

    fn warn(&self, text: &str) {
        print_message("warning", text);
    }
}

/// Records as the settings say, and calls `judge` with the file and the summary of each epoch. `judge` says
/// whether to go on. Returns how the run ended.
pub(crate) fn each_epoch(
    settings: &Settings,
    mut judge: impl FnMut(&Intake, &EpochSummary) -> Result<bool, CliError>,
) -> Result<Result<(), CollectError>, CliError> {
    let (written, summaries) = mpsc::sync_channel::<EpochSummary>(0);
    let (answer, judged) = mpsc::channel();
    let handover = Handover { written, judged: Mutex::new(judged), more: AtomicBool::new(true) };
    thread::scope(|scope| {
        let run = scope.spawn(move || nats_hindsight_collector::run(settings, Arc::new(handover)));
        let mut failed = Ok(());
        for summary in summaries {
            let path = Path::new(&summary.place).as_os_str().to_owned();
            let more = sources::open_paths(&[path]).and_then(|intake| judge(&intake, &summary));
            let go_on = matches!(more, Ok(true));
            if let Err(error) = more {
                failed = Err(error);
            }
            // The run has ended if nobody takes the answer.
            let _ = answer.send(go_on);
        }
        let ended = run.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
        failed.map(|()| ended.map(drop))
    })
}
