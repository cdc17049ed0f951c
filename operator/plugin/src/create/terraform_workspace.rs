//! Finds the signs that a module has several Terraform workspaces. The right one must be chosen when the Workspace is
//! created, because `spec.terraformWorkspace` cannot be changed later.
//!
//! `create` turns a sign into a note that asks for `--terraform-workspace`. With `--recursive`, it may guess the
//! workspace from the name of the environment instead.

use std::{env, fs};

use ashlar_command::terraform::data_dir;

use super::{
    answer::{Answer, asked},
    backend,
    checkout::{Checkout, file_name, parent},
    evidence::{Basis, Choice},
    note::Note,
    stack::Stack,
    values::Assignments,
};

/// A sign that a module uses Terraform workspaces.
pub(super) enum WorkspaceHint {
    /// The module uses HCP Terraform without naming one workspace there, so it has no default workspace.
    Required,
    /// The module or its directory shows the use of workspaces. The text is a clause that describes the evidence.
    Module(String),
    /// The path of a script that selects a workspace, possibly for another module.
    Script(String),
    /// The path of a document outside the module that describes that.
    Document(String),
}

impl WorkspaceHint {
    /// Returns the strongest sign, if there is any. `backend` has the values of the backend's arguments.
    pub(super) fn find(stack: &Stack, backend: &Assignments) -> Option<Self> {
        let Stack { checkout, module, .. } = stack;
        match stack.environment.evidence.get(&Choice::TerraformWorkspace) {
            Some(evidence) if evidence.basis == Basis::Open => {
                return Some(Self::Module(evidence.reason.clone()));
            }
            Some(_) => return None,
            None => {}
        }
        if backend::uses_hcp(module) {
            return (!backend.contains_key("workspaces.name")).then_some(Self::Required);
        }

        let argument = ["workspace_key_prefix", "workspace_dir"]
            .into_iter()
            .find(|name| backend.contains_key(*name));
        let evidence = if let Some(name) = selected(checkout) {
            format!("the checkout has selected the workspace {name:?}")
        } else if module.reads_workspace {
            "the module uses terraform.workspace".to_owned()
        } else if let Some(argument) = argument {
            format!("the backend sets {argument}")
        } else if checkout.directory.join("terraform.tfstate.d").is_dir() {
            "the module has a terraform.tfstate.d directory".to_owned()
        } else if checkout.directory.join(data_dir()).join("environment").is_file() {
            "the checkout has switched between workspaces".to_owned()
        } else {
            let selecting = || stack.scripts.iter().filter(|script| script.selects_workspace);
            let script =
                selecting().find(|script| !script.is_document || parent(&script.path) == checkout.path);
            let document = || Some(Self::Document(selecting().next()?.path.clone()));
            return script
                .map(|script| Self::Script(script.path.clone()))
                .or_else(document);
        };
        Some(Self::Module(evidence))
    }

    pub(super) fn note(&self) -> Note {
        let advice = "Pass --terraform-workspace with a name from \
                      `terraform workspace list`, which may be `default`. It cannot be changed later.";
        let (text, reason) = match self {
            Self::Required => (
                "The module does not name one workspace of HCP Terraform. Pass --terraform-workspace with a name from \
                 `terraform workspace list`. It cannot be changed later."
                    .to_owned(),
                "the module names no workspace of HCP Terraform".to_owned(),
            ),
            Self::Module(evidence) => (format!("There may be several workspaces: {evidence}. {advice}"), evidence.clone()),
            Self::Script(file) => (format!("{file} selects a workspace. {advice}"), format!("{file} selects a workspace")),
            Self::Document(file) => return Note::info(format!("{file} mentions workspaces. {advice}")),
        };
        Note::need("--terraform-workspace", text)
            .opens(Choice::TerraformWorkspace, reason)
            .answered_by(Answer::Selection(asked(
                "--terraform-workspace",
                "",
                "WORKSPACES",
            )))
    }
}

/// The workspace that Terraform would use in this directory, unless it is `default`.
pub(super) fn selected(checkout: &Checkout) -> Option<String> {
    let recorded = || fs::read_to_string(checkout.directory.join(data_dir()).join("environment")).ok();
    let name = env::var("TF_WORKSPACE")
        .ok()
        .filter(|name| !name.is_empty())
        .or_else(recorded)?;
    let name = name.trim();
    (!name.is_empty() && name != "default").then(|| name.to_owned())
}

/// The name of an environment's workspace in HCP Terraform, if the repository declares it with the `tfe` provider.
pub(super) fn declared(checkout: &Checkout, environment: &str) -> Option<String> {
    let search = [
        "grep",
        "--no-color",
        "-hIE",
        "--all-match",
        "-e",
        "tfe_",
        "-e",
        "name *= *\"",
        "--",
        "*.tf",
    ];
    let lines = checkout.at("").git(&search)?;

    let module = file_name(&checkout.path);
    [
        format!("{module}-{environment}"),
        format!("{environment}-{module}"),
    ]
    .into_iter()
    .find(|name| lines.contains(&format!("= \"{name}\"")))
}
