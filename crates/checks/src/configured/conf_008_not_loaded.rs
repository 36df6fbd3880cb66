//! `CONF_008`: a server does not run the configuration that the input has for it.

use nats_hindsight_model::conf::{Form, ServerConfig};
use nats_hindsight_verdict::configured::{ConfigFinding, ConfigVerdict, Process, Setup, shown};

use super::reported::{Difference, differences, is_stale};
use crate::check::{Check, Scan};
use crate::internal::{Role, Trouble};
use crate::kit::WITHOUT_REPLIES;
use crate::report::Severity;
use crate::verdict::{Claim, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "CONF_008",
    slug: "configuration-not-loaded",
    title: "a server does not run the configuration that is in its file",
    scan: Scan::only_configuration(judge, &[]).finds(Trouble::Configuration).role(Role::Risk),
    page: include_str!("conf_008_not_loaded.md"),
    ..WITHOUT_REPLIES
};

/// Most settings in a sentence.
const NAMED: usize = 3;

fn judge(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    let mut verdicts = Vec::new();
    for server in setup.servers {
        for process in &server.processes {
            let subject = process.server.subject.clone();
            verdicts.push(if process.has_same_digest == Some(true) {
                ConfigVerdict::Ok(subject)
            } else if !process.is_assumed && is_stale(server.config, process) {
                finding(server.config, process).into()
            } else {
                ConfigVerdict::Unknown(subject)
            });
        }
    }
    verdicts
}

fn finding(config: &ServerConfig, process: &Process<'_>) -> ConfigFinding {
    let differences = differences(config, process);
    let place = differences
        .first()
        .map_or(config.place.file.to_string(), |it| it.declared.place.to_string());
    let step = Phrase::from("decide whether ").name(&place).text(
        " or the running configuration is the intended one, because a restart applies the file",
    );
    let claim = Claim::new(Verb::HAVE, "not loaded its configuration file as it is now", step)
        .together("not loaded their configuration files as they are now")
        .detail(in_words(&differences))
        .then("to apply the file, reload the server and check its log: one setting that cannot be reloaded rejects the whole reload")
        .proven("the server reports what it loaded; nothing shows which side is newer, or whether the file was edited before it was sent");
    // HINT_018 reports a failed reload, and people edit what they paste.
    let is_expected = process.server.has_refused_reload
        || (differences.is_empty() && config.form == Form::Pasted);
    let severity = if is_expected { Severity::Info } else { Severity::Warning };
    let kind = if differences.is_empty() { "digest" } else { "settings" };
    let keys: Vec<&str> = differences.iter().map(|it| it.declared.key.as_str()).collect();
    let mut found = ConfigFinding::new(process.server.subject.clone(), kind, severity, claim)
        .detail("settings", keys);
    for difference in &differences {
        found = found.cite(difference.declared);
    }
    if process.has_same_digest == Some(false) {
        found = found.cite_line("digest", "differs from config_digest", &config.place);
    }
    found
}

fn in_words(differences: &[Difference<'_>]) -> Phrase {
    if differences.is_empty() {
        return "config_digest differs from the digest of the file".into();
    }
    let mut words = Phrase::default();
    for (at, Difference { declared, running }) in differences.iter().take(NAMED).enumerate() {
        let running = shown(running);
        words = words
            .text(&format!("{}{} is ", if at == 0 { "" } else { "; " }, declared.key))
            .name(&shown(&declared.value))
            .text(" in the file and ")
            .name(if running.is_empty() { "unset" } else { &running })
            .text(" on the server");
    }
    words
}
