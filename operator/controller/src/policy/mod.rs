//! Combines PlanPolicies, rule results, PlanApprovals and windows into one verdict for the approval gate. Pure.
//!
//! Rules are evaluated by the plan run, which has the plan's values. Everything else is evaluated here in every reconcile, and
//! again under the state lock.

pub(crate) mod authorship;
mod explain;
pub(crate) mod pull_requests;

use ashlar_api::{
    ApplyWindow, Approval, ApprovalDecision, ApprovalPolicy, ApprovalRequirement, PlanKind, PlanPolicySpec,
    PlanStatus, Reason, RuleEffect, RuleResult, RunReviews, Standing, Workspace, WorkspaceStatus,
};
use ashlar_policy::{Review, Rules, Tally, closure, covers, tally};
use ashlar_store::kube::WorkspaceKeys;
use jiff::{SignedDuration, Timestamp};

use self::pull_requests::MergedRequests;
use crate::model::{policies::Policies, rules_mac};

const READ_RETRY: SignedDuration = SignedDuration::from_secs(10);

/// The effect of policies, approvals and windows on a plan. By default, the Workspace's approval policy decides.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Verdict {
    /// Whether the plan was not checked against the current rules. If so, the other fields are meaningless.
    pub(crate) outdated: bool,
    /// Prevents the apply, whatever the approvals.
    pub(crate) veto: Option<Obstacle>,
    /// Whether a rule or a concern overrides `Auto` or `AutoWhen` with `Manual`.
    pub(crate) prevents_auto: bool,
    pub(crate) quorum: Quorum,
    pub(crate) tally: Tally,
    /// The reviews on a Git host that approve the plan, if nothing requires PlanApprovals.
    pub(crate) reviews: Option<RunReviews>,
    /// Why the plan needs approval, if a rule or a concern is the cause.
    pub(crate) approval_reason: Option<Reason>,
    /// Sentences about the approvals that are missing.
    pub(crate) explanation: Vec<String>,
    /// Delays the apply of an approved plan.
    pub(crate) pause: Option<Obstacle>,
    /// When to evaluate again, because the verdict can change with time alone.
    pub(crate) recheck_at: Option<Timestamp>,
}

/// A condition reason and its message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Obstacle {
    pub(crate) reason: Reason,
    pub(crate) message: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Quorum {
    /// The plan has no PlanApproval, and nothing requires one.
    #[default]
    NotRequired,
    Unmet,
    Met,
}

/// What the cluster's admission policies do.
#[derive(Default)]
pub(crate) struct Admission {
    /// Whether only approvers can change `spec.approval`.
    pub(crate) restricts_spec: bool,
    /// The users that apply other people's changes, such as GitOps controllers.
    pub(crate) automation_users: Vec<String>,
}

#[derive(Clone, Copy)]
pub(crate) struct Subject<'a> {
    pub(crate) admission: &'a Admission,
    pub(crate) workspace: &'a Workspace,
    /// Includes the result of a run that has just finished.
    pub(crate) status: &'a WorkspaceStatus,
    pub(crate) keys: &'a WorkspaceKeys,
    /// The reasons, other than rules, for which the plan needs approval under every policy.
    pub(crate) concerns: &'a [Obstacle],
    /// Whether the state has uncertain changes. Only an Operation is then applied automatically.
    pub(crate) is_uncertain: bool,
    /// When a user last rejected one of the plan's changes, in this plan or in an earlier one.
    pub(crate) rejected_at: Option<Timestamp>,
    pub(crate) merged: &'a MergedRequests,
    /// The digests of the interrupted plans whose approvals cover the pending one.
    pub(crate) continues: &'a [String],
    pub(crate) now: Timestamp,
}

type CoveringPolicies<'a> = Vec<(&'a str, &'a PlanPolicySpec)>;

/// Returns the rules for the Workspace's plans, and the verdict on its pending plan.
pub(crate) fn review(
    subject: Subject<'_>,
    policies: &Result<Policies, String>,
    reviews: &Result<Vec<Review>, String>,
) -> (Rules, Verdict) {
    let covering = policies
        .as_ref()
        .map_err(|error| unreadable(error))
        .and_then(covering);
    let rules = Rules::new(
        covering.iter().flatten().copied(),
        &subject.workspace.spec.approval,
    );
    let Some(plan) = subject
        .status
        .plan
        .as_ref()
        .filter(|plan| plan.standing == Standing::Pending)
    else {
        return (rules, Verdict::default());
    };
    let verdict = covering.and_then(|covering| {
        let reviews = reviews.as_ref().map_err(|error| unreadable(error))?;
        compute_verdict(subject, plan, &covering, &rules, reviews)
    });
    let verdict = verdict.unwrap_or_else(|obstacle| Verdict {
        recheck_at: subject
            .now
            .checked_add(READ_RETRY)
            .ok()
            .filter(|_| obstacle.reason == Reason::Unreadable),
        veto: Some(obstacle),
        ..Verdict::default()
    });
    (rules, verdict)
}

/// The rules that a plan is checked against.
pub(crate) fn rules(policies: &Policies, approval: &Approval) -> Result<Rules, Obstacle> {
    Ok(Rules::new(covering(policies)?, approval))
}

fn covering(policies: &Policies) -> Result<CoveringPolicies<'_>, Obstacle> {
    let mut covering = Vec::new();
    for (name, policy) in &policies.by_name {
        if covers(policy, &policies.namespace_labels)
            .map_err(|error| invalid(&format!("PlanPolicy {name}"), &error))?
        {
            covering.push((&**name, policy));
        }
    }
    Ok(covering)
}

fn compute_verdict(
    subject: Subject<'_>,
    plan: &PlanStatus,
    covering: &CoveringPolicies<'_>,
    rules: &Rules,
    reviews: &[Review],
) -> Result<Verdict, Obstacle> {
    let Some(results) = rules_mac::verify(plan.rules.as_ref(), &plan.digest, rules, subject.keys) else {
        return Ok(Verdict {
            outdated: true,
            ..Verdict::default()
        });
    };
    check_deny_rules(results)?;
    let mut reviews = reviews.to_vec();
    // The digests of earlier releases do not cover the environment, which can select another account or region.
    let is_unbound = plan.basis.references.is_none() && plan.kind != PlanKind::Operation;
    for review in reviews.iter_mut().filter(|_| is_unbound) {
        if review
            .spec
            .inputs
            .as_ref()
            .is_some_and(|inputs| *inputs != plan.basis.inputs)
        {
            review
                .unverified
                .get_or_insert_with(|| "an input changed after it was given; approve again".to_owned());
        }
    }
    let approvals = || {
        let approves = |review: &&Review| {
            review.spec.decision == ApprovalDecision::Approve && review.unverified.is_none()
        };
        reviews.iter().filter(approves)
    };
    if let Some(time) = subject.rejected_at
        && approvals().all(|review| review.created < time)
    {
        for review in &mut reviews {
            review
                .unverified
                .get_or_insert_with(|| "a change was rejected after it was given; approve again".to_owned());
        }
    }
    let mut verdict = count_approvals(subject, rules, results, &reviews);
    add_host_reviews(&mut verdict, subject, plan);
    verdict.veto = explain::rejection(&verdict.tally.rejected_by).map(|message| Obstacle {
        reason: Reason::ApprovalRejected,
        message,
    });
    if let Some((obstacle, until)) = pauses(subject.workspace, covering, subject.now)
        .next()
        .transpose()?
    {
        verdict.pause = Some(obstacle);
        verdict.recheck_at = verdict.recheck_at.into_iter().chain(until).min();
    }
    Ok(verdict)
}

/// Reviewers on the Git host have not seen holds or uncertain changes, so their reviews do not cover those.
fn add_host_reviews(verdict: &mut Verdict, subject: Subject<'_>, plan: &PlanStatus) {
    let Some(requirement) = &subject.workspace.spec.approval.pull_request_reviews else {
        return;
    };
    if verdict.quorum == Quorum::NotRequired && subject.concerns.is_empty() && !subject.is_uncertain {
        let digests = Vec::from_iter([&plan.digest].into_iter().chain(subject.continues));
        let approval = subject
            .merged
            .host_approval(requirement, &digests, subject.status);
        verdict.reviews = approval.reviews;
        verdict.explanation.extend(approval.explanation);
        verdict.recheck_at = verdict
            .recheck_at
            .into_iter()
            .chain(subject.merged.unconfirmed_until)
            .min();
    }
}

/// No approval overrides an inconclusive `Deny` rule. Otherwise an author could escape it by marking a value as sensitive.
fn check_deny_rules(results: &[RuleResult]) -> Result<(), Obstacle> {
    for (inconclusive, reason) in [(false, Reason::PolicyDenied), (true, Reason::PolicyInconclusive)] {
        let denials = results
            .iter()
            .filter(|result| result.effect == RuleEffect::Deny && result.inconclusive == inconclusive);
        if let Some(message) = explain::denial(denials.collect()) {
            return Err(Obstacle { reason, message });
        }
    }
    Ok(())
}

fn count_approvals(
    subject: Subject<'_>,
    rules: &Rules,
    results: &[RuleResult],
    reviews: &[Review],
) -> Verdict {
    let approval = &subject.workspace.spec.approval;
    let holding: Vec<_> = results
        .iter()
        .filter(|result| result.effect != RuleEffect::Warn || result.inconclusive)
        .collect();
    let (mut origins, mut requirements, mut prevents_auto) =
        (Vec::new(), Vec::new(), !subject.concerns.is_empty());
    for result in &holding {
        match rules.requirement(result) {
            Some(requirement) => {
                origins.push(format!(
                    "rule {}/{}",
                    result.policy.as_deref().unwrap_or_default(),
                    result.rule
                ));
                requirements.push(requirement);
            }
            None => prevents_auto = true,
        }
    }
    let is_operation = subject
        .status
        .plan
        .as_ref()
        .is_some_and(|plan| plan.kind == PlanKind::Operation);
    let needs_person = approval.policy == ApprovalPolicy::Manual
        || prevents_auto
        || !requirements.is_empty()
        || (subject.is_uncertain && !is_operation);
    if let Some(requirement) = approval.require.as_ref().filter(|_| needs_person) {
        origins.push("spec.approval.require".to_owned());
        requirements.push(requirement.clone());
    }
    let is_required = !requirements.is_empty();
    if !is_required {
        requirements.push(ApprovalRequirement::default());
    }
    let authors = authorship::authors(
        subject.workspace,
        subject.status,
        &subject.admission.automation_users,
    );
    let tally = tally(reviews, &requirements, &authors, subject.now);
    let shortfalls = tally.shortfalls.iter().filter_map(|shortfall| {
        let index = shortfall.requirement;
        Some(explain::shortfall(
            origins.get(index)?,
            requirements.get(index)?,
            shortfall,
            subject.status,
        ))
    });
    // The shortfall already names a rule that matches every plan.
    let details = holding.iter().filter(|result| !rules.is_unconditional(result));
    let concerns = subject.concerns.iter();
    let explanation = concerns
        .map(|concern| concern.message.clone())
        .chain(shortfalls)
        .chain(tally.ignored.iter().map(explain::ignored))
        .chain(details.map(|result| result.message.clone()));
    let rule_reason = holding.first().map(|result| match result.policy {
        Some(_) => Reason::PolicyRequiresApproval,
        None => Reason::AutoRuleNotMet,
    });
    let concern = subject
        .concerns
        .first()
        .filter(|_| approval.policy != ApprovalPolicy::Manual);
    Verdict {
        prevents_auto,
        quorum: match (tally.shortfalls.is_empty(), is_required) {
            (true, _) => Quorum::Met,
            (false, true) => Quorum::Unmet,
            (false, false) => Quorum::NotRequired,
        },
        approval_reason: rule_reason.or(concern.map(|concern| concern.reason)),
        explanation: explanation.collect(),
        recheck_at: tally.next_expiry,
        tally,
        ..Verdict::default()
    }
}

/// The messages of all freezes and closed windows that cover a Workspace.
pub(crate) fn delays(workspace: &Workspace, policies: &Policies, now: Timestamp) -> Vec<String> {
    let covering = covering(policies).unwrap_or_default();
    let pauses = pauses(workspace, &covering, now).flatten();
    pauses.map(|(obstacle, _)| obstacle.message).collect()
}

/// Each freeze and closed list of windows, and when it can end by itself. An invalid window is an error.
fn pauses<'a>(
    workspace: &'a Workspace,
    covering: &'a [(&'a str, &'a PlanPolicySpec)],
    now: Timestamp,
) -> impl Iterator<Item = Result<(Obstacle, Option<Timestamp>), Obstacle>> {
    let freezes = covering.iter().filter(|(_, policy)| policy.freeze).map(|(name, _)| {
        let obstacle = Obstacle {
            reason: Reason::Frozen,
            message: format!(
                "PlanPolicy {name} has frozen applies. The plan is applied when an administrator ends the freeze."
            ),
        };
        Ok((obstacle, None))
    });
    let own: (_, &[ApplyWindow]) = ("spec.applyWindows".to_owned(), &workspace.spec.apply_windows);
    let lists = covering
        .iter()
        .map(|(name, policy)| (format!("PlanPolicy {name}"), &*policy.apply_windows));
    let windows =
        lists.chain([own]).filter_map(
            move |(origin, windows)| match closure(windows, now).transpose()? {
                Ok(closure) => {
                    let obstacle = Obstacle {
                        reason: Reason::AwaitingWindow,
                        message: closure.describe(&origin),
                    };
                    Some(Ok((obstacle, Some(closure.recheck_at))))
                }
                Err(error) => Some(Err(invalid(&origin, &error))),
            },
        );
    freezes.chain(windows)
}

fn unreadable(error: &str) -> Obstacle {
    Obstacle {
        reason: Reason::Unreadable,
        message: format!("{error} The plan is blocked until this succeeds."),
    }
}

fn invalid(origin: &str, error: &str) -> Obstacle {
    Obstacle {
        reason: Reason::PolicyInconclusive,
        message: format!("{origin} is invalid: {error}. The plan is blocked until this is corrected."),
    }
}
