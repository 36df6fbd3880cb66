//! The users behind the open connections of all servers.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Connection;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::users::UserKey;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::wire::UserClaims;
use smol_str::SmolStr;

use crate::conn::{ListedServer, Told, open_connections};
use crate::report::Subject;
use crate::subjects;
use crate::verdict::{Citation, Fact, FindingDraft, Judging, Reason};

/// The columns that it reads.
pub(super) const COLUMNS: &[&Declared] = &[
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
#[derive(Clone, Debug)]
pub(super) struct Login {
    /// Name in its JWT.
    pub(super) name: Option<SmolStr>,
    /// How many connections each program has, by its name and address.
    pub(super) programs: BTreeMap<(SmolStr, SmolStr), u64>,
    /// How its connections speak: `nats`, `websocket` or `mqtt`.
    pub(super) protocols: BTreeSet<SmolStr>,
    /// Whether its JWT is enough to log in.
    pub(super) is_bearer: bool,
    /// Where one of its connections names it.
    pub(super) fact: Fact,
}

impl Login {
    /// How many connections it has.
    pub(super) fn connections(&self) -> u64 {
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

/// The users of each server that listed all its connections.
pub(super) type Facts = Vec<ListedServer<Result<Logins, Reason>>>;

pub(super) fn observe(view: &View<'_>) -> Facts {
    open_connections(view, |clients| {
        let mut users = Logins::new();
        for told in clients {
            match login(&told) {
                Ok(Some((key, login))) => add(&mut users, key, login),
                Ok(None) => {}
                Err(reason) => return Ok(Err(reason)),
            }
        }
        Ok(Ok(users))
    })
}

/// The user of a connection. There is none on servers without users.
fn login(told: &Told<'_, Connection>) -> Result<Option<(UserKey, Login)>, Reason> {
    let text = |column| told.row.get(column).map_err(|_| Reason::FieldUnseen);
    let (account, user, jwt) = (told.account(), text(open::USER)?, text(open::JWT)?);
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
    let reply = Citation::data(Endpoint::CONNZ, told.server, told.bare);
    let login = Login {
        name: claims.and_then(|claims| claims.name).map(SmolStr::from),
        programs: BTreeMap::from([((text(open::NAME)?, text(open::IP)?), 1)]),
        protocols: BTreeSet::from([text(open::PROTOCOL)?]),
        is_bearer,
        fact: reply.fact("user", user.as_str(), told.row.path_of(open::USER.declared())),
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

/// Judges each user by all its connections, and each server by whether its users are known. Users with a
/// finding are remembered until their last connection ends.
pub(super) fn judge(
    found: &mut BTreeSet<UserKey>,
    servers: &Facts,
    out: &mut Judging<'_>,
    draft: impl Fn(&Login, &Judging<'_>) -> Option<FindingDraft>,
) {
    let (users, hidden) = join(servers, out);
    for (key, login) in &users {
        if let Some(name) = &login.name {
            out.name_user(&key.1, name);
        }
        let subject = subjects::user(key);
        if let Some(draft) = draft(login, out) {
            found.insert(key.clone());
            out.finding(subject, draft);
        } else if let Some((reason, by)) = &hidden {
            out.unknown(subject, *reason, by.clone());
        } else {
            found.remove(key);
            out.ok(subject, []);
        }
    }
    if let Some((reason, _)) = &hidden {
        out.others_unknown(*reason);
    }
    found.retain(|key| {
        if users.contains_key(key) {
            return true;
        }
        match &hidden {
            Some((reason, by)) => out.unknown(subjects::user(key), *reason, by.clone()),
            None => out.ended(subjects::user(key), "the user has no connection any more"),
        }
        hidden.is_some()
    });
}

/// The users of all servers together, and why some of their connections are not known.
fn join(servers: &Facts, out: &mut Judging<'_>) -> (Logins, Option<(Reason, Vec<Subject>)>) {
    let (mut users, mut hidden) = (Logins::new(), BTreeMap::<Reason, Vec<Subject>>::new());
    for server in servers {
        let subject = server.subject.clone();
        match &server.told {
            Ok(Ok(logins)) => {
                for (key, login) in logins {
                    add(&mut users, key.clone(), login.clone());
                }
                out.ok(subject, []);
            }
            Ok(Err(reason)) | Err(reason) => {
                hidden.entry(*reason).or_default().push(subject.clone());
                out.unknown(subject, *reason, Vec::new());
            }
        }
    }
    (users, hidden.into_iter().next())
}

fn add(users: &mut Logins, key: UserKey, login: Login) {
    match users.get_mut(&key) {
        Some(known) => known.add(login),
        None => drop(users.insert(key, login)),
    }
}
