//! Bucket sources, against mocks of S3 and Google Cloud Storage that verify each request.

use ashlar_addr::Constraints;
use ashlar_config::source::ModuleSource;
use ashlar_sources::{Credentials, FetchErrorKind, Keyring};
use hmac::{Hmac, KeyInit, Mac};
use sha2::{Digest, Sha256};

use crate::{
    file_map, files, fixture,
    pack::zip,
    server::{RecordedRequest, Server, answer, with},
};

/// Computes the SigV4 signature from the request as it was received, as S3 does.
fn expected_signature(request: &RecordedRequest) -> String {
    let names = "host;x-amz-content-sha256;x-amz-date;x-amz-security-token";
    let headers: Vec<_> = names
        .split(';')
        .map(|name| format!("{name}:{}", request.header(name).unwrap()))
        .collect();
    let hash = |text: &str| hex::encode(Sha256::digest(text));
    let canonical = [
        "GET",
        &request.path,
        &request.query,
        &headers.join("\n"),
        "",
        names,
        &hash(""),
    ]
    .join("\n");
    let time = request.header("x-amz-date").unwrap();
    let scope = format!("{}/eu-test-1/s3/aws4_request", &time[..8]);
    let message = format!("AWS4-HMAC-SHA256\n{time}\n{scope}\n{}", hash(&canonical));
    let mut key = b"AWS4SECRET".to_vec();
    for part in scope.split('/').chain([&*message]) {
        let mac = Hmac::<Sha256>::new_from_slice(&key).unwrap();
        key = mac.chain_update(part).finalize().into_bytes().to_vec();
    }
    hex::encode(key)
}

#[tokio::test(flavor = "multi_thread")]
async fn s3_requests_are_signed() {
    let fixture = fixture();
    let server = Server::start(|request| {
        if let Some(authorization) = request.header("authorization") {
            assert!(authorization.ends_with(&expected_signature(request)));
            assert!(authorization.starts_with("AWS4-HMAC-SHA256 Credential=KEY/"), "{authorization}");
            assert!(authorization.contains("/eu-test-1/s3/aws4_request, SignedHeaders=host;x-amz-content-sha256;x-amz-date;x-amz-security-token, "));
            assert_eq!(request.header("x-amz-security-token"), Some("TOKEN"));
        } else if !request.path.starts_with("/open/") {
            return answer(403, "");
        }
        let key = "<Contents><Key>dir/";
        match (&*request.path, &*request.query) {
            ("/bucket/dir/m.zip", "") | ("/open/m.zip", "") => answer(200, zip(&[("main.tf", "zip")])),
            ("/bucket/dir/m.zip", "versionId=7") => answer(200, zip(&[("main.tf", "seven")])),
            ("/bucket", "list-type=2&prefix=dir%2F") => answer(200, format!(
                "<ListBucketResult><IsTruncated>true</IsTruncated>{key}a b.tf</Key></Contents>{key}</Key></Contents>\
                 <NextContinuationToken>n/1</NextContinuationToken></ListBucketResult>"
            )),
            ("/bucket", "continuation-token=n%2F1&list-type=2&prefix=dir%2F") => {
                answer(200, format!("<ListBucketResult>{key}sub/c.tf</Key></Contents></ListBucketResult>"))
            }
            ("/bucket", _) => answer(200, "<ListBucketResult/>"),
            ("/bucket/dir/a%20b.tf", "") => answer(200, "ab"),
            ("/bucket/dir/sub/c.tf", "") => answer(200, "c"),
            ("/away/m.zip", _) => with(answer(301, ""), "x-amz-bucket-region", "eu-north-1"),
            _ => answer(404, ""),
        }
    })
    .await;
    let mut keyring = Keyring::default();
    let account = Credentials {
        access_key: Some(("KEY".to_owned(), "SECRET".to_owned(), Some("TOKEN".to_owned()))),
        ..Credentials::default()
    };
    keyring.add(&server.address.to_string(), account);
    let fetch = async |path: &str, keyring: &Keyring| {
        let source = ModuleSource::parse(&format!("s3::{}", server.url(path)), false).unwrap();
        let fetched = fixture
            .fetcher
            .module(&source, &Constraints::default(), keyring, None, &|_, _| {})
            .await;
        fetched
            .map(|(content, _)| files(&content))
            .map_err(|error| error.fault)
    };
    let region = "region=eu-test-1";
    let zip = fetch(&format!("/bucket/dir/m.zip?{region}"), &keyring)
        .await
        .unwrap();
    assert_eq!(zip, file_map(&[("main.tf", "zip")]));
    let seven = fetch(&format!("/bucket/dir/m.zip?{region}&version=7"), &keyring)
        .await
        .unwrap();
    assert_eq!(seven, file_map(&[("main.tf", "seven")]));
    let dir = fetch(&format!("/bucket/dir?{region}"), &keyring).await.unwrap();
    assert_eq!(dir, file_map(&[("a b.tf", "ab"), ("sub/c.tf", "c")]));
    let anonymous = Keyring::default();
    let open = fetch("/open/m.zip", &anonymous).await.unwrap();
    assert_eq!(open, file_map(&[("main.tf", "zip")]));
    for (path, keyring, kind, part) in [
        ("/bucket/dir/m.zip", &anonymous, FetchErrorKind::Denied, "403"),
        (
            "/open/a%2F..%2Fm.zip",
            &anonymous,
            FetchErrorKind::Refused,
            "a/../m.zip",
        ),
        (
            "/away/m.zip?region=eu-test-1",
            &keyring,
            FetchErrorKind::Asked,
            "eu-north-1",
        ),
        (
            "/bucket/none?region=eu-test-1",
            &keyring,
            FetchErrorKind::Absent,
            "No objects were found at s3://bucket/none",
        ),
    ] {
        let error = fetch(path, keyring).await.unwrap_err();
        assert!(error.kind == kind && error.text.contains(part), "{error:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn gcs_requests_use_a_service_account_or_a_token() {
    let fixture = fixture();
    let server = Server::start(|request| {
        if request.path == "/token" {
            let body = String::from_utf8(request.body.clone()).unwrap();
            let jwt = body.split("assertion=").nth(1).unwrap();
            assert_eq!(jwt.split('.').count(), 3);
            return answer(200, r#"{"access_token":"t"}"#);
        }
        if request.header("authorization") != Some("Bearer t") {
            return answer(401, "");
        }
        match (&*request.path, &*request.query) {
            ("/storage/v1/b/bucket/o/dir%2Fm.zip", "alt=media") => answer(200, zip(&[("main.tf", "zip")])),
            ("/storage/v1/b/bucket/o", "prefix=dir%2F") => answer(
                200,
                r#"{"items":[{"name":"dir/"},{"name":"dir/a.tf"}],"nextPageToken":"n"}"#,
            ),
            ("/storage/v1/b/bucket/o", "prefix=dir%2F&pageToken=n") => {
                answer(200, r#"{"items":[{"name":"dir/b/c.tf"}]}"#)
            }
            ("/storage/v1/b/bucket/o/dir%2Fa.tf", _) => answer(200, "a"),
            ("/storage/v1/b/bucket/o/dir%2Fb%2Fc.tf", _) => answer(200, "c"),
            _ => answer(404, ""),
        }
    })
    .await;
    let fetch = async |path: &str, credentials: Credentials| {
        let mut keyring = Keyring::default();
        keyring.add(&server.address.to_string(), credentials);
        let source = ModuleSource::parse(&format!("gcs::{}", server.url(path)), false).unwrap();
        let fetched = fixture
            .fetcher
            .module(&source, &Constraints::default(), &keyring, None, &|_, _| {})
            .await;
        fetched
            .map(|(content, _)| files(&content))
            .map_err(|error| error.fault)
    };
    let key = std::process::Command::new("openssl")
        .args(["genpkey", "-algorithm", "RSA", "-quiet"])
        .output()
        .unwrap();
    assert!(key.status.success());
    let account = Credentials {
        service_account: Some(format!(
            r#"{{"client_email":"x@y","token_uri":"{}","private_key":{:?}}}"#,
            server.url("/token"),
            String::from_utf8(key.stdout).unwrap().replace('\n', "")
        )),
        ..Credentials::default()
    };
    let zip = fetch("/storage/v1/bucket/dir/m.zip", account).await.unwrap();
    assert_eq!(zip, file_map(&[("main.tf", "zip")]));
    let dir = fetch("/storage/v1/bucket/dir", Credentials::bearer("t"))
        .await
        .unwrap();
    assert_eq!(dir, file_map(&[("a.tf", "a"), ("b/c.tf", "c")]));
    let error = fetch("/storage/v1/bucket/dir/m.zip", Credentials::default())
        .await
        .unwrap_err();
    assert_eq!(error.kind, FetchErrorKind::Denied, "{error}");
    let error = fetch("/bucket/m.zip", Credentials::default()).await.unwrap_err();
    assert_eq!(error.kind, FetchErrorKind::Asked, "{error}");
}
