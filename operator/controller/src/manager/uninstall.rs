//! The chart's pre-delete hook: stops the operator while it still has the permissions to record an apply.

use std::time::Duration;

use anyhow::{Context as _, ensure};
use ashlar_controller_model::{kubernetes::field_manager::patch_params, reporting::message::api_error};
use ashlar_controller_reconciler::cluster::requests::api_errors::ignore_not_found;
use jiff::Timestamp;
use k8s_openapi::api::{apps::v1::Deployment, core::v1::Pod};
use kube::{
    Api, Client, Config,
    api::{ListParams, Patch},
};
use serde_json::json;

use super::process::clients;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How many failed attempts in a row are tolerated. The hook's RoleBinding and NetworkPolicies can need a
/// moment to take effect.
const MAX_CONSECUTIVE_ERRORS: u32 = 30;

/// Identifies the operator to stop.
#[derive(clap::Args, Clone, Debug)]
#[non_exhaustive]
pub struct StopOperatorArgs {
    /// Namespace of the operator.
    #[arg(long)]
    pub namespace: String,
    /// Name of the operator's Deployment.
    #[arg(long)]
    pub deployment: String,
    /// Label selector for the operator's Pods.
    #[arg(long)]
    pub selector: String,
}

/// Scales the operator's Deployment to zero, if it exists, and waits until none of its Pods can be running.
pub async fn stop_operator(args: StopOperatorArgs) -> anyhow::Result<()> {
    let config = Config::infer()
        .await
        .context("failed to load a kubeconfig or in-cluster configuration")?;
    let (client, _) = clients(config)?;
    stop(&client, &args).await
}

async fn stop(client: &Client, args: &StopOperatorArgs) -> anyhow::Result<()> {
    let mut errors = 0;
    loop {
        match scale_down(client, args).await {
            Ok(pods) if !pods.iter().any(|pod| may_be_running(pod, ashlar_clock::now())) => return Ok(()),
            Ok(_) => errors = 0,
            Err(error) => {
                errors += 1;
                ensure!(
                    errors < MAX_CONSECUTIVE_ERRORS,
                    "failed to stop Deployment {}/{}: {}; stop it yourself, and uninstall with --no-hooks",
                    args.namespace,
                    args.deployment,
                    api_error(&error)
                );
            }
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Scales the Deployment to zero, and returns the remaining Pods. Pods can remain even if the Deployment
/// is already deleted.
async fn scale_down(client: &Client, args: &StopOperatorArgs) -> kube::Result<Vec<Pod>> {
    let deployments = Api::<Deployment>::namespaced(client.clone(), &args.namespace);
    let patch = Patch::Merge(json!({"spec": {"replicas": 0}}));
    let scaled = deployments
        .patch_scale(&args.deployment, &patch_params(), &patch)
        .await;
    ignore_not_found(scaled)?;

    let pods = Api::<Pod>::namespaced(client.clone(), &args.namespace);
    let params = ListParams::default().labels(&args.selector);
    Ok(pods.list(&params).await?.items)
}

/// Whether a Pod has neither ended nor exceeded its grace period.
///
/// The deletion timestamp is the end of the grace period. A Pod on an unreachable node remains in the API after that time.
fn may_be_running(pod: &Pod, now: Timestamp) -> bool {
    let phase = pod.status.as_ref().and_then(|status| status.phase.as_deref());
    let deletion = pod.metadata.deletion_timestamp.as_ref();
    !matches!(phase, Some("Succeeded" | "Failed")) && deletion.is_none_or(|time| time.0 >= now)
}

#[cfg(test)]
mod tests {
    use std::sync::{Arc, Mutex};

    use axum::{
        Router,
        http::{Method, StatusCode},
    };
    use serde_json::Value;

    use super::*;

    /// Answers the scale requests with `scale`, and each list with the next entry of `lists`. Returns the number of unused entries.
    async fn check(scale: StatusCode, lists: Vec<Value>) -> anyhow::Result<usize> {
        let lists = Arc::new(Mutex::new(lists));
        let remaining = lists.clone();
        let respond = move |method: Method, body: String| async move {
            if method == Method::PATCH {
                assert_eq!(body, r#"{"spec":{"replicas":0}}"#);
                let response = match scale.is_success() {
                    true => json!({"metadata": {}}),
                    false => json!({"status": "Failure", "code": scale.as_u16(), "message": "denied"}),
                };
                return (scale, response.to_string());
            }
            let items = lists.lock().unwrap().remove(0);
            (
                StatusCode::OK,
                json!({"metadata": {}, "items": items}).to_string(),
            )
        };
        let args = StopOperatorArgs {
            namespace: "system".to_owned(),
            deployment: "ashlar".to_owned(),
            selector: "app=ashlar".to_owned(),
        };
        stop(&Client::new(Router::new().fallback(respond), "system"), &args).await?;
        Ok(remaining.lock().unwrap().len())
    }

    fn pod(phase: &str, deletion: Option<&str>) -> Value {
        json!({"metadata": {"deletionTimestamp": deletion}, "status": {"phase": phase}})
    }

    #[tokio::test(start_paused = true)]
    async fn it_waits_for_terminating_pods_even_without_a_deployment() {
        for scale in [StatusCode::OK, StatusCode::NOT_FOUND] {
            let terminating = pod("Running", Some("9000-01-01T00:00:00Z"));
            let lists = vec![json!([pod("Running", None)]), json!([terminating]), json!([])];
            assert_eq!(check(scale, lists).await.unwrap(), 0);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn it_does_not_wait_for_evicted_or_unreachable_pods() {
        let pods = json!([pod("Failed", None), pod("Running", Some("2020-01-01T00:00:00Z"))]);
        assert_eq!(check(StatusCode::OK, vec![pods, json!([])]).await.unwrap(), 1);
    }

    #[tokio::test(start_paused = true)]
    async fn a_lasting_error_is_reported() {
        let error = check(StatusCode::FORBIDDEN, Vec::new()).await.unwrap_err();
        assert!(error.to_string().contains("system/ashlar: denied"), "{error}");
    }
}
