//! Finds the Git repository and the branch that a Workspace's source follows.

use std::collections::BTreeMap;

use ashlar_api::{GitRef, Source, SourceKind, SourceRef};
use ashlar_controller_model::reporting::message::api_error;
use ashlar_githost::same_repository;
use kube::{Api, api::DynamicObject};
use serde_json::Value;

use crate::{
    repository::model::branch::{Branch, FluxFilter},
    task::Task,
};

/// Flux follows this branch if its source names no reference.
const FLUX_DEFAULT_BRANCH: &str = "master";

/// The part of `spec.source` that determines the repository and the branch.
pub(super) enum Origin {
    Git { url: String, branch: Branch },
    Flux(SourceRef),
    Other,
}

/// The Flux sources that have been read.
pub(super) type FluxLocations = BTreeMap<FluxReference, Location>;

/// A reference to a Flux source, as the key of `FluxLocations`.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct FluxReference {
    /// The namespace of the Workspace that has the reference. It decides whether the reference may be followed.
    reader: String,
    kind: &'static str,
    namespace: Option<String>,
    name: String,
}

/// The repository and the branch that a source follows.
#[derive(Clone)]
pub(super) struct Location {
    url: Option<String>,
    /// `Branch::Unknown` if the Flux source could not be read. The source may then be any repository.
    pub(super) branch: Branch,
    pub(super) flux: Option<FluxFilter>,
    /// Whether the GitRepository is suspended or not ready.
    pub(super) is_stalled: bool,
}

impl Origin {
    pub(super) fn of(source: &Source) -> Self {
        match (&source.source_ref, &source.git) {
            (Some(flux), _) => Self::Flux(flux.clone()),
            (None, Some(git)) => Self::Git {
                url: git.url.clone(),
                branch: git_branch(git.reference.clone().unwrap_or_default()),
            },
            (None, None) => Self::Other,
        }
    }

    /// The branch that the source follows. `None` if the source is certainly not the repository at `url`.
    /// `namespace` is the Workspace's.
    pub(super) async fn branch_of(
        &self,
        task: &Task,
        namespace: &str,
        url: &str,
        known: &mut FluxLocations,
    ) -> Option<Branch> {
        if matches!(self, Self::Flux(source) if source.kind != SourceKind::GitRepository) {
            return None;
        }

        let location = self.locate(task, namespace, known).await;
        let may_be_same = match &location.url {
            Some(own) => same_repository(own, url),
            None => matches!(location.branch, Branch::Unknown(_)),
        };
        may_be_same.then_some(location.branch)
    }

    pub(super) async fn locate(&self, task: &Task, namespace: &str, known: &mut FluxLocations) -> Location {
        let plain = |url: Option<String>, branch: Branch| Location {
            url,
            branch,
            flux: None,
            is_stalled: false,
        };

        match self {
            Self::Git { url, branch } => plain(Some(url.clone()), branch.clone()),
            Self::Other => plain(None, Branch::None("its source is not in Git".to_owned())),
            Self::Flux(source) => {
                let key = FluxReference {
                    reader: namespace.to_owned(),
                    kind: source.kind.as_str(),
                    namespace: source.namespace.clone(),
                    name: source.name.clone(),
                };
                if let Some(location) = known.get(&key) {
                    return location.clone();
                }

                let location = match read_flux(task, namespace, source).await {
                    Ok(object) => flux_location(&object),
                    Err(message) => plain(None, Branch::Unknown(message)),
                };
                known.entry(key).or_insert(location).clone()
            }
        }
    }
}

fn git_branch(reference: GitRef) -> Branch {
    if reference.commit.is_some() || reference.semver.is_some() || reference.tag.is_some() {
        return Branch::None("its source follows a tag or a commit instead of a branch".to_owned());
    }
    reference.branch.map_or(Branch::Default, Branch::Named)
}

/// The spec and the status of a GitRepository.
async fn read_flux(task: &Task, reader: &str, source: &SourceRef) -> Result<Value, String> {
    let context = task.context();
    let namespace = source.namespace.as_deref().unwrap_or(reader);
    let missing = || format!("GitRepository \"{namespace}/{}\" is not available.", source.name);

    let is_allowed = namespace == reader || context.options.allow_cross_namespace_refs;
    if source.kind != SourceKind::GitRepository || !is_allowed {
        return Err(missing());
    }

    let failed = |error| format!("Failed to read the GitRepository: {}.", api_error(&error));
    let client = &context.cached_client;
    let resource = context.flux.discover(client, source.kind).await.map_err(failed)?;

    let api =
        Api::<DynamicObject>::namespaced_with(client.clone(), namespace, &resource.ok_or_else(missing)?);
    let object = api.get_opt(&source.name).await.map_err(failed)?;
    Ok(object.ok_or_else(missing)?.data)
}

fn flux_location(object: &Value) -> Location {
    let spec = &object["spec"];
    let mut conditions = object["status"]["conditions"].as_array().into_iter().flatten();
    let is_failing =
        conditions.any(|condition| condition["type"] == "Ready" && condition["status"] == "False");
    Location {
        url: spec["url"].as_str().map(str::to_owned),
        branch: flux_branch(&spec["ref"]),
        flux: Some(flux_filter(spec)),
        is_stalled: spec["suspend"] == true || is_failing,
    }
}

/// The branch that a GitRepository's `spec.ref` selects. Flux's order of precedence is `commit`, `name`, `semver`,
/// `tag` and `branch`.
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
