//! Finds the plans that certainly used the wrong account.

use super::timeline::{Fact, Timeline};
use crate::stories::single::event::{Account, Event, Switch};

/// Returns the indexes of the plans that missed an object in an account that was not accepted.
pub(super) fn wrong_plans(timeline: &Timeline<'_>) -> Vec<usize> {
    // The accounts that may have been used for the last apply, or for a later plan that found every object.
    let mut accepted = vec![Account::Main];
    let mut is_wrong = Vec::new();
    for (_, setup, fact) in timeline.facts() {
        let may_accept = match fact {
            // An approved plan may be applied without a call.
            Fact::Event(step) => matches!(step.line.event, Event::Approve | Event::ApproveInSpec),
            Fact::Edited(edit) => matches!(
                edit.event,
                Event::Import { .. } | Event::ResolveImport | Event::Restore { .. } | Event::Recover
            ),
            _ => false,
        };
        if may_accept || setup.spec.safeguards == Switch::Disabled {
            accepted.push(setup.credentials.account);
        }
        match fact {
            Fact::Started(apply) => accepted = vec![apply.plan.account],
            Fact::Planned(plan) => {
                let is_suspect = plan.misses_object() && !accepted.contains(&plan.account);
                if plan.is_complete
                    && !is_suspect
                    && !plan.skips_objects()
                    && (!plan.misses_object() || plan.certain().next().is_none())
                {
                    accepted.push(plan.account);
                }
                is_wrong.push(is_suspect);
            }
            _ => {}
        }
    }
    (0..is_wrong.len()).filter(|index| is_wrong[*index]).collect()
}
