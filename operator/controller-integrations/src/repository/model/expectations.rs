//! What the entries of each pull request must describe, given the current Workspaces and policies.
//!
//! An *entry* is the preview of one pull request for one Workspace. Its *basis* holds hashes of the inputs from which
//! it was computed. In each step, the Repository's task hashes the current inputs here. If an entry's basis differs,
//! `decide` *resets* the entry, which discards its result. A *target* is a Workspace that gets previews.

use std::collections::BTreeMap;

use ashlar_api::Repository;
use ashlar_report::basis::{PreviewBasis, ShortHash};
use serde_json::json;

use super::{request::TrackedRequest, target::Targets};
use crate::preview::{
    chain::Chain,
    listing::{Listing, WorkspaceBasis},
};

const DRAFT: &str = "Drafts are not previewed.";

pub(crate) struct Expectations<'a> {
    pub(crate) repository: &'a Repository,
    pub(crate) targets: &'a Targets,
    /// What each previewed Workspace contributes to the basis of its entries, by name.
    bases: BTreeMap<&'a str, WorkspaceBasis>,
    /// The same for the submitted manifests, by the number of the pull request and the name.
    submitted: BTreeMap<(i64, &'a str), WorkspaceBasis>,
}

impl<'a> Expectations<'a> {
    /// `policies` identifies the rules of the PlanPolicies.
    pub(crate) fn new(repository: &'a Repository, targets: &'a Targets, policies: &str) -> Self {
        let by_name = targets.by_name.iter();
        let mut submitted = BTreeMap::new();
        for (number, rendering) in &targets.renderings {
            let bases = rendering.targets.iter();
            submitted.extend(bases.map(|(name, target)| ((*number, name.as_str()), target.basis(policies))));
        }

        Self {
            repository,
            targets,
            submitted,
            bases: by_name
                .map(|(name, target)| (name.as_str(), target.basis(policies)))
                .collect(),
        }
    }

    /// For a Repository without open pull requests. It is cheaper than [`Self::new`], because it does not hash the
    /// Workspaces. Do not call [`Self::listing`] on the result, which would list no Workspaces.
    pub(crate) fn without_open_requests(repository: &'a Repository, targets: &'a Targets) -> Self {
        Self {
            repository,
            targets,
            bases: BTreeMap::new(),
            submitted: BTreeMap::new(),
        }
    }

    /// The expected basis of the pull request's entries, for each Workspace that follows the pull request's target
    /// branch, or whose manifest was submitted.
    pub(crate) fn listing(&self, request: &TrackedRequest) -> Listing<'_> {
        let branch = &request.status.target_branch;
        let followers = self
            .bases
            .iter()
            .filter(|(name, _)| self.targets.by_name[**name].follows(branch));
        let submitted = self
            .submitted
            .iter()
            .filter(|((number, _), _)| *number == request.number());
        let mut bases = BTreeMap::from_iter(followers.map(|(name, basis)| (*name, basis)));
        bases.extend(submitted.map(|((_, name), basis)| (*name, basis)));

        Listing {
            change: self.change_hash(request),
            pause: self.is_ignored_draft(request).then_some(DRAFT),
            bases,
            chain: Chain::for_previews(&self.targets.proposed_workspaces(request.number(), branch)),
        }
    }

    /// Whether the pull request's outdated entries may be reset now.
    ///
    /// While the Git host is unavailable, a merged pull request still looks open. A Workspace may already have fetched
    /// the merge, which makes its entry look outdated. A reset would then discard the previewed plan. During an outage,
    /// a reset is therefore allowed only if the pull request has no entries for its current commits, and the branch of
    /// every target is known.
    pub(crate) fn may_reset(&self, request: &TrackedRequest, is_host_available: bool) -> bool {
        is_host_available || (self.targets.are_resolved() && !self.has_entries_for_head(request))
    }

    /// Whether the pull request has entries, and all of them are for its current commits and target branch.
    fn has_entries_for_head(&self, request: &TrackedRequest) -> bool {
        let change = self.change_hash(request);
        let entries = &request.status.workspaces;
        let is_for_head =
            |entry| PreviewBasis::of(entry).is_some_and(|basis| basis.selection.change == change);
        !entries.is_empty() && entries.iter().all(is_for_head)
    }

    fn change_hash(&self, request: &TrackedRequest) -> ShortHash {
        let status = &request.status;
        ShortHash::of(&json!([
            status.head_commit,
            status.merge_base,
            status.target_branch,
            self.is_ignored_draft(request)
        ]))
    }

    fn is_ignored_draft(&self, request: &TrackedRequest) -> bool {
        request.status.draft && !self.repository.spec.pull_requests.drafts
    }
}
