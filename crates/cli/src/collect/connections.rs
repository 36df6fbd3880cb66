//! Options that say which connections to make.

use std::path::PathBuf;

use clap::Args;

/// Options that say which connections to make. `precedence` gives them their meaning.
#[derive(Args)]
#[expect(clippy::doc_markdown, reason = "the comments are the text of --help")]
pub(super) struct ConnectionArgs {
    /// URL of a server, with a user of the system account. Separate several with commas [env:
    /// NATS_URL]
    #[arg(short, long, value_name = "URL", help_heading = "System account")]
    pub(super) server: Option<String>,

    /// The same, from a context of the `nats` tool: its name or its JSON file [env: NATS_CONTEXT]
    #[arg(long, value_name = "NAME", help_heading = "System account")]
    pub(super) context: Option<String>,

    /// Use neither NATS_CONTEXT nor the context that is selected in the `nats` tool
    #[arg(long, conflicts_with = "context", help_heading = "System account")]
    pub(super) no_context: bool,

    /// User for --server [env: NATS_USER]
    #[arg(long, value_name = "USER", help_heading = "System account")]
    pub(super) user: Option<String>,

    /// Password for --server [env: NATS_PASSWORD]
    #[arg(long, value_name = "PASSWORD", help_heading = "System account")]
    pub(super) password: Option<String>,

    /// Token for --server [env: NATS_TOKEN]
    #[arg(long, value_name = "TOKEN", help_heading = "System account")]
    pub(super) token: Option<String>,

    /// Credentials file for --server [env: NATS_CREDS]
    #[arg(long, value_name = "FILE", help_heading = "System account")]
    pub(super) creds: Option<PathBuf>,

    /// File with the seed of an nkey for --server [env: NATS_NKEY]
    #[arg(long, value_name = "FILE", help_heading = "System account")]
    pub(super) nkey: Option<PathBuf>,

    /// User JWT for --server, or file://PATH. Without --seed, a bearer token [env: NATS_JWT]
    #[arg(long, value_name = "JWT", help_heading = "System account")]
    pub(super) jwt: Option<String>,

    /// Seed for --jwt, or file://PATH [env: NATS_SEED]
    #[arg(long, value_name = "SEED", help_heading = "System account")]
    pub(super) seed: Option<String>,

    /// URL of a server, with a user whose account has services to record (repeatable)
    #[arg(long, value_name = "URL", help_heading = "Accounts with services")]
    pub(super) account_server: Vec<String>,

    /// The same, from a context of the `nats` tool (repeatable)
    #[arg(long, value_name = "NAME", help_heading = "Accounts with services")]
    pub(super) account_context: Vec<String>,

    /// Credentials file for such an account, on the first server given (repeatable)
    #[arg(long, value_name = "FILE", help_heading = "Accounts with services")]
    pub(super) account_creds: Vec<PathBuf>,

    /// URL of a monitoring port, for systems without a system account. Separate several with commas
    #[arg(long, value_name = "URL", num_args = 1.., help_heading = "Monitoring ports")]
    pub(super) http: Vec<String>,

    /// Trust the certificates in this file, and connect only with TLS (also `--tlsca`) [env: NATS_CA]
    #[arg(long, alias = "tlsca", value_name = "FILE", help_heading = "All connections")]
    pub(super) tls_ca: Option<PathBuf>,

    /// File with the client certificate (also `--tlscert`) [env: NATS_CERT]
    #[arg(long, alias = "tlscert", value_name = "FILE", help_heading = "All connections")]
    pub(super) tls_cert: Option<PathBuf>,

    /// File with the key of the client certificate (also `--tlskey`) [env: NATS_KEY]
    #[arg(long, alias = "tlskey", value_name = "FILE", help_heading = "All connections")]
    pub(super) tls_key: Option<PathBuf>,

    /// Start TLS before the server sends anything (also `--tlsfirst`)
    #[arg(long, alias = "tlsfirst", help_heading = "All connections")]
    pub(super) tls_first: bool,

    /// Inbox prefix, if permissions do not allow `_INBOX`
    #[arg(long, value_name = "PREFIX", help_heading = "All connections")]
    pub(super) inbox_prefix: Option<String>,

    /// An option of the `nats` tool that is refused with advice.
    #[arg(long, hide = true)]
    pub(super) socks_proxy: Option<String>,

    /// Options of the `nats` tool that are refused with advice.
    #[arg(long, hide = true,
          aliases = ["certstore-match", "certstore-match-by", "certstore-ca-match"])]
    pub(super) certstore: Vec<String>,
}

impl std::fmt::Debug for ConnectionArgs {
    /// The options can contain passwords.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ConnectionArgs { .. }")
    }
}
