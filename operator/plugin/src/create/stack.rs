//! A *stack* is a root module or Terragrunt unit with the settings that select one of its states. Each stack becomes
//! one Workspace.

use std::rc::Rc;

use anyhow::ensure;
use ashlar_api::{Workspace, escape_line};
use ashlar_command::manifest::bullets;
use kube::Resource;
use serde_json::{Value as Json, json};

use super::{
    backend::Supplied,
    checkout::Checkout,
    credentials::CredentialArgs,
    environment::{Environment, EnvironmentArgs},
    evidence::{Choice, Decision, Evidence},
    module::RootModule,
    needs::Checklist,
    note::Note,
    survey::Script,
    terraform_workspace::WorkspaceHint,
    values::{Assignments, assignments, text},
};
use crate::generated::{self, compact, workspace_violations};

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
    /// The scripts and documents that may concern the stack, from the nearest to the farthest.
    pub(super) scripts: Vec<Rc<Script>>,
}

impl Stack {
    pub(super) fn new(
        checkout: &Checkout,
        module: RootModule,
        git: &Json,
        environment: Environment,
        scripts: Vec<Rc<Script>>,
    ) -> Self {
        Self {
            checkout: checkout.clone(),
            module,
            source: compact([("git", git.clone()), ("path", json!(checkout.path))]),
            environment,
            variables: Vec::new(),
            depends_on: Vec::new(),
            env: Vec::new(),
            scripts,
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
            ..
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
        let mut state = environment.backend.state(module, notes);
        if let encryption @ Json::Object(_) = credentials.encryption() {
            state["encryption"] = encryption;
        }

        let supplied = Supplied {
            namespace,
            env: &env,
            has_provider_config: !credentials.provider_config.is_empty(),
        };
        notes.extend(supplied.missing(self, &backend, notes));
        notes.extend(self.invalid_backend()?);
        let files = module.with_automatic(&self.checkout, &environment.variable_files);
        let checklist = Checklist {
            stack: self,
            credentials,
            env: &env,
            assigned: assignments(&self.checkout, files)?,
        };
        notes.extend(checklist.notes(notes));
        notes.extend(module.dialect_note());
        notes.extend(module.pin_note());

        let variables_from = credentials
            .variable_secrets()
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

        let is_noted = notes.iter().any(|note| note.is_about(Choice::TerraformWorkspace));
        if chosen.is_none()
            && !is_noted
            && let Some(hint) = WorkspaceHint::find(self, backend)
        {
            notes.push(hint.note());
        }
        Ok(chosen.map(str::to_owned))
    }

    /// Each choice with its evidence. `notes` are those of the finished Workspace.
    pub(super) fn decisions(&self, notes: &[Note]) -> Vec<Decision> {
        let Self {
            module, environment, ..
        } = self;
        let settings = environment
            .backend
            .settings
            .keys()
            .map(|name| format!("{name}=..."));
        let backend: Vec<_> = environment
            .backend
            .files
            .iter()
            .cloned()
            .chain(settings)
            .collect();
        let list = |items: &[String]| {
            if items.is_empty() {
                "none".to_owned()
            } else {
                items.join(", ")
            }
        };
        let named = text(&module.backend_arguments, "workspaces.name");

        let choices = [
            (
                Choice::Dialect,
                module.dialect.name().to_owned(),
                module.dialect_evidence.clone(),
            ),
            (
                Choice::Backend,
                list(&backend),
                Evidence::declared(if module.backend.is_some() {
                    "the module's backend block"
                } else {
                    "the module has no backend block"
                }),
            ),
            (
                Choice::VariableFiles,
                list(&environment.variable_files),
                Evidence::inferred("no other file within reach sets the module's variables"),
            ),
            (
                Choice::TerraformWorkspace,
                environment
                    .terraform_workspace
                    .as_deref()
                    .or(named)
                    .unwrap_or("default")
                    .to_owned(),
                match named {
                    Some(_) => Evidence::declared("the module's backend block"),
                    None => Evidence::inferred("no sign of other workspaces"),
                },
            ),
        ];
        let decide = |(choice, value, default)| {
            let open = notes
                .iter()
                .flat_map(|note| &note.open)
                .find(|(open, _)| *open == choice);
            let evidence = open
                .map(|(_, reason)| Evidence::open(reason))
                .or_else(|| environment.evidence.get(&choice).cloned());
            Decision {
                choice,
                value,
                evidence: evidence.unwrap_or(default),
            }
        };
        choices.into_iter().map(decide).collect()
    }
}

/// Formats a manifest, with its decisions as a comment.
pub(super) fn render(workspace: &Json, decisions: &[Decision]) -> String {
    let comments: String = decisions
        .iter()
        .map(|decision| format!("# {}\n", escape_line(&decision.to_string())))
        .collect();
    generated::render(workspace).replacen("---\n", &format!("---\n{comments}"), 1)
}
