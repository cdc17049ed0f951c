//! Reads and closes the Secrets that represent reusable Jobs.
//!
//! A Job is *open* until its Secret has the key `CLOSED`.

use std::collections::BTreeSet;

use ashlar_controller_model::{
    kubernetes::field_manager::patch_params,
    run::job::{self, Assignment, REUSABLE_SECRET_TYPE, key},
};
use k8s_openapi::api::core::v1::Secret;
use kube::{
    Api, Client, ResourceExt,
    api::{ListParams, Patch},
};

/// Closes the reusable Jobs of a namespace, so that they free their quota. The Jobs named in `spared` stay open.
pub(super) async fn close_all(
    client: &Client,
    namespace: &str,
    spared: &BTreeSet<String>,
) -> kube::Result<()> {
    let api = Api::<Secret>::namespaced(client.clone(), namespace);
    for secret in list(&api).await?.into_iter().filter(is_open) {
        let assignment = job::decode::<Assignment>(&secret, key::ASSIGNMENT);
        if assignment.is_some_and(|assignment| !spared.contains(&assignment.job_name())) {
            let patch = Patch::Merge(job::patch(&secret, key::CLOSED, &true));
            api.patch(&secret.name_any(), &patch_params(), &patch).await?;
        }
    }
    Ok(())
}

pub(super) async fn list(api: &Api<Secret>) -> kube::Result<Vec<Secret>> {
    let params = ListParams::default().fields(&format!("type={REUSABLE_SECRET_TYPE}"));
    Ok(api.list(&params).await?.items)
}

pub(super) async fn read(client: &Client, namespace: &str, name: &str) -> kube::Result<Option<Secret>> {
    Api::namespaced(client.clone(), namespace).get_opt(name).await
}

pub(super) fn is_reusable(secret: &Secret) -> bool {
    secret.type_.as_deref() == Some(REUSABLE_SECRET_TYPE)
}

pub(super) fn is_open(secret: &Secret) -> bool {
    is_reusable(secret)
        && secret.metadata.deletion_timestamp.is_none()
        && job::entry(secret, key::CLOSED).is_none()
}
