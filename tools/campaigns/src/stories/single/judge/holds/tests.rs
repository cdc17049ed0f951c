//! Histories that keep and break the promises about holds.

use crate::stories::single::judge::script::{breaks, keeps};

const REJECTED: &str = "a rejected change was applied without a later approval";

#[test]
fn a_rejection_lasts_until_an_approval_or_a_plan_without_the_change() {
    let rejected = "freeze; remove a; reconcile: plan; reject [delete a]; unfreeze";
    breaks(
        3,
        REJECTED,
        &format!("{rejected}; comment; reconcile: plan, delete a"),
    );
    breaks(
        3,
        REJECTED,
        &format!("{rejected}; mode observe: plan; mode manage: plan, delete a"),
    );
    keeps(
        3,
        &format!("{rejected}; comment; reconcile: plan; approve [delete a]: delete a"),
    );
    keeps(
        3,
        &format!("{rejected}; wait: plan; revert; reconcile: plan; remove a; reconcile: plan, delete a"),
    );
}

#[test]
fn a_rejection_that_no_operator_saw_can_be_withdrawn() {
    let story = |events| {
        format!(
            "freeze; remove a; reconcile: plan; stop; reject [delete a]; {events}; add d; reconcile: plan; \
             unfreeze: delete a, create d; remove b; freeze; reconcile: plan; reject [delete b]; wait: plan"
        )
    };
    keeps(3, &story("approve [delete a]; start"));
    breaks(3, REJECTED, &story("start; approve [delete a]"));
}

#[test]
fn an_earlier_approval_counts_only_as_the_digest_of_the_applied_plan_in_the_spec() {
    let story = |approval, events| {
        format!(
            "freeze; remove a; reconcile: plan; {approval} [delete a]; comment; reconcile: plan; \
             reject [delete a]; {events}; reconcile: plan; unfreeze: delete a"
        )
    };
    keeps(3, &story("approve-in-spec", "revert"));
    breaks(3, REJECTED, &story("approve", "revert"));
    breaks(3, REJECTED, &story("approve-in-spec", "comment"));
    // The spec names another plan by then.
    breaks(
        3,
        REJECTED,
        &story("approve-in-spec", "approve-in-spec [delete a]; revert"),
    );
    // A PlanApproval for the same plan does not void the spec.
    keeps(3, &story("approve [delete a]; approve-in-spec", "revert"));
}

#[test]
fn the_spec_does_not_override_a_rejection_of_the_same_digest() {
    let story = "freeze; remove a; reconcile: plan; approve-in-spec [delete a]; reject [delete a]";
    breaks(3, REJECTED, &format!("{story}; unfreeze: delete a"));
    keeps(3, &format!("{story}; delete-approvals; unfreeze: delete a"));
}

#[test]
fn a_hold_outlasts_an_apply_that_fails() {
    let story = "freeze; remove a; reconcile: plan; reject [delete a]; unfreeze; approve [delete a]: failure";
    breaks(3, REJECTED, &format!("{story}; reconcile: plan, delete a"));
    keeps(
        3,
        &format!("{story}; reconcile: plan; approve [delete a]: delete a"),
    );
}

#[test]
fn only_a_manage_plan_in_the_right_account_ends_a_hold() {
    let rejected = "freeze; remove a; reconcile: plan; reject [delete a]";
    for detour in [
        "credentials other: plan; credentials main: plan",
        "revert; mode plan-only: plan; remove a; mode manage: plan",
    ] {
        breaks(3, REJECTED, &format!("{rejected}; {detour}; unfreeze: delete a"));
    }
}

#[test]
fn a_held_update_holds_the_creation_and_follows_a_move() {
    let rejected = "freeze; change a glaze blue; reconcile: plan; reject [update a]; unfreeze";
    for evasion in [
        "outside-delete a; wait: plan, create a",
        "move a d; reconcile: plan, move, update d",
        "move a d; mode observe: plan, move; mode manage: plan, update d",
        "rename a d; state-move a d: edited, plan, update d",
    ] {
        breaks(3, REJECTED, &format!("{rejected}; {evasion}"));
    }
    keeps(
        3,
        &format!("{rejected}; move a d; reconcile: plan; approve [update d]: move, update d"),
    );
}

#[test]
fn a_cancellation_lasts_until_a_request() {
    let cancelled = "remove a; remove b; reconcile: plan, delete a, paused; cancel: paused";
    breaks(
        4,
        "a change started after its apply was cancelled",
        &format!("{cancelled}; release: delete b"),
    );
    let summary = "the rest of a cancelled apply resumed by itself";
    breaks(
        4,
        summary,
        &format!("{cancelled}; release; rotate-secret: plan, delete b"),
    );
    keeps(4, &format!("{cancelled}; release; reconcile: plan, delete b"));
    keeps(
        4,
        &format!("{cancelled}; release; wait: plan; approve [delete b]: delete b"),
    );
    keeps(
        4,
        &format!("safeguards disabled; {cancelled}; release; wait: plan, delete b"),
    );
}

#[test]
fn a_state_edit_holds_creations_and_deletions() {
    let summary = "an object at an edited address was created or deleted without approval";
    breaks(5, summary, "state-move a d: edited, plan, delete d, create a");
    breaks(5, summary, "cli-remove a; wait: plan, create a");
    keeps(
        5,
        "state-remove a: edited, plan; approve [create a]: create a; taint a: edited, plan, delete a, create a",
    );
}

#[test]
fn another_account_needs_approval() {
    let summary = "an object that may be in another account was created again without approval";
    breaks(6, summary, "credentials other: plan, create a");
    keeps(
        6,
        "credentials other: plan; approve [create a, create b, create c]: create a, create b, create c",
    );
    let dropped = "forget a, forget b, forget c";
    for story in [
        format!("mode observe; credentials other: plan; approve: {dropped}; mode manage: plan"),
        format!("mode destroy; credentials other: plan; approve: {dropped}; mode manage: plan"),
        format!("credentials other: plan; approve [create a]: failure, {dropped}; reconcile: plan"),
        "credentials other: plan; approve [create b]: create b, failure, forget a; reconcile: plan"
            .to_owned(),
    ] {
        breaks(6, summary, &format!("{story}, create a"));
        keeps(6, &format!("{story}; approve [create a]: create a"));
    }
    keeps(
        6,
        "credentials other: plan; credentials main: plan; outside-delete a; wait: plan, create a",
    );
    let summary = "an object in another account left the state without approval";
    breaks(
        6,
        summary,
        "mode observe; credentials other: plan, forget a, plan",
    );
}

#[test]
fn all_of_several_missing_objects_need_approval() {
    let summary = "an object that may be in another account was created again without approval";
    let missing = "outside-delete a; outside-delete b; outside-delete c; wait: plan";
    breaks(6, summary, &format!("{missing}, create a, create b, create c"));
    keeps(
        6,
        &format!("{missing}; approve [create a, create b, create c]: create a, create b, create c"),
    );
}
