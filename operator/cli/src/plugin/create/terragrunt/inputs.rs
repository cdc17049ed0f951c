//! Determines which value each variable gets from `inputs`, variable files and `extra_arguments`.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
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
use crate::plugin::{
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

pub(super) struct Input {
    /// It can be a secret.
    pub(super) value: Json,
    pub(super) provenance: Provenance,
    /// Whether it takes precedence over variable files.
    pub(super) is_override: bool,
}

#[derive(Default)]
pub(super) struct Inputs {
    pub(super) values: BTreeMap<String, Input>,
    /// The variables that the Workspace's variable files set.
    pub(super) in_files: BTreeSet<String>,
    /// The variables that only the caller's environment sets. They can be meant for another module.
    pub(super) only_ambient: BTreeSet<String>,
    pub(super) variable_files: Vec<String>,
    pub(super) terraform_workspace: Option<String>,
    /// Whether the outputs of a dependency can set further variables.
    pub(super) is_open: bool,
}

impl Inputs {
    /// Applies the sources of values from the lowest precedence to the highest.
    pub(super) fn collect(unit: &Unit, workdir: &mut Workdir, notes: &mut Vec<Note>) -> Self {
        let traced = unit.trace.config.get("inputs").as_object();
        let is_open = traced
            .rest
            .as_ref()
            .is_some_and(|rest| rest.contains(&Origin::Dependency));
        let mut inputs = Self {
            is_open,
            ..Self::default()
        };
        // With real outputs or credentials, Terragrunt can set inputs that it did not render here.
        for (name, provenance) in &traced.attributes {
            if !provenance.is_public() && !provenance.is_optional {
                inputs.set(name, Json::Null, provenance.clone(), false);
            }
        }
        for (name, value) in entries(&unit.rendered["inputs"]) {
            let provenance = unit.get(&["inputs", name]).1;
            // Terragrunt does not pass a null input.
            if value.is_null() && provenance.is_public() {
                inputs.values.remove(name);
            } else {
                inputs.set(name, value.clone(), provenance, false);
            }
        }
        for name in unit
            .ambient
            .iter()
            .filter_map(|name| name.strip_prefix("TF_VAR_"))
        {
            inputs.set(name, Json::Null, Provenance::of([Origin::Environment]), false);
            if !traced.attributes.contains_key(name) && unit.rendered["inputs"].get(name).is_none() {
                inputs.only_ambient.insert(name.to_owned());
            }
        }
        let mut blocks = Vec::from_iter(entries(&unit.rendered["terraform"]["extra_arguments"]));
        blocks.retain(|(_, block)| {
            strings(&block["commands"]).any(|command| matches!(command, "init" | "plan" | "apply"))
        });
        blocks.sort_by_key(|(label, _)| {
            unit.trace
                .argument_blocks
                .iter()
                .position(|known| known == *label)
        });
        for (label, _) in &blocks {
            inputs.environment(unit, label, notes);
        }
        inputs.automatic_files(unit, workdir);
        for (label, _) in &blocks {
            inputs.arguments(unit, label, workdir, notes);
        }
        inputs
    }

    pub(super) fn set(&mut self, name: &str, value: Json, provenance: Provenance, is_override: bool) {
        self.only_ambient.remove(name);
        self.values.insert(
            name.to_owned(),
            Input {
                value,
                provenance,
                is_override,
            },
        );
    }

    fn environment(&mut self, unit: &Unit, label: &str, notes: &mut Vec<Note>) {
        let (variables, provenance) = unit.get(&["terraform", "extra_arguments", label, "env_vars"]);
        for (name, value) in entries(variables) {
            let provenance = provenance.of_rendered(&[name]);
            if let Some(variable) = name.strip_prefix("TF_VAR_") {
                self.set(variable, value.clone(), provenance, false);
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

    fn automatic_files(&mut self, unit: &Unit, workdir: &Workdir) {
        let mut files = BTreeMap::new();
        for checkout in workdir.module.iter().chain([unit.checkout]) {
            for name in paths::names(&checkout.directory)
                .into_iter()
                .filter(|name| is_automatic(name))
            {
                let path = checkout.directory.join(&name);
                let is_public = paths::is_public(checkout, &path);
                let text = if is_public {
                    workdir.read(&name)
                } else {
                    paths::read(&path)
                };
                files.insert(name, (text.unwrap_or_default(), is_public));
            }
        }
        let added = workdir.files.iter().filter(|(name, _)| is_automatic(name));
        files.extend(added.map(|(name, text)| (name.clone(), (text.clone(), true))));
        let mut files = Vec::from_iter(files);
        files.sort_by_key(|(name, _)| name.contains(".auto."));
        for (name, (text, is_public)) in files {
            self.assign(&name, &text, is_public);
        }
    }

    /// Applies a variable file. The Workspace has only the public ones.
    fn assign(&mut self, file: &str, text: &str, is_public: bool) {
        for name in parse_values_file(file, text, &mut Sources::new()).0.keys() {
            if is_public {
                self.values.remove(&**name);
                self.in_files.insert(name.to_string());
            } else {
                self.set(
                    name,
                    Json::Null,
                    Provenance::of([Origin::PrivateFile]),
                    self.in_files.contains(&**name),
                );
            }
        }
    }

    fn arguments(&mut self, unit: &Unit, label: &str, workdir: &mut Workdir, notes: &mut Vec<Note>) {
        let (block, provenance) = unit.get(&["terraform", "extra_arguments", label]);
        let (mut arguments, mut has_files, mut has_others) = (strings(&block["arguments"]), true, false);
        let of_arguments = Provenance::derived([&provenance.of_rendered(&["arguments"])]);
        while let Some(argument) = arguments.next() {
            let argument = argument.trim_start_matches('-');
            let (option, value) = argument
                .split_once('=')
                .map_or((argument, None), |(option, value)| (option, Some(value)));
            let mut value = || value.or_else(|| arguments.next()).unwrap_or_default();
            match option {
                "var" => match value().split_once('=') {
                    Some((name, text)) => self.set(name, json!(text), of_arguments.clone(), true),
                    None => has_others = true,
                },
                "var-file" => {
                    has_files &= self.variable_file(unit, value(), of_arguments.is_public(), workdir, notes)
                }
                _ => has_others |= !IRRELEVANT_OPTIONS.contains(&option),
            }
        }
        for list in ["required_var_files", "optional_var_files"] {
            let is_used =
                |file: &&str| list == "required_var_files" || unit.checkout.directory.join(file).exists();
            for file in strings(&block[list]).filter(is_used) {
                has_files &= self.variable_file(
                    unit,
                    file,
                    provenance.of_rendered(&[list]).is_public(),
                    workdir,
                    notes,
                );
            }
        }
        if !has_files {
            workdir.withhold(
                &format!("of extra_arguments {label}"),
                "is a variable file that could not be read",
                notes,
            );
        }
        if has_others || entries(&block["env_vars"]).any(|(name, _)| name.starts_with("TF_CLI_ARGS")) {
            notes.push(Note::need(
                "extra_arguments",
                format!(
                    "Only the variables and variable files of extra_arguments {label:?} were converted. For its other \
                     arguments, see --backend-config and spec.plan."
                ),
            ));
        }
    }

    /// Returns false if the file is unavailable. A relative path starts at the module.
    fn variable_file(
        &mut self,
        unit: &Unit,
        file: &str,
        has_public_name: bool,
        workdir: &mut Workdir,
        notes: &mut Vec<Note>,
    ) -> bool {
        let mut name = file.trim_start_matches("./").to_owned();
        if !workdir.files.contains_key(&name) {
            let is_copied = !Path::new(file).starts_with("..");
            let directories = is_copied
                .then_some(unit.checkout)
                .into_iter()
                .chain(&workdir.module);
            let found = directories
                .map(|checkout| checkout.directory.join(file))
                .find_map(|path| Some((paths::read(&path)?, path)));
            let Some((text, path)) = found else {
                let may_be_in_module = workdir.module.is_none() && has_public_name && !file.starts_with('/');
                self.variable_files.extend(may_be_in_module.then_some(name));
                return may_be_in_module;
            };
            let Some(tracked) =
                paths::from_root(unit.checkout, &path).filter(|_| paths::is_public(unit.checkout, &path))
            else {
                self.assign(file, &text, false);
                return true;
            };
            if let Some(module) = &workdir.module {
                name = relative_path(&module.path, &tracked);
            } else {
                name = format!("terragrunt/{tracked}");
                workdir.add(&name, text, notes);
            }
        }
        self.assign(&name, &workdir.read(&name).unwrap_or_default(), true);
        self.variable_files.retain(|earlier| *earlier != name);
        self.variable_files.push(name);
        true
    }
}
