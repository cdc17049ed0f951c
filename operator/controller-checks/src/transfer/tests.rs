//! Transfers between the endpoint and the client, with an API server in memory.

use std::{fs, time::Duration};

use ashlar_controller_model::{gate::check::CheckScope, kubernetes::workspace_ref::WorkspaceRef};
use ashlar_store::kube::OperatorKey;
use ashlar_testkit::fake_api::ApiServer;
use axum::{Router, body::Bytes};
use jiff::SignedDuration;
use k8s_openapi::ByteString;
use kube::Client;
use serde_json::json;
use tokio::{net::TcpListener, time::timeout};

use super::{
    client::fetch_plan,
    endpoint::{Endpoint, MAX_REQUEST_BYTES, MAX_TRANSFERS, router},
    rejection::Rejection,
    ticket::{Issuer, TICKET_KEY, Ticket},
};
use crate::exports;

const PLAN: &[u8] = br#"{"canary": 1}"#;
const DIGEST: &str = "sha256:one";
const ATTEMPT: &str = "secrets/job";
const EXPORTS: &str = "namespaces/team/secrets";

fn key() -> OperatorKey {
    OperatorKey::new([7; 32])
}

fn scope() -> CheckScope {
    let workspace =
        json!({"namespace": "team", "name": "app", "uid": "uid", "terraform_workspace": "default"});
    CheckScope {
        workspace: serde_json::from_value::<WorkspaceRef>(workspace).unwrap(),
        pull_request: None,
    }
}

struct Cluster {
    api: ApiServer,
    client: Client,
    url: String,
}

impl Cluster {
    /// Also returns the listener that tickets name.
    async fn with_plan(plan: &[u8]) -> (Self, TcpListener) {
        let api = ApiServer::new("checks");
        let client = Client::new(api.clone(), "default");
        let store = exports::store(&client, &key(), &scope());
        store.save(DIGEST, plan).await.unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/", listener.local_addr().unwrap());
        (Self { api, client, url }, listener)
    }

    /// Creates or replaces the attempt's Secret.
    fn issue(&self, scope: &CheckScope, seconds: i64) -> Ticket {
        let issuer = Issuer::new(&key(), self.url.clone());
        let expires_at = ashlar_clock::now() + SignedDuration::from_secs(seconds);
        let ticket = Ticket::issue(&issuer, "job", scope, DIGEST, expires_at);
        let secret = json!({
            "data": {TICKET_KEY: ByteString(ticket.clone())},
        });
        self.api.put(ATTEMPT, secret);
        serde_json::from_slice(&ticket).unwrap()
    }

    fn replica(&self) -> Endpoint {
        Endpoint::new(self.client.clone(), key(), "checks")
    }

    /// Sends a request to a new replica.
    async fn redeem(&self, ticket: &Ticket, client_id: u8) -> Result<Bytes, Rejection> {
        let request = ticket.request([client_id; 16]).unwrap();
        self.replica().respond(&request).await
    }
}

async fn fetch(ticket: &Ticket) -> Result<Vec<u8>, String> {
    let directory = tempfile::tempdir().unwrap();
    let [input, output] = ["ticket", "plan.json"].map(|name| directory.path().join(name));
    fs::write(&input, serde_json::to_vec(ticket).unwrap()).unwrap();
    let result = fetch_plan(&input, &output).await;
    assert_eq!(output.exists(), result.is_ok());
    result.map_err(|error| format!("{error:#}"))?;
    Ok(fs::read(output).unwrap())
}

#[tokio::test]
async fn a_large_plan_is_fetched_once_despite_a_lost_connection() {
    let plan = PLAN.repeat(50_000_000 / PLAN.len());
    let (cluster, listener) = Cluster::with_plan(&plan).await;
    let router = router(cluster.client.clone(), key(), "checks");
    tokio::spawn(async move {
        drop(listener.accept().await);
        ashlar_server::serve(listener, router, MAX_REQUEST_BYTES).await;
    });
    let ticket = cluster.issue(&scope(), 600);
    assert!(fetch(&ticket).await.unwrap() == plan);
    let error = fetch(&ticket).await.map(drop).unwrap_err();
    assert!(error.ends_with("already used the ticket"), "{error}");
}

#[tokio::test]
async fn only_one_of_two_concurrent_clients_can_redeem_and_retry() {
    let (cluster, _listener) = Cluster::with_plan(PLAN).await;
    let ticket = cluster.issue(&scope(), 600);
    let (first, second) = tokio::join!(cluster.redeem(&ticket, 0), cluster.redeem(&ticket, 1));
    assert_ne!(first.is_ok(), second.is_ok());
    let winner = u8::from(second.is_ok());
    assert_eq!(
        cluster.redeem(&ticket, 1 - winner).await,
        Err(Rejection::Redeemed)
    );
    let body = cluster.redeem(&ticket, winner).await.unwrap();
    assert!(!String::from_utf8_lossy(&body).contains("canary"));
}

#[tokio::test]
async fn a_ticket_ends_with_its_time_or_its_attempt() {
    let (cluster, _listener) = Cluster::with_plan(PLAN).await;
    let expired = cluster.issue(&scope(), -1);
    assert_eq!(cluster.redeem(&expired, 0).await, Err(Rejection::Expired));
    let (replaced, current) = (cluster.issue(&scope(), 600), cluster.issue(&scope(), 700));
    assert_eq!(cluster.redeem(&replaced, 0).await, Err(Rejection::Expired));
    cluster.api.remove(ATTEMPT);
    assert_eq!(cluster.redeem(&current, 0).await, Err(Rejection::Expired));
}

#[tokio::test]
async fn a_ticket_gives_access_only_to_its_own_plan() {
    let (cluster, _listener) = Cluster::with_plan(PLAN).await;
    let preview = CheckScope {
        pull_request: Some("repo-1".to_owned()),
        ..scope()
    };
    let mut ticket = cluster.issue(&preview, 600);
    assert_eq!(cluster.redeem(&ticket, 0).await, Err(Rejection::NoPlan));
    ticket.claims = cluster.issue(&scope(), 600).claims;
    assert_eq!(cluster.redeem(&ticket, 0).await, Err(Rejection::NotAuthentic));
    assert_eq!(
        cluster.replica().respond(b"{").await,
        Err(Rejection::NotAuthentic)
    );
}

#[tokio::test]
async fn an_export_without_its_chunks_is_deleted() {
    let (cluster, _listener) = Cluster::with_plan(PLAN).await;
    for secret in cluster.api.list(EXPORTS) {
        if !secret["data"]["manifest"].is_string() {
            let name = secret["metadata"]["name"].as_str().unwrap();
            cluster.api.remove(&format!("{EXPORTS}/{name}"));
        }
    }
    assert_eq!(cluster.api.list(EXPORTS).len(), 1);

    let ticket = cluster.issue(&scope(), 600);
    assert_eq!(cluster.redeem(&ticket, 0).await, Err(Rejection::NoPlan));
    assert!(cluster.api.list(EXPORTS).is_empty());
    assert_eq!(cluster.api.list("secrets"), [cluster.api.get(ATTEMPT).unwrap()]);
}

#[tokio::test]
async fn unsent_responses_count_against_the_limit() {
    let (cluster, _listener) = Cluster::with_plan(PLAN).await;
    let request = cluster.issue(&scope(), 600).request([0; 16]).unwrap();
    let (replica, mut unsent) = (cluster.replica(), Vec::new());
    for _ in 0..MAX_TRANSFERS {
        unsent.push(replica.respond(&request).await.unwrap());
    }
    assert!(
        timeout(Duration::from_millis(200), replica.respond(&request))
            .await
            .is_err()
    );
    unsent.pop();
    assert!(replica.respond(&request).await.is_ok());
}

#[tokio::test]
async fn the_response_for_another_ticket_is_not_written() {
    let (cluster, listener) = Cluster::with_plan(PLAN).await;
    let other = cluster.redeem(&cluster.issue(&scope(), 600), 0).await.unwrap();
    let router = Router::new().fallback(move || std::future::ready(other.clone()));
    tokio::spawn(ashlar_server::serve(listener, router, MAX_REQUEST_BYTES));
    let error = fetch(&cluster.issue(&scope(), 700)).await.unwrap_err();
    assert!(error.contains("failed authentication"), "{error}");
}

#[tokio::test]
async fn a_lasting_connection_failure_names_the_address_and_the_remedy() {
    let (cluster, listener) = Cluster::with_plan(PLAN).await;
    tokio::spawn(async move { while listener.accept().await.is_ok() {} });
    let ticket = cluster.issue(&scope(), 1);
    let error = fetch(&ticket).await.unwrap_err();
    assert!(
        error.contains(&ticket.url) && error.contains("NetworkPolicies"),
        "{error}"
    );
}
