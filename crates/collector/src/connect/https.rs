//! HTTPS to a monitoring port or to Prometheus, with the same trust as connections to a client port.
//!
//! A server presents the same certificate on both. ureq accepts root certificates but no verifier,
//! so this is a connector of our own.

use std::io::{Read as _, Write as _};
use std::path::Path;
use std::sync::Arc;

use async_nats::rustls::pki_types::ServerName;
use async_nats::rustls::{ClientConfig, ClientConnection, StreamOwned};
use ureq::unversioned::resolver::DefaultResolver;
use ureq::unversioned::transport::{
    Buffers, ConnectionDetails, Connector, Either, LazyBuffers, NextTimeout, TcpConnector,
    Transport, TransportAdapter,
};
use ureq::{Agent, Error};

use super::field::{Field, Origins};
use super::spec::Tls;
use super::tls::{ClientCertificate, check};
use super::trust::{Trust, certificates};

/// An agent that trusts the certificates in `ca`, or else the public CAs.
pub(crate) fn http_agent(config: ureq::config::Config, ca: Option<&Path>) -> Result<Agent, String> {
    let Some(ca) = ca else { return Ok(config.into()) };
    certificates(ca)?;
    let trust = Trust { file: Some(ca.to_owned()), ..Trust::default() };
    let tls = trust.into_builder().map_err(|error| error.to_string())?.with_no_client_auth();
    Ok(agent(config, tls))
}

/// An agent with the files of the `--tls-*` options. Without a CA, it trusts those of the machine.
pub(crate) fn https_agent(config: ureq::config::Config, files: &Tls) -> Result<Agent, String> {
    let options = [(Field::Ca, "--tls-ca"), (Field::Cert, "--tls-cert"), (Field::Key, "--tls-key")];
    let origins = Origins(options.map(|(field, option)| (field, option.to_owned())).into());
    check(files, &origins).map_err(|error| error.to_string())?;
    let machine = files.ca.is_none().then(|| rustls_native_certs::load_native_certs().certs);
    let trust = Trust { file: files.ca.clone(), machine: machine.unwrap_or_default() };
    let builder = trust.into_builder().map_err(|error| error.to_string())?;
    let tls = match ClientCertificate::of(files) {
        Some(client) => builder.with_client_cert_resolver(Arc::new(client)),
        None => builder.with_no_client_auth(),
    };
    Ok(agent(config, tls))
}

fn agent(config: ureq::config::Config, tls: ClientConfig) -> Agent {
    let connector = ().chain(TcpConnector::default()).chain(Encrypt(Arc::new(tls)));
    Agent::with_parts(config, connector, DefaultResolver::default())
}

#[derive(Debug)]
struct Encrypt(Arc<ClientConfig>);

impl<Plain: Transport> Connector<Plain> for Encrypt {
    type Out = Either<Plain, Encrypted>;

    fn connect(
        &self,
        details: &ConnectionDetails<'_>,
        plain: Option<Plain>,
    ) -> Result<Option<Self::Out>, Error> {
        let plain = match plain {
            Some(plain) if details.needs_tls() => plain,
            plain => return Ok(plain.map(Either::A)),
        };
        let host = details.uri.host().unwrap_or_default().trim_matches(['[', ']']);
        let name = ServerName::try_from(host.to_owned()).map_err(|_| Error::Tls("invalid host"))?;
        let mut socket = TransportAdapter::new(plain.boxed(), details.current_time.clone());
        socket.set_timeout(details.timeout);
        let mut session = ClientConnection::new(Arc::clone(&self.0), name)?;
        session.complete_io(&mut socket)?;
        let config = details.config;
        Ok(Some(Either::B(Encrypted {
            stream: StreamOwned::new(session, socket),
            buffers: LazyBuffers::new(config.input_buffer_size(), config.output_buffer_size()),
        })))
    }
}

struct Encrypted {
    stream: StreamOwned<ClientConnection, TransportAdapter>,
    buffers: LazyBuffers,
}

impl std::fmt::Debug for Encrypted {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Encrypted").finish_non_exhaustive()
    }
}

impl Transport for Encrypted {
    fn buffers(&mut self) -> &mut dyn Buffers {
        &mut self.buffers
    }

    fn transmit_output(&mut self, amount: usize, timeout: NextTimeout) -> Result<(), Error> {
        self.stream.sock.set_timeout(timeout);
        Ok(self.stream.write_all(&self.buffers.output()[..amount])?)
    }

    fn await_input(&mut self, timeout: NextTimeout) -> Result<bool, Error> {
        self.stream.sock.set_timeout(timeout);
        let received = self.stream.read(self.buffers.input_append_buf())?;
        self.buffers.input_appended(received);
        Ok(received > 0)
    }

    fn is_open(&mut self) -> bool {
        self.stream.sock.get_mut().is_open()
    }

    fn is_tls(&self) -> bool {
        true
    }
}
