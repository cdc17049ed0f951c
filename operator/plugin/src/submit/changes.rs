//! Finds the Workspaces that manifests add, change, rename or remove.
//!
//! The manifests, or *head*, are compared with their *base*. A Workspace that the base lacks is compared with the *live* one in
//! the cluster instead.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, ensure};
use ashlar_api::{
    DISMISSED_WARNINGS, ProposedManifest, REQUESTED_AT, Upload, Workspace, WorkspacePreview, WorkspaceSpec,
    objects_referenced_by,
};
use ashlar_report::removal;
use k8s_openapi::api::core::v1::ConfigMap;
use kube::{Api, Client, ResourceExt};
use serde_json::{Value as Json, json, value::RawValue};

use super::rendering::{Rendering, to_config_map};
use crate::cluster;

/// The fields that commands set in a live Workspace. A manifest that lacks them does not change them.
const SET_BY_COMMANDS: [&str; 2] = ["approval.approvedPlan", "suspend"];
const INERT_ANNOTATIONS: [&str; 2] = [REQUESTED_AT, DISMISSED_WARNINGS];

pub(super) struct Comparison {
    pub(super) head: Rendering,
    pub(super) base: Option<Rendering>,
}

/// The changes in one namespace.
#[derive(Default)]
pub(super) struct Changes {
    pub(super) planned: Vec<Change>,
    /// The live Workspaces whose manifests are removed.
    pub(super) removed: Vec<Workspace>,
    /// The names of the Workspaces that need no plan.
    pub(super) unchanged: Vec<String>,
}

/// The content of one PlanRequest.
pub(super) struct Change {
    /// The live Workspace, or else the new one.
    workspace: Workspace,
    pub(super) is_new: bool,
    pub(super) manifest: Option<ProposedManifest>,
    pub(super) upload: Option<Upload>,
}

impl Change {
    pub(super) fn of_files(workspace: Workspace) -> Self {
        Self {
            workspace,
            is_new: false,
            manifest: None,
            upload: None,
        }
    }

    /// The Workspace that the request names.
    pub(super) fn subject(&self) -> &Workspace {
        &self.workspace
    }

    pub(super) fn spec(&self) -> &WorkspaceSpec {
        self.manifest
            .as_ref()
            .map_or(&self.workspace.spec, |manifest| &manifest.spec)
    }
}

impl Changes {
    /// Keeps only the Workspaces with these names, unless there are none.
    pub(super) fn retain_named(&mut self, names: &[String]) {
        let is_named = |name: &String| names.is_empty() || names.contains(name);
        self.planned.retain(|change| {
            is_named(&change.workspace.name_any())
                || change.manifest.iter().any(|manifest| is_named(&manifest.name))
        });
        self.removed.retain(|workspace| is_named(&workspace.name_any()));
        self.unchanged.retain(is_named);
    }

    /// Each removed Workspace, with the effect of its deletion.
    pub(super) fn removals(&self) -> Vec<(&Workspace, WorkspacePreview)> {
        let added = self
            .planned
            .iter()
            .filter(|change| change.is_new)
            .flat_map(|change| &change.manifest);
        let added = Vec::from_iter(added.map(|manifest| (manifest.name.as_str(), &manifest.spec)));

        Vec::from_iter(self.removed.iter().map(|workspace| {
            let mut entry = WorkspacePreview {
                name: workspace.name_any(),
                ..WorkspacePreview::default()
            };
            removal::record(&mut entry, workspace, &added);
            (workspace, entry)
        }))
    }
}

/// The live Workspaces that the manifests name. One that cannot be decoded must not be taken for a new one.
pub(super) fn decode_live(
    listed: &[Box<RawValue>],
    comparison: &Comparison,
    namespace: &str,
) -> anyhow::Result<BTreeMap<String, Workspace>> {
    let names = BTreeSet::from_iter(
        comparison
            .renderings()
            .flat_map(|rendering| rendering.names(namespace)),
    );

    let mut live = BTreeMap::new();
    for text in listed {
        let object: Json = cluster::decode(text).unwrap_or_default();
        if let Some(name) = object["metadata"]["name"]
            .as_str()
            .filter(|name| names.contains(name))
        {
            let workspace = cluster::decode(text);
            let workspace = workspace
                .with_context(|| format!("Failed to decode Workspace {name:?}. Update the plugin."))?;
            live.insert(name.to_owned(), workspace);
        }
    }
    Ok(live)
}

impl Comparison {
    fn renderings(&self) -> impl Iterator<Item = &Rendering> {
        [&self.head].into_iter().chain(&self.base)
    }

    /// A command that fails to render prints nothing, which would look like the removal of every Workspace.
    pub(super) fn ensure_workspaces(&self, allows_empty: bool) -> anyhow::Result<()> {
        const CHECK: &str = "Check the command that renders";
        let is_empty = |rendering: &Rendering| rendering.workspaces.is_empty();

        ensure!(
            !self.renderings().all(is_empty),
            "The input has no Workspace. {CHECK} it."
        );
        ensure!(
            allows_empty || !is_empty(&self.head),
            "The manifests have no Workspace. {CHECK} them. If the change removes the last Workspace, pass --allow-empty."
        );
        ensure!(
            allows_empty || !self.base.as_ref().is_some_and(is_empty),
            "The base has no Workspace. {CHECK} it. If the change adds the first Workspace, pass --allow-empty."
        );
        Ok(())
    }

    pub(super) fn namespaces(&self) -> BTreeSet<&str> {
        let keys = self
            .renderings()
            .flat_map(|rendering| rendering.workspaces.keys());
        keys.map(|(namespace, _)| namespace.as_str()).collect()
    }

    pub(super) fn has_workspace(&self, name: &str) -> bool {
        self.renderings()
            .flat_map(|rendering| rendering.workspaces.keys())
            .any(|(_, own)| own == name)
    }

    /// Without a base, the referenced ConfigMaps that equal those in the client's namespace, as `ConfigMap/NAME`. One that the
    /// user cannot read counts as changed.
    pub(super) async fn unchanged_config_maps(&self, client: &Client) -> BTreeSet<String> {
        let mut unchanged = BTreeSet::new();
        if self.base.is_some() {
            return unchanged;
        }

        let namespace = client.default_namespace();
        let workspaces = self
            .head
            .names(namespace)
            .filter_map(|name| self.head.workspace(namespace, name));
        let references =
            BTreeSet::from_iter(workspaces.flat_map(|workspace| workspace.spec.referenced_objects()));
        for reference in references {
            if let Some(proposed) = self.head.config_map(namespace, &reference)
                && let Ok(live) = Api::<ConfigMap>::default_namespaced(client.clone())
                    .get(&proposed.name)
                    .await
                && to_config_map(&proposed.name, &json!(live)) == Some(proposed)
            {
                unchanged.insert(reference);
            }
        }
        unchanged
    }

    /// The changes in one namespace. `same_objects` are known to equal the cluster's. Pure.
    pub(super) fn changes(
        &self,
        namespace: &str,
        live: &BTreeMap<String, Workspace>,
        same_objects: &BTreeSet<String>,
        includes_unchanged: bool,
    ) -> Changes {
        let kept = BTreeSet::from_iter(self.head.names(namespace));
        let former = self.base.iter().flat_map(|base| base.names(namespace));
        let mut changes = Changes::default();
        for name in former.filter(|name| !kept.contains(name)) {
            match live.get(name) {
                Some(workspace) => changes.removed.push(workspace.clone()),
                None => changes.unchanged.push(name.to_owned()),
            }
        }

        for proposed in kept
            .iter()
            .filter_map(|name| self.head.workspace(namespace, name))
        {
            let existing = live.get(&proposed.name_any()).cloned().or_else(|| {
                let renamed = changes
                    .removed
                    .iter()
                    .position(|old| old.shares_state_with(proposed))?;
                Some(changes.removed.remove(renamed))
            });

            let (mut manifest, is_edited) = self.manifest(namespace, proposed, existing.as_ref());
            self.add_objects(namespace, &mut manifest, live, same_objects);
            let has_objects = !manifest.config_maps.is_empty() || !manifest.other_changes.is_empty();
            if !(is_edited || has_objects || includes_unchanged) {
                changes.unchanged.push(manifest.name);
                continue;
            }

            changes.planned.push(Change {
                is_new: existing.is_none(),
                workspace: existing.unwrap_or_else(|| proposed.clone()),
                manifest: Some(manifest),
                upload: None,
            });
        }
        changes
    }

    /// Also returns whether the manifest itself changes. `existing` has another name if the manifest renames it.
    fn manifest(
        &self,
        namespace: &str,
        proposed: &Workspace,
        existing: Option<&Workspace>,
    ) -> (ProposedManifest, bool) {
        let mut manifest = ProposedManifest {
            name: proposed.name_any(),
            spec: proposed.spec.clone(),
            ..ProposedManifest::default()
        };
        let former_name = existing.unwrap_or(proposed).name_any();
        let in_base = self
            .base
            .as_ref()
            .and_then(|base| base.workspace(namespace, &former_name));
        let Some(former) = in_base.or(existing) else {
            return (manifest, true);
        };

        // A renamed Workspace selects the same state with another value of `secretSuffix`.
        let with_suffix = |workspace: &Workspace| {
            let mut spec = workspace.spec.clone();
            spec.state.get_or_insert_default().secret_suffix = Some(workspace.state_suffix());
            spec
        };
        manifest.changed_fields = with_suffix(former).changed_fields(&with_suffix(proposed));
        if in_base.is_none() {
            manifest
                .changed_fields
                .retain(|field| !SET_BY_COMMANDS.contains(&field.as_str()));
        }

        // An annotation can request new versions of providers or modules, or another state.
        for (name, value) in proposed.annotations() {
            let is_request = name.starts_with("ashlar.dev/") && !INERT_ANNOTATIONS.contains(&name.as_str());
            if is_request && former.annotations().get(name) != Some(value) {
                manifest
                    .other_changes
                    .push(format!("metadata.annotations[{name}]"));
            }
        }

        let is_edited = !manifest.changed_fields.is_empty() || former_name != manifest.name;
        (manifest, is_edited)
    }

    fn removes(&self, namespace: &str, name: &str) -> bool {
        let is_in = |rendering: &Rendering| rendering.names(namespace).any(|own| own == name);
        self.base.as_ref().is_some_and(is_in) && !is_in(&self.head)
    }

    fn add_objects(
        &self,
        namespace: &str,
        manifest: &mut ProposedManifest,
        live: &BTreeMap<String, Workspace>,
        same_objects: &BTreeSet<String>,
    ) {
        let direct = manifest.spec.referenced_objects();
        let configs = direct
            .iter()
            .filter(|reference| reference.starts_with("ProviderConfig/"));
        let configs = configs.flat_map(|reference| self.head.objects(namespace, reference));
        let of_configs =
            BTreeSet::from_iter(configs.flat_map(|config| objects_referenced_by(&config["spec"])));

        // The Workspace would wait forever for a dependency that is removed or renamed.
        for dependency in &manifest.spec.depends_on {
            let reference = format!("Workspace/{}", dependency.name);
            let is_local = dependency
                .namespace
                .as_deref()
                .is_none_or(|other| other == namespace);
            if is_local && self.removes(namespace, &dependency.name) && !direct.contains(&reference) {
                manifest.other_changes.push(reference);
            }
        }

        for reference in direct.union(&of_configs).cloned() {
            let is_changed = match reference.strip_prefix("Workspace/") {
                Some(name) if self.removes(namespace, name) => true,
                // A dependency that is added with this manifest has no outputs yet.
                Some(name) => {
                    let is_in = |rendering: &Rendering| rendering.workspace(namespace, name).is_some();
                    is_in(&self.head) && !self.base.as_ref().is_some_and(is_in) && !live.contains_key(name)
                }
                None => {
                    let former = self.base.as_ref().map(|base| base.objects(namespace, &reference));
                    self.head.objects(namespace, &reference) != former.unwrap_or_default()
                        && !same_objects.contains(&reference)
                }
            };
            if !is_changed {
                continue;
            }

            match self.head.config_map(namespace, &reference) {
                Some(config_map) if !of_configs.contains(&reference) => manifest.config_maps.push(config_map),
                _ => manifest.other_changes.push(reference),
            }
        }
    }
}
