//! The HTTP server of the probes, metrics, webhooks and hosted console. This crate is internal.
//!
//! The number of connections and the memory for requests are limited. When a limit is reached, the oldest slow client
//! is *displaced*: its connection is closed, so that slow clients cannot lock others out. A client counts as slow
//! unless it is waiting for the server.
//!
//! Keep-alive is disabled, because a timeout could otherwise close a connection that a proxy is about to reuse. The
//! router receives only complete requests.

mod clients;
#[cfg(test)]
mod tests;

use std::{convert::Infallible, sync::Arc, time::Duration};

use axum::{
    Router,
    body::{Body, HttpBody},
    http::{Request, StatusCode},
    response::{IntoResponse, Response},
    serve::Listener,
};
use futures::StreamExt;
use hyper::{body::Incoming, server::conn::http1, service::service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::time::timeout;
use tower::ServiceExt;

use self::clients::{Client, Clients};

const MAX_HEADER_BYTES: usize = 64 << 10;
/// The buffered bodies of all requests together are limited to this many times the maximum size of one body.
const MAX_BODIES: usize = 32;
/// The time limit for receiving a request's headers. The same limit then applies to its body.
const READ_TIMEOUT: Duration = Duration::from_secs(10);
/// The time limit of a whole connection, which disconnects a client that does not read its response.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(300);

/// Accepts connections until the future is dropped.
///
/// A response of unknown length, such as an event stream, exempts its connection from all limits. The router must limit the
/// number of such responses.
pub async fn serve(mut listener: impl Listener, router: Router, max_body_bytes: usize) {
    let clients = Clients::new(MAX_BODIES * max_body_bytes);
    for id in 0..=u64::MAX {
        let (stream, _) = listener.accept().await;
        let (client, displaced) = clients.admit(id).await;

        let client = Arc::new(client);
        let router = router.clone();
        let service =
            service_fn(move |request| respond(client.clone(), router.clone(), request, max_body_bytes));
        let connection = http1::Builder::new()
            .keep_alive(false)
            .max_buf_size(MAX_HEADER_BYTES)
            .timer(TokioTimer::new())
            .header_read_timeout(READ_TIMEOUT)
            .serve_connection(TokioIo::new(stream), service);

        tokio::spawn(async move {
            tokio::select! {
            _ = connection => {}
            // The connection is closed if the client is displaced (`Ok(Ok(()))`) or the time is up (`Err(_)`). If
            // `Client::release` has exempted the client from the limits, the result is `Ok(Err(_))`. That matches
            // neither pattern, so `select!` disables this branch and the connection stays open.
            Ok(Ok(())) | Err(_) = timeout(CONNECTION_TIMEOUT, displaced) => {}
            }
        });
    }
}

/// Reads the whole request, and then passes it to the router.
async fn respond(
    client: Arc<Client>,
    router: Router,
    request: Request<Incoming>,
    max_body_bytes: usize,
) -> Result<Response, Infallible> {
    let (head, body) = request.into_parts();
    let body = match timeout(READ_TIMEOUT, read(&client, body, max_body_bytes)).await {
        Ok(Some(body)) => body,
        Ok(None) => {
            let message = format!("the body is incomplete or exceeds {max_body_bytes} bytes\n");
            return Ok((StatusCode::PAYLOAD_TOO_LARGE, message).into_response());
        }
        Err(_) => {
            return Ok((StatusCode::REQUEST_TIMEOUT, "the body was not received in time\n").into_response());
        }
    };

    // The client cannot be displaced while the router works. Afterwards it counts as slow again until it has read the
    // response, unless that response is a stream.
    client.set_waiting(true);
    let response = router.oneshot(Request::from_parts(head, body)).await?;
    match response.body().size_hint().exact() {
        Some(_) => client.set_waiting(false),
        None => client.release(),
    }
    Ok(response)
}

/// Reads a body into memory. Returns `None` if it is incomplete or larger than `max_bytes`.
async fn read(client: &Client, body: Incoming, max_bytes: usize) -> Option<Body> {
    let mut chunks = Body::new(body).into_data_stream();
    let mut bytes = Vec::new();
    while let Some(chunk) = chunks.next().await {
        let chunk = chunk.ok()?;
        if bytes.len() + chunk.len() > max_bytes {
            return None;
        }
        bytes.extend_from_slice(&chunk);
        client.set_buffered(bytes.len());
    }
    Some(bytes.into())
}
