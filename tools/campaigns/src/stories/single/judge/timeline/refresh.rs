//! Infers the content of the state from the reads of a plan, and tracks the values that the plan may save.

use std::collections::{BTreeMap, BTreeSet};

use super::Plan;
use crate::stories::single::commit::Values;
use crate::stories::single::event::Mode;
use crate::stories::single::history::Action;
use crate::stories::single::judge::expected::{self, Cause};
use crate::stories::single::judge::inventory::Inventory;
use crate::stories::single::lifecycle::{ADOPTED, ADOPTED_ID};
use crate::stories::single::setup::Spec;

/// Fills in the results of a complete plan, which reads the object that it imports, and every instance in the state except
/// `plan.skipped`. `reads` has them by ID.
pub(super) fn complete(
    inventory: &mut Inventory,
    plan: &mut Plan,
    reads: &BTreeMap<String, Option<Values>>,
    spec: &Spec,
) {
    if plan.imports {
        // An interrupted apply may not have saved its import.
        inventory.released.insert(ADOPTED_ID.to_owned());
    } else if reads.contains_key(ADOPTED_ID) {
        // An earlier plan was applied without a call.
        inventory.adopt();
    }
    for (address, mut managed) in inventory.managed.clone() {
        if plan.skipped.contains(&managed.id) {
            let actual = inventory.objects.get(&managed.id).map(|(_, values)| values);
            plan.may_miss_drift |= actual.is_none()
                || managed
                    .records
                    .iter()
                    .any(|record| record.values.as_ref() != actual);
            continue;
        }
        let is_imported = plan.imports && address == ADOPTED;
        if let Some(found) = reads.get(&managed.id).filter(|_| !is_imported) {
            managed.found.clone_from(found);
            inventory.managed.insert(address, managed);
            continue;
        }
        inventory.drop_instance(&address);
        if managed.found.is_none() {
            plan.lost.extend(
                inventory
                    .objects
                    .contains_key(&managed.id)
                    .then(|| address.clone()),
            );
            inventory.vanished.insert(address, managed);
        }
    }
    if spec.mode != Mode::Observe {
        inventory.doubt_vanished(|address| spec.mode == Mode::Destroy || !plan.desired.contains_key(address));
    }

    let mut planned = inventory.clone();
    plan.moved.take_if(|moved| !inventory.can_move(moved));
    if let Some(moved) = &plan.moved {
        planned.relocate(&moved.from, &moved.to);
    }
    for (address, managed) in &planned.managed {
        let object = planned.objects.get(&managed.id);
        let is_elsewhere = object.is_some_and(|(account, _)| *account != plan.account);
        plan.misplaced.extend(is_elsewhere.then(|| address.clone()));
    }
    plan.managed.clone_from(&planned.managed);
    if plan.imports {
        planned.adopt();
    }
    plan.expected = expected::changes(&planned, &plan.desired, spec);
    // Skipping an object excuses only the correction of its drift.
    plan.expected.retain(|change| {
        let managed = planned.managed.get(&change.address);
        change.cause == Cause::User || managed.is_none_or(|managed| !plan.skipped.contains(&managed.id))
    });
    // An object with `destroy = false` leaves the state without a call.
    let retained = &plan.lifecycle.retained;
    for change in plan.expected.extract_if(.., |change| {
        change.action == Action::Delete && retained.contains(&change.address)
    }) {
        inventory.released.extend(
            planned
                .managed
                .get(&change.address)
                .map(|managed| managed.id.clone()),
        );
    }
    // Such a plan may be saved or applied without a call.
    if plan.certain().next().is_none() {
        allow(inventory, plan, spec);
    }
}

/// Notes that the reads of a plan may have been saved.
pub(super) fn allow(inventory: &mut Inventory, plan: &Plan, spec: &Spec) {
    for (address, managed) in &mut inventory.managed {
        if plan.skipped.contains(&managed.id) {
            continue;
        }
        let ignored = match plan.only_corrects_drift() {
            true => spec.ignored(address),
            false => BTreeSet::new(),
        };
        managed.allow_refresh(ignored, spec.mode == Mode::Observe);
    }
}
