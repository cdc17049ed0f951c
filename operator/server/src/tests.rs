//! Slow and prompt clients, on in-memory connections and a paused clock.

use axum::routing::{get, post};
use futures::stream;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt, DuplexStream, duplex},
    sync::mpsc,
    time::sleep,
};

use super::{clients::MAX_CONNECTIONS, *};

const MAX_BODY: usize = 1000;
const PIPE_BYTES: usize = 4096;
const MOMENT: Duration = Duration::from_millis(1);
const UNFINISHED: &str = "POST / HTTP/1.1\r\nHost:";
const LARGE: &str = "GET /large HTTP/1.1\r\n\r\n";

struct Pipes(mpsc::UnboundedReceiver<DuplexStream>);

impl Listener for Pipes {
    type Io = DuplexStream;
    type Addr = ();

    async fn accept(&mut self) -> (DuplexStream, ()) {
        (self.0.recv().await.unwrap(), ())
    }

    fn local_addr(&self) -> std::io::Result<()> {
        Ok(())
    }
}

struct Server(mpsc::UnboundedSender<DuplexStream>);

impl Server {
    fn start() -> Self {
        let event = || async {
            sleep(CONNECTION_TIMEOUT * 2).await;
            Ok::<_, Infallible>("done")
        };
        let busy = || async {
            sleep(READ_TIMEOUT * 2).await;
            "done"
        };
        let router = Router::new()
            .route("/", post(|| async { "done" }))
            .route("/busy", get(busy))
            .route("/large", get(|| async { " ".repeat(PIPE_BYTES) + "done" }))
            .route(
                "/events",
                get(move || async move { Body::from_stream(stream::once(event())) }),
            );
        let (sender, receiver) = mpsc::unbounded_channel();
        tokio::spawn(serve(Pipes(receiver), router, MAX_BODY));
        Self(sender)
    }

    async fn send(&self, text: &str) -> DuplexStream {
        let (mut client, server) = duplex(PIPE_BYTES);
        self.0.send(server).unwrap();
        client.write_all(text.as_bytes()).await.unwrap();
        client
    }

    async fn send_many(&self, count: usize, text: &str) -> Vec<DuplexStream> {
        let clients = futures::future::join_all((0..count).map(|_| self.send(text))).await;
        sleep(MOMENT).await;
        clients
    }
}

fn upload(sent: usize, length: usize) -> String {
    format!(
        "POST / HTTP/1.1\r\nContent-Length: {length}\r\n\r\n{}",
        " ".repeat(sent)
    )
}

async fn response(mut client: DuplexStream) -> String {
    let mut text = String::new();
    client.read_to_string(&mut text).await.unwrap();
    text
}

/// Sends the last byte of an upload, and returns whether the request succeeds.
async fn finish(mut client: DuplexStream) -> bool {
    client.write_all(b" ").await.is_ok() && response(client).await.contains("done")
}

#[tokio::test(start_paused = true)]
async fn slow_clients_do_not_exclude_a_prompt_one() {
    let server = Server::start();
    for slow in [
        "",
        UNFINISHED,
        &upload(1, MAX_BODY),
        &upload(MAX_BODY - 1, MAX_BODY),
        LARGE,
    ] {
        let mut clients = server.send_many(2 * MAX_CONNECTIONS, slow).await;
        let prompt = response(server.send(&upload(MAX_BODY, MAX_BODY)).await);
        assert!(
            timeout(READ_TIMEOUT / 2, prompt).await.unwrap().contains("done"),
            "{slow}"
        );
        assert!(clients[0].write_all(b" ").await.is_err(), "{slow}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_oldest_large_body_gives_way_to_a_new_one() {
    let server = Server::start();
    let small = server.send(&upload(9, 10)).await;
    let large = server
        .send_many(MAX_BODIES + 1, &upload(MAX_BODY - 1, MAX_BODY))
        .await;
    assert!(finish(small).await);
    for (index, client) in large.into_iter().enumerate() {
        assert_eq!(finish(client).await, index > 0, "{index}");
    }
}

#[tokio::test(start_paused = true)]
async fn new_connections_displace_no_recent_client_running_handler_or_event_stream() {
    let server = Server::start();
    let busy = server.send("GET /busy HTTP/1.1\r\n\r\n").await;
    let events = server.send("GET /events HTTP/1.1\r\n\r\n").await;
    let recent = server.send(&upload(0, 1)).await;
    let _slow = server.send_many(3 * MAX_CONNECTIONS, UNFINISHED).await;
    assert!(finish(recent).await);
    assert!(response(busy).await.contains("done"));
    assert!(response(events).await.contains("done"));
}

#[tokio::test(start_paused = true)]
async fn unfinished_and_oversized_requests_and_unread_responses_end() {
    let server = Server::start();
    let unread = server.send(LARGE).await;
    for (request, status) in [
        ("", None),
        (UNFINISHED, None),
        (&upload(1, 2), Some("408")),
        (&upload(MAX_BODY + 1, MAX_BODY + 1), Some("413")),
    ] {
        let text = timeout(READ_TIMEOUT * 2, response(server.send(request).await)).await;
        assert_eq!(text.unwrap().split(' ').nth(1), status, "{request}");
    }
    sleep(CONNECTION_TIMEOUT).await;
    assert!(!response(unread).await.contains("done"));
}
