//! The lifecycle rules of a commit: destroy actions, `destroy = false` and an import in a child module. Pure.

use std::collections::BTreeSet;

use ashlar_testkit::testbed::kiln::REQUIRED_PROVIDERS;
use serde::{Deserialize, Serialize};

/// The address and the name of the pot in the child module.
pub(super) const ADOPTED: &str = "adopted";
/// The ID that the child module imports.
pub(super) const ADOPTED_ID: &str = "outside-adopted";
/// The address of the destroy action.
pub(super) const ACTION: &str = "action.kiln_fire.last";

#[derive(Clone, Debug, Default, Deserialize, PartialEq, Serialize)]
pub(super) struct Lifecycle {
    pub(super) has_destroy_actions: bool,
    /// The addresses with `destroy = false`.
    pub(super) retained: BTreeSet<String>,
    pub(super) adopts: bool,
}

impl Lifecycle {
    /// The `lifecycle` block of a resource in the root module.
    pub(super) fn block(&self, name: &str) -> String {
        let mut body = "ignore_changes = [color]\n".to_owned();
        if self.retained.contains(name) {
            body += "destroy = false\n";
        }
        if self.has_destroy_actions {
            body += &format!("action_trigger {{\nevents = [before_destroy]\nactions = [{ACTION}]\n}}\n");
        }
        format!("lifecycle {{\n{body}}}")
    }

    /// The other blocks that the root module needs. The action reveals the ID of its caller in the provider's log.
    pub(super) fn declarations(&self) -> String {
        let mut text = String::new();
        if self.has_destroy_actions {
            text += "action \"kiln_fire\" \"last\" {\nconfig { target = caller.id }\n}\n";
        }
        if self.adopts {
            text += "module \"child\" { source = \"./child\" }\n";
        }
        text
    }
}

/// The child module, given the block of its pot.
pub(super) fn child_module(resource: &str) -> String {
    format!("{REQUIRED_PROVIDERS}{resource}import {{\nto = kiln_pot.{ADOPTED}\nid = \"{ADOPTED_ID}\"\n}}\n")
}
