//! Fetches a source and its modules. A fetch takes no lock and does not read the state.
//!
//! The files stay in the source cache, and the result holds only their revision and digests. A later plan reads them from the
//! cache, or downloads that same revision again. The digests cover `extraFiles`, the downloaded modules, and only those files of the
//! source that the configuration can use.
//!
//! A *package* is the downloaded content of a source or a module. To *load* a package is to parse its module tree and
//! to collect the files that a run receives.
//!
//! | Step | Module | Purpose |
//! |---|---|---|
//! | Download | [`download`](mod@download) | Looks up the latest revision, and downloads it into the source cache |
//! | | `branches` | Compares the source's branch with those of its dependencies |
//! | | [`shared`], `flights` | Share lookups and downloads among Workspaces |
//! | Load | `load` | Loads the module tree, collects the files of a run, and computes their digest |
//! | | `modules` | Finds and downloads child modules |
//! | | `extra_files`, [`variable_files`] | Read `spec.source.extraFiles` and `spec.variableFiles` |
//! | | `files` | Lets functions read files before a working directory exists |
//! | | [`proposed`] | Loads the files of a pull request instead of the fetched revision |
//! | Select | `paths` | Finds the paths that the configuration's expressions can use |
//! | | `selection` | Decides from those paths which files a run receives |
//! | | [`collect`] | Reads the selected files |
//! | Skip a load | `known` | Remembers each Workspace's last load, to skip a revision that changes none of the files that were read |
//! | | `footprint`, `listing` | Record the paths that a load has read, and hash a revision at those paths |

mod branches;
pub mod collect;
pub mod download;
pub mod error;
mod extra_files;
pub(super) mod files;
mod flights;
mod footprint;
mod known;
mod listing;
mod load;
mod modules;
mod paths;
pub mod proposed;
mod selection;
pub mod shared;
pub mod variable_files;

use std::time::Duration;

use ashlar_api::{Commit, Reason, SourceStatus, escape_line};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    run::{
        request::SourceFiles,
        result::{Outcome, RunError},
    },
    sources::{
        bundle::Bundle,
        source::{FetchRequest, SourceLocation},
        source_mac::FetchedRevision,
    },
};
use ashlar_runner::{until_stopped, with_evaluation_limits};
use ashlar_store::kube::WorkspaceKeys;
use tokio::time::{Instant, timeout};

pub(super) use self::load::module_directories;
use self::{
    download::{RootPackage, download, latest_revision},
    error::FetchError,
    known::{Purpose, Summary},
    load::{Loaded, Scope, load_blocking, load_matching},
    shared::SharedFetcher,
};
use super::context::session::RunSession;

pub(super) async fn run(session: &RunSession, request: &FetchRequest) -> Result<Outcome, RunError> {
    let fetcher = &session.env.shared.fetcher;
    // A failure names the revision, if the lookup has found one.
    let mut latest = None;
    let work = async {
        let _permit = session.env.queue.admit(&session.workspace.namespace).await;
        latest = latest_revision(fetcher, request).await?;
        let branches = branches::compare(fetcher, request, latest.as_deref()).await?;
        let source = fetch(session, request, latest.as_deref()).await?;
        Ok((source, branches))
    };

    let result = match until_stopped(&session.handle.stop, timeout(session.timeout, work)).await {
        Some(Ok(result)) => result,
        Some(Err(_)) => Err(FetchError::Timeout("the source and its modules".to_owned())),
        None => return Err(RunError::Abandoned),
    };
    let (mut source, branches) =
        result.map_err(|error| RunError::fetch_failed(request, latest, error.to_string()))?;

    source.last_handled_upgrade.clone_from(&request.upgrade);
    Ok(Outcome::Fetched {
        source: Box::new(source),
        previous_mac: request.previous_mac.clone(),
        branches,
    })
}

/// Downloads and loads the `latest` revision, unless the last fetch has done so. The returned status is signed with a
/// MAC, so that the reconciler can detect an edit by a tenant.
async fn fetch(
    session: &RunSession,
    request: &FetchRequest,
    latest: Option<&str>,
) -> Result<SourceStatus, FetchError> {
    let keys = &session.env.keys;
    let is_current = |fetched: &&FetchedRevision| match &request.location {
        SourceLocation::Artifact(artifact) => {
            artifact.revision == fetched.revision && artifact.digest == fetched.digest
        }
        _ => latest == Some(&fetched.revision),
    };
    if let Some(fetched) = request.fetched.as_ref().filter(is_current)
        && !request.reloads
    {
        return Ok(request.key.sign(fetched, request.pins.clone(), keys));
    }

    let location = match latest {
        Some(revision) => request.location.at(revision),
        None => request.location.clone(),
    };
    let download = download(&session.env.shared.fetcher, request, &location).await?;
    let summary = Loader::of(session).summarize(&download.package, request).await?;

    let fetched = FetchedRevision {
        revision: download.revision,
        digest: download.digest,
        config_digest: summary.config_digest,
        depends_on_variables: summary.depends_on_variables,
    };
    Ok(SourceStatus {
        commit: commit(request, &download.package),
        destroy_settings: summary.destroy_settings,
        ..request.key.sign(&fetched, summary.pins, keys)
    })
}

/// The fetched commit. The reconciler records it only if the Workspace's files have changed.
fn commit(request: &FetchRequest, package: &RootPackage) -> Option<Commit> {
    let (url, content) = match (&request.location, package) {
        (SourceLocation::Git { url, .. }, RootPackage::Cached(content)) => (url, content),
        (SourceLocation::Artifact(artifact), _) => return artifact.commit.as_deref().cloned(),
        _ => return None,
    };

    let mut commit = Commit::new(url, &content.revision)?;
    if let Some(metadata) = content.commit() {
        commit.subject = metadata.subject.as_deref().map(escape_line);
        commit.author = metadata.author.as_deref().map(escape_line);
        // A download has no history, so any commit since the last fetch may have changed the files. This commit is the
        // only candidate if it has no parent, or if the last fetch was at its parent.
        let previous = request.fetched.as_ref().map(|fetched| &fetched.revision);
        commit.changed_files = metadata.parent.is_none() || metadata.parent.as_ref() == previous;
    }
    Some(commit)
}

/// Loads the current files of the Workspace.
pub(super) async fn load_source(session: &RunSession, files: &SourceFiles) -> Result<Bundle, RunError> {
    let loaded = match files {
        SourceFiles::Inline(bundle) => return Ok(bundle.clone()),
        SourceFiles::Fetched(request, fetched) => Box::pin(load_fetched(session, request, fetched)).await,
    };
    let message = |error| format!("Failed to load the source: {error}");
    loaded.map_err(|error| RunError::failed(Reason::SourceFailed, message(error)))
}

/// Loads the files of an earlier fetch and verifies them against its digests.
async fn load_fetched(
    session: &RunSession,
    request: &FetchRequest,
    fetched: &FetchedRevision,
) -> Result<Bundle, FetchError> {
    let fetcher = &session.env.shared.fetcher;
    let location = request.location.at(&fetched.revision);
    let changed = || FetchError::Changed(fetched.revision.clone());

    let cached = match location {
        SourceLocation::Git { .. } | SourceLocation::Oci { .. } => {
            fetcher.cached(&fetched.digest, &fetched.revision).await?
        }
        SourceLocation::Inline(_) | SourceLocation::Artifact(_) => None,
    };
    let package = match cached {
        Some(content) => RootPackage::Cached(content),
        None => {
            let download = download(fetcher, request, &location).await?;
            if download.digest != fetched.digest {
                return Err(changed());
            }
            download.package
        }
    };

    let loader = Loader::of(session);
    let load = |scope| loader.load(package.clone(), request, scope);
    let hash = |content: &[u8]| session.env.keys.keyed_hash(content);
    load_matching(load, hash, &fetched.config_digest)
        .await?
        .ok_or_else(changed)
}

/// Loads packages for one Workspace.
pub struct Loader<'a> {
    pub fetcher: &'a SharedFetcher,
    pub workspace: &'a WorkspaceRef,
    pub keys: &'a WorkspaceKeys,
    /// The time that one load may take.
    pub timeout: Duration,
}

impl<'a> Loader<'a> {
    fn of(session: &'a RunSession) -> Self {
        Self {
            fetcher: &session.env.shared.fetcher,
            workspace: &session.workspace,
            keys: &session.env.keys,
            timeout: session.timeout,
        }
    }

    /// The digest of the Workspace's files that a fetch of `revision` would record.
    pub async fn config_digest_at(
        &self,
        request: &FetchRequest,
        revision: &str,
    ) -> Result<String, FetchError> {
        let download = download(self.fetcher, request, &request.location.at(revision)).await?;
        let summary = self.summarize(&download.package, request).await?;
        Ok(summary.config_digest)
    }

    /// Loads a package and returns its summary. The summary of an earlier load is reused if that load had the same
    /// inputs, and if the files that it read are unchanged in this package.
    async fn summarize(&self, package: &RootPackage, request: &FetchRequest) -> Result<Summary, FetchError> {
        let known = self.fetcher.known();
        if let RootPackage::Cached(content) = package
            && let Some(summary) = known.find(self.workspace, request, content).await
        {
            return Ok(summary);
        }

        let loaded = self.load(package.clone(), request, Scope::Readable).await?;
        let summary = loaded.summary(|content| self.keys.keyed_hash(content));
        if let RootPackage::Cached(content) = package {
            known
                .record(
                    (self.workspace, Purpose::Fetch),
                    request,
                    (content, &loaded.reads),
                    &summary,
                )
                .await;
        }
        Ok(summary)
    }

    /// Loads the module tree, downloads remote modules, and collects the files that a run can read.
    async fn load(
        &self,
        package: RootPackage,
        request: &FetchRequest,
        scope: Scope,
    ) -> Result<Loaded, FetchError> {
        let fetcher = self.fetcher.clone();
        let request = request.clone();
        let workspace = self.workspace.terraform_workspace.clone();
        let deadline = Instant::now() + self.timeout;

        tokio::task::spawn_blocking(move || {
            with_evaluation_limits(|| load_blocking(&package, &request, &workspace, scope, fetcher, deadline))
        })
        .await?
    }
}
