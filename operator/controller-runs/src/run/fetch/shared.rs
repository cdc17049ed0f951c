//! Shares lookups and downloads among the Workspaces with the same URL, reference and credentials.
//!
//! A *lookup* asks a server for the revision of a branch or tag. A request *joins* the lookup or download of another
//! request by using its result. It may join only a lookup that began after its own `not_before`, the time at which the
//! process read the event that caused the request. An earlier lookup could miss the new commit.
//!
//! The content of a revision never changes, so a request can usually join an earlier download of its source.
//! `share_download` has the exceptions.

use std::{ops::Deref, sync::Arc, time::Duration};

use ashlar_clock::Instant;
use ashlar_config::{ModuleRequest, source::ModuleSource};
use ashlar_controller_model::sources::{
    branch::Branch,
    source::{FetchRequest, SourceLocation},
};
use ashlar_sources::{CommitMetadata, Content, FetchError, Fetcher, ModuleError, Pin};
use serde_json::{Value, json};

use super::{
    flights::{Accept, Flights, Key, key_of},
    known::KnownLoads,
};

const MAX_RESULTS: usize = 1024;
/// The maximum age of a lookup that a request joins. After a long wait in the queue, `not_before` alone would allow an
/// outdated one.
const MAX_AGE: Duration = Duration::from_secs(60);

/// A [`Fetcher`] with the results that the runs of one process share. It is cheap to clone.
#[derive(Clone)]
pub struct SharedFetcher {
    fetcher: Fetcher,
    tables: Arc<Tables>,
}

type Downloads<K, T, E> = Flights<K, Downloaded<T>, E, MAX_RESULTS>;

/// Identifies a download in the cache. It does not hold the [`Content`], because that would prevent the cache from
/// evicting the download.
#[derive(Clone)]
struct Downloaded<T> {
    digest: String,
    revision: String,
    /// The data that the cache does not store: a commit's metadata, or a module's *pin* (its resolved version and
    /// digest).
    details: T,
}

#[derive(Default)]
struct Tables {
    lookups: Flights<Key, String, FetchError, MAX_RESULTS>,
    comparisons: Flights<Key, bool, FetchError, MAX_RESULTS>,
    sources: Downloads<Key, Option<Arc<CommitMetadata>>, FetchError>,
    modules: Downloads<(ModuleSource, Key), Pin, ModuleError>,
    known: KnownLoads,
}

impl From<Fetcher> for SharedFetcher {
    fn from(fetcher: Fetcher) -> Self {
        Self {
            fetcher,
            tables: Arc::default(),
        }
    }
}

impl Deref for SharedFetcher {
    type Target = Fetcher;

    fn deref(&self) -> &Fetcher {
        &self.fetcher
    }
}

impl SharedFetcher {
    pub(super) fn known(&self) -> &KnownLoads {
        &self.tables.known
    }

    pub(super) async fn share_lookup(
        &self,
        request: &FetchRequest,
        lookup: impl Future<Output = Result<String, FetchError>>,
    ) -> Result<String, FetchError> {
        let key = source_key(request, &request.location);
        let accept = Accept::BegunAfter(not_before(request));
        self.tables.lookups.join(key, accept, lookup).await
    }

    /// Runs or joins `comparison`, which determines whether `other` and the request's branch are the same branch. For
    /// example, `main` may be the default branch. `revision` is the commit of the request's branch.
    pub(super) async fn share_comparison(
        &self,
        request: &FetchRequest,
        revision: &str,
        other: &Branch,
        comparison: impl Future<Output = Result<bool, FetchError>>,
    ) -> Result<bool, FetchError> {
        let key = key_of(&json!([source_key(request, &request.location), revision, other]));
        let accept = Accept::BegunAfter(not_before(request));
        self.tables.comparisons.join(key, accept, comparison).await
    }

    /// Runs or joins `download`. Joining needs no access check: `location` is pinned to a revision that the Workspace has
    /// looked up, and the lookup has checked its access.
    pub(super) async fn share_download(
        &self,
        request: &FetchRequest,
        location: &SourceLocation,
        download: impl Future<Output = Result<Content, FetchError>>,
    ) -> Result<Content, FetchError> {
        let accept = match location {
            // The lookup has not checked the access to submodules, so join only a download that began after
            // `not_before`.
            SourceLocation::Git { submodules: true, .. } => Accept::BegunAfter(not_before(request)),
            // A fetch that a user has requested uses an earlier download that has succeeded. It does not wait for one
            // that is still in progress, which may hang.
            _ if request.is_requested => Accept::SucceededOrBegunAfter(not_before(request)),
            // Join any download that has succeeded or is in progress. The time applies only to a failed download, which
            // is repeated unless it began after `not_before`.
            _ => Accept::Immutable(not_before(request)),
        };

        let download = async {
            let content = download.await?;
            let commit = content.commit().cloned();
            Ok((content, commit))
        };

        let key = source_key(request, location);
        let (content, commit) = self.share(&self.tables.sources, key, accept, download).await?;
        Ok(content.with_commit(commit))
    }

    /// Runs or joins the download of a module. `pins` has the recorded versions that the module call can use. Only
    /// calls with the same pins and credentials share a download.
    pub(super) async fn share_module(
        &self,
        request: &FetchRequest,
        (call, pins): (&ModuleRequest<'_>, Value),
        download: impl Future<Output = Result<(Content, Pin), ModuleError>>,
    ) -> Result<(Content, Pin), ModuleError> {
        let secrets = request.module_credentials.iter();
        let secrets: Vec<_> = secrets.map(|(host, secret)| (host, &secret.data)).collect();
        let version = format!("{:?}", call.version);
        // Trusted pins can select cached content by digest, without an access check. Untrusted pins cannot, because
        // they come from the state's record, which a tenant can edit. The two kinds must not share a download.
        let key = key_of(&json!([version, pins, request.has_untrusted_pins, secrets]));

        let accept = Accept::BegunAfter(not_before(request));
        self.share(&self.tables.modules, (call.source.clone(), key), accept, download)
            .await
    }

    /// Performs `download`, or takes the content of another caller's download from the cache.
    async fn share<K: Ord + Clone, T: Clone, E: Clone + From<FetchError>>(
        &self,
        table: &Downloads<K, T, E>,
        key: K,
        accept: Accept,
        download: impl Future<Output = Result<(Content, T), E>>,
    ) -> Result<(Content, T), E> {
        let mut download = Box::pin(download);
        let mut own_content = None;
        let work = async {
            let (content, details) = download.as_mut().await?;
            let content = own_content.insert(content);
            Ok(Downloaded {
                digest: content.digest.clone(),
                revision: content.revision.clone(),
                details,
            })
        };
        let shared = table.join(key, accept, work).await?;

        if let Some(content) = own_content {
            return Ok((content, shared.details));
        }
        match self.fetcher.cached(&shared.digest, &shared.revision).await? {
            Some(content) => Ok((content, shared.details)),
            // The cache has evicted the other caller's download.
            None => download.await,
        }
    }
}

/// The time after which shared work must have begun to serve this request.
fn not_before(request: &FetchRequest) -> Instant {
    let now = Instant::now();
    let oldest = now.checked_sub(MAX_AGE).unwrap_or(now);
    request.not_before.map_or(now, |time| time.max(oldest))
}

fn source_key(request: &FetchRequest, location: &SourceLocation) -> Key {
    key_of(&json!([
        location,
        request.credentials.as_ref().map(|secret| &secret.data)
    ]))
}

#[cfg(test)]
mod tests {
    use std::future::pending;

    use ashlar_controller_model::sources::source::CredentialSecret;
    use ashlar_sources::{EgressPolicy, Limits};
    use futures::FutureExt;

    use super::*;

    #[test]
    fn a_queued_fetch_uses_no_lookup_older_than_the_limit() {
        let earliest = |event| {
            let mut request = FetchRequest::inline(Arc::default());
            request.not_before = event;
            not_before(&request)
        };
        let start = Instant::now();
        let after_wait = earliest(Some(start - 2 * MAX_AGE));
        assert!((start..=Instant::now()).contains(&(after_wait + MAX_AGE)));
        assert_eq!(earliest(Some(start)), start);
        assert!(earliest(None) >= start);
    }

    #[tokio::test]
    async fn only_a_requested_fetch_repeats_a_download_in_progress() {
        let cache = tempfile::tempdir().unwrap();
        let egress = EgressPolicy::restricted(Vec::new());
        let fetcher = Fetcher::new(cache.path().to_owned(), Limits::default(), egress);
        let fetcher = &SharedFetcher::from(fetcher.unwrap());
        let (mut started, mut hanging) = ([false; 4], Vec::new());
        for (is_requested, has_started) in [false, false, true, false].into_iter().zip(&mut started) {
            let mut fetch = Box::pin(async move {
                let mut request = FetchRequest::inline(Arc::default());
                request.is_requested = is_requested;
                let download = async {
                    *has_started = true;
                    pending().await
                };
                fetcher
                    .share_download(&request, &request.location, download)
                    .await
            });
            assert!((&mut fetch).now_or_never().is_none());
            hanging.push(fetch);
        }
        drop(hanging);
        assert_eq!(started, [true, false, true, false]);
    }

    #[test]
    fn the_contents_of_a_secret_decide_what_is_shared() {
        let key = |secret: Option<(&str, &str)>| {
            let mut request = FetchRequest::inline(Arc::default());
            request.location = SourceLocation::Oci {
                url: "oci://registry.test/a".to_owned(),
                reference: Default::default(),
            };
            request.credentials = secret.map(|(name, password)| CredentialSecret {
                name: name.to_owned(),
                data: [("password".to_owned(), password.into())].into(),
            });
            source_key(&request, &request.location)
        };
        assert_eq!(key(Some(("a", "right"))), key(Some(("b", "right"))));
        assert_ne!(key(Some(("a", "right"))), key(Some(("a", "wrong"))));
        assert_ne!(key(Some(("a", "right"))), key(None));
    }
}
