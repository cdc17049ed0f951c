//! Removes the obstacles that need approval if the pending plan has it, and otherwise says which approvals are missing.

use ashlar_api::{
    AUTHOR, ApprovalMethod, ApprovalPolicy, ApprovalProgress, ApprovalRequirement, ObstacleEffect as Effect,
    Reason, Remover, escape_line, shell_word,
};
use ashlar_policy::{Shortfall, Tally, tally};
use serde_json::json;

use super::obstacle::{Obstacle, Stops};
use crate::workspace::observation::Observation;

const SPEC_REQUIREMENT: &str = "spec.approval.require";

pub(crate) struct Approvals {
    /// How the pending plan passes the gate, if it does.
    pub(crate) method: ApprovalMethod,
    pub(crate) tally: Tally,
    /// An approval in the spec that names another plan.
    pub(crate) refused: Option<String>,
    /// Why the plan needs approval, and what is missing.
    pub(crate) explanation: Vec<String>,
    /// How to approve it.
    pub(crate) instruction: String,
}

/// Whether the reason is the Workspace's ordinary approval policy or a rule, as opposed to a safeguard. Reviewers on a Git
/// host have not seen the safeguards, so their reviews cover only these.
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

/// Whether the obstacle asks for an approval, and leaves it to the Workspace who gives it.
fn is_general(obstacle: &Obstacle) -> bool {
    obstacle.awaits_approval()
        && obstacle.requirement.is_none()
        && obstacle.reason != Reason::UncertainChanges
}

pub(super) fn count(observed: &Observation, obstacles: &mut Vec<Obstacle>) -> Approvals {
    let (spec, findings) = (&observed.approval, &observed.findings);
    let is_manual = spec.policy == ApprovalPolicy::Manual || obstacles.iter().any(is_general);
    if let Some(requirement) = &spec.require
        && obstacles.iter().any(Obstacle::awaits_approval)
    {
        require(obstacles, requirement);
    }
    let required = obstacles.iter().flat_map(|obstacle| &obstacle.requirement);
    let mut requirements = Vec::from_iter(required.map(|(_, requirement)| requirement.clone()));
    let is_required = !requirements.is_empty();
    if !is_required {
        requirements.push(ApprovalRequirement::default());
    }
    let tally = tally(&findings.reviews, &requirements, &findings.authors, observed.now);

    // `approvedPlan` and reviews on a Git host do not identify an approver, so they meet no requirement.
    let accepts_others = is_manual && !is_required;
    let digest = observed.pending_plan().map(|plan| &plan.digest);
    let approved = spec.approved_plan.as_ref().filter(|_| accepts_others);
    let is_named = approved.is_some_and(|named| Some(named) == digest || observed.continues.contains(named));
    let accepts_reviews = accepts_others
        && observed.state.uncertain.is_empty()
        && obstacles
            .iter()
            .all(|obstacle| !obstacle.awaits_approval() || is_ordinary(obstacle.reason));
    let is_reviewed = accepts_reviews && findings.host.reviews.is_some();
    let mut approvals = Approvals {
        method: match spec.policy {
            _ if tally.shortfalls.is_empty() => ApprovalMethod::PlanApproval,
            _ if is_reviewed && approved != digest => ApprovalMethod::PullRequestReviews,
            ApprovalPolicy::Auto if !is_manual => ApprovalMethod::Auto,
            ApprovalPolicy::AutoWhen if !is_manual => ApprovalMethod::AutoWhen,
            _ => ApprovalMethod::ApprovedPlan,
        },
        refused: None,
        explanation: Vec::new(),
        instruction: String::new(),
        tally,
    };
    if approvals.tally.shortfalls.is_empty() || is_named || is_reviewed {
        obstacles.retain(|obstacle| !obstacle.awaits_approval());
    } else if let Some(digest) = digest {
        // A consumed approval stays in the spec, and is not a mistake.
        approvals.refused = approved
            .filter(|named| !observed.consumed_approvals.contains(named))
            .cloned();
        add_progress(observed, obstacles, &approvals.tally.shortfalls, is_required);
        add_remarks(observed, obstacles, &approvals, accepts_reviews);
        let waiting = obstacles.iter().filter(|obstacle| obstacle.awaits_approval());
        approvals.explanation = Vec::from_iter(waiting.map(Obstacle::text));
        approvals.instruction = add_remedy(observed, obstacles, digest, accepts_others);
    }
    approvals
}

/// Attaches `spec.approval.require`, which applies whenever a plan needs approval for any reason.
fn require(obstacles: &mut Vec<Obstacle>, requirement: &ApprovalRequirement) {
    let index = obstacles.iter().rposition(is_general).unwrap_or_else(|| {
        let index = obstacles
            .iter()
            .rposition(Obstacle::awaits_approval)
            .map_or(0, |last| last + 1);
        let message = "The plan is not applied automatically.";
        obstacles.insert(
            index,
            Obstacle::needs_approval(Reason::ManualApproval, message, ""),
        );
        index
    });
    obstacles[index].requirement = Some((SPEC_REQUIREMENT.to_owned(), requirement.clone()));
}

/// Adds the counts, and removes the rules whose own requirement is met. `shortfalls` numbers the requirements in the order of
/// their obstacles.
fn add_progress(
    observed: &Observation,
    obstacles: &mut Vec<Obstacle>,
    shortfalls: &[Shortfall],
    is_required: bool,
) {
    let mut indexes = 0..;
    obstacles.retain_mut(|obstacle| {
        let Some((origin, requirement)) = &obstacle.requirement else {
            obstacle.approvals = (is_general(obstacle) && !is_required).then(|| ApprovalProgress {
                required: 1,
                ..ApprovalProgress::default()
            });
            return true;
        };
        let index = indexes.next();
        let Some(shortfall) = shortfalls
            .iter()
            .find(|shortfall| Some(shortfall.requirement) == index)
        else {
            return !is_ordinary(obstacle.reason);
        };
        let authors = observed.findings.authors.known.iter();
        let progress = ApprovalProgress {
            present: i32::try_from(shortfall.present).unwrap_or(i32::MAX),
            required: i32::try_from(shortfall.needed).unwrap_or(i32::MAX),
            groups: requirement.groups.clone(),
            excluded_users: Vec::from_iter(authors.filter(|_| requirement.exclude_author).cloned()),
        };
        let has_authorship = observed.findings.has_authorship;
        let sentence = describe(&progress, origin, requirement.count, has_authorship);
        obstacle.message = format!("{} {sentence}", obstacle.message).trim_start().to_owned();
        obstacle.approvals = Some(progress);
        true
    });
}

fn describe(progress: &ApprovalProgress, origin: &str, count: i32, has_authorship: bool) -> String {
    let mut text = format!(
        "The plan has {} of {} approvals",
        progress.present, progress.required
    );
    if !progress.groups.is_empty() {
        text += &format!(
            " from the group {:.200}",
            escape_line(&progress.groups.join(" or "))
        );
    }
    text += &format!(" for {origin}");
    if progress.required != count {
        text += &format!(". It normally needs {count}. It needs one more because ");
        text += &match has_authorship {
            false => format!("the annotation {AUTHOR} is not set, so an approver could be the author"),
            true => "a pending change has no known author, so an approver could be the author. The author is unknown after \
                     a deletion, an edit by automation, or a change to a source or referenced object".to_owned(),
        };
    }
    text + "."
}

/// Explains the approvals that do not count, in the last obstacle that needs one.
fn add_remarks(
    observed: &Observation,
    obstacles: &mut [Obstacle],
    approvals: &Approvals,
    accepts_reviews: bool,
) {
    let Some(last) = obstacles.iter_mut().rfind(|obstacle| obstacle.awaits_approval()) else {
        return;
    };
    if let Some(digest) = &approvals.refused {
        last.message += &format!(" The approval of {digest:.19}… is ignored, because it names another plan.");
    }
    for ignored in &approvals.tally.ignored {
        let (user, cause) = (&ignored.username, &ignored.message);
        last.message += &format!(" The approval by {user} does not count: {cause}.");
    }
    if accepts_reviews {
        for sentence in &observed.findings.host.explanation {
            last.message += &format!(" {sentence}");
        }
    }
}

/// Adds how to approve the plan, and returns the same as a sentence for the condition.
fn add_remedy(
    observed: &Observation,
    obstacles: &mut [Obstacle],
    digest: &str,
    accepts_digest: bool,
) -> String {
    // An approval would not help a denied plan, and would repeat uncertain changes unchecked.
    let is_premature = obstacles.iter().any(|obstacle| {
        obstacle.stops == Stops::Gate
            && obstacle.reason != Reason::ApprovalRejected
            && (obstacle.effect == Effect::Deny || obstacle.reason == Reason::UncertainChanges)
    });
    let awaits_check = obstacles
        .iter()
        .any(|obstacle| obstacle.reason == Reason::CheckPending);
    let terminating = "No PlanApproval can be created in a terminating namespace.";
    let (removed_by, remedy, command) = match (observed.is_namespace_terminating, accepts_digest) {
        (true, false) => (
            Remover::Editor,
            format!(
                "{terminating} The plan needs PlanApprovals, so set spec.deletionPolicy to Retain and adopt the state elsewhere."
            ),
            None,
        ),
        _ if is_premature => (
            Remover::Approver,
            "Remove the other obstacles before you approve a plan.".to_owned(),
            None,
        ),
        _ if awaits_check => (
            Remover::Approver,
            "Wait for the checks before you approve the plan.".to_owned(),
            None,
        ),
        (true, true) => {
            let patch = json!({"spec": {"approval": {"approvedPlan": digest}}}).to_string();
            let (name, namespace) = (&observed.key.name, &observed.key.namespace);
            (
                Remover::Approver,
                format!(
                    "{terminating} Review status.plan, and set spec.approval.approvedPlan to its digest."
                ),
                Some(format!(
                    "kubectl patch workspaces.ashlar.dev {name} -n {namespace} --type merge -p {}",
                    shell_word(&patch)
                )),
            )
        }
        (false, _) => (
            Remover::Approver,
            match obstacles
                .iter()
                .any(|obstacle| obstacle.reason == Reason::ApprovalRejected)
            {
                true => "Review the plan and approve it. This does not withdraw another user's rejection.",
                false => "Review the plan and approve it.",
            }
            .to_owned(),
            Some(observed.plan_command("approve", &["--digest", digest])),
        ),
    };
    for obstacle in obstacles.iter_mut() {
        if obstacle.awaits_approval() && obstacle.reason != Reason::UncertainChanges {
            obstacle.removed_by = removed_by;
            obstacle.remedy = format!("{} {remedy}", obstacle.remedy).trim_start().to_owned();
            obstacle.commands.extend(command.clone());
        }
    }
    let approve = observed.command("approve", &[]);
    let sentence = match (observed.is_namespace_terminating, is_premature) {
        (true, _) => remedy,
        (false, true) => format!("For the commands, run `{}`.", observed.command("explain", &[])),
        (false, false) if accepts_digest => {
            format!("Use `{approve}` or, if you may change it, spec.approval.approvedPlan.")
        }
        (false, false) => format!("Use `{approve}`."),
    };
    format!("{sentence} The digest is {digest}")
}
