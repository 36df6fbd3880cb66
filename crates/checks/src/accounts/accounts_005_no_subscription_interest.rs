//! `ACCOUNTS_005`: an import has no subscription interest.
//!
//! No table fits, because the verdict on one account joins its imports with the connections and streams of others.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::epoch::ToldReply;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::rows::tables::account::import;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{
    Account, AccountDetail, Connection, ConnectionPage, Import, JetStream, Source, Stream, stream,
};
use nats_hindsight_model::rows::{Declared, Missing, Row};
use nats_hindsight_snapshot::Endpoint;
use serde_json::{Value, json};
use smol_str::{SmolStr, format_smolstr};

use super::sharing::{Shared, overlaps, with_wildcards};
use crate::check::{Check, Follow, Scan};
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, ClientLists, Hidden, Outcome, account_details, account_names, report};
use crate::report::Severity;
use crate::subjects;
use crate::verdict::{Citation, Claim, Command, Fact, Judging, Phrase, Reason, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "ACCOUNTS_005",
    slug: "no-subscription-interest",
    title: "an import has no subscription interest",
    severity: Severity::Info,
    category: "Consistency",
    subject: "account",
    required: &[&[Endpoint::ACCOUNTZ_DETAIL], &[Endpoint::CONNZ]],
    enriching: &[
        Endpoint::VARZ,
        Endpoint::STATSZ,
        Endpoint::ROUTEZ,
        Endpoint::ACCOUNTZ,
        Endpoint::CONNZ_CLOSED,
        Endpoint::LEAFZ,
        Endpoint::JSZ,
    ],
    thresholds: &[],
    scan: Scan::follow::<NoSubscriptionInterest>().finds(Trouble::Waste).role(Role::Advice),
    page: include_str!("accounts_005_no_subscription_interest.md"),
};

struct NoSubscriptionInterest;

/// The imports of an account that nobody uses. There is nothing to judge without imports.
type Idle = Option<Vec<(Shared, Fact)>>;

/// The imports of all accounts.
struct Facts {
    names: BTreeMap<SmolStr, SmolStr>,
    accounts: BTreeMap<SmolStr, Result<Idle, Reason>>,
    /// Why somebody may use an import and not be seen.
    hidden: Option<Hidden>,
}

/// What is told of each account.
type Details<'a> = BTreeMap<SmolStr, Result<ToldReply<'a, AccountDetail>, Reason>>;

/// The subjects that somebody takes, by account.
type Taken = BTreeMap<SmolStr, BTreeSet<SmolStr>>;

impl Follow for NoSubscriptionInterest {
    type Facts = Facts;
    type State = ();
    const COLUMNS: &'static [&'static Declared] = &[
        import::SUBJECT.declared(),
        import::ACCOUNT.declared(),
        import::KIND.declared(),
        import::LOCAL_SUBJECT.declared(),
        import::INVALID.declared(),
        open::ID.declared(),
        open::KIND.declared(),
        open::NAME.declared(),
        open::ACCOUNT.declared(),
        open::SUBSCRIPTIONS.declared(),
        open::SUBJECTS.declared(),
        stream::SUBJECTS.declared(),
        stream::MIRROR_DELIVER.declared(),
        stream::source::DELIVER.declared(),
    ];

    fn observe(view: &View<'_>) -> Facts {
        let mut hidden = hidden(view);
        let system = view.accountz().iter().filter_map(|list| list.system_account.as_ref());
        let system: BTreeSet<&SmolStr> = system.collect();
        let details = account_details(view);
        let takers = takers(&details, &system);
        let mut taken = taken(view, &takers).unwrap_or_else(|reason| {
            hidden.get_or_insert_with(|| reason.into());
            Taken::new()
        });
        add_forwarded(&details, &system, &mut taken);
        let accounts = details.into_iter().map(|(id, told)| {
            let idle = told.and_then(|told| {
                let server = view.census().servers.get(told.server).map(|s| s.name.clone());
                let server = server.as_deref().unwrap_or(told.server);
                let reply = Citation::data(Endpoint::ACCOUNTZ_DETAIL, server, told.bare);
                let idle = idle(&id, &told.row, &taken, (&system, &reply));
                idle.map_err(|_| Reason::FieldUnseen)
            });
            (id, idle)
        });
        Facts { names: account_names(view), accounts: accounts.into_map(), hidden }
    }

    fn judge((): &mut (), facts: &Facts, out: &mut Judging<'_>) {
        facts.names.iter().for_each(|(id, name)| out.name_account(id, name));
        for (id, idle) in &facts.accounts {
            let judged = match (idle, &facts.hidden) {
                (Err(reason), _) => Err((*reason).into()),
                (Ok(None), _) => Ok(Outcome::NotApplicable),
                // What is in use is seen, whatever else is hidden.
                (Ok(Some(idle)), _) if idle.is_empty() => Ok(Outcome::Ok),
                (Ok(Some(_)), Some(hidden)) => Err(hidden.clone()),
                (Ok(Some(idle)), None) => bad(idle).into(),
            };
            report(subjects::account(id), judged, out);
        }
    }
}

/// Why not all who could take something are seen.
fn hidden(view: &View<'_>) -> Option<Hidden> {
    let told: BTreeSet<&str> = view.rows::<JetStream>().map(|(id, ..)| id).collect();
    let (census, why) = (view.census(), subjects::unheard(view, &Endpoint::JSZ));
    // A stream takes messages without any connection.
    let untold = census.servers.iter().filter(|(id, _)| !told.contains(id.as_str()));
    let untold = untold.map(|(id, server)| (subjects::seat_of(id, server), why));
    Hidden::of_servers(ClientLists::of(view).incomplete().chain(untold))
}

/// The accounts in which somebody has to take what is imported. Only their connections and streams count.
fn takers(details: &Details<'_>, system: &BTreeSet<&SmolStr>) -> BTreeSet<SmolStr> {
    let told = details.iter().filter_map(|(id, told)| Some((id, told.as_ref().ok()?)));
    let imports = told.flat_map(|(id, told)| told.row.below::<Import>().map(move |row| (id, row)));
    let shared = imports.filter_map(|(id, row)| Some((id, Shared::active(&row).ok()?)));
    let shared = shared.filter(|(_, shared)| !system.contains(&shared.account));
    shared.map(|(id, shared)| taker(id, &shared).clone()).collect()
}

/// Messages of a stream come to the account that imports it, and requests to a service go to the other one.
fn taker<'a>(importer: &'a SmolStr, shared: &'a Shared) -> &'a SmolStr {
    if shared.kind == "stream" { importer } else { &shared.account }
}

/// The subjects that connections and streams of some accounts take.
fn taken(view: &View<'_>, takers: &BTreeSet<SmolStr>) -> Result<Taken, Reason> {
    let mut all = Taken::new();
    if takers.is_empty() {
        return Ok(all);
    }
    add_connections(view, takers, &mut all)?;
    for account in view.rows::<JetStream>().flat_map(|(_, _, row)| row.below::<Account>()) {
        let id = account.get(stream::account::ID).map_err(|_| Reason::FieldUnseen)?;
        if !takers.contains(&id) {
            continue;
        }
        all.entry(id).or_default().extend(account.below().flat_map(|row| taken_by_stream(&row)));
    }
    Ok(all)
}

/// The subjects of a stream, and those on which the server receives the messages of its mirror or sources.
fn taken_by_stream(row: &Row<'_, Stream>) -> Vec<SmolStr> {
    let sources = row.below::<Source>().filter_map(|source| source.text(stream::source::DELIVER));
    let prefixes = sources.chain(row.text(stream::MIRROR_DELIVER)).filter(|it| !it.is_empty());
    let mut subjects = row.get(stream::SUBJECTS).map(|names| names.to_vec()).unwrap_or_default();
    subjects.extend(prefixes.map(|prefix| format_smolstr!("{prefix}.>")));
    subjects
}

/// Adds what an account passes on through another import. The last import of such a chain is judged.
fn add_forwarded(details: &Details<'_>, system: &BTreeSet<&SmolStr>, all: &mut Taken) {
    for (id, told) in details {
        for row in told.iter().flat_map(|told| told.row.below::<Import>()) {
            let Ok(shared) = Shared::active(&row) else { continue };
            if system.contains(&shared.account) || shared.account == *id {
                continue;
            }
            if shared.kind == "stream" {
                all.entry(shared.account).or_default().insert(shared.subject);
            } else if let Some(local) = row.text(import::LOCAL_SUBJECT) {
                all.entry(id.clone()).or_default().insert(with_wildcards(local));
            }
        }
    }
}

fn add_connections(
    view: &View<'_>,
    takers: &BTreeSet<SmolStr>,
    all: &mut Taken,
) -> Result<(), Reason> {
    let rows = || {
        let pages = view.replies::<ConnectionPage>();
        pages.flat_map(|page| page.row.below::<Connection>().map(move |row| (page.server, row)))
    };
    // Servers that are asked for accounts leave out only `$G`, which imports nothing (`Connz` in monitor.go).
    let names_accounts = rows().any(|(_, row)| row.text(open::ACCOUNT).is_some());
    let unseen = |_: Missing| Reason::FieldUnseen;
    for (server, row) in rows() {
        if row.get(open::SUBSCRIPTIONS).map_err(unseen)? == 0 {
            continue;
        }
        match view.account_of(server, &row) {
            Some(account) if takers.contains(&account) => {
                let subjects = row.get(open::SUBJECTS).map_err(unseen)?;
                if subjects.is_empty() {
                    return Err(Reason::NotAsked);
                }
                all.entry(account).or_default().extend(subjects.iter().cloned());
            }
            None if !names_accounts => return Err(Reason::NotAsked),
            _ => {}
        }
    }
    Ok(())
}

/// The imports of an account that nobody uses.
fn idle(
    id: &SmolStr,
    row: &Row<'_, AccountDetail>,
    taken: &Taken,
    (system, reply): (&BTreeSet<&SmolStr>, &Citation<'_>),
) -> Result<Idle, Missing> {
    let (mut idle, mut has_imports) = (Vec::new(), false);
    for import in row.below::<Import>() {
        let shared = Shared::active(&import)?;
        // Every account has imports from the system account.
        if system.contains(&shared.account) || import.get(import::INVALID)? {
            continue;
        }
        has_imports = true;
        let subject = if shared.kind == "stream" {
            with_wildcards(&import.get(import::LOCAL_SUBJECT)?)
        } else {
            shared.subject.clone()
        };
        let mut subjects = taken.get(taker(id, &shared)).into_iter().flatten();
        if !is_served_by_server(&subject) && !subjects.any(|other| overlaps(other, &subject)) {
            let path = import.path_of(import::SUBJECT.declared());
            idle.push((shared.clone(), reply.fact("import", shared.subject.as_str(), path)));
        }
    }
    Ok(has_imports.then_some(idle))
}

/// Whether the server itself subscribes to a subject, which no list of connections shows: the JetStream API, acks,
/// flow control and deliveries to mirrors. Advisories are for clients.
fn is_served_by_server(subject: &str) -> bool {
    let is_internal = ["$JS.", "$JSC.", "$SYS.REQ."].iter().any(|it| subject.starts_with(it));
    is_internal && !subject.starts_with("$JS.EVENT.")
}

fn bad(idle: &[(Shared, Fact)]) -> Bad {
    let subjects: Vec<&str> = idle.iter().map(|(shared, _)| &*shared.subject).collect();
    let step = Phrase::from("review the imports of ")
        .subject()
        .text(", and start the missing subscribers. Removing an import also cuts off clients that run only at times");
    let row = |(shared, _): &(Shared, Fact)| json!({ "type": shared.kind, "subject": shared.subject, "account": shared.account });
    let imports = words::count(idle.len(), "import", "imports");
    let claim = Claim::new(Verb::HAVE, format!("{imports} without subscription interest"), step)
        .run(Command::new("nats server account info {account_id}"))
        .together("imports without subscription interest")
        .detail(Phrase::default().names(&subjects));
    let summary = format!(
        "no subscription or stream matches {imports}: imported messages are dropped, and requests to \
         an imported service get no responders"
    );
    Bad::new(Severity::Info, claim, summary)
        .detail("imports", idle.iter().map(row).collect::<Value>())
        .facts(idle.iter().map(|(_, fact)| fact.clone()))
}
