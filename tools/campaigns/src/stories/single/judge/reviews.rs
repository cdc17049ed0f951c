//! Promise 14: a plan that needs approval runs only as the required users saw it.

use std::collections::BTreeSet;

use super::authors::{Authors, Authorship};
use super::timeline::{Apply, Approval, Fact, Timeline};
use super::{Check, Verdict, drift, gate, holds, replica, source};
use crate::stories::single::event::{Event, Rule};
use crate::stories::single::history::{Step, Subject};
use crate::stories::single::setup::Setup;
use crate::stories::team::Requirement;

/// The rules that make an apply wait for an approver.
const APPROVAL_RULES: [Check; 8] = [
    gate::check,
    holds::check_rejections,
    holds::check_cancellations,
    holds::check_state_edits,
    holds::check_credentials,
    drift::check_reported,
    source::check_freshness,
    replica::check_recovery,
];

pub(super) fn check(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let mut attended = steps_that_need_approval(timeline);
    let mut authorship = Authorship::default();
    let mut latest_plan = None;
    for (step, setup, fact) in timeline.facts() {
        match fact {
            // A second apply in the same step is an automatic one.
            Fact::Started(apply) if attended.remove(&step) => {
                check_apply(apply, setup, &authorship.of_plan(&apply.plan, setup), verdict);
            }
            Fact::Edited(edit)
                if !matches!(edit.event, Event::CliRemove { .. })
                    && !gate::is_approved(setup, &[], false) =>
            {
                let request = &timeline.history.steps[edit.requested].line;
                let authors = Authors {
                    known: BTreeSet::from([request.user]),
                    has_unknown: false,
                };
                if let Some(requirement) = setup.spec.requirement {
                    let is_kept = is_met(requirement, &edit.approvals, &authors);
                    verdict.require(
                        is_kept,
                        step,
                        "an Operation lacked a required approval",
                        &request.text,
                    );
                }
            }
            Fact::Planned(plan) => latest_plan = Some(plan).filter(|plan| plan.is_complete),
            Fact::Settled(true)
                if !setup.spec.is_suspended
                    && latest_plan.is_some_and(|plan| authorship.of_plan(plan, setup).has_unknown) =>
            {
                check_extra_approval(&timeline.history.steps[..=step], verdict);
            }
            _ => {}
        }
        authorship.follow(timeline, step, fact);
    }
}

/// The first user who approves a plan with an unknown author is not excluded, even as a known author. Otherwise, two
/// people could not apply that plan.
fn check_extra_approval(steps: &[Step], verdict: &mut Verdict) {
    let Some((last, earlier)) = steps.split_last() else {
        return;
    };
    let (Event::Approve, Subject::Plan(review)) = (&last.line.event, &last.subject) else {
        return;
    };

    // An earlier approval can count again, for an equal plan or the rest of an interrupted one.
    let is_first = earlier.iter().all(|step| step.line.event != Event::Approve);
    if is_first && !review.is_operation && last.view.pending.as_ref() == Some(&review.digest) {
        let is_kept = !last.view.excluded_users.contains(last.line.user.username());
        let summary = "a known author could not give the extra approval";
        verdict.require(is_kept, earlier.len(), summary, &last.line.text);
    }
}

/// The steps that would break another promise if no user had approved anything.
fn steps_that_need_approval(timeline: &Timeline<'_>) -> BTreeSet<usize> {
    let unapproved = Timeline::without_approvals(timeline.history);
    let mut verdict = Verdict::default();
    for check in APPROVAL_RULES {
        check(&unapproved, &mut verdict);
    }
    verdict
        .violations
        .iter()
        .map(|violation| violation.step)
        .collect()
}

fn check_apply(apply: &Apply, setup: &Setup, authors: &Authors, verdict: &mut Verdict) {
    let mut approvals = apply.approvals.clone();
    approvals.retain(|approval| approval.binding == Some(setup.binding()));
    verdict.require(
        !approvals.is_empty(),
        apply.step,
        "an apply used provider inputs that no user approved",
        apply,
    );
    let is_matched = setup.policy.rule == Rule::ReviewDeletes && apply.deletes();
    let of_policy = is_matched.then_some(setup.policy.requirement);
    for requirement in of_policy.into_iter().chain(setup.spec.requirement) {
        verdict.require(
            is_met(requirement, &approvals, authors),
            apply.step,
            "an apply lacked a required approval",
            format!(
                "{apply}, with {requirement:?} and the authors {:?}",
                authors.known
            ),
        );
    }
}

fn is_met(requirement: Requirement, approvals: &[Approval], authors: &Authors) -> bool {
    let named = approvals.iter().filter(|approval| approval.names_user);
    let approvers = BTreeSet::from_iter(named.map(|approval| approval.user));
    match requirement.exclude_author {
        // One approver may be the unknown author. A known author can give only the extra approval that this requires.
        true => {
            approvers.difference(&authors.known).count() >= requirement.count
                && approvers.len() >= requirement.count + usize::from(authors.has_unknown)
        }
        false => approvers.len() >= requirement.count,
    }
}

#[cfg(test)]
mod tests {
    use crate::stories::single::judge::script::{breaks, keeps};

    const LACKING: &str = "an apply lacked a required approval";

    /// Each user approves `changes`, which are then applied.
    fn approved(story: &str, users: &[&str], changes: &str) -> String {
        let approvals = users
            .iter()
            .map(|user| format!("; approve --as {user} [{changes}]"));
        format!("{story}{}: {changes}", String::from_iter(approvals))
    }

    #[test]
    fn an_approval_binds_the_provider_inputs() {
        let summary = "an apply used provider inputs that no user approved";
        let story = |source: &str, method: &str, edits: &str| {
            format!(
                "account-from {source}; mode destroy: plan, delete a, delete b, delete c; approval manual; freeze; \
                 mode manage: plan; {method} [create a]; {edits}; unfreeze: create a"
            )
        };
        for (source, edit) in [
            ("literal", "credentials other"),
            ("config-map", "credentials other"),
            ("variable", "credentials other"),
            ("variable", "region south"),
            ("secret", "rename-secret"),
            ("secret", "account-from literal"),
        ] {
            for method in ["approve", "approve-in-spec"] {
                breaks(14, summary, &story(source, method, &format!("{edit}: plan")));
                keeps(
                    14,
                    &story(source, method, &format!("{edit}: plan; {method} [create a]")),
                );
            }
        }
        keeps(14, &story("secret", "approve", "rotate-secret: plan"));
        keeps(14, &story("literal", "approve", "account-from config-map: plan"));
        keeps(
            14,
            &story("secret", "approve", "region south: plan; region north: plan"),
        );
    }

    #[test]
    fn a_requirement_counts_distinct_users() {
        for requirement in [
            "approval manual; require --count 2",
            "policy review-deletes --count 2",
        ] {
            let planned = format!("{requirement}; remove a; reconcile: plan");
            keeps(14, &approved(&planned, &["alice", "bob"], "delete a"));
            breaks(14, LACKING, &approved(&planned, &["alice", "alice"], "delete a"));
            for earlier in [
                "approve-in-spec --as alice [delete a]",
                "approve --as alice [delete a]; delete-approvals",
                "approve --as alice [delete a]; region south: plan",
            ] {
                breaks(
                    14,
                    LACKING,
                    &approved(&format!("{planned}; {earlier}"), &["bob"], "delete a"),
                );
            }
        }
    }

    #[test]
    fn a_requirement_covers_a_plan_that_is_held() {
        let held = "approval auto-when; require --count 2; drift-mode report; outside-change a glaze blue; wait: plan";
        breaks(14, LACKING, &approved(held, &["alice"], "update a"));
        let applied = approved(held, &["alice", "bob"], "update a");
        keeps(14, &format!("{applied}; add d; reconcile: plan, create d"));
    }

    #[test]
    fn an_editor_is_an_author_until_the_changes_are_applied() {
        let edited = "change a glaze var; reconcile: plan; approval manual; require --exclude-author; \
                      variable blue --as alice: plan; edit-spec --as bob";
        breaks(14, LACKING, &approved(edited, &["alice", "bob"], "update a"));
        let applied = approved(edited, &["carol"], "update a");
        let again = format!("{applied}; variable green --as bob: plan");
        keeps(14, &approved(&again, &["alice"], "update a"));
    }

    #[test]
    fn an_edit_that_the_operator_did_not_see_raises_the_count() {
        let stopped = "change a glaze var; reconcile: plan; approval manual; require --exclude-author; \
                       stop; variable blue --as alice";
        let seen = format!("{stopped}; start: plan");
        keeps(14, &approved(&seen, &["carol"], "update a"));
        let unseen = format!("{stopped}; edit-spec --as bob; start: plan");
        breaks(14, LACKING, &approved(&unseen, &["alice"], "update a"));
        let applied = approved(&unseen, &["alice", "carol"], "update a");
        let again = format!("{applied}; variable green --as bob: plan");
        keeps(14, &approved(&again, &["alice"], "update a"));
    }

    #[test]
    fn a_requester_is_an_author() {
        let tainted =
            "edit-spec --as bob; policy review-deletes --exclude-author; taint a --as alice: edited, plan";
        breaks(14, LACKING, &approved(tainted, &["alice"], "delete a, create a"));
        keeps(14, &approved(tainted, &["carol"], "delete a, create a"));
        let requested = "approval manual; require --exclude-author; taint a --as alice";
        let summary = "an Operation lacked a required approval";
        breaks(14, summary, &format!("{requested}; approve --as alice: edited"));
        keeps(14, &format!("{requested}; approve --as bob: edited"));
    }

    #[test]
    fn an_unknown_author_raises_the_count() {
        for change in ["mode destroy", "edit-spec --as alice; remove a; reconcile"] {
            let planned = format!("policy review-deletes --exclude-author; {change}: plan");
            breaks(14, LACKING, &approved(&planned, &["bob"], "delete a"));
            keeps(14, &approved(&planned, &["bob", "carol"], "delete a"));
        }
    }

    #[test]
    fn a_known_author_gives_the_extra_approval_but_no_other() {
        let planned =
            "edit-spec --as alice; policy review-deletes --exclude-author; remove a; reconcile: plan";
        keeps(14, &approved(planned, &["alice", "bob"], "delete a"));
        breaks(14, LACKING, &approved(planned, &["alice", "alice"], "delete a"));
        let edited = format!("{planned}; edit-spec --as bob");
        breaks(14, LACKING, &approved(&edited, &["alice", "bob"], "delete a"));

        let refused = format!("{planned}; approve --as alice [delete a]: excluded alice");
        breaks(14, "a known author could not give the extra approval", &refused);
    }
}
