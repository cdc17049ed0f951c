//! Finds the signs that a module has several Terraform workspaces. The right one must be chosen when the Workspace is
//! created, because `spec.terraformWorkspace` cannot be changed later.
//!
//! `create` turns a sign into a note that asks for `--terraform-workspace`. With `--recursive`, it may guess the
//! workspace from the name of the environment instead.

use std::{env, fs};

use ashlar_command::terraform::data_dir;

use super::{
    backend,
    checkout::{Checkout, file_name},
    module::RootModule,
    note::Note,
    values::Assignments,
};

/// A command, or the setting of a tool such as Atlantis, that selects a workspace.
const SELECTION: &str = "(terraform|tofu).* workspace +(select|new)|TF_WORKSPACE|^[ -]*workspace: *[^ ]";
const SCRIPTS: &str = "*.md *.mk *.ps1 *.sh *.yaml *.yml *.envrc *Jenkinsfile *Makefile *justfile";

/// A sign that a module uses Terraform workspaces.
pub(super) enum WorkspaceHint {
    /// The module uses HCP Terraform without naming one workspace there, so it has no default workspace.
    Required,
    /// The module or its directory shows the use of workspaces. The text is a sentence that describes the evidence.
    Module(String),
    /// The path of a script or document that selects a workspace, possibly for another module.
    Script(String),
}

impl WorkspaceHint {
    /// Returns the strongest sign, if there is any. `backend` has the values of the backend's arguments.
    pub(super) fn find(checkout: &Checkout, module: &RootModule, backend: &Assignments) -> Option<Self> {
        if backend::uses_hcp(module) {
            return (!backend.contains_key("workspaces.name")).then_some(Self::Required);
        }

        let argument = ["workspace_key_prefix", "workspace_dir"]
            .into_iter()
            .find(|name| backend.contains_key(*name));
        let evidence = if let Some(name) = selected(checkout) {
            format!("The checkout has selected the workspace {name:?}")
        } else if module.reads_workspace {
            "The module uses terraform.workspace".to_owned()
        } else if let Some(argument) = argument {
            format!("The backend sets {argument}")
        } else if checkout.directory.join("terraform.tfstate.d").is_dir() {
            "The module has a terraform.tfstate.d directory".to_owned()
        } else if checkout.directory.join(data_dir()).join("environment").is_file() {
            "The checkout has switched between workspaces".to_owned()
        } else {
            let mut arguments = vec!["grep", "--no-color", "-lIzE", SELECTION, "--"];
            arguments.extend(SCRIPTS.split(' '));
            let files = checkout.at("").git(&arguments)?;
            return files.split('\0').next().map(|file| Self::Script(file.to_owned()));
        };
        Some(Self::Module(evidence))
    }

    pub(super) fn note(&self) -> Note {
        let advice = "Unless the state is in the default workspace, pass --terraform-workspace with a name from \
                      `terraform workspace list`. It cannot be changed later.";
        match self {
            Self::Required => Note::need(
                "--terraform-workspace",
                "The module does not name one workspace of HCP Terraform. Pass --terraform-workspace with a name from \
                 `terraform workspace list`. It cannot be changed later.",
            ),
            Self::Module(evidence) => Note::need("--terraform-workspace", format!("{evidence}. {advice}")),
            Self::Script(file) => Note::info(format!("{file} mentions workspaces. {advice}")),
        }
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
