//! Recognizes a Workspace under another name or UID by its *origin*: a hash of the settings that determine which objects it
//! manages.
//!
//! The hashes are stored formats. They are not keyed, because a restored cluster has a different operator key.

use ashlar_api::{HAS_STATE, Workspace, WorkspaceSpec};
use kube::ResourceExt;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

/// The origin of a spec, which is equal for specs that would create the same objects. Versions and source credentials
/// change during the life of an environment, so they are left out.
pub fn of(spec: &WorkspaceSpec) -> String {
    let source = &spec.source;
    let git = source.git.as_ref().map(|git| {
        let branch = git
            .reference
            .as_ref()
            .and_then(|reference| reference.branch.as_ref());
        (repository(&git.url), branch)
    });
    let segments = source.path.as_deref().unwrap_or_default().split('/');
    let path: Vec<_> = segments.filter(|segment| !["", "."].contains(segment)).collect();
    let configs = spec.providers.iter().flat_map(|providers| &providers.config_refs);

    let mut settings = json!({
        "inline": source.inline,
        "configMap": source.config_map_ref.as_ref().map(|map| &map.name),
        "flux": source.source_ref.as_ref().map(|flux| (flux.kind.as_str(), &flux.name)),
        "git": git,
        "oci": source.oci.as_ref().map(|oci| &oci.url),
        "path": path,
        "terraformWorkspace": spec.terraform_workspace,
        "variables": sorted(spec.variables.iter().map(|variable| json!(variable))),
        "variablesFrom": spec.variables_from,
        "env": sorted(spec.env.iter().map(|variable| json!(variable))),
        "providerConfigs": sorted(configs.map(|config| json!(config))),
    });

    // Added only when set, so that stored hashes stay valid.
    if !spec.variable_files.is_empty() {
        let files = spec.variable_files.iter();
        settings["variableFiles"] = files.map(|name| ashlar_config::source::clean(name)).collect();
    }
    if !source.extra_files.is_empty() {
        settings["extraFiles"] = json!(source.extra_files);
    }

    hash(&settings)
}

/// A Git URL without the endings that servers ignore.
pub fn repository(url: &str) -> &str {
    url.trim_end_matches('/').trim_end_matches(".git")
}

/// The value of the annotation [`HAS_STATE`]: a hash of the namespace and name, a dot, and the origin.
pub fn marker(workspace: &Workspace) -> String {
    let place = json!([workspace.namespace(), workspace.name_any()]);
    format!("{}.{}", hash(&place), of(&workspace.spec))
}

/// Whether the Workspace has a [`HAS_STATE`] annotation that was written for this Workspace. That annotation marks a
/// Workspace that already manages objects, so that it does not create duplicates if its state is missing.
///
/// A user can copy a manifest together with the annotation. If the user changes both the name and the settings, the
/// copy is a new environment, and the annotation does not count.
pub fn has_own_marker(workspace: &Workspace) -> bool {
    let own = marker(workspace);
    let Some(found) = workspace.annotations().get(HAS_STATE) else {
        return false;
    };

    // Either the name or the origin must be the same.
    let mut parts = found.split('.').zip(own.split('.'));
    parts.any(|(found_part, own_part)| found_part == own_part)
}

fn sorted(items: impl Iterator<Item = Value>) -> Vec<String> {
    let mut texts: Vec<_> = items.map(|item| item.to_string()).collect();
    texts.sort();
    texts
}

fn hash(value: &Value) -> String {
    hex::encode(&Sha256::digest(value.to_string())[..10])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn workspace(name: &str, git: Value, size: u32) -> Workspace {
        let spec = json!({"source": {"git": git}, "variables": [{"name": "size", "value": size}]});
        Workspace::new(name, serde_json::from_value(spec).unwrap())
    }

    #[test]
    fn a_marker_follows_a_restore_or_a_rename_but_not_a_new_environment() {
        let git = json!({"url": "https://git.test/a.git", "ref": {"tag": "v1"}});
        let original = marker(&workspace("app", git.clone(), 1));
        assert_eq!(original, "909b5d4e40a6dbb72038.8017b205e465c64b1d70");
        for (name, git, size, expected) in [
            ("app", git.clone(), 2, true),
            (
                "other",
                json!({"url": "https://git.test/a", "ref": {"tag": "v2"}}),
                1,
                true,
            ),
            ("other", git, 2, false),
            (
                "other",
                json!({"url": "https://git.test/a.git", "ref": {"branch": "staging"}}),
                1,
                false,
            ),
        ] {
            let mut copy = workspace(name, git, size);
            copy.annotations_mut()
                .insert(HAS_STATE.to_owned(), original.clone());
            assert_eq!(has_own_marker(&copy), expected, "{:?}", copy.spec);
        }
    }
}
