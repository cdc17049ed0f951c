//! Histories that keep and break the promises about holds.

use crate::stories::judge::script::{breaks, keeps};

#[test]
fn a_rejection_lasts_until_an_approval_or_a_plan_without_the_change() {
    let summary = "a rejected change was applied without a later approval";
    let rejected = "freeze; remove a; reconcile: plan; reject [delete a]; unfreeze";
    breaks(
        3,
        summary,
        &format!("{rejected}; comment; reconcile: plan, delete a"),
    );
    breaks(
        3,
        summary,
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
fn only_a_digest_in_the_spec_outlasts_the_rejection_of_another_plan() {
    let story = |approval| {
        format!(
            "freeze; remove a; reconcile: plan; {approval} [delete a]; comment; reconcile: plan; \
         reject [delete a]; revert; reconcile: plan; unfreeze: delete a"
        )
    };
    keeps(3, &story("approve-in-spec"));
    breaks(
        3,
        "a rejected change was applied without a later approval",
        &story("approve"),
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
    let summary = "an object was created again in another account without approval";
    breaks(6, summary, "credentials other: plan, create a");
    keeps(
        6,
        "credentials other: plan; approve [create a, create b, create c]: create a, create b, create c",
    );
    keeps(
        6,
        "mode observe; credentials other: plan; approve: forget a, forget b, forget c; mode manage: plan, create a",
    );
    let summary = "an object in another account left the state without approval";
    breaks(
        6,
        summary,
        "mode observe; credentials other: plan, forget a, plan",
    );
}
