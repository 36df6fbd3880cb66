//! Decides which connections to make from options, environment and contexts.
//!
//! As in the `nats` tool, an option overrides a variable and a variable overrides the context. But
//! once the command line names a server or a context, the environment cannot redirect it, and a key
//! or certificate from there is only used where none is given.

use std::ffi::OsStr;

use nats_hindsight_collector::{
    ConnectionOptions, ConnectionSpec, Field, HttpTarget, Role, selected_context,
};

use super::connections::ConnectionArgs;
use super::environment::Environment;
use super::monitoring;
use crate::error::print_message;

const KEYS: [Field; 4] = [Field::Creds, Field::Nkey, Field::Jwt, Field::Seed];
const TLS_FILES: [Field; 3] = [Field::Ca, Field::Cert, Field::Key];

const NO_SYSTEM: &str = "there is no system to record; give --server or --context (system \
    account), --account-server or --account-context (services), or --http (monitoring port), or \
    set NATS_URL or NATS_CONTEXT";

const NO_SOCKS: &str = "a SOCKS proxy (--socks-proxy, NATS_SOCKS_PROXY) is not supported; forward \
    the port and give it with --server";

/// All connections. The system connection comes first.
pub(super) fn resolve(
    args: &ConnectionArgs,
) -> Result<(Vec<ConnectionSpec>, Vec<HttpTarget>), String> {
    let environment = Environment::read();
    let shared = shared(args, &environment)?;
    let mut all = Vec::new();
    all.extend(system(args, &environment, &shared)?.map(|options| (Role::System, options)));
    let by_url = args.account_server.iter().map(|url| {
        let mut options = ConnectionOptions::default();
        options.set(Field::Url, url, "--account-server");
        Ok(options)
    });
    for options in by_url.chain(args.account_context.iter().map(|name| context(name))) {
        let mut options = options?;
        options.override_with(&shared);
        environment.offer(&mut options, &[Field::Ca]);
        all.push((Role::Account, options));
    }
    for file in &args.account_creds {
        let (_, first) = all
            .first()
            .ok_or("--account-creds needs a server; add --server or --account-server")?;
        let mut options = first.without_login();
        options.set(Field::Creds, file, "--account-creds");
        all.push((Role::Account, options));
    }
    let connections = all.iter().map(|(role, options)| connection(options, *role));
    let connections = connections.collect::<Result<Vec<_>, _>>()?;
    let ca = shared.path(Field::Ca).map_err(|error| error.to_string())?;
    let urls = args.http.iter().flat_map(|list| monitoring::urls(list));
    let http = urls.map(|url| HttpTarget::parse(url, ca.clone()));
    let http = http.collect::<Result<Vec<_>, _>>().map_err(|error| error.to_string())?;
    if connections.is_empty() && http.is_empty() {
        return Err(NO_SYSTEM.to_owned());
    }
    Ok((connections, http))
}

fn connection(options: &ConnectionOptions, role: Role) -> Result<ConnectionSpec, String> {
    let spec = options.resolve(role).map_err(|error| error.to_string())?;
    if spec.address.had_several_logins() {
        let text = format!("the URLs {} have different logins; the first is used", spec.address);
        print_message("warning", &text);
    }
    Ok(spec)
}

fn context(name: &str) -> Result<ConnectionOptions, String> {
    ConnectionOptions::from_context(name).map_err(|error| error.to_string())
}

fn set(
    options: &mut ConnectionOptions,
    field: Field,
    value: Option<impl AsRef<OsStr>>,
    flag: &str,
) {
    if let Some(value) = value {
        options.set(field, value.as_ref(), flag);
    }
}

/// The options for all connections.
fn shared(args: &ConnectionArgs, environment: &Environment) -> Result<ConnectionOptions, String> {
    if args.socks_proxy.is_some() {
        return Err(NO_SOCKS.to_owned());
    }
    if !args.certstore.is_empty() {
        return Err("the Windows certificate store (--certstore) is not supported; export the \
                    certificate and its key as PEM files, and give --tls-cert and --tls-key"
            .to_owned());
    }
    let mut options = ConnectionOptions::default();
    set(&mut options, Field::Ca, args.tls_ca.as_ref(), "--tls-ca");
    set(&mut options, Field::Cert, args.tls_cert.as_ref(), "--tls-cert");
    set(&mut options, Field::Key, args.tls_key.as_ref(), "--tls-key");
    set(&mut options, Field::InboxPrefix, args.inbox_prefix.as_ref(), "--inbox-prefix");
    if args.tls_first {
        options.start_tls_first();
    }
    if options.has(Field::Cert) || options.has(Field::Key) {
        environment.fill(&mut options, &[Field::Cert, Field::Key]);
    }
    if options.has(Field::Cert) != options.has(Field::Key) {
        return Err("a client certificate needs both --tls-cert (or NATS_CERT) and --tls-key (or \
                    NATS_KEY)"
            .to_owned());
    }
    Ok(options)
}

/// The system connection, if there is one.
fn system(
    args: &ConnectionArgs,
    environment: &Environment,
    shared: &ConnectionOptions,
) -> Result<Option<ConnectionOptions>, String> {
    let mut given = login_flags(args)?;
    set(&mut given, Field::Url, args.server.as_ref(), "--server");
    given.override_with(shared);
    let named = args.server.is_some() || args.context.is_some();
    let mut options = match &args.context {
        Some(name) => context(name)?,
        None if named => ConnectionOptions::default(),
        None => match from_environment(args, environment, &mut given)? {
            Some(options) => options,
            None => return Ok(None),
        },
    };
    let open = if named { !given.has_login() && !options.has_login() } else { !has_key(&given) };
    add_login_variables(&mut given, environment, open);
    if !has_key(&given) && !given.has(Field::Token) && !has_login_in_url(args) {
        require_pair(&given, &options)?;
    }
    options.override_with(&given);
    environment.offer(&mut options, &TLS_FILES);
    if named {
        warn_of_ignored(environment, &options);
    }
    Ok(Some(options))
}

fn login_flags(args: &ConnectionArgs) -> Result<ConnectionOptions, String> {
    if args.creds.is_some() && args.nkey.is_some() {
        return Err("--creds and --nkey cannot be used together; give only one of them".to_owned());
    }
    let mut options = ConnectionOptions::default();
    set(&mut options, Field::User, args.user.as_ref(), "--user");
    set(&mut options, Field::Password, args.password.as_ref(), "--password");
    set(&mut options, Field::Token, args.token.as_ref(), "--token");
    set(&mut options, Field::Creds, args.creds.as_ref(), "--creds");
    set(&mut options, Field::Nkey, args.nkey.as_ref(), "--nkey");
    set(&mut options, Field::Jwt, args.jwt.as_ref(), "--jwt");
    set(&mut options, Field::Seed, args.seed.as_ref(), "--seed");
    Ok(options)
}

/// Without --server and --context: adds the server of the environment to `given`, and returns the
/// context below it. `None` if the command line asks for no system connection.
fn from_environment(
    args: &ConnectionArgs,
    environment: &Environment,
    given: &mut ConnectionOptions,
) -> Result<Option<ConnectionOptions>, String> {
    let others = [&args.account_server, &args.account_context, &args.http];
    if !has_key(given) && others.iter().any(|sources| !sources.is_empty()) {
        return Ok(None);
    }
    // The selected context would send its credentials to whatever NATS_URL names.
    let selected = || selected_context().filter(|_| !environment.has(Field::Url));
    let name = environment.context.clone().or_else(selected).filter(|_| !args.no_context);
    if name.is_none() && !environment.has(Field::Url) {
        let text = "--creds, --nkey, --jwt and --seed need a server; add --server (for an account \
                    with services, use --account-creds)";
        return if has_key(given) { Err(text.to_owned()) } else { Ok(None) };
    }
    if environment.socks_proxy {
        return Err(NO_SOCKS.to_owned());
    }
    environment.fill(given, &[Field::Url]);
    environment.fill(given, &TLS_FILES);
    let Some(name) = name else { return Ok(Some(ConnectionOptions::default())) };
    let options = context(&name)?;
    if environment.context.is_none() {
        print_message("note", &format!("using the selected context `{name}` of the nats tool"));
    }
    Ok(Some(options))
}

/// Completes a login from the environment. A key comes from there only if the login is `open`.
fn add_login_variables(given: &mut ConnectionOptions, environment: &Environment, open: bool) {
    let by_password = given.has(Field::User) || given.has(Field::Password);
    if by_password || !has_key(given) {
        environment.fill(given, &[Field::User, Field::Password]);
    }
    if !(by_password && given.has(Field::User) && given.has(Field::Password)) {
        environment.fill(given, &[Field::Token]);
    }
    if open && !given.has(Field::User) {
        environment.fill(given, &KEYS);
    } else if given.has(Field::Jwt) || given.has(Field::Seed) {
        environment.fill(given, &[Field::Jwt, Field::Seed]);
    }
}

fn has_key(options: &ConnectionOptions) -> bool {
    KEYS.iter().any(|field| options.has(*field))
}

fn has_login_in_url(args: &ConnectionArgs) -> bool {
    args.server.as_ref().is_some_and(|url| url.contains('@'))
}

/// A forgotten password is more likely than a token in place of the user, and the server would
/// only answer "authorization violation".
fn require_pair(given: &ConnectionOptions, context: &ConnectionOptions) -> Result<(), String> {
    match (given.has(Field::User), given.has(Field::Password)) {
        (true, false) => Err("--user (or NATS_USER) needs a password; give it with --password or \
                              NATS_PASSWORD, or give a token with --token or NATS_TOKEN"
            .to_owned()),
        (false, true) if !context.has(Field::User) => {
            Err("--password needs a user; give it with --user or NATS_USER".to_owned())
        }
        _ => Ok(()),
    }
}

/// Names what the `nats` tool would use for the same command line.
fn warn_of_ignored(environment: &Environment, options: &ConnectionOptions) {
    if environment.socks_proxy {
        print_message("warning", "NATS_SOCKS_PROXY is not supported; connecting directly");
    }
    let has_context = environment.context.is_some() || selected_context().is_some();
    if has_context && !options.has_login() && !options.has(Field::Cert) {
        let text = "connecting without a login: NATS_CONTEXT and the selected context apply only \
                    without --server and --context";
        print_message("note", text);
    }
}
