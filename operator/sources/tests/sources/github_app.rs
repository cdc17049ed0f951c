//! GitHub App credentials, against a mock of GitHub Enterprise that checks signatures with `openssl`.

use std::{fs, path::Path, process::Command};

use ashlar_sources::{Credentials, FetchErrorKind, GitSource, Reference};
use base64::{
    Engine,
    engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD},
};
use serde_json::{Value, json};

use crate::{
    fixture,
    git_server::{Work, http_backend},
    server::{RecordedRequest, Server, answer},
};

fn openssl(directory: &Path, arguments: &str) -> bool {
    let mut command = Command::new("openssl");
    command.args(arguments.split(' ')).current_dir(directory);
    command.output().unwrap().status.success()
}

/// Whether the request has a current token of app 7.
fn is_from_app(directory: &Path, request: &RecordedRequest) -> bool {
    let jwt = request
        .header("authorization")
        .unwrap()
        .strip_prefix("Bearer ")
        .unwrap();
    let (message, signature) = jwt.rsplit_once('.').unwrap();
    fs::write(directory.join("message"), message).unwrap();
    fs::write(
        directory.join("signature"),
        URL_SAFE_NO_PAD.decode(signature).unwrap(),
    )
    .unwrap();
    let claims = URL_SAFE_NO_PAD
        .decode(message.split_once('.').unwrap().1)
        .unwrap();
    let claims: Value = serde_json::from_slice(&claims).unwrap();
    let age = |claim: &str| jiff::Timestamp::now().as_second() - claims[claim].as_i64().unwrap();
    claims["iss"] == "7"
        && age("iat") >= 0
        && (-600..0).contains(&age("exp"))
        && openssl(
            directory,
            "dgst -sha256 -prverify key.pem -signature signature message",
        )
}

#[tokio::test(flavor = "multi_thread")]
async fn an_app_fetches_with_a_read_only_installation_token() {
    let fixture = fixture();
    let root = fixture.root.path().to_owned();
    let repo = Work::new(root.join("repos/r"));
    repo.write("main.tf", "");
    let commit = repo.commit();
    assert!(openssl(&root, "genrsa -traditional -out key.pem 2048"));
    let key = fs::read(root.join("key.pem")).unwrap();
    let (server, authority) = Server::start_tls(move |request| {
        let token = format!("Basic {}", STANDARD.encode("x-access-token:t0ken"));
        match (&*request.method, request.path.strip_prefix("/api/v3/")) {
            (_, None) if request.header("authorization") == Some(&token) => {
                http_backend(&root.join("repos"), request)
            }
            (_, None) => answer(401, ""),
            _ if !is_from_app(&root, request) => answer(401, ""),
            ("GET", Some("orgs/team/installation" | "users/me/installation")) => answer(200, r#"{"id": 42}"#),
            ("POST", Some("app/installations/42/access_tokens")) => {
                let body: Value = serde_json::from_slice(&request.body).unwrap();
                assert_eq!(body, json!({"permissions": {"contents": "read"}}));
                answer(201, r#"{"token": "t0ken"}"#)
            }
            _ => answer(404, ""),
        }
    })
    .await;
    let fetch = async |id: &str, (installation, value): (&str, &str)| {
        let data = [
            ("githubAppID", id.into()),
            (installation, value.into()),
            ("githubAppPrivateKey", key.clone()),
            ("githubAppBaseURL", server.url("/api/v3").into_bytes()),
            ("ca.crt", authority.clone()),
        ];
        let credentials = Credentials::from_secret(&data.map(|(key, value)| (key.to_owned(), value)).into());
        let repository = GitSource::new(server.url("/r/.git"), Reference::Head);
        fixture.fetcher.git(&repository, &credentials.unwrap()).await
    };
    let (by_id, by_owner) = ("githubAppInstallationID", "githubAppInstallationOwner");
    for installation in [(by_id, "42"), (by_owner, "team"), (by_owner, "me")] {
        assert_eq!(fetch("7", installation).await.unwrap().revision, commit);
    }
    for (id, installation) in [
        ("8", (by_id, "42")),
        ("7", (by_id, "43")),
        ("7", (by_owner, "other")),
    ] {
        let error = fetch(id, installation).await.unwrap_err();
        assert_eq!(error.kind, FetchErrorKind::Denied);
        assert!(
            error.text.contains("Failed to authenticate as a GitHub App"),
            "{error}"
        );
    }
}
