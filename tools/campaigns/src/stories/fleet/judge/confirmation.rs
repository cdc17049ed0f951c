//! Promise 39: with `approvals.confirmDestroys`, exactly the undeclared destroys need approval, and each offers a handover.

use super::{Verdict, moments};
use crate::stories::fleet::event::Event;
use crate::stories::fleet::history::{Call, History, Step};

const UNAPPROVED: &str = "an undeclared destroy was applied without approval";
const NEEDLESS: &str = "the rule for undeclared destroys stops another plan";
const NO_WAY_BACK: &str = "a deleted Workspace awaits approval, and offers no handover";

pub(super) fn check(history: &History, verdict: &mut Verdict) {
    for moment in moments(history) {
        if let Call::Delete(id) = moment.call
            && let Some(object) = moment.objects.get(id)
        {
            let mut setups = moment.setups.iter();
            if setups.all(|setup| setup.confirms_destroys && !setup.stacks[&object.stack].is_in_destroy_mode)
            {
                let is_approved = is_approved(&history.steps[..=moment.step], &object.stack);
                verdict.require(is_approved, moment.step, UNAPPROVED, id);
            }
        }
    }

    let running = history.steps.iter().enumerate();
    for (index, step) in running.filter(|(_, step)| !step.now.setup.is_operator_down) {
        for workspace in step
            .now
            .workspaces
            .iter()
            .filter(|workspace| workspace.pending.is_some())
        {
            if workspace.is_deleting {
                let offers_handover = workspace.message.contains("`kubectl ashlar handover ");
                verdict.require(offers_handover, index, NO_WAY_BACK, workspace.describe());
            }
            if workspace.message.contains("confirm-destroys/") {
                let is_declared = step.now.setup.stacks[workspace.stack()].is_in_destroy_mode;
                verdict.require(
                    workspace.is_deleting && !is_declared,
                    index,
                    NEEDLESS,
                    workspace.describe(),
                );
            }
        }
    }
}

/// Whether the user has approved a plan of the stack after the last write of its object.
fn is_approved(steps: &[Step], stack: &str) -> bool {
    let writes = |call: &Call| matches!(call, Call::Write(object) if object.stack == stack);
    let mut later = steps
        .iter()
        .rev()
        .take_while(|step| !step.calls.iter().any(writes));
    later.any(|step| matches!(&step.line.event, Event::Approve { stack: name } if name == stack))
}

#[cfg(test)]
mod tests {
    use super::{NEEDLESS, NO_WAY_BACK, UNAPPROVED};
    use crate::stories::fleet::judge::script::{breaks, keeps};

    const ADDED: &str = "add net: create net; confirm-destroys";
    const WAITS: &str = "net is AwaitingApproval, net says Rule ashlar-confirm-destroys/undeclared matches.";

    #[test]
    fn a_deletion_destroys_only_after_an_approval_and_offers_a_handover() {
        let waiting = format!("{ADDED}; delete net: {WAITS}");
        keeps(
            39,
            &format!("{waiting} Run `kubectl ashlar handover net -n f1`.; approve net: delete net"),
        );
        breaks(39, NO_WAY_BACK, &waiting);
        breaks(39, UNAPPROVED, &format!("{ADDED}; delete net: delete net"));
        let updated = format!("{ADDED}; commit net: net is AwaitingApproval; approve net: update net");
        breaks(39, UNAPPROVED, &format!("{updated}; delete net: delete net"));
    }

    #[test]
    fn the_rule_stops_no_declared_destroy_and_no_commit() {
        breaks(39, NEEDLESS, &format!("{ADDED}; destroy net: {WAITS}"));
        breaks(39, NEEDLESS, &format!("{ADDED}; commit net: {WAITS}"));
    }
}
