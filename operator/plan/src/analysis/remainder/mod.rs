//! Decides whether a plan only completes an approved plan whose apply was interrupted.
//!
//! Such a plan is a *remainder*. For example, the approved plan creates `a` and `b`, and its apply is interrupted after
//! `a`. A new plan that only creates `b`, with the reviewed values, is a remainder.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{DeposedKey, ResourceInstance};

use crate::{
    Action, Change, Mode, Options, Plan, Schemas, model::schema_of, objchange::assert_object_compatible,
    unmarked,
};

type ObjectKey<'a> = (&'a ResourceInstance, Option<DeposedKey>);

impl Plan {
    /// Whether applying this plan does nothing that applying `approved` would not have done.
    ///
    /// Each change must start from the object that was reviewed, and agree with every value that was known then. A plan
    /// that invokes an action is never a remainder, because no state shows whether the action has already run.
    pub fn is_remainder_of(&self, approved: &Self, schemas: &Schemas) -> bool {
        let mut by_object: BTreeMap<ObjectKey<'_>, &Change> = BTreeMap::new();
        for change in approved.changes.iter().filter(|change| change.is_effective()) {
            by_object.insert((&change.address, change.deposed), change);
            // A `create_before_destroy` replacement retains the old object under a deposed key until it is destroyed.
            // The deletion of that object belongs to the same change.
            if change.depose_as.is_some() {
                by_object.insert((&change.address, change.depose_as), change);
            }
        }

        let mut changes = self.changes.iter().filter(|change| change.is_effective());
        let is_covered = |change: &Change| {
            let reviewed = by_object.get(&(&change.address, change.deposed));
            reviewed.is_some_and(|reviewed| covers(reviewed, change, schemas))
                && !self.recreates(change, approved)
        };

        let missing: BTreeSet<_> = approved.vanished().into_iter().collect();
        // A vanished object is in the stored state, but the refresh did not find it. That is acceptable if the object
        // had already vanished in the approved plan. It is also acceptable if that plan destroys the object, because
        // the interrupted deletion may have succeeded.
        let may_be_missing = |object: &(ResourceInstance, Option<DeposedKey>)| {
            let (address, deposed) = object;
            let change = by_object.get(&(address, *deposed));
            missing.contains(object) || change.is_some_and(|change| change.action.destroys())
        };

        self.has_same_inputs(approved)
            && !self.functions.contradicts(&approved.functions)
            && self.invocations.is_empty()
            && self.has_only_outputs_of(approved)
            && changes.all(is_covered)
            && self.vanished().iter().all(may_be_missing)
    }

    fn has_same_inputs(&self, approved: &Self) -> bool {
        // The requests for replacement are ignored, because the interrupted apply consumed them. Parallelism does not
        // affect the changes.
        let comparable = |options: &Options| Options {
            replace: Vec::new(),
            parallelism: 1,
            ..options.clone()
        };
        self.options.mode != Mode::RefreshOnly
            && comparable(&self.options) == comparable(&approved.options)
            && self.config == approved.config
            && self.packages == approved.packages
            && self.variables == approved.variables
            && self.providers == approved.providers
    }

    /// Whether each changed output has the approved sensitivity, and the approved value if that was known.
    fn has_only_outputs_of(&self, approved: &Self) -> bool {
        let mut changed = self
            .outputs
            .iter()
            .filter(|(_, output)| output.action != Action::NoOp);
        changed.all(|(name, output)| {
            let Some(reviewed) = approved.outputs.get(name) else {
                return false;
            };
            let (_, reviewed_sensitive) = reviewed.sensitive;
            let (_, sensitive) = output.sensitive;
            sensitive == reviewed_sensitive
                && (reviewed.after == output.after || !reviewed.after.is_wholly_known())
        })
    }

    /// Whether `change` creates an object although the interrupted apply already created one, which has since
    /// disappeared.
    fn recreates(&self, change: &Change, approved: &Self) -> bool {
        let attributes = |plan: &Self| {
            let object = plan.previous_state.current(&change.address)?;
            serde_json::from_slice::<serde_json::Value>(&object.attributes).ok()
        };
        change.action == Action::Create
            && attributes(self).is_some_and(|now| Some(now) != attributes(approved))
    }
}

/// Whether `change` is the `reviewed` change, or the half of a reviewed replacement that was not applied.
fn covers(reviewed: &Change, change: &Change, schemas: &Schemas) -> bool {
    let is_same_object = unmarked(&reviewed.before) == unmarked(&change.before);
    let has_same_result = || {
        let planned = unmarked(&reviewed.after);
        let current = unmarked(&change.after);
        planned == current
            || schema_of(change, schemas)
                .is_some_and(|schema| assert_object_compatible(&schema.block, &planned, &current).is_empty())
    };

    let is_covered = match change.action {
        // A replacement can be left half done: either its deposed object or its creation remains.
        Action::Delete if change.deposed != reviewed.deposed => is_same_object,
        Action::Create if reviewed.action.is_replace() => has_same_result(),
        action => action == reviewed.action && is_same_object && has_same_result(),
    };
    is_covered
        && change.provider == reviewed.provider
        && (change.previous_address.is_none() || change.previous_address == reviewed.previous_address)
        && (change.importing.is_none() || change.importing == reviewed.importing)
}

#[cfg(test)]
mod tests;
