//! `CONF_003`: JetStream is off, or its store does not last or does not fit its volume.

use nats_hindsight_model::conf::{FlawKind, Form, Mount, Origin, Setting, Value};
use nats_hindsight_model::names::{DEFAULT_STORE, is_default_store};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_verdict::configured::{ConfigFinding, shown};

use super::one_server::{OneServer, judge_each, step_at};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_SERVERS, Outcome, RowCheck, Seen, scan};
use crate::logged::temporary_store::{self, COPY_FIRST, KEEP};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "CONF_003",
    slug: "jetstream-off-or-at-risk",
    title: "JetStream is off, or its store is at risk",
    category: "Consistency",
    scan: scan::<DefaultStore>()
        .and_logs(temporary_store::warned)
        .and_configuration(|setup| judge_each(setup, judge))
        .finds(Trouble::Configuration)
        .or_by_kind(&[
            (temporary_store::KIND, Trouble::StoreSetting),
            ("no_volume", Trouble::StoreSetting),
        ])
        .role(Role::Risk),
    page: include_str!("conf_003_jetstream_at_risk.md"),
    ..ON_SERVERS
};

/// Directories that a reboot or a cleanup job empties.
const TEMPORARY: [&str; 4] = ["/tmp", "/var/tmp", "/private/tmp", "/dev/shm"];

fn judge(one: &OneServer<'_>) -> Vec<ConfigFinding> {
    if !one.is_on("jetstream") {
        return off_on_server(one).into_iter().collect();
    }
    [off_in_accounts(one), store(one), above_claim(one)].into_iter().flatten().collect()
}

/// The global account only has JetStream as long as there is no other ordinary account.
fn off_in_accounts(one: &OneServer<'_>) -> Option<ConfigFinding> {
    let system = one.system_name()?;
    let ordinary: Vec<&Setting> = one.accounts()?.iter().filter(|it| it.name != system).collect();
    if ordinary
        .iter()
        .filter_map(|it| it.get("jetstream"))
        .any(|it| it.value != Value::Switch(false))
    {
        return None;
    }
    let meant_as_system = one.undeclared_system_account();
    let for_clients = ordinary.iter().copied().find(|it| Some(*it) != meant_as_system);
    let account = for_clients.or(meant_as_system)?;
    let step = if for_clients.is_some() {
        step_at(
            &account.place,
            "add jetstream: enabled to each account that needs streams, such as ",
        )
        .name(&account.name)
    } else {
        step_at(&account.place, "declare ").name(&account.name).text(" as the system_account; as an ordinary account, it turns JetStream off for the global account")
    };
    let claim = Claim::new(Verb::HAVE, "no account with JetStream enabled", step)
        .detail("requests fail with error 10039 or find no responders");
    Some(
        one.server
            .finding("off_in_accounts", Severity::Warning, claim)
            .cite(account)
            .cite(one.get("jetstream")?),
    )
}

fn off_on_server(one: &OneServer<'_>) -> Option<ConfigFinding> {
    let may_have_flag = one.runs_with_unknown_flags() && reported_store(one) != Some("");
    if !one.is_off("jetstream") || !one.has_no_links() || may_have_flag {
        return None;
    }
    let account = one
        .list("accounts")
        .iter()
        .find(|it| it.get("jetstream").is_some_and(|it| it.value == Value::Switch(true)))?;
    let switch = account.get("jetstream")?;
    let what = Phrase::from("JetStream turned off, although account ")
        .name(&account.name)
        .text(" enables it");
    let step = Phrase::from("enable jetstream with a store_dir at the top level too, because ")
        .name(&switch.place.to_string())
        .text(" only lets the account use it");
    let claim = one.unless_flag(Claim::new(Verb::HAVE, what, step), "-js");
    Some(one.server.finding("off_on_server", Severity::Warning, claim).cite(switch))
}

/// The directory in VARZ, which is empty without JetStream.
fn reported_store<'a>(one: &OneServer<'a>) -> Option<&'a str> {
    let values =
        one.server.processes.iter().map(|it| &it.server.values).find(|it| !it.is_empty())?;
    if !values.contains_key(server::JS_MAX_STORAGE.declared().path) {
        return Some("");
    }
    values.get(server::JS_STORE_DIR.declared().path)?.as_str().filter(|it| !it.is_empty())
}

/// The directory that the server writes to, if it is an absolute path.
fn directory(one: &OneServer<'_>) -> Option<String> {
    if one.lacks("jetstream.store_dir") {
        // With both limits, the server leaves `nats` out of its default directory.
        let has_limits = ["jetstream.max_file_store", "jetstream.max_memory_store"]
            .iter()
            .all(|it| one.number_or(it, 0) > Some(0));
        return Some(if has_limits { "/tmp/jetstream" } else { DEFAULT_STORE }.to_owned());
    }
    let path = one.get("jetstream.store_dir")?.text()?;
    (path.starts_with('/') && !path.contains("/..")).then(|| format!("{path}/jetstream"))
}

fn is_inside(path: &str, directory: &str) -> bool {
    let is_name = |part: &&str| !matches!(*part, "" | ".");
    let mut parts = path.split('/').filter(is_name);
    directory.split('/').filter(is_name).all(|it| parts.next() == Some(it))
}

fn mounts<'a>(one: &OneServer<'a>) -> &'a [Mount] {
    one.config.container.as_ref().map_or(&[], |it| &it.mounts)
}

fn mount_of<'a>(one: &OneServer<'a>, directory: &str) -> Option<&'a Mount> {
    mounts(one).iter().filter(|it| is_inside(directory, &it.path)).max_by_key(|it| it.path.len())
}

fn store(one: &OneServer<'_>) -> Option<ConfigFinding> {
    let directory = directory(one)?;
    let mount = mount_of(one, &directory);
    let is_memory_only = one.get("jetstream.max_file_store").and_then(Setting::number) == Some(0);
    if is_memory_only || mount.is_some_and(|it| it.is_persistent) {
        return None;
    }
    let Some(setting) = one.get("jetstream.store_dir") else { return no_store_dir(one) };
    let what = Phrase::from("JetStream data in the store_dir ").name(setting.text()?);
    if TEMPORARY.iter().any(|it| is_inside(&directory, it)) {
        let claim = Claim::new(KEEP, what.text(", which is temporary"), move_step(one, setting))
            .then(COPY_FIRST)
            .concluded(temporary_store::UNLESS_MOUNTED);
        return Some(
            one.server.finding(temporary_store::KIND, Severity::Warning, claim).cite(setting),
        );
    }
    if one.config.container.is_none() || (mount.is_none() && !one.is_complete) {
        return None;
    }
    let step = match mount {
        Some(mount) => step_at(&mount.place, "use a persistent volume"),
        None if one.config.form == Form::HelmValues => {
            step_at(&setting.place, "enable config.jetstream.fileStore.pvc for this directory")
        }
        None => move_step(one, setting),
    };
    let claim = Claim::new(KEEP, what.text(", which is on no persistent volume"), step)
        .detail("the streams are lost when the container or pod is replaced")
        .then(COPY_FIRST);
    Some(one.server.finding("no_volume", Severity::Warning, claim).cite(setting))
}

fn move_step(one: &OneServer<'_>, setting: &Setting) -> Phrase {
    let name = if setting.origin == Origin::Flag { "-sd" } else { "store_dir" };
    let step =
        step_at(&setting.place, &format!("set {name} to a directory on a persistent volume"));
    match mounts(one).iter().filter(|it| it.is_persistent).collect::<Vec<_>>()[..] {
        [only] => step.text("; the container has one at ").name(&only.path),
        [] if one.config.container.is_some() => {
            step.text(", and mount that volume in the container")
        }
        _ => step,
    }
}

fn no_store_dir(one: &OneServer<'_>) -> Option<ConfigFinding> {
    let is_confirmed = reported_store(one).is_some_and(is_default_store);
    // VARZ or the log shows what the flags have made of it.
    if one.runs_with_unknown_flags() && !is_confirmed {
        return None;
    }
    let jetstream = one.get("jetstream")?;
    let mut claim = Claim::new(
        KEEP,
        "JetStream data in a temporary directory, because store_dir is not set",
        move_step(one, jetstream),
    )
    .detail(temporary_store::EFFECT)
    .then(COPY_FIRST);
    if !is_confirmed {
        claim = one.unless_flag(claim, "-sd");
    }
    if one.config.flaws.iter().any(|it| matches!(&it.kind, FlawKind::Replaced { lost, .. } if lost.iter().any(|it| it == "jetstream.store_dir"))) {
        claim = claim.same_as("CONF_002");
    }
    Some(one.server.finding(temporary_store::KIND, Severity::Warning, claim).cite(jetstream))
}

/// A limit that equals the claim is the default of the chart.
fn above_claim(one: &OneServer<'_>) -> Option<ConfigFinding> {
    let (limit, mount) = (one.get("jetstream.max_file_store")?, mount_of(one, &directory(one)?)?);
    let (allowed, size) = (limit.number()?, mount.claim_bytes?);
    if allowed <= size {
        return None;
    }
    let size = shown(&Value::Bytes(size));
    let what = format!("a max_file_store of {} on a volume claim of {size}", shown(&limit.value));
    let step = step_at(
        &limit.place,
        "lower max_file_store to fit the volume, or expand the volume if streams already use or reserve more",
    );
    let claim = Claim::new(Verb::HAVE, what, step)
        .detail("the disk fills up before the limit applies")
        .concluded("the volume may have been expanded since it was claimed");
    Some(one.server.finding("above_claim", Severity::Warning, claim).cite(limit).cite_line(
        "volume claim",
        size,
        &mount.place,
    ))
}

struct DefaultStore;

impl RowCheck for DefaultStore {
    type Table = Server;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[server::JS_STORE_DIR.declared(), server::JS_MAX_STORAGE.declared()];

    fn judge(server: &Seen<'_, Server>, (): &mut (), _: &Judging<'_>) -> Judged {
        let row = server.row()?;
        if !matches!(row.get(server::JS_MAX_STORAGE), Ok(1..)) {
            return Ok(Outcome::NotApplicable);
        }
        if !is_default_store(&row.get(server::JS_STORE_DIR)?) {
            return Ok(Outcome::Ok);
        }
        Bad::of(Severity::Warning, temporary_store::claim()).kind(temporary_store::KIND).into()
    }
}
