//! Determines whether two Workspaces follow one branch, tag or Flux source, so that one commit can change both. Pure.

use ashlar_api::{GitSource, OciRef, OciSource, SourceRef, Workspace};
use ashlar_controller_model::{sources::branch::Branch, states::origin::repository};
use ashlar_githost::same_repository;

#[derive(Debug, PartialEq)]
pub(super) enum SourceRelation {
    Same,
    Different,
    /// One Workspace names a branch, and one follows the default branch. Only the Git server knows whether those are
    /// the same branch. The value is the branch of `other`, the second argument of `relate`.
    PossibleAlias(Branch),
}

pub(super) fn relate(own: &Workspace, other: &Workspace) -> SourceRelation {
    let own_source = &own.spec.source;
    let other_source = &other.spec.source;

    if let (Some(own), Some(other)) = (&own_source.git, &other_source.git) {
        return relate_git(own, other);
    }
    if let (Some(own), Some(other)) = (&own_source.oci, &other_source.oci) {
        return same_if(own.url == other.url && oci_reference(own) == oci_reference(other));
    }
    if let (Some(own_flux), Some(other_flux)) = (&own_source.source_ref, &other_source.source_ref) {
        return same_if(qualified(own_flux, own) == qualified(other_flux, other));
    }
    SourceRelation::Different
}

fn same_if(is_same: bool) -> SourceRelation {
    if is_same {
        SourceRelation::Same
    } else {
        SourceRelation::Different
    }
}

fn relate_git(own: &GitSource, other: &GitSource) -> SourceRelation {
    if repository(&own.url) != repository(&other.url) && !same_repository(&own.url, &other.url) {
        return SourceRelation::Different;
    }

    let own = own.reference.clone().unwrap_or_default();
    let other = other.reference.clone().unwrap_or_default();
    match (Branch::of(&own), Branch::of(&other)) {
        (Some(Branch::Default), Some(other @ Branch::Named(_)))
        | (Some(Branch::Named(_)), Some(other @ Branch::Default)) => SourceRelation::PossibleAlias(other),
        _ => same_if(own == other),
    }
}

/// The source's reference, or the tag `latest` if it has none.
fn oci_reference(source: &OciSource) -> OciRef {
    let mut reference = source.reference.clone().unwrap_or_default();
    if reference == OciRef::default() {
        reference.tag = Some("latest".to_owned());
    }
    reference
}

/// The reference to a Flux source, with the Workspace's namespace filled in if it names none.
fn qualified(source: &SourceRef, workspace: &Workspace) -> SourceRef {
    let mut source = source.clone();
    if source.namespace.is_none() {
        source.namespace.clone_from(&workspace.metadata.namespace);
    }
    source
}

#[cfg(test)]
mod tests {
    use ashlar_api::WorkspaceSpec;
    use serde_json::json;

    use super::{
        SourceRelation::{Different, PossibleAlias, Same},
        *,
    };

    // Guards: guarantee a-commit-is-applied-in-dependency-order
    #[test]
    fn workspaces_share_a_source_if_they_follow_one_flux_source_or_branch() {
        let flux = |name: &str, namespace: Option<&str>| json!({"sourceRef": {"kind": "GitRepository", "name": name, "namespace": namespace}});
        let git =
            |branch: &str| json!({"git": {"url": "https://git.test/all.git", "ref": {"branch": branch}}});
        let default_branch = |url: &str| json!({"git": {"url": url}});
        let workspace = |source: &serde_json::Value| {
            let spec: WorkspaceSpec = serde_json::from_value(json!({"source": source})).unwrap();
            let mut workspace = Workspace::new("app", spec);
            workspace.metadata.namespace = Some("team".to_owned());
            workspace
        };

        for (one, other, expected) in [
            (flux("all", None), flux("all", Some("team")), Same),
            (flux("all", None), flux("all", Some("other")), Different),
            (flux("all", None), flux("other", None), Different),
            (git("main"), git("main"), Same),
            (git("main"), git("next"), Different),
            (
                git("main"),
                default_branch("https://git.test/all"),
                PossibleAlias(Branch::Default),
            ),
            (
                git("main"),
                default_branch("https://git.test/other.git"),
                Different,
            ),
            (
                git("main"),
                default_branch("https://git.test:8443/all.git"),
                Different,
            ),
            (git("main"), flux("all", None), Different),
        ] {
            let relation = relate(&workspace(&one), &workspace(&other));

            assert_eq!(relation, expected, "{one} {other}");
        }
    }
}
