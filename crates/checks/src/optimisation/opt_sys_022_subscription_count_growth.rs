//! `OPT_SYS_022`: the subscriptions of an account keep growing while its connections do not.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{AccountDetail, account::detail};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{
    Bad, Hidden, Judged, ON_ACCOUNTS, Outcome, Rising, RowCheck, SUBSCRIBERS, Seen, scan,
    with_columns,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_022",
    slug: "subscription-count-growth",
    title: "the subscriptions of an account keep growing while its connections do not",
    severity: Severity::Info,
    category: "Errors",
    thresholds: &[&WINDOW, &LEAST, &SHARE],
    scan: scan::<SubscriptionCountGrowth>().finds(Trouble::HighCount).role(Role::Advice),
    page: include_str!("opt_sys_022_subscription_count_growth.md"),
    ..ON_ACCOUNTS
};

static WINDOW: Threshold =
    Threshold::seconds("window", 86_400, "time over which the subscriptions have to grow");

static LEAST: Threshold =
    Threshold::count("least", 1000, "growth in subscriptions at which it is reported");

static SHARE: Threshold = Threshold::percent(
    "share",
    20,
    "growth as a share of the subscriptions at which it is reported",
);

struct SubscriptionCountGrowth;

impl RowCheck for SubscriptionCountGrowth {
    type Table = AccountDetail;
    /// Its subscriptions and its clients.
    type Past = (Rising, Rising);
    const COLUMNS: &'static [&'static Declared] = &with_columns::<{ 3 + SUBSCRIBERS.len() }>(
        &[detail::SUBSCRIPTIONS.declared(), detail::CLIENTS.declared(), detail::NAME.declared()],
        SUBSCRIBERS,
    );
    const CLIENTS: bool = true;

    fn judge(account: &Seen<'_, AccountDetail>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        if account.context().is_system {
            return Ok(Outcome::NotApplicable);
        }
        account.if_all_tell(account.row()?)?;
        let count = account.rows().try_fold(0, |most, (_, row)| {
            Ok::<_, Hidden>(row.get(detail::SUBSCRIPTIONS)?.max(most))
        })?;
        at.measure(account.subject(), Reading::count("subscriptions", count));
        let (window, share) = (at.settings.millis(&WINDOW), at.settings.count(&SHARE));
        let clients = past.1.look(account.sum(detail::CLIENTS)?, window, at.context.time);
        let rise = past
            .0
            .look(count, window, at.context.time)?
            .filter(|it| it.reaches(at.settings.count(&LEAST), share));
        let has_more_clients = clients?.is_some_and(|it| it.reaches(1, share / 2));
        let Some(rise) = rise.filter(|_| !has_more_clients) else { return Ok(Outcome::Ok) };
        let step = Phrase::from("check that the clients of ").subject().text(" unsubscribe");
        let claim = Claim::new(Verb::state("keeps", "keep", "kept"), "gaining subscriptions", step)
            .breakdown(account.most_subscriptions(count))
            .run(Command::new("nats server report connections --account={account_id} --sort=subs"))
            .detail(format!(
                "from {} to {}, without more connections",
                number(rise.from),
                number(count)
            ));
        Bad::of(Severity::Info, claim)
            .since(rise.since)
            .columns(Vec::new())
            .facts(account.facts_of_all(&Self::COLUMNS[..2]))
            .into()
    }
}
