//! Replaces the current outputs of dependencies with the *planned* outputs from their previews. Pure.
//!
//! Only the parent module, `proposal`, can use this module, and it requests only previews. A planned output therefore
//! never reaches a stored plan.

use std::collections::BTreeMap;

use ashlar_api::{OutputRef, Workspace, WorkspaceKey, WorkspaceSpec};
use ashlar_controller_model::{
    previews::planned_outputs::{PlannedOutput, PlannedOutputs},
    settings::inputs::InputError,
};
use ashlar_state::OutputState;
use ashlar_store::kube::OperatorKey;
use kube::ResourceExt;

use crate::resolve::{objects::ReferencedObjects, outputs::OutputsError};

/// The outputs that a pull request changes in each direct dependency.
#[derive(Default)]
pub(super) struct OutputChanges(BTreeMap<WorkspaceKey, BTreeMap<String, PlannedOutput>>);

fn key_of(reference: &OutputRef, objects: &ReferencedObjects) -> WorkspaceKey {
    WorkspaceKey::new(
        &reference.name,
        reference.namespace.as_deref(),
        &objects.namespace,
    )
}

impl OutputChanges {
    /// The keys of `planned` are the names of Workspaces in `namespace`.
    pub(super) fn decrypt(
        planned: &BTreeMap<String, PlannedOutputs>,
        namespace: &str,
        dependencies: &BTreeMap<WorkspaceKey, Workspace>,
        operator_key: &OperatorKey,
    ) -> Result<Self, InputError> {
        let mut changes = Self::default();
        for (key, producer) in dependencies.iter().filter(|(key, _)| key.namespace == namespace) {
            let Some(encrypted) = planned.get(&key.name) else {
                continue;
            };

            let keys = operator_key.workspace(&producer.uid().unwrap_or_default());
            let outputs = encrypted.decrypt(&keys).ok_or_else(|| {
                InputError::Missing(format!(
                    "The planned outputs of Workspace {key} cannot be decrypted. It needs a new preview."
                ))
            })?;
            changes.0.insert(key.clone(), outputs);
        }
        Ok(changes)
    }

    /// Replaces the current outputs in `objects` with the planned ones.
    ///
    /// A dependency whose state could not be read is skipped. Reading its planned outputs therefore needs the same
    /// permission as reading its current ones.
    pub(super) fn apply(&self, spec: &WorkspaceSpec, objects: &mut ReferencedObjects) {
        for reference in spec.output_refs() {
            let key = key_of(reference, objects);
            let (Some(changes), Some(read)) = (self.0.get(&key), objects.outputs.get_mut(&key)) else {
                continue;
            };

            // A dependency that was never applied has only its planned outputs.
            if matches!(read, Err(OutputsError::NoState)) {
                *read = Ok(BTreeMap::new());
            }
            let (Ok(outputs), Some(planned)) = (read, changes.get(&reference.output)) else {
                continue;
            };

            let PlannedOutput {
                value,
                sensitive,
                withheld,
            } = planned.clone();
            // `withheld` lists the secrets in outputs that are not declared sensitive. The secrets of the current value
            // stay in the list, because the diff also shows the values before the change.
            objects.withheld.extend(withheld);
            if value.is_null() {
                outputs.remove(&*reference.output);
            } else {
                outputs.insert(reference.output.as_str().into(), OutputState { value, sensitive });
            }
        }
    }

    /// Fails if the pull request removes an output that the Workspace requires.
    pub(super) fn check_required(
        &self,
        spec: &WorkspaceSpec,
        objects: &ReferencedObjects,
    ) -> Result<(), InputError> {
        for reference in spec.output_refs().filter(|reference| !reference.optional) {
            let key = key_of(reference, objects);
            let name = &reference.output;

            let planned = self.0.get(&key).and_then(|changes| changes.get(name));
            let is_removed = planned.is_some_and(|output| output.value.is_null());
            let is_readable = matches!(objects.outputs.get(&key), Some(Ok(_)));
            if is_removed && is_readable {
                return Err(InputError::Missing(format!(
                    "Workspace {key} has no output {name:?} after this pull request, or it is null. Keep the \
                     output, or first remove the outputRef or make it optional."
                )));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use ashlar_controller_model::{
        settings::{inputs::RunInputs, variables::decode_output},
        states::withheld::NamedSecret,
    };
    use ashlar_state::State;
    use ashlar_value::{Type, Value};
    use serde_json::{Value as Json, json};

    use super::*;
    use crate::resolve::variables::{self, OnError};

    /// Resolves a reference to the output `o` of `network`, which has these further `fields`.
    fn resolve(
        mut fields: Json,
        current: Result<OutputState, OutputsError>,
        planned: Option<OutputState>,
    ) -> Result<RunInputs, InputError> {
        let key = WorkspaceKey::new("network", fields["namespace"].as_str(), "team");
        (fields["name"], fields["output"]) = (json!("network"), json!("o"));
        let spec = json!({"source": {}, "variables": [{"name": "v", "valueFrom": {"outputRef": fields}}]});
        let spec: WorkspaceSpec = serde_json::from_value(spec).unwrap();
        let mut objects = ReferencedObjects::empty("team");
        let current = current.map(|output| [("o".into(), output)].into());
        objects.outputs.insert(key.clone(), current);
        let outputs = planned.map(|OutputState { value, sensitive }| {
            let withheld = vec![NamedSecret::new("", "secret")];
            (
                "o".to_owned(),
                PlannedOutput {
                    value,
                    sensitive,
                    withheld,
                },
            )
        });
        let operator_key = OperatorKey::new([1; 32]);
        let encrypted = PlannedOutputs::encrypt(BTreeMap::from_iter(outputs), &operator_key.workspace(""));
        let planned = [("network".to_owned(), encrypted.unwrap())].into();
        let dependencies = [(key, Workspace::new("network", WorkspaceSpec::default()))].into();
        let changes = OutputChanges::decrypt(&planned, "team", &dependencies, &operator_key)?;
        changes.apply(&spec, &mut objects);
        changes.check_required(&spec, &objects)?;
        variables::resolve(&spec, &objects, OnError::Fail)
    }

    fn plain(value: Value) -> OutputState {
        OutputState {
            value,
            sensitive: false,
        }
    }

    fn old() -> OutputState {
        plain(Value::string("old"))
    }

    #[test]
    fn a_known_output_gives_the_variable_that_the_applied_state_will() {
        let value = Value::tuple(vec![
            ashlar_value::json::decode_implied(br#"{"a": [0.1, 1e30, null], "<b>": "\u00e9"}"#).unwrap(),
            Value::set(Type::String, vec![Value::string("b"), Value::string("a")]),
            Value::list(Type::Number, Vec::new()),
            Value::map(Type::Bool, [("k", Value::null(Type::Bool))]),
        ]);
        for (sensitive, current) in [(false, Ok(old())), (true, Err(OutputsError::NoState))] {
            let (output, mut state) = (
                OutputState {
                    value: value.clone(),
                    sensitive,
                },
                State::default(),
            );
            state.lineage = "l".to_owned();
            state.outputs.insert("o".into(), output.clone());
            let saved = ashlar_state::read(&ashlar_state::write(&state, "1.15.5").unwrap()).unwrap();
            let applied = resolve(json!({}), Ok(saved.outputs["o"].clone()), None).unwrap();
            let previewed = resolve(json!({"namespace": "team"}), current, Some(output)).unwrap();
            assert_eq!(
                json!([previewed.variables, previewed.redactor]),
                json!([applied.variables, applied.redactor])
            );
            assert_eq!(previewed.withheld[0].text, "secret");
        }
    }

    #[test]
    fn a_partly_unknown_output_keeps_its_type_and_its_known_parts() {
        let value = Value::map(
            Type::String,
            [("id", Value::unknown(Type::String)), ("zone", Value::string("a"))],
        );
        let inputs = resolve(json!({}), Ok(old()), Some(plain(value.clone()))).unwrap();
        let raw = &inputs.variables["v"];
        assert!(raw.is_unknown());
        assert_eq!(decode_output(raw.syntax, &raw.text), Some(value));
    }

    #[test]
    fn only_an_optional_output_can_be_removed() {
        let remove = |fields| resolve(fields, Ok(old()), Some(plain(Value::null(Type::String))));
        assert!(remove(json!({"optional": true})).unwrap().variables.is_empty());
        let error = remove(json!({})).err().unwrap().to_string();
        assert!(
            error.contains("no output \"o\" after this pull request"),
            "{error}"
        );
    }

    #[test]
    fn planned_outputs_need_access_to_the_state_and_stay_in_their_namespace() {
        let new = || Some(plain(Value::string("new")));
        let denied = resolve(
            json!({"optional": true}),
            Err(OutputsError::Unreadable("Forbidden.".to_owned())),
            new(),
        );
        assert!(denied.err().unwrap().to_string().ends_with("Forbidden."));
        let foreign = resolve(json!({"namespace": "other"}), Ok(old()), new()).unwrap();
        assert!(foreign.variables["v"].text.contains("old") && foreign.withheld.is_empty());
    }
}
