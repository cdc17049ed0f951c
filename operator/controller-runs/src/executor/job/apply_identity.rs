//! Prepares the Job of an apply that runs as the account of `spec.applyIdentity`.
//!
//! Only the kubelet obtains that account's tokens, so they are in no Secret. The Job's Secret instead has tokens of the
//! ordinary account, for the states that the run reads or writes on the author's behalf.

use std::collections::BTreeMap;

use ashlar_api::ServiceAccountToken;
use ashlar_controller_model::run::{
    job,
    pin::{Pin, PodSettings},
    request::RunRequest,
};
use k8s_openapi::api::{
    batch::v1::Job,
    core::v1::{Container, PodSpec, Secret, VolumeMount},
};
use kube::{Client, ResourceExt};
use serde_json::json;

use super::{access, manifest};

/// The value of `key::ORDINARY_TOKENS`. The tokens are valid only while `secret` exists.
pub(super) async fn ordinary_tokens(
    client: &Client,
    request: &RunRequest,
    secret: &Secret,
) -> kube::Result<BTreeMap<String, String>> {
    let settings = &request.settings;
    let account = settings.service_account.as_deref().unwrap_or_default();
    let has_external_state = settings.backend.is_some() || settings.replica.is_some();
    let inputs = request.inputs().filter(|_| has_external_state);

    let mut tokens = BTreeMap::new();
    for (file, ServiceAccountToken { audience, .. }) in manifest::tokens(inputs) {
        let token = access::token(client, account, audience, secret, request.timeout).await?;
        tokens.insert(file, token);
    }
    Ok(tokens)
}

/// Makes the Job verify everything that it takes from `secret`, which must be complete.
pub(super) fn pin(job: &mut Job, secret: &Secret) {
    let Some(pod) = job.spec.as_mut().and_then(|job| job.template.spec.as_mut()) else {
        return;
    };

    let files = mount_files_singly(pod, secret);
    if let Some(container) = pod.containers.first_mut() {
        let variables = variables(container, secret);
        let pin = Pin::new(&PodSettings { variables, files }, secret);
        // An image of an earlier release would not verify the pin. It rejects this flag instead.
        let arguments = container.args.get_or_insert_default();
        arguments.push(format!("--job-pin={}", json!(pin)));
    }
}

/// The environment variables that the container takes from `secret`.
fn variables(container: &Container, secret: &Secret) -> BTreeMap<String, Vec<u8>> {
    let mut found = BTreeMap::new();
    for variable in container.env.iter().flatten() {
        let source = variable.value_from.as_ref();
        if let Some(selector) = source.and_then(|source| source.secret_key_ref.as_ref())
            && selector.name == secret.name_any()
        {
            found.insert(variable.name.clone(), value(secret, &selector.key));
        }
    }
    found
}

/// Replaces each mount of `secret` with one for each file, and returns the files. The kubelet would update a mounted
/// directory after the Pod has verified it, but never updates a `subPath` mount.
fn mount_files_singly(pod: &mut PodSpec, secret: &Secret) -> BTreeMap<String, Vec<u8>> {
    let mut files = BTreeMap::new();
    let Some(container) = pod.containers.first_mut() else {
        return files;
    };

    let mut mounts = Vec::new();
    for mount in container.volume_mounts.take().into_iter().flatten() {
        let volume = pod
            .volumes
            .iter()
            .flatten()
            .find(|volume| volume.name == mount.name);
        let source = volume.and_then(|volume| volume.secret.as_ref());
        let Some(source) = source.filter(|source| source.secret_name == secret.metadata.name) else {
            mounts.push(mount);
            continue;
        };

        for item in source.items.iter().flatten() {
            let path = format!("{}/{}", mount.mount_path, item.path);
            files.insert(path.clone(), value(secret, &item.key));
            mounts.push(VolumeMount {
                mount_path: path,
                sub_path: Some(item.path.clone()),
                ..mount.clone()
            });
        }
    }
    container.volume_mounts = Some(mounts);
    files
}

fn value(secret: &Secret, key: &str) -> Vec<u8> {
    job::entry(secret, key).unwrap_or_default().to_vec()
}
