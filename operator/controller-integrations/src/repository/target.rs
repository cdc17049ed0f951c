//! The Workspaces whose pull requests a Repository previews, and the branch that each of them follows.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_api::{Repository, SourceKind, SourceRef, Workspace, WorkspaceKey};
use ashlar_controller_model::message::api_error;
use ashlar_controller_reconciler::cluster::index::ObjectKey;
use ashlar_githost::same_repository;
use kube::{Api, ResourceExt, api::DynamicObject};
use serde_json::Value;

use crate::{task::Task, workspaces::WorkspaceView};

/// Flux follows this branch if its source names no reference.
const FLUX_DEFAULT_BRANCH: &str = "master";

/// A Workspace that has previews enabled.
#[derive(Clone)]
pub(super) struct Target {
    pub(super) workspace: Arc<Workspace>,
    pub(super) branch: Branch,
    pub(super) flux: Option<FluxFilter>,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Branch {
    Named(String),
    /// The repository's default branch, until its name is known.
    Default,
    /// Why no pull request can change the source.
    None(String),
    /// Why the source cannot be read. It may follow any branch.
    Unknown(String),
}

/// The settings of a GitRepository that select the files of its artifact.
#[derive(Clone, Debug, Default, PartialEq, serde::Serialize)]
pub(super) struct FluxFilter {
    pub(super) ignore: Option<String>,
    pub(super) sparse_checkout: Vec<String>,
    pub(super) submodules: bool,
    pub(super) has_includes: bool,
}

struct Seen {
    dependencies: BTreeSet<WorkspaceKey>,
    /// Set if the Workspace refers to this Repository.
    workspace: Option<Arc<Workspace>>,
    /// The Repository that it names instead, although its source has this one's URL.
    other_repository: Option<String>,
}

pub(super) struct Targets {
    view: WorkspaceView<Seen>,
    pub(super) by_name: BTreeMap<String, Target>,
}

impl Target {
    pub(super) fn follows(&self, branch: &str) -> bool {
        match &self.branch {
            Branch::Named(name) => name == branch,
            Branch::Unknown(_) => true,
            Branch::Default | Branch::None(_) => false,
        }
    }

    /// The commit that the Workspace has fetched. Flux prefixes it with the branch and the hash algorithm.
    pub(super) fn commit(&self) -> Option<&str> {
        let source = self.workspace.status.as_ref()?.source.as_ref()?;
        source.revision.as_ref()?.rsplit([':', '/']).next()
    }
}

impl Targets {
    pub(super) fn new(repository: &Repository) -> Self {
        let (repository, url) = (repository.name_any(), repository.spec.url.clone());
        let select = move |mut workspace: Workspace| {
            let namespace = workspace.metadata.namespace.as_deref()?;
            let dependencies = workspace.spec.dependencies(namespace);
            let settings = workspace.spec.pull_requests.as_ref();
            let is_target = settings.is_some_and(|settings| settings.repository_ref.name == repository)
                && workspace.metadata.deletion_timestamp.is_none();
            let has_url =
                (workspace.spec.source.git.as_ref()).is_some_and(|git| same_repository(&git.url, &url));
            let named = settings.map(|settings| settings.repository_ref.name.clone());
            let other_repository = named.filter(|name| has_url && *name != repository);
            workspace.metadata.managed_fields = None;
            (is_target || other_repository.is_some() || !dependencies.is_empty()).then(|| Seen {
                other_repository,
                dependencies,
                workspace: is_target.then(|| Arc::new(workspace)),
            })
        };
        Self {
            view: WorkspaceView::new(select),
            by_name: BTreeMap::new(),
        }
    }

    /// Returns whether a Workspace has fetched another commit.
    pub(super) async fn refresh(&mut self, task: &Task, changed: &BTreeSet<ObjectKey>) -> kube::Result<bool> {
        self.view.refresh(task, changed).await?;
        let (mut targets, mut has_moved) = (BTreeMap::new(), false);
        for (name, seen) in &self.view.by_name {
            let Some(workspace) = seen.workspace.clone() else {
                continue;
            };
            let (branch, flux) = match &workspace.spec.source.source_ref {
                Some(source) => match read_flux(task, source).await {
                    Ok(spec) => (flux_branch(&spec["ref"]), Some(flux_filter(&spec))),
                    Err(message) => (Branch::Unknown(message), None),
                },
                None => (git_branch(&workspace), None),
            };
            let target = Target {
                workspace,
                branch,
                flux,
            };
            let earlier = self.by_name.get(name);
            has_moved |= earlier.is_some_and(|earlier| earlier.commit() != target.commit());
            targets.insert(name.clone(), target);
        }
        self.by_name = targets;
        Ok(has_moved)
    }

    pub(super) fn resolve_branches(&mut self, default_branch: Option<&str>) {
        for target in self.by_name.values_mut() {
            if let (Branch::Default, Some(name)) = (&target.branch, default_branch) {
                target.branch = Branch::Named(name.to_owned());
            }
        }
    }

    /// The Workspaces with this Repository's URL that name another Repository, and that name.
    pub(super) fn elsewhere(&self) -> impl Iterator<Item = (&String, &String)> {
        let all = self.view.by_name.iter();
        all.filter_map(|(name, seen)| Some((name, seen.other_repository.as_ref()?)))
    }

    /// The Workspaces that depend directly on one of `names`.
    pub(super) fn dependents(&self, namespace: &str, names: &[&str]) -> impl Iterator<Item = &String> {
        let is_named = move |key: &WorkspaceKey| key.namespace == namespace && names.contains(&&*key.name);
        let all = self.view.by_name.iter();
        all.filter(move |(_, seen)| seen.dependencies.iter().any(is_named))
            .map(|(name, _)| name)
    }
}

fn git_branch(workspace: &Workspace) -> Branch {
    let Some(git) = &workspace.spec.source.git else {
        return Branch::None("its source is not in Git".to_owned());
    };
    let reference = git.reference.clone().unwrap_or_default();
    if reference.commit.is_some() || reference.semver.is_some() || reference.tag.is_some() {
        return Branch::None("its source follows a tag or a commit instead of a branch".to_owned());
    }
    reference.branch.map_or(Branch::Default, Branch::Named)
}

/// The spec of a GitRepository.
async fn read_flux(task: &Task, source: &SourceRef) -> Result<Value, String> {
    let context = task.context();
    let namespace = source.namespace.as_deref().unwrap_or(&task.namespace);
    let missing = || format!("GitRepository \"{namespace}/{}\" is not available.", source.name);
    let is_allowed = namespace == task.namespace || context.options.allow_cross_namespace_refs;
    if source.kind != SourceKind::GitRepository || !is_allowed {
        return Err(missing());
    }
    let failed = |error| format!("Failed to read the GitRepository: {}.", api_error(&error));
    let client = &context.cached_client;
    let resource = context.flux.discover(client, source.kind).await.map_err(failed)?;
    let api =
        Api::<DynamicObject>::namespaced_with(client.clone(), namespace, &resource.ok_or_else(missing)?);
    let object = api.get_opt(&source.name).await.map_err(failed)?;
    Ok(object.ok_or_else(missing)?.data["spec"].take())
}

/// Applies Flux's order of precedence.
fn flux_branch(reference: &Value) -> Branch {
    let field = |name: &str| reference[name].as_str().filter(|text| !text.is_empty());
    let branch = match (field("commit"), field("name"), field("semver").or(field("tag"))) {
        (None, Some(name), _) => name.strip_prefix("refs/heads/"),
        (None, None, None) => field("branch").or(Some(FLUX_DEFAULT_BRANCH)),
        _ => None,
    };
    branch.map_or_else(
        || Branch::None("its GitRepository follows a tag or a commit instead of a branch".to_owned()),
        |name| Branch::Named(name.to_owned()),
    )
}

fn flux_filter(spec: &Value) -> FluxFilter {
    let paths = spec["sparseCheckout"].as_array().into_iter().flatten();
    FluxFilter {
        ignore: spec["ignore"].as_str().map(str::to_owned),
        sparse_checkout: paths.filter_map(Value::as_str).map(str::to_owned).collect(),
        submodules: spec["recurseSubmodules"] == true,
        has_includes: spec["include"]
            .as_array()
            .is_some_and(|includes| !includes.is_empty()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_flux_source_follows_a_branch_unless_another_field_takes_precedence() {
        for (reference, expected) in [
            (json!(null), Some("master")),
            (json!({"branch": "main"}), Some("main")),
            (
                json!({"name": "refs/heads/release/1", "tag": "v1"}),
                Some("release/1"),
            ),
            (json!({"name": "refs/tags/v1", "branch": "main"}), None),
            (json!({"semver": "1.x", "branch": "main"}), None),
            (json!({"commit": "abc", "branch": "main"}), None),
        ] {
            let found = match flux_branch(&reference) {
                Branch::Named(name) => Some(name),
                _ => None,
            };
            assert_eq!(found.as_deref(), expected, "{reference}");
        }
    }
}
