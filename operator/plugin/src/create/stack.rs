//! A *stack* is a root module or Terragrunt unit with the settings that select one of its states. Each stack becomes
//! one Workspace.

use std::collections::BTreeMap;

use anyhow::ensure;
use ashlar_api::Workspace;
use ashlar_command::manifest::bullets;
use kube::Resource;
use serde_json::{Value as Json, json};

use super::{
    backend::Supplied,
    checkout::Checkout,
    credentials::CredentialArgs,
    environment::{Environment, EnvironmentArgs},
    module::RootModule,
    note::{Note, abridge},
    terraform_workspace::WorkspaceHint,
    values::{Assignments, assignments, text},
};
use crate::generated::{compact, workspace_violations};

/// Everything that goes into one Workspace, apart from its name and the credential options.
pub(super) struct Stack {
    /// The directory of the module, or that of a Terragrunt unit whose module is in another repository.
    pub(super) checkout: Checkout,
    pub(super) module: RootModule,
    /// The value of `spec.source`.
    pub(super) source: Json,
    pub(super) environment: Environment,
    /// The entries of `spec.variables`, for the inputs of a Terragrunt unit.
    pub(super) variables: Vec<Json>,
    /// The entries of `spec.dependsOn`, for the dependencies of a Terragrunt unit.
    pub(super) depends_on: Vec<Json>,
    /// Entries of `spec.env`. A command-line option overrides an entry with the same name.
    pub(super) env: Vec<Json>,
}

impl Stack {
    pub(super) fn new(checkout: &Checkout, module: RootModule, git: &Json, environment: Environment) -> Self {
        Self {
            checkout: checkout.clone(),
            module,
            source: compact([("git", git.clone()), ("path", json!(checkout.path))]),
            environment,
            variables: Vec::new(),
            depends_on: Vec::new(),
            env: Vec::new(),
        }
    }

    /// Applies the command-line options to the stack of a Terragrunt unit. As in Terragrunt, a variable file overrides
    /// the unit's inputs, so the inputs that the added files set are removed.
    pub(super) fn add_options(&mut self, args: &EnvironmentArgs) -> anyhow::Result<()> {
        let own_files = self.environment.variable_files.len();
        self.environment.add_options(&self.checkout, &self.module, args)?;

        let assigned = assignments(&self.checkout, &self.environment.variable_files[own_files..])?;
        self.variables
            .retain(|variable| !assigned.keys().any(|name| variable["name"] == *name));
        Ok(())
    }

    /// The arguments of the backend, from its block, files and settings.
    pub(super) fn backend_values(&self) -> anyhow::Result<Assignments> {
        let Environment {
            variable_files,
            backend,
            terraform_workspace,
        } = &self.environment;
        let workspace = terraform_workspace.as_deref().unwrap_or("default");
        let block = self
            .module
            .backend_block(&self.checkout, variable_files, workspace)?;
        backend.complete(&self.checkout, block)
    }

    /// Returns the Workspace's manifest. Adds a note for the user about anything that is still missing, such as a
    /// variable or a credential.
    pub(super) fn workspace(
        &self,
        name: &str,
        namespace: Option<&str>,
        credentials: &CredentialArgs,
        notes: &mut Vec<Note>,
    ) -> anyhow::Result<Json> {
        let Self {
            module, environment, ..
        } = self;
        let mut env = credentials.env()?;
        let backend = self.backend_values()?;
        for entry in &self.env {
            let name = entry["name"].as_str().unwrap_or_default();
            env.entry(name.to_owned()).or_insert_with(|| entry.clone());
        }

        let terraform_workspace = self.terraform_workspace(&backend, notes)?;
        notes.extend(self.missing_variables(credentials, &env)?);
        let state = environment.backend.state(module, notes);
        let supplied = Supplied {
            namespace,
            env: &env,
            has_provider_config: !credentials.provider_config.is_empty(),
        };
        notes.extend(supplied.missing(module, &backend));
        notes.extend(credentials.missing(module, &env));
        notes.extend(module.pin_note());

        let variables_from = credentials
            .vars_from
            .iter()
            .map(|name| json!({"kind": "Secret", "name": name}));
        let spec = compact([
            ("mode", json!("PlanOnly")),
            ("dialect", json!(module.dialect.name())),
            ("requiredVersion", json!(module.pin_note().map(|_| "Warn"))),
            ("source", self.source.clone()),
            ("dependsOn", json!(self.depends_on)),
            ("terraformWorkspace", json!(terraform_workspace)),
            ("variableFiles", json!(environment.variable_files)),
            ("variables", json!(self.variables)),
            ("variablesFrom", variables_from.collect()),
            ("state", state),
            ("env", env.into_values().collect()),
            ("serviceAccountName", json!(credentials.service_account)),
            ("credentialFiles", credentials.files()),
            ("providers", credentials.providers()),
        ]);
        let metadata = compact([("name", json!(name)), ("namespace", json!(namespace))]);
        let workspace = json!({
            "apiVersion": Workspace::api_version(&()), "kind": "Workspace", "metadata": metadata, "spec": spec,
        });

        let violations = workspace_violations(&workspace);
        ensure!(
            violations.is_empty(),
            "The Workspace would be invalid:{}",
            bullets(&violations)
        );
        Ok(workspace)
    }

    /// Returns `spec.terraformWorkspace`. If none was chosen although the module seems to use workspaces, adds a note.
    fn terraform_workspace(
        &self,
        backend: &Assignments,
        notes: &mut Vec<Note>,
    ) -> anyhow::Result<Option<String>> {
        let chosen = self.environment.terraform_workspace.as_deref();
        let is_cloud = self.module.backend.as_deref() == Some("cloud");
        if is_cloud && let Some(name) = text(backend, "workspaces.name") {
            ensure!(
                chosen.is_none_or(|chosen| chosen == name),
                "The cloud block names the workspace {name:?}. Omit --terraform-workspace."
            );
            return Ok(Some(name.to_owned()));
        }

        if chosen.is_none()
            && let Some(hint) = WorkspaceHint::find(&self.checkout, &self.module, backend)
        {
            notes.push(hint.note());
        }
        Ok(chosen.map(str::to_owned))
    }

    fn missing_variables(
        &self,
        credentials: &CredentialArgs,
        env: &BTreeMap<String, Json>,
    ) -> anyhow::Result<Option<Note>> {
        let mut unset = self
            .module
            .unset_variables(&self.checkout, &self.environment.variable_files)?;
        unset.retain(|name| {
            !env.contains_key(&format!("TF_VAR_{name}"))
                && !self.variables.iter().any(|set| set["name"] == *name)
        });
        if unset.is_empty() {
            return Ok(None);
        }

        let advice = if credentials.vars_from.is_empty() {
            "Pass --var-file or --vars-from, or add spec.variables."
        } else {
            "The Secrets in --vars-from must have these keys."
        };
        Ok(Some(Note::need(
            format!("variables: {}", abridge(&unset)),
            format!(
                "No file sets these required variables: {}. {advice}",
                unset.join(", ")
            ),
        )))
    }
}
