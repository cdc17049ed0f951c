//! Evaluates outputs, and stores those of the root module in the state.

use std::sync::Arc;

use ashlar_addr::Module;
use ashlar_diag::{Diags, Severity};
use ashlar_plan::{
    Mode, check_address,
    outputs::{self, Evaluated},
    unknown_as_null,
};
use ashlar_state::OutputState;

use super::context::{ApplyContext, StepResult, step_result};

impl ApplyContext<'_> {
    /// Evaluates an output in all instances of its module.
    pub(super) fn evaluate_output(&self, module: &Module, name: &Arc<str>) -> StepResult {
        // A root output that was known during planning retains its planned value.
        let planned = if module.is_root() {
            self.plan.outputs.get(name)
        } else {
            None
        };
        let known = planned
            .map(|change| &change.after)
            .filter(|after| after.is_wholly_known());

        let mut diags = Diags::new();
        for instance in &*self.engine.values.instances(module) {
            // The value is about to be stored, so a failed precondition is an error even if planning only warned.
            let (check, result) = outputs::evaluate_output(instance, name, known, Severity::Error);
            if let Some(check) = check {
                let address = check_address(&instance.address, "output", name);
                self.checks.lock().insert(address, check);
            }

            let Some(Evaluated {
                value,
                sensitive,
                diags: warnings,
            }) = diags.take(result)
            else {
                continue;
            };
            diags.extend(warnings);
            if module.is_root() {
                self.store_output(name, OutputState { value, sensitive });
            } else {
                instance.set_output(name, value);
            }
        }
        step_result(diags)
    }

    /// Stores a root output, or removes it if it is null or unknown. An unchanged output does not cause a save.
    ///
    /// A refresh-only apply differs in two ways: it stores an unknown output as null instead of removing it, and it
    /// writes an output even if the value is unchanged.
    fn store_output(&self, name: &Arc<str>, mut output: OutputState) {
        let is_refreshed = self.plan.options.mode == Mode::RefreshOnly && !output.value.is_null();
        // Values from missing or untargeted objects are still unknown, and are stored as null.
        output.value = unknown_as_null(output.value);

        let writer = &self.state_writer;
        if !is_refreshed && output.value.is_null() {
            if writer.read(|state| state.outputs.contains_key(name)) {
                writer.update(|state| {
                    state.outputs.remove(name);
                });
            }
        } else if is_refreshed || writer.read(|state| state.outputs.get(name) != Some(&output)) {
            writer.update(|state| {
                state.outputs.insert(name.clone(), output);
            });
        }
    }
}
