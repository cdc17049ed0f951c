//! Reads, verifies and caches the diffs of plans.

use std::sync::Arc;

use anyhow::Context;
use ashlar_api::{PlanDiff, PlanDifference, PlanRef, compare_plans};
use quick_cache::{Weighter, sync::Cache};
use tokio::{
    sync::{OwnedSemaphorePermit, Semaphore},
    task::spawn_blocking,
};

use super::access::Access;
use crate::{
    model::changes::ChangeList,
    problem::{Problem, Result},
};

const CACHE_BYTES: u64 = 48 << 20;
const CACHED_COMPARISONS: usize = 16;
const ADVICE: &str = "Reconcile the Workspace to publish a new plan.";

/// Identifies a diff. With the namespace, a tenant's status cannot refer to another tenant's cached diff.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct DiffKey {
    namespace: String,
    digest: String,
    name: String,
    parts: i32,
    checksum: String,
}

impl DiffKey {
    pub(crate) fn new(namespace: &str, digest: &str, reference: PlanRef) -> Self {
        let PlanRef {
            name,
            parts,
            checksum,
        } = reference;
        Self {
            namespace: namespace.to_owned(),
            digest: digest.to_owned(),
            name,
            parts,
            checksum,
        }
    }

    async fn authorize(&self, access: &Access) -> Result<()> {
        let is_allowed = ashlar_client::workspace::is_valid_name(&self.name)
            && access.may("get", "plans", &self.namespace, &self.name).await?;
        is_allowed.then_some(()).ok_or_else(|| {
            Problem::forbidden("You may not read Plans in this namespace. The ClusterRole ashlar-plan-viewer grants this permission.")
        })
    }

    async fn read(&self, access: &Access) -> Result<PlanDiff> {
        let reference = PlanRef {
            name: self.name.clone(),
            parts: self.parts,
            checksum: self.checksum.clone(),
        };
        Ok(
            ashlar_client::diff::read(&access.client(&self.namespace), &reference, &self.digest, ADVICE)
                .await?,
        )
    }
}

#[derive(Clone)]
struct Size;

impl Weighter<DiffKey, Arc<ChangeList>> for Size {
    fn weight(&self, _: &DiffKey, list: &Arc<ChangeList>) -> u64 {
        list.size() as u64
    }
}

pub(crate) struct Diffs {
    lists: Cache<DiffKey, Arc<ChangeList>, Size>,
    comparisons: Cache<[DiffKey; 2], Arc<Vec<PlanDifference>>>,
    /// A diff can unpack to 256 MiB, so only one request decodes at a time.
    decoding: Arc<Semaphore>,
}

impl Default for Diffs {
    fn default() -> Self {
        Self {
            // With few expected items, the cache has one shard, which can hold a large diff.
            lists: Cache::with_weighter(16, CACHE_BYTES, Size),
            comparisons: Cache::new(CACHED_COMPARISONS),
            decoding: Arc::new(Semaphore::new(1)),
        }
    }
}

impl Diffs {
    pub(crate) async fn changes(&self, access: &Access, key: &DiffKey) -> Result<Arc<ChangeList>> {
        key.authorize(access).await?;
        let read = async {
            let permit = self.decoding.clone().acquire_owned().await.ok();
            let diff = key.read(access).await?;
            decode(permit, || ChangeList::of(diff)).await
        };
        self.lists.get_or_insert_async(key, read).await
    }

    /// How the second plan differs from the first.
    pub(crate) async fn compare(
        &self,
        access: &Access,
        keys: [DiffKey; 2],
    ) -> Result<Arc<Vec<PlanDifference>>> {
        for key in &keys {
            key.authorize(access).await?;
        }
        let read = async {
            let permit = self.decoding.clone().acquire_owned().await.ok();
            let without_text = |diff| PlanDiff {
                text: String::new(),
                ..diff
            };
            let earlier = without_text(keys[0].read(access).await?);
            let later = without_text(keys[1].read(access).await?);
            decode(permit, move || compare_plans(&earlier, &later)).await
        };
        self.comparisons.get_or_insert_async(&keys, read).await
    }
}

/// The work continues if the browser disconnects, so it holds the permit.
async fn decode<T: Send + 'static>(
    permit: Option<OwnedSemaphorePermit>,
    work: impl FnOnce() -> serde_json::Result<T> + Send + 'static,
) -> Result<Arc<T>> {
    let (decoded, _) = spawn_blocking(move || (work(), permit))
        .await
        .map_err(anyhow::Error::new)?;
    Ok(Arc::new(decoded.context("The diff is malformed")?))
}
