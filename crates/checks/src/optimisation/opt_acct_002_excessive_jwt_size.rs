//! `OPT_ACCT_002`: the JWT of an account is very large.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::account::{declared, export};
use nats_hindsight_model::rows::tables::{
    AccountDetail, DeclaredImport, Export, Server, account::detail, server,
};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_ACCOUNTS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::{bytes, number};

pub(super) static CHECK: Check = Check {
    code: "OPT_ACCT_002",
    slug: "excessive-jwt-size",
    title: "the JWT of an account is very large",
    severity: Severity::Info,
    category: "Consistency",
    thresholds: &[&SIZE, &SHARE],
    scan: scan::<ExcessiveJwtSize>().finds(Trouble::Configuration).role(Role::Advice),
    page: include_str!("opt_acct_002_excessive_jwt_size.md"),
    ..ON_ACCOUNTS
};

static SIZE: Threshold = Threshold::bytes("size", 64 << 10, "size from which a JWT is reported");

static SHARE: Threshold =
    Threshold::percent("share", 25, "share of max_payload from which it is a warning");

struct ExcessiveJwtSize;

impl RowCheck for ExcessiveJwtSize {
    type Table = AccountDetail;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        detail::ID.declared(),
        detail::NAME.declared(),
        detail::JWT.declared(),
        detail::REVOCATIONS.declared(),
        detail::SIGNING_KEYS.declared(),
        declared::SUBJECT.declared(),
        export::SUBJECT.declared(),
        server::MAX_PAYLOAD.declared(),
    ];

    fn judge(account: &Seen<'_, AccountDetail>, (): &mut (), at: &Judging<'_>) -> Judged {
        let row = account.row()?;
        let size = row.get(detail::JWT)?.len() as u64;
        if size == 0 {
            return Ok(Outcome::NotApplicable);
        }
        if size < at.settings.count(&SIZE) {
            return Ok(Outcome::Ok);
        }
        let payloads = account
            .context()
            .varz
            .iter()
            .filter_map(|told| told.read::<Server>().ok()?.get(server::MAX_PAYLOAD).ok());
        let near = payloads.min().filter(|most| {
            u128::from(size) * 100 >= u128::from(*most) * u128::from(at.settings.count(&SHARE))
        });
        let parts = [
            (row.get(detail::REVOCATIONS)?.len(), "revocations"),
            (row.below::<DeclaredImport>().count(), "imports"),
            (row.below::<Export>().count(), "exports"),
            (row.get(detail::SIGNING_KEYS)?.len(), "signing keys"),
        ];
        let (count, part) = parts.into_iter().max().unwrap_or_default();
        let limit =
            near.map(|most| format!(" of a max_payload of {}", bytes(most))).unwrap_or_default();
        let step = Phrase::from(format!("reduce the {part} in the JWT of ")).subject();
        let claim = Claim::new(Verb::HAVE, "a very large JWT", step)
            .run(Command::new("nats server account info {account_id}"))
            .detail(format!("{}{limit}, with {} {part}", bytes(size), number(count as u64)));
        let severity = if near.is_some() { Severity::Warning } else { Severity::Info };
        Bad::of(severity, claim)
            .columns(vec![detail::ID.declared()])
            .detail("size", size)
            .detail("largest_part", part)
            .into()
    }
}
