//! Kubernetes API requests for managing a Job, whether it executes a run or a policy check.

use std::fmt::Debug;

use k8s_openapi::api::{core::v1::Pod, events::v1::Event};
use kube::{
    Api, Client, Resource,
    api::{DeleteParams, ListParams, ObjectMeta, Preconditions},
};
use serde::de::DeserializeOwned;

use super::diagnosis::PodCreation;

/// Lists the Pods of a Job. If the Job has not started and has no Pod, also reads its Events to find out why.
///
/// The `uid` excludes an earlier Job with the same name.
pub async fn job_pods(
    client: &Client,
    namespace: &str,
    job: &str,
    uid: Option<&str>,
    has_started: bool,
) -> kube::Result<(Vec<Pod>, PodCreation)> {
    let pods = list_pods(client, namespace, job, uid).await?;
    if has_started || !pods.is_empty() {
        return Ok((pods, PodCreation::Unknown));
    }

    let mut fields = format!("regarding.kind=Job,regarding.name={job}");
    if let Some(uid) = uid {
        fields += &format!(",regarding.uid={uid}");
    }
    let api = Api::<Event>::namespaced(client.clone(), namespace);
    let events = api.list(&ListParams::default().fields(&fields)).await;

    // An error is ignored: without the Events, the missing Pod is still reported after a timeout.
    match events.map_or(PodCreation::Unknown, |events| PodCreation::of(&events.items)) {
        // The Pod may have been created after the first list.
        PodCreation::Succeeded => {
            let pods = list_pods(client, namespace, job, uid).await?;
            Ok((pods, PodCreation::Succeeded))
        }
        other => Ok((pods, other)),
    }
}

async fn list_pods(client: &Client, namespace: &str, job: &str, uid: Option<&str>) -> kube::Result<Vec<Pod>> {
    let params = ListParams::default().labels(&format!("batch.kubernetes.io/job-name={job}"));
    let mut pods = Api::<Pod>::namespaced(client.clone(), namespace)
        .list(&params)
        .await?
        .items;
    pods.retain(|pod| uid.is_none() || is_owned_by(&pod.metadata, uid));
    Ok(pods)
}

pub fn is_owned_by(object: &ObjectMeta, uid: Option<&str>) -> bool {
    let mut owners = object.owner_references.iter().flatten();
    owners.any(|owner| Some(owner.uid.as_str()) == uid)
}

/// Deletes an object with its dependents, unless it is gone or another object has taken its name.
pub async fn delete<K: Resource + Clone + DeserializeOwned + Debug>(
    api: &Api<K>,
    object: &ObjectMeta,
) -> kube::Result<()> {
    let params = DeleteParams::background().preconditions(Preconditions {
        uid: object.uid.clone(),
        resource_version: None,
    });
    let name = object.name.as_deref().unwrap_or_default();
    match api.delete(name, &params).await {
        Err(kube::Error::Api(status)) if matches!(status.code, 404 | 409) => Ok(()),
        result => result.map(drop),
    }
}
