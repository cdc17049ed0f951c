//! Promise 32: destroy actions, `destroy = false` and `import` blocks take effect in every apply.

use super::Verdict;
use super::timeline::Timeline;
use crate::stories::single::history::Action;
use crate::stories::single::lifecycle::ADOPTED;

pub(super) fn check(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    for apply in timeline.applies() {
        let plan = &apply.plan;
        for applied in &apply.changes {
            let (address, action) = (applied.change.address.as_str(), applied.change.action);
            let mut require = |is_kept, summary| verdict.require(is_kept, applied.step, summary, address);
            if address == ADOPTED {
                let is_replaced = plan.imports || plan.managed.contains_key(ADOPTED);
                require(
                    action != Action::Create || is_replaced,
                    "an object was created instead of imported",
                );
            } else if plan.lifecycle.retained.contains(address) {
                require(action != Action::Delete, "a retained object was destroyed");
            } else if plan.lifecycle.has_destroy_actions {
                require(
                    applied.invocations == usize::from(plan.triggers_action(address, action)),
                    "a destroy action was omitted or repeated",
                );
            }
        }
        for id in &apply.invoked {
            let is_planned = plan.expected.iter().any(|change| {
                plan.triggers_action(&change.address, change.action)
                    && plan
                        .managed
                        .get(&change.address)
                        .is_some_and(|managed| managed.id == *id)
            });
            verdict.require(
                is_planned,
                apply.step,
                "a destroy action ran for an object that remains",
                id,
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::stories::single::judge::script::{breaks, keeps};

    #[test]
    fn the_action_precedes_each_destruction() {
        let story =
            |calls| format!("destroy-actions; change a clay blue; reconcile: plan, {calls}, create a");
        keeps(32, &story("invoke a, delete a"));
        for calls in ["delete a", "invoke a, invoke a, delete a"] {
            breaks(32, "a destroy action was omitted or repeated", &story(calls));
        }
        keeps(32, "destroy-actions; remove a; reconcile: plan, delete a");
    }

    #[test]
    fn a_retained_object_survives_its_replacement() {
        let story = |calls| format!("retain a; change a clay blue; reconcile: plan, {calls}");
        keeps(32, &story("create a"));
        keeps(1, &story("create a"));
        breaks(
            32,
            "a retained object was destroyed",
            &story("delete a, create a"),
        );
    }

    #[test]
    fn an_imported_object_is_not_created() {
        breaks(
            32,
            "an object was created instead of imported",
            "adopt; reconcile: plan, create adopted",
        );
    }

    #[test]
    fn a_retained_object_triggers_no_action() {
        let story = "destroy-actions; retain a; taint a: edited, plan, invoke a, create a";
        breaks(32, "a destroy action ran for an object that remains", story);
    }

    #[test]
    fn an_action_needs_a_new_approval_after_an_interruption() {
        let stopped = "approval manual; destroy-actions; mode destroy: plan; \
                       approve [delete a, delete b]: invoke a, delete a, paused; stop; start: plan";
        keeps(2, &format!("{stopped}; approve [delete b]: invoke b, delete b"));
        breaks(
            2,
            "an apply lacked the approval that it needed",
            &format!("{stopped}, invoke b, delete b"),
        );
    }

    #[test]
    fn a_moved_resource_is_still_retained() {
        let story = "retain a; move a d; change d clay blue; reconcile: plan, move, delete d";
        breaks(32, "a retained object was destroyed", story);
    }

    #[test]
    fn a_forgotten_object_cannot_be_edited() {
        let planned = "retain a; mode destroy: plan";
        keeps(13, &format!("{planned}, forget a; taint a: not-edited"));
        breaks(
            13,
            "a valid Operation failed",
            &format!("{planned}; taint a: not-edited"),
        );
    }

    const IMPORTING: &str = "outside-create adopted; adopt; reconcile: plan, importing";

    #[test]
    fn an_imported_object_can_be_replaced() {
        let story = format!(
            "{IMPORTING}, imported; taint adopted: edited, plan, delete adopted, create adopted, end"
        );
        for promise in [1, 11, 12, 32] {
            keeps(promise, &story);
        }
    }

    #[test]
    fn an_import_takes_effect_with_its_apply() {
        breaks(11, "a plan was not applied although nothing held it", IMPORTING);
        keeps(12, &format!("freeze; {IMPORTING}; revert; reconcile: plan, end"));
        keeps(13, &format!("{IMPORTING}; taint adopted: not-edited"));
        breaks(
            13,
            "a valid Operation failed",
            &format!("{IMPORTING}, imported; taint adopted: not-edited"),
        );
    }
}
