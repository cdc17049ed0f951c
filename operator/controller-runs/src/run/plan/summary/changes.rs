//! Lists the changes of a plan as actions and addresses, for the gate. Pure.
//!
//! The reconciler compares these lists with the Workspace's *holds*, which are the changes that need approval whichever
//! plan contains them. The reconciler also creates holds for the changes that follow from [`Losses`].

use std::collections::BTreeSet;

use ashlar_api::{ChangeSet, Hold, Reason};
use ashlar_controller_model::{
    changes::{
        change_set::{
            self, CREATE, DELETE, FORGET, IMPORT, INVOKE, MAX_BYTES, MOVE, OUTPUT, REFRESH, UPDATE,
        },
        moves::{bounded, follow_changes},
    },
    run::result::PlanContents,
};
use ashlar_plan::{Action, Change, Mode, Plan, show::is_visible};
use ashlar_state::State;
use jiff::Timestamp;

use super::moves;
use crate::run::context::session::RunSession;

/// The addresses whose changes may not be intended.
#[derive(Default)]
pub(crate) struct Losses {
    /// The objects that the refresh did not find, possibly because their provider uses the wrong account.
    pub(crate) objects: BTreeSet<String>,
    /// The deletions that may result from a file that the operator lost, or from a moved working directory.
    pub(crate) deletions: BTreeSet<String>,
    /// The existing objects that are destroyed only because another object is missing.
    pub(crate) following_missing: BTreeSet<String>,
    /// The objects to which a retry or a drift correction writes a generated value that their partners do not get.
    pub(crate) splitting_values: BTreeSet<String>,
}

/// Describes `plan` for the gate. If the plan skipped the refresh of some objects, `minimal_since` is the time of the
/// last full refresh.
pub(crate) fn contents(
    session: &RunSession,
    plan: &Plan,
    stored: &State,
    losses: &Losses,
    minimal_since: Option<Timestamp>,
) -> PlanContents {
    let changes = if plan.wants_approval() {
        of_plan(plan, stored)
    } else {
        ChangeSet::new()
    };
    let planned = |actions: &[&str], addresses: &BTreeSet<String>| {
        change_set::intersection(&changes, &change_set::product(actions, addresses))
    };

    let mut lost = planned(&[CREATE, FORGET], &losses.objects);
    // Once an object is removed from the state, the next plan creates it.
    if let Some(forgotten) = lost.get(FORGET).cloned() {
        change_set::extend(&mut lost, &change_set::product(&[CREATE], &forgotten));
    }
    let moves = moves::of_plan(plan);
    follow_changes(&mut lost, &moves);
    let retained = plan.retained_deletions().into_iter();
    let retained = retained.map(|change| change.address.to_string()).collect();

    PlanContents {
        readings: None,
        changes: change_set::bounded(&changes, MAX_BYTES),
        lost_objects: change_set::bounded(&lost, MAX_BYTES),
        dropped_objects: dropped_objects(&session.history.record.holds, stored),
        lost_files: change_set::bounded(&planned(&[DELETE], &losses.deletions), MAX_BYTES),
        following_missing: change_set::bounded(&planned(&[DELETE], &losses.following_missing), MAX_BYTES),
        splitting_values: change_set::bounded(
            &planned(&[CREATE, UPDATE], &losses.splitting_values),
            MAX_BYTES,
        ),
        retained_deletions: change_set::bounded(&planned(&[DELETE], &retained), MAX_BYTES),
        is_backend_changed: None,
        moves: bounded(moves),
        is_exhaustive: plan.options.refresh
            && plan.options.invoke.is_empty()
            && plan.is_complete()
            && minimal_since.is_none(),
        minimal_since,
        is_fallback: false,
        planned_outputs: None,
        notices: Vec::new(),
        is_managing: session.settings.mode == ashlar_api::Mode::Manage && plan.options.mode == Mode::Normal,
    }
}

/// The creations that are held because their objects were missing, and whose objects have since left the state.
fn dropped_objects(holds: &[Hold], stored: &State) -> ChangeSet {
    let held = holds
        .iter()
        .filter(|hold| hold.reason == Reason::ObjectsMissing.as_str())
        .filter_map(|hold| hold.changes.get(CREATE));
    let mut dropped: BTreeSet<_> = held.flatten().cloned().collect();
    if !dropped.is_empty() {
        for (address, ..) in stored.objects() {
            dropped.remove(&address.to_string());
        }
    }

    change_set::product(&[CREATE], &dropped)
}

fn of_plan(plan: &Plan, stored: &State) -> ChangeSet {
    let mut changes = ChangeSet::new();
    for change in plan.changes.iter().filter(|change| is_visible(change)) {
        add_change(&mut changes, change);
    }

    if plan.options.mode == Mode::RefreshOnly && plan.options.invoke.is_empty() {
        for drift in plan.drift.iter().filter(|drift| drift.action == Action::Update) {
            change_set::insert(&mut changes, REFRESH, &drift.address);
        }
    }

    // A missing object that the plan does not create again leaves the state.
    for (address, _) in plan.vanished() {
        let address = address.to_string();
        let is_created = changes
            .get(CREATE)
            .is_some_and(|created| created.contains(&address));
        if !is_created {
            change_set::insert(&mut changes, FORGET, address);
        }
    }

    if plan.options.mode == Mode::Destroy {
        add_destroyed_sources(&mut changes, plan, stored);
    }

    for invocation in &plan.invocations {
        change_set::insert(&mut changes, INVOKE, &invocation.action);
    }
    for (name, output) in &plan.outputs {
        if output.action != Action::NoOp {
            change_set::insert(&mut changes, OUTPUT, name);
        }
    }
    changes
}

/// Lists the deletion of each moved object under its stored address too, so that a `moved` block does not evade a hold.
///
/// A destroy follows `moved` blocks, but its changes have no previous addresses, so [`add_change`] cannot do this.
fn add_destroyed_sources(changes: &mut ChangeSet, plan: &Plan, stored: &State) {
    let vanished: BTreeSet<_> = plan
        .vanished()
        .iter()
        .map(|(address, _)| address.to_string())
        .collect();
    for (address, deposed, _) in stored.objects() {
        if address.resource.resource.mode == ashlar_addr::Mode::Managed
            && plan.prior_state.object(&address, deposed).is_none()
            && !vanished.contains(&address.to_string())
        {
            change_set::insert(changes, DELETE, address);
        }
    }
}

/// Adds the actions of one planned change. They are listed under its previous address too, so that a `moved` block does
/// not evade a hold.
pub(crate) fn add_change(changes: &mut ChangeSet, change: &Change) {
    let words = match change.action {
        Action::NoOp | Action::Read => &[],
        action => action.words(),
    };
    let import = change.importing.as_ref().map(|_| IMPORT);
    let moved = change.previous_address.as_ref().map(|_| MOVE);

    for action in words.iter().copied().chain(import).chain(moved) {
        change_set::insert(changes, action, &change.address);
        if let Some(previous) = &change.previous_address {
            change_set::insert(changes, action, previous);
        }
    }
}
