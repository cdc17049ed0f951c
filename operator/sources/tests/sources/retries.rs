//! Retries and address checks, against a server that plays back raw responses.

use std::sync::{
    Arc,
    atomic::{AtomicUsize, Ordering::SeqCst},
};

use ashlar_sources::{Client, EgressPolicy, FetchError, FetchErrorKind, Keyring, Limits};
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader},
    net::TcpListener,
};

const OK: &str = "HTTP/1.0 200 OK\r\ncontent-length: 2\r\n\r\nok";
const TRUNCATED: &str = "HTTP/1.0 200 OK\r\ncontent-length: 99\r\n\r\npartial";
const DROPPED: &str = "";
const BUSY: &str = "HTTP/1.0 429 Busy\r\nretry-after: 0\r\n\r\n";

/// Returns the result of one download and the number of connections that it made.
async fn download(
    host: &str,
    egress: EgressPolicy,
    script: &'static [&str],
) -> (Result<String, FetchError>, usize) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!(
        "http://{host}:{}/?token=s3cret",
        listener.local_addr().unwrap().port()
    );
    let connections = Arc::new(AtomicUsize::new(0));
    let counter = connections.clone();
    tokio::spawn(async move {
        for response in script {
            let mut lines = BufReader::new(listener.accept().await.unwrap().0).lines();
            counter.fetch_add(1, SeqCst);
            while lines
                .next_line()
                .await
                .unwrap()
                .is_some_and(|line| !line.is_empty())
            {}
            lines.get_mut().write_all(response.as_bytes()).await.unwrap();
        }
    });
    let client = Client::new(Limits::default(), egress, Keyring::default()).unwrap();
    let result = async {
        let mut reply = client
            .get(&client.endpoint(&url)?, "*/*", client.deadline())
            .await?;
        if !reply.is_success() {
            return Err(reply.failure());
        }
        let mut file = tempfile::NamedTempFile::new().unwrap();
        reply.save(file.as_file_mut()).await?;
        Ok(std::fs::read_to_string(file).unwrap())
    };
    (result.await, connections.load(SeqCst))
}

#[tokio::test]
async fn transient_failures_are_retried() {
    for script in [&[DROPPED, BUSY, OK], &[TRUNCATED, BUSY, OK]] {
        assert_eq!(
            download("127.0.0.1", EgressPolicy::unrestricted(), script).await,
            (Ok("ok".to_owned()), 3)
        );
    }
}

#[tokio::test]
async fn retries_are_bounded_and_skip_permanent_failures() {
    for (script, attempts) in [
        (&[TRUNCATED, BUSY, DROPPED, OK][..], 3),
        (&["HTTP/1.0 404 Missing\r\n\r\n", OK], 1),
        (&["HTTP/1.0 503 Busy\r\nretry-after: 99\r\n\r\n", OK], 1),
    ] {
        let (result, connections) = download("127.0.0.1", EgressPolicy::unrestricted(), script).await;
        assert!(!result.unwrap_err().text.contains("s3cret"));
        assert_eq!(connections, attempts, "{script:?}");
    }
}

#[tokio::test]
async fn every_spelling_of_a_blocked_address_is_rejected_before_connecting() {
    for host in [
        "localhost",
        "127.0.0.1",
        "127.1",
        "2130706433",
        "0x7f.0.0.1",
        "[::ffff:127.0.0.1]",
    ] {
        let (result, connections) = download(host, EgressPolicy::restricted(Vec::new()), &[OK]).await;
        assert_eq!(
            (result.unwrap_err().kind, connections),
            (FetchErrorKind::Refused, 0),
            "{host}"
        );
    }
}
