//! `ACCOUNTS_003`: an import in an account JWT is not active.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::account::{declared, detail, export, import};
use nats_hindsight_model::rows::tables::{AccountDetail, DeclaredImport, Export, Import};
use nats_hindsight_model::rows::{Declared, Missing, Row};
use nats_hindsight_snapshot::wire::UserClaims;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::sharing::Shared;
use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::kit::{Bad, Judged, ON_ACCOUNTS, Outcome, RowCheck, Seen, scan};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "ACCOUNTS_003",
    slug: "inactive-jwt-import",
    title: "an import in an account JWT is not active",
    severity: Severity::Critical,
    category: "Consistency",
    scan: scan::<InactiveJwtImport>().finds(Trouble::AccountBroken),
    page: include_str!("accounts_003_inactive_jwt_import.md"),
    ..ON_ACCOUNTS
};

struct InactiveJwtImport;

impl RowCheck for InactiveJwtImport {
    type Table = AccountDetail;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        detail::NOW.declared(),
        detail::DECODED.declared(),
        detail::SIGNING_KEYS.declared(),
        import::SUBJECT.declared(),
        import::ACCOUNT.declared(),
        import::KIND.declared(),
        import::INVALID.declared(),
        declared::SUBJECT.declared(),
        declared::ACCOUNT.declared(),
        declared::KIND.declared(),
        declared::TO.declared(),
        declared::TOKEN.declared(),
        export::SUBJECT.declared(),
        export::KIND.declared(),
        export::TOKEN_REQUIRED.declared(),
        export::APPROVED.declared(),
    ];

    fn judge(account: &Seen<'_, AccountDetail>, (): &mut (), _: &Judging<'_>) -> Judged {
        if account.context().is_system || account.row()?.get(detail::DECODED).is_err() {
            return Ok(Outcome::NotApplicable);
        }
        let (mut inactive, mut facts) = (Inactive::new(), Vec::new());
        for (told, row) in account.rows() {
            let now = row.get(detail::NOW)?;
            for (shared, declared) in inactive_imports(&row)? {
                let cause = Cause::of(account, &shared, &declared, now)?;
                let columns = [declared::SUBJECT.declared(), declared::ACCOUNT.declared()];
                facts.extend(told.facts(&declared, &columns));
                let (_, servers) = inactive.entry(shared).or_insert((cause, BTreeSet::new()));
                servers.insert(told.server().clone());
            }
        }
        if inactive.is_empty() {
            return account.if_all_tell(Outcome::Ok);
        }
        bad(account, &inactive).map_or(Ok(Outcome::Ok), |bad| bad.facts(facts).into())
    }
}

/// The imports that do not work, each with the cause and the servers that say it.
type Inactive = BTreeMap<Shared, (Cause, BTreeSet<SmolStr>)>;

fn bad(account: &Seen<'_, AccountDetail>, inactive: &Inactive) -> Option<Bad> {
    // By cause and not by name, so that a redacted copy tells the same one.
    let (first, (cause, _)) = inactive.iter().min_by_key(|(_, (cause, _))| *cause)?;
    let exporter = account.name_of_account(&first.account);
    let what = match inactive.len() {
        1 => "an inactive import".to_owned(),
        many => format!("{many} inactive imports"),
    };
    let among = if inactive.len() > 1 { "including " } else { "" };
    let import = Phrase::from(among).name(&first.subject).text(" from account ").name(&exporter);
    let history = Phrase::from("to find the cause, check what changed in the JWTs of ")
        .subject()
        .text(" and account ")
        .name(&exporter);
    let claim = Claim::new(Verb::HAVE, what, cause.step(&exporter))
        .run(cause.command(&first.account))
        .together("inactive imports")
        .detail(import.text(cause.in_short()))
        .afterwards(history);
    let row = |(shared, (cause, servers)): (&Shared, &(Cause, BTreeSet<SmolStr>))| {
        json!({
            "type": shared.kind, "subject": shared.subject, "account": shared.account,
            "account_name": account.name_of_account(&shared.account), "cause": cause.word(),
            "servers": servers,
        })
    };
    // `HINT_014` tells that tokens have expired.
    let expired = inactive.values().all(|(cause, _)| *cause == Cause::TokenExpired);
    let explained = expired.then(|| Subject::clone(account.subject()));
    let summary = format!(
        "the import of {} from account {exporter} is not active: {}",
        first.subject,
        cause.in_words()
    );
    let bad = Bad::new(Severity::Critical, claim, summary)
        .kind(cause.word())
        .columns(Vec::new())
        .related(Relation::Implicated, explained);
    Some(bad.detail("imports", inactive.iter().map(row).collect::<Vec<Value>>()))
}

/// The imports that the JWT declares and that are not in force. One that failed when the server loaded
/// the account is missing from the list of imports; `invalid` is set only if it ended later.
fn inactive_imports<'a>(
    row: &Row<'a, AccountDetail>,
) -> Result<Vec<(Shared, Row<'a, DeclaredImport>)>, Missing> {
    let mut active = BTreeSet::new();
    for import in row.below::<Import>() {
        if !import.get(import::INVALID)? {
            active.insert(Shared::active(&import)?);
        }
    }
    let declared = row.below::<DeclaredImport>().map(|row| Ok((Shared::declared(&row)?, row)));
    let mut declared: Vec<_> = declared.collect::<Result<_, Missing>>()?;
    declared.retain(|(shared, _)| !active.contains(shared));
    Ok(declared)
}

/// Why an import does not work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    NoAccount,
    NoExport,
    NoToken,
    TokenExpired,
    TokenOfOtherKey,
    NotApproved,
    NotKnown,
}

impl Cause {
    /// The first cause that fits.
    fn of(
        importer: &Seen<'_, AccountDetail>,
        shared: &Shared,
        declared: &Row<'_, DeclaredImport>,
        now: Timestamp,
    ) -> Result<Self, Missing> {
        let Some(exporter) = importer.others().find(|other| other.id() == shared.account) else {
            return Ok(Self::NoAccount);
        };
        let Ok(row) = exporter.row() else { return Ok(Self::NotKnown) };
        let mut exports = row.below::<Export>();
        let offer = exports
            .find(|row| Shared::offered(&shared.account, row).is_ok_and(|all| all.offers(shared)));
        let Some(offer) = offer else { return Ok(Self::NoExport) };
        let approved = offer.get(export::APPROVED)?;
        if !approved.is_empty() && !approved.iter().any(|id| id == importer.id()) {
            return Ok(Self::NotApproved);
        }
        let token = declared.get(declared::TOKEN)?;
        if !offer.get(export::TOKEN_REQUIRED)? {
            return Ok(Self::NotKnown);
        }
        if token.is_empty() {
            return Ok(Self::NoToken);
        }
        let Some(claims) = UserClaims::of(&token) else { return Ok(Self::NotKnown) };
        let has_ended = claims.exp.is_some_and(|end| end > 0 && end <= now.as_second());
        let issuer = claims.iss.unwrap_or_default();
        let keys = row.get(detail::SIGNING_KEYS)?;
        let is_known = issuer == exporter.id() || keys.iter().any(|key| *key == issuer);
        Ok(match (has_ended, is_known) {
            (true, _) => Self::TokenExpired,
            (_, false) => Self::TokenOfOtherKey,
            _ => Self::NotKnown,
        })
    }

    const fn word(self) -> &'static str {
        match self {
            Self::NoAccount => "no_account",
            Self::NoExport => "no_export",
            Self::NoToken => "no_token",
            Self::TokenExpired => "token_expired",
            Self::TokenOfOtherKey => "token_of_other_key",
            Self::NotApproved => "not_approved",
            Self::NotKnown => "not_known",
        }
    }

    const fn in_short(self) -> &'static str {
        match self {
            Self::NoAccount => " (account not found)",
            Self::NoExport => " (no matching export)",
            Self::NoToken => " (activation token missing)",
            Self::TokenExpired => " (activation token expired)",
            Self::TokenOfOtherKey => " (activation token signed by an unknown key)",
            Self::NotApproved => " (not authorized)",
            Self::NotKnown => "",
        }
    }

    const fn in_words(self) -> &'static str {
        match self {
            Self::NoAccount => "no server has loaded the exporting account",
            Self::NoExport => "that account has no matching export",
            Self::NoToken => "the export is private, and the import has no activation token",
            Self::TokenExpired => "the activation token has expired",
            Self::TokenOfOtherKey => {
                "the activation token was not signed by a current key of that account"
            }
            Self::NotApproved => "the export is restricted to other accounts",
            Self::NotKnown => "the servers do not report why",
        }
    }

    fn step(self, exporter: &str) -> Phrase {
        let of_exporter = |words: &str| Phrase::from(words).name(exporter);
        match self {
            Self::NoAccount => {
                of_exporter("push the JWT of account ").text(" to the account resolver")
            }
            Self::NoExport => of_exporter("compare the exports of account ")
                .text(" with the import, and correct the subject or restore the export"),
            Self::NotKnown => of_exporter("compare the import with the exports of account ")
                .text("; with debug logging, servers log \"Error adding\" and the reason"),
            Self::NoToken | Self::TokenExpired | Self::TokenOfOtherKey | Self::NotApproved => {
                of_exporter("get a new activation token from account ")
                    .text(", add it to the import, and push the JWT of ")
                    .subject()
            }
        }
    }

    /// Shows the exporting account, or which accounts there are.
    fn command(self, exporter_id: &str) -> Command {
        match self {
            Self::NoAccount => Command::new("nats server request accounts"),
            _ => Command::new("nats server account info").arg(exporter_id),
        }
    }
}
