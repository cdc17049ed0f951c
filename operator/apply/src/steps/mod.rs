//! Executes each kind of plan step.
//!
//! | Module | Contents |
//! |---|---|
//! | `context` | The [`ApplyContext`] that all steps share |
//! | `write`, `response` | Creates or updates an object, and validates and records the provider's response |
//! | `attempt` | Describes an update, in case it does not succeed |
//! | `delete` | Destroys or forgets an object |
//! | `instance` | The lookups and the provider call that writes and deletes share |
//! | `provision` | Runs provisioners |
//! | `resource_value` | Reads data sources, and combines the instances of a resource |
//! | `conditions` | `check` blocks, and the conditions of unchanged or failed instances |
//! | `output` | Evaluates and stores outputs |
//! | `invoke`, `caller` | Invokes an action, and reads or taints the object that calls it |

mod attempt;
mod caller;
mod conditions;
mod context;
mod delete;
mod instance;
mod invoke;
mod output;
mod provision;
mod resource_value;
mod response;
mod write;

use std::collections::BTreeMap;

use ashlar_addr::ResourceInstance;
use ashlar_diag::Diags;
use ashlar_plan::{Engine, Op, StepId, actions, module_nodes};

use self::context::corrupt_plan_error;
pub(crate) use self::context::{ApplyContext, StepResult, with_records};

impl ApplyContext<'_> {
    /// Executes one step of the plan.
    pub(crate) async fn run_step(&self, id: StepId) -> StepResult {
        let step = self
            .plan
            .steps
            .get(id.0 as usize)
            .ok_or_else(corrupt_plan_error)?;
        let Engine { tree, values, .. } = &self.engine;
        let change = |index: &usize| self.plan.changes.get(*index).ok_or_else(corrupt_plan_error);

        match &step.op {
            Op::Configure(provider) => {
                let unknown_allowed = false;
                self.engine.configure(provider, unknown_allowed).await
            }
            Op::Call(module) => {
                let may_defer = false;
                module_nodes::expand_module(tree, values, module, may_defer)
            }
            Op::Variable(module, name) => module_nodes::evaluate_variable(tree, values, module, name),
            Op::Validate(module, name) => {
                let record = |address, check| {
                    self.checks.lock().insert(address, check);
                };
                module_nodes::validate_variable(tree, values, module, name, &BTreeMap::new(), record)
            }
            Op::Local(module, name) => module_nodes::evaluate_local(values, module, name),
            Op::Write(index) => self.create_or_update(change(index)?).await,
            Op::Read(index) => self.read_data_source(change(index)?).await,
            Op::Delete(index) => self.delete(change(index)?).await,
            Op::Drop(index) | Op::Forget(index) => self.remove_from_state(change(index)?),
            Op::Assert(index) => self.recheck_conditions(change(index)?),
            Op::Settle(resource) => self.set_resource_values(resource),
            Op::Join(_) | Op::Close(_) => Ok(Diags::new()),
            Op::Check(module, name) => Ok(self.evaluate_check_block(module, name)),
            Op::Open(resource) => {
                let record = |address: &ResourceInstance, check| self.record_check(address, check);
                self.engine.open(resource, &record).await
            }
            Op::Release(resource) => self.engine.release(resource).await,
            Op::Output(module, name) => self.evaluate_output(module, name),
            Op::Action(action) => actions::evaluate(&self.engine, action),
            Op::Invoke(index) => self.invoke(*index).await,
        }
    }
}
