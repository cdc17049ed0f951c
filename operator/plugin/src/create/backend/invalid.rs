//! Checks a backend's arguments with the operator's own decoder.

use ashlar_backend::decode_backend;
use ashlar_diag::Sources;
use ashlar_value::{Dialect, Value};

use super::arguments::{MISSING, arguments};
use crate::create::{
    evidence::Choice,
    note::Note,
    stack::Stack,
    values::{first_error, inputs},
};

impl Stack {
    /// A note if the operator would reject the backend's arguments. Missing ones have their own note.
    pub(in crate::create) fn invalid_backend(&self) -> anyhow::Result<Option<Note>> {
        let note = |problem: String| {
            let text = format!("The operator would reject the backend. {problem}");
            Note::need("valid backend settings", text)
                .opens(Choice::Backend, "the operator would reject the settings")
        };
        Ok(self.backend_problem()?.map(note))
    }

    fn backend_problem(&self) -> anyhow::Result<Option<String>> {
        let (module, backend) = (&self.module, &self.environment.backend);
        let mut sources = Sources::new();
        // The operator reads the `kubernetes` backend in its own way, which `missing` checks.
        let Some(known) = arguments(module.backend.as_deref()).filter(|known| known.backend != "kubernetes")
        else {
            return Ok(None);
        };
        let Some(mut block) = module.backend_block_or(known.backend, &mut sources) else {
            return Ok(None);
        };

        for file in &backend.files {
            let diags = block.add_file(
                file.as_str().into(),
                self.checkout.read(file)?.into(),
                &mut sources,
            );
            if let Some(error) = first_error(&diags, &sources) {
                return Ok(Some(format!("{error}.")));
            }
        }
        for (name, value) in backend.settings.iter().filter(|(_, value)| *value != MISSING) {
            block.set(name, value);
        }

        let files = module.with_automatic(&self.checkout, &self.environment.variable_files);
        let variables = inputs(&self.checkout, files, &mut sources)?;
        let workspace = self
            .environment
            .terraform_workspace
            .as_deref()
            .unwrap_or("default");
        let mut values = match block.evaluate(&variables, workspace, None, &mut sources) {
            Ok(values) => values,
            // The arguments may depend on variables that only the Workspace sets.
            Err(_) if module.dialect == Dialect::OpenTofu => return Ok(None),
            Err(diags) => return Ok(first_error(&diags, &sources).map(|error| format!("{error}."))),
        };

        for name in known.required {
            let stand_in = if *name == "workspaces" {
                "{ name = \"a\" }"
            } else {
                "a"
            };
            if values
                .get(*name)
                .is_none_or(|value| value.as_str().is_some_and(|text| text.is_empty()))
            {
                values.insert((*name).into(), Value::string(stand_in));
            }
        }
        Ok(decode_backend(known.backend, &Value::object_of(values), module.dialect).err())
    }
}
