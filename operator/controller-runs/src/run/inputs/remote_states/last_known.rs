//! The outputs that a Workspace's `terraform_remote_state` data sources last read from the `kubernetes` backend. Pure.
//!
//! A destroy falls back on these values if an output is gone, for example because the other state was destroyed first.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::Mode;
use ashlar_controller_model::states::sharing::StateName;
use ashlar_state::{Object, State};
use ashlar_value::{Marks, Type, Value, json};

type Outputs = BTreeMap<Arc<str>, Value>;

#[derive(Default)]
pub(super) struct LastKnown(BTreeMap<StateName, Outputs>);

impl LastKnown {
    /// Adds the outputs that the data sources in `state` have stored. They replace outputs of the same name that were
    /// added earlier. `namespace` is the default for a data source that names no namespace.
    pub(super) fn add(&mut self, state: &State, namespace: &str) {
        for (address, _, object) in state.objects() {
            let resource = &address.resource.resource;
            if resource.mode == Mode::Data
                && &*resource.kind == "terraform_remote_state"
                && let Some((name, outputs)) = decode(object, namespace)
            {
                self.0.entry(name).or_default().extend(outputs);
            }
        }
    }

    pub(super) fn outputs(&self, name: &StateName) -> Option<Outputs> {
        self.0.get(name).cloned()
    }
}

/// The state that a stored `terraform_remote_state` data source names, and its outputs. `None` for another backend.
fn decode(object: &Object, own_namespace: &str) -> Option<(StateName, Outputs)> {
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

    let config = value.attr("config")?;
    let state = StateName {
        namespace: text(&config, "namespace").unwrap_or_else(|| own_namespace.to_owned()),
        workspace: text(&value, "workspace").unwrap_or_else(|| "default".to_owned()),
        suffix: text(&config, "secret_suffix")?,
    };

    let sensitive = object.sensitive.iter();
    let marks: Vec<_> = sensitive.map(|path| (path.clone(), Marks::SENSITIVE)).collect();
    let outputs = value.mark_paths(&marks).attr("outputs")?;
    let entries = outputs.as_entries()?.iter();
    let entries = entries.map(|(name, output)| (name.clone(), output.clone().with_marks(outputs.marks())));
    Some((state, entries.collect()))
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
        let name = |namespace: &str, workspace: &str, suffix: &str| StateName {
            namespace: namespace.to_owned(),
            workspace: workspace.to_owned(),
            suffix: suffix.to_owned(),
        };
        let mut known = LastKnown::default();
        for (backend, id) in [("kubernetes", "old"), ("kubernetes", "new"), ("local", "other")] {
            known.add(&state(backend, id), "team");
        }
        let outputs = known.outputs(&name("team", "default", "network")).unwrap();
        assert_eq!(outputs["id"].as_str().map(|id| &**id), Some("new"));
        assert!(outputs["id"].marks().is_empty() && !outputs["token"].marks().is_empty());
        assert!(known.outputs(&name("team", "staging", "network")).is_none());
        assert!(known.outputs(&name("team", "default", "database")).is_none());
        assert!(known.outputs(&name("other", "default", "network")).is_none());
    }
}
