//! Users, by their open connections on all servers.

use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::users::UserKey;
use nats_hindsight_snapshot::wire::UserClaims;
use smol_str::SmolStr;

use super::clients::List;
use super::{Client, ClientLists, Hidden, Judged, ON_CLIENTS, Outcome, report};
use crate::check::{Check, Follow, Scan};
use crate::report::Subject;
use crate::subjects;
use crate::verdict::{Fact, Judging, Reading, Reason};

/// What all checks on users declare. A server is `ok` if its users are known.
pub(crate) const ON_USERS: Check = Check { subject: "user, server", ..ON_CLIENTS };

/// A check that judges each user by all its connections.
pub(crate) trait UserCheck: 'static {
    /// Judges the connections that are listed. If there may be others, only a finding counts.
    fn judge(user: &Login, at: &Judging<'_>) -> Judged;

    /// The number that the verdict rests on, if there is one.
    fn reading(_: &Login, _: &Judging<'_>) -> Option<Reading> {
        None
    }
}

/// The scan of a check on users.
pub(crate) const fn scan_users<C: UserCheck>() -> Scan {
    Scan::follow::<Users<C>>()
}

/// The columns that all checks on users read.
pub(crate) const USER_COLUMNS: &[&Declared] = &[
    open::ID.declared(),
    open::KIND.declared(),
    open::PROTOCOL.declared(),
    open::IP.declared(),
    open::NAME.declared(),
    open::ACCOUNT.declared(),
    open::USER.declared(),
    open::JWT.declared(),
];

/// The connections of one user.
pub(crate) struct Login {
    /// Name in its JWT.
    pub(crate) name: Option<SmolStr>,
    /// How many connections each program has, by its name and address.
    pub(crate) programs: BTreeMap<(SmolStr, SmolStr), u64>,
    /// How its connections speak: `nats`, `websocket` or `mqtt`.
    pub(crate) protocols: BTreeSet<SmolStr>,
    /// Whether its JWT is enough to log in.
    pub(crate) is_bearer: bool,
    /// Whether addresses tell programs apart. Behind a proxy the clients of all users have the same one.
    pub(crate) addresses_differ: bool,
    /// Where one of its connections names it.
    pub(crate) fact: Fact,
}

impl Login {
    /// How many connections it has.
    pub(crate) fn connections(&self) -> u64 {
        self.programs.values().sum()
    }

    fn add(&mut self, other: Self) {
        for (program, count) in other.programs {
            *self.programs.entry(program).or_default() += count;
        }
        self.protocols.extend(other.protocols);
        self.is_bearer |= other.is_bearer;
        self.name = self.name.take().or(other.name);
    }
}

type Logins = BTreeMap<UserKey, Login>;

/// The users of an epoch.
pub(crate) struct Joined {
    pub(crate) users: Logins,
    /// All servers, each with the reason if its users are not known.
    servers: Vec<(Subject, Option<Reason>)>,
    /// Why users may have further connections.
    pub(crate) hidden: Option<Hidden>,
}

impl Joined {
    /// A server is `ok` if its users are known.
    pub(crate) fn report_servers(&self, out: &mut Judging<'_>) {
        for (seat, reason) in &self.servers {
            report(seat.clone(), reason.map_or(Ok(Outcome::Ok), |why| Err(why.into())), out);
        }
    }

    pub(crate) fn of(view: &View<'_>) -> Self {
        let (mut users, mut servers) = (Logins::new(), Vec::new());
        for list in ClientLists::of(view).servers.iter() {
            let added =
                logins(list).map(|own| own.into_iter().for_each(|one| add(&mut users, one)));
            servers.push((list.seat.clone(), added.err()));
        }
        let mut addresses = users.values().flat_map(|user| user.programs.keys()).map(|(_, ip)| ip);
        let differ = addresses.next().is_some_and(|first| addresses.any(|ip| ip != first));
        for user in users.values_mut() {
            user.addresses_differ = differ;
        }
        let hiding = servers.iter().filter_map(|(seat, reason)| Some((seat.clone(), (*reason)?)));
        Self { users, hidden: Hidden::of_servers(hiding), servers }
    }
}

/// The users of one server.
fn logins(list: &List) -> Result<Logins, Reason> {
    let mut users = Logins::new();
    for client in list.clients()? {
        if let Some(one) = login(&client)? {
            add(&mut users, one);
        }
    }
    Ok(users)
}

/// The user of a connection. There is none on servers without users.
fn login(client: &Client<'_>) -> Result<Option<(UserKey, Login)>, Reason> {
    let text = |column| client.row.get(column).map_err(|_| Reason::FieldUnseen);
    let (account, user, jwt) = (client.account(), text(open::USER)?, text(open::JWT)?);
    if account.is_empty() {
        return Err(Reason::NotAsked);
    }
    if user.is_empty() {
        return Ok(None);
    }
    let id = id(&user).ok_or(Reason::UserHidden)?;
    let claims = UserClaims::of(&jwt);
    // Recent servers hide the JWT of a bearer. Only in operator mode are ids public keys.
    let is_hidden = claims.is_none() && is_key(&user, 'U') && is_key(&account, 'A');
    let is_bearer = claims.as_ref().map_or(is_hidden, UserClaims::is_bearer);
    let login = Login {
        name: claims.and_then(|claims| claims.name).map(SmolStr::from),
        programs: BTreeMap::from([((text(open::NAME)?, text(open::IP)?), 1)]),
        protocols: BTreeSet::from([text(open::PROTOCOL)?]),
        is_bearer,
        addresses_differ: false,
        fact: client.fact("user", open::USER.declared()),
    };
    Ok(Some(((account, id.into()), login)))
}

/// What tells a user from the others: its key, or the digest that the collector put in place of its
/// name. Older recordings have neither.
fn id(user: &str) -> Option<&str> {
    match user.strip_prefix("[REDACTED") {
        None => Some(user),
        Some(rest) => rest.strip_prefix(' ')?.strip_suffix(']'),
    }
}

/// Whether a text is a public key of this kind.
fn is_key(text: &str, kind: char) -> bool {
    text.len() == 56 && text.starts_with(kind)
}

fn add(users: &mut Logins, (key, login): (UserKey, Login)) {
    match users.get_mut(&key) {
        Some(known) => known.add(login),
        None => drop(users.insert(key, login)),
    }
}

/// Makes a check on users follow the sequence.
struct Users<C>(PhantomData<C>);

impl<C: UserCheck> Follow for Users<C> {
    type Facts = Arc<Joined>;
    /// The users with a finding. They are remembered until their last connection ends.
    type State = BTreeSet<UserKey>;
    const COLUMNS: &'static [&'static Declared] = USER_COLUMNS;

    fn observe(view: &View<'_>) -> Self::Facts {
        view.shared(|| Joined::of(view))
    }

    fn judge(found: &mut Self::State, joined: &Self::Facts, out: &mut Judging<'_>) {
        let Joined { users, hidden, .. } = &**joined;
        let if_all_listed = |outcome| hidden.clone().map_or(Ok(outcome), Err);
        joined.report_servers(out);
        for (key, user) in users {
            if let Some(name) = &user.name {
                out.name_user(&key.1, name);
            }
            let judged = match C::judge(user, out) {
                bad @ Ok(Outcome::Bad(_)) => {
                    found.insert(key.clone());
                    bad
                }
                other => other.and_then(if_all_listed).inspect(|_| {
                    found.remove(key);
                }),
            };
            let subject = Arc::new(subjects::user(key));
            if let Some(reading) = C::reading(user, out).filter(|_| judged.is_ok()) {
                out.measure(&subject, reading);
            }
            report(subject, judged, out);
        }
        if let Some(hidden) = hidden {
            out.others_unknown(hidden.reason);
        }
        for key in found.iter().filter(|key| !users.contains_key(key)) {
            let ended = Outcome::Ended("the user is no longer connected");
            report(subjects::user(key), if_all_listed(ended), out);
        }
        found.retain(|key| hidden.is_some() || users.contains_key(key));
    }
}
