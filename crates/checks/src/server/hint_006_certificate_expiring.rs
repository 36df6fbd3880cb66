//! `HINT_006`: a certificate of a cluster ends soon.

mod certificate;

use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};
use serde_json::Value;
use smol_str::SmolStr;

use self::certificate::Certificate;
use crate::check::Check;
use crate::kit::{
    Bad, CRITICAL_WITHIN, ClusterCheck, EXPIRING_WITHIN, Hidden, Judged, ON_CLUSTERS, Outcome,
    Seen, URGENT_WITHIN, scan_clusters, urgency,
};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "HINT_006",
    slug: "certificate-expiring",
    title: "a certificate of a cluster ends soon",
    severity: Severity::Warning,
    category: "Health",
    thresholds: &[&EXPIRING_WITHIN, &URGENT_WITHIN, &CRITICAL_WITHIN],
    scan: scan_clusters::<CertificateExpiring>(),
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
    let step = Phrase::from("renew the certificate of ")
        .names(&names)
        .text(" and reload the configuration");
    let is_over = first.left_ms < 0;
    let what =
        if is_over { "a certificate that has ended" } else { "a certificate that ends soon" };
    let date = first.end.strftime("%Y-%m-%d");
    let claim = Claim::new(Verb::HAVE, what, step)
        .detail(Phrase::from(format!("for {}, {date}, on ", first.listener)).names(&names));
    let left = words::duration_ms(first.left_ms.abs());
    let when = if is_over { format!("{left} ago") } else { format!("in {left}") };
    let summary = format!("the certificate for {} ends at {}, {when}", first.listener, first.end);
    // Some members may have the new one already.
    let is_rolling = later.iter().any(|one| soon.iter().any(|old| old.listener == one.listener));
    let rows: Vec<Value> = soon.iter().map(Certificate::row).collect();
    let bad = Bad::new(severity, claim, summary).detail("certificates", rows);
    if is_rolling { bad.kind("rolling") } else { bad.kind("all") }
}
