//! Checks the revisions that have appeared while an apply was queued.
//!
//! A revision is *unrelated* if the Workspace's files in it are the same as in the fetched revision. An unrelated
//! revision does not stop the apply. If it did, a repository that gets a commit during every wait in the queue would
//! prevent the apply for ever.
//!
//! A revision with other files, an error or a timeout cancels the apply. A fetch then reports the new revision or the
//! error.

use std::{collections::BTreeSet, time::Duration};

use ashlar_api::PullRequest;
use ashlar_controller_model::previews::pull_request::{commit_of, entry};
use ashlar_githost::Restoration;
use kube::ResourceExt;
use tokio::time::{Instant, timeout};

use super::fetch;
use crate::workspace::{
    context::Context,
    memo::Memo,
    observe::Observed,
    read::{Contents, Snapshot},
};

/// The time limit of the check. It is short, because the apply holds the state lock meanwhile.
const SOURCE_TIMEOUT: Duration = Duration::from_secs(10);
/// The longer time limit that applies if the previous check was slow. With only the short limit, a slow server and a
/// long queue would cancel every apply. This limit must be less than the two minutes for which a run waits for its
/// confirmation.
const SLOW_SOURCE_TIMEOUT: Duration = Duration::from_secs(60);

/// The revisions that must be unrelated for an apply to start.
#[derive(Default)]
pub(super) struct LaterRevisions {
    /// Whether the server must be asked for its latest revision.
    pub(super) includes_latest: bool,
    /// The revisions of *peers* that differ from the Workspace's revision. A peer is a dependency with the same source.
    of_peers: BTreeSet<String>,
    /// The merged pull requests whose approvals and reviews still count.
    merged: Vec<PullRequest>,
}

impl LaterRevisions {
    /// Has no revisions to check yet.
    pub(super) fn new(snapshot: &Snapshot<'_>) -> Self {
        let mut later = Self::default();
        if let Contents::Read { decisions, .. } = &snapshot.contents {
            let merged = &decisions.merged;
            let still_counts = |request: &&PullRequest| !merged.lapsed.contains_key(&request.name_any());
            later.merged = merged.objects.iter().filter(still_counts).cloned().collect();
        }
        later
    }

    /// Adds the revisions of the peers, and replaces each one in the snapshot with the Workspace's own revision.
    ///
    /// The gate then sees the peers as they were when the apply was queued. Its decision holds only if
    /// [`Self::are_unrelated`] confirms that the replaced revisions are unrelated.
    pub(super) fn add_peers(&mut self, snapshot: &mut Snapshot<'_>) {
        let Contents::Read { neighbors, .. } = &mut snapshot.contents else {
            return;
        };

        // Flux serves only its latest artifact, so the files of another revision cannot be compared.
        let workspace = &snapshot.subject.workspace;
        if workspace.spec.source.source_ref.is_some() {
            return;
        }
        let source = workspace
            .status
            .as_ref()
            .and_then(|status| status.source.as_ref());
        let (Some(own), Ok(neighbors)) = (source.and_then(|source| source.revision.as_ref()), neighbors)
        else {
            return;
        };

        for peer in &mut neighbors.peers {
            if let Some(revision) = &mut peer.revision
                && revision != own
            {
                self.of_peers.insert(std::mem::replace(revision, own.clone()));
            }
        }
    }

    /// Whether there is any revision to check.
    pub(super) fn need_check(&self) -> bool {
        self.includes_latest || !self.of_peers.is_empty()
    }

    /// Whether a check of these revisions is also a check of `other`.
    pub(super) fn include(&self, other: &Self) -> bool {
        (self.includes_latest || !other.includes_latest) && self.of_peers.is_superset(&other.of_peers)
    }

    /// Asks the source's server whether all of these revisions are unrelated. An error or a timeout counts as no.
    pub(super) async fn are_unrelated(&self, context: &Context, observed: &Observed, memo: &Memo) -> bool {
        let limit = if memo.is_source_slow {
            SLOW_SOURCE_TIMEOUT
        } else {
            SOURCE_TIMEOUT
        };
        let started = Instant::now();
        let answer = timeout(limit, self.compare(context, observed, limit)).await;

        let is_slow = started.elapsed() >= SOURCE_TIMEOUT;
        context
            .memos
            .with(&observed.reference.uid, |memo| memo.is_source_slow = is_slow);
        answer == Ok(Some(true))
    }

    /// Compares the Workspace's files in each revision with the fetched ones. Returns whether all revisions are
    /// unrelated, or `None` if the server or a revision could not be read.
    async fn compare(&self, context: &Context, observed: &Observed, limit: Duration) -> Option<bool> {
        let reader = context.options.revision_reader.as_ref()?;
        let request = &fetch::resolved(observed)?.request;
        let fetched = request.fetched.as_ref()?;

        let mut revisions = self.of_peers.clone();
        if self.includes_latest {
            revisions.insert(reader.latest(request).await?);
        }
        revisions.remove(&fetched.revision);

        for revision in &revisions {
            let digest = reader.config_digest(request, revision, &observed.reference, &observed.keys, limit);
            if digest.await? != fetched.config_digest
                || self.may_hide_revert(context, observed, revision).await
            {
                return Some(false);
            }
        }
        Some(true)
    }

    /// Whether a merged pull request whose approval the plan relies on may have been reverted before `revision`.
    ///
    /// A revert invalidates the approvals and reviews of the pull request's preview, even if a later commit restores
    /// the files. Comparing the files cannot detect that case, so the Git host is asked. A failed request counts as a
    /// revert.
    async fn may_hide_revert(&self, context: &Context, observed: &Observed, revision: &str) -> bool {
        let (Some(host), Some(plan)) = (&context.options.host_reader, &observed.status.plan) else {
            return false;
        };
        let findings = &observed.observation.findings;

        for request in &self.merged {
            let Some(status) = &request.status else { continue };
            let is_approved = findings
                .reviews
                .iter()
                .any(|review| review.spec.pull_request == request.metadata.name);
            let is_relied_on = is_approved || findings.host.reviews.is_some();
            let has_previewed_plan = entry(status, &observed.reference.name)
                .is_some_and(|entry| entry.plans().any(|preview| preview.digest == plan.digest));
            if !is_relied_on || !has_previewed_plan {
                continue;
            }

            let merge = status.merge_commit.as_ref().unwrap_or(&status.head_commit);
            let restoration = host.restoration(request, merge, commit_of(revision)).await;
            if !matches!(restoration, Ok(Restoration::No)) {
                return true;
            }
        }
        false
    }
}
