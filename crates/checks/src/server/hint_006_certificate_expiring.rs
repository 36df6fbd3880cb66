//! `HINT_006`: a TLS certificate is about to expire, or has expired.

mod certificate;

use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};
use serde_json::Value;
use smol_str::SmolStr;

use self::certificate::Certificate;
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, CRITICAL_WITHIN, ClusterCheck, EXPIRING_WITHIN, Hidden, Judged, ON_CLUSTERS, Outcome,
    Seen, URGENT_WITHIN, cluster_of, scan_clusters, urgency,
};
use crate::logged;
use crate::report::Severity;
use crate::server::steps::with_reload;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "HINT_006",
    slug: "certificate-expiring",
    title: "a TLS certificate is about to expire, or has expired",
    severity: Severity::Warning,
    category: "Health",
    thresholds: &[&EXPIRING_WITHIN, &URGENT_WITHIN, &CRITICAL_WITHIN],
    scan: scan_clusters::<CertificateExpiring>()
        .and_logs(logged::links::expired)
        .finds(Trouble::Expiry),
    page: include_str!("hint_006_certificate_expiring.md"),
    ..ON_CLUSTERS
};

struct CertificateExpiring;

impl ClusterCheck for CertificateExpiring {
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        server::NOW.declared(),
        server::TLS_REQUIRED.declared(),
        server::TLS_CLUSTER.declared(),
        server::TLS_GATEWAY.declared(),
        server::TLS_LEAF.declared(),
        server::CERT_CLIENTS.declared(),
        server::CERT_CLUSTER.declared(),
        server::CERT_GATEWAY.declared(),
        server::CERT_LEAF.declared(),
        server::CERT_MQTT.declared(),
        server::CERT_WEBSOCKET.declared(),
    ];

    fn judge(servers: &[Seen<'_, Server>], (): &mut (), at: &Judging<'_>) -> Judged {
        let mut all: Vec<Certificate> = Vec::new();
        let mut untold: Option<Hidden> = None;
        for server in servers {
            let certificates = certificate::of(server)?;
            // Servers tell the ends of their certificates since 2.11.12, 2.12.4 and 2.14.0.
            if certificates.is_empty() && uses_tls(server)? {
                untold.get_or_insert(Hidden::from(Reason::FieldUnseen).behind(server.subject()));
            }
            all.extend(certificates);
        }
        let within = at.settings.millis(&EXPIRING_WITHIN);
        if let Some((left_ms, cluster)) =
            all.iter().map(|one| one.left_ms).min().zip(cluster_of(servers))
        {
            let nanoseconds = |ms: i64| u64::try_from(ms).unwrap_or(0).saturating_mul(1_000_000);
            let left = Reading::nanoseconds("time until expiry", nanoseconds(left_ms));
            at.measure(&cluster, left.limit("threshold", nanoseconds(within)));
        }
        let (mut soon, later): (Vec<_>, Vec<_>) =
            all.into_iter().partition(|one| one.left_ms <= within);
        soon.order_by_key(|one| one.left_ms);
        match (soon.first(), untold) {
            (Some(first), _) => {
                bad(first, &soon, &later, at).facts(certificate::facts(servers, &soon)).into()
            }
            (None, Some(hidden)) => Err(hidden),
            (None, None) if later.is_empty() => Ok(Outcome::NotApplicable),
            (None, None) => Ok(Outcome::Ok),
        }
    }
}

fn uses_tls(server: &Seen<'_, Server>) -> Result<bool, Hidden> {
    let columns =
        [server::TLS_REQUIRED, server::TLS_CLUSTER, server::TLS_GATEWAY, server::TLS_LEAF];
    columns.into_iter().try_fold(false, |uses, column| Ok(uses || server.get(column)?))
}

fn bad(first: &Certificate, soon: &[Certificate], later: &[Certificate], at: &Judging<'_>) -> Bad {
    let severity = urgency(first.left_ms, at).unwrap_or(Severity::Info);
    let alike = soon.iter().filter(|one| (one.listener, one.end) == (first.listener, first.end));
    let names: Vec<SmolStr> = alike.map(|one| one.server.clone()).collect();
    let (what, expires) = if first.left_ms < 0 {
        ("an expired TLS certificate", "expired")
    } else {
        ("an expiring TLS certificate", "expires")
    };
    let check = Phrase::from("check tls_cert_not_after on ")
        .names(&names)
        .text(" and renew the certificate");
    let date = first.end.strftime("%Y-%m-%d");
    let claim = Claim::new(Verb::HAVE, what, check)
        .run(Command::new("nats server request variables").flag("--name", &first.server))
        .detail(
            Phrase::from(format!("for {} on ", first.listener))
                .names(&names)
                .text(&format!(", valid until {date}")),
        )
        .afterwards(
            Phrase::from("to find the cause, check why the certificate of ")
                .subject()
                .text(" was not renewed and reloaded"),
        )
        .then(
            "install the new certificate and reload each server, which also applies any \
             other edits to its configuration",
        );
    let claim = with_reload(claim, &first.server_id);
    let left = words::duration_ms(first.left_ms.abs());
    let when = if first.left_ms < 0 { format!("{left} ago") } else { format!("in {left}") };
    let summary =
        format!("the TLS certificate for {} {expires} at {}, {when}", first.listener, first.end);
    // Some members may have the new one already.
    let is_rolling = later.iter().any(|one| soon.iter().any(|old| old.listener == one.listener));
    let rows: Vec<Value> = soon.iter().map(Certificate::row).collect();
    let bad = Bad::new(severity, claim, summary).detail("certificates", rows);
    if is_rolling { bad.kind("rolling") } else { bad.kind("all") }
}
