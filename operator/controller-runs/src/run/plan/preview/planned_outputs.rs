//! Predicts how the apply of a preview's plan would change the outputs, and which of their strings it would
//! withhold. Pure.
//!
//! A string is *withheld* from the status and from ConfigMaps if it may contain a secret, although its output is not
//! declared sensitive.

use std::collections::BTreeMap;

use ashlar_config::Tree;
use ashlar_controller_model::{
    previews::planned_outputs::PlannedOutput,
    settings::inputs::RunInputs,
    states::{
        state_record::StateRecord,
        withheld::{self, NamedSecret},
    },
};
use ashlar_plan::Action;
use ashlar_state::OutputState;
use ashlar_store::Recovered;
use ashlar_value::Value;

use crate::run::{
    output_guard::{OutputGuard, providers},
    plan::engine::Created,
};

/// The changed outputs, by name. A preview can run with other credentials than its Workspace: `inputs` are those that
/// the preview used, and `bound` describes the Workspace's own.
pub(super) fn of_preview(
    created: &Created,
    stored: &Recovered,
    inputs: &RunInputs,
    bound: &RunInputs,
) -> BTreeMap<String, PlannedOutput> {
    // The secrets that have no sensitive mark, and so must be recognized by their text.
    let unmarked = || {
        let mut secrets = providers::of_run(&created.provider_arguments, inputs, &created.plan);
        // If the preview has other provider settings, `secrets` lacks the Workspace's own credentials. The state may
        // contain those credentials, and only the redactor knows them.
        if inputs.settings != bound.settings {
            let known = inputs.redactor.secrets();
            secrets.extend(known.iter().map(|text| NamedSecret::new("", text)));
        }
        secrets
    };

    let guard = OutputGuard {
        exposure: created.exposure.as_ref(),
        plan: &created.plan,
        unmarked: &unmarked,
        earlier: (&stored.state, &StateRecord::read(stored).baseline),
    };
    changed(&guard, created.tree.as_ref())
}

fn changed(guard: &OutputGuard<'_>, tree: Option<&Tree>) -> BTreeMap<String, PlannedOutput> {
    let plan = guard.plan;
    let mut outputs = BTreeMap::new();
    for (name, change) in &plan.outputs {
        if change.action != Action::NoOp {
            let (_, sensitive) = change.sensitive;
            let value = change.after.clone();
            outputs.insert(name.clone(), OutputState { value, sensitive });
        }
    }

    // A plan omits the outputs that depend on a deferred change. They are reported as unknown, because dependent
    // Workspaces wait until later plans have applied all deferred changes.
    for (name, declared) in tree.iter().flat_map(|tree| &tree.root().outputs) {
        if !plan.deferred.is_empty() && !plan.outputs.contains_key(name) {
            let unknown = OutputState {
                value: Value::dynamic(),
                sensitive: declared.sensitive,
            };
            outputs.insert(name.clone(), unknown);
        }
    }
    if outputs.is_empty() {
        return BTreeMap::new();
    }

    let mut state = plan.prior_state.clone();
    state.outputs = outputs;
    let secret_positions = guard.withheld_after(&state, &plan.changes);

    let mut planned = BTreeMap::new();
    for (name, OutputState { value, sensitive }) in state.outputs {
        let withheld = match secret_positions.get(&*name) {
            Some(positions) => withheld::secrets(&value, positions),
            None => Vec::new(),
        };
        let output = PlannedOutput {
            value,
            sensitive,
            withheld,
        };
        planned.insert(name.to_string(), output);
    }
    planned
}

#[cfg(test)]
mod tests {
    use ashlar_controller_model::states::baseline::Baseline;
    use ashlar_diag::Sources;
    use ashlar_plan::{DeferredChange, DeferredReason, Options, OutputChange, Plan, Schemas};
    use ashlar_state::State;
    use ashlar_value::{Dialect, Marks, Type};

    use super::*;
    use crate::run::{
        output_guard::Exposure,
        plan::explain::{drift::tests::plan_without_changes, known_drift::tests::update},
    };

    /// A plan that gives `kiln_pot.a` a new password, and changes the output `o`.
    fn plan(action: Action, after: Value) -> Plan {
        let mut plan = plan_without_changes(Options::default(), State::default());
        let mut change = update("null", "null");
        change.after = Value::object([(
            "password",
            Value::string("new-Passw0rd").with_marks(Marks::SENSITIVE),
        )]);
        plan.changes.push(change);
        let output = OutputChange {
            action,
            before: Value::string("old"),
            after,
            sensitive: (false, false),
        };
        plan.outputs.insert("o".into(), output);
        plan
    }

    fn predict(plan: &Plan, expression: &str) -> BTreeMap<String, PlannedOutput> {
        let text = format!("resource \"kiln_pot\" \"a\" {{}}\noutput \"o\" {{ value = {expression} }}");
        let files = [("main.tf".into(), text.into())];
        let (tree, ..) = ashlar_runner::load_module(
            &files,
            Dialect::Terraform,
            &BTreeMap::new(),
            &mut (),
            &mut Sources::new(),
        );
        let guard = OutputGuard {
            exposure: Some(&Exposure::of_plan(plan, &tree, &Schemas::default(), Vec::new())),
            plan,
            unmarked: &|| vec![NamedSecret::new("", "preview-T0ken")],
            earlier: (&State::default(), &Baseline::default()),
        };
        changed(&guard, Some(&tree))
    }

    #[test]
    fn copies_of_planned_secrets_and_of_credentials_are_withheld() {
        let texts = ["db://u:new-Passw0rd@host", "Bearer preview-T0ken", "public"];
        let items = [Value::unknown(Type::String)]
            .into_iter()
            .chain(texts.map(Value::string));
        let plan = plan(Action::Update, Value::tuple(items.collect()));
        for (expression, count) in [("kiln_pot.a.copy", 2), ("nonsensitive(kiln_pot.a.password)", 0)] {
            let outputs = predict(&plan, expression);
            let withheld = Vec::from_iter(outputs["o"].withheld.iter().map(|secret| &*secret.text));
            assert_eq!(withheld, texts[..count]);
        }
    }

    #[test]
    fn a_deferred_output_is_unknown_but_an_untargeted_one_is_unchanged() {
        let mut plan = plan(Action::NoOp, Value::string("old"));
        assert!(predict(&plan, "kiln_pot.a.id").is_empty());
        plan.outputs.clear();
        assert!(predict(&plan, "kiln_pot.a.id").is_empty());
        let (reason, change) = (DeferredReason::InstanceCountUnknown, plan.changes.remove(0));
        plan.deferred.push(DeferredChange { reason, change });
        assert!(!predict(&plan, "kiln_pot.a.id")["o"].value.is_known());
    }
}
