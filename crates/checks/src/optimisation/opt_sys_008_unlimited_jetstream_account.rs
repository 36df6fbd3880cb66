//! `OPT_SYS_008`: an account that shares the servers has no JetStream limits.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Account, jetstream, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_JETSTREAM_ACCOUNTS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_008",
    slug: "unlimited-jetstream-account",
    title: "an account that shares the servers has no JetStream limits",
    severity: Severity::Info,
    category: "Consistency",

    scan: scan::<UnlimitedJetstreamAccount>().finds(Trouble::NoLimits).role(Role::Advice),
    page: include_str!("opt_sys_008_unlimited_jetstream_account.md"),
    ..ON_JETSTREAM_ACCOUNTS
};

struct UnlimitedJetstreamAccount;

impl RowCheck for UnlimitedJetstreamAccount {
    type Table = Account;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        stream::account::MAX_STORAGE.declared(),
        stream::account::MAX_MEMORY.declared(),
        stream::account::NAME.declared(),
        stream::account::ID.declared(),
        jetstream::DOMAIN.declared(),
    ];

    fn judge(account: &Seen<'_, Account>, (): &mut (), _: &Judging<'_>) -> Judged {
        let has_streams = |one: &Seen<'_, Account>| {
            one.context().domains.values().any(|domain| !domain.streams.is_empty())
        };
        if account.get(stream::account::MAX_STORAGE)? < u64::MAX
            || account.get(stream::account::MAX_MEMORY)? < u64::MAX
        {
            return Ok(Outcome::Ok);
        }
        if !has_streams(account) || !account.beside(|_| true).any(|other| has_streams(&other)) {
            return if account.all_told() {
                Ok(Outcome::NotApplicable)
            } else {
                Err(Reason::ServerSilent.into())
            };
        }
        let step = Phrase::from("set max_file and max_mem for ")
            .subject()
            .text(", well above its usage: at the limit, publishes are rejected");
        let claim = Claim::new(Verb::HAVE, "no JetStream limits", step)
            .run(Command::new("nats server account info {account_id}"))
            .detail("it can fill the storage of all tenants");
        Bad::of(Severity::Info, claim).into()
    }
}
