//! Groups resources into the nested modules of the JSON formats.

use std::collections::BTreeMap;

use ashlar_addr::{InstanceKey, ModuleInstance};
use serde_json::{Value as Json, json};

use super::tree::set_nonempty;

/// The nesting limit. Deeper resources are listed in their ancestor at this depth. No valid configuration reaches it,
/// but a state file is untrusted.
const DEPTH_LIMIT: usize = 128;

/// A module instance with its resources and child modules.
#[derive(Default)]
pub(super) struct ModuleTree {
    resources: Vec<Json>,
    children: BTreeMap<String, ModuleTree>,
}

impl ModuleTree {
    pub(super) fn add(&mut self, module: &ModuleInstance, resource: Json) {
        let mut current = self;
        let mut steps: Vec<(std::sync::Arc<str>, InstanceKey)> = Vec::new();
        for step in module.0.iter().take(DEPTH_LIMIT) {
            steps.push(step.clone());
            let address = ModuleInstance(steps.clone().into()).to_string();
            current = current.children.entry(address).or_default();
        }
        current.resources.push(resource);
    }

    /// Returns the value of `root_module`, or of an element of `child_modules` without its address.
    pub(super) fn into_json(self) -> Json {
        let mut out = json!({});
        set_nonempty(&mut out, "resources", Json::Array(self.resources));
        let children = self.children.into_iter().map(|(address, module)| {
            let mut json = module.into_json();
            json["address"] = address.into();
            json
        });
        set_nonempty(&mut out, "child_modules", children.collect());
        out
    }
}
