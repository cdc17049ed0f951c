//! Promises 7 and 8: reported drift and ignored drift are not reverted by themselves.

use super::Verdict;
use super::timeline::{Apply, Made, Plan, Timeline};
use crate::stories::event::DriftMode;
use crate::stories::history::Action;
use crate::stories::setup::Spec;

pub(super) fn check_reported(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let is_reported = |step: usize| timeline.setups[step].spec.drift_mode == DriftMode::Report;
    verdict.is_exercised = timeline
        .plans()
        .iter()
        .any(|plan| is_reported(plan.step) && plan.only_corrects_drift());
    for apply in timeline.applies() {
        if is_reported(apply.step) && is_checked(timeline, apply) && apply.plan.only_corrects_drift() {
            verdict.require(
                apply.approval.is_some(),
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
        for made in &apply.changes {
            let address = &made.change.address;
            for attribute in reverted(apply, made) {
                let detail = format!("{} ({attribute})", made.change);
                if made.change.action == Action::Update && always(&|spec| spec.preserves(address, attribute))
                {
                    verdict.require(
                        false,
                        made.step,
                        "an update changed a preserved attribute",
                        detail,
                    );
                } else if apply.plan.only_corrects_drift()
                    && always(&|spec| spec.ignored(address).contains(attribute))
                {
                    // A replacement cannot leave the attribute alone, so a user decides.
                    let is_approved = made.change.action != Action::Update && apply.approval.is_some();
                    verdict.require(
                        is_approved,
                        made.step,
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
fn reverted<'a>(apply: &'a Apply, made: &'a Made) -> Vec<&'a str> {
    if made.instance.is_some() && made.before().is_none() {
        // The object was deleted. Only a rule without attributes ignores that, and no other rule selects the name.
        return vec!["name"];
    }
    let after = made
        .change
        .after
        .as_ref()
        .or(apply.plan.desired.get(&made.change.address));
    let Some((before, after)) = made.before().zip(after) else {
        return Vec::new();
    };
    let changed = before.iter().filter(|(name, value)| after[*name] != **value);
    changed.map(|(name, _)| name.as_str()).collect()
}

#[cfg(test)]
mod tests {
    use crate::stories::judge::script::{breaks, keeps};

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
        keeps(
            7,
            &format!("{drifted}; mode observe: plan; mode manage: plan, update a"),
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
    }

    #[test]
    fn every_update_leaves_a_preserved_attribute_alone() {
        let story =
            "preserve a glaze; outside-change a glaze blue; change a finish blue; reconcile: plan, update a";
        breaks(8, "an update changed a preserved attribute", story);
        keeps(8, &format!("{story} finish"));
    }
}
