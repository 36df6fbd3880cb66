//! `OPT_ACCT_001`: an account is close to its JetStream storage limit.

mod quotas;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Account;
use serde_json::{Value, json};

use self::quotas::{Quota, quotas};
use crate::check::Check;
use crate::kit::{Bad, Judged, Level, ON_JETSTREAM_ACCOUNTS, Open, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "OPT_ACCT_001",
    slug: "account-storage-quota",
    title: "an account is close to its JetStream storage limit",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&NEAR, &FULL],
    scan: scan::<AccountStorageQuota>(),
    page: include_str!("opt_acct_001_account_storage_quota.md"),
    ..ON_JETSTREAM_ACCOUNTS
};

static NEAR: Threshold =
    Threshold::percent("near", 80, "share of the limit that is used or reserved for a warning");

static FULL: Threshold =
    Threshold::percent("full", 95, "share of the limit that is used for a critical finding");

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
        if let Some(worst) = worst {
            open.0 = true;
            let details: Vec<Value> = reached.iter().map(|quota| details(quota)).collect();
            return bad(worst, is_full(worst)).detail("quotas", details).into();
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

fn bad(quota: &Quota, is_full: bool) -> Bad {
    let is_used = is_full || quota.used >= quota.reserved;
    let (kind, bytes) = if is_used { ("used", quota.used) } else { ("reserved", quota.reserved) };
    let (verb, what, cure) = match (is_full, is_used) {
        (true, _) => (Verb::BE, "at its JetStream storage limit", ", or delete messages"),
        (false, true) => (Verb::BE, "close to its JetStream storage limit", ", or delete messages"),
        (false, false) => (
            Verb::HAVE,
            "little JetStream storage left to reserve",
            ", or lower max_bytes of its streams",
        ),
    };
    let place = if quota.in_memory { "memory" } else { "file" };
    let tier = quota.tier.map(|replicas| format!(" in tier R{replicas}")).unwrap_or_default();
    let step = Phrase::from(format!("raise the {place} storage limit of ")).subject().text(&tier);
    let share = level(bytes, quota);
    let claim = Claim::new(verb, what, step.text(cure))
        .detail(format!("{} % of {place} storage {kind}{tier}", share.percent()));
    let effect = if is_used { "publishes" } else { "new streams with max_bytes" };
    let summary = format!(
        "{place} storage {kind}{tier}: {}; {}; at the limit, {effect} are refused",
        share.in_words("bytes"),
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
        (0, _) => "nothing more fits".to_owned(),
        (left, Some(_)) => format!("{} more fit", words::bytes(left)),
        (left, None) => {
            format!(
                "{} more fit, or {} with 3 replicas",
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
