//! Checks that lack an endpoint they require.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::TableKind;
use nats_hindsight_snapshot::lines::Status;
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use schemars::JsonSchema;
use serde::Serialize;

use super::epoch::EpochSurvey;
use super::servers::ServerSurvey;
use crate::check::Check;
use crate::verdict::Reason;

/// A check that cannot judge, because none of the endpoints that it needs was answered, or none in full.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Blind {
    /// Code of the check.
    pub code: &'static str,
    /// Slug of the check.
    pub slug: &'static str,
    /// The endpoints. One of them would be enough.
    pub needs: Vec<&'static str>,
    /// How the requests to them went.
    pub why: String,
    /// What to do about it.
    pub cure: String,
    /// Epochs concerned.
    pub epochs: Vec<usize>,
}

/// Endpoints of which one would be enough, and those among them whose rows a check reads.
type Need = (&'static [Endpoint], Endpoints);

/// Lists each check and group of endpoints once, with all epochs in which the requests went the same way.
pub(super) fn blind(epochs: &[EpochSurvey], checks: &[&'static Check]) -> Vec<Blind> {
    // Many checks need the same, and there may be many epochs.
    let mut known: BTreeMap<Need, Vec<Lack>> = BTreeMap::new();
    let mut blind = Vec::new();
    for check in checks {
        for group in check.required {
            let need = (*group, rows_of(check, group));
            let lacks = known.entry(need).or_insert_with(|| lacks(epochs, need));
            blind.extend(lacks.iter().map(|lack| Blind {
                code: check.code,
                slug: check.slug,
                needs: group.iter().map(Endpoint::as_str).collect(),
                why: lack.why.clone(),
                cure: lack.cure.clone(),
                epochs: lack.epochs.clone(),
            }));
        }
    }
    blind
}

/// What is missing in some epochs.
struct Lack {
    why: String,
    cure: String,
    epochs: Vec<usize>,
}

fn lacks(epochs: &[EpochSurvey], (group, rows): Need) -> Vec<Lack> {
    let mut lacks: Vec<Lack> = Vec::new();
    let is_lacking = |epoch: &&EpochSurvey| {
        !group.iter().any(|e| is_answered(epoch, e) && !is_partial(epoch, e, rows))
    };
    for epoch in epochs.iter().filter(is_lacking) {
        let partial = group.iter().find(|e| is_partial(epoch, e, rows));
        let why = match partial {
            Some(endpoint) => format!("only services were asked for: {endpoint}"),
            None => outcomes(epoch, group),
        };
        match lacks.iter_mut().find(|lack| lack.why == why) {
            Some(lack) => lack.epochs.push(epoch.index),
            None => lacks.push(Lack {
                cure: partial.map_or_else(|| cure(epoch, group), profile_with),
                why,
                epochs: vec![epoch.index],
            }),
        }
    }
    lacks
}

/// Whether an endpoint was answered. "No responders" is an answer of the server, too.
fn is_answered(epoch: &EpochSurvey, endpoint: &Endpoint) -> bool {
    let answers = [Status::Ok, Status::Partial, Status::NoResponders];
    if let Some(outcomes) = epoch.requests.get(endpoint.as_str()) {
        return answers.iter().any(|status| outcomes.contains_key(status.as_str()));
    }
    // An archive has replies about single accounts, and no record of their requests.
    let has_reply = |server: &ServerSurvey| {
        server.answers.get(endpoint.as_str()).is_some_and(|how| how == Status::Ok.as_str())
    };
    !epoch.is_saved && epoch.servers.values().any(has_reply)
}

/// The endpoints of a group whose lists of connections the check reads row by row.
fn rows_of(check: &Check, group: &'static [Endpoint]) -> Endpoints {
    let tables = [TableKind::Connections, TableKind::ClosedConnections];
    let is_read = |endpoint: &&Endpoint| {
        let mut columns = check.columns().iter();
        columns
            .any(|column| tables.contains(&column.table) && column.table.endpoint() == **endpoint)
    };
    group.iter().filter(is_read).collect()
}

/// Whether the rows of all connections are wanted, and only those of services were asked for.
fn is_partial(epoch: &EpochSurvey, endpoint: &Endpoint, rows: Endpoints) -> bool {
    rows.contains(endpoint) && is_answered(epoch, endpoint) && epoch.of_services.contains(endpoint)
}

/// The profile that records all connections.
fn profile_with(endpoint: &Endpoint) -> String {
    let profile = if *endpoint == Endpoint::CONNZ { "full" } else { "standard" };
    format!("record with --profile {profile}, which has those of all clients")
}

/// How the requests to some endpoints went, in words.
fn outcomes(epoch: &EpochSurvey, group: &[Endpoint]) -> String {
    let no_request = match (epoch.whole, epoch.interrupted) {
        (true, false)
            if epoch.is_saved && epoch.streams.is_some() && group.contains(&Endpoint::JSZ) =>
        {
            "only the streams and consumers in the input are judged; no reply"
        }
        (true, false) if epoch.is_saved => "no reply",
        (true, false) => "not asked",
        (true, true) => "the collector was interrupted",
        (false, _) => "not asked, or lost with the damage",
    };
    let mut endpoints: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for endpoint in group {
        let statuses: Vec<String> = epoch
            .requests
            .get(endpoint.as_str())
            .into_iter()
            .flat_map(|outcomes| outcomes.keys())
            .map(|status| status.replace('_', " "))
            .collect();
        let outcome = if statuses.is_empty() { no_request.to_owned() } else { statuses.join(", ") };
        endpoints.entry(outcome).or_default().push(endpoint.as_str());
    }
    let parts: Vec<String> = endpoints
        .iter()
        .map(|(outcome, endpoints)| format!("{outcome}: {}", endpoints.join(", ")))
        .collect();
    parts.join("; ")
}

/// What to do about it. The outcome that is nearest to an answer decides.
fn cure(epoch: &EpochSurvey, group: &[Endpoint]) -> String {
    if !epoch.whole {
        return "get the whole file: this one is cut or damaged".to_owned();
    }
    let mut causes = epoch.causes.iter().filter(|(endpoint, _)| group.contains(endpoint));
    let of_cause = causes.find_map(|(_, cause)| Reason::of_cause(*cause));
    if let Some(reason) = of_cause.or(epoch.interrupted.then_some(Reason::Interrupted)) {
        return reason.cure().to_owned();
    }
    let outcome = |status: Status| {
        group.iter().find(|endpoint| {
            let outcomes = epoch.requests.get(endpoint.as_str());
            outcomes.is_some_and(|outcomes| outcomes.contains_key(status.as_str()))
        })
    };
    let names: Vec<&str> = group.iter().map(Endpoint::as_str).collect();
    let services = group.iter().any(|endpoint| endpoint.as_str().starts_with("SRV_"));
    if outcome(Status::Denied).is_some() && services {
        return "allow the user of the account to publish to $SRV.> and to subscribe to its inbox"
            .to_owned();
    }
    if let Some(endpoint) = outcome(Status::Denied) {
        return format!("allow the user to publish to $SYS.REQ.SERVER.*.{endpoint}");
    }
    if outcome(Status::NotSupported).is_some() {
        return "upgrade the servers: they are too old to have this endpoint".to_owned();
    }
    if outcome(Status::TooLarge).is_some() {
        return "record with --profile light: the replies were larger than 64 MiB".to_owned();
    }
    if outcome(Status::Timeout).is_some() || outcome(Status::Malformed).is_some() {
        return "check the servers, which did not answer in time, and record again; if they are \
                only slow, set a longer --timeout"
            .to_owned();
    }
    if services {
        return "record with a connection to the account of the services (--account-server or \
                --account-context)"
            .to_owned();
    }
    if epoch.is_saved {
        return format!(
            "ask for {} of every server, or record with `hindsight collect`",
            names.join(" or ")
        );
    }
    if epoch.pages.is_some() {
        return format!(
            "record with `hindsight collect`: this archive has no {}",
            names.join(", ")
        );
    }
    if epoch.asked_servers {
        return format!("record with --with {}", names.join(","));
    }
    "record with a system account connection (--server or --context) or with --http".to_owned()
}
