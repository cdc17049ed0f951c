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
    pub(super) fn variables(&self) -> Vec<Note> {
        [self.required(), self.set_by_scripts(), self.files_of_scripts()]
            .into_iter()
            .flatten()
            .collect()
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
                .get(name)
                .is_some_and(|passing| *passing >= weakest)
        })
    }

    fn required(&self) -> Option<Note> {
        let required = self.stack.module.required_variables.iter();
        let unset: Vec<_> = required
            .filter(|name| !self.assigned.contains_key(*name) && !self.is_supplied(name))
            .collect();
        let advice = if self.credentials.vars_from.is_empty() {
            "Pass --var-file, --vars-from or --env TF_VAR_NAME=VALUE."
        } else {
            "The Secrets in --vars-from must have these keys."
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
             --vars-from or --env TF_VAR_NAME=VALUE.",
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
                note = note.answered_by(Answer::Harmless(asked(
                    "--env",
                    &format!("{variable}="),
                    &variable,
                )));
            } else if self.credentials.vars_from.is_empty() {
                note = note.answered_by(Answer::Secret(asked("--vars-from", "", "SECRET_FOR_VARIABLES")));
            }
        }
        note
    }

    /// A note if a script supplies a variable file that the Workspace may lack.
    fn files_of_scripts(&self) -> Option<Note> {
        let (module, environment) = (&self.stack.module, &self.stack.environment);
        let is_declared = environment
            .evidence
            .get(&Choice::VariableFiles)
            .is_some_and(|evidence| evidence.basis == Basis::Declared);
        let has_default_in_use = module
            .defaults
            .keys()
            .any(|name| !self.assigned.contains_key(name) && !self.is_supplied(name));
        if is_declared || !has_default_in_use || !self.credentials.vars_from.is_empty() {
            return None;
        }

        let script = self
            .scripts()
            .find(|script| script.writes_variable_file || script.passes_untracked_file)?;
        let text = format!(
            "{} supplies a variable file that Git does not track, so the module's defaults may not apply. Pass its values with \
             --vars-from, or declare the files with --var-file or --no-detect.",
            script.path
        );
        let note = Note::need("the variable file that a script supplies", text).opens(
            Choice::VariableFiles,
            "a script supplies a file that Git does not track",
        );
        Some(note.answered_by(Answer::Secret(asked("--vars-from", "", "SECRET_FOR_VARIABLES"))))
    }
}
