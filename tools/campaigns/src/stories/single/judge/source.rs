//! Promises 9 and 10: a plan uses a current commit, and sees its files as they are.

use super::Verdict;
use super::timeline::{Fact, Plan, Timeline};
use crate::stories::single::commit::{Commit, LIST_KEYS};
use crate::stories::single::event::{Event, Mode};
use crate::stories::single::history::Call;
use crate::stories::single::setup::Setup;

/// The index of the latest commit.
fn head(setup: &Setup) -> usize {
    setup.ancestors.len()
}

/// Whether a commit, from the index `oldest` onwards, has the resource blocks that the plan evaluated.
fn is_recent(plan: &Plan, setup: &Setup, oldest: usize) -> bool {
    let has_blocks = |commit: &Commit| {
        let blocks = |(address, _): &(&String, _)| !LIST_KEYS.contains(&address.as_str());
        commit.lifecycle == plan.lifecycle
            && setup
                .desired_at(commit)
                .iter()
                .filter(blocks)
                .eq(plan.desired.iter().filter(blocks))
    };
    setup.commits().skip(oldest).any(has_blocks)
}

/// Whether the plan is a destroy whose source may not have loaded. It then uses the last applied configuration.
fn may_use_fallback(timeline: &Timeline<'_>, plan: &Plan) -> bool {
    let setups = &timeline.setups[..=plan.step];
    setups[plan.step].spec.mode == Mode::Destroy && setups.iter().any(|setup| setup.is_git_down)
}

/// The commits that the operator must have seen when it checked the branch.
#[derive(Default)]
struct Checks {
    /// The oldest commit that a plan may use.
    oldest: usize,
    /// The head when an edit asked for a check that may not have happened yet.
    due: Option<usize>,
    /// The head when a check failed.
    failed: Option<usize>,
}

impl Checks {
    /// Called when a run starts that must have been preceded by the check that is due.
    fn perform(&mut self, setup: &Setup) {
        match self.due.take() {
            Some(_) if setup.spec.mode == Mode::Destroy => {}
            Some(commit) if setup.is_git_down => self.failed = Some(commit),
            Some(commit) => (self.oldest, self.failed) = (commit, None),
            None => {}
        }
    }
}

pub(super) fn check_freshness(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    check_imports(timeline, verdict);
    let mut checks = Checks::default();
    // The oldest commit that the paused plan may use.
    let mut of_paused_plan = 0;
    let mut has_recovered = false;
    for (step, setup, fact) in timeline.facts() {
        match fact {
            Fact::Event(event) => {
                let kind = &event.line.event;
                let is_spec_edit = step > 0 && timeline.setups[step - 1].spec != setup.spec;
                if is_spec_edit || *kind == Event::ApproveInSpec {
                    checks.due = Some(head(setup));
                } else if matches!(kind, Event::GitDown | Event::GitUp) {
                    // The check may have happened before or after this.
                    checks.due = None;
                }
                has_recovered = checks.failed.is_some() && (has_recovered || *kind == Event::GitUp);
            }
            Fact::Edited(edit) if !matches!(edit.event, Event::CliRemove { .. }) => {
                checks.due = Some(head(setup))
            }
            Fact::Planned(plan) => {
                if plan.step == step {
                    checks.perform(setup);
                }
                let oldest = if plan.step == step {
                    checks.oldest
                } else {
                    of_paused_plan
                };
                let is_current =
                    is_recent(plan, &timeline.setups[plan.step], oldest) || may_use_fallback(timeline, plan);
                verdict.require(is_current, plan.step, "a plan used an outdated commit", "");
            }
            Fact::Started(apply) if setup.spec.mode != Mode::Destroy => {
                checks.perform(setup);
                let is_current = is_recent(&apply.plan, setup, checks.oldest);
                verdict.require(is_current, step, "an apply used an outdated commit", apply);
                if let Some(commit) = checks.failed.filter(|_| apply.deletes()) {
                    let is_allowed = !apply.approvals.is_empty()
                        || (has_recovered && is_recent(&apply.plan, setup, commit));
                    verdict.require(
                        is_allowed,
                        step,
                        "a deletion was applied although the branch could not be checked",
                        apply,
                    );
                }
            }
            Fact::Settled(is_free) => {
                if is_free && !setup.spec.is_suspended {
                    checks.perform(setup);
                }
                if !timeline.history.steps[step].calls.is_empty() {
                    of_paused_plan = checks.oldest;
                }
            }
            _ => {}
        }
    }
}

/// An import for a resource in the latest commit must at least reach the provider.
fn check_imports(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    // After a kill, the address may be in the journal without the user's knowledge.
    let steps = timeline
        .history
        .steps
        .iter()
        .take_while(|step| step.line.event != Event::Kill);
    for (index, (step, setup)) in steps.zip(&timeline.setups).enumerate() {
        if let Event::Import { address } = &step.line.event
            && step.view.edit_succeeded.is_some()
            && setup.desired().contains_key(address)
            && !setup
                .head
                .moves_object_to(address, &timeline.history.steps[index - 1].view.addresses)
            && setup.spec.mode == Mode::Manage
            && !setup.is_git_down
        {
            let is_attempted = step.calls.iter().any(|call| matches!(call, Call::Import));
            verdict.require(is_attempted, index, "an import used an outdated commit", address);
        }
    }
}

/// Whether the event commits a file that no plan can use.
fn is_unrelated(event: &Event, setup: &Setup) -> bool {
    let listed = &setup.spec.variable_files;
    match event {
        Event::Tfvars { file, .. } => !listed.is_empty() && !listed.contains(file),
        _ => *event == Event::Readme,
    }
}

pub(super) fn check_files(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    // The commit that the last reconcile request fetched.
    let mut oldest = 0;
    // The digest of a pending plan for the latest commit, and whether an unrelated file has changed since.
    let mut reviewed: Option<(&String, bool)> = None;
    for (step, setup, fact) in timeline.facts() {
        match fact {
            Fact::Planned(plan) if !may_use_fallback(timeline, plan) => {
                let setup = &timeline.setups[plan.step];
                if plan.step == step
                    && timeline.history.steps[step].line.event == Event::Reconcile
                    && !setup.is_git_down
                {
                    oldest = head(setup);
                }
                if !setup.spec.variable_files.is_empty() {
                    let summary = "a plan did not use the values of its variable files";
                    verdict.require(is_recent(plan, setup, oldest), plan.step, summary, "");
                }
                let candidates = || setup.commits().skip(oldest);
                let is_exact = candidates().any(|commit| setup.desired_at(commit) == plan.desired);
                if candidates().any(Commit::reads_list) && is_recent(plan, setup, oldest) {
                    verdict.require(
                        is_exact,
                        plan.step,
                        "a plan did not see the content of the list file",
                        "",
                    );
                }
            }
            Fact::Settled(is_free) => {
                let record = &timeline.history.steps[step];
                let has_planned = timeline
                    .plans()
                    .iter()
                    .any(|plan| plan.step == step && plan.is_complete);
                let is_new = is_free
                    && has_planned
                    && !setup.is_git_down
                    && timeline.applies().iter().all(|apply| apply.step != step);
                reviewed = match (&record.line.event, record.view.pending.as_ref(), reviewed) {
                    (event, _, Some((digest, _))) if is_unrelated(event, setup) => Some((digest, true)),
                    (Event::Reconcile, Some(digest), earlier) if is_new => {
                        if let Some((earlier, true)) = earlier {
                            verdict.require(
                                digest == earlier,
                                step,
                                "a commit to an unrelated file changed the digest",
                                "",
                            );
                        }
                        Some((digest, false))
                    }
                    (Event::Approve, Some(digest), Some((earlier, _)))
                        if digest == earlier && record.calls.is_empty() =>
                    {
                        reviewed
                    }
                    _ => None,
                };
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::stories::single::judge::script::{breaks, keeps};

    #[test]
    fn only_the_listed_variable_files_count() {
        let listed =
            "freeze; change a glaze file; variable-files common prod: plan; reconcile: plan, pending first";
        keeps(
            10,
            &format!("{listed}; tfvars prod red; reconcile: plan, pending second"),
        );
        let summary = "a plan did not use the values of its variable files";
        breaks(
            10,
            summary,
            &format!("{listed}; tfvars prod red; reconcile: plan 1"),
        );
        keeps(
            10,
            &format!("{listed}; tfvars dev red; reconcile: plan, pending first"),
        );
        let summary = "a commit to an unrelated file changed the digest";
        breaks(
            10,
            summary,
            &format!("{listed}; tfvars dev red; reconcile: plan, pending second"),
        );
    }

    #[test]
    fn an_edit_checks_the_branch() {
        keeps(9, "remove a; wait: plan 0");
        keeps(9, "add d; import d: import, edited");
        keeps(9, "move a d; import d: not-edited");
        breaks(
            9,
            "an import used an outdated commit",
            "add d; import d: not-edited",
        );
        keeps(9, "remove a; edit-spec; wait: plan, delete a");
        keeps(9, "remove a; mode destroy: plan 0");
        keeps(
            9,
            "remove a; reconcile: plan, paused; add d: paused; edit-spec: paused; release: plan",
        );
        breaks(
            9,
            "a plan used an outdated commit",
            "remove a; edit-spec; wait: plan 0",
        );
        let story = "suspend; rename a d; state-move a d: edited; resume: plan 0, delete d, create a";
        breaks(9, "an apply used an outdated commit", story);
    }

    #[test]
    fn a_failed_check_stops_deletions() {
        let story = "close-window; remove a; reconcile: plan; git-down; open-window";
        let summary = "a deletion was applied although the branch could not be checked";
        breaks(9, summary, &format!("{story}: delete a"));
        keeps(9, &format!("{story}; approve [delete a]: delete a"));
        keeps(9, &format!("{story}; git-up; reconcile: plan, delete a"));
    }

    #[test]
    fn the_list_file_is_read() {
        keeps(10, "list-path variable; reconcile: plan, create x");
        let story = "list-path variable; reconcile: plan without x";
        breaks(10, "a plan did not see the content of the list file", story);
    }

    #[test]
    fn an_unrelated_file_is_not_in_the_digest() {
        let story = "freeze; add d; reconcile: plan, pending one; readme; reconcile: plan, pending";
        keeps(10, &format!("{story} one"));
        breaks(
            10,
            "a commit to an unrelated file changed the digest",
            &format!("{story} two"),
        );
    }

    #[test]
    fn a_destroy_without_its_source_may_use_an_earlier_commit() {
        let story = |event| {
            format!("freeze; add d; reconcile: plan; variable-files dev: plan; {event}; mode destroy: plan 0")
        };
        keeps(9, &story("git-down"));
        keeps(10, &story("git-down"));
        breaks(9, "a plan used an outdated commit", &story("readme"));
    }
}
