//! An HTTP server on loopback that records requests and answers them with a test's handler.

use std::{
    convert::Infallible,
    net::SocketAddr,
    sync::{Arc, Mutex},
};

use http_body_util::{BodyExt, Full};
use hyper::{Request, Response, body::Incoming, service::service_fn};
use hyper_util::rt::TokioIo;
use tokio::{net::TcpListener, task::JoinHandle};
use tokio_rustls::TlsAcceptor;

#[derive(Clone, Debug)]
pub(crate) struct RecordedRequest {
    pub(crate) method: String,
    pub(crate) path: String,
    pub(crate) query: String,
    pub(crate) headers: http::HeaderMap,
    pub(crate) body: Vec<u8>,
}

impl RecordedRequest {
    pub(crate) fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }
}

pub(crate) type MockResponse = Response<Full<bytes::Bytes>>;

/// A running server.
pub(crate) struct Server {
    pub(crate) address: SocketAddr,
    has_tls: bool,
    requests: Arc<Mutex<Vec<RecordedRequest>>>,
    task: JoinHandle<()>,
}

impl Drop for Server {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Server {
    pub(crate) async fn start(
        handler: impl Fn(&RecordedRequest) -> MockResponse + Send + Sync + 'static,
    ) -> Self {
        Self::listen(handler, None).await
    }

    /// Starts an HTTPS server, and also returns its certificate in PEM format.
    pub(crate) async fn start_tls(
        handler: impl Fn(&RecordedRequest) -> MockResponse + Send + Sync + 'static,
    ) -> (Self, Vec<u8>) {
        let generated =
            rcgen::generate_simple_self_signed(["localhost", "origin.test"].map(String::from)).unwrap();
        let pem = generated.cert.pem().into_bytes();
        let key = rustls::pki_types::PrivateKeyDer::try_from(generated.signing_key.serialize_der()).unwrap();
        let provider = Arc::new(ashlar_net::tls::crypto_provider());
        let config = rustls::ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(vec![generated.cert.der().clone()], key)
            .unwrap();
        (
            Self::listen(handler, Some(TlsAcceptor::from(Arc::new(config)))).await,
            pem,
        )
    }

    async fn listen(
        handler: impl Fn(&RecordedRequest) -> MockResponse + Send + Sync + 'static,
        tls: Option<TlsAcceptor>,
    ) -> Self {
        let has_tls = tls.is_some();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let requests = Arc::<Mutex<Vec<RecordedRequest>>>::default();
        let handler = Arc::new(handler);
        let log = requests.clone();
        let task = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let (handler, log) = (handler.clone(), log.clone());
                let serve = service_fn(move |request: Request<Incoming>| {
                    let (handler, log) = (handler.clone(), log.clone());
                    async move {
                        let (head, body) = request.into_parts();
                        let request = RecordedRequest {
                            method: head.method.to_string(),
                            path: head.uri.path().to_owned(),
                            query: head.uri.query().unwrap_or_default().to_owned(),
                            headers: head.headers,
                            body: body.collect().await.unwrap().to_bytes().to_vec(),
                        };
                        log.lock().unwrap().push(request.clone());
                        let response = tokio::task::spawn_blocking(move || handler(&request)).await;
                        Ok::<_, Infallible>(response.unwrap())
                    }
                });
                let tls = tls.clone();
                tokio::spawn(async move {
                    let http = hyper::server::conn::http1::Builder::new();
                    // Clients may disconnect at any time.
                    let _ = match tls {
                        None => http.serve_connection(TokioIo::new(stream), serve).await,
                        Some(tls) => match tls.accept(stream).await {
                            Ok(stream) => http.serve_connection(TokioIo::new(stream), serve).await,
                            Err(_) => Ok(()),
                        },
                    };
                });
            }
        });
        Self {
            address,
            has_tls,
            requests,
            task,
        }
    }

    pub(crate) fn url(&self, path: &str) -> String {
        if self.has_tls {
            return format!("https://{}{path}", self.host());
        }
        format!("http://{}{path}", self.address)
    }

    /// `HOST:PORT`, with a host name that the certificate covers.
    pub(crate) fn host(&self) -> String {
        format!("localhost:{}", self.address.port())
    }

    /// The requests received so far.
    pub(crate) fn asked(&self) -> Vec<RecordedRequest> {
        self.requests.lock().unwrap().clone()
    }
}

pub(crate) fn answer(status: u16, body: impl Into<bytes::Bytes>) -> MockResponse {
    let mut response = Response::new(Full::new(body.into()));
    *response.status_mut() = http::StatusCode::from_u16(status).unwrap();
    response
}

pub(crate) fn with(mut response: MockResponse, name: &'static str, value: &str) -> MockResponse {
    response.headers_mut().insert(name, value.parse().unwrap());
    response
}

pub(crate) fn redirect(to: &str) -> MockResponse {
    with(answer(302, ""), "location", to)
}

/// An address that refuses connections for as long as the returned socket exists.
pub(crate) fn closed_port() -> (tokio::net::TcpSocket, SocketAddr) {
    let socket = tokio::net::TcpSocket::new_v4().unwrap();
    socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
    let address = socket.local_addr().unwrap();
    (socket, address)
}
