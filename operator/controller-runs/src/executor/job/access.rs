//! Gives a Job access to the states and plans of its namespace.
//!
//! RBAC cannot limit that access to one Workspace's Secrets. Providers receive tokens of the Workspace's
//! ServiceAccount, so with that access they could read every Secret in the namespace. The access is therefore granted
//! to a separate ServiceAccount, the *storage account*.

use std::{fmt::Debug, time::Duration};

use ashlar_controller_model::{
    kubernetes::field_manager::{patch_params, post_params},
    run::job::STORAGE_ACCOUNT,
};
use k8s_openapi::{
    NamespaceResourceScope,
    api::{
        authentication::v1::{BoundObjectReference, TokenRequest, TokenRequestSpec},
        core::v1::{Secret, ServiceAccount},
        rbac::v1::{Role, RoleBinding},
    },
};
use kube::{Api, Client, Resource, api::Patch};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// How much longer than the run's timeout a token is valid. It covers the start of the Pod, and saving the state
/// after a timeout.
pub(super) const TOKEN_MARGIN: Duration = Duration::from_secs(2 * 3600);

/// Creates or repairs the storage account, and returns its UID.
pub(super) async fn ensure_account(client: &Client, namespace: &str) -> kube::Result<String> {
    let account =
        apply::<ServiceAccount>(client, namespace, json!({"automountServiceAccountToken": false})).await?;

    let rules = json!([
        {"apiGroups": [""], "resources": ["secrets"], "verbs": ["get", "list", "watch", "create", "update", "patch", "delete"]},
        {"apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "verbs": ["get", "create", "update"]},
        {"apiGroups": ["ashlar.dev"], "resources": ["plans"], "verbs": ["get", "list", "create", "delete"]},
        {"apiGroups": ["ashlar.dev"], "resources": ["runs"], "verbs": ["list"]},
    ]);
    apply::<Role>(client, namespace, json!({"rules": rules})).await?;

    let binding = json!({
        "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": STORAGE_ACCOUNT},
        "subjects": [{"kind": "ServiceAccount", "name": STORAGE_ACCOUNT, "namespace": namespace}],
    });
    apply::<RoleBinding>(client, namespace, binding).await?;

    Ok(account.metadata.uid.unwrap_or_default())
}

/// Creates or updates an object that is named like the storage account. With server-side apply, unlike with a create
/// request, RBAC can restrict even the creation to this name.
async fn apply<K>(client: &Client, namespace: &str, mut object: Value) -> kube::Result<K>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope> + Clone + Debug + DeserializeOwned,
{
    object["apiVersion"] = json!(K::api_version(&()));
    object["kind"] = json!(K::kind(&()));
    object["metadata"] =
        json!({"name": STORAGE_ACCOUNT, "labels": {"app.kubernetes.io/managed-by": "ashlar"}});

    let api = Api::<K>::namespaced(client.clone(), namespace);
    api.patch(STORAGE_ACCOUNT, &patch_params().force(), &Patch::Apply(object))
        .await
}

/// A token of `account` that is valid for a run with this timeout, and only while `secret` exists.
pub(super) async fn token(
    client: &Client,
    account: &str,
    audience: Option<String>,
    secret: &Secret,
    timeout: Duration,
) -> kube::Result<String> {
    let request = TokenRequest {
        spec: Some(TokenRequestSpec {
            audiences: audience.map(|audience| vec![audience]),
            expiration_seconds: (timeout + TOKEN_MARGIN).as_secs().try_into().ok(),
            bound_object_ref: Some(BoundObjectReference {
                api_version: Some("v1".to_owned()),
                kind: Some("Secret".to_owned()),
                name: secret.metadata.name.clone(),
                uid: secret.metadata.uid.clone(),
            }),
            ..TokenRequestSpec::default()
        }),
        ..TokenRequest::default()
    };

    let namespace = secret.metadata.namespace.as_deref().unwrap_or_default();
    let api = Api::<ServiceAccount>::namespaced(client.clone(), namespace);
    let issued = api
        .create_token_request(account, &post_params(), &request)
        .await?;
    Ok(issued.status.and_then(|status| status.token).unwrap_or_default())
}
