//! Servers that respond endlessly, too slowly, or not at all.

use std::time::Duration;

use ashlar_addr::Constraints;
use ashlar_config::source::ModuleSource;
use ashlar_sources::{Credentials, FetchError, FetchErrorKind, GitSource, Keyring, Limits, Reference};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpListener,
    task::JoinHandle,
};

use crate::{fixture_with, server::Server, server::redirect};

/// Sends a response head, then repeats one chunk with pauses.
struct EndlessServer {
    address: std::net::SocketAddr,
    task: JoinHandle<()>,
}

impl Drop for EndlessServer {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn endless_server(head: &str, chunk: Vec<u8>, pause: Duration) -> EndlessServer {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let head = head.to_owned();
    let task = tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let (head, chunk) = (head.clone(), chunk.clone());
            tokio::spawn(async move {
                let mut request = [0; 4096];
                if stream.read(&mut request).await.is_err()
                    || stream.write_all(head.as_bytes()).await.is_err()
                {
                    return;
                }
                while stream.write_all(&chunk).await.is_ok() {
                    tokio::time::sleep(pause).await;
                }
            });
        }
    });
    EndlessServer { address, task }
}

const HEAD_WITHOUT_LENGTH: &str =
    "HTTP/1.1 200 OK\r\ncontent-type: application/x-git-upload-pack-advertisement\r\n\r\n";

async fn fetch(limits: Limits, path: &str, server: &str) -> FetchError {
    let fixture = fixture_with(limits);
    let source = ModuleSource::parse(&format!("{server}{path}"), false).unwrap();
    let result = fixture
        .fetcher
        .module(
            &source,
            &Constraints::default(),
            &Keyring::default(),
            None,
            &|_, _| {},
        )
        .await;
    let entries = std::fs::read_dir(fixture.root.path().join("cache"))
        .unwrap()
        .count();
    assert_eq!(entries, 2, "no staging directory may remain");
    result.unwrap_err().fault
}

#[tokio::test(flavor = "multi_thread")]
async fn an_endless_response_stops_at_the_size_limit() {
    let server = endless_server(HEAD_WITHOUT_LENGTH, vec![b'x'; 64 << 10], Duration::ZERO).await;
    let url = format!("http://{}", server.address);
    let limits = || Limits {
        package_bytes: 1 << 20,
        ..Limits::default()
    };
    for (path, part) in [("/m.zip", "limit of 1 MiB"), ("/page", "limit of 1 MiB")] {
        let error = fetch(limits(), path, &url).await;
        assert!(
            error.kind == FetchErrorKind::Refused && error.text.contains(part),
            "{error:?}"
        );
    }
    // An excessive `Content-Length` fails without waiting for the body.
    let oversized = endless_server(
        "HTTP/1.1 200 OK\r\ncontent-length: 999999999\r\n\r\n",
        vec![],
        Duration::from_secs(60),
    )
    .await;
    let error = fetch(limits(), "/m.zip", &format!("http://{}", oversized.address)).await;
    assert_eq!(error.kind, FetchErrorKind::Refused, "{error:?}");
    // An endless list of git references.
    let mut packet = b"fff0".to_vec();
    packet.extend(format!("{} refs/heads/", "a".repeat(40)).bytes());
    packet.resize(0xfff0, b'n');
    let head = format!(
        "{HEAD_WITHOUT_LENGTH}0040{} HEAD\0side-band-64k\n",
        "a".repeat(40)
    );
    let endless = endless_server(&head, packet, Duration::ZERO).await;
    let error = fetch(limits(), "/r", &format!("git::http://{}", endless.address)).await;
    assert_eq!(error.kind, FetchErrorKind::Refused, "{error:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_slow_response_times_out() {
    let limits = || Limits {
        time: Duration::from_millis(300),
        ..Limits::default()
    };
    let slow = endless_server(HEAD_WITHOUT_LENGTH, vec![b'1'], Duration::from_millis(20)).await;
    let silent = endless_server("", vec![], Duration::from_secs(60)).await;
    for server in [&slow, &silent] {
        for (getter, path) in [
            ("", "/m.zip"),
            ("", "/page"),
            ("git::", "/r"),
            ("s3::", "/b/k.zip"),
        ] {
            let error = fetch(limits(), path, &format!("{getter}http://{}", server.address)).await;
            assert!(
                error.text.contains("longer than the limit of 0.3 seconds"),
                "{getter}{path}: {error:?}"
            );
        }
    }
    // A silent SSH server also times out.
    let fixture = fixture_with(limits());
    let credentials = Credentials {
        known_hosts: Some(format!(
            "* {}",
            crate::ssh_server::key("ed25519").1.to_openssh().unwrap()
        )),
        ..Credentials::default()
    };
    let repository = GitSource::new(format!("ssh://git@{}/r", silent.address), Reference::Head);
    let error = fixture.fetcher.git(&repository, &credentials).await.unwrap_err();
    assert!(
        error.text.contains("longer than the limit of 0.3 seconds"),
        "{error:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn redirects_are_limited() {
    let looping = Server::start(|request| redirect(&format!("{}x", request.path))).await;
    for path in ["/m.zip", "/page"] {
        let error = fetch(Limits::default(), path, &looping.url("")).await;
        assert!(
            error.kind == FetchErrorKind::Refused && error.text.contains("more than 10 times"),
            "{error:?}"
        );
    }
    assert_eq!(looping.asked().len(), 22);
}
