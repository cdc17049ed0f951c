//! A mock plugin that implements every call, and fails as its [`Script`] specifies.
//!
//! The test executable runs it in a child process. It shares only the protocol messages with the crate under test. It
//! has its own handshake, TLS and gRPC framing, so that it can inject faults into each.

mod instances;
mod responses;
mod schema;
mod script;
mod serve;

use std::{io::Write, sync::Arc, time::Duration};

use base64::{Engine, engine::general_purpose::STANDARD_NO_PAD};
use rustls::{
    ServerConfig,
    pki_types::{CertificateDer, PrivateKeyDer},
};
use tokio::net::UnixListener;
use tokio_rustls::TlsAcceptor;

pub(crate) use responses::{LARGE_STRING_BYTES, MANY_DIAGNOSTICS};
pub(crate) use script::Script;
pub(crate) use serve::FLOOD_LINES;

/// The output of a plugin that does not recognize its parent as a plugin host.
const MISSING_COOKIE: &str = "The mock provider needs a plugin host to start it.";

/// Runs this process as the plugin.
pub(crate) fn run(script: Script) -> ! {
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(2)
        .enable_all()
        .build()
        .unwrap();
    runtime.block_on(start_and_serve(Arc::new(script)));
    std::process::exit(0)
}

fn print_stdout(line: &str) {
    let mut output = std::io::stdout().lock();
    let _ = writeln!(output, "{line}");
    let _ = output.flush();
}

fn print_stderr(line: &str) {
    let _ = writeln!(std::io::stderr(), "{line}");
}

async fn hang() {
    std::future::pending().await
}

struct Certificate {
    der: CertificateDer<'static>,
    key: PrivateKeyDer<'static>,
}

fn certificate() -> Certificate {
    let key = rcgen::KeyPair::generate().unwrap();
    let params = rcgen::CertificateParams::new(vec!["localhost".to_owned()]).unwrap();
    Certificate {
        der: params.self_signed(&key).unwrap().der().clone(),
        key: PrivateKeyDer::Pkcs8(key.serialize_der().into()),
    }
}

async fn start_and_serve(script: Arc<Script>) {
    let identity = certificate();
    let encoded = STANDARD_NO_PAD.encode(&identity.der);
    let socket = std::path::Path::new(&std::env::var_os("PLUGIN_UNIX_SOCKET_DIR").unwrap()).join("model");
    let path = socket.display();
    let protocol = script.protocol;
    let line = |core: &str, protocol: &str, network: &str, address: &str, certificate: &str| {
        print_stdout(&format!(
            "{core}|{protocol}|{network}|{address}|grpc|{certificate}"
        ));
    };
    let handshake =
        |certificate: &str| line("1", &protocol.to_string(), "unix", &path.to_string(), certificate);
    let listener = UnixListener::bind(&socket).unwrap();
    let mut is_tls = true;
    match script.start.as_str() {
        "" => handshake(&encoded),
        "exit" => std::process::exit(3),
        "cookie" => {
            print_stderr(MISSING_COOKIE);
            std::process::exit(1);
        }
        "panic" => {
            print_stderr("panic: no luck with token-1\n\ngoroutine 1 [running]:");
            std::process::exit(2);
        }
        "garbage" => {
            let _ = std::io::stdout().write_all(b"\xff\xfe\x00garbage\n");
            let _ = std::io::stdout().flush();
        }
        "endless" => loop {
            let _ = std::io::stdout().write_all(&[b'x'; 4096]);
        },
        "silent" => {}
        "core" => line("2", "6", "unix", &path.to_string(), &encoded),
        "protocol" => line("1", "4", "unix", &path.to_string(), &encoded),
        "netrpc" => print_stdout(&format!("1|5|unix|{path}|netrpc|{encoded}")),
        "network" => line("1", "6", "pipe", &path.to_string(), &encoded),
        "elsewhere" => line("1", "6", "tcp", "192.0.2.1:4433", &encoded),
        "nobody" => line("1", "6", "unix", &format!("{path}-gone"), &encoded),
        "no-certificate" => handshake(""),
        "bad-certificate" => handshake("!!!"),
        "malformed-certificate" => handshake(&STANDARD_NO_PAD.encode(b"no certificate at all")),
        "other-certificate" => handshake(&STANDARD_NO_PAD.encode(&certificate().der)),
        "no-tls" => {
            is_tls = false;
            handshake(&encoded);
        }
        "unresponsive" => {
            handshake(&encoded);
            // Accept the connection, but never respond.
            let connection = listener.accept().await;
            hang().await;
            drop(connection);
        }
        "die-after-handshake" => {
            handshake(&encoded);
            std::process::exit(4);
        }
        other => {
            print_stderr(&format!("no such start: {other}"));
            std::process::exit(99);
        }
    }
    let config = ServerConfig::builder_with_provider(Arc::new(ashlar_net::tls::crypto_provider()))
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(vec![identity.der], identity.key);
    let mut config = config.unwrap();
    config.alpn_protocols = vec![b"h2".to_vec()];
    let tls = TlsAcceptor::from(Arc::new(config));
    loop {
        let Ok((stream, _)) = listener.accept().await else {
            return;
        };
        let script = script.clone();
        if is_tls {
            let tls = tls.clone();
            tokio::spawn(async move {
                if let Ok(stream) = tls.accept(stream).await {
                    serve::connection(stream, script).await;
                }
            });
        } else {
            tokio::spawn(serve::connection(stream, script));
        }
        // Continue accepting, because a sidecar serves several connections.
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
}
