//! Promise 2: a suspension lasts until the user resumes, whatever a sync replaces, renames or moves.

use super::{Verdict, check_each_step, moments};
use crate::stories::fleet::event::{ArgoEvent, Event};
use crate::stories::fleet::history::{Call, History};
use crate::stories::fleet::situation::Overdue;

const ENDED: &str = "a sync ended a suspension";
const CHANGED: &str = "an object changed during a suspension";
const REMAINS: &str = "a resume did not end a suspension";

pub(super) fn check(history: &History, verdict: &mut Verdict) {
    check_each_step(history, Overdue::Suspension, ENDED, verdict);
    for moment in moments(history) {
        let object = match moment.call {
            Call::Write(object) => Some(object),
            Call::Delete(id) => moment.objects.get(id),
        };
        if let Some(object) = object
            && moment
                .setups
                .iter()
                .all(|setup| setup.is_suspended(&object.stack))
        {
            verdict.require(false, moment.step, CHANGED, &object.id);
        }
    }
    for (index, step) in history.steps.iter().enumerate() {
        verdict.is_exercised |= step.now.setup.stacks.values().any(|stack| stack.is_suspended);
        if let Event::Argo(ArgoEvent::Resume { stack }) = &step.line.event {
            for workspace in step.now.workspaces_of(stack) {
                verdict.require(!workspace.is_suspended(), index, REMAINS, workspace.describe());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{CHANGED, ENDED, REMAINS};
    use crate::stories::fleet::judge::script::{breaks, keeps};

    const SUSPENDED: &str = "argo-cd; add net: create net; suspend net: net is Suspended";

    #[test]
    fn a_suspension_outlasts_a_replacement_and_a_rename() {
        keeps(2, &format!("{SUSPENDED}; sync first --replace: net is Suspended"));
        breaks(2, ENDED, &format!("{SUSPENDED}; sync first --replace"));
        keeps(2, &format!("{SUSPENDED}; rename net: net-r1 is Suspended"));
        breaks(2, ENDED, &format!("{SUSPENDED}; rename net"));
    }

    #[test]
    fn a_commit_is_applied_only_after_the_resume() {
        let committed = format!("{SUSPENDED}; commit net: net is Suspended");
        keeps(2, &format!("{committed}; resume net: update net"));
        breaks(2, CHANGED, &format!("{committed}, update net"));
        breaks(2, REMAINS, &format!("{committed}; resume net: net is Suspended"));
    }
}
