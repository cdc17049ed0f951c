//! Matches approvals with the applies and state edits that they cover.

use std::collections::{BTreeMap, BTreeSet};

use super::timeline::{Apply, Approval, Fact, Timeline};
use crate::stories::single::event::Event;
use crate::stories::single::history::{Review, Step, Subject};
use crate::stories::single::setup::Binding;
use crate::stories::team::User;

/// The digests that a PlanApproval rejects at the moment, each with its user.
#[derive(Default)]
pub(super) struct Vetoes<'a>(BTreeSet<(&'a str, User)>);

impl<'a> Vetoes<'a> {
    pub(super) fn follow(&mut self, step: &'a Step) {
        match (&step.line.event, &step.subject) {
            (Event::Reject | Event::RejectPrevious, Subject::Plan(review)) => {
                self.0.insert((review.digest.as_str(), step.line.user));
            }
            (Event::Approve, Subject::Plan(review)) => {
                self.0.remove(&(review.digest.as_str(), step.line.user));
            }
            (Event::DeleteApprovals, _) => self.0.clear(),
            _ => {}
        }
    }

    pub(super) fn contains(&self, digest: &str) -> bool {
        self.0.iter().any(|(rejected, _)| *rejected == digest)
    }
}

/// An approval that no apply has consumed.
struct Unused<'a> {
    step: usize,
    user: User,
    names_user: bool,
    review: &'a Review,
}

/// Returns the approvals of each apply, and of each state edit.
pub(super) fn assign(timeline: &Timeline<'_>) -> (Vec<Vec<Approval>>, Vec<Vec<Approval>>) {
    let (mut of_applies, mut of_edits) = (Vec::new(), Vec::new());
    let (mut unused, mut vetoes) = (Vec::<Unused<'_>>::new(), Vetoes::default());
    // The provider inputs of the last complete plan, and of the plan that first had each digest.
    let (mut planned, mut bindings) = (None, BTreeMap::<&str, Option<Binding>>::new());
    let mut last_apply = 0;
    for (step, _, fact) in timeline.facts() {
        let effective = |unused: &Unused<'_>| {
            let (digest, applied) = (&unused.review.digest, &timeline.history.steps[step].view.applied);
            (!vetoes.contains(digest)).then(|| Approval {
                step: unused.step,
                user: unused.user,
                binding: bindings.get(digest.as_str()).copied().flatten(),
                names_user: unused.names_user,
                is_in_spec: !unused.names_user && applied.contains(digest),
            })
        };
        match fact {
            Fact::Event(event) => {
                vetoes.follow(event);
                if event.line.event == Event::DeleteApprovals {
                    unused.retain(|earlier| !earlier.names_user);
                }
                let Subject::Plan(review) = &event.subject else {
                    continue;
                };
                let (user, names_user) = (event.line.user, event.line.event != Event::ApproveInSpec);
                // The spec has one digest, and only a user's latest decision on a digest counts.
                unused.retain(|earlier| {
                    let is_other = earlier.user != user || earlier.review.digest != review.digest;
                    earlier.names_user != names_user || (names_user && is_other)
                });
                if matches!(event.line.event, Event::Approve | Event::ApproveInSpec) {
                    unused.push(Unused {
                        step,
                        user,
                        names_user,
                        review,
                    });
                }
            }
            Fact::Started(apply) => {
                unused.retain(|unused| covers(unused.review, apply));
                // The approval of an interrupted apply does not extend to actions.
                unused.retain(|unused| apply.invoked.is_empty() || unused.step > last_apply);
                last_apply = step;
                of_applies.push(unused.iter().filter_map(effective).collect());
                // Only the rest of an interrupted apply shares its approval.
                if !apply.is_interrupted || apply.cancelled.is_some() {
                    unused.clear();
                }
            }
            Fact::Edited(edit) => {
                let of_edit = unused
                    .iter()
                    .filter(|unused| unused.review.is_operation && unused.step > edit.requested);
                of_edits.push(of_edit.filter_map(effective).collect());
            }
            Fact::Planned(plan) if plan.is_complete => planned = Some(timeline.setups[plan.step].binding()),
            Fact::Settled(_) => {
                if let Some(digest) = &timeline.history.steps[step].view.pending {
                    bindings.entry(digest.as_str()).or_insert(planned);
                }
            }
            Fact::Planned(_) | Fact::Ended(_) | Fact::Moved(_) => {}
        }
    }
    (of_applies, of_edits)
}

fn covers(review: &Review, apply: &Apply) -> bool {
    !review.is_operation
        && apply
            .changes
            .iter()
            .all(|applied| review.changes.contains(&applied.change))
}
