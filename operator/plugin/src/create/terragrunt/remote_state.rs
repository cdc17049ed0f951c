//! Converts `remote_state` to `spec.state.backend`.
//!
//! The conversion of a Terragrunt unit calls [`select`] before it reads the module, because `select` can add a file
//! with a `backend` block. It calls [`convert`] afterwards. A setting that may be a secret is *withheld*: a note names
//! the setting, but its value is not printed.

use std::collections::BTreeMap;

use super::{
    provenance::{Origins, describe},
    unit::{Unit, entries, to_argument},
    workdir::Workdir,
};
use crate::{
    create::{
        backend::{Backend, MISSING, credential_variable, is_public},
        module::RootModule,
        note::Note,
    },
    generated::is_empty,
};

/// The backends from which the operator can read a state. They are the values of `spec.state.backend.type`.
const READABLE: [&str; 6] = ["s3", "gcs", "azurerm", "http", "kubernetes", "remote"];
const UNREADABLE: [&str; 6] = ["local", "consul", "cos", "oci", "oss", "pg"];
/// The name prefixes of the options with which Terragrunt creates the storage. Terraform does not receive these
/// options.
const BOOTSTRAP_OPTIONS: &str = "accesslogging_ bucket_sse_ disable_aws_client_checksums disable_bucket_update \
    dynamodb_table_tags enable_bucket_policy_only enable_lock_table_ssencryption gcs_bucket_labels location project \
    s3_bucket_tags skip_accesslogging_ skip_bucket_";

/// Returns the type of the backend if `remote_state` takes effect. Where necessary, it adds a file with an empty
/// `backend` block in place of the file that Terragrunt generates.
pub(super) fn select(unit: &Unit, workdir: &mut Workdir, notes: &mut Vec<Note>) -> Option<&'static str> {
    let block = &unit.rendered["remote_state"];
    let ty = READABLE
        .into_iter()
        .chain(UNREADABLE)
        .find(|ty| block["backend"] == *ty)?;

    if let Some(path) = unit.public_text(&["remote_state", "generate", "path"]) {
        let path = path.trim_start_matches("./");
        let is_skipped = block["generate"]["if_exists"] == "skip";
        if is_skipped && workdir.contains(path) {
            return None;
        }

        // Terragrunt's generated file may replace the module's own backend block. That is possible if the module has a
        // file with this path, if the module's files are unknown, or if the path names an override file. The Workspace
        // then gets an empty block at that path, and `convert` supplies the settings.
        let may_replace = workdir.contains(path) || workdir.module.is_none() || path.contains("override.");
        // A backend that the operator cannot read always gets a block. That block stops the operator from managing the unit
        // with an empty state.
        if (may_replace && !is_skipped) || UNREADABLE.contains(&ty) {
            let text = if path.ends_with(".json") {
                serde_json::json!({"terraform": {"backend": {ty: {}}}}).to_string()
            } else {
                format!("terraform {{\n  backend \"{ty}\" {{}}\n}}\n")
            };
            workdir.add(path, text, notes);
        }
    }

    if !is_empty(&block["encryption"]) {
        notes.push(Note::need(
            "unencrypted state",
            "remote_state encrypts the state, so Ashlar cannot read it. Decrypt it with OpenTofu first. A replica \
             is not encrypted either.",
        ));
    }
    Some(ty)
}

/// The type of a `backend` block in a generated file, even if the file is withheld.
pub(super) fn generated_type(unit: &Unit) -> Option<&'static str> {
    let mut blocks = entries(&unit.rendered["generate"]).filter(|(_, block)| block["disable"] != true);
    blocks.find_map(|(_, block)| {
        let contents = block["contents"].as_str()?;
        READABLE
            .into_iter()
            .find(|ty| contents.contains(&format!("backend \"{ty}\"")))
    })
}

/// Builds the backend's settings. `selected` is the result of [`select`], and `withheld` has the arguments that were removed
/// from a generated `backend` block.
pub(super) fn convert(
    unit: &Unit,
    selected: Option<&str>,
    mut withheld: BTreeMap<String, Origins>,
    module: &mut RootModule,
    notes: &mut Vec<Note>,
) -> Backend {
    if let Some(selected) = selected {
        module.backend = Some(selected.to_owned());
    }
    let Some(ty) = module.backend.as_deref().filter(|ty| READABLE.contains(ty)) else {
        return Backend::default();
    };

    let mut backend = Backend {
        ty: selected.map(str::to_owned),
        ..Backend::default()
    };
    if selected.is_some() {
        copy_settings(unit, ty, &mut backend, &mut withheld);
    }
    explain_withheld(ty, withheld, &mut backend, notes);
    backend
}

/// Adds each setting of `remote_state.config` to the backend if it is public, and otherwise to `withheld`.
fn copy_settings(unit: &Unit, ty: &str, backend: &mut Backend, withheld: &mut BTreeMap<String, Origins>) {
    for (name, value) in entries(&unit.rendered["remote_state"]["config"]) {
        let is_bootstrap_option = BOOTSTRAP_OPTIONS
            .split(' ')
            .any(|option| name.starts_with(option));
        if value.is_null() || is_bootstrap_option {
            continue;
        }

        let provenance = unit.provenance(&["remote_state", "config", name]);
        let text = to_argument(value);
        let name = if name == "lock_table" {
            "dynamodb_table"
        } else {
            name
        };
        if provenance.is_public() && (text.is_empty() || is_public(ty, name, &text)) {
            backend.settings.insert(name.to_owned(), text);
        } else {
            withheld.insert(name.to_owned(), provenance.origins);
        }
    }
}

/// Reports each withheld setting in a note. A setting that was withheld because of its origins also gets a placeholder,
/// unless it is a credential.
fn explain_withheld(
    ty: &str,
    withheld: BTreeMap<String, Origins>,
    backend: &mut Backend,
    notes: &mut Vec<Note>,
) {
    let mut names = Vec::new();
    let mut causes = Origins::new();
    for (name, origins) in withheld {
        if let Some(variable) = credential_variable(ty, &name) {
            notes.push(Note::info(format!(
                "The backend setting {name} is a credential. Store it in a Secret under the key {variable}, and pass --env-from SECRET."
            )));
        } else if origins.is_empty() {
            notes.push(Note::need(
                format!("backend: {name}"),
                format!(
                    "The backend setting {name} was omitted, because it may contain a credential or name a file on \
                     this machine. If the operator needs it, add it to spec.state.backend.config."
                ),
            ));
        } else {
            // Without the setting, the backend could select another state or ignore its lock.
            backend.settings.insert(name.clone(), MISSING.to_owned());
            names.push(name);
            causes.extend(origins);
        }
    }

    if !names.is_empty() {
        notes.push(Note::info(format!(
            "These backend settings were not converted, because they depend on {}: {}.",
            describe(&causes),
            names.join(", ")
        )));
    }
}
