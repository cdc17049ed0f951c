//! The Workspaces whose pull requests a Repository previews, and the other Workspaces of its namespace.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_api::{InputKind, Reason, Repository, Source, Workspace, WorkspaceKey};
use ashlar_controller_model::pull_request::commit_of;
use ashlar_controller_reconciler::cluster::dependencies::dependents::{input_objects, output_objects};
use ashlar_controller_reconciler::cluster::index::ObjectKey;
use ashlar_githost::same_repository;
use kube::ResourceExt;

use super::origin::{Branch, FluxFilter, FluxLocations, Origin};
use crate::{
    task::Task,
    workspaces::{Access, WorkspaceView},
};

const OTHER_SHARD: &str =
    "The Workspace is in another shard than the Repository. Give both the same shard label.";
const UNDECODABLE: &str = "The operator cannot decode the Workspace. See its Ready condition.";

/// A Workspace that has previews enabled.
#[derive(Clone)]
pub(super) struct Target {
    pub(super) workspace: Arc<Workspace>,
    pub(super) branch: Branch,
    pub(super) flux: Option<FluxFilter>,
    /// Why this operator cannot plan it.
    pub(super) unavailable: Option<&'static str>,
    /// Whether it is not fetching its branch.
    pub(super) is_stalled: bool,
    /// The branch's commit, if the Workspace is stalled at another one.
    pub(super) unfetched: Option<String>,
}

/// Any Workspace of the namespace.
pub(super) struct Seen {
    pub(super) dependencies: BTreeSet<WorkspaceKey>,
    /// The dependencies that its spec names.
    pub(super) declared: BTreeSet<WorkspaceKey>,
    /// The Secrets and ConfigMaps that it reads, and those to which it writes its outputs.
    pub(super) reads: BTreeSet<(InputKind, String)>,
    pub(super) writes: BTreeSet<(InputKind, String)>,
    /// The namespaces in `spec.outputs.shareWith`.
    pub(super) shared_with: Vec<String>,
    origin: Origin,
    access: Access,
    /// A Workspace that is being deleted plans no further commit, so it is not previewed.
    is_terminating: bool,
    /// Set if the Workspace refers to this Repository, unless it is being deleted.
    workspace: Option<Arc<Workspace>>,
    /// The Repository that it names instead, although its source has this one's URL.
    other_repository: Option<String>,
}

/// How a branch relates to those that the targets follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Following {
    /// One follows this branch, or none is known to follow any.
    Target,
    /// They follow only other branches.
    Others,
}

pub(super) struct Targets {
    view: WorkspaceView<Seen>,
    url: String,
    pub(super) by_name: BTreeMap<String, Target>,
    /// The other Workspaces whose source is or may be this repository.
    pub(super) unpreviewed: BTreeMap<String, Branch>,
    /// Like `unpreviewed`, for the Workspaces that are being deleted.
    pub(super) terminating: BTreeMap<String, Branch>,
    pub(super) default_branch: Option<String>,
    /// Whether a Workspace follows the default branch, whatever its name is.
    pub(super) uses_default_branch: bool,
}

impl Target {
    pub(super) fn follows(&self, branch: &str) -> bool {
        self.branch != Branch::Default && self.branch.may_be(branch, None)
    }

    /// The commit that the Workspace has fetched.
    pub(super) fn commit(&self) -> Option<&str> {
        let source = self.workspace.status.as_ref()?.source.as_ref()?;
        source.revision.as_deref().map(commit_of)
    }

    fn config_digest(&self) -> Option<&str> {
        self.workspace
            .status
            .as_ref()?
            .source
            .as_ref()?
            .config_digest
            .as_deref()
    }
}

/// Whether a Workspace has fetched a commit that changes its files, or that no other Workspace on its branch had.
fn may_reveal_merge(before: &BTreeMap<String, Target>, after: &BTreeMap<String, Target>) -> bool {
    let known = BTreeSet::from_iter(before.values().map(|target| (&target.branch, target.commit())));
    after.iter().any(|(name, target)| {
        before.get(name).is_some_and(|earlier| {
            earlier.commit() != target.commit()
                && (earlier.config_digest() != target.config_digest()
                    || !known.contains(&(&earlier.branch, target.commit())))
        })
    })
}

/// The dependencies in the spec, and those that the resources still use.
pub(super) fn dependencies(workspace: &Workspace) -> BTreeSet<WorkspaceKey> {
    let mut keys = workspace
        .spec
        .dependencies(&workspace.namespace().unwrap_or_default());
    let recorded = workspace.status.iter().flat_map(|status| &status.dependencies);
    let recorded = recorded.filter_map(|key| key.split_once('/'));
    keys.extend(recorded.map(|(namespace, name)| WorkspaceKey::new(name, None, namespace)));
    keys
}

/// Whether the Workspace cannot compute its inputs, so that its status has those of an earlier revision.
pub(super) fn is_input_problem(reason: &str) -> bool {
    use Reason::{
        AwaitingHandover, InputMissing, InvalidConfiguration, SourceFailed, SourceNotReady, Unreadable,
    };
    matches!(
        Reason::parse(reason),
        Some(
            AwaitingHandover
                | InputMissing
                | InvalidConfiguration
                | SourceFailed
                | SourceNotReady
                | Unreadable
        )
    )
}

fn is_stalled(workspace: &Workspace) -> bool {
    workspace.is_suspended()
        || workspace.status.as_ref().is_some_and(|status| {
            let mut conditions = status.conditions.iter();
            status
                .source
                .as_ref()
                .is_some_and(|source| source.failure.is_some())
                || conditions
                    .any(|condition| condition.type_ == "Ready" && is_input_problem(&condition.reason))
        })
}

impl Seen {
    fn of(mut workspace: Workspace, access: Access, repository: &str, url: &str) -> Self {
        let is_terminating = workspace.metadata.deletion_timestamp.is_some();
        workspace.metadata.managed_fields = None;
        let spec = &workspace.spec;
        let named = spec
            .pull_requests
            .as_ref()
            .map(|settings| settings.repository_ref.name.clone());
        let is_target = named.as_deref() == Some(repository);
        let has_url = (spec.source.git.as_ref()).is_some_and(|git| same_repository(&git.url, url));
        let origin = if access == Access::Undecodable && spec.source == Source::default() {
            Origin::Git {
                url: url.to_owned(),
                branch: Branch::Unknown(UNDECODABLE.to_owned()),
            }
        } else {
            Origin::of(&spec.source)
        };
        let shared_with = Vec::from_iter(spec.outputs.iter().flat_map(|outputs| outputs.share_with.clone()));
        Self {
            dependencies: dependencies(&workspace),
            declared: spec.dependencies(&workspace.namespace().unwrap_or_default()),
            reads: input_objects(spec),
            writes: output_objects(spec),
            shared_with,
            origin,
            access,
            other_repository: named.filter(|_| has_url && !is_target),
            is_terminating,
            workspace: (is_target && !is_terminating).then(|| Arc::new(workspace)),
        }
    }

    fn unavailable(&self) -> Option<&'static str> {
        match self.access {
            Access::Full => None,
            Access::Undecodable => Some(UNDECODABLE),
            Access::OtherShard => Some(OTHER_SHARD),
        }
    }
}

impl Targets {
    pub(super) fn new(repository: &Repository) -> Self {
        let (name, url) = (repository.name_any(), repository.spec.url.clone());
        let select =
            move |workspace: Workspace, access: Access| Some(Seen::of(workspace, access, &name, &url));
        Self {
            view: WorkspaceView::new(select).with_other_shards(),
            url: repository.spec.url.clone(),
            by_name: BTreeMap::new(),
            unpreviewed: BTreeMap::new(),
            terminating: BTreeMap::new(),
            default_branch: None,
            uses_default_branch: false,
        }
    }

    /// Returns whether a Workspace may have fetched an unnoticed merge. Call `resolve_branches` next.
    pub(super) async fn refresh(&mut self, task: &Task, changed: &BTreeSet<ObjectKey>) -> kube::Result<bool> {
        self.view.refresh(task, changed).await?;
        let (mut targets, mut unpreviewed, mut flux) =
            (BTreeMap::new(), BTreeMap::new(), FluxLocations::new());
        let mut terminating = BTreeMap::new();
        for (name, seen) in &self.view.by_name {
            let Some(workspace) = seen.workspace.clone() else {
                let branch = seen
                    .origin
                    .branch_of(task, &task.namespace, &self.url, &mut flux)
                    .await;
                let named = branch.map(|branch| (name.clone(), branch));
                match seen.is_terminating {
                    true => terminating.extend(named),
                    false => unpreviewed.extend(named),
                }
                continue;
            };
            let location = seen.origin.locate(task, &task.namespace, &mut flux).await;
            let target = Target {
                is_stalled: location.is_stalled || is_stalled(&workspace),
                workspace,
                branch: location.branch,
                flux: location.flux,
                unavailable: seen.unavailable(),
                unfetched: None,
            };
            targets.insert(name.clone(), target);
        }
        let has_moved = may_reveal_merge(&self.by_name, &targets);
        (self.by_name, self.unpreviewed, self.terminating) = (targets, unpreviewed, terminating);
        let branches = self.by_name.values().map(|target| &target.branch);
        let mut branches = branches.chain(self.unpreviewed.values());
        self.uses_default_branch = branches.any(|branch| *branch == Branch::Default);
        Ok(has_moved)
    }

    /// Adds the facts from the host. `commits` has the commit of each branch in `stalled_branches`.
    pub(super) fn resolve_branches(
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

    /// Whether `follows` is conclusive for every target.
    pub(super) fn are_resolved(&self) -> bool {
        self.by_name
            .values()
            .all(|target| target.branch != Branch::Default)
    }

    /// The branches whose commits no Workspace's status reveals.
    pub(super) fn stalled_branches(&self) -> BTreeSet<String> {
        let stalled = self.by_name.values().filter_map(|target| match &target.branch {
            Branch::Named(name) if target.is_stalled => Some(name.clone()),
            _ => None,
        });
        stalled.collect()
    }

    pub(super) fn followers(&self, branch: &str) -> Vec<&Target> {
        Vec::from_iter(self.by_name.values().filter(|target| target.follows(branch)))
    }

    /// A Workspace whose branch is unknown does not make every target a followed one, unless no branch is known.
    pub(super) fn following(&self, branch: &str) -> Following {
        let branches = || self.by_name.values().map(|target| &target.branch);
        let is_own = |own: &Branch| matches!(own, Branch::Named(name) if name == branch);
        let is_known = |own: &Branch| matches!(own, Branch::Named(_) | Branch::Default);
        match !branches().any(is_own) && branches().any(is_known) {
            true => Following::Others,
            false => Following::Target,
        }
    }

    /// All Workspaces of the namespace, by name.
    pub(super) fn all(&self) -> &BTreeMap<String, Seen> {
        &self.view.by_name
    }

    /// The Repository that a Workspace with this one's URL names instead.
    pub(super) fn other_repository(&self, name: &str) -> Option<&String> {
        self.view.by_name.get(name)?.other_repository.as_ref()
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::{PreviewSettings, SourceStatus, WorkspaceSpec};
    use ashlar_controller_model::time::status_time;
    use jiff::Timestamp;

    use super::*;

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
            let before = targets.clone();
            targets.insert(name.to_owned(), target(branch, "new", files));
            assert_eq!(may_reveal_merge(&before, &targets), expected, "{name}");
        }
    }

    #[test]
    fn a_workspace_remains_a_target_unless_it_is_being_deleted() {
        let mut settings = PreviewSettings::default();
        settings.repository_ref.name = "infra".to_owned();
        let spec = WorkspaceSpec {
            pull_requests: Some(settings),
            ..WorkspaceSpec::default()
        };
        let seen = |access| Seen::of(Workspace::new("app", spec.clone()), access, "infra", "url");
        for (access, cause) in [
            (Access::Full, None),
            (Access::OtherShard, Some(OTHER_SHARD)),
            (Access::Undecodable, Some(UNDECODABLE)),
        ] {
            assert!(seen(access).workspace.is_some());
            assert_eq!(seen(access).unavailable(), cause);
        }
        let origin = seen(Access::Undecodable).origin;
        assert!(matches!(
            origin,
            Origin::Git {
                branch: Branch::Unknown(_),
                ..
            }
        ));

        let mut deleted = Workspace::new("app", spec.clone());
        deleted.metadata.deletion_timestamp = Some(status_time(Timestamp::UNIX_EPOCH));
        let deleted = Seen::of(deleted, Access::Full, "infra", "url");
        assert!(deleted.is_terminating && deleted.workspace.is_none());
    }
}
