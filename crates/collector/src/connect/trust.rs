//! Decides whether to trust the certificate of a server.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use async_nats::rustls::client::danger::{
    HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier,
};
use async_nats::rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use async_nats::rustls::crypto::{
    WebPkiSupportedAlgorithms, ring, verify_tls12_signature, verify_tls13_signature,
};
use async_nats::rustls::pki_types::pem::PemObject as _;
use async_nats::rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use async_nats::rustls::server::ParsedCertificate;
use async_nats::rustls::{
    CertificateError, ClientConfig, ConfigBuilder, DigitallySignedStruct, Error, RootCertStore,
    SignatureScheme, client::WantsClientCert,
};

use super::reference::read;

/// The certificates to trust.
#[derive(Debug, Default)]
pub(crate) struct Trust {
    /// Read for each handshake, because a CA may be replaced during a long run.
    pub(crate) file: Option<PathBuf>,
    /// The CAs of the machine, if they count.
    pub(crate) machine: Vec<CertificateDer<'static>>,
}

impl Trust {
    /// Begins a TLS configuration that trusts these certificates.
    pub(crate) fn into_builder(
        self,
    ) -> Result<ConfigBuilder<ClientConfig, WantsClientCert>, Error> {
        let builder = ClientConfig::builder_with_provider(Arc::new(ring::default_provider()));
        let builder = builder.with_safe_default_protocol_versions()?;
        Ok(builder.dangerous().with_custom_certificate_verifier(Arc::new(self)))
    }
}

/// The certificates in a PEM file, or why there are none. The PEM parser's own messages quote lines.
pub(crate) fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, String> {
    let text = read(path).map_err(|error| format!("{error}; check the path"))?;
    let found: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(text.as_bytes()).collect();
    found.ok().filter(|found| !found.is_empty()).ok_or_else(|| {
        "it contains no CERTIFICATE in PEM format (a line that starts with `-----BEGIN`)".to_owned()
    })
}

/// Whether the server's certificate was refused because it has `CA:TRUE`.
pub(super) fn is_ca_as_server(error: &Error) -> bool {
    let Error::InvalidCertificate(CertificateError::Other(other)) = error else { return false };
    matches!(other.0.downcast_ref(), Some(webpki::Error::CaUsedAsEndEntity))
}

fn algorithms() -> WebPkiSupportedAlgorithms {
    ring::default_provider().signature_verification_algorithms
}

impl ServerCertVerifier for Trust {
    /// Verifies as rustls does, and like Go also accepts a certificate that is itself one of the
    /// trusted ones. `openssl req -x509` makes such certificates.
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let in_file = self.file.as_deref().and_then(|path| certificates(path).ok());
        let trusted = || in_file.iter().flatten().chain(&self.machine);
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(trusted().cloned());
        let parsed = ParsedCertificate::try_from(end_entity)?;
        let all = algorithms().all;
        if let Err(error) =
            verify_server_cert_signed_by_trust_anchor(&parsed, &roots, intermediates, now, all)
        {
            // webpki checks the dates first, so both errors imply that the certificate is current.
            let only_chain =
                is_ca_as_server(&error) || error == CertificateError::UnknownIssuer.into();
            if !(only_chain && trusted().any(|known| known.as_ref() == end_entity.as_ref())) {
                return Err(error);
            }
        }
        verify_server_name(&parsed, server_name)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signed, &algorithms())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signed, &algorithms())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        algorithms().supported_schemes()
    }
}
