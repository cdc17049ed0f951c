//! A backend under test, and the arguments that point it at a server on loopback.

use std::{collections::BTreeMap, net::SocketAddr};

use ashlar_port::{BackendLocation, ObjectBackend};
use ashlar_sources::{
    BackendClient, BackendEnvironment, BackendLock, EgressPolicy, FetchError, Limits, StateObject,
    WriteOutcome,
};
use ashlar_value::Dialect;
use serde_json::{Value, json};

use crate::server::{MockResponse, answer, with};

/// 32 times `k`, in base64.
pub(super) const KEY: &str = "a2tra2tra2tra2tra2tra2tra2tra2tra2tra2tra2s=";

pub(super) struct Remote {
    client: BackendClient,
    backend: Box<ObjectBackend>,
    pub(super) workspace: &'static str,
    /// Variables by name, and files by path.
    inputs: BTreeMap<String, String>,
}

impl BackendEnvironment for Remote {
    fn variable(&self, name: &str) -> Option<String> {
        self.inputs.get(name).cloned()
    }

    fn read_file(&self, path: &str, _: Option<&str>) -> Result<Option<String>, String> {
        Ok(self.inputs.get(path).cloned())
    }

    fn has_home(&self) -> bool {
        false
    }
}

impl Remote {
    pub(super) fn new(kind: &str, arguments: &Value) -> Self {
        let arguments = ashlar_value::json::decode_implied(arguments.to_string().as_bytes()).unwrap();
        let location = ashlar_provider::decode_backend(kind, &arguments, Dialect::OpenTofu);
        let BackendLocation::Object(backend) = location.unwrap() else {
            panic!("{kind} does not use object storage");
        };
        Self {
            client: BackendClient::new(Limits::default(), EgressPolicy::unrestricted()).unwrap(),
            backend,
            workspace: "default",
            inputs: BTreeMap::new(),
        }
    }

    pub(super) fn with(mut self, name: &str, value: impl ToString) -> Self {
        self.inputs.insert(name.to_owned(), value.to_string());
        self
    }

    pub(super) fn restrict(mut self, limits: Limits, egress: EgressPolicy) -> Self {
        self.client = BackendClient::new(limits, egress).unwrap();
        self
    }

    pub(super) async fn read(&self) -> Result<Option<StateObject>, FetchError> {
        self.client.read_object(&self.backend, self.workspace, self).await
    }

    pub(super) async fn state(&self) -> StateObject {
        self.read().await.unwrap().unwrap()
    }

    pub(super) async fn lock(&self) -> Result<Option<BackendLock>, FetchError> {
        self.client.read_lock(&self.backend, self.workspace, self).await
    }

    pub(super) async fn write(
        &self,
        bytes: &[u8],
        over: Option<&StateObject>,
    ) -> Result<WriteOutcome, FetchError> {
        let expected = over.map(|object| &object.version);
        self.client
            .write_object(&self.backend, self.workspace, self, bytes, expected)
            .await
    }

    /// Checks that reading fails with this text, and reveals no secret.
    pub(super) async fn assert_fails(&self, expected: &str) {
        let error = self.read().await.unwrap_err().text;
        assert!(error.contains(expected) && !error.contains("CANARY"), "{error}");
    }
}

pub(super) fn merged(mut base: Value, extra: Value) -> Value {
    base.as_object_mut()
        .unwrap()
        .extend(extra.as_object().unwrap().clone());
    base
}

pub(super) fn s3(server: SocketAddr, extra: Value) -> Value {
    let url = format!("http://{server}");
    let base = json!({
        "bucket": "states", "key": "team a/app", "region": "us-east-1", "access_key": "id", "secret_key": "CANARY",
        "endpoints": {"s3": url, "dynamodb": url, "sts": url, "iam": url}, "use_path_style": true,
        "skip_metadata_api_check": true, "skip_credentials_validation": true, "skip_requesting_account_id": true,
    });
    merged(base, extra)
}

pub(super) fn gcs(server: SocketAddr, extra: Value) -> Value {
    let endpoint = format!("http://{server}/storage/v1/");
    merged(
        json!({"bucket": "states", "prefix": "team a/app", "storage_custom_endpoint": endpoint}),
        extra,
    )
}

/// Needs routes for `azure` and `acct.blob`.
pub(super) fn azurerm(extra: Value) -> Value {
    let base = json!({
        "storage_account_name": "acct", "container_name": "states", "key": "team/app",
        "metadata_host": "azure.cloud.test", "use_cli": false,
    });
    merged(base, extra)
}

/// The response of `metadata_host`.
pub(super) fn azure_cloud() -> MockResponse {
    let url = "https://azure.cloud.test";
    let document = json!({
        "name": "test", "resourceManager": url, "microsoftGraphResourceId": url, "suffixes": {"storage": "cloud.test"},
        "authentication": {"loginEndpoint": url, "audiences": [url]},
    });
    with(
        answer(200, document.to_string()),
        "content-type",
        "application/json",
    )
}
