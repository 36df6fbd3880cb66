//! `CONF_007`: a pod is killed before lame duck mode ends.

use nats_hindsight_model::conf::Value;
use nats_hindsight_verdict::configured::{ConfigVerdict, Setup, shown};

use super::one_server::{DEFAULT_LAME_DUCK_DURATION, OneServer, SECOND, step_at};
use crate::check::{Check, Scan};
use crate::internal::{Role, Trouble};
use crate::kit::WITHOUT_REPLIES;
use crate::report::Severity;
use crate::verdict::{Claim, Verb};

pub(super) static CHECK: Check = Check {
    code: "CONF_007",
    slug: "container-does-not-fit",
    title: "the container of a server does not fit its configuration",
    severity: Severity::Info,
    scan: Scan::only_configuration(judge, &[]).finds(Trouble::Configuration).role(Role::Risk),
    page: include_str!("conf_007_container.md"),
    ..WITHOUT_REPLIES
};

fn judge(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    setup.servers.iter().filter_map(|it| grace_period(&OneServer::new(it))).collect()
}

fn grace_period(one: &OneServer<'_>) -> Option<ConfigVerdict> {
    let container = one.config.container.as_ref().filter(|it| it.stops_in_lame_duck_mode)?;
    let (grace, subject) = (container.grace_period.as_ref()?, one.server.subject.clone());
    let (Some(allowed), Some(needed)) =
        (grace.number(), one.number_or("lame_duck_duration", DEFAULT_LAME_DUCK_DURATION))
    else {
        return Some(ConfigVerdict::Unknown(subject));
    };
    if allowed >= needed {
        return Some(ConfigVerdict::Ok(subject));
    }
    let what = format!(
        "a terminationGracePeriodSeconds of {}, below the lame_duck_duration of {}",
        allowed / SECOND,
        shown(&Value::Nanoseconds(needed))
    );
    let step = format!(
        "set terminationGracePeriodSeconds above {}, or shorten lame_duck_duration, whose minimum is 30 seconds",
        needed / SECOND
    );
    let claim =
        Claim::new(Verb::HAVE, what, step_at(&grace.place, &step)).detail("clients are cut off");
    let mut found = one.server.finding("grace_period", Severity::Info, claim).cite_line(
        "terminationGracePeriodSeconds",
        allowed / SECOND,
        &grace.place,
    );
    if let Some(duration) = one.get("lame_duck_duration") {
        found = found.cite(duration);
    }
    Some(found.into())
}
