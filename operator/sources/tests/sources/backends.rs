//! State backends over TLS with a private CA. The end-to-end tests compare the other settings with Terraform.

use ashlar_port::{AccessKey, HttpBackend, S3Backend, SecretString};
use ashlar_sources::{BackendClient, BackendEnvironment, EgressPolicy, Limits};

use crate::server::{Server, answer, redirect};

/// Has no variables, and one file named `ca.pem`.
struct Environment(String);

impl BackendEnvironment for Environment {
    fn variable(&self, _: &str) -> Option<String> {
        None
    }

    fn read_file(&self, path: &str, _: Option<&str>) -> Result<Option<String>, String> {
        Ok((path == "ca.pem").then(|| self.0.clone()))
    }

    fn has_home(&self) -> bool {
        false
    }
}

fn secret(text: &str) -> SecretString {
    SecretString(text.to_owned())
}

fn s3(endpoint: &str) -> S3Backend {
    S3Backend {
        bucket: "bucket".to_owned(),
        key: "key".to_owned(),
        region: Some("eu-west-1".to_owned()),
        s3_endpoint: Some(secret(endpoint)),
        use_path_style: true,
        access_key: Some(AccessKey {
            id: secret("id"),
            secret: secret("CANARY"),
            token: Some(secret("CANARY")),
        }),
        ..S3Backend::default()
    }
}

fn client() -> BackendClient {
    BackendClient::new(Limits::default(), EgressPolicy::unrestricted()).unwrap()
}

#[tokio::test]
async fn a_private_ca_is_trusted_only_if_it_is_configured() {
    let (server, pem) = Server::start_tls(|_| answer(200, "state")).await;
    let (client, environment) = (client(), Environment(String::from_utf8(pem).unwrap()));
    let mut http = HttpBackend {
        address: Some(secret(&server.url("/state"))),
        ..HttpBackend::default()
    };
    let mut s3 = s3(&server.url(""));
    assert!(client.read_http(&http, "default", &environment).await.is_err());
    assert!(client.read_s3(&s3, "default", &environment).await.is_err());
    http.ca_certificates = Some(environment.0.clone());
    s3.custom_ca_bundle = Some("ca.pem".to_owned());
    let state = Ok(Some(b"state".to_vec()));
    assert_eq!(client.read_http(&http, "default", &environment).await, state);
    assert_eq!(client.read_s3(&s3, "default", &environment).await, state);
}

#[tokio::test]
async fn a_signed_request_does_not_follow_a_redirect() {
    let other = Server::start(|_| answer(200, "state")).await;
    let target = other.url("/state");
    let server = Server::start(move |_| redirect(&target)).await;
    let (backend, environment) = (s3(&server.url("")), Environment(String::new()));
    let error = client()
        .read_s3(&backend, "default", &environment)
        .await
        .unwrap_err();
    assert!(error.text.contains("returned 302"), "{error}");
    assert!(other.asked().is_empty());
    assert!(!format!("{backend:?} {error}").contains("CANARY"));
}
