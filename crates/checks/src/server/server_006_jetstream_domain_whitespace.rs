//! `SERVER_006`: a JetStream domain name contains whitespace.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::blanks::{blank_in, has_blank};
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, ON_SERVERS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_006",
    slug: "jetstream-domain-whitespace",
    title: "a JetStream domain name contains whitespace",
    severity: Severity::Warning,
    category: "Consistency",
    scan: scan::<JetstreamDomainWhitespace>().finds(Trouble::Configuration),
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
        if !server.has_jetstream()? || domain.is_empty() {
            return Ok(Outcome::NotApplicable);
        }
        if !has_blank(&domain) {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("rename the JetStream domain of ")
            .subject()
            .text(". This needs a restart, which empties R1 memory streams");
        let blank = blank_in(&domain);
        let claim = Claim::new(Verb::HAVE, format!("{blank} in its JetStream domain"), step)
            .run(Command::new("nats server request jetstream --name={server}"))
            .detail(Phrase::from("\"").name(&domain).text("\""))
            .afterwards(
                Phrase::from("to find the cause, check the JetStream configuration that ")
                    .subject()
                    .text(" had"),
            );
        let summary = format!(
            "the JetStream domain \"{domain}\" contains {blank}, which is not valid in a subject"
        );
        Bad::new(Severity::Warning, claim, summary).into()
    }
}
