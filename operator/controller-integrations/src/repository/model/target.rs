//! The *targets* of a Repository, which are the Workspaces that it previews, and the other Workspaces of its namespace.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_api::{InputKind, SourceStatus, Standing, Workspace, WorkspaceKey, WorkspaceSpec};
use ashlar_controller_model::previews::pull_request::commit_of;
use ashlar_report::{basis::ShortHash, omissions::Following};
use serde_json::json;

use super::branch::{Branch, FluxFilter};
use crate::{preview::listing::WorkspaceBasis, submission::preview::RequestRef};

#[derive(Default)]
pub(crate) struct Targets {
    /// The Workspaces that name this Repository in `spec.pullRequests`, unless they are being deleted.
    pub(crate) by_name: BTreeMap<String, Target>,
    /// The other Workspaces whose source is or may be this repository.
    pub(crate) unpreviewed: BTreeMap<String, Branch>,
    /// Like `unpreviewed`, for the Workspaces that are being deleted.
    pub(crate) terminating: BTreeMap<String, Branch>,
    /// All Workspaces of the namespace.
    pub(crate) all: BTreeMap<String, Arc<WorkspaceRelations>>,
    pub(crate) default_branch: Option<String>,
    /// Whether a Workspace follows the default branch, whatever its name is.
    pub(crate) uses_default_branch: bool,
    /// The manifests that CI has submitted, by the number of their pull request.
    pub(crate) renderings: BTreeMap<i64, Rendering>,
}

/// A Workspace that has previews enabled.
#[derive(Clone)]
pub(crate) struct Target {
    pub(crate) workspace: Arc<Workspace>,
    pub(crate) branch: Branch,
    /// If the source is a Flux GitRepository, the settings that select the files of its artifact.
    pub(crate) flux: Option<FluxFilter>,
    pub(crate) unavailable: Option<Unavailable>,
    /// Whether the Workspace has stopped fetching its branch, for example because it is suspended or its fetch has failed.
    pub(crate) is_stalled: bool,
    /// The branch's latest commit, if the Workspace is stalled and has not fetched that commit.
    pub(crate) unfetched: Option<String>,
    /// Set for the target of a rendering, which need not have previews enabled.
    pub(crate) submitted: Option<SubmittedManifest>,
}

/// Why this operator cannot plan a Workspace. The serialized names are part of a stored hash, so they must never
/// change.
#[derive(Clone, Copy, Debug, PartialEq, serde::Serialize)]
pub(crate) enum Unavailable {
    #[serde(
        rename = "The Workspace is in another shard than the Repository. Give both the same shard label."
    )]
    OtherShard,
    #[serde(rename = "The operator cannot decode the Workspace. See its Ready condition.")]
    Undecodable,
}

impl Unavailable {
    pub(crate) fn message(self) -> &'static str {
        match self {
            Self::OtherShard => {
                "The Workspace is in another shard than the Repository. Give both the same shard label."
            }
            Self::Undecodable => "The operator cannot decode the Workspace. See its Ready condition.",
        }
    }
}

/// How a Workspace relates to others.
pub(crate) struct WorkspaceRelations {
    /// The dependencies in `declared`, and the former ones that its resources still use.
    pub(crate) dependencies: BTreeSet<WorkspaceKey>,
    /// The dependencies that its spec names.
    pub(crate) declared: BTreeSet<WorkspaceKey>,
    /// The Secrets and ConfigMaps that it reads, and those to which it writes its outputs.
    pub(crate) reads: BTreeSet<(InputKind, String)>,
    pub(crate) writes: BTreeSet<(InputKind, String)>,
    /// The namespaces in `spec.outputs.shareWith`.
    pub(crate) shared_with: Vec<String>,
    /// The other Repository that the Workspace names in `spec.pullRequests`, although its source has this Repository's
    /// URL.
    pub(crate) other_repository: Option<String>,
}

/// The manifests that CI has submitted for the head commit of one pull request.
#[derive(Default)]
pub(crate) struct Rendering {
    /// By name, each Workspace whose manifest changes. Its `workspace` has the edits that can be planned.
    pub(crate) targets: BTreeMap<String, Target>,
    /// Whether a report names a Workspace that has no accepted request.
    pub(crate) is_incomplete: bool,
}

/// The PlanRequest that reports a change of one Workspace's manifest.
#[derive(Clone)]
pub(crate) struct SubmittedManifest {
    pub(crate) request: RequestRef,
    pub(crate) change: ManifestChange,
}

#[derive(Clone, Copy, PartialEq, Eq, serde::Serialize)]
pub(crate) enum ManifestChange {
    Edited,
    Added,
    Removed,
}

impl Rendering {
    /// The names and specs of the new Workspaces.
    pub(crate) fn added(&self) -> Vec<(&str, &WorkspaceSpec)> {
        let added = self
            .targets
            .iter()
            .filter(|(_, target)| target.change() == Some(ManifestChange::Added));
        added
            .map(|(name, target)| (name.as_str(), &target.workspace.spec))
            .collect()
    }
}

impl Target {
    /// Whether a merge into `branch` can reach the Workspace. False for the default branch until its name is resolved.
    pub(crate) fn follows(&self, branch: &str) -> bool {
        self.branch != Branch::Default && self.branch.may_be(branch, None)
    }

    pub(crate) fn change(&self) -> Option<ManifestChange> {
        self.submitted.as_ref().map(|submitted| submitted.change)
    }

    /// The commit that the Workspace has fetched.
    pub(crate) fn commit(&self) -> Option<&str> {
        self.source()?.revision.as_deref().map(commit_of)
    }

    /// Hashes everything about the Workspace that its previews depend on. `policies` identifies the rules
    /// of the PlanPolicies.
    ///
    /// A drift check that finds nothing changes none of the hashed fields, so it does not cause new previews.
    pub(crate) fn basis(&self, policies: &str) -> WorkspaceBasis {
        let metadata = &self.workspace.metadata;
        let status = self.workspace.status.as_ref();

        let inputs = status.and_then(|status| Some(&status.inputs.as_ref()?.digest));
        let source = status.and_then(|status| {
            Some((
                &status.source.as_ref()?.config_digest,
                &status.last_handled_reconcile_at,
            ))
        });
        let mut files = json!([metadata.uid, metadata.generation, inputs, source, self.flux]);
        // A preview merges the pull request into the branch's latest commit. The status of a stalled Workspace does not
        // reflect that commit, so the commit itself must be hashed.
        if self.unfetched.is_some() || self.unavailable.is_some() {
            files = json!([files, self.unfetched, self.unavailable]);
        }

        if let Some(submitted) = &self.submitted {
            files = json!([files, submitted.request.uid, submitted.change]);
        }

        let plan = status.map(|status| {
            let pending = status
                .plan
                .as_ref()
                .filter(|plan| plan.standing == Standing::Pending);
            json!([
                pending.map(|plan| &plan.digest),
                status.spent_plans.first(),
                status
                    .state
                    .as_ref()
                    .map(|state| (&state.lineage, state.resource_count)),
                status.backend,
                status.providers,
            ])
        });

        let commit = self.commit().unwrap_or_default().chars();
        WorkspaceBasis {
            files: ShortHash::of(&files),
            plan: ShortHash::of(&json!([plan, policies])),
            commit: commit.filter(char::is_ascii_alphanumeric).take(12).collect(),
        }
    }

    fn source(&self) -> Option<&SourceStatus> {
        self.workspace.status.as_ref()?.source.as_ref()
    }

    fn config_digest(&self) -> Option<&str> {
        self.source()?.config_digest.as_deref()
    }
}

impl Targets {
    /// The target with which a pull request is previewed for this Workspace.
    pub(crate) fn of(&self, number: i64, name: &str) -> Option<&Target> {
        let submitted = self
            .renderings
            .get(&number)
            .and_then(|rendering| rendering.targets.get(name));
        submitted.or_else(|| self.by_name.get(name))
    }

    /// Whether a pull request may have been merged since `before`, so that the host should be polled now.
    ///
    /// That is the case if a target has fetched another commit, and one of two conditions holds. Either the commit
    /// changes the target's files, or no target on the same branch had fetched it in `before`.
    pub(crate) fn may_reveal_merge(&self, before: &Self) -> bool {
        let known: BTreeSet<_> = before
            .by_name
            .values()
            .map(|target| (&target.branch, target.commit()))
            .collect();

        self.by_name.iter().any(|(name, target)| {
            let Some(earlier) = before
                .by_name
                .get(name)
                .filter(|earlier| earlier.commit() != target.commit())
            else {
                return false;
            };
            earlier.config_digest() != target.config_digest()
                || !known.contains(&(&earlier.branch, target.commit()))
        })
    }

    /// Adds what the host has reported: the name of the default branch, and the `commits` of the
    /// [`Self::stalled_branches`].
    pub(crate) fn resolve_branches(
        &mut self,
        default_branch: Option<&str>,
        commits: &BTreeMap<String, String>,
    ) {
        self.default_branch = default_branch.map(str::to_owned);
        for target in self.by_name.values_mut() {
            if let (Branch::Default, Some(name)) = (&target.branch, default_branch) {
                target.branch = Branch::Named(name.to_owned());
            }

            let commit = match &target.branch {
                Branch::Named(name) if target.is_stalled => commits.get(name),
                _ => None,
            };
            target.unfetched = commit
                .filter(|commit| target.commit() != Some(commit.as_str()))
                .cloned();
        }
    }

    /// Whether no target is still waiting for the name of the default branch. Until then, `follows` can wrongly be
    /// false.
    pub(crate) fn are_resolved(&self) -> bool {
        self.by_name
            .values()
            .all(|target| target.branch != Branch::Default)
    }

    /// The branches that stalled Workspaces follow. Their latest commits must be read from the host.
    pub(crate) fn stalled_branches(&self) -> BTreeSet<String> {
        let stalled = self.by_name.values().filter_map(|target| match &target.branch {
            Branch::Named(name) if target.is_stalled => Some(name.clone()),
            _ => None,
        });
        stalled.collect()
    }

    pub(crate) fn followers(&self, branch: &str) -> Vec<&Target> {
        self.by_name
            .values()
            .filter(|target| target.follows(branch))
            .collect()
    }

    /// The Workspaces of the targets that follow `branch`, sorted by name.
    pub(crate) fn workspaces_on(&self, branch: &str) -> Vec<&Workspace> {
        self.followers(branch)
            .into_iter()
            .map(|target| &*target.workspace)
            .collect()
    }

    /// Like [`Self::workspaces_on`], with the manifests that were submitted for this pull request.
    pub(crate) fn proposed_workspaces(&self, number: i64, branch: &str) -> Vec<&Workspace> {
        let submitted = self.renderings.get(&number).into_iter();
        let submitted = submitted.flat_map(|rendering| rendering.targets.values());
        let all = self.followers(branch).into_iter().chain(submitted);

        let by_name =
            BTreeMap::from_iter(all.map(|target| (&target.workspace.metadata.name, &*target.workspace)));
        by_name.into_values().collect()
    }

    /// Whether the Workspaces follow `branch`, or only other branches.
    ///
    /// A Workspace whose branch is unknown is ignored, because it would make every branch count as followed.
    pub(crate) fn following(&self, branch: &str) -> Following {
        let branches = || self.by_name.values().map(|target| &target.branch);
        let is_own = |own: &Branch| matches!(own, Branch::Named(name) if name == branch);
        let is_known = |own: &Branch| matches!(own, Branch::Named(_) | Branch::Default);

        if branches().any(is_known) && !branches().any(is_own) {
            Following::Others
        } else {
            Following::Target
        }
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::{PreviewPhase, WorkspacePreview, WorkspaceSpec};

    use super::*;
    use ashlar_report::basis::{PreviewBasis, Selection};

    #[test]
    fn an_unrelated_commit_causes_one_poll_for_each_branch() {
        let target = |branch: &str, commit: &str, files: &str| {
            let mut workspace = Workspace::new("app", WorkspaceSpec::default());
            workspace.status.get_or_insert_default().source = Some(SourceStatus {
                revision: Some(commit.to_owned()),
                config_digest: Some(files.to_owned()),
                ..SourceStatus::default()
            });
            Target {
                workspace: workspace.into(),
                branch: Branch::Named(branch.to_owned()),
                flux: None,
                unavailable: None,
                is_stalled: false,
                unfetched: None,
                submitted: None,
            }
        };
        let fetches = [
            ("first", "main", "same", true),
            ("second", "main", "same", false),
            ("affected", "main", "changed", true),
            ("promoted", "production", "same", true),
        ];
        let mut targets = BTreeMap::from(
            fetches.map(|(name, branch, ..)| (name.to_owned(), target(branch, "old", "same"))),
        );
        for (name, branch, files, expected) in fetches {
            let before = Targets {
                by_name: targets.clone(),
                ..Targets::default()
            };
            targets.insert(name.to_owned(), target(branch, "new", files));
            let after = Targets {
                by_name: targets.clone(),
                ..Targets::default()
            };
            assert_eq!(after.may_reveal_merge(&before), expected, "{name}");
        }
    }

    #[test]
    fn a_result_ends_with_the_target_commit_even_if_the_workspace_does_not_fetch() {
        let basis = |commit: &str| {
            let target = Target {
                workspace: Workspace::new("app", WorkspaceSpec::default()).into(),
                branch: Branch::Default,
                flux: None,
                unavailable: None,
                is_stalled: true,
                unfetched: Some(commit.to_owned()),
                submitted: None,
            };
            PreviewBasis {
                selection: Selection {
                    files: target.basis("").files,
                    ..Selection::default()
                },
                ..PreviewBasis::default()
            }
        };
        let entry = WorkspacePreview {
            phase: PreviewPhase::Unaffected,
            basis: basis("a").to_string(),
            ..WorkspacePreview::default()
        };
        assert!(basis("a").is_met_by(&entry) && !basis("b").is_met_by(&entry));
    }
}
