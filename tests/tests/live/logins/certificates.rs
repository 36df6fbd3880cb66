//! Certificates that `openssl` makes by default, and the TLS flags and variables of the `nats` tool.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use nats_hindsight_testkit::{Authority, System, V2_14, free_port};
use rcgen::{
    BasicConstraints, CertificateParams, IsCa, KeyPair, PublicKeyData as _, SigningKey as _,
    date_time_ymd,
};

use super::user::Home;
use crate::recorder::Any;

/// A certificate as `openssl req -x509` makes it: self-signed, with `CA:TRUE`.
fn self_signed(home: &Home, name: &str, host: &str, until: i32) -> Any<[String; 2]> {
    let mut params = CertificateParams::new([host.to_owned()])?;
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.not_after = date_time_ymd(until, 1, 1);
    let key = KeyPair::generate()?;
    let cert = home.file(&format!("{name}.pem"), &params.self_signed(&key)?.pem());
    Ok([cert, home.file(&format!("{name}.key"), &key.serialize_pem())])
}

/// A certificate of X.509 version 1, which rcgen and recent releases of `openssl` do not make.
fn version_1(home: &Home) -> Any<[String; 2]> {
    let der = |tag: u8, parts: &[&[u8]]| {
        let body = parts.concat();
        let [high, low] = u16::try_from(body.len()).unwrap().to_be_bytes();
        let length = match body.len() {
            0..128 => vec![low],
            128..256 => vec![0x81, low],
            _ => vec![0x82, high, low],
        };
        [vec![tag], length, body].concat()
    };
    let key = KeyPair::generate()?;
    let ecdsa_sha256 = der(0x30, &[b"\x06\x08\x2a\x86\x48\xce\x3d\x04\x03\x02"]);
    let name = der(0x30, &[&der(0x31, &[&der(0x30, &[b"\x06\x03\x55\x04\x03\x0c\x02me"])])]);
    let dates = der(0x30, &[b"\x17\x0d200101000000Z\x18\x0f21200101000000Z"]);
    let public = key.subject_public_key_info();
    let signed = der(0x30, &[b"\x02\x01\x01", &ecdsa_sha256, &name, &dates, &name, &public]);
    let signature = der(0x03, &[b"\x00", &key.sign(&signed)?]);
    let body = STANDARD.encode(der(0x30, &[&signed, &ecdsa_sha256, &signature]));
    let pem = format!("-----BEGIN CERTIFICATE-----\n{body}\n-----END CERTIFICATE-----\n");
    Ok([home.file("v1.pem", &pem), home.file("v1.key", &key.serialize_pem())])
}

fn tls_block([cert, key]: &[String; 2], more: &str) -> String {
    format!("tls {{ cert_file: {cert:?}, key_file: {key:?}, timeout: 30\n{more} }}")
}

#[test]
fn a_self_signed_server_certificate_is_trusted_if_it_is_given_as_the_ca() -> Any<()> {
    let home = Home::new();
    let own = self_signed(&home, "server", "127.0.0.1", 2120)?;
    let [other, _] = self_signed(&home, "other", "127.0.0.1", 2120)?;
    let (port, https) = (free_port()?, free_port()?);
    let config = format!(
        "https: \"127.0.0.1:{https}\"\naccounts {{ $SYS {{ users: [{{ user: sys, password: sys }}] }} }}\n{}",
        tls_block(&own, "")
    );
    let _server = home.server(V2_14, port, &["-c", &home.file("server.conf", &config)])?;
    let (url, monitor) =
        (format!("nats://sys:sys@127.0.0.1:{port}"), format!("https://127.0.0.1:{https}"));
    home.works(&["-s", &url, "--tlsca", &own[0]], &[]);
    home.works(&["-s", &url], &[("NATS_CA", &own[0])]);
    home.works(&["--http", &monitor, "--tls-ca", &own[0]], &[]);
    home.fails(&["-s", &url, "--tlsca", &other], &[], 1, &["CA:TRUE"]);
    home.fails(&["-s", &url], &[("NATS_CA", &home.path("gone"))], 1, &["NATS_CA", "No such file"]);
    let run = home.collect(&["--http", &monitor, "--tls-ca", &other], &[]);
    assert!(run.ended(&[1]) && run.output.contains("TLS failed"), "{run}");
    Ok(())
}

#[test]
fn a_trusted_certificate_still_needs_the_right_name_and_date() -> Any<()> {
    let home = Home::new();
    for (host, until, says) in
        [("example.org", 2120, "not valid for"), ("127.0.0.1", 2020, "expired")]
    {
        let own = self_signed(&home, "server", host, until)?;
        let system =
            System::builder().standalone("a1", V2_14).extra(&tls_block(&own, "")).start()?;
        home.fails(&["-s", &system.url("a1", "SYS")?, "--tlsca", &own[0]], &[], 1, &[says]);
    }
    Ok(())
}

#[test]
fn a_client_certificate_of_version_1_logs_in() -> Any<()> {
    let (home, authority) = (Home::new(), Authority::new()?);
    let [cert, key] = version_1(&home)?;
    let server = authority.server()?;
    let files = [server.cert, server.key].map(|path| path.display().to_string());
    let block =
        tls_block(&files, &format!("ca_file: {cert:?}, verify: true, handshake_first: true"));
    let system = System::builder().standalone("a1", V2_14).extra(&block).start()?;
    let (url, ca) = (system.url("a1", "SYS")?, authority.ca().display().to_string());
    let trusting = ["-s", &url, "--tlsfirst", "--tlsca", &ca, "--tlscert", &cert];
    home.works(&[&trusting[..], &["--tlskey", &key]].concat(), &[]);
    let variables =
        [("NATS_URL", &*url), ("NATS_CA", &*ca), ("NATS_CERT", &*cert), ("NATS_KEY", &*key)];
    home.works(&["--tlsfirst"], &variables);
    home.fails(&trusting, &[("NATS_KEY", &files[1])], 1, &["NATS_KEY", "not the key of"]);
    Ok(())
}
