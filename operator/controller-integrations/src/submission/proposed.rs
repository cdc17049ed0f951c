//! Derives the Workspace that a PlanRequest plans. Pure.
//!
//! The *live* Workspace is the one in the cluster. Without one, the request's manifest describes a *new* Workspace.

use ashlar_api::{
    PlanRequest, PreviewIdentity, PreviewSettings, ProposedConfigMap, ProposedManifest, ProviderSettings,
    Reason, StateSettings, Workspace, WorkspaceSpec,
};
use ashlar_controller_reconciler::{policy::Problem, workspace::proposal::Author};
use ashlar_report::removal::rename_note;
use kube::ResourceExt;

const NEW: &str = "The Workspace is new, so it was planned with an empty state.";

pub(crate) struct ProposedWorkspace {
    /// The live Workspace with the edits that can be planned, or the new one.
    pub(crate) workspace: Workspace,
    pub(crate) is_new: bool,
    /// The request's ConfigMaps that supply only variables or source files.
    pub(crate) config_maps: Vec<ProposedConfigMap>,
    pub(crate) not_previewed: Vec<String>,
    pub(crate) notes: Vec<String>,
}

impl ProposedWorkspace {
    pub(crate) fn of(request: &PlanRequest, live: Option<&Workspace>) -> Result<Self, Problem> {
        let name = request.spec.workspace.as_deref().unwrap_or_default();
        if live.is_some_and(|live| live.metadata.deletion_timestamp.is_some()) {
            let message = format!("Workspace {name:?} is being deleted. Try again when it is gone.");
            return Err(Problem::new(Reason::InputMissing, message));
        }

        let mut proposed = match (live, &request.spec.manifest) {
            (Some(live), Some(manifest)) => Self::edited(live, manifest),
            (Some(live), None) => Self::unchanged(live.clone()),
            (None, Some(manifest)) => Self::new(request, name, manifest),
            (None, None) => {
                let message = format!("Workspace {name:?} does not exist. Pass its manifest with -f.");
                return Err(Problem::new(Reason::InputMissing, message));
            }
        };
        if let Some(manifest) = &request.spec.manifest {
            proposed.add_objects(manifest);
        }
        Ok(proposed)
    }

    /// Whose code the preview runs.
    pub(crate) fn author(&self, request: &PlanRequest) -> Author {
        let spec = &request.spec;
        let is_editor = if self.is_new {
            spec.can_create
        } else {
            spec.can_edit
        };
        if is_editor {
            Author::Trusted
        } else {
            Author::Submitter
        }
    }

    /// Whether the spec has an identity for previews that this author may use. The manifest of a new Workspace could name
    /// any account.
    pub(crate) fn has_preview_identity(&self, author: Author) -> bool {
        let settings = self.workspace.spec.pull_requests.as_ref();
        settings.is_some_and(PreviewSettings::has_own_identity) && (!self.is_new || author == Author::Trusted)
    }

    /// Plans with the identity that a Repository names. A new Workspace loses its execution settings and its providers' credentials.
    /// The Repository's account must be able to read those of its source and modules.
    pub(crate) fn use_identity(&mut self, identity: PreviewIdentity) {
        let spec = &mut self.workspace.spec;
        if self.is_new {
            spec.service_account_name = Some(identity.service_account_name.clone());
            spec.providers = Some(ProviderSettings {
                config_refs: identity.config_refs.clone(),
                ..ProviderSettings::default()
            });
            spec.env.retain(|variable| variable.name.starts_with("TF_VAR_"));
            spec.credential_files.clear();
            spec.execution = None;
        }

        let account = &identity.service_account_name;
        self.notes.push(format!(
            "The plan used the Repository's ServiceAccount {account}."
        ));
        let settings = spec.pull_requests.get_or_insert_default();
        settings.service_account_name = Some(identity.service_account_name);
        settings.config_refs = identity.config_refs;
    }

    fn unchanged(workspace: Workspace) -> Self {
        Self {
            workspace,
            is_new: false,
            config_maps: Vec::new(),
            not_previewed: Vec::new(),
            notes: Vec::new(),
        }
    }

    fn edited(live: &Workspace, manifest: &ProposedManifest) -> Self {
        let effect = manifest.effect_on(&live.spec);
        let in_spec = |fields: &[String]| Vec::from_iter(fields.iter().map(|field| format!("spec.{field}")));

        let mut proposed = Self::unchanged(live.clone());
        proposed.not_previewed = in_spec(&effect.not_previewed);
        if !effect.inert.is_empty() {
            let fields = in_spec(&effect.inert).join(", ");
            proposed
                .notes
                .push(format!("These edits do not affect the plan: {fields}."));
        }

        // Previews replace these variables, so their new values do not reach the plan.
        for replaced in live
            .spec
            .pull_requests
            .iter()
            .flat_map(|settings| &settings.variables)
        {
            let find = |spec: &'_ WorkspaceSpec| {
                spec.variables
                    .iter()
                    .find(|variable| variable.name == replaced.name)
                    .cloned()
            };
            if find(&live.spec) != find(&effect.spec) {
                proposed
                    .not_previewed
                    .push(format!("spec.variables[{}]", replaced.name));
            }
        }

        if manifest.name != live.name_any() {
            if Workspace::new(&manifest.name, manifest.spec.clone()).shares_state_with(live) {
                proposed
                    .notes
                    .push(rename_note(live, &manifest.name, &manifest.spec));
            } else {
                proposed.not_previewed.push("metadata.name".to_owned());
            }
        }

        proposed.workspace.spec = effect.spec;
        proposed
    }

    /// The request's UID stands in for the Workspace's, and selects a state that cannot exist.
    fn new(request: &PlanRequest, name: &str, manifest: &ProposedManifest) -> Self {
        let uid = request.uid().unwrap_or_default();
        let spec = WorkspaceSpec {
            state: Some(StateSettings {
                secret_suffix: Some(format!("{uid}-request")),
                ..StateSettings::default()
            }),
            apply_identity: None,
            ..manifest.spec.clone()
        };
        let mut workspace = Workspace::new(name, spec);
        workspace.metadata.namespace = request.namespace();
        workspace.metadata.uid = Some(uid);

        let adopts_state = manifest.spec.backend().map(|_| "spec.state.backend");
        let invokes = manifest.spec.plan.invoke.first().map(|_| "spec.plan.invoke");
        Self {
            is_new: true,
            not_previewed: adopts_state
                .into_iter()
                .chain(invokes)
                .map(str::to_owned)
                .collect(),
            notes: vec![NEW.to_owned()],
            ..Self::unchanged(workspace)
        }
    }

    /// Selects the ConfigMaps that can be planned, and reports the other objects.
    fn add_objects(&mut self, manifest: &ProposedManifest) {
        let mut settings = self.workspace.spec.clone();
        settings.variables.clear();
        settings.variables_from.clear();
        settings.source.config_map_ref = None;
        let in_settings = settings.referenced_objects();

        for map in &manifest.config_maps {
            let object = format!("ConfigMap/{}", map.name);
            if in_settings.contains(&object) {
                self.not_previewed.push(object);
            } else {
                self.config_maps.push(map.clone());
            }
        }
        self.not_previewed.extend(manifest.other_changes.iter().cloned());
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn spec(mut fields: Value) -> WorkspaceSpec {
        fields["source"] = json!({"inline": {"files": {"main.tf": ""}}});
        serde_json::from_value(fields).unwrap()
    }

    fn request(manifest: ProposedManifest) -> PlanRequest {
        let spec = json!({"workspace": "app", "requester": "alice", "canEdit": true, "manifest": manifest});
        let mut request = PlanRequest::new("app-1", serde_json::from_value(spec).unwrap());
        request.metadata.uid = Some("uid".to_owned());
        request
    }

    #[test]
    fn a_configmap_of_a_setting_and_a_replaced_variable_are_not_previewed() {
        let from = |name: &str| json!({"configMapKeyRef": {"name": name, "key": "k"}});
        let with_token = |token: &str| {
            spec(json!({
                "env": [{"name": "ENDPOINT", "valueFrom": from("endpoints")}],
                "variables": [{"name": "size", "valueFrom": from("sizes")}, {"name": "token", "value": token}],
                "pullRequests": {"repositoryRef": {"name": "infra"}, "variables": [{"name": "token", "value": "read"}]},
            }))
        };
        let config_map = |name: &str| ProposedConfigMap {
            name: name.to_owned(),
            ..ProposedConfigMap::default()
        };
        let request = request(ProposedManifest {
            name: "app".to_owned(),
            spec: with_token("new"),
            changed_fields: vec!["variables".to_owned()],
            config_maps: vec![config_map("endpoints"), config_map("sizes")],
            ..ProposedManifest::default()
        });

        let proposed =
            ProposedWorkspace::of(&request, Some(&Workspace::new("app", with_token("old")))).unwrap();

        assert_eq!(
            proposed.not_previewed,
            ["spec.variables[token]", "ConfigMap/endpoints"]
        );
        assert_eq!(proposed.config_maps, [config_map("sizes")]);
    }

    #[test]
    fn a_new_workspace_chooses_neither_its_state_nor_an_identity_that_its_author_could_not_use() {
        let request = request(ProposedManifest {
            name: "app".to_owned(),
            spec: spec(json!({
                "serviceAccountName": "admin",
                "pullRequests": {"repositoryRef": {"name": "infra"}, "serviceAccountName": "admin"},
                "execution": {"image": "own"},
                "env": [{"name": "KEY", "value": "k"}],
                "state": {"secretSuffix": "database"},
            })),
            ..ProposedManifest::default()
        });
        let mut proposed = ProposedWorkspace::of(&request, None).unwrap();
        assert!(!proposed.has_preview_identity(proposed.author(&request)));

        proposed.use_identity(PreviewIdentity {
            service_account_name: "planner".to_owned(),
            config_refs: Vec::new(),
        });

        let text = json!(proposed.workspace.spec).to_string();
        for chosen in ["admin", "own", "KEY", "database"] {
            assert!(!text.contains(&format!("\"{chosen}\"")), "{text}");
        }
    }
}
