//! Finds stored objects that the refresh reported as missing.
//!
//! Applying the plan drops those objects from the state. Terraform does so silently if there are no other changes. A
//! run that no user watches needs approval for it, because credentials for the wrong account also make objects appear
//! to be missing.

use std::collections::HashMap;

use ashlar_addr::{DeposedKey, Mode as ResourceMode, ResourceInstance};
use ashlar_state::State;

use crate::model::{Action, Plan};

impl Plan {
    /// The managed objects that are in the stored state but not in the refreshed one, sorted by address. In a destroy
    /// plan, a non-empty result may also include moved objects.
    pub fn vanished(&self) -> Vec<(ResourceInstance, Option<DeposedKey>)> {
        // `previous_state` is the stored state, and `prior_state` is the refreshed one. A refresh adds objects only by
        // importing them, so the counts show whether any object is missing.
        let imported = self
            .changes
            .iter()
            .filter(|change| change.importing.is_some())
            .count();
        if managed(&self.previous_state).count() + imported <= managed(&self.prior_state).count() {
            return Vec::new();
        }

        let changes = self.changes.iter().chain(&self.drift);
        let moved: HashMap<&ResourceInstance, &ResourceInstance> = changes
            .filter_map(|change| Some((change.previous_address.as_ref()?, &change.address)))
            .collect();
        managed(&self.previous_state)
            .filter(|(address, deposed)| {
                let new_address = moved.get(address).copied().unwrap_or(address);
                self.prior_state.object(new_address, *deposed).is_none()
            })
            .collect()
    }

    /// Whether an unattended run must pass the approval gate before it applies the plan.
    pub fn wants_approval(&self) -> bool {
        self.wants_apply() || self.removes_output() || !self.vanished().is_empty()
    }

    /// Whether the plan removes a root output. `wants_apply` is false for a refresh-only plan that does nothing else,
    /// but the output must still be removed from the state.
    fn removes_output(&self) -> bool {
        !self.errored
            && self
                .outputs
                .values()
                .any(|output| output.action == Action::Delete)
    }
}

fn managed(state: &State) -> impl Iterator<Item = (ResourceInstance, Option<DeposedKey>)> {
    let objects = state.objects().map(|(address, deposed, _)| (address, deposed));
    objects.filter(|(address, _)| address.resource.resource.mode == ResourceMode::Managed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        format::digest::{Seed, digest},
        render::text::sample::{change, plan},
    };

    /// A state with these objects; a name after a slash is a deposed key.
    fn state(objects: &[&str]) -> State {
        let instance = |object: &&str| {
            let (address, deposed) = object.split_once('/').unwrap_or((object, ""));
            let mode = if address.starts_with("data.") {
                "data"
            } else {
                "managed"
            };
            let name = address.rsplit('.').next().unwrap();
            let deposed = match deposed {
                "" => String::new(),
                key => format!(r#""deposed":"{key}","#),
            };
            format!(
                r#"{{"mode":"{mode}","type":"kiln_pot","name":"{name}","provider":"provider[\"h.example/n/kiln\"]",
                "instances":[{{{deposed}"schema_version":0,"attributes":{{}},"sensitive_attributes":[]}}]}}"#
            )
        };
        let resources: Vec<String> = objects.iter().map(instance).collect();
        let text = format!(
            r#"{{"version":4,"terraform_version":"1.15.5","serial":1,"lineage":"l","outputs":{{}},"resources":[{}]}}"#,
            resources.join(",")
        );
        ashlar_state::read(text.as_bytes()).unwrap()
    }

    fn check(before: &[&str], after: &[&str], moved: &[(&str, &str)], expected: &[&str]) {
        let moves = moved.iter().map(|(from, to)| {
            let mut change = change(to, Action::NoOp, "{}", "{}");
            change.previous_address = Some(from.parse().unwrap());
            change
        });
        let mut plan = plan(moves.collect());
        let seed = Seed {
            workspace_uid: "u",
            last_begun: None,
            key: b"k",
        };
        plan.previous_state = state(before);
        plan.prior_state = plan.previous_state.clone();
        let unchanged = digest(&plan, seed);
        plan.prior_state = state(after);
        let vanished = plan
            .vanished()
            .into_iter()
            .map(|(address, deposed)| match deposed {
                None => address.to_string(),
                Some(key) => format!("{address}/{key}"),
            });
        assert_eq!(vanished.collect::<Vec<_>>(), expected, "{before:?} {after:?}");
        // The digest covers the vanished objects.
        assert_eq!(digest(&plan, seed) != unchanged, !expected.is_empty());
        assert_eq!(plan.wants_approval(), !expected.is_empty() || !moved.is_empty());
    }

    #[test]
    fn an_import_does_not_hide_a_vanished_object() {
        let mut import = change("kiln_pot.b", Action::NoOp, "{}", "{}");
        import.importing = Some(crate::Importing::Id(ashlar_value::Value::string("b")));
        let mut plan = plan(vec![import]);
        plan.previous_state = state(&["kiln_pot.a"]);
        plan.prior_state = state(&["kiln_pot.b"]);
        assert_eq!(plan.vanished(), [("kiln_pot.a".parse().unwrap(), None)]);
    }

    #[test]
    fn vanished_objects_are_reported_and_need_approval() {
        check(
            &["kiln_pot.a", "kiln_pot.b"],
            &["kiln_pot.a"],
            &[],
            &["kiln_pot.b"],
        );
        check(
            &["kiln_pot.a", "kiln_pot.a/0000000f"],
            &["kiln_pot.a"],
            &[],
            &["kiln_pot.a/0000000f"],
        );
        check(&["kiln_pot.a"], &["kiln_pot.a", "data.kiln_pot.d"], &[], &[]);
        check(&["data.kiln_pot.d"], &[], &[], &[]);
        let moved = [("kiln_pot.a", "kiln_pot.c")];
        check(&["kiln_pot.a"], &["kiln_pot.c"], &moved, &[]);
        check(&["kiln_pot.a"], &[], &moved, &["kiln_pot.a"]);
        check(
            &["kiln_pot.a", "kiln_pot.b"],
            &["kiln_pot.c"],
            &moved,
            &["kiln_pot.b"],
        );
    }
}
