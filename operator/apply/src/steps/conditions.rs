//! Evaluates `check` blocks, and the conditions of instances that did not change or failed to change.

use std::sync::Arc;

use ashlar_addr::Module;
use ashlar_diag::Diags;
use ashlar_plan::instance::conditions::{
    check_postconditions, check_postconditions_of_absent, check_preconditions, is_absent,
};
use ashlar_plan::{
    Change, Check, CheckStatus, Mode, check_blocks, instance::Instance, objchange::mark_sensitive,
};
use ashlar_value::Value;

use super::context::{ApplyContext, StepResult, step_result};

impl ApplyContext<'_> {
    /// Evaluates a `check` block in all instances of its module. If the read of the block's data source has failed, the
    /// check retains that failure.
    pub(super) fn evaluate_check_block(&self, module: &Module, name: &Arc<str>) -> Diags {
        let mut diags = Diags::new();
        for instance in &*self.engine.values.instances(module) {
            let address = check_blocks::address(instance, name);
            let recorded = self.checks.lock().get(&address).cloned();
            let failed = recorded.filter(|check| check.status == CheckStatus::Fail);
            let (check, check_diags) = check_blocks::evaluate(instance, name, failed.as_ref());
            if !self.is_based_on_failed_read(&address, &check) {
                self.checks.lock().insert(address, check);
                diags.extend(check_diags);
            }
        }
        diags
    }

    /// Whether `result` must be discarded, because a refresh-only plan failed to read the check's data source.
    ///
    /// A refresh-only apply does not repeat the read, so the assertions see only null attributes. The stored plan does
    /// not record why a check failed, but the cause can be inferred. An assertion that failed in the plan fails again
    /// on the same state. If the plan has a failure that `result` lacks, that failure must therefore have come from the
    /// read.
    fn is_based_on_failed_read(&self, address: &str, result: &Check) -> bool {
        let is_missing = |problem: &String| !result.problems.contains(problem);
        let planned = self.plan.checks.get(address);
        self.plan.options.mode == Mode::RefreshOnly
            && planned.is_some_and(|planned| planned.problems.iter().any(is_missing))
    }

    /// Evaluates all conditions of an unchanged instance again, because the values that they refer to may have changed.
    pub(super) fn recheck_conditions(&self, change: &Change) -> StepResult {
        let instance = self.instance(&change.address)?;
        let (mut check, mut diags) = check_preconditions(&instance);
        if !diags.has_errors() {
            let (postconditions, condition_diags) = check_postconditions(&instance, &change.after);
            check = check.and(postconditions);
            diags.extend(condition_diags);
        }
        self.record_check(&change.address, check);
        step_result(diags)
    }

    /// Evaluates the postconditions of an instance whose change failed, against the object that the state now has.
    ///
    /// If the state has no object, `self` is normally unknown. But a reference to `self` is an error if the instance
    /// has a `for_each` key, or a `count` index beyond the last one in the state. Behavior reference: Terraform
    /// `evaluate.go`.
    pub(super) fn check_failed_instance(
        &self,
        instance: &Instance<'_, '_>,
        change: &Change,
        preconditions: Check,
    ) -> Result<Diags, Diags> {
        if !instance.config.has_conditions() {
            return Ok(Diags::new());
        }

        let address = &instance.address;
        let (object, last) = self.state_writer.read(|state| {
            let resource = state.resources.get(&address.resource);
            let last = resource.and_then(|resource| resource.instances.last_key_value());
            // If a replacement with `create_before_destroy` failed, the old object is still deposed, but is about to
            // become current again.
            let restored = change.depose_as.and_then(|key| state.object(address, Some(key)));
            let object = state.current(address).or(restored);
            (object.cloned(), last.map(|(key, _)| key.clone()))
        });

        let is_absent = is_absent(&address.key, last.as_ref());
        let (postconditions, diags) = match object {
            Some(object) => {
                let value = ashlar_state::decode_object(&object, instance.schema)?;
                check_postconditions(instance, &mark_sensitive(&instance.schema.block, value))
            }
            None if is_absent => check_postconditions_of_absent(instance),
            None => check_postconditions(instance, &Value::dynamic()),
        };
        self.record_check(address, preconditions.and(postconditions));
        Ok(diags)
    }
}
