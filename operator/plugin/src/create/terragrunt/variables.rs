//! Writes inputs as `spec.variables` and `spec.env`. A withheld input refers to a Secret, which the Workspace waits for.
//!
//! `inputs` has already chosen the final value of each variable of a Terragrunt unit. A value is *withheld* if it does
//! not come from committed files, and so may be a secret. Each input becomes one of these:
//!
//! ```text
//! exactly one output of a dependency   valueFrom.outputRef
//! any other withheld value             valueFrom.secretKeyRef
//! a value from committed files         value or hcl
//! ```
//!
//! The entry normally goes into `spec.variables`, which requires a declared variable. If the module's files are not all
//! known, an input without a known declaration can go into `spec.env` as `TF_VAR_NAME` instead.

use std::collections::BTreeMap;

use ashlar_config::read_root;
use ashlar_diag::Sources;
use ashlar_eval::{ParseMode, Variable};
use ashlar_value::{Dialect, Type};
use serde_json::{Value as Json, json};

use super::{
    inputs::{Input, Inputs, Precedence},
    provenance::{Origin, Origins, Provenance, describe},
    unit::{Dependencies, Unit, to_argument},
    workdir::Workdir,
};
use crate::{
    create::note::{Note, abridge},
    generated::is_variable_name,
};

/// The limit of `spec.variables`.
const MAX_VARIABLES: usize = 256;
/// The variable file that receives inputs if there are more than `MAX_VARIABLES`.
const OVERFLOW_FILE: &str = "terragrunt-inputs.auto.tfvars.json";
/// 2^53. `terragrunt render` converts numbers to 64-bit floating point, which cannot hold every integer from here on.
const FIRST_INEXACT: f64 = 9_007_199_254_740_992.0;

pub(super) struct Writer<'a> {
    pub(super) unit: &'a Unit<'a>,
    pub(super) dependencies: &'a Dependencies,
    /// The name of the Secret for withheld values.
    pub(super) secret: &'a str,
    pub(super) dialect: Dialect,
}

impl Writer<'_> {
    /// Returns the entries of `spec.variables` and of `spec.env`.
    pub(super) fn write(
        &self,
        inputs: &mut Inputs,
        workdir: &mut Workdir,
        notes: &mut Vec<Note>,
    ) -> (Vec<Json>, Vec<Json>) {
        let files = workdir.config_files(self.dialect);
        let (module, _) = read_root(&files, self.dialect, &mut Sources::new());
        let declared = module.variables;
        // The outputs of a dependency can set further variables, whose names are not known.
        if inputs.is_open {
            withhold_unset(declared.keys().map(|name| &**name), inputs, workdir, notes);
        }

        let mut variables = Vec::new();
        let mut env = Vec::new();
        let mut missing: BTreeMap<Origins, Vec<&str>> = BTreeMap::new();
        let mut omitted = Vec::new();
        let mut has_withheld_names = false;
        for (name, input) in &inputs.values {
            let declaration = declared.get(name.as_str());
            if declaration.is_none() {
                // An undeclared input has no effect. It is retained only if some of the module's files are unknown,
                // because one of those files may declare it.
                if workdir.is_complete || !ashlar_syntax::is_identifier(name) {
                    continue;
                }
                // Only the user's shell sets this variable, so it may be meant for another module.
                if inputs.only_ambient.contains(name) {
                    omitted.push(format!("TF_VAR_{name}"));
                    continue;
                }
                // A computed name can itself be a secret.
                if !input.provenance.is_public() && self.has_computed_name(name) {
                    has_withheld_names = true;
                    continue;
                }
            }

            if let Some((label, output)) = input.provenance.as_output()
                && let Some(workspace) = self.dependencies.by_label.get(label)
            {
                variables.push(
                    json!({"name": name, "valueFrom": {"outputRef": {"name": workspace, "output": output}}}),
                );
                continue;
            }

            // Like Terragrunt's inputs, entries of `spec.env` need neither a declaration nor a type.
            let is_env =
                declaration.is_none() && input.precedence == Precedence::BelowFiles && is_variable_name(name);
            let (field, content) = match self.value(name, input, workdir, notes) {
                Ok(value) if is_env => ("value", json!(to_argument(&value))),
                Ok(value) => literal(value, declaration),
                Err(origins) => {
                    missing.entry(origins).or_default().push(name);
                    (
                        "valueFrom",
                        json!({"secretKeyRef": {"name": self.secret, "key": name}}),
                    )
                }
            };
            if is_env {
                env.push(json!({"name": format!("TF_VAR_{name}"), field: content}));
            } else {
                variables.push(json!({"name": name, field: content}));
            }
        }

        if has_withheld_names {
            workdir.withhold(
                "inputs.auto.tfvars",
                "would have the inputs whose names are withheld",
                notes,
            );
        }
        notes.extend(omitted_note(&omitted));
        for (origins, names) in missing {
            notes.push(self.missing_note(&origins, &names));
        }
        if variables.len() > MAX_VARIABLES {
            move_to_file(&mut variables, inputs, workdir, notes);
        }
        (variables, env)
    }

    /// Whether Terragrunt rendered an input whose name does not appear in the configuration.
    fn has_computed_name(&self, name: &str) -> bool {
        let traced = self.unit.trace.config.get("inputs").as_object();
        self.unit.rendered["inputs"].get(name).is_some() && !traced.attributes.contains_key(name)
    }

    fn missing_note(&self, origins: &Origins, names: &[&str]) -> Note {
        let text = format!(
            "These inputs are missing, because they depend on {}: {}. The Workspace waits until \
             the Secret {} has these keys.",
            describe(origins),
            names.join(", "),
            self.secret
        );
        Note::need(format!("inputs: {}", abridge(names)), text)
    }

    /// The value to print, or the reasons to withhold it.
    fn value(
        &self,
        name: &str,
        input: &Input,
        workdir: &Workdir,
        notes: &mut Vec<Note>,
    ) -> Result<Json, Origins> {
        if !input.provenance.is_public() {
            return Err(input.provenance.origins.clone());
        }

        let mut value = input.value.clone();
        self.make_portable(&mut value, workdir)
            .map_err(|origin| Origins::from([origin]))?;
        if value != input.value {
            notes.push(Note::info(format!(
                "The input {name} had a path on this machine, which is now relative to the module. A resource that stores it will change."
            )));
        }
        Ok(value)
    }

    /// Makes the paths in a value relative to the module. Fails if that is impossible, or if a number may have been rounded.
    fn make_portable(&self, value: &mut Json, workdir: &Workdir) -> Result<(), Origin> {
        match value {
            Json::String(text) => *text = workdir.relocate(self.unit, text).ok_or(Origin::Machine)?,
            Json::Number(number) if number.as_f64().is_none_or(|number| number.abs() >= FIRST_INEXACT) => {
                return Err(Origin::Rounded);
            }
            Json::Array(items) => items
                .iter_mut()
                .try_for_each(|item| self.make_portable(item, workdir))?,
            Json::Object(entries) => entries
                .values_mut()
                .try_for_each(|item| self.make_portable(item, workdir))?,
            Json::Null | Json::Bool(_) | Json::Number(_) => {}
        }
        Ok(())
    }
}

fn omitted_note(names: &[String]) -> Option<Note> {
    (!names.is_empty()).then(|| {
        Note::need(
            format!("review {}", abridge(names)),
            format!(
                "These variables of your shell were omitted, because neither the unit nor a known file of the \
                 module has them: {}. If the module declares one, pass it with --env or --env-from.",
                names.join(", ")
            ),
        )
    })
}

/// Withholds every declared variable that has no value yet. This is for a unit whose `inputs` include all outputs of a
/// dependency, because any of the variables could be among those outputs.
fn withhold_unset<'a>(
    declared: impl Iterator<Item = &'a str>,
    inputs: &mut Inputs,
    workdir: &mut Workdir,
    notes: &mut Vec<Note>,
) {
    for name in declared {
        if !inputs.values.contains_key(name)
            && !inputs.in_files.contains(name)
            && !workdir.guards.contains(name)
        {
            inputs.set(
                name,
                Json::Null,
                Provenance::of([Origin::Dependency]),
                Precedence::BelowFiles,
            );
        }
    }

    notes.push(Note::info(
        "The names of some inputs depend on a dependency. Give each variable that it sets an outputRef, and remove \
         the entries of those that keep their defaults.",
    ));
    if !workdir.is_complete {
        workdir.withhold(
            "dependency.auto.tfvars",
            "would have the inputs whose names depend on a dependency",
            notes,
        );
    }
}

/// Returns the field and content of an entry of `spec.variables`.
///
/// The field is `value`, or `hcl` for text that must be parsed as an expression. The choice imitates Terragrunt, which
/// passes each input as text. Terraform parses that text only if the variable's type is a collection or `any`.
fn literal(value: Json, declaration: Option<&Variable>) -> (&'static str, Json) {
    let text = json!(to_argument(&value));
    match declaration.map(|variable| (variable.parse, &variable.ty)) {
        Some((ParseMode::Literal, Type::Dynamic | Type::String)) => ("value", text),
        Some((ParseMode::Expression, _)) if value.is_string() => ("hcl", text),
        // `kubectl apply` would remove the null attributes of an object in `value`. They survive as text.
        _ if has_null(&value) => ("hcl", text),
        _ => ("value", value),
    }
}

fn has_null(value: &Json) -> bool {
    match value {
        Json::Array(items) => items.iter().any(has_null),
        Json::Object(entries) => entries.values().any(has_null),
        other => other.is_null(),
    }
}

/// Shortens `spec.variables` by moving plain values into [`OVERFLOW_FILE`]. Values that must override a variable file stay.
fn move_to_file(variables: &mut Vec<Json>, inputs: &Inputs, workdir: &mut Workdir, notes: &mut Vec<Note>) {
    let mut values = serde_json::Map::new();
    variables.retain(|entry| {
        let name = entry["name"].as_str().unwrap_or_default();
        let may_move = inputs
            .values
            .get(name)
            .is_some_and(|input| input.precedence == Precedence::BelowFiles);
        match entry.get("value") {
            Some(value) if may_move => {
                values.insert(name.to_owned(), value.clone());
                false
            }
            _ => true,
        }
    });
    workdir.add(OVERFLOW_FILE, format!("{:#}\n", Json::Object(values)), notes);
}
