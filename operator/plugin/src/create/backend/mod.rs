//! Derives `spec.state.backend`. A setting enters the manifest only if it is known not to be a credential.
//!
//! - `arguments`: the arguments of each type of backend, and which of them are credentials.
//! - `supplied`: the settings that a backend can get from the rest of the Workspace, such as `spec.env`.
//! - `missing`: the notes about what the operator still needs to read the state.
//! - `invalid`: the note about arguments that the operator would reject.
//! - `hcp`: the notes for HCP Terraform.

mod arguments;
mod hcp;
mod invalid;
mod missing;
mod supplied;

use std::collections::BTreeMap;

use anyhow::{bail, ensure};
use ashlar_port::HCP_HOSTNAME;
use serde_json::{Value as Json, json};

use self::arguments::{BACKENDS, arguments};
use super::{
    checkout::Checkout,
    module::RootModule,
    note::Note,
    values::{Assignments, backend_assignments, setting_assignments, text},
};
use crate::generated::compact;

pub(super) use self::{
    arguments::{
        MISSING, accepts_all, check_setting, credential_variable, is_complete, is_public, is_readable,
        selects_state,
    },
    hcp::uses_hcp,
    supplied::Supplied,
};

/// The start of the `--backend-config` option that stands for a generated backend block. No backend has such an argument.
pub(super) const TYPE_OPTION: &str = "type=";

/// The partial configuration that completes the backend block.
#[derive(Clone, Default, PartialEq, Eq)]
pub(super) struct Backend {
    /// The type of the backend. Set only if the module has no backend block, because Terragrunt or a script generates it.
    pub(super) ty: Option<String>,
    pub(super) files: Vec<String>,
    pub(super) settings: BTreeMap<String, String>,
}

impl Backend {
    /// Adds each `--backend-config` option, which is either `NAME=VALUE` or a file.
    pub(super) fn add_options(
        &mut self,
        checkout: &Checkout,
        module: &RootModule,
        options: &[String],
    ) -> anyhow::Result<()> {
        for (index, option) in options.iter().enumerate() {
            let Some(arguments) = arguments(module.backend.as_deref()) else {
                bail!(
                    "--backend-config needs a committed backend block of the type s3, gcs, azurerm, http, \
                     kubernetes or remote, or a cloud block. If a script generates the block, also pass --backend-config type=TYPE."
                );
            };
            if let Some(ty) = option.strip_prefix(TYPE_OPTION) {
                ensure!(
                    ty == arguments.backend,
                    "--backend-config {TYPE_OPTION}: the module has a {} backend.",
                    arguments.backend
                );
                self.ty = Some(ty.to_owned());
            } else if let Some((name, value)) = option.split_once('=') {
                arguments.check_public(name.trim(), value, index + 1)?;
                self.settings.insert(name.trim().to_owned(), value.to_owned());
            } else {
                let file = checkout.locate("--backend-config", option)?;
                // In Terraform, the last option wins. In a Workspace, a setting overrides every file, so an earlier setting
                // must be removed if this file assigns it too.
                let overridden = backend_assignments(checkout, &file)?;
                self.settings.retain(|name, _| !overridden.contains_key(name));
                self.files.push(file);
            }
        }
        Ok(())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.files.is_empty() && self.settings.is_empty()
    }

    /// The values of the settings that select one state among others.
    pub(super) fn location_settings(&self) -> impl Iterator<Item = &String> {
        self.settings
            .iter()
            .filter(|(name, _)| is_location(name))
            .map(|(_, value)| value)
    }

    /// Returns `spec.state`.
    pub(super) fn state(&self, module: &RootModule, notes: &mut Vec<Note>) -> Json {
        if !is_readable(module.backend.as_deref()) {
            notes.push(Note::need("a copy of the state", format!(
                "The operator cannot read the {} backend, so the Workspace starts with an empty state. If \
                 the resources exist, copy their state with `ashlar state push` before you set spec.mode to \
                 Manage.",
                module.backend.as_deref().unwrap_or("local")
            )));
            return Json::Null;
        }

        let backend = compact([
            ("type", json!(self.ty)),
            ("configFiles", json!(self.files)),
            ("config", json!(self.settings)),
        ]);
        json!({"backend": backend})
    }

    /// Applies the files and settings to the arguments of the block.
    pub(super) fn complete(
        &self,
        checkout: &Checkout,
        mut values: Assignments,
    ) -> anyhow::Result<Assignments> {
        let files = self.files.iter().map(|file| backend_assignments(checkout, file));
        let settings = self
            .settings
            .iter()
            .map(|(name, value)| Ok(setting_assignments(name, value)));
        for assigned in files.chain(settings) {
            let assigned = assigned?;
            // A new value for `workspaces` replaces the whole block, including the attributes that it does not set.
            if assigned.contains_key("workspaces") {
                values.retain(|name, _| !name.starts_with("workspaces."));
            }
            values.extend(assigned);
        }

        // An empty value removes the argument.
        values.retain(|_, value| value.as_deref() != Some(""));
        Ok(values)
    }
}

/// Whether an argument is part of the state's location in some type of backend.
pub(super) fn is_location(name: &str) -> bool {
    BACKENDS.iter().any(|backend| backend.locates(name))
}

/// Whether the settings select a state, and supply every part of its location that the backend block lacks.
pub(super) fn is_located_by(module: &RootModule, backend: &Backend) -> bool {
    let is_set = |name: &&str| {
        backend.settings.contains_key(*name)
            || module
                .backend_arguments
                .get(*name)
                .is_some_and(|value| value.as_deref() != Some(""))
    };
    backend.location_settings().next().is_some()
        && arguments(module.backend.as_deref()).is_some_and(|arguments| arguments.required.iter().all(is_set))
}

/// Returns a key that identifies the selected state, or `None` if the arguments select no state yet.
///
/// Two stacks, which are deployments of a root module, have equal keys if they select the same state. An argument that
/// comes from an environment variable is assumed to be the same for all stacks. The key can contain a credential, so it
/// must not be printed.
pub(super) fn location(module: &RootModule, values: &Assignments, workspace: Option<&str>) -> Option<String> {
    let get = |name| text(values, name).filter(|value| *value != MISSING);
    let workspace = workspace.filter(|name| *name != "default");
    let name = workspace.unwrap_or("default");

    Some(match module.backend.as_deref()? {
        "s3" => {
            let prefix = get("workspace_key_prefix").unwrap_or("env:");
            let directory = workspace
                .map(|name| format!("{prefix}/{name}/"))
                .unwrap_or_default();
            format!("s3 {} {directory}{}", get("bucket")?, get("key")?)
        }
        "gcs" => format!(
            "gcs {} {}/{name}",
            get("bucket")?,
            get("prefix").unwrap_or_default().trim_matches('/')
        ),
        "azurerm" => {
            let suffix = workspace.map(|name| format!("env:{name}")).unwrap_or_default();
            format!(
                "azurerm {} {} {}{suffix}",
                get("storage_account_name")?,
                get("container_name")?,
                get("key")?
            )
        }
        "http" => format!("http {}", get("address").unwrap_or_default()),
        "kubernetes" => format!(
            "kubernetes {} {name}-{}",
            get("namespace").unwrap_or("default"),
            get("secret_suffix")?
        ),
        "cloud" | "remote" => {
            let prefix = get("workspaces.prefix").unwrap_or_default();
            let name = get("workspaces.name").or(workspace)?;
            let name = name.strip_prefix(prefix).unwrap_or(name);
            let host = get("hostname").unwrap_or(HCP_HOSTNAME);
            format!(
                "hcp {host} {} {prefix}{name}",
                get("organization").unwrap_or_default()
            )
            .to_lowercase()
        }
        _ => return None,
    })
}
