//! `OPT_ACCT_001`: an account is at or near its JetStream storage limit.

mod quotas;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Account;
use serde_json::{Value, json};

use self::quotas::{Quota, quotas, streams};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, Level, ON_JETSTREAM_ACCOUNTS, Open, Outcome, RowCheck, Seen, scan};
use crate::logged;
use crate::report::{Breakdown, Severity, Unit};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "OPT_ACCT_001",
    slug: "account-storage-quota",
    title: "an account is at or near its JetStream storage limit",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&NEAR, &FULL],
    scan: scan::<AccountStorageQuota>()
        .and_logs(logged::storage::quota_full)
        .finds(Trouble::AccountStorage)
        .role(Role::Advice)
        .marks("limit"),
    page: include_str!("opt_acct_001_account_storage_quota.md"),
    ..ON_JETSTREAM_ACCOUNTS
};

static NEAR: Threshold = Threshold::percent(
    "near",
    80,
    "share of the limit, used or reserved, at which it is a warning",
);

static FULL: Threshold =
    Threshold::percent("full", 95, "used share of the limit at which it is critical");

struct AccountStorageQuota;

impl RowCheck for AccountStorageQuota {
    type Table = Account;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &quotas::COLUMNS;

    fn judge(account: &Seen<'_, Account>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let (all, hidden) = quotas(account);
        let (near, full) = (at.settings.count(&NEAR), at.settings.count(&FULL));
        let is_full = |quota: &Quota| level(quota.used, quota).percent() >= full;
        let is_near = |quota: &&Quota| {
            let taken = level(quota.taken(), quota);
            is_full(quota) || taken.is_reached(near, &mut Open(open.0)) == Some(true)
        };
        let reached: Vec<&Quota> = all.iter().filter(is_near).collect();
        let worst =
            reached.iter().max_by_key(|one| (is_full(one), level(one.taken(), one).percent()));
        let fullest = || all.iter().max_by_key(|one| level(one.taken(), one).percent());
        if let Some(quota) = worst.copied().or_else(fullest) {
            at.measure(account.subject(), reading(quota, is_full(quota)));
        }
        if let Some(worst) = worst {
            open.0 = true;
            let details: Vec<Value> = reached.iter().map(|quota| details(quota)).collect();
            return bad(account, worst, is_full(worst)).detail("quotas", details).into();
        }
        if let Some(hidden) = hidden {
            return Err(hidden);
        }
        // A silent server may keep streams that reserve the rest.
        if !account.all_told() && (open.0 || !all.is_empty()) {
            return Err(Reason::ServerSilent.into());
        }
        open.0 = false;
        Ok(if all.is_empty() { Outcome::NotApplicable } else { Outcome::Ok })
    }
}

fn level(bytes: u64, quota: &Quota) -> Level {
    Level::of(bytes, i64::try_from(quota.limit).unwrap_or(i64::MAX))
}

/// Whether usage is what matters of a limit, and not the reservations.
fn is_used(quota: &Quota, is_full: bool) -> bool {
    is_full || quota.used >= quota.reserved
}

fn reading(quota: &Quota, is_full: bool) -> Reading {
    let reading = match (is_used(quota, is_full), quota.in_memory) {
        (true, false) => Reading::bytes("account file storage", quota.used),
        (true, true) => Reading::bytes("account memory storage", quota.used),
        (false, false) => Reading::bytes("reserved account file storage", quota.reserved),
        (false, true) => Reading::bytes("reserved account memory storage", quota.reserved),
    };
    reading.limit(if quota.in_memory { "max_memory" } else { "max_storage" }, quota.limit)
}

fn bad(account: &Seen<'_, Account>, quota: &Quota, is_full: bool) -> Bad {
    let is_used = is_used(quota, is_full);
    let (kind, bytes) = if is_used { ("used", quota.used) } else { ("reserved", quota.reserved) };
    let (verb, what, cure) = match (is_full, is_used) {
        (true, _) => (
            Verb::BE,
            "at its JetStream storage limit",
            ", or purge streams, which deletes their messages",
        ),
        (false, true) => (
            Verb::BE,
            "close to its JetStream storage limit",
            ", or purge streams, which deletes their messages",
        ),
        (false, false) => (
            Verb::HAVE,
            "little JetStream storage left to reserve",
            ", or lower max_bytes of streams. Going below their size deletes messages",
        ),
    };
    let place = if quota.in_memory { "memory" } else { "file" };
    let tier = quota.tier.map(|replicas| format!(" in tier R{replicas}")).unwrap_or_default();
    let step = Phrase::from(format!("raise the {place} storage limit of ")).subject().text(&tier);
    let share = level(bytes, quota);
    let (percent, of_limit) = (share.percent(), share.of_limit("bytes"));
    let (title, afterwards) = if is_used {
        ("Largest streams", "to find the cause, check which streams grew in ")
    } else {
        (
            "Streams that reserve the most",
            "to find the cause, check which streams were created or resized in ",
        )
    };
    let claim = Claim::new(verb, what, step.text(cure))
        .run(Command::new("nats stream report"))
        .detail(format!("{percent} % of {place} storage {kind}{tier} ({of_limit})"))
        .breakdown(
            Breakdown::new(title, streams(account, quota, is_used)).of_total(Unit::Bytes, bytes),
        )
        .afterwards(Phrase::from(afterwards).subject());
    let effect = if is_used { "publishes" } else { "new streams with max_bytes" };
    let summary = format!(
        "the account has {kind} {percent} % of its {place} storage{tier} ({of_limit}); {}; at the limit, {effect} are rejected",
        what_fits(quota),
    );
    Bad::new(if is_full { Severity::Critical } else { Severity::Warning }, claim, summary)
        .kind(kind)
        .columns(Vec::new())
        .detail("storage", place)
        .detail("tier", quota.tier.map(|replicas| format!("R{replicas}")))
        .detail("limit", quota.limit)
        .detail("used", quota.used)
        .detail("reserved", quota.reserved)
        .detail("left", quota.left())
        .facts(quota.facts.clone())
}

/// How large one more stream can be. Outside of tiers, every replica counts against the limit.
fn what_fits(quota: &Quota) -> String {
    match (quota.left(), quota.tier) {
        (0, _) => "nothing is left".to_owned(),
        (left, Some(_)) => format!("{} left", words::bytes(left)),
        (left, None) => {
            format!(
                "{} left, enough for an R3 stream of {}",
                words::bytes(left),
                words::bytes(left / 3)
            )
        }
    }
}

fn details(quota: &Quota) -> Value {
    json!({
        "domain": quota.domain,
        "storage": if quota.in_memory { "memory" } else { "file" },
        "tier": quota.tier.map(|replicas| format!("R{replicas}")),
        "limit": quota.limit, "used": quota.used, "reserved": quota.reserved,
    })
}
