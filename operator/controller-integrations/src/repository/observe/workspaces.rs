//! Reads the Workspaces in a Repository's namespace, and finds the branch that each one follows.
//!
//! A *target* is a Workspace that gets previews, because it names the Repository in `spec.pullRequests`.

use std::{collections::BTreeSet, sync::Arc};

use ashlar_api::{Repository, Source, Workspace, WorkspaceKey};
use ashlar_controller_reconciler::cluster::{
    dependencies::dependents::{input_objects, output_objects},
    requests::custom,
    watches::index::ObjectKey,
};
use ashlar_githost::same_repository;
use ashlar_ownership::outline;
use ashlar_status::StatusView;
use kube::ResourceExt;

use super::origin::{FluxLocations, Origin};
use crate::{
    repository::model::{
        branch::Branch,
        target::{Target, Targets, Unavailable, WorkspaceRelations},
    },
    task::Task,
    workspaces::{Access, WorkspaceView},
};

pub(super) struct WorkspaceReader {
    view: WorkspaceView<Summary>,
    /// The Repository's `spec.url`.
    url: String,
}

/// The facts that are cached for every Workspace of the namespace, whether or not it is a target.
struct Summary {
    relations: Arc<WorkspaceRelations>,
    origin: Origin,
    unavailable: Option<Unavailable>,
    /// A Workspace that is being deleted plans no further commit, so it is not previewed.
    is_terminating: bool,
    /// The whole object. It is cached only for a target that is not being deleted.
    workspace: Option<Arc<Workspace>>,
}

impl WorkspaceReader {
    pub(super) fn new(repository: &Repository) -> Self {
        let name = repository.name_any();
        let url = repository.spec.url.clone();
        let select = move |workspace, access| Some(Summary::of(workspace, access, &name, &url));

        Self {
            view: WorkspaceView::new(select).with_other_shards(),
            url: repository.spec.url.clone(),
        }
    }

    /// Reads the Workspaces that have `changed`, and returns all targets. The result lacks the name of the default
    /// branch, which the caller must look up.
    pub(super) async fn read(&mut self, task: &Task, changed: &BTreeSet<ObjectKey>) -> kube::Result<Targets> {
        self.view.refresh(task, changed).await?;

        let mut targets = Targets::default();
        let mut flux = FluxLocations::new();
        for (name, summary) in &self.view.by_name {
            targets.all.insert(name.clone(), summary.relations.clone());

            if let Some(workspace) = summary.workspace.clone() {
                let location = summary.origin.locate(task, &task.namespace, &mut flux).await;
                targets.uses_default_branch |= location.branch == Branch::Default;
                let target = Target {
                    is_stalled: location.is_stalled || is_stalled(&workspace),
                    workspace,
                    branch: location.branch,
                    flux: location.flux,
                    unavailable: summary.unavailable,
                    unfetched: None,
                    submitted: None,
                };
                targets.by_name.insert(name.clone(), target);
            } else if let Some(branch) = summary
                .origin
                .branch_of(task, &task.namespace, &self.url, &mut flux)
                .await
            {
                if summary.is_terminating {
                    targets.terminating.insert(name.clone(), branch);
                } else {
                    targets.uses_default_branch |= branch == Branch::Default;
                    targets.unpreviewed.insert(name.clone(), branch);
                }
            }
        }
        Ok(targets)
    }

    pub(super) fn url(&self) -> &str {
        &self.url
    }

    pub(super) fn unavailable(&self, name: &str) -> Option<Unavailable> {
        self.view.by_name.get(name)?.unavailable
    }

    /// Reads any Workspace of the namespace. One that cannot be decoded has only the fields that can be.
    pub(super) async fn get(&self, task: &Task, name: &str) -> kube::Result<Option<Workspace>> {
        let text =
            custom::get_text::<Workspace>(&task.context().cached_client, &task.namespace, name).await?;
        Ok(text.and_then(|text| Some(outline::salvage(&text).ok()?.0)))
    }
}

impl Summary {
    /// `repository` and `url` are the name and the URL of the Repository.
    fn of(mut workspace: Workspace, access: Access, repository: &str, url: &str) -> Self {
        workspace.metadata.managed_fields = None;
        let spec = &workspace.spec;
        let is_terminating = workspace.metadata.deletion_timestamp.is_some();

        let named_repository = spec
            .pull_requests
            .as_ref()
            .map(|settings| settings.repository_ref.name.clone());
        let is_target = named_repository.as_deref() == Some(repository);
        let has_url = spec
            .source
            .git
            .as_ref()
            .is_some_and(|git| same_repository(&git.url, url));

        // If the source could not be decoded, assume that it is this repository, with an unknown branch.
        let origin = if access == Access::Undecodable && spec.source == Source::default() {
            Origin::Git {
                url: url.to_owned(),
                branch: Branch::Unknown(Unavailable::Undecodable.message().to_owned()),
            }
        } else {
            Origin::of(&spec.source)
        };

        let relations = WorkspaceRelations {
            dependencies: dependencies(&workspace),
            declared: spec.dependencies(&workspace.namespace().unwrap_or_default()),
            reads: input_objects(spec),
            writes: output_objects(&workspace),
            shared_with: spec
                .outputs
                .iter()
                .flat_map(|outputs| outputs.share_with.clone())
                .collect(),
            other_repository: if has_url && !is_target {
                named_repository
            } else {
                None
            },
        };
        Self {
            relations: Arc::new(relations),
            origin,
            unavailable: match access {
                Access::Full => None,
                Access::Undecodable => Some(Unavailable::Undecodable),
                Access::OtherShard => Some(Unavailable::OtherShard),
            },
            is_terminating,
            workspace: (is_target && !is_terminating).then(|| Arc::new(workspace)),
        }
    }
}

/// The dependencies in the spec, together with those in the status. The status also records former dependencies that
/// the Workspace's resources still use.
pub(super) fn dependencies(workspace: &Workspace) -> BTreeSet<WorkspaceKey> {
    let mut keys = workspace
        .spec
        .dependencies(&workspace.namespace().unwrap_or_default());
    let recorded = workspace.status.iter().flat_map(|status| &status.dependencies);
    let recorded = recorded.filter_map(|key| key.split_once('/'));
    keys.extend(recorded.map(|(namespace, name)| WorkspaceKey::new(name, None, namespace)));
    keys
}

/// Whether the Workspace has stopped fetching its branch.
fn is_stalled(workspace: &Workspace) -> bool {
    let view = StatusView::of(workspace);
    let has_failed_fetch = view
        .fields()
        .source
        .as_ref()
        .is_some_and(|source| source.failure.is_some());
    workspace.is_suspended() || has_failed_fetch || view.has_outdated_inputs()
}

#[cfg(test)]
mod tests {
    use ashlar_api::{PreviewSettings, WorkspaceSpec};
    use ashlar_controller_model::reporting::time::status_time;
    use jiff::Timestamp;

    use super::*;

    #[test]
    fn a_workspace_remains_a_target_unless_it_is_being_deleted() {
        let mut settings = PreviewSettings::default();
        settings.repository_ref.name = "infra".to_owned();
        let spec = WorkspaceSpec {
            pull_requests: Some(settings),
            ..WorkspaceSpec::default()
        };
        let seen = |access| Summary::of(Workspace::new("app", spec.clone()), access, "infra", "url");
        for (access, cause) in [
            (Access::Full, None),
            (Access::OtherShard, Some(Unavailable::OtherShard)),
            (Access::Undecodable, Some(Unavailable::Undecodable)),
        ] {
            assert!(seen(access).workspace.is_some());
            assert_eq!(seen(access).unavailable, cause);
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
        let deleted = Summary::of(deleted, Access::Full, "infra", "url");
        assert!(deleted.is_terminating && deleted.workspace.is_none());
    }
}
