//! Promises 7 and 8: reported drift and ignored drift are not reverted by themselves.

use super::Verdict;
use super::timeline::{AppliedChange, Apply, Plan, Timeline};
use crate::stories::single::event::DriftMode;
use crate::stories::single::history::Action;
use crate::stories::single::setup::Spec;

pub(super) fn check_reported(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let is_reported = |step: usize| timeline.setups[step].spec.drift_mode == DriftMode::Report;
    verdict.is_exercised = timeline
        .plans()
        .iter()
        .any(|plan| is_reported(plan.step) && plan.has_only_drift_changes());
    for apply in timeline.applies() {
        if is_reported(apply.step) && is_checked(timeline, apply) && apply.plan.has_only_drift_changes() {
            verdict.require(
                !apply.approvals.is_empty(),
                apply.step,
                "reported drift was reverted without approval",
                apply,
            );
        }
    }
}

pub(super) fn check_ignored(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    verdict.is_exercised = timeline
        .plans()
        .iter()
        .any(|plan| finds_ignored_difference(timeline, plan));
    for apply in timeline
        .applies()
        .iter()
        .filter(|apply| is_checked(timeline, apply))
    {
        // A rule takes effect at the next plan.
        let always = |test: &dyn Fn(&Spec) -> bool| {
            timeline.setups[apply.plan.step..=apply.step]
                .iter()
                .all(|setup| test(&setup.spec))
        };
        for applied in &apply.changes {
            let address = &applied.change.address;
            for attribute in reverted(apply, applied) {
                let detail = format!("{} ({attribute})", applied.change);
                if applied.change.action == Action::Update
                    && always(&|spec| spec.preserves(address, attribute))
                {
                    verdict.require(
                        false,
                        applied.step,
                        "an update changed a preserved attribute",
                        detail,
                    );
                } else if apply.plan.only_corrects_drift()
                    && always(&|spec| spec.ignored(address).contains(attribute))
                {
                    // A replacement cannot leave the attribute alone, so a user decides.
                    let is_approved = applied.change.action != Action::Update && !apply.approvals.is_empty();
                    verdict.require(
                        is_approved,
                        applied.step,
                        "a drift correction reverted ignored drift",
                        detail,
                    );
                }
            }
        }
    }
}

fn finds_ignored_difference(timeline: &Timeline<'_>, plan: &Plan) -> bool {
    plan.managed.iter().any(|(address, managed)| {
        let ignored = timeline.setups[plan.step].spec.ignored(address);
        let values = managed.found.as_ref().zip(plan.desired.get(address));
        values.is_some_and(|(found, wanted)| ignored.iter().any(|name| found[name] != wanted[name]))
    })
}

/// Whether drift detection was enabled from the plan until the apply.
fn is_checked(timeline: &Timeline<'_>, apply: &Apply) -> bool {
    timeline.setups[apply.plan.step..=apply.step]
        .iter()
        .all(|setup| setup.spec.drift_mode != DriftMode::Disabled)
}

/// The attributes whose value, as the plan read it, is lost through this change.
fn reverted<'a>(apply: &'a Apply, applied: &'a AppliedChange) -> Vec<&'a str> {
    if applied.instance.is_some() && applied.before().is_none() {
        // The object was deleted. Only a rule without attributes ignores that, and no other rule selects the name.
        return vec!["name"];
    }
    let after = applied
        .change
        .after
        .as_ref()
        .or(apply.plan.desired.get(&applied.change.address));
    let Some((before, after)) = applied.before().zip(after) else {
        return Vec::new();
    };
    let changed = before.iter().filter(|(name, value)| after[*name] != **value);
    changed.map(|(name, _)| name.as_str()).collect()
}

#[cfg(test)]
mod tests {
    use crate::stories::single::judge::script::{breaks, keeps};

    #[test]
    fn reported_drift_needs_approval_or_another_change() {
        let summary = "reported drift was reverted without approval";
        let drifted = "drift-mode report; outside-change a glaze blue; wait: plan";
        breaks(7, summary, &format!("{drifted}; rotate-secret: plan, update a"));
        breaks(
            7,
            summary,
            "drift-mode report; outside-delete a; wait: plan, create a",
        );
        keeps(7, &format!("{drifted}; approve [update a]: update a"));
        keeps(
            7,
            &format!("{drifted}; add d; reconcile: plan, update a, create d"),
        );
    }

    #[test]
    fn adding_the_copy_is_a_change_to_an_object() {
        let drifted = "drift-mode report; outside-change a glaze blue; wait: plan";
        let copied = format!("{drifted}; copy-secret; reconcile: plan, update a, copied");
        keeps(7, &copied);
        let story = format!("{copied}; outside-change a glaze blue; wait: plan, update a");
        breaks(7, "reported drift was reverted without approval", &story);
    }

    #[test]
    fn recorded_drift_is_still_drift() {
        let summary = "reported drift was reverted without approval";
        let changed = "outside-change a glaze blue; mode observe: plan; drift-mode report";
        breaks(7, summary, &format!("{changed}; mode manage: plan, update a"));
        let deleted = "outside-delete a; mode observe: plan, forget a; drift-mode report";
        breaks(7, summary, &format!("{deleted}; mode manage: plan, create a"));
        keeps(
            7,
            &format!("{changed}; mode manage: plan; change a glaze green; reconcile: plan, update a"),
        );
    }

    #[test]
    fn an_output_or_a_move_does_not_revert_reported_drift() {
        let summary = "reported drift was reverted without approval";
        let drifted = "drift-mode report; outside-change a glaze blue";
        breaks(
            7,
            summary,
            &format!("{drifted}; output; reconcile: plan, update a"),
        );
        breaks(
            7,
            summary,
            &format!("{drifted}; move a d; reconcile: plan, move, update d"),
        );
        keeps(
            7,
            &format!("{drifted}; move a d; reconcile: plan; approve [update d]: move, update d"),
        );
    }

    #[test]
    fn a_correction_leaves_ignored_drift_alone() {
        let summary = "a drift correction reverted ignored drift";
        let drifted = "ignore a glaze; outside-change a glaze blue";
        let corrected = format!("{drifted}; outside-change a finish blue; wait: plan, update a");
        breaks(8, summary, &corrected);
        breaks(8, summary, "ignore a; outside-delete a; wait: plan, create a");
        keeps(8, &format!("{corrected} finish; wait: plan"));
        breaks(8, summary, &format!("{corrected} finish; wait: plan, update a"));
        breaks(
            8,
            summary,
            &format!("{drifted}; outside-change a clay blue; wait: plan, delete a, create a"),
        );
        keeps(
            8,
            &format!("{drifted}; add d; reconcile: plan, update a, create d"),
        );
        keeps(8, &format!("{drifted}; output; reconcile: plan, update a"));
    }

    #[test]
    fn every_update_leaves_a_preserved_attribute_alone() {
        let story =
            "preserve a glaze; outside-change a glaze blue; change a finish blue; reconcile: plan, update a";
        breaks(8, "an update changed a preserved attribute", story);
        keeps(8, &format!("{story} finish"));
    }
}
