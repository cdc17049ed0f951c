//! Examines what a plan does because objects are missing. Pure.
//!
//! Some providers report an object as missing during an outage. Recreating it then fails without harm. Its dependents,
//! however, would be replaced first, so those deletions need approval.

use std::collections::BTreeSet;

use ashlar_addr::ConfigResource;
use ashlar_controller_model::{
    reporting::message::join_truncated,
    states::baseline::{Baseline, MAX_KEPT_RECORDS, record_hash},
};
use ashlar_diag::Diag;
use ashlar_plan::{Change, Drifted, MissingObject, Plan, Reason, is_within};
use ashlar_value::PathStep;

use super::known_drift::current_changes;
use crate::run::{context::session::RunSession, plan::engine::Created};

const MAX_LIST_BYTES: usize = 250;

/// The missing objects of providers that have a server.
pub(super) fn of_plan(created: &Created) -> Vec<MissingObject> {
    let tree = created.tree.as_ref();
    tree.map_or_else(Vec::new, |tree| ashlar_plan::missing_objects(&created.plan, tree))
}

pub(super) fn resources(missing: &[MissingObject]) -> BTreeSet<ConfigResource> {
    missing
        .iter()
        .map(|missing| missing.address.resource.config())
        .collect()
}

/// The resources with a missing object that an earlier refresh-only apply has removed from the state. `drift` is the drift
/// that `plan` reverts.
pub(super) fn dropped_resources(plan: &Plan, drift: &[Drifted]) -> BTreeSet<ConfigResource> {
    let changes = current_changes(plan);
    let dropped = drift.iter().filter(|Drifted { address, attributes }| {
        let is_remote = changes
            .get(address)
            .is_some_and(|change| !change.provider.provider.is_local());
        let is_moved = changes
            .get(address)
            .is_some_and(|change| change.previous_address.is_some());
        attributes.is_empty() && is_remote && !is_moved && plan.previous_state.current(address).is_none()
    });
    dropped.map(|drifted| drifted.address.resource.config()).collect()
}

/// The missing objects that a refresh-only plan must not drop unattended, because an outage is already suspected: their
/// recreation has failed, or is held.
pub(super) fn still_in_doubt(
    session: &RunSession,
    missing: &[MissingObject],
    earlier: &Baseline,
) -> Vec<String> {
    let history = &session.history;
    let mut reasons = history.record.holds.iter().map(|hold| &*hold.reason);
    let is_held = reasons.any(|reason| reason == ashlar_api::Reason::FollowsMissingObject.as_str());
    let has_failed = earlier.has_unfinished_apply(history.applied_plan());

    let key = session.env.keys.hash_key();
    let doubted = missing.iter().filter(|missing| {
        is_held || (has_failed && earlier.is_kept_record(&missing.address, &missing.object, key))
    });
    doubted.map(|missing| missing.address.to_string()).collect()
}

/// The value of `Baseline::kept_records`.
pub(super) fn kept_records(missing: &[MissingObject], key: &[u8]) -> BTreeSet<String> {
    let current = missing.iter().filter(|missing| missing.deposed.is_none());
    current
        .take(MAX_KEPT_RECORDS)
        .map(|missing| record_hash(&missing.address, &missing.object, key))
        .collect()
}

/// The existing objects that `plan` destroys only because an object of a `missing` resource is missing. The objects of
/// local providers are exempt, because they are cheap to replace.
///
/// `drift` is the drift that the plan reverts, and `hypothetical` is the plan without it. If there is no such plan, every
/// deletion that depends on a missing object counts.
pub(super) fn following_deletions(
    plan: &Plan,
    missing: &BTreeSet<ConfigResource>,
    drift: &[Drifted],
    hypothetical: Option<&Plan>,
) -> BTreeSet<String> {
    if missing.is_empty() {
        return BTreeSet::new();
    }

    let without_drift = hypothetical.map(current_changes).unwrap_or_default();
    let deletions = current_changes(plan).into_values().filter(|change| {
        let is_destroyed_anyway = without_drift
            .get(&change.address)
            .is_some_and(|other| other.action.destroys());
        change.action.destroys()
            && !change.provider.provider.is_local()
            && change.dependencies.iter().any(|used| missing.contains(used))
            && !is_destroyed_anyway
            && !has_own_reason(change, drift)
    });
    deletions.map(|change| change.address.to_string()).collect()
}

/// Whether a user has asked for the replacement, or the object's own drift forces it.
fn has_own_reason(change: &Change, drift: &[Drifted]) -> bool {
    if matches!(
        change.reason,
        Some(Reason::ReplaceBecauseTainted | Reason::ReplaceByRequest)
    ) {
        return true;
    }

    let drifted = drift.iter().filter(|drifted| drifted.address == change.address);
    let mut drifted = drifted.flat_map(|drifted| &drifted.attributes);
    drifted.any(|drifted| {
        change.replace_paths.iter().any(|path| {
            let is_known = path
                .apply(&change.after)
                .is_ok_and(|value| value.is_wholly_known());
            is_known && matches!(path.0.first(), Some(PathStep::Attr(name)) if is_within(drifted, name))
        })
    })
}

/// Warns about the objects that are still missing after a failed attempt to recreate them.
pub(super) fn repeated_creation(missing: &[MissingObject], earlier: &Baseline, key: &[u8]) -> Option<Diag> {
    let kept = missing
        .iter()
        .filter(|missing| earlier.is_kept_record(&missing.address, &missing.object, key));
    let addresses: Vec<_> = kept.map(|missing| missing.address.to_string()).collect();

    let detail = format!(
        "The last apply did not recreate {}. If the object exists under another ID, adopt it with `kubectl ashlar import \
         WORKSPACE ADDRESS ID`.",
        join_truncated(&addresses, ", ", MAX_LIST_BYTES)
    );
    (!addresses.is_empty()).then(|| Diag::warning("An object is still missing", detail))
}

#[cfg(test)]
mod tests {
    use ashlar_addr::{Provider, ResourceInstance};
    use ashlar_plan::{Action, Options};
    use ashlar_state::State;

    use super::*;
    use crate::run::plan::explain::{drift::tests::plan_without_changes, known_drift::tests::update};

    /// Each address has the form `PROVIDER_TYPE.NAME`.
    fn change(address: &str, action: Action, dependencies: &[&str]) -> Change {
        let instance = |address: &str| address.parse::<ResourceInstance>().unwrap();
        let mut change = update(r#"{"action": []}"#, r#"{"action": []}"#);
        change.provider.provider = Provider::implied(address.split('_').next().unwrap());
        Change {
            address: instance(address),
            action,
            dependencies: dependencies
                .iter()
                .map(|address| instance(address).resource.config())
                .collect(),
            ..change
        }
    }

    fn plan(changes: Vec<Change>) -> Plan {
        Plan {
            changes,
            ..plan_without_changes(Options::default(), State::default())
        }
    }

    #[test]
    fn only_the_deletions_that_a_missing_remote_object_causes_are_found() {
        let (gone, replace) = (&["kiln_pot.gone"], Action::DeleteThenCreate);
        let edited = change("kiln_pot.edited", replace, gone);
        let real = plan(vec![
            change("kiln_pot.counted[1]", Action::Delete, gone),
            edited.clone(),
            change("kiln_pot.rotated", replace, &["time_rotating.due"]),
            change("kiln_pot.swapped", Action::CreateThenDelete, gone),
            Change {
                reason: Some(Reason::ReplaceBecauseTainted),
                ..change("kiln_pot.tainted", replace, gone)
            },
            change("kiln_pot.unrelated", replace, &[]),
            change("kiln_pot.updated", Action::Update, gone),
            change("local_file.copy", replace, gone),
        ]);
        let missing = edited.dependencies.iter().cloned().collect();
        let without_drift = plan(vec![edited]);
        let found =
            |hypothetical| Vec::from_iter(following_deletions(&real, &missing, &[], hypothetical)).join(" ");

        assert_eq!(
            found(Some(&without_drift)),
            "kiln_pot.counted[1] kiln_pot.swapped"
        );
        assert_eq!(
            found(None),
            "kiln_pot.counted[1] kiln_pot.edited kiln_pot.swapped"
        );
    }
}
