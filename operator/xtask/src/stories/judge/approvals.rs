//! Matches approvals with the applies and state edits that they cover.

use super::timeline::{Apply, Approval, Fact, Timeline};
use crate::stories::event::Event;
use crate::stories::history::{Review, Subject};

/// Returns the approval of each apply, and of each state edit.
pub(super) fn assign(timeline: &Timeline<'_>) -> (Vec<Option<Approval>>, Vec<Option<Approval>>) {
    let (mut of_applies, mut of_edits) = (Vec::new(), Vec::new());
    let mut unused: Vec<(Approval, Review)> = Vec::new();
    for (step, _, fact) in timeline.facts() {
        match fact {
            Fact::Event(event) => match (&event.line.event, &event.subject) {
                (kind @ (Event::Approve | Event::ApproveInSpec), Subject::Plan(review)) => {
                    let names_user = *kind == Event::Approve;
                    unused.push((Approval { step, names_user }, review.clone()));
                }
                (_, Subject::Plan(rejected)) => unused.retain(|(_, review)| review.digest != rejected.digest),
                _ => {}
            },
            Fact::Started(apply) => {
                unused.retain(|(_, review)| covers(review, apply));
                of_applies.push(combine(unused.iter().map(|(approval, _)| *approval)));
                // Only the rest of an interrupted apply shares its approval.
                if !apply.is_interrupted || apply.cancelled.is_some() {
                    unused.clear();
                }
            }
            Fact::Edited(edit) => {
                let of_edit = unused
                    .iter()
                    .filter(|(approval, review)| review.is_operation && approval.step > edit.requested);
                of_edits.push(combine(of_edit.map(|(approval, _)| *approval)));
            }
            Fact::Planned(_) | Fact::Ended(_) | Fact::Settled(_) => {}
        }
    }
    (of_applies, of_edits)
}

fn covers(review: &Review, apply: &Apply) -> bool {
    !review.is_operation
        && apply
            .changes
            .iter()
            .all(|made| review.changes.contains(&made.change))
}

fn combine(approvals: impl Iterator<Item = Approval>) -> Option<Approval> {
    approvals.reduce(|earlier, later| Approval {
        step: later.step,
        names_user: earlier.names_user || later.names_user,
    })
}
