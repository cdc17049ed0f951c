//! Decides from the executor's record whether a success is justified. It reads neither the entries nor their bases.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::PullRequestState;
use ashlar_githost::Request;

use super::{
    executor::{PreviewSubject, Proof},
    host::CONTEXT,
};
use crate::repository::model::memory::PreviewKey;

/// The Workspace that others can read, and the one that reads it if they follow the same branch.
pub(super) const UPSTREAM: &str = "net";
pub(super) const DEPENDENT: &str = "web";

/// The facts in the cluster that previews depend on.
#[derive(Default)]
pub(super) struct FakeCluster {
    pub(super) workspaces: BTreeMap<String, FakeWorkspace>,
    pub(super) policy_edits: u32,
    pub(super) has_check_rule: bool,
    /// Counts the edits of the files that the check uses.
    pub(super) check_edits: u32,
    /// The digests of the plans whose checks have passed, each with the value of `check_edits` at that time.
    pub(super) passed_checks: BTreeSet<(String, u32)>,
}

pub(super) struct FakeWorkspace {
    pub(super) branch: String,
    pub(super) edits: u32,
    pub(super) applies: u32,
}

impl FakeCluster {
    pub(super) fn followers(&self, branch: &str) -> Vec<&str> {
        let following = self
            .workspaces
            .iter()
            .filter(|(_, workspace)| workspace.branch == branch);
        following.map(|(name, _)| name.as_str()).collect()
    }

    /// Whether the required status applies to pull requests into this branch.
    pub(super) fn gates(&self, branch: &str) -> bool {
        self.workspaces.is_empty() || !self.followers(branch).is_empty()
    }

    pub(super) fn subject(
        &self,
        request: &Request,
        name: &str,
        upstream_outputs: BTreeMap<String, String>,
    ) -> PreviewSubject {
        PreviewSubject {
            key: PreviewKey {
                number: request.number,
                workspace: name.to_owned(),
            },
            head: request.head_commit.clone(),
            target: request.target_branch.clone(),
            merge_base: request.merge_base.clone(),
            edits: self.workspaces[name].edits,
            applies: self.workspaces[name].applies,
            policy_edits: self.policy_edits,
            upstream_outputs,
        }
    }
}

pub(super) struct Judge<'a> {
    pub(super) cluster: &'a FakeCluster,
    pub(super) proofs: &'a [Proof],
    /// The pull requests as the host last reported them. The task cannot know of later events.
    pub(super) reported: &'a BTreeMap<i64, Request>,
}

impl Judge<'_> {
    /// A status belongs to a commit, so it speaks for every open pull request with that head which its context applies to.
    pub(super) fn may_succeed(&self, commit: &str, context: &str) -> bool {
        let applies = |request: &&Request| {
            let has_context = match context.strip_prefix(&format!("{CONTEXT}/")) {
                Some(branch) => request.target_branch == branch,
                None => self.cluster.gates(&request.target_branch),
            };
            has_context && request.state == PullRequestState::Open && request.head_commit == commit
        };
        let requests: Vec<&Request> = self.reported.values().filter(applies).collect();
        !requests.is_empty() && requests.into_iter().all(|request| self.is_proven(request))
    }

    /// Whether every Workspace that follows the target has a proof.
    pub(super) fn is_proven(&self, request: &Request) -> bool {
        let followers = self.cluster.followers(&request.target_branch);
        let is_chained = followers.contains(&UPSTREAM);

        followers.into_iter().all(|name| {
            if name != DEPENDENT || !is_chained {
                return self.proofs_of(request, name, BTreeMap::new()).next().is_some();
            }
            self.proofs_of(request, UPSTREAM, BTreeMap::new())
                .any(|upstream| {
                    let outputs = upstream
                        .outputs
                        .iter()
                        .map(|outputs| (UPSTREAM.to_owned(), outputs.clone()));
                    self.proofs_of(request, name, outputs.collect()).next().is_some()
                })
        })
    }

    fn proofs_of(
        &self,
        request: &Request,
        name: &str,
        upstream_outputs: BTreeMap<String, String>,
    ) -> impl Iterator<Item = &Proof> {
        let wanted = self.cluster.subject(request, name, upstream_outputs);

        self.proofs.iter().filter(move |proof| {
            let mut subject = proof.subject.clone();
            if proof.is_unaffected {
                subject.applies = wanted.applies;
                subject.policy_edits = wanted.policy_edits;
            }
            let has_passed = |digest: &String| {
                self.cluster
                    .passed_checks
                    .contains(&(digest.clone(), self.cluster.check_edits))
            };
            subject == wanted && proof.checked_digest.as_ref().is_none_or(has_passed)
        })
    }
}
