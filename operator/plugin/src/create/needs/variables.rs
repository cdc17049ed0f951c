//! The variables that no committed file sets, and those that a script sets differently.

use std::collections::BTreeSet;

use ashlar_port::is_credential_variable;

use super::Checklist;
use crate::{
    create::{
        answer::{Answer, asked},
        evidence::{Basis, Choice},
        note::{Note, abridge},
        survey::{Passing, Script},
    },
    generated::is_variable_name,
};

impl Checklist<'_> {
    pub(super) fn variables(&self, earlier: &[Note]) -> Vec<Note> {
        [
            self.required(),
            self.set_by_scripts(),
            self.files_of_scripts(earlier),
            self.ignored_variables(),
        ]
        .into_iter()
        .flatten()
        .collect()
    }

    fn has_secret(&self) -> bool {
        self.credentials.variable_secrets().next().is_some()
    }

    fn scripts(&self) -> impl Iterator<Item = &Script> {
        self.stack
            .scripts
            .iter()
            .map(|script| &**script)
            .filter(|script| !script.is_document)
    }

    /// The nearest script whose value for a variable would take effect.
    fn setter(&self, name: &str) -> Option<&Script> {
        let weakest = if self.assigned.contains_key(name) {
            Passing::Option
        } else {
            Passing::Environment
        };
        self.scripts().find(|script| {
            script
                .variables
                .get(&name.to_lowercase())
                .is_some_and(|passing| *passing >= weakest)
        })
    }

    fn required(&self) -> Option<Note> {
        let required = self.stack.module.required_variables.iter();
        let unset: Vec<_> = required
            .filter(|name| !self.assigned.contains_key(*name) && !self.is_supplied(name))
            .collect();
        let advice = if !self.has_secret() {
            "Pass --var-file, --vars-from or --env TF_VAR_NAME=VALUE."
        } else {
            "The Secrets in --vars-from must have these keys. List them there: SECRET:KEY,KEY."
        };

        let names = Vec::from_iter(unset.iter().map(|name| name.as_str())).join(", ");
        let note = Note::need(
            format!("variables: {}", abridge(&unset)),
            format!("No file sets these required variables: {names}. {advice}"),
        );
        (!unset.is_empty()).then(|| self.answered(note, &unset))
    }

    fn set_by_scripts(&self) -> Option<Note> {
        let module = &self.stack.module;
        let is_listed_as_required =
            |name: &String| module.required_variables.contains(name) && !self.assigned.contains_key(name);
        let names = module
            .variables
            .iter()
            .filter(|name| !self.is_supplied(name) && !is_listed_as_required(name));
        let (names, scripts): (Vec<_>, BTreeSet<_>) = names
            .filter_map(|name| Some((name, &self.setter(name)?.path)))
            .unzip();

        let text = format!(
            "A script sets these variables, so their defaults or files may not apply: {}. See {}. Pass their values with \
             --vars-from SECRET:KEY,KEY, or with --env TF_VAR_NAME=VALUE unless a file sets them.",
            Vec::from_iter(names.iter().map(|name| name.as_str())).join(", "),
            abridge(&Vec::from_iter(scripts))
        );
        let note = Note::need(format!("variables that scripts set: {}", abridge(&names)), text);
        (!names.is_empty()).then(|| self.answered(note, &names))
    }

    /// Proposes `--env` for the public values that a script sets, and a Secret for the others.
    fn answered(&self, mut note: Note, names: &[&String]) -> Note {
        for name in names {
            let variable = format!("TF_VAR_{name}");
            let is_public =
                !self.stack.module.sensitive_variables.contains(*name) && !is_credential_variable(name);
            if is_public
                && is_variable_name(&variable)
                && !self.assigned.contains_key(*name)
                && self.setter(name).is_some()
            {
                note = note.answered_by(Answer::Variable {
                    name: (*name).clone(),
                    option: asked("--env", &format!("{variable}="), &variable),
                });
            } else if !self.has_secret() {
                note = note.answered_by(Answer::Secret(asked("--vars-from", "", "SECRET_FOR_VARIABLES")));
            }
        }
        note
    }

    /// A note if a script supplies a variable file that the Workspace may lack.
    fn files_of_scripts(&self, earlier: &[Note]) -> Option<Note> {
        let (module, environment) = (&self.stack.module, &self.stack.environment);
        let evidence = environment.evidence.get(&Choice::VariableFiles);
        let is_declared = evidence.is_some_and(|evidence| evidence.basis == Basis::Declared);
        if is_declared
            || self.credentials.has_unlisted_variables()
            || earlier.iter().any(|note| note.is_about(Choice::VariableFiles))
        {
            return None;
        }

        // Unlike an untracked file, a tracked one is missing only if inference has found none.
        let has_files = !environment.variable_files.is_empty();
        let uses_default = |name: &&String| !self.assigned.contains_key(*name) && !self.is_supplied(name);
        let defaults: Vec<_> = module.defaults.keys().filter(uses_default).collect();
        let script = self.scripts().find(|script| {
            let is_set = |name: &&String| {
                script.supplies_variable_file
                    || (!has_files
                        && (script.computes_variable_file || script.variables_in_files.contains(*name)))
            };
            defaults.iter().any(is_set)
        })?;

        let text = format!(
            "{} supplies a variable file that the Workspace lacks, so the module's defaults may not apply. Pass that file with \
             --var-file or its values with --vars-from. If this module uses none, pass --no-detect.",
            script.path
        );
        let note = Note::need("the variable file that a script supplies", text)
            .opens(Choice::VariableFiles, "a script supplies a file");
        Some(note.answered_by(
            if script.supplies_variable_file || script.computes_variable_file {
                Answer::Secret(asked("--vars-from", "", "SECRET_FOR_VARIABLES"))
            } else {
                Answer::Selection(asked("--var-file", "", "VAR_FILE"))
            },
        ))
    }

    /// A note if `--env` has a variable that only Terraform's own command line reads.
    fn ignored_variables(&self) -> Option<Note> {
        let is_ignored = |name: &&String| *name == "TF_WORKSPACE" || name.starts_with("TF_CLI_ARGS");
        let names = Vec::from_iter(self.env.keys().filter(is_ignored).map(String::as_str)).join(", ");
        let text = format!(
            "These environment variables have no effect on a Workspace: {names}. Pass --terraform-workspace, --var-file or \
             --backend-config instead."
        );
        (!names.is_empty()).then(|| Note::need(format!("options instead of {names}"), text))
    }
}
