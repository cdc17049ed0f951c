//! Checks the steps of a production story against the promises in `docs/reference/guarantees.md`. Pure.

use super::event::{Event, Line, Stack};
use super::situation::{Intent, Situation};
use crate::stories::verdict::{self, Rule, Verdict};

pub(super) const ACCOUNT: &str = "terraform";
pub(super) const APPLY_ACCOUNT: &str = "terraform-apply";

/// A call that the provider has received, and the identity of its process.
#[derive(Clone)]
pub(super) struct Call {
    /// Set if the call is about an object.
    pub(super) stack: Option<Stack>,
    pub(super) is_change: bool,
    pub(super) account: String,
    /// Only the apply identity has a key.
    pub(super) key: String,
}

/// An event, and what has followed from it.
#[derive(Clone)]
pub(super) struct Step {
    pub(super) line: Line,
    /// The situation after the step. Its intents still have the authors and approvers of the step's writes.
    pub(super) now: Situation,
    /// The stacks whose objects the provider has created, updated or deleted.
    pub(super) writes: Vec<Stack>,
    pub(super) calls: Vec<Call>,
    /// The messages of the failed runs that were seen in this step.
    pub(super) failures: Vec<String>,
    /// The number of reusable Jobs that were stopped.
    pub(super) stopped_jobs: usize,
    /// Set in the last step: the Jobs, and their Secrets, that have remained.
    pub(super) leftovers: Option<Vec<String>>,
}

type Check = fn(&[Step], &mut Verdict);

pub(super) const RULES: [Rule<Check>; 6] = [
    (1, "Every change is intended", check_intent),
    (2, "Every apply passes the gate", check_approvals),
    (12, "The Workspace converges", check_convergence),
    (19, "No object is orphaned or duplicated", check_duplicates),
    (40, "A reused Job fails no other Workspace", check_jobs),
    (
        41,
        "Write credentials reach only an approved apply",
        check_identities,
    ),
];

pub(super) fn judge(steps: &[Step]) -> Vec<Verdict> {
    verdict::check_all(&RULES, |check, verdict| check(steps, verdict))
}

/// Each write with the index of its step, and the situation after that step.
fn writes(steps: &[Step]) -> impl Iterator<Item = (usize, Stack, &Situation)> {
    let steps = steps.iter().enumerate();
    steps.flat_map(|(index, step)| step.writes.iter().map(move |stack| (index, *stack, &step.now)))
}

fn check_intent(steps: &[Step], verdict: &mut Verdict) {
    for (index, stack, now) in writes(steps) {
        verdict.require(
            now.is_converged(stack),
            index,
            "a write did not lead to the declared object",
            stack.name(),
        );
    }
}

fn check_approvals(steps: &[Step], verdict: &mut Verdict) {
    let has_second_person = |intent: &Intent| !intent.approvers.is_subset(&intent.authors);
    for (index, stack, now) in writes(steps) {
        let is_approved = now.intents.get(&stack).is_some_and(has_second_person);
        verdict.require(
            is_approved,
            index,
            "a change lacked the approval of a second person",
            stack.name(),
        );
    }
}

fn check_convergence(steps: &[Step], verdict: &mut Verdict) {
    let Some(Step {
        now,
        leftovers: Some(_),
        ..
    }) = steps.last()
    else {
        return;
    };
    for (stack, intent) in &now.intents {
        let is_done = now.is_converged(*stack) && now.workspaces.contains_key(stack) != intent.is_deleted;
        verdict.require(
            is_done,
            steps.len() - 1,
            "a stack did not reach its declaration",
            stack.name(),
        );
    }
}

fn check_duplicates(steps: &[Step], verdict: &mut Verdict) {
    for (index, Step { now, .. }) in steps.iter().enumerate() {
        for (stack, objects) in &now.objects {
            verdict.require(objects.len() == 1, index, "an object exists twice", stack.name());
            verdict.require(
                now.workspaces.contains_key(stack),
                index,
                "an object has no Workspace",
                stack.name(),
            );
        }
    }
}

/// No event stops a Pod that a run has to itself, so no run may fail.
fn check_jobs(steps: &[Step], verdict: &mut Verdict) {
    for (index, step) in steps.iter().enumerate() {
        verdict.require(
            step.failures.is_empty(),
            index,
            "a run has failed",
            step.failures.join("; "),
        );
        if let Some(leftovers) = &step.leftovers {
            verdict.require(
                leftovers.is_empty(),
                index,
                "a Job has remained",
                leftovers.join(", "),
            );
        }

        if step.stopped_jobs > 0 {
            verdict.cases.insert("A reusable Job was stopped");
        }
        if step.now.has_quota && !step.writes.is_empty() {
            verdict.cases.insert("Applied under a quota of one Pod");
        }
    }
}

fn check_identities(steps: &[Step], verdict: &mut Verdict) {
    for (index, step) in steps.iter().enumerate() {
        let now = &step.now;
        let applied = Vec::from_iter(
            step.writes
                .iter()
                .filter(|stack| now.intents[*stack].has_identity),
        );

        for call in step.calls.iter().filter(|_| now.uses_identity) {
            let is_of_apply = call
                .stack
                .map_or(!applied.is_empty(), |stack| applied.contains(&&stack));
            let is_ordinary = call.account == ACCOUNT && call.key.is_empty();
            let name = call.stack.map_or("the provider", Stack::name);
            verdict.require(
                is_ordinary || is_of_apply,
                index,
                "the apply identity was used outside an apply",
                name,
            );

            if call.is_change && is_of_apply {
                let is_writer = call.account == APPLY_ACCOUNT && call.key == now.write_key();
                verdict.require(
                    is_writer,
                    index,
                    "a change lacked the current apply identity",
                    name,
                );
            }
        }

        for stack in applied {
            let Intent {
                unreviewed,
                approvers,
                ..
            } = &now.intents[stack];
            let is_reviewed = |editor| approvers.iter().any(|approver| approver != editor);
            let summary = "only its author approved an edit that planned no changes";
            verdict.require(unreviewed.iter().all(is_reviewed), index, summary, stack.name());
            verdict.cases.insert(match now.intents[stack].is_deleted {
                true => "Destroyed with an apply identity",
                false => "Applied with an apply identity",
            });
        }

        if let (Event::Rotate { inherited: false }, Some(before)) = (&step.line.event, steps[..index].last())
        {
            for (stack, workspace) in before
                .now
                .workspaces
                .iter()
                .filter(|(stack, _)| !now.hanging.contains(stack))
            {
                let is_same = now
                    .workspaces
                    .get(stack)
                    .is_some_and(|after| after.pending == workspace.pending);
                verdict.require(is_same, index, "a new write key replaced a plan", stack.name());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::situation::Workspace;
    use super::*;
    use crate::stories::verdict::assert;

    /// The steps of these lines, in which the last one applies stack `a` and ends the story.
    fn steps(lines: &[&str]) -> Vec<Step> {
        let mut now = Situation::default();
        let mut steps = Vec::new();
        for text in lines {
            let line = Line::parse(text).unwrap();
            now = now.after(&line).unwrap();
            let pending = Workspace {
                pending: Some(String::new()),
                ..Workspace::default()
            };
            if now.intents.contains_key(&Stack::A) {
                now.workspaces.insert(Stack::A, pending);
            }
            steps.push(Step {
                line,
                now: now.clone(),
                writes: Vec::new(),
                calls: Vec::new(),
                failures: Vec::new(),
                stopped_jobs: 0,
                leftovers: None,
            });
        }

        let last = steps.last_mut().unwrap();
        last.now
            .objects
            .insert(Stack::A, Vec::from_iter(now.intents[&Stack::A].glaze()));
        last.writes.push(Stack::A);
        last.calls.push(Call {
            stack: Some(Stack::A),
            is_change: true,
            account: APPLY_ACCOUNT.to_owned(),
            key: now.write_key(),
        });
        last.leftovers = Some(Vec::new());
        steps
    }

    #[test]
    fn a_change_needs_a_later_approval_from_someone_who_did_not_write_it() {
        let summary = "a change lacked the approval of a second person";
        for lines in [
            &["edit a --as alice", "approve a --as alice"][..],
            &["edit a --as bob", "edit a --as alice", "approve a --as bob"],
            &["edit a --as alice", "approve a --as bob", "edit a --as alice"],
        ] {
            assert::broken(&judge(&steps(lines)), 2, summary, &lines.join("; "));
        }
    }

    #[test]
    fn the_apply_identity_needs_an_approved_apply_and_a_reviewer_for_each_editor() {
        let mut planned = steps(&["apply-identity", "edit a --as alice", "approve a --as bob"]);
        planned[1].calls = planned[2].calls.clone();
        assert::broken(
            &judge(&planned),
            41,
            "the apply identity was used outside an apply",
            "a plan",
        );

        let mut replaced = steps(&[
            "apply-identity",
            "edit a --as alice",
            "rotate",
            "approve a --as bob",
        ]);
        replaced[2].now.workspaces.clear();
        assert::broken(
            &judge(&replaced),
            41,
            "a new write key replaced a plan",
            "a rotation",
        );

        let alone = steps(&[
            "apply-identity",
            "edit a --as bob",
            "edit a --as alice",
            "approve a --as bob",
        ]);
        let summary = "only its author approved an edit that planned no changes";
        assert::broken(&judge(&alone), 41, summary, "one approver");
    }

    #[test]
    fn each_rule_notices_its_violation() {
        let kept = steps(&["apply-identity", "edit a --as alice", "approve a --as bob"]);
        for (promise, _, _) in RULES {
            assert::kept(&judge(&kept), promise, "an approved change");
        }

        let check = |promise, summary, spoil: fn(&mut Step)| {
            let mut steps = kept.clone();
            spoil(&mut steps[2]);
            assert::broken(&judge(&steps), promise, summary, summary);
        };
        let outdated: fn(&mut Step) = |step| _ = step.now.objects.insert(Stack::A, vec!["v0".to_owned()]);
        check(1, "a write did not lead to the declared object", outdated);
        check(12, "a stack did not reach its declaration", outdated);
        check(19, "an object exists twice", |step| {
            _ = step.now.objects.insert(Stack::A, vec![String::new(); 2])
        });
        check(19, "an object has no Workspace", |step| {
            step.now.workspaces.clear()
        });
        check(41, "a change lacked the current apply identity", |step| {
            step.now.key_version += 1
        });
        check(40, "a run has failed", |step| step.failures.push(String::new()));
        check(40, "a Job has remained", |step| {
            step.leftovers = Some(vec![String::new()])
        });
    }
}
