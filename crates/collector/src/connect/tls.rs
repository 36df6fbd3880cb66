//! Turns the TLS files of a connection into options of the client library.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use async_nats::ConnectOptions;
use async_nats::rustls::SignatureScheme;
use async_nats::rustls::client::ResolvesClientCert;
use async_nats::rustls::crypto::ring::sign::any_supported_type;
use async_nats::rustls::pki_types::PrivateKeyDer;
use async_nats::rustls::pki_types::pem::PemObject as _;
use async_nats::rustls::sign::{CertifiedKey, SigningKey};

use super::field::{Field, Origins};
use super::reference::read;
use super::trust::{Trust, certificates};
use crate::connect::{ConnectError, ConnectionSpec, Tls};

/// Adds the TLS settings of a connection.
pub(super) fn configure(
    mut options: ConnectOptions,
    spec: &ConnectionSpec,
) -> Result<ConnectOptions, ConnectError> {
    let (tls, extras) = (&spec.tls, &spec.address.extras);
    check(tls, &extras.origins)?;
    // With a CA or a certificate, never connect unencrypted, even if the server allows it.
    let required = tls.ca.is_some() || ClientCertificate::of(tls).is_some();
    if spec.address.never_encrypted() && (required || tls.first) {
        return Err(ConnectError::NotEncrypted { address: spec.address.to_string() });
    }
    options = options.require_tls(required);
    if tls.first {
        options = options.tls_first();
    }
    let file = tls.ca.clone().or_else(|| extras.tls.ca.clone());
    let client = ClientCertificate::of(tls).or_else(|| ClientCertificate::of(&extras.tls));
    if file.is_none() && client.is_none() {
        return Ok(options);
    }
    let machine = rustls_native_certs::load_native_certs();
    if let Some(ca) = tls.ca.clone().filter(|_| !machine.errors.is_empty()) {
        // Given a configuration, the library insists on reading the CAs of the machine, although
        // they are not needed. Given only files, it does not.
        options = options.add_root_certificates(ca);
        return Ok(match client {
            Some(client) => options.add_client_certificate(client.cert, client.key),
            None => options,
        });
    }
    let machine = if tls.ca.is_some() { Vec::new() } else { machine.certs };
    let builder = Trust { file, machine }.into_builder().map_err(|error| ConnectError::Tls {
        address: spec.address.to_string(),
        detail: error.to_string(),
    })?;
    Ok(options.tls_client_config(match client {
        Some(client) => builder.with_client_cert_resolver(Arc::new(client)),
        None => builder.with_no_client_auth(),
    }))
}

/// Reads the files, because a bad one would otherwise look like a failed handshake.
pub(super) fn check(tls: &Tls, origins: &Origins) -> Result<(), ConnectError> {
    let unusable = |field, path: &Path, detail| ConnectError::TlsFile {
        path: origins.file(field, path),
        detail,
    };
    if let Some(ca) = &tls.ca {
        certificates(ca).map_err(|detail| unusable(Field::Ca, ca, detail))?;
    }
    let Some(client) = ClientCertificate::of(tls) else { return Ok(()) };
    client.load().map(drop).map_err(|(field, path, detail)| unusable(field, path, detail))
}

/// The files of a client certificate. They are read for each handshake, because certificates are
/// renewed during a long run.
#[derive(Debug)]
pub(super) struct ClientCertificate {
    cert: PathBuf,
    key: PathBuf,
}

impl ClientCertificate {
    pub(super) fn of(tls: &Tls) -> Option<Self> {
        Some(Self { cert: tls.cert.clone()?, key: tls.key.clone()? })
    }

    fn load(&self) -> Result<CertifiedKey, (Field, &Path, String)> {
        let chain = certificates(&self.cert).map_err(|why| (Field::Cert, &*self.cert, why))?;
        let key = private_key(&self.key).map_err(|why| (Field::Key, &*self.key, why))?;
        // rustls would parse the certificate to compare the keys, and refuses X.509 version 1,
        // which servers accept. The public key is a part of the certificate in any version.
        if let (Some(public), Some(own)) = (key.public_key(), chain.first())
            && !own.windows(public.len().max(1)).any(|part| part == public.as_ref())
        {
            let why = "it is not the key of the client certificate".to_owned();
            return Err((Field::Key, &self.key, why));
        }
        Ok(CertifiedKey::new(chain, key))
    }
}

impl ResolvesClientCert for ClientCertificate {
    fn resolve(&self, _: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.load().ok().map(Arc::new)
    }

    fn has_certs(&self) -> bool {
        true
    }
}

fn private_key(path: &Path) -> Result<Arc<dyn SigningKey>, String> {
    let text = read(path).map_err(|error| format!("{error}; check the path"))?;
    let key = PrivateKeyDer::from_pem_slice(text.as_bytes()).map_err(|_| {
        if text.contains("ENCRYPTED") {
            "the key is encrypted; remove its passphrase with `openssl pkey`"
        } else {
            "it contains no PRIVATE KEY in PEM format (a line that starts with `-----BEGIN`)"
        }
    })?;
    any_supported_type(&key).map_err(|_| {
        "this type of key is not supported; use RSA with 2048 to 4096 bits, ECDSA with P-256 or \
         P-384, or Ed25519"
            .to_owned()
    })
}
