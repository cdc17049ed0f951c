//! Serves HTTPS on loopback, with a self-signed certificate.

use std::io::{BufReader, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::thread;

use anyhow::Result;
use rustls::pki_types::PrivatePkcs8KeyDer;
use rustls::{ServerConfig, ServerConnection, StreamOwned};

use crate::http::{Request, Response};

/// Serves until the process ends. Returns the certificate for `localhost` and `127.0.0.1`, in PEM format.
pub(crate) fn serve(
    listener: TcpListener,
    respond: impl Fn(&Request) -> Response + Send + Sync + 'static,
) -> Result<String> {
    let identity = rcgen::generate_simple_self_signed(["localhost", "127.0.0.1"].map(String::from))?;
    let key = PrivatePkcs8KeyDer::from(identity.signing_key.serialize_der());
    #[expect(deprecated, reason = "test servers need no post-quantum key exchange")]
    let tls = ServerConfig::builder_with_provider(rustls::crypto::ring::default_provider().into())
        .with_safe_default_protocol_versions()?
        .with_no_client_auth()
        .with_single_cert(vec![identity.cert.der().clone()], key.into())?;
    let (respond, tls) = (Arc::new(respond), Arc::new(tls));
    thread::spawn(move || {
        for client in listener.incoming().flatten() {
            let (respond, tls) = (respond.clone(), tls.clone());
            // The client sees an error as a closed connection.
            thread::spawn(move || exchange(client, tls, &*respond));
        }
    });
    Ok(identity.cert.pem())
}

fn exchange(client: TcpStream, tls: Arc<ServerConfig>, respond: &dyn Fn(&Request) -> Response) -> Result<()> {
    client.set_nodelay(true)?;
    let mut stream = StreamOwned::new(ServerConnection::new(tls)?, client);
    let request = Request::read(&mut BufReader::new(&mut stream))?;
    stream.write_all(&respond(&request).encode())?;
    stream.conn.send_close_notify();
    Ok(stream.flush()?)
}
