//! The outputs that a Workspace's `terraform_remote_state` data sources last read from the `kubernetes` backend. Pure.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::Mode;
use ashlar_port::RemoteStateLocation;
use ashlar_state::{Object, State};
use ashlar_value::{Marks, Type, Value, json};

type Outputs = BTreeMap<Arc<str>, Value>;
/// A Terraform workspace and a `secret_suffix`.
type StateName = (String, String);

#[derive(Default)]
pub(super) struct LastKnown(BTreeMap<StateName, Outputs>);

impl LastKnown {
    /// Adds the data sources in a state. They take precedence over those that were added earlier.
    pub(super) fn add(&mut self, state: &State) {
        for (address, _, object) in state.objects() {
            let resource = &address.resource.resource;
            if resource.mode == Mode::Data
                && &*resource.kind == "terraform_remote_state"
                && let Some((name, outputs)) = decode(object)
            {
                self.0.entry(name).or_default().extend(outputs);
            }
        }
    }

    pub(super) fn outputs(&self, place: &RemoteStateLocation, workspace: &str) -> Option<Outputs> {
        let RemoteStateLocation::Kubernetes { suffix, .. } = place else {
            return None;
        };
        self.0.get(&(workspace.to_owned(), suffix.clone())).cloned()
    }
}

fn decode(object: &Object) -> Option<(StateName, Outputs)> {
    let ty = Type::object([
        ("backend", Type::String),
        ("config", Type::Dynamic),
        ("defaults", Type::Dynamic),
        ("outputs", Type::Dynamic),
        ("workspace", Type::String),
    ]);
    let value = json::decode(&object.attributes, &ty).ok()?;
    let text = |value: &Value, name: &str| Some(value.as_entries()?.get(name)?.as_str()?.to_string());
    if text(&value, "backend")? != "kubernetes" {
        return None;
    }
    let workspace = text(&value, "workspace").unwrap_or_else(|| "default".to_owned());
    let suffix = text(&value.attr("config")?, "secret_suffix")?;
    let marks = Vec::from_iter(
        object
            .sensitive
            .iter()
            .map(|path| (path.clone(), Marks::SENSITIVE)),
    );
    let outputs = value.mark_paths(&marks).attr("outputs")?;
    let entries = outputs.as_entries()?.iter();
    let entries = entries.map(|(name, output)| (name.clone(), output.clone().with_marks(outputs.marks())));
    Some(((workspace, suffix), entries.collect()))
}

#[cfg(test)]
mod tests {
    use ashlar_state::Status;
    use ashlar_value::Path;

    use super::*;

    fn state(backend: &str, id: &str) -> State {
        let attributes = serde_json::json!({
            "backend": backend,
            "config": {"value": {"secret_suffix": "network"}, "type": ["object", {"secret_suffix": "string"}]},
            "defaults": null,
            "outputs": {"value": {"id": id, "token": "t"}, "type": ["object", {"id": "string", "token": "string"}]},
            "workspace": null,
        });
        let object = Object {
            schema_version: 0,
            attributes: attributes.to_string().into_bytes().into(),
            is_flat: false,
            sensitive: vec![Path::root().attr("outputs").attr("token")],
            private: Arc::default(),
            status: Status::Ready,
            dependencies: Arc::default(),
            create_before_destroy: false,
            skip_destroy: false,
            identity: None,
        };
        let mut state = State::default();
        state.set(
            &"data.terraform_remote_state.network".parse().unwrap(),
            None,
            &"provider[\"terraform.io/builtin/terraform\"]".parse().unwrap(),
            Some(object.into()),
        );
        state
    }

    #[test]
    fn the_newest_outputs_of_the_same_state_are_returned_with_their_marks() {
        let place = |suffix: &str| RemoteStateLocation::Kubernetes {
            namespace: None,
            suffix: suffix.to_owned(),
            access: Default::default(),
        };
        let mut known = LastKnown::default();
        for (backend, id) in [("kubernetes", "old"), ("kubernetes", "new"), ("local", "other")] {
            known.add(&state(backend, id));
        }
        let outputs = known.outputs(&place("network"), "default").unwrap();
        assert_eq!(outputs["id"].as_str().map(|id| &**id), Some("new"));
        assert!(outputs["id"].marks().is_empty() && !outputs["token"].marks().is_empty());
        assert!(known.outputs(&place("network"), "staging").is_none());
        assert!(known.outputs(&place("database"), "default").is_none());
    }
}
