//! Flux artifacts.

use ashlar_sources::FetchErrorKind;
use sha2::{Digest, Sha256};

use crate::{file_map, files, fixture, pack::tar_gz, server};

#[tokio::test(flavor = "multi_thread")]
async fn an_artifact_must_match_its_digest() {
    let fixture = fixture();
    let bytes = tar_gz(&[("main.tf", "x")]);
    let digest = format!("sha256:{}", hex::encode(Sha256::digest(&bytes)));
    let served = bytes.clone();
    let server = server::Server::start(move |request| match &*request.path {
        "/good.tar.gz" => server::answer(200, served.clone()),
        _ => server::answer(404, ""),
    })
    .await;
    let url = server.url("/good.tar.gz");
    let other = format!("sha256:{}", "0".repeat(64));
    let error = fixture
        .fetcher
        .artifact(&url, &other, "main@sha1:1")
        .await
        .unwrap_err();
    assert_eq!(error.kind, FetchErrorKind::Changed, "{error}");
    let content = fixture
        .fetcher
        .artifact(&url, &digest, "main@sha1:1")
        .await
        .unwrap();
    assert_eq!(files(&content), file_map(&[("main.tf", "x")]));
    assert_eq!(content.revision, "main@sha1:1");
    let requests_before = server.asked().len();
    let again = fixture
        .fetcher
        .artifact(&url, &digest, "main@sha1:2")
        .await
        .unwrap();
    assert_eq!((again.digest, &*again.revision), (content.digest, "main@sha1:2"));
    assert_eq!(
        server.asked().len(),
        requests_before,
        "the artifact must be cached"
    );
    // Knowing a digest does not give access to content that was cached for another URL.
    let gone = server.url("/gone.tar.gz");
    let error = fixture.fetcher.artifact(&gone, &digest, "r").await.unwrap_err();
    assert_eq!(error.kind, FetchErrorKind::Absent);
    let error = fixture.fetcher.artifact(&url, "md5:1", "r").await.unwrap_err();
    assert_eq!(error.kind, FetchErrorKind::Asked);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unreachable_artifact_server_points_to_the_network_policy() {
    let (fixture, (_reserved, closed)) = (fixture(), server::closed_port());
    let (url, digest) = (
        format!("http://{closed}/a.tar.gz"),
        format!("sha256:{}", "0".repeat(64)),
    );
    let error = fixture.fetcher.artifact(&url, &digest, "r").await.unwrap_err();
    assert_eq!(error.kind, FetchErrorKind::Unreachable);
    assert!(error.text.contains("NetworkPolicy"), "{error}");
}
