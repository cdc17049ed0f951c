//! Announces this replica with a Lease, and finds the others with which it divides the Workspaces.
//!
//! Each Workspace has one owner among the live replicas. Ownership only divides the work. If replicas disagree about an
//! owner, the state's Lease still prevents concurrent runs, so the disagreement causes only duplicate or delayed
//! reconciles.
//!
//! A replica has a second Lease, its *presence*, which shows that the holder of a state lock is alive. The membership
//! Lease is separate because it expires sooner, ends when a shutdown begins, and survives a restart of the container.

use std::{collections::BTreeSet, time::Duration};

use ashlar_controller_model::{
    kubernetes::{field_manager::post_params, ownership::Ownership},
    reporting::message::api_error,
};
use jiff::SignedDuration;
use k8s_openapi::{
    api::coordination::v1::{Lease, LeaseSpec},
    apimachinery::pkg::apis::meta::v1::MicroTime,
};
use kube::{
    Api, Client, ResourceExt,
    api::{DeleteParams, ListParams, ObjectMeta},
};
use sha2::{Digest, Sha256};

use super::requests::api_errors::ignore_not_found;

const GROUP_LABEL: &str = "ashlar.dev/replica-group";
const INTERVAL: Duration = Duration::from_secs(3);
const LEASE_SECONDS: i32 = 15;
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// The age at which another replica deletes an expired Lease.
const ABANDONED_AFTER: SignedDuration = SignedDuration::from_mins(10);

/// This replica's membership in its *group*, the replicas that divide the same Workspaces.
pub struct Membership {
    api: Api<Lease>,
    group: String,
    replica: String,
    lease_name: String,
    /// The resource version of this replica's Lease in the last list, or `None` if the Lease did not exist.
    version: Option<String>,
}

impl Membership {
    pub fn new(client: &Client, namespace: &str, group: &str, replica: &str) -> Self {
        let hash = |text: &str| hex::encode(&Sha256::digest(text)[..8]);
        Self {
            api: Api::namespaced(client.clone(), namespace),
            group: hash(group),
            replica: replica.to_owned(),
            lease_name: format!("ashlar-member-{}", hash(&format!("{group}/{replica}"))),
            version: None,
        }
    }

    /// Renews the Lease and updates `ownership` until the future is dropped.
    pub async fn maintain(&mut self, ownership: &Ownership) {
        loop {
            request_or_warn("renew this replica's membership", self.renew()).await;
            self.observe(ownership).await;
            tokio::time::sleep(INTERVAL).await;
        }
    }

    /// Updates `ownership` without announcing this replica to the others, until the future is dropped.
    pub async fn follow(&mut self, ownership: &Ownership) {
        loop {
            tokio::time::sleep(INTERVAL).await;
            self.observe(ownership).await;
        }
    }

    /// Updates `ownership` once. After an error, the previous members remain.
    pub async fn observe(&mut self, ownership: &Ownership) {
        let Some(mut members) = request_or_warn("list the operator's replicas", self.list()).await else {
            return;
        };
        members.insert(self.replica.clone());

        let replicas = members.iter().map(String::as_str).collect::<Vec<_>>().join(",");
        if ownership.set(&self.replica, members) {
            tracing::info!(replicas, "dividing Workspaces between replicas");
        }
    }

    pub async fn leave(&self) {
        request_or_warn("end this replica's membership", self.delete(&self.lease_name)).await;
    }

    async fn renew(&self) -> kube::Result<()> {
        let lease = Lease {
            metadata: ObjectMeta {
                name: Some(self.lease_name.clone()),
                labels: Some([(GROUP_LABEL.to_owned(), self.group.clone())].into()),
                resource_version: self.version.clone(),
                ..ObjectMeta::default()
            },
            spec: Some(LeaseSpec {
                holder_identity: Some(self.replica.clone()),
                lease_duration_seconds: Some(LEASE_SECONDS),
                renew_time: Some(MicroTime(ashlar_clock::now())),
                ..LeaseSpec::default()
            }),
        };

        match self.version {
            Some(_) => self.api.replace(&self.lease_name, &post_params(), &lease).await?,
            None => self.api.create(&post_params(), &lease).await?,
        };
        Ok(())
    }

    /// Returns the other live replicas of the group. It also records the resource version of this replica's Lease, and
    /// deletes the abandoned Leases of all groups.
    async fn list(&mut self) -> kube::Result<BTreeSet<String>> {
        let leases = self.api.list(&ListParams::default().labels(GROUP_LABEL)).await?;
        let now = ashlar_clock::now();

        let mut members = BTreeSet::new();
        self.version = None;
        for lease in leases {
            let spec = lease.spec.clone().unwrap_or_default();
            let age = spec
                .renew_time
                .map_or(SignedDuration::MAX, |time| now.duration_since(time.0));
            if lease.name_any() == self.lease_name {
                self.version = lease.resource_version();
            } else if age > ABANDONED_AFTER {
                self.delete(&lease.name_any()).await?;
            } else if age.as_secs() < LEASE_SECONDS.into()
                && lease.labels().get(GROUP_LABEL) == Some(&self.group)
            {
                members.extend(spec.holder_identity);
            }
        }
        Ok(members)
    }

    async fn delete(&self, name: &str) -> kube::Result<()> {
        ignore_not_found(self.api.delete(name, &DeleteParams::default()).await)
    }
}

async fn request_or_warn<T>(action: &str, request: impl Future<Output = kube::Result<T>>) -> Option<T> {
    let error = match tokio::time::timeout(REQUEST_TIMEOUT, request).await {
        Ok(Ok(value)) => return Some(value),
        Ok(Err(error)) => api_error(&error),
        Err(_) => "the request timed out".to_owned(),
    };
    tracing::warn!(error, "failed to {action}");
    None
}
