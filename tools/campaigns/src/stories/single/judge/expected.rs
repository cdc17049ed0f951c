//! The changes that a plan must or may contain, and whether a user caused them.

use std::collections::BTreeSet;

use super::inventory::{Inventory, Managed, Record};
use crate::stories::single::commit::{ATTRIBUTES, Desired, Values};
use crate::stories::single::event::Mode;
use crate::stories::single::history::Action;
use crate::stories::single::setup::Spec;

#[derive(Clone)]
pub(super) struct Expected {
    pub(super) address: String,
    pub(super) action: Action,
    /// False if the plan may lack it, as when it corrects ignored drift.
    pub(super) is_certain: bool,
    pub(super) cause: Cause,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Cause {
    /// A commit, a variable, a taint or a state edit.
    User,
    Drift,
    /// That depends on whether an earlier refresh was saved.
    Either,
}

pub(super) fn changes(inventory: &Inventory, desired: &Desired, spec: &Spec) -> Vec<Expected> {
    let mut changes = Vec::new();
    let addresses = BTreeSet::from_iter(desired.keys().chain(inventory.managed.keys()));
    for address in addresses.into_iter().filter(|_| spec.mode != Mode::Observe) {
        let wanted = desired.get(address).filter(|_| spec.mode != Mode::Destroy);
        let vanished = inventory.vanished.get(address).filter(|_| wanted.is_some());
        let (actions, cause) = match (inventory.managed.get(address).or(vanished), wanted) {
            (None, None) => continue,
            (None, Some(_)) => (vec![(Action::Create, true)], Cause::User),
            // A missing object leaves the state without a call.
            (Some(Managed { found: None, .. }), None) => (vec![(Action::Delete, false)], Cause::Either),
            (Some(_), None) => (vec![(Action::Delete, true)], Cause::User),
            (Some(managed), Some(wanted)) => compare(address, managed, wanted, spec),
        };
        changes.extend(actions.into_iter().map(|(action, is_certain)| Expected {
            address: address.clone(),
            action,
            is_certain,
            cause,
        }));
    }
    changes
}

pub(super) fn forces_replacement(attribute: &str) -> bool {
    ATTRIBUTES[..2].contains(&attribute)
}

/// The actions for an instance that is in the state and in the configuration, and whether each is certain.
fn compare(address: &str, managed: &Managed, wanted: &Values, spec: &Spec) -> (Vec<(Action, bool)>, Cause) {
    let ignored = spec.ignored(address);
    let differs = |record: &Record, attribute: &str| {
        let is_ignored_drift = record.ignored.contains(attribute) && ignored.contains(attribute);
        let values = record.values.as_ref();
        values.map(|values| values[attribute] != wanted[attribute] && !is_ignored_drift)
    };
    // A value that `Observe` mode saves does not alter the cause of a change, unless a commit has adopted it.
    let records = || managed.records.iter().filter(|record| !record.is_observed);
    let is_adopted = |attribute: &str| {
        managed
            .records
            .iter()
            .any(|record| differs(record, attribute) == Some(false))
    };
    let is_edited = |attribute: &str| {
        !spec.preserves(address, attribute)
            && !is_adopted(attribute)
            && records().all(|record| differs(record, attribute) == Some(true))
    };
    let is_unedited = ATTRIBUTES
        .iter()
        .all(|attribute| records().all(|record| differs(record, attribute) == Some(false)));
    let cause = if is_unedited && !managed.is_tainted {
        Cause::Drift
    } else {
        Cause::Either
    };
    let Some(found) = &managed.found else {
        return (vec![(Action::Create, ignored.is_empty())], cause);
    };
    let changed = Vec::from_iter(
        ATTRIBUTES
            .into_iter()
            .filter(|name| found[*name] != wanted[*name]),
    );
    let is_certain = |attribute: &&str| !ignored.contains(*attribute) || is_edited(attribute);
    let (replacing, updating): (Vec<_>, Vec<_>) =
        changed.iter().copied().partition(|name| forces_replacement(name));
    let must_replace = managed.is_tainted || replacing.iter().any(is_certain);
    let mut actions = Vec::new();
    if must_replace || !replacing.is_empty() {
        actions.extend([(Action::Delete, must_replace), (Action::Create, must_replace)]);
    }
    if !must_replace && !updating.is_empty() {
        actions.push((
            Action::Update,
            replacing.is_empty() && updating.iter().any(is_certain),
        ));
    }
    let is_requested = managed.is_tainted || changed.iter().any(|attribute| is_edited(attribute));
    (actions, if is_requested { Cause::User } else { cause })
}
