//! Promise 44: an object that the state marks as retained keeps that mark, and its deletion needs approval.

use super::Verdict;
use super::timeline::{Fact, Plan, Timeline};
use crate::stories::single::event::{Event, Switch};
use crate::stories::single::history::{Action, View};
use crate::stories::single::setup::Setup;

pub(super) fn check(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let steps = &timeline.history.steps;
    // The state edit of the current step. It may have replaced an object's record, and with it the mark.
    let mut edit = None;
    for (step, setup, fact) in timeline.facts() {
        let (before, after) = (&steps[step.saturating_sub(1)].view, &steps[step].view);
        match fact {
            Fact::Event(_) => edit = None,
            Fact::Edited(edited) => edit = Some(&edited.event),
            Fact::Started(apply)
                if setup.spec.safeguards == Switch::Enabled
                    && !matches!(edit, Some(Event::Restore { .. } | Event::Recover)) =>
            {
                for applied in &apply.changes {
                    let mut instance = applied.instance.iter();
                    if applied.change.action == Action::Delete
                        && instance.any(|instance| before.retained.contains(&instance.id))
                    {
                        let summary = "a marked object was destroyed without approval";
                        verdict.require(!apply.approvals.is_empty(), step, summary, &applied.change);
                    }
                }
            }
            Fact::Settled(_) if edit.is_none_or(keeps_records) => {
                for id in before
                    .retained
                    .iter()
                    .filter(|id| after.addresses.contains_key(*id))
                {
                    verdict.require(after.retained.contains(id), step, "an object lost its mark", id);
                }
            }
            _ => {}
        }
    }
}

fn keeps_records(edit: &Event) -> bool {
    matches!(
        edit,
        Event::StateMove { .. } | Event::Taint { .. } | Event::Untaint { .. }
    )
}

/// Whether the plan may delete an existing object that has the mark.
pub(super) fn may_hold(plan: &Plan, setup: &Setup, view: &View) -> bool {
    let deletions = plan
        .expected
        .iter()
        .filter(|change| change.action == Action::Delete);
    let mut deleted = deletions.filter_map(|change| plan.managed.get(&change.address));
    setup.spec.safeguards == Switch::Enabled
        && deleted.any(|managed| managed.found.is_some() && view.retained.contains(&managed.id))
}

#[cfg(test)]
mod tests {
    use crate::stories::single::judge::script::{breaks, keeps};

    #[test]
    fn a_marked_object_is_destroyed_only_with_approval() {
        for cause in [
            "remove a; reconcile",
            "change a clay blue; reconcile",
            "mode destroy",
        ] {
            let planned = format!("mark-retained a; {cause}: plan");
            let summary = "a marked object was destroyed without approval";
            breaks(44, summary, &format!("{planned}, delete a"));
            keeps(44, &format!("{planned}; approve [delete a]: delete a"));
            keeps(
                44,
                &format!("mark-retained a; safeguards disabled; {cause}: plan, delete a"),
            );
            keeps(11, &planned);
        }
    }

    #[test]
    fn the_mark_holds_no_other_change() {
        let waiting = "a plan was not applied although nothing held it";
        for cause in ["remove b", "change a glaze blue", "safeguards disabled; remove a"] {
            breaks(11, waiting, &format!("mark-retained a; {cause}; reconcile: plan"));
        }
    }

    #[test]
    fn an_update_keeps_the_mark() {
        let updated = "mark-retained a; change a glaze blue; reconcile: plan, update a";
        keeps(44, updated);
        breaks(44, "an object lost its mark", &format!("{updated}, loses-mark a"));
    }
}
