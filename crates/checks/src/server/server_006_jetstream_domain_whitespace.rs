//! `SERVER_006`: a JetStream domain has a blank in its name.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::blanks::has_blank;
use crate::check::Check;
use crate::kit::{Bad, Judged, ON_SERVERS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_006",
    slug: "jetstream-domain-whitespace",
    title: "a JetStream domain has a blank in its name",
    severity: Severity::Warning,
    category: "Consistency",
    scan: scan::<JetstreamDomainWhitespace>(),
    page: include_str!("server_006_jetstream_domain_whitespace.md"),
    ..ON_SERVERS
};

struct JetstreamDomainWhitespace;

impl RowCheck for JetstreamDomainWhitespace {
    type Table = Server;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[server::JETSTREAM.declared(), server::JS_DOMAIN.declared()];

    fn judge(server: &Seen<'_, Server>, (): &mut (), _: &Judging<'_>) -> Judged {
        let row = server.row()?;
        let domain = row.get(server::JS_DOMAIN)?;
        if row.get(server::JETSTREAM).is_err() || domain.is_empty() {
            return Ok(Outcome::NotApplicable);
        }
        if !has_blank(&domain) {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("rename the JetStream domain of ").subject();
        let claim = Claim::new(Verb::HAVE, "a blank in its domain", step)
            .detail(Phrase::default().name(&domain));
        Bad::new(Severity::Warning, claim, "no subject can contain this domain").into()
    }
}
