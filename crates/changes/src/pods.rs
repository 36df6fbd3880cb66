//! The starts and ends that the pods of a system remember.

use nats_hindsight_analyzer::report::{Sentence, SystemReport};

use crate::timeline::{Happened, Kind};

pub(crate) fn of(system: &SystemReport) -> Vec<Happened> {
    let mut all = Vec::new();
    for row in system.platform.iter().flat_map(|platform| &platform.pods) {
        let mut add = |time: Option<&String>, says: Sentence, reason, exit_code| {
            let what = Kind::Pod { pod: row.pod.clone(), reason, exit_code };
            all.extend(time.and_then(|it| it.parse().ok()).map(|time| Happened {
                time,
                system: system.system.clone(),
                says,
                what,
            }));
        };
        let named = || Sentence::from("the container in pod ").name(&row.pod);
        for run in &row.runs {
            add(run.started.as_ref(), named().text(" started"), None, None);
            if let Some(code) = run.exit_code {
                let says =
                    named().text(" ended: ").name(&run.reason).text(&format!(", exit code {code}"));
                add(run.finished.as_ref(), says, Some(run.reason.clone()), Some(code));
            }
        }
    }
    all
}
