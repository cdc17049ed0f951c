//! Runs a test in a process whose only route to a host name is a proxy on loopback.
//!
//! Azure's endpoints, and some of Google's, are HTTPS names without a port. The HTTP client reads its proxy and CAs from
//! the process environment, so such a test needs its own process.

use std::{
    collections::BTreeMap,
    env, fs, io,
    net::{SocketAddr, TcpListener},
    os::fd::{AsFd, OwnedFd},
    process::Command,
    sync::{Arc, Mutex},
};

use ashlar_testkit::tools::{self, Group};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};
use tokio_rustls::TlsAcceptor;

/// Contains the proxy's private key, and marks the child process.
const KEY_VARIABLE: &str = "ASHLAR_TEST_PROXY_KEY";

/// The names below `cloud.test` that the proxy serves. It rejects all other names.
#[derive(Clone, Default)]
pub(super) struct Network(Arc<Mutex<BTreeMap<String, SocketAddr>>>);

impl Network {
    /// Forwards `https://NAME.cloud.test` to a plain HTTP server.
    pub(super) fn route(&self, name: &str, server: SocketAddr) {
        self.0
            .lock()
            .unwrap()
            .insert(format!("{name}.cloud.test:443"), server);
    }

    async fn serve(self, listener: TcpListener, key: String) {
        let certificate = CertificateDer::from_pem_file(env::var("SSL_CERT_FILE").unwrap()).unwrap();
        let config = rustls::ServerConfig::builder_with_provider(ashlar_net::tls::crypto_provider().into())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(
                vec![certificate],
                PrivateKeyDer::from_pem_slice(key.as_bytes()).unwrap(),
            )
            .unwrap();
        let tls = TlsAcceptor::from(Arc::new(config));
        listener.set_nonblocking(true).unwrap();
        let listener = tokio::net::TcpListener::from_std(listener).unwrap();
        while let Ok((client, _)) = listener.accept().await {
            tokio::spawn(self.clone().tunnel(client, tls.clone()));
        }
    }

    async fn tunnel(self, mut client: TcpStream, tls: TlsAcceptor) -> io::Result<()> {
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            head.push(client.read_u8().await?.into());
        }
        let server = self
            .0
            .lock()
            .unwrap()
            .get(head.split(' ').nth(1).unwrap())
            .copied();
        let Some(server) = server else {
            return client.write_all(b"HTTP/1.1 403 Forbidden\r\n\r\n").await;
        };
        client.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await?;
        let (mut client, mut server) = (tls.accept(client).await?, TcpStream::connect(server).await?);
        tokio::io::copy_bidirectional(&mut client, &mut server)
            .await
            .map(drop)
    }
}

/// Runs the calling test again in a child process, which executes `test`. Its variables name the tools of `groups`.
pub(super) fn isolated(groups: &[Group], test: impl AsyncFnOnce(Network)) {
    if let Ok(key) = env::var(KEY_VARIABLE) {
        let listener = io::stdin().as_fd().try_clone_to_owned().unwrap().into();
        let (runtime, network) = (tokio::runtime::Runtime::new().unwrap(), Network::default());
        runtime.spawn(network.clone().serve(listener, key));
        return runtime.block_on(test(network));
    }
    let home = tempfile::tempdir().unwrap();
    let names = ["*.cloud.test", "*.blob.cloud.test"].map(String::from);
    let identity = rcgen::generate_simple_self_signed(names).unwrap();
    fs::write(home.path().join("ca.pem"), identity.cert.pem()).unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let proxy = listener.local_addr().unwrap();
    let output = Command::new(env::current_exe().unwrap())
        .args([
            "--exact",
            "--include-ignored",
            std::thread::current().name().unwrap(),
        ])
        .current_dir(home.path())
        .env_clear()
        .envs(tools::build(groups).unwrap().variables())
        .envs(["HTTP_PROXY", "HTTPS_PROXY"].map(|name| (name, format!("http://{proxy}"))))
        .envs([("CHECKPOINT_DISABLE", "1"), ("AWS_EC2_METADATA_DISABLED", "true")])
        .env("GCE_METADATA_HOST", proxy.to_string())
        .env("PATH", env::var_os("PATH").unwrap())
        .env("HOME", home.path())
        .env("SSL_CERT_FILE", home.path().join("ca.pem"))
        .env(KEY_VARIABLE, identity.signing_key.serialize_pem())
        .stdin(OwnedFd::from(listener))
        .output()
        .unwrap();
    let text = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success() && text.contains(" 1 passed"), "{text}");
}
