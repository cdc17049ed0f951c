//! Promise 33 in a fleet. A stack has one object, so only the status distinguishes a minimal plan that changes it.

use super::Verdict;
use crate::stories::fleet::event::Event;
use crate::stories::fleet::history::History;
use crate::stories::fleet::situation::Workspace;
use crate::stories::refresh::{self, Access, NOT_FULL};

pub(super) fn check(history: &History, verdict: &mut Verdict) {
    let steps = &history.steps;
    for (index, step) in steps
        .iter()
        .enumerate()
        .filter(|(_, step)| step.now.setup.minimal_refresh.is_some())
    {
        refresh::check_changes(steps.iter().map(|step| step.accesses.as_slice()), index, verdict);
        for (before, now) in transitions(history, index) {
            let stack = now.stack();
            let has_read_all = !steps[index - 1].now.objects.contains(stack)
                || step.accesses.contains(&Access::Read(stack.to_owned()));
            match &step.line.event {
                Event::Reconcile { stack } if now.is_selected(stack.as_deref()) => {
                    let is_handled = now.is_ready && !now.has_open_request && !now.is_suspended();
                    verdict.require(has_read_all || !is_handled, index, NOT_FULL, now.describe());
                }
                _ => now
                    .refresh
                    .check_schedule(&before.refresh, has_read_all, index, verdict),
            }
        }
    }
}

/// The number of minimal plans that a status showed at the end of a step.
pub(in crate::stories::fleet) fn minimal_plans(history: &History) -> usize {
    let all = (1..history.steps.len()).flat_map(|index| transitions(history, index));
    all.filter(|(before, now)| now.refresh.has_new_minimal_plan(&before.refresh))
        .count()
}

/// Each Workspace that outlasts a step, before and after it.
fn transitions(history: &History, index: usize) -> impl Iterator<Item = (&Workspace, &Workspace)> {
    history.steps[index].now.workspaces.iter().filter_map(move |now| {
        let mut earlier = history.steps[index - 1].now.workspaces.iter();
        Some((
            earlier.find(|before| before.name == now.name && before.uid == now.uid)?,
            now,
        ))
    })
}

#[cfg(test)]
mod tests {
    use crate::stories::fleet::judge::script::{breaks, keeps};
    use crate::stories::refresh::{NOT_FULL, UNREAD_CHANGE};

    const UPDATED: &str = "minimal-refresh; add net: create net; commit net; poll: read net, update net";

    #[test]
    fn each_change_needs_its_own_read() {
        keeps(33, &format!("{UPDATED}; delete net: read net, delete net"));
        breaks(33, UNREAD_CHANGE, &format!("{UPDATED}; delete net: delete net"));
    }

    #[test]
    fn a_request_reads_an_unchanged_object() {
        keeps(33, &format!("{UPDATED}; reconcile: read net"));
        breaks(33, NOT_FULL, &format!("{UPDATED}; reconcile"));
    }
}
