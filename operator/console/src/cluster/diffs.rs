//! Reads, verifies and caches the diffs of plans.

use std::{ops::Range, sync::Arc};

use anyhow::Context;
use ashlar_api::{PlanDiff, PlanRef, compare_plans};
use ashlar_client::{diff, workspace::is_valid_name};
use ashlar_review::ChangeList;
use axum::{body::Bytes, http::StatusCode};
use quick_cache::{Weighter, sync::Cache};
use tokio::{
    sync::{OwnedSemaphorePermit, Semaphore},
    task::spawn_blocking,
};

use super::access::Access;
use crate::{
    model::text::clip,
    problem::{Problem, Result},
};

const CACHE_BYTES: u64 = 64 << 20;
/// What a cached diff weighs in addition to its content.
const ENTRY_OVERHEAD_BYTES: u64 = 1024;
/// The largest decoded diff that the console shows. A larger one would not stay in the cache, and each update of its page
/// would decode it again.
const MAX_LIST_BYTES: usize = 56 << 20;
const CACHED_RESULTS: usize = 128;
const MAX_DIFFERENCES: usize = 50;
const MAX_DIFFERENCE_CHARACTERS: usize = 1000;
const MAX_DOWNLOADS: usize = 4;
const ADVICE: &str = "Reconcile the Workspace to publish a new plan.";

/// Identifies a diff. The key includes the namespace, so that a tenant's status cannot refer to another tenant's cached diff.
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
        Self {
            namespace: namespace.to_owned(),
            digest: digest.to_owned(),
            name: reference.name,
            parts: reference.parts,
            checksum: reference.checksum,
        }
    }

    async fn read(&self, access: &Access) -> Result<PlanDiff> {
        let reference = PlanRef {
            name: self.name.clone(),
            parts: self.parts,
            checksum: self.checksum.clone(),
        };
        Ok(diff::read(&access.client(&self.namespace), &reference, &self.digest, ADVICE).await?)
    }
}

/// Fails unless the user may read the Plan object.
pub(crate) async fn authorize(access: &Access, namespace: &str, name: &str) -> Result<()> {
    if is_valid_name(name) && access.may("get", "plans", namespace, name).await? {
        return Ok(());
    }
    Err(Problem::forbidden(
        "You may not read Plans in this namespace. The ClusterRole ashlar-plan-viewer grants this permission.",
    ))
}

/// How one plan differs from another.
pub(crate) struct Differences {
    /// The descriptions of the first [`MAX_DIFFERENCES`] differences.
    pub(crate) first: Vec<String>,
    pub(crate) omitted: usize,
}

/// `None` for a diff that is too large.
type CachedList = Option<Arc<ChangeList>>;

#[derive(Clone)]
struct Size;

impl Weighter<DiffKey, CachedList> for Size {
    fn weight(&self, _: &DiffKey, list: &CachedList) -> u64 {
        ENTRY_OVERHEAD_BYTES + list.as_ref().map_or(0, |list| list.size() as u64)
    }
}

/// The caches and limits for diffs, which all users share. Each lookup checks the user's permission first.
pub(crate) struct Diffs {
    lists: Cache<DiffKey, CachedList, Size>,
    comparisons: Cache<[DiffKey; 2], Arc<Differences>>,
    /// The results of [`Self::find`], by namespace and name.
    references: Cache<[String; 2], PlanRef>,
    /// A diff can unpack to 256 MiB, so only one request reads at a time.
    reading: Arc<Semaphore>,
    downloads: Arc<Semaphore>,
}

impl Default for Diffs {
    fn default() -> Self {
        Self {
            // With few expected items, the cache has one shard, which can hold a large diff.
            lists: Cache::with_weighter(16, CACHE_BYTES, Size),
            comparisons: Cache::new(CACHED_RESULTS),
            references: Cache::new(CACHED_RESULTS),
            reading: Arc::new(Semaphore::new(1)),
            downloads: Arc::new(Semaphore::new(MAX_DOWNLOADS)),
        }
    }
}

impl Diffs {
    /// Finds the reference to a diff from its name, which is all that a Run records. Returns `None` if the diff has been pruned.
    pub(crate) async fn find(&self, access: &Access, namespace: &str, name: &str) -> Result<Option<PlanRef>> {
        authorize(access, namespace, name).await?;

        let key = [namespace, name].map(str::to_owned);
        if let Some(reference) = self.references.get(&key) {
            return Ok(Some(reference));
        }

        let _permit = self.reading.acquire().await;
        let found = diff::find(&access.client(namespace), name).await?;
        if let Some(reference) = &found {
            self.references.insert(key, reference.clone());
        }
        Ok(found)
    }

    /// Returns the diff as a list of changes. Fails if that exceeds [`MAX_LIST_BYTES`].
    pub(crate) async fn changes(&self, access: &Access, key: &DiffKey) -> Result<Arc<ChangeList>> {
        authorize(access, &key.namespace, &key.name).await?;

        let read = async {
            let permit = self.reading.clone().acquire_owned().await.ok();
            let diff = key.read(access).await?;
            let list = decode(permit, || ChangeList::of(diff)).await?;
            Result::<_>::Ok((list.size() <= MAX_LIST_BYTES).then(|| Arc::new(list)))
        };

        let list = self.lists.get_or_insert_async(key, read).await?;
        list.ok_or_else(|| {
            Problem::new(
                StatusCode::CONFLICT,
                "The diff is too large",
                "It is too large for the console. Read it with the kubectl plugin.",
            )
        })
    }

    /// How the second plan differs from the first.
    pub(crate) async fn compare(&self, access: &Access, keys: [DiffKey; 2]) -> Result<Arc<Differences>> {
        for key in &keys {
            authorize(access, &key.namespace, &key.name).await?;
        }

        let read = async {
            let permit = self.reading.clone().acquire_owned().await.ok();
            let without_text = |diff| PlanDiff {
                text: String::new(),
                ..diff
            };
            let earlier = without_text(keys[0].read(access).await?);
            let later = without_text(keys[1].read(access).await?);
            let all = decode(permit, move || compare_plans(&earlier, &later)).await?;

            let first = all
                .iter()
                .take(MAX_DIFFERENCES)
                .map(|difference| clip(&difference.to_string(), MAX_DIFFERENCE_CHARACTERS));
            Ok(Arc::new(Differences {
                first: first.collect(),
                omitted: all.len().saturating_sub(MAX_DIFFERENCES),
            }))
        };
        self.comparisons.get_or_insert_async(&keys, read).await
    }

    /// Returns a range of the diff's text as a response body, without copying it. The body keeps the whole diff in memory until
    /// it has been sent, so this fails if [`MAX_DOWNLOADS`] are already in progress.
    pub(crate) fn download(&self, list: Arc<ChangeList>, range: Range<usize>) -> Result<Bytes> {
        struct Download(
            Arc<ChangeList>,
            #[expect(dead_code, reason = "dropping it releases the permit")] OwnedSemaphorePermit,
        );
        impl AsRef<[u8]> for Download {
            fn as_ref(&self) -> &[u8] {
                self.0.text.as_bytes()
            }
        }

        let busy = |_| {
            Problem::new(
                StatusCode::TOO_MANY_REQUESTS,
                "Too many plans are being downloaded",
                "Try again shortly.",
            )
        };
        let permit = self.downloads.clone().try_acquire_owned().map_err(busy)?;
        Ok(Bytes::from_owner(Download(list, permit)).slice(range))
    }
}

/// Runs `work` on a blocking thread. If the browser disconnects, this future is dropped, but the thread continues to
/// use memory. The thread therefore owns the permit, so that no other read starts before `work` ends.
async fn decode<T: Send + 'static>(
    permit: Option<OwnedSemaphorePermit>,
    work: impl FnOnce() -> serde_json::Result<T> + Send + 'static,
) -> Result<T> {
    let (decoded, _) = spawn_blocking(move || (work(), permit))
        .await
        .map_err(anyhow::Error::new)?;
    Ok(decoded.context("The diff is malformed")?)
}
