//! Options that say which history to fetch. The variables and contexts of the `nats` tool play no part: their
//! credentials are for another server.

use std::convert::Infallible;
use std::path::PathBuf;

use clap::builder::ArgPredicate;
use clap::{Arg, Args};
use jiff::Timestamp;
use nats_hindsight_collector::prometheus::{Access, Api, Fetch, Selector};
use nats_hindsight_collector::{Secret, Tls};
use nats_hindsight_settings::time::Time;

use super::period;
use crate::collect::RecordArgs;

const HEADING: &str = "History from Prometheus";

/// The options that only a recording has, except those that are refused with advice.
const FOR_RECORDINGS: [&str; 28] = [
    "server",
    "context",
    "creds",
    "nkey",
    "jwt",
    "seed",
    "account_server",
    "account_context",
    "account_creds",
    "http",
    "tls_first",
    "inbox_prefix",
    "socks_proxy",
    "certstore",
    "profile",
    "with",
    "without",
    "system",
    "count",
    "keep",
    "keep_size",
    "expect_from",
    "collector_id",
    "confirm_after",
    "forget_after",
    "dry_run",
    "redact",
    "key",
];

// A doc comment would replace the description of the command.
#[derive(Args, Debug)]
pub(in crate::collect) struct PrometheusArgs {
    /// Fetch past metrics of prometheus-nats-exporter or nats-surveyor from this Prometheus or compatible store,
    /// instead of recording. The URL may have a login and a path
    #[arg(long, value_name = "URL", help_heading = HEADING, conflicts_with_all = FOR_RECORDINGS,
          value_parser = secret)]
    prometheus: Option<Secret>,

    /// Labels of the scrape targets, such as 'namespace="messaging"'
    #[arg(long = "match", value_name = "SELECTOR", help_heading = HEADING)]
    selector: Option<Selector>,

    /// Start of the history: a time in UTC, or a duration before now (6h)
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, help_heading = HEADING)]
    from: Option<Time>,

    /// End of the history, in the same forms [default: the current time]
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, help_heading = HEADING)]
    to: Option<Time>,

    /// File with a bearer token for --prometheus
    #[arg(long, value_name = "FILE", help_heading = HEADING)]
    token_file: Option<PathBuf>,

    /// Extra header for --prometheus, as 'Name: value', or @FILE with one per line (repeatable)
    #[arg(long, value_name = "HEADER", value_parser = secret, help_heading = HEADING)]
    header: Vec<Secret>,
}

/// These values are checked later, because clap quotes one that it refuses.
#[expect(clippy::unnecessary_wraps, reason = "the signature of a value parser")]
fn secret(text: &str) -> Result<Secret, Infallible> {
    Ok(Secret::new(text))
}

/// Lets `--timeout` wait for a query as long as Prometheus does by default.
pub(in crate::collect) fn longer_timeout(timeout: Arg) -> Arg {
    timeout
        .default_value_if("prometheus", ArgPredicate::IsPresent, "2m")
        .help("Time to wait for an answer; with --prometheus, the default is 2m")
}

impl PrometheusArgs {
    /// What to fetch, or `None` if the command records.
    pub(in crate::collect) fn resolve(self, record: &RecordArgs) -> Result<Option<Fetch>, String> {
        let Some(url) = self.prometheus else {
            // Not a rule for clap, which waives a requirement that conflicts with another option.
            let given = first([
                (self.selector.is_some(), "--match"),
                (self.from.is_some(), "--from"),
                (self.to.is_some(), "--to"),
                (self.token_file.is_some(), "--token-file"),
                (!self.header.is_empty(), "--header"),
            ]);
            return given.map_or(Ok(None), |option| Err(format!("{option} needs --prometheus")));
        };
        if let Some(conflict) = conflict(record) {
            return Err(conflict.to_owned());
        }
        let selector = self.selector.ok_or(
            "--prometheus needs --match with the labels of the scrape targets, such as \
             'namespace=\"messaging\"', or '{}' for all of them",
        )?;
        let from = self.from.ok_or("--prometheus needs --from, such as `--from 6h`")?;
        let period = period::resolve(&from, self.to.as_ref(), Timestamp::now())?;
        let files = &record.connections;
        let tls = Tls {
            ca: files.tls_ca.clone(),
            cert: files.tls_cert.clone(),
            key: files.tls_key.clone(),
            first: false,
        };
        let access = Access {
            url,
            token_file: self.token_file,
            headers: self.header,
            tls,
            timeout: record.timeout,
        };
        Ok(Some(Fetch { api: Api::new(&access)?, selector, period, folder: record.out.clone() }))
    }
}

fn conflict(record: &RecordArgs) -> Option<&'static str> {
    let given = &record.connections;
    first([
        (
            record.every.is_some(),
            "--every cannot be used with --prometheus, which fetches every scrape between --from \
             and --to once",
        ),
        (
            given.user.is_some() || given.password.is_some() || given.token.is_some(),
            "--user, --password and --token are for NATS; with --prometheus, put the login into the \
             URL or give --token-file",
        ),
        (
            given.tls_cert.is_some() != given.tls_key.is_some(),
            "a client certificate needs both --tls-cert and --tls-key",
        ),
        (record.out.as_os_str() == "-", "--prometheus writes several files; give --out DIR"),
        (
            !record.stray.is_empty(),
            "there is a value without an option; put the values of --match and --header in quotes",
        ),
    ])
}

/// The first text whose condition holds.
fn first<const N: usize>(texts: [(bool, &'static str); N]) -> Option<&'static str> {
    texts.into_iter().find_map(|(holds, text)| holds.then_some(text))
}
