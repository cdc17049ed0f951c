//! Determines which value each variable gets from `inputs`, variable files and `extra_arguments`.
//!
//! This is one step in the conversion of a Terragrunt unit, and `variables` then writes the result into the Workspace.
//! A *unit* is a directory with a Terragrunt configuration. Its *rendered* configuration is the output of `terragrunt
//! render`, which has the values. Its *trace* has the *provenance* of each value, which records where the value comes
//! from.
//!
//! A value is *public* if it comes only from committed files. Any other value may be a secret, so it is *withheld*: the
//! Workspace refers to it, but does not contain it.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

use ashlar_config::parse_values_file;
use ashlar_diag::Sources;
use serde_json::{Value as Json, json};

use super::{
    paths,
    provenance::{Origin, Provenance},
    unit::{Unit, entries, strings},
    workdir::Workdir,
};
use crate::paths::is_rooted;
use crate::{
    create::{note::Note, values::is_automatic},
    generated::relative_path,
};

/// Options of Terraform that do not affect the plan.
const IRRELEVANT_OPTIONS: [&str; 10] = [
    "auto-approve",
    "compact-warnings",
    "input",
    "lock",
    "lock-timeout",
    "no-color",
    "out",
    "parallelism",
    "reconfigure",
    "upgrade",
];

/// The value of one variable.
pub(super) struct Input {
    /// The rendered value, or null if none is available. It can be a secret, so it may be printed only if it is public.
    pub(super) value: Json,
    pub(super) provenance: Provenance,
    pub(super) precedence: Precedence,
}

/// Whether a value overrides variable files, as `-var` does, or yields to them, as a `TF_VAR_` variable does.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Precedence {
    BelowFiles,
    AboveFiles,
}

/// Whether a variable file is committed and readable by all, so that the Workspace can use it.
#[derive(Clone, Copy)]
enum Visibility {
    Public,
    Private,
}

#[derive(Default)]
pub(super) struct Inputs {
    /// The variables whose final value does not come from one of the Workspace's variable files.
    pub(super) values: BTreeMap<String, Input>,
    /// The variables that the Workspace's variable files set.
    pub(super) in_files: BTreeSet<String>,
    /// The variables that only a `TF_VAR_` variable in the caller's shell sets. They may be meant for another module.
    pub(super) only_ambient: BTreeSet<String>,
    pub(super) variable_files: Vec<String>,
    pub(super) terraform_workspace: Option<String>,
    /// Whether the outputs of a dependency can set further variables, whose names are not known.
    pub(super) is_open: bool,
}

impl Inputs {
    /// Applies the sources of values from the lowest precedence to the highest.
    pub(super) fn collect(unit: &Unit, workdir: &mut Workdir, notes: &mut Vec<Note>) -> Self {
        let mut inputs = Self::default();
        inputs.attribute_and_shell(unit);

        let blocks = argument_blocks(unit);
        for label in &blocks {
            inputs.environment(unit, label, notes);
        }
        inputs.automatic_files(unit, workdir);
        for label in &blocks {
            inputs.arguments(unit, label, workdir, notes);
        }
        inputs
    }

    pub(super) fn set(&mut self, name: &str, value: Json, provenance: Provenance, precedence: Precedence) {
        self.only_ambient.remove(name);
        self.values.insert(
            name.to_owned(),
            Input {
                value,
                provenance,
                precedence,
            },
        );
    }

    /// Applies the unit's `inputs`, and then the `TF_VAR_` variables of the caller's shell.
    fn attribute_and_shell(&mut self, unit: &Unit) {
        let traced = unit.trace.config.get("inputs").as_object();
        self.is_open = traced
            .rest
            .as_ref()
            .is_some_and(|rest| rest.contains(&Origin::Dependency));

        // The rendered configuration can lack inputs that Terragrunt would set with real dependency outputs or
        // credentials. The trace still lists such inputs. Those that are not public are recorded first, so that they
        // are withheld instead of forgotten.
        for (name, provenance) in &traced.attributes {
            if !provenance.is_public() && !provenance.is_optional {
                self.set(name, Json::Null, provenance.clone(), Precedence::BelowFiles);
            }
        }

        for (name, value) in entries(&unit.rendered["inputs"]) {
            let provenance = unit.provenance(&["inputs", name]);
            // Terragrunt does not pass a null input.
            if value.is_null() && provenance.is_public() {
                self.values.remove(name);
            } else {
                self.set(name, value.clone(), provenance, Precedence::BelowFiles);
            }
        }

        for name in unit
            .ambient
            .iter()
            .filter_map(|name| name.strip_prefix("TF_VAR_"))
        {
            self.set(
                name,
                Json::Null,
                Provenance::of([Origin::Environment]),
                Precedence::BelowFiles,
            );
            if !traced.attributes.contains_key(name) && unit.rendered["inputs"].get(name).is_none() {
                self.only_ambient.insert(name.to_owned());
            }
        }
    }

    /// Applies the `env_vars` of an `extra_arguments` block.
    fn environment(&mut self, unit: &Unit, label: &str, notes: &mut Vec<Note>) {
        let (variables, provenance) = unit.get(&["terraform", "extra_arguments", label, "env_vars"]);
        for (name, value) in entries(variables) {
            let provenance = provenance.of_rendered(&[name]);
            if let Some(variable) = name.strip_prefix("TF_VAR_") {
                self.set(variable, value.clone(), provenance, Precedence::BelowFiles);
            } else if name == "TF_WORKSPACE" && provenance.is_public() {
                self.terraform_workspace = value.as_str().filter(|name| !name.is_empty()).map(str::to_owned);
            } else if name == "TF_WORKSPACE" && !unit.has_workspace_option {
                self.terraform_workspace = Some("missing".to_owned());
                notes.push(Note::need(
                    "--terraform-workspace",
                    "The value of TF_WORKSPACE is withheld. Pass --terraform-workspace.",
                ));
            } else if name != "TF_WORKSPACE" && !name.starts_with("TF_CLI_ARGS") {
                notes.push(Note::info(format!(
                    "extra_arguments sets the environment variable {name}. If a provider or the backend needs it, \
                     pass --env or --env-from."
                )));
            }
        }
    }

    /// Applies the variable files that Terraform loads without an option. Among files of the same name, the unit's file
    /// replaces the module's, and a file that Terragrunt adds to the module replaces both.
    fn automatic_files(&mut self, unit: &Unit, workdir: &Workdir) {
        let mut files = BTreeMap::new();
        for checkout in workdir.module.iter().chain([unit.checkout]) {
            for name in paths::names(&checkout.directory)
                .into_iter()
                .filter(|name| is_automatic(name))
            {
                let path = checkout.directory.join(&name);
                let (text, visibility) = if paths::is_public(checkout, &path) {
                    (workdir.read(&name), Visibility::Public)
                } else {
                    (paths::read(&path), Visibility::Private)
                };
                files.insert(name, (text.unwrap_or_default(), visibility));
            }
        }
        for (name, text) in workdir.files.iter().filter(|(name, _)| is_automatic(name)) {
            files.insert(name.clone(), (text.clone(), Visibility::Public));
        }

        let mut files: Vec<_> = files.into_iter().collect();
        // Terraform loads `terraform.tfvars` first, and then the `*.auto.tfvars` files in the order of their names.
        files.sort_by_key(|(name, _)| name.contains(".auto."));
        for (name, (text, visibility)) in files {
            self.assign(&name, &text, visibility);
        }
    }

    /// Applies a variable file. The variables of a private one are withheld.
    fn assign(&mut self, file: &str, text: &str, visibility: Visibility) {
        let (assigned, _) = parse_values_file(file, text, &mut Sources::new());
        for name in assigned.keys() {
            match visibility {
                Visibility::Public => {
                    self.values.remove(&**name);
                    self.in_files.insert(name.to_string());
                }
                Visibility::Private => {
                    // If an earlier public file sets the variable too, the withheld value must override that file.
                    let precedence = if self.in_files.contains(&**name) {
                        Precedence::AboveFiles
                    } else {
                        Precedence::BelowFiles
                    };
                    self.set(
                        name,
                        Json::Null,
                        Provenance::of([Origin::PrivateFile]),
                        precedence,
                    );
                }
            }
        }
    }

    /// Applies the options and variable files of an `extra_arguments` block.
    fn arguments(&mut self, unit: &Unit, label: &str, workdir: &mut Workdir, notes: &mut Vec<Note>) {
        let (block, provenance) = unit.get(&["terraform", "extra_arguments", label]);
        let mut has_all_files = true;
        let mut has_other_options = false;

        let of_arguments = Provenance::derived([&provenance.of_rendered(&["arguments"])]);
        let mut arguments = strings(&block["arguments"]);
        while let Some(argument) = arguments.next() {
            let argument = argument.trim_start_matches('-');
            let (option, inline_value) = match argument.split_once('=') {
                Some((option, value)) => (option, Some(value)),
                None => (argument, None),
            };
            let mut value = || inline_value.or_else(|| arguments.next()).unwrap_or_default();

            match option {
                "var" => match value().split_once('=') {
                    Some((name, text)) => {
                        self.set(name, json!(text), of_arguments.clone(), Precedence::AboveFiles)
                    }
                    None => has_other_options = true,
                },
                "var-file" => {
                    has_all_files &= self.variable_file(unit, value(), &of_arguments, workdir, notes)
                }
                _ => has_other_options |= !IRRELEVANT_OPTIONS.contains(&option),
            }
        }

        for list in ["required_var_files", "optional_var_files"] {
            let of_list = provenance.of_rendered(&[list]);
            for file in strings(&block[list]) {
                if list == "required_var_files" || unit.checkout.directory.join(file).exists() {
                    has_all_files &= self.variable_file(unit, file, &of_list, workdir, notes);
                }
            }
        }

        if !has_all_files {
            workdir.withhold(
                &format!("of extra_arguments {label}"),
                "is a variable file that could not be read",
                notes,
            );
        }
        if has_other_options || entries(&block["env_vars"]).any(|(name, _)| name.starts_with("TF_CLI_ARGS")) {
            notes.push(Note::need(
                "extra_arguments",
                format!(
                    "Only the variables and variable files of extra_arguments {label:?} were converted. For its other \
                     arguments, see --backend-config and spec.plan."
                ),
            ));
        }
    }

    /// Applies a variable file that an option names, and adds it to the Workspace if it is public. A relative path
    /// starts at the module. `name_provenance` is the provenance of the path, not of the file's content. Returns false
    /// if the file is unavailable.
    fn variable_file(
        &mut self,
        unit: &Unit,
        file: &str,
        name_provenance: &Provenance,
        workdir: &mut Workdir,
        notes: &mut Vec<Note>,
    ) -> bool {
        let mut name = file.trim_start_matches("./").to_owned();
        if !workdir.files.contains_key(&name) {
            let Some((path, text)) = find_file(unit, workdir, file) else {
                // If the module is in another repository, the file may be there, where only the operator can read it.
                let may_be_in_module =
                    workdir.module.is_none() && name_provenance.is_public() && !is_rooted(file);
                if may_be_in_module {
                    self.variable_files.push(name);
                }
                return may_be_in_module;
            };

            let tracked = match paths::from_root(unit.checkout, &path) {
                Some(tracked) if paths::is_public(unit.checkout, &path) => tracked,
                _ => {
                    self.assign(file, &text, Visibility::Private);
                    return true;
                }
            };
            if let Some(module) = &workdir.module {
                name = relative_path(&module.path, &tracked);
            } else {
                name = format!("terragrunt/{tracked}");
                workdir.add(&name, text, notes);
            }
        }

        self.assign(
            &name,
            &workdir.read(&name).unwrap_or_default(),
            Visibility::Public,
        );
        self.variable_files.retain(|earlier| *earlier != name);
        self.variable_files.push(name);
        true
    }
}

/// The labels of the `extra_arguments` blocks that affect a plan, from the lowest precedence to the highest.
fn argument_blocks<'a>(unit: &'a Unit) -> Vec<&'a String> {
    let affects_plan = |block: &Json| {
        strings(&block["commands"]).any(|command| matches!(command, "init" | "plan" | "apply"))
    };
    let blocks = entries(&unit.rendered["terraform"]["extra_arguments"]);

    let mut labels: Vec<_> = blocks
        .filter(|(_, block)| affects_plan(block))
        .map(|(label, _)| label)
        .collect();
    labels.sort_by_key(|label| {
        unit.trace
            .argument_blocks
            .iter()
            .position(|known| known == *label)
    });
    labels
}

/// The path and text of a variable file. Terragrunt copies the unit's directory over the module, so the unit comes first.
fn find_file(unit: &Unit, workdir: &Workdir, file: &str) -> Option<(PathBuf, String)> {
    let mut directories = Vec::new();
    if !Path::new(file).starts_with("..") {
        directories.push(unit.checkout);
    }
    directories.extend(&workdir.module);

    directories.into_iter().find_map(|checkout| {
        let path = checkout.directory.join(file);
        let text = paths::read(&path)?;
        Some((path, text))
    })
}
