//! Evaluates outputs, and stores those of the root module in the state.

use std::sync::Arc;

use ashlar_addr::Module;
use ashlar_diag::{Diags, Severity};
use ashlar_plan::{Mode, outputs, unknown_as_null};
use ashlar_state::OutputState;

use super::context::{ApplyContext, StepResult, step_result};

impl ApplyContext<'_> {
    pub(super) fn evaluate_output(&self, module: &Module, name: &Arc<str>) -> StepResult {
        let mut diags = Diags::new();
        // A root output that was known during planning retains its planned value.
        let planned = self.plan.outputs.get(name).filter(|_| module.is_root());
        let known = planned
            .map(|change| &change.after)
            .filter(|after| after.is_wholly_known());
        for instance in &*self.engine.values.instances(module) {
            // The value is about to be stored, so a failed precondition is an error even if planning only warned.
            let (check, result) = outputs::evaluate_output(instance, name, known, Severity::Error);
            if let Some(check) = check {
                self.checks.lock().insert(
                    ashlar_plan::check_address(&instance.address, "output", name),
                    check,
                );
            }
            match result {
                Err(errors) => diags.extend(errors),
                Ok(evaluated) => {
                    diags.extend(evaluated.diags);
                    if module.is_root() {
                        // Values from missing or untargeted objects are still unknown, and are stored as null.
                        let is_refreshed =
                            self.plan.options.mode == Mode::RefreshOnly && !evaluated.value.is_null();
                        let (value, sensitive) = (unknown_as_null(evaluated.value), evaluated.sensitive);
                        self.store_output(name, OutputState { value, sensitive }, is_refreshed);
                    } else {
                        instance.set_output(name, evaluated.value);
                    }
                }
            }
        }
        step_result(diags)
    }

    /// Unless `force` is set, a null output is removed and an unchanged one does not cause a save.
    fn store_output(&self, name: &Arc<str>, output: OutputState, force: bool) {
        let writer = &self.state_writer;
        let output = (force || !output.value.is_null()).then_some(output);
        if force || writer.read(|state| state.outputs.get(name) != output.as_ref()) {
            writer.update(|state| match output {
                Some(output) => drop(state.outputs.insert(name.clone(), output)),
                None => drop(state.outputs.remove(name)),
            });
        }
    }
}
