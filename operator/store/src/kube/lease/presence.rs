//! A replica's *presence*: a Lease that shows that its process is alive.
//!
//! An expired state lock does not prove that its holder has stopped: the replica may only be late with that one renewal.
//! Each replica therefore also renews a Lease of its own, in the operator's namespace. Another replica takes over its state
//! locks only after that Lease has expired too, or has been deleted.
//!
//! Each process has a new ID, so a restarted replica does not keep the locks of its previous process alive.
//!
//! A Job cannot access the operator's namespace, so it has an ID but no Lease. See [`Presence::of_job`].

use std::{collections::BTreeMap, sync::Arc};

use ::kube::{Api, Client, api::ListParams};
use ashlar_clock::Instant;
use ashlar_diag::Diags;
use jiff::Timestamp;
use k8s_openapi::api::coordination::v1::{Lease, LeaseSpec};

use super::time::{RENEW_INTERVAL, RENEW_RETRY_DELAY, duration_seconds, expires_at, now};
use crate::kube::{
    api::request::{OrDiags, StoreResult, Verb, get_optional, put, remove, send, with_retries},
    names::managed_metadata,
};

const SUMMARY: &str = "Failed to register the operator replica";
/// The label that selects the Leases of all replicas.
const LABEL: &str = "ashlar.dev/presence";
/// The prefix of a Job's ID. Replica IDs contain no slash, so the two cannot collide.
pub(super) const JOB_PREFIX: &str = "job/";
/// A replica's Lease is named with this prefix, followed by the replica's ID.
const LEASE_PREFIX: &str = "ashlar-replica-";
/// A replica deletes the expired Leases of all replicas once per this many renewals of its own.
const SWEEP_EVERY: u32 = 40;

/// Identifies this process as a holder of state locks. For a replica, it also renews the liveness Lease until the last
/// clone is dropped.
#[derive(Clone)]
pub struct Presence {
    inner: Arc<Inner>,
}

struct Inner {
    /// The ID that this process records in the state locks that it holds.
    id: String,
    /// `None` for a Job, which has no Lease.
    registration: Option<Registration>,
}

/// A replica's access to the liveness Leases, and the renewal of its own.
struct Registration {
    registry: Registry,
    /// The task that renews this replica's Lease.
    task: tokio::task::AbortHandle,
}

/// Reads and writes the liveness Leases of all replicas, which are in the operator's namespace.
#[derive(Clone)]
struct Registry {
    api: Api<Lease>,
    namespace: String,
}

impl Presence {
    /// Registers a replica in the operator's namespace. Its ID is `name`, the Pod or host name, plus a random suffix.
    pub async fn announce(client: &Client, namespace: &str, name: &str) -> Result<Self, Diags> {
        let registry = Registry {
            api: Api::namespaced(client.clone(), namespace),
            namespace: namespace.to_owned(),
        };
        let id = new_id(name);
        registry.renew(&id).await.or_diags(SUMMARY)?;

        let task = tokio::spawn(renew_periodically(registry.clone(), id.clone())).abort_handle();
        Ok(Self {
            inner: Arc::new(Inner {
                id,
                registration: Some(Registration { registry, task }),
            }),
        })
    }

    /// Creates the presence of a Job, which has an ID but no Lease.
    ///
    /// A Job cannot access the operator's namespace. Replicas therefore cannot check whether the Job is alive, and the Job
    /// cannot check whether a replica is. Between a Job and any other process, the state lock alone decides a takeover.
    pub fn of_job(name: &str) -> Self {
        let id = format!("{JOB_PREFIX}{name}");
        Self {
            inner: Arc::new(Inner {
                id,
                registration: None,
            }),
        }
    }

    /// The ID of this replica or Job, as the state locks that it holds record it.
    pub fn id(&self) -> &str {
        &self.inner.id
    }

    /// Deletes the Lease, so that other replicas need not wait for it to expire. Release all locks first.
    pub async fn leave(self) -> Result<(), Diags> {
        let Some(Registration { registry, task }) = &self.inner.registration else {
            return Ok(());
        };
        task.abort();
        let name = format!("{LEASE_PREFIX}{}", self.inner.id);
        remove(&registry.api, &name)
            .await
            .or_diags("Failed to delete the replica's Lease")
    }

    /// Whether the holder `id` of an expired state lock counts as stopped, because its liveness Lease is missing or expired.
    ///
    /// If this process or the holder is a Job, there is no Lease to read. The result is then true, so that the expiry of
    /// the state lock alone decides.
    pub(super) async fn is_gone(&self, id: &str) -> StoreResult<bool> {
        let Some(Registration { registry, .. }) = &self.inner.registration else {
            return Ok(true);
        };
        if id.starts_with(JOB_PREFIX) {
            return Ok(true);
        }

        let name = format!("{LEASE_PREFIX}{id}");
        let lease = get_optional(&registry.api, &name).await?;
        Ok(lease.is_none_or(|lease| is_expired(&lease, ashlar_clock::now())))
    }
}

impl Drop for Inner {
    fn drop(&mut self) {
        if let Some(registration) = &self.registration {
            registration.task.abort();
        }
    }
}

/// A replica ID that is valid in an object's name: a sanitized form of `name` and a random suffix.
fn new_id(name: &str) -> String {
    let sanitized: String = name
        .to_lowercase()
        .chars()
        .map(|c| if c.is_ascii_alphanumeric() { c } else { '-' })
        .take(100)
        .collect();
    let suffix = hex::encode(rand::random::<[u8; 4]>());
    match sanitized.trim_matches('-') {
        "" => suffix,
        name => format!("{name}-{suffix}"),
    }
}

/// Renews the Lease of the replica `id` until the task is aborted, and occasionally deletes the Leases of stopped replicas.
async fn renew_periodically(registry: Registry, id: String) {
    let mut renewals = 0_u32;
    loop {
        let started = Instant::now();
        let delay = match registry.renew(&id).await {
            Ok(()) => RENEW_INTERVAL,
            Err(error) => {
                tracing::warn!(%error, "failed to renew this replica's Lease");
                RENEW_RETRY_DELAY
            }
        };

        if renewals.is_multiple_of(SWEEP_EVERY)
            && let Err(error) = registry.sweep().await
        {
            tracing::debug!(%error, "failed to delete expired replica Leases");
        }
        renewals = renewals.wrapping_add(1);
        // The delay counts from the start of the renewal, so that slow requests do not lengthen the interval.
        ashlar_clock::sleep(delay.saturating_sub(started.elapsed())).await;
    }
}

impl Registry {
    /// Creates or renews the replica's Lease, which no other process writes.
    async fn renew(&self, id: &str) -> StoreResult<()> {
        let name = format!("{LEASE_PREFIX}{id}");
        let object = format!("Lease {}/{name}", self.namespace);
        let mut lease = match send(Verb::Read, &object, self.api.get_opt(&name)).await? {
            Some(lease) => lease,
            None => {
                let mut metadata = managed_metadata(&name, None);
                metadata
                    .labels
                    .get_or_insert_with(BTreeMap::new)
                    .insert(LABEL.to_owned(), "true".to_owned());
                Lease { metadata, spec: None }
            }
        };

        let spec = lease.spec.get_or_insert_with(LeaseSpec::default);
        spec.holder_identity = Some(id.to_owned());
        spec.lease_duration_seconds = duration_seconds();
        spec.renew_time = Some(now());
        put(&self.api, Verb::Renew, &name, &lease).await.map(drop)
    }

    /// Deletes the expired Leases of all replicas.
    async fn sweep(&self) -> StoreResult<()> {
        let time = ashlar_clock::now();
        let object = format!("Leases in {}", self.namespace);
        let params = ListParams::default().labels(&format!("{LABEL}=true"));
        for lease in with_retries(Verb::List, &object, || self.api.list(&params)).await? {
            let name = lease.metadata.name.as_deref().unwrap_or_default();
            if name.starts_with(LEASE_PREFIX) && is_expired(&lease, time) {
                remove(&self.api, name).await?;
            }
        }
        Ok(())
    }
}

/// Whether a liveness Lease has expired at `time`. A Lease without a renewal time or a duration counts as expired.
fn is_expired(lease: &Lease, time: Timestamp) -> bool {
    let expiry = lease.spec.as_ref().and_then(expires_at);
    expiry.is_none_or(|expiry| expiry <= time)
}
