//! Determines whether the pending plan is approved. If so, removes the obstacles that need approval. If not, describes
//! the missing approvals.
//!
//! A plan can be approved in three ways:
//!
//! - PlanApprovals, which name a verified approver. Only they can meet a *requirement*: the count and groups
//!   that `spec.approval.require` or a rule of a PlanPolicy asks for.
//! - `spec.approval.approvedPlan`, if no requirement applies.
//! - Reviews on the Git host, if no requirement applies and no safeguard has stopped the plan.
//!
//! A *safeguard* is a reason for approval that the operator finds itself, such as a hold or an unverified source. The
//! other reasons, which come from the approval policy or from a rule, are *ordinary*.

use ashlar_api::{
    AUTHOR, ApprovalMethod, ApprovalPolicy, ApprovalProgress, ApprovalRequirement, ObstacleEffect as Effect,
    Reason, Remover, WorkspaceKey, escape_line, shell_word,
};
use ashlar_policy::{Shortfall, Tally};
use serde_json::json;

use super::obstacle::{Obstacle, Stops};
use crate::{policy::Findings, workspace::observation::Observation};

const SPEC_REQUIREMENT: &str = "spec.approval.require";
const SEVERAL_AUTHORS: &str = "The change has several authors, whose approvals do not count. If nobody else can approve, undo \
                               the edits until the plan is empty, and let one person repeat them.";
const NO_APPROVALS_WHILE_TERMINATING: &str = "No PlanApproval can be created in a terminating namespace.";

/// The result of counting the approvals of the pending plan.
pub(crate) struct Approvals {
    /// How the pending plan passes the gate, if it does.
    pub(crate) method: ApprovalMethod,
    /// Who has approved or rejected the plan, and which requirements are not met.
    pub(crate) tally: Tally,
    /// The digest in `spec.approval.approvedPlan`, if it is ignored because it names another plan.
    pub(crate) refused: Option<String>,
    /// Why the plan needs approval, and what is missing.
    pub(crate) explanation: Vec<String>,
    /// How to approve it.
    pub(crate) instruction: String,
}

/// Whether the reason comes from the Workspace's approval policy or from a rule, as opposed to a safeguard. Reviewers
/// on a Git host have not seen the safeguards, so their reviews cover only ordinary reasons.
pub(crate) fn is_ordinary(reason: Reason) -> bool {
    matches!(
        reason,
        Reason::ManualApproval
            | Reason::AutoRuleNotMet
            | Reason::PolicyRequiresApproval
            | Reason::CheckInconclusive
            | Reason::CheckMaskedValues
    )
}

/// Whether the obstacle is *general*: it needs an approval, but has no requirement of its own. An obstacle for
/// uncertain changes is never general.
fn is_general(obstacle: &Obstacle) -> bool {
    obstacle.awaits_approval()
        && obstacle.requirement.is_none()
        && obstacle.reason != Reason::UncertainChanges
}

/// Which kinds of approval the obstacles of a plan call for.
#[derive(Clone, Copy)]
struct Needs {
    /// Whether the policy is `Manual`, or an obstacle keeps the plan from being applied automatically.
    is_manual: bool,
    /// Whether an obstacle has a requirement.
    has_requirement: bool,
    /// Whether `spec.approval.approvedPlan` can approve the plan.
    accepts_digest: bool,
    /// Whether reviews on the Git host can approve the plan.
    accepts_reviews: bool,
}

impl Needs {
    /// If the spec has a requirement, `attach_spec_requirement` must already have added it to `obstacles`.
    fn new(observed: &Observation, obstacles: &[Obstacle], is_manual: bool) -> Self {
        let has_requirement = obstacles.iter().any(|obstacle| obstacle.requirement.is_some());
        let has_safeguard = obstacles
            .iter()
            .any(|obstacle| obstacle.awaits_approval() && !is_ordinary(obstacle.reason));

        // `approvedPlan` and reviews on a Git host do not identify an approver, so they meet no requirement.
        let accepts_digest = is_manual && !has_requirement;
        Self {
            is_manual,
            has_requirement,
            accepts_digest,
            accepts_reviews: accepts_digest && observed.state.uncertain.is_empty() && !has_safeguard,
        }
    }
}

/// Counts the approvals. Removes the `obstacles` that they satisfy, and adds the progress and a remedy to the
/// others.
pub(super) fn count(observed: &Observation, obstacles: &mut Vec<Obstacle>) -> Approvals {
    let spec = &observed.approval;
    let findings = &observed.findings;

    let is_manual = spec.policy == ApprovalPolicy::Manual || obstacles.iter().any(is_general);
    if let Some(requirement) = &spec.require
        && obstacles.iter().any(Obstacle::awaits_approval)
    {
        attach_spec_requirement(obstacles, requirement);
    }
    let needs = Needs::new(observed, obstacles, is_manual);

    // Try each of the three ways to approve the plan.
    let tally = findings
        .authorship
        .tally(&findings.reviews, &requirements(obstacles), observed.now);
    let has_plan_approvals = tally.shortfalls.is_empty();
    let digest = observed.pending_plan().map(|plan| &plan.digest);
    let named_digest = if needs.accepts_digest {
        spec.approved_plan.as_ref()
    } else {
        None
    };
    let is_named =
        named_digest.is_some_and(|named| Some(named) == digest || observed.continues.contains(named));
    let is_reviewed = needs.accepts_reviews && findings.host.reviews.is_some();

    let method = match spec.policy {
        _ if has_plan_approvals => ApprovalMethod::PlanApproval,
        _ if is_reviewed && named_digest != digest => ApprovalMethod::PullRequestReviews,
        ApprovalPolicy::Auto if !needs.is_manual => ApprovalMethod::Auto,
        ApprovalPolicy::AutoWhen if !needs.is_manual => ApprovalMethod::AutoWhen,
        _ => ApprovalMethod::ApprovedPlan,
    };
    let mut approvals = Approvals {
        method,
        tally,
        refused: None,
        explanation: Vec::new(),
        instruction: String::new(),
    };

    if has_plan_approvals || is_named || is_reviewed {
        obstacles.retain(|obstacle| !obstacle.awaits_approval());
    } else if let Some(digest) = digest {
        // `approvedPlan` stays in the spec after its plan is applied, so a consumed digest is not reported as refused.
        approvals.refused = named_digest
            .filter(|named| !observed.consumed_approvals.contains(named))
            .cloned();
        add_progress(observed, obstacles, &approvals.tally.shortfalls, needs);
        explain_ignored(observed, obstacles, &approvals, needs);

        let waiting = obstacles.iter().filter(|obstacle| obstacle.awaits_approval());
        approvals.explanation = waiting.map(Obstacle::text).collect();
        approvals.instruction = add_remedy(observed, obstacles, digest, needs);
    }
    approvals
}

/// The requirements in the order of their obstacles. Without any, the default requirement of one approval
/// applies.
fn requirements(obstacles: &[Obstacle]) -> Vec<ApprovalRequirement> {
    let mut requirements: Vec<_> = obstacles
        .iter()
        .filter_map(|obstacle| obstacle.requirement.as_ref())
        .map(|(_, requirement)| requirement.clone())
        .collect();

    if requirements.is_empty() {
        requirements.push(ApprovalRequirement::default());
    }
    requirements
}

/// Attaches `spec.approval.require`, which applies whenever a plan needs approval for any reason.
///
/// The last general obstacle receives the requirement. If no obstacle is general, a new obstacle is inserted after
/// those that need approval.
fn attach_spec_requirement(obstacles: &mut Vec<Obstacle>, requirement: &ApprovalRequirement) {
    let requirement = Some((SPEC_REQUIREMENT.to_owned(), requirement.clone()));
    if let Some(general) = obstacles.iter_mut().rfind(|obstacle| is_general(obstacle)) {
        general.requirement = requirement;
        return;
    }

    let message = "The plan is not applied automatically.";
    let obstacle = Obstacle {
        requirement,
        ..Obstacle::needs_approval(Reason::ManualApproval, message, "")
    };
    let last_waiting = obstacles.iter().rposition(Obstacle::awaits_approval);
    obstacles.insert(last_waiting.map_or(0, |last| last + 1), obstacle);
}

/// Adds to each obstacle how many approvals it has and needs, and removes the ordinary obstacles whose own requirement
/// is met.
///
/// Each of the `shortfalls` is an unmet requirement. It names that requirement by its index among the obstacles that
/// have one.
fn add_progress(
    observed: &Observation,
    obstacles: &mut Vec<Obstacle>,
    shortfalls: &[Shortfall],
    needs: Needs,
) {
    let mut next_index = 0;
    obstacles.retain_mut(|obstacle| {
        let Some((origin, requirement)) = &obstacle.requirement else {
            let needs_one_approval = is_general(obstacle) && !needs.has_requirement;
            obstacle.approvals = needs_one_approval.then(|| ApprovalProgress {
                required: 1,
                ..ApprovalProgress::default()
            });
            return true;
        };

        let shortfall = shortfalls
            .iter()
            .find(|shortfall| shortfall.requirement == next_index);
        next_index += 1;
        let Some(shortfall) = shortfall else {
            // The requirement is met. A safeguard stays listed until the whole plan is approved.
            return !is_ordinary(obstacle.reason);
        };

        let progress = progress(observed, requirement, shortfall);
        let sentence = describe_progress(&observed.findings, &progress, origin, requirement);
        obstacle.message = append_sentence(&obstacle.message, &sentence);
        if progress.excluded_users.len() > 1 {
            obstacle.remedy = append_sentence(&obstacle.remedy, SEVERAL_AUTHORS);
        }
        obstacle.approvals = Some(progress);
        true
    });
}

fn progress(
    observed: &Observation,
    requirement: &ApprovalRequirement,
    shortfall: &Shortfall,
) -> ApprovalProgress {
    ApprovalProgress {
        present: i32::try_from(shortfall.present).unwrap_or(i32::MAX),
        required: i32::try_from(shortfall.needed).unwrap_or(i32::MAX),
        groups: requirement.groups.clone(),
        excluded_users: excluded_users(observed, requirement),
    }
}

/// The known authors whose approval would not count now. Once one author has given the extra approval that an unknown
/// author requires, the others cannot.
fn excluded_users(observed: &Observation, requirement: &ApprovalRequirement) -> Vec<String> {
    if !requirement.exclude_author {
        return Vec::new();
    }

    let Findings {
        authorship, reviews, ..
    } = &observed.findings;
    let tally = authorship.tally(reviews, std::slice::from_ref(requirement), observed.now);
    let is_counted = |user: &&String| {
        let mut approvers = tally.approvers.iter();
        approvers.any(|approver| approver.username == escape_line(user))
    };
    let given_by = authorship.extra_approvers.iter().find(is_counted);

    let may_approve = |user: &String| match given_by {
        Some(author) => author == user,
        None => authorship.extra_approvers.contains(user),
    };
    let known = authorship.authors.known.iter();
    known.filter(|user| !may_approve(user)).cloned().collect()
}

fn describe_progress(
    findings: &Findings,
    progress: &ApprovalProgress,
    origin: &str,
    requirement: &ApprovalRequirement,
) -> String {
    let mut text = format!(
        "The plan has {} of {} approvals",
        progress.present, progress.required
    );
    if !progress.groups.is_empty() {
        let groups = escape_line(&progress.groups.join(" or "));
        text += &format!(" from the group {groups:.200}");
    }
    text += &format!(" for {origin}");

    let count = requirement.count;
    if progress.required != count {
        text += &format!(". It normally needs {count}. It needs one more because ");
        if findings.authorship.is_recorded {
            text += "a pending change has no known author, so an approver could be the author. The author is \
                     unknown after a deletion, an edit by automation, or a change to a source or referenced \
                     object";
            if findings.authorship.counts_empty_plans {
                text += ". With spec.applyIdentity, the same holds after an edit that planned no changes";
            }
        } else {
            text += &format!("the annotation {AUTHOR} is not set, so an approver could be the author");
        }
        if !findings.authorship.extra_approvers.is_empty() {
            text += ". One known author may give that approval";
        }
    }
    text + "."
}

/// Appends `sentence` after a space, or returns it alone if `text` is empty.
fn append_sentence(text: &str, sentence: &str) -> String {
    format!("{text} {sentence}").trim_start().to_owned()
}

/// Explains the approvals that do not count, in the last obstacle that needs one.
fn explain_ignored(observed: &Observation, obstacles: &mut [Obstacle], approvals: &Approvals, needs: Needs) {
    let Some(last) = obstacles.iter_mut().rfind(|obstacle| obstacle.awaits_approval()) else {
        return;
    };

    if let Some(digest) = &approvals.refused {
        last.message += &format!(" The approval of {digest:.19}… is ignored, because it names another plan.");
    }
    for ignored in &approvals.tally.ignored {
        let user = &ignored.username;
        let cause = &ignored.message;
        last.message += &format!(" The approval by {user} does not count: {cause}.");
    }
    if needs.accepts_reviews {
        for sentence in &observed.findings.host.explanation {
            last.message += &format!(" {sentence}");
        }
    }
}

/// How a user gets the pending plan approved.
struct ApprovalRemedy {
    removed_by: Remover,
    text: String,
    command: Option<String>,
}

impl ApprovalRemedy {
    fn for_approver(text: impl Into<String>, command: Option<String>) -> Self {
        Self {
            removed_by: Remover::Approver,
            text: text.into(),
            command,
        }
    }
}

/// Adds instructions for approving the plan to the obstacles that need approval. Returns a corresponding instruction
/// for the condition's message.
fn add_remedy(observed: &Observation, obstacles: &mut [Obstacle], digest: &str, needs: Needs) -> String {
    let remedy = choose_remedy(observed, obstacles, digest, needs);
    for obstacle in obstacles.iter_mut() {
        if obstacle.awaits_approval() && obstacle.reason != Reason::UncertainChanges {
            obstacle.removed_by = remedy.removed_by;
            obstacle.remedy = append_sentence(&obstacle.remedy, &remedy.text);
            obstacle.commands.extend(remedy.command.clone());
        }
    }

    let approve = observed.command("approve", &[]);
    let mut sentence = if observed.is_namespace_terminating {
        remedy.text
    } else if is_approval_premature(obstacles) {
        format!("For the commands, run `{}`.", observed.command("explain", &[]))
    } else if needs.accepts_digest {
        format!("Use `{approve}` or, if you may change it, spec.approval.approvedPlan.")
    } else {
        format!("Use `{approve}`.")
    };
    if let Some(offer) = offer_handover(observed, obstacles) {
        sentence = append_sentence(&sentence, &offer);
    }
    format!("{sentence} The digest is {digest}")
}

/// Adds the alternative to approving a deleted Workspace's destroy to the last obstacle that needs approval. Returns the
/// added sentence, or `None` if there is no such destroy, or if an obstacle already offers the handover.
fn offer_handover(observed: &Observation, obstacles: &mut [Obstacle]) -> Option<String> {
    let offer = observed.handover_offer()?;
    let command = observed.command("handover", &[]);
    if obstacles
        .iter()
        .any(|obstacle| obstacle.commands.contains(&command))
    {
        return None;
    }

    let last = obstacles
        .iter_mut()
        .rfind(|obstacle| obstacle.awaits_approval())?;
    // The command is only in the text, because readers take an entry of `commands` for the one that approves.
    last.remedy = append_sentence(&last.remedy, &offer);
    Some(offer)
}

fn choose_remedy(
    observed: &Observation,
    obstacles: &[Obstacle],
    digest: &str,
    needs: Needs,
) -> ApprovalRemedy {
    let has_reason = |reason| obstacles.iter().any(|obstacle| obstacle.reason == reason);

    if observed.is_namespace_terminating && !needs.accepts_digest {
        return ApprovalRemedy {
            removed_by: Remover::Editor,
            text: format!(
                "{NO_APPROVALS_WHILE_TERMINATING} The plan needs PlanApprovals, so set spec.deletionPolicy \
                 to Retain and adopt the state elsewhere."
            ),
            command: None,
        };
    }
    if is_approval_premature(obstacles) {
        return ApprovalRemedy::for_approver("Remove the other obstacles before you approve a plan.", None);
    }
    if has_reason(Reason::CheckPending) {
        return ApprovalRemedy::for_approver("Wait for the checks before you approve the plan.", None);
    }

    if observed.is_namespace_terminating {
        let text = format!(
            "{NO_APPROVALS_WHILE_TERMINATING} Review status.plan, and set spec.approval.approvedPlan to its \
             digest."
        );
        return ApprovalRemedy::for_approver(text, Some(patch_command(&observed.key, digest)));
    }

    let text = if has_reason(Reason::ApprovalRejected) {
        "Review the plan and approve it. This does not withdraw another user's rejection."
    } else {
        "Review the plan and approve it."
    };
    let command = observed.plan_command("approve", &["--digest", digest]);
    ApprovalRemedy::for_approver(text, Some(command))
}

/// Whether the user should not be asked to approve yet. If the plan is denied, an approval would not help. If an
/// interrupted apply has left changes with an unknown outcome, an approval could repeat them before a user has checked
/// them.
fn is_approval_premature(obstacles: &[Obstacle]) -> bool {
    obstacles.iter().any(|obstacle| {
        let is_denial = obstacle.effect == Effect::Deny && obstacle.reason != Reason::ApprovalRejected;
        obstacle.stops == Stops::Gate && (is_denial || obstacle.reason == Reason::UncertainChanges)
    })
}

/// The command that sets `spec.approval.approvedPlan`.
fn patch_command(key: &WorkspaceKey, digest: &str) -> String {
    let WorkspaceKey { name, namespace, .. } = key;
    let patch = json!({"spec": {"approval": {"approvedPlan": digest}}}).to_string();
    let patch = shell_word(&patch);
    format!("kubectl patch workspaces.ashlar.dev {name} -n {namespace} --type merge -p {patch}")
}
