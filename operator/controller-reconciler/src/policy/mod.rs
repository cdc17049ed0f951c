//! Finds the PlanPolicies, rule results, approvals and windows that apply to a Workspace and its pending
//! plan. Pure.
//!
//! The plan run evaluates the rules, because it has the plan's values. A MAC binds their results to the
//! plan's digest and to the rules, and a mismatch causes a new plan. `workspace::obstacles` decides what the
//! findings mean.
//!
//! A [`Review`] is a PlanApproval, which approves or rejects a plan. The review of a pull request is a different thing,
//! and the comments call it a review *on the Git host*.
//!
//! | Module | Subject |
//! |---|---|
//! | `pending_plan` | The plan that is judged, and the results of the rules for it |
//! | `checks` | The checks that the plan needs, and what their results mean |
//! | `authorship` | Everyone who may have written the pending changes, and so may be excluded from approving |
//! | `attribution` | The authors and the commit that a plan is reported with |
//! | `pull_requests` | Which approvals and reviews of a pull request count after its merge |
//! | `rejected_previews` | The rejections and approvals of previews, which begin and end holds |
//! | `merge_progress` | How far the Workspace has followed the merge of a rejected pull request |

pub(crate) mod attribution;
pub(crate) mod authorship;
pub mod checks;
pub(crate) mod merge_progress;
pub(crate) mod pending_plan;
pub(crate) mod pull_requests;
pub(crate) mod rejected_previews;

use ashlar_api::{
    ApplyWindow, Approval, ApprovalDecision, ApprovalRequirement, CheckResult, PlanKind, PlanPolicySpec,
    Reason, RuleEffect, RuleResult, Workspace, WorkspaceStatus,
};
use ashlar_controller_model::gate::policies::Policies;
use ashlar_policy::{Closure, Review, Rules, closure, covers};
use jiff::{SignedDuration, Timestamp};

use self::{
    authorship::Authorship,
    checks::RequiredCheck,
    pending_plan::{PendingPlan, ReportedResults},
    pull_requests::{ForeignMerge, HostApproval, MergedRequests},
};

/// The delay before another attempt to read the PlanPolicies or PlanApprovals.
const READ_RETRY: SignedDuration = SignedDuration::from_secs(10);
/// The delay before another request to a Git host that has not answered.
const HOST_RETRY: SignedDuration = SignedDuration::from_secs(30);

/// Everything that PlanPolicies, users and windows say about a Workspace and its pending plan.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Findings {
    /// The PlanPolicies and approvals that are unreadable or invalid.
    pub(crate) problems: Vec<Problem>,
    /// Set if the Workspace's own apply windows are invalid.
    pub(crate) spec_problem: Option<Problem>,
    /// Whether the Workspace has an apply identity, although the PlanPolicies would let an author apply alone.
    pub(crate) lacks_two_person_rule: bool,
    /// The PlanPolicies that have frozen applies.
    pub(crate) freezes: Vec<String>,
    /// The lists of apply windows that allow no apply now. Each has its origin: a PlanPolicy or `spec.applyWindows`.
    pub(crate) closures: Vec<(String, Closure)>,
    /// Whether the pending plan must be created again, because it was not evaluated with the current rules or
    /// its checks lack their input. If so, the fields below are incomplete.
    pub(crate) is_outdated: bool,
    /// The rules that match the pending plan, or are inconclusive.
    pub(crate) rules: Vec<MatchedRule>,
    pub(crate) checks: Vec<RequiredCheck>,
    /// The PlanApprovals of the pending plan, including rejections and those that do not count.
    pub(crate) reviews: Vec<Review>,
    pub(crate) authorship: Authorship,
    /// Whether reviews on the Git host approve the plan.
    pub(crate) host: HostApproval,
    /// The Git host's error, if it could not confirm how the plan's changes were merged. A pull request retains its
    /// commit status when its target branch changes, so it can be merged without a preview for the new target.
    pub(crate) unconfirmed_merge: Option<String>,
    /// When the findings for the pending plan can change with time alone.
    pub(crate) recheck_at: Option<Timestamp>,
}

impl Findings {
    /// Whether the plan is outdated only because the exported plan, which is the input of its checks, is gone. The
    /// other cause of `is_outdated`, a change of the rules, leaves `checks` empty.
    pub(crate) fn lacks_export(&self) -> bool {
        self.is_outdated && !self.checks.is_empty()
    }

    /// Adds the authentic results of checks. Call this at most once. A check that matched then counts like
    /// any other matched rule.
    pub(crate) fn add_check_results(&mut self, results: &[CheckResult]) {
        for check in &mut self.checks {
            check.update(results);
            let Some(result) = check.to_match() else {
                continue;
            };

            let needs_approval = result.effect == RuleEffect::RequireApproval;
            self.rules.push(MatchedRule {
                result,
                requirement: needs_approval.then(|| check.requirement()),
                is_unconditional: false,
            });
        }
    }
}

/// A rule that matches the pending plan, or is inconclusive.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct MatchedRule {
    pub(crate) result: RuleResult,
    pub(crate) requirement: Option<ApprovalRequirement>,
    /// Whether it matches every plan, and has no message of its own.
    pub(crate) is_unconditional: bool,
}

/// A condition reason and its message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    pub reason: Reason,
    pub message: String,
}

impl Problem {
    pub fn new(reason: Reason, message: impl ToString) -> Self {
        let message = message.to_string();
        Self { reason, message }
    }

    pub fn unreadable(error: impl ToString) -> Self {
        Self::new(Reason::Unreadable, error)
    }
}

/// What the cluster's admission policies do.
#[derive(Default)]
pub struct Admission {
    /// Whether only approvers can change `spec.approval`.
    pub restricts_spec: bool,
    /// The users that apply other people's changes, such as GitOps controllers.
    pub automation_users: Vec<String>,
}

/// The Workspace and the plan that the findings are about.
#[derive(Clone, Copy)]
pub(crate) struct PolicySubject<'a> {
    pub(crate) workspace: &'a Workspace,
    /// Includes the result of a run that has just finished.
    pub(crate) status: &'a WorkspaceStatus,
    pub(crate) plan: Option<PendingPlan<'a>>,
    pub(crate) results: ReportedResults<'a>,
    pub(crate) authorship: &'a Authorship,
    /// Since when one of the plan's changes needs a new approval, for example because a user rejected it.
    pub(crate) held_since: Option<Timestamp>,
    pub(crate) merged: &'a MergedRequests,
    /// The digests of the interrupted plans whose approvals cover the pending one.
    pub(crate) continues: &'a [String],
    pub(crate) now: Timestamp,
}

/// The PlanPolicies that select a Workspace's namespace, each with its name.
type CoveringPolicies<'a> = Vec<(&'a str, &'a PlanPolicySpec)>;

/// Returns the rules for the Workspace's next plan, and the findings for its pending one.
pub(crate) fn find(
    subject: PolicySubject<'_>,
    policies: &Result<Policies, String>,
    reviews: Result<Vec<Review>, String>,
) -> (Rules, Findings) {
    let covering = policies.as_ref().map_err(Problem::unreadable).and_then(covering);
    let rules = Rules::new(
        covering.iter().flatten().copied(),
        &subject.workspace.spec.approval,
    );

    let mut findings = pauses(subject, covering.as_deref().unwrap_or_default());
    let has_identity = subject.workspace.spec.apply_identity.is_some();
    findings.lacks_two_person_rule =
        has_identity && covering.is_ok() && rules.two_person_results().next().is_none();
    let Some(plan) = subject.plan else {
        return (rules, findings);
    };

    let mut recheck_times: Vec<_> = findings
        .closures
        .iter()
        .map(|(_, closure)| closure.recheck_at)
        .collect();
    recheck_times.extend(subject.merged.unconfirmed_until);

    // The plan is judged only if both the policies and the approvals are known.
    match covering.and(reviews.map_err(Problem::unreadable)) {
        Ok(reviews) => add_plan(&mut findings, subject, plan, &rules, reviews),
        Err(problem) => {
            if problem.reason == Reason::Unreadable {
                recheck_times.extend(subject.now.checked_add(READ_RETRY).ok());
            }
            findings.problems.insert(0, problem);
        }
    }

    if let ForeignMerge::Unknown(error) = &subject.merged.foreign_merge {
        findings.unconfirmed_merge = Some(error.clone());
    }
    if subject.merged.needs_retry() {
        recheck_times.extend(subject.now.checked_add(HOST_RETRY).ok());
    }

    findings.recheck_at = recheck_times.into_iter().min();
    (rules, findings)
}

/// The rules that a plan is checked against.
pub fn rules(policies: &Policies, approval: &Approval) -> Result<Rules, Problem> {
    Ok(Rules::new(covering(policies)?, approval))
}

fn covering(policies: &Policies) -> Result<CoveringPolicies<'_>, Problem> {
    let mut covering = Vec::new();
    for (name, policy) in &policies.by_name {
        let is_covered = covers(policy, &policies.namespace_labels)
            .map_err(|error| invalid(&format!("PlanPolicy {name}"), &error))?;
        if is_covered {
            covering.push((&**name, policy));
        }
    }
    Ok(covering)
}

/// Adds the rules, checks and approvals of the pending plan. If the plan was not evaluated with `rules`, it is only
/// marked as outdated.
fn add_plan(
    findings: &mut Findings,
    subject: PolicySubject<'_>,
    plan: PendingPlan<'_>,
    rules: &Rules,
    reviews: Vec<Review>,
) {
    let evaluated = rules.clone().for_plan(subject.workspace, plan.kind);
    let Some(results) = subject.results.verify(plan.digest, &evaluated) else {
        findings.is_outdated = true;
        return;
    };

    // A plan's own Pod reports the results. The rules that guard the apply identity do not depend on that report.
    let mut matches = results.matches.to_vec();
    if subject.workspace.spec.apply_identity.is_some() {
        for result in rules.two_person_results() {
            let is_same_rule =
                |other: &RuleResult| other.policy == result.policy && other.rule == result.rule;
            match matches.iter_mut().find(|other| is_same_rule(other)) {
                Some(reported) => *reported = result,
                None => matches.push(result),
            }
        }
    }

    let matched = matches.iter().map(|result| MatchedRule {
        result: result.clone(),
        requirement: rules.requirement(result),
        is_unconditional: rules.is_unconditional(result),
    });
    findings.rules = matched.collect();
    if let Some(required) = results.checks {
        findings.checks = RequiredCheck::list(rules, required, plan.digest);
    }

    findings.reviews = reviews_of(subject, plan, reviews);
    findings.authorship = subject.authorship.clone();

    if let Some(requirement) = &subject.workspace.spec.approval.pull_request_reviews {
        let own = plan.digest.to_owned();
        let digests: Vec<_> = [&own].into_iter().chain(subject.continues).collect();
        findings.host = subject
            .merged
            .host_approval(requirement, &digests, subject.status);
    }
}

/// Selects the reviews of `plan`, and marks those that no longer count.
fn reviews_of(subject: PolicySubject<'_>, plan: PendingPlan<'_>, mut reviews: Vec<Review>) -> Vec<Review> {
    reviews.retain_mut(|review| {
        if review.spec.digest == plan.digest || subject.continues.contains(&review.spec.digest) {
            return true;
        }
        // An approval of another digest does not count. It is retained only if there is an explanation for the user.
        review.unverified = subject.merged.explain_outdated(review, subject.status);
        review.unverified.is_some()
    });

    disqualify_for_other_inputs(&mut reviews, plan);
    if let Some(held_since) = subject.held_since {
        disqualify_before_hold(&mut reviews, held_since);
    }
    reviews
}

/// For a plan that an earlier release created, disqualifies the reviews whose input digest differs from the plan's.
///
/// The digest of such a plan does not cover the environment, which can select another account or region. These plans
/// have no `basis.references`.
fn disqualify_for_other_inputs(reviews: &mut [Review], plan: PendingPlan<'_>) {
    if plan.basis.references.is_some() || plan.kind == PlanKind::Operation {
        return;
    }

    for review in reviews {
        let inputs = review.spec.inputs.as_ref();
        if inputs.is_some_and(|inputs| *inputs != plan.basis.inputs) {
            disqualify(review, "an input changed after it was given; approve again");
        }
    }
}

/// After a hold on one of the plan's changes has begun, no review counts until a user approves again.
fn disqualify_before_hold(reviews: &mut [Review], held_since: Timestamp) {
    let is_approved_again = reviews.iter().any(|review| {
        let approves = review.spec.decision == ApprovalDecision::Approve && review.unverified.is_none();
        approves && review.created >= held_since
    });
    if is_approved_again {
        return;
    }

    for review in reviews {
        disqualify(
            review,
            "a change was rejected or held after it was given; approve again",
        );
    }
}

/// A review that already does not count retains its first cause.
fn disqualify(review: &mut Review, cause: &str) {
    review.unverified.get_or_insert_with(|| cause.to_owned());
}

/// The freezes, and the windows that are closed or invalid.
fn pauses(subject: PolicySubject<'_>, covering: &[(&str, &PlanPolicySpec)]) -> Findings {
    let frozen = covering.iter().filter(|(_, policy)| policy.freeze);
    let mut findings = Findings {
        freezes: frozen.map(|(name, _)| (*name).to_owned()).collect(),
        ..Findings::default()
    };

    for (name, policy) in covering {
        let origin = format!("PlanPolicy {name}");
        if let Err(problem) = add_closure(&mut findings, origin, &policy.apply_windows, subject.now) {
            findings.problems.push(problem);
        }
    }

    let own = &subject.workspace.spec.apply_windows;
    findings.spec_problem =
        add_closure(&mut findings, "spec.applyWindows".to_owned(), own, subject.now).err();
    findings
}

/// Records a list of windows if it is closed. Fails if it is invalid.
fn add_closure(
    findings: &mut Findings,
    origin: String,
    windows: &[ApplyWindow],
    now: Timestamp,
) -> Result<(), Problem> {
    let closed = closure(windows, now).map_err(|error| invalid(&origin, &error))?;
    if let Some(closed) = closed {
        findings.closures.push((origin, closed));
    }
    Ok(())
}

fn invalid(origin: &str, error: &str) -> Problem {
    let message = format!("{origin} is invalid: {error}.");
    Problem::new(Reason::PolicyInconclusive, message)
}
