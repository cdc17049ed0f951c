//! The statuses in the cluster and on the host, which determine the events that apply. Pure.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_testkit::git_hosts::Status;

use super::event::{Event, Stack};
use super::setup::{Setup, State};
use super::tree::Tree;
use crate::stories::refresh::RefreshStatus;

/// The start of the value of an object that was changed outside Ashlar.
const DRIFT: &str = "drift";

#[derive(Clone, Default)]
pub(super) struct Situation {
    pub(super) setup: Setup,
    /// The values of the provider's objects.
    pub(super) objects: BTreeMap<Stack, String>,
    /// The commit at which `main` points.
    pub(super) main_commit: String,
    /// The pull requests on the host, by number.
    pub(super) pages: BTreeMap<usize, Page>,
    /// In the order of [`Stack::ALL`].
    pub(super) workspaces: [Workspace; 2],
    /// The objects in the cluster, by number.
    pub(super) pull_requests: BTreeMap<usize, PullRequest>,
    /// Why the Repository is not ready.
    pub(super) repository_problem: Option<String>,
    /// The IDs of the notifications that are waiting.
    pub(super) outbox: BTreeSet<String>,
    /// The IDs of all notifications that were reported as failed.
    pub(super) failed: BTreeSet<String>,
}

/// A pull request as the host displays it.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Page {
    /// The ID of the head commit.
    pub(super) head: String,
    pub(super) comments: Vec<String>,
    /// The status of the head commit.
    pub(super) status: Option<Status>,
}

#[derive(Clone, Default)]
pub(super) struct Workspace {
    /// The reason of the `Ready` condition.
    pub(super) reason: String,
    /// The commit that it has fetched.
    pub(super) revision: String,
    /// The digest of the latest plan.
    pub(super) digest: String,
    /// The digest of the latest plan's inputs.
    pub(super) inputs: String,
    pub(super) last_applied: String,
    /// Its pending plan reverts drift.
    pub(super) reports_drift: bool,
    /// It is in a run, or about to start one.
    pub(super) is_working: bool,
    pub(super) has_open_request: bool,
    /// The host has not confirmed the reviews for an apply, so the Workspace tries again every minute.
    pub(super) awaits_host: bool,
    pub(super) refresh: RefreshStatus,
}

#[derive(Clone, Default)]
pub(super) struct PullRequest {
    pub(super) state: String,
    pub(super) head: String,
    pub(super) previews: BTreeMap<Stack, Preview>,
}

#[derive(Clone, Default)]
pub(super) struct Preview {
    pub(super) phase: String,
    /// Empty without a plan, like `head`.
    pub(super) digest: String,
    /// The commit that was planned.
    pub(super) head: String,
    /// The operator knows that the host shows the plan.
    pub(super) is_published: bool,
}

impl Workspace {
    pub(super) fn is_ready(&self) -> bool {
        matches!(self.reason.as_str(), "Applied" | "NoChanges")
    }

    pub(super) fn is_failing(&self) -> bool {
        matches!(self.reason.as_str(), "PlanFailed" | "ApplyFailed")
    }

    pub(super) fn is_blocked(&self) -> bool {
        matches!(self.reason.as_str(), "PolicyDenied" | "ApprovalRejected")
    }
}

impl Situation {
    /// Returns `None` if the event does not apply. The result lacks the reactions of the host and the operator.
    pub(super) fn after(&self, event: &Event) -> Option<Self> {
        let mut next = self.clone();
        let applies = match *event {
            Event::End | Event::Reconcile { .. } | Event::Restart | Event::Kill => true,
            Event::ApprovePreview { .. } | Event::RejectPreview { .. } | Event::Approve { .. } => {
                !self.decided_plans(event).is_empty()
            }
            Event::Review { number } => {
                self.setup.has_reviews && self.setup.state(number) == Some(State::Open)
            }
            Event::Wait { stack } => self.can_plan(stack),
            Event::LoseResponse => self.setup.is_host_up(),
            _ => {
                next.setup = self.setup.after(event)?;
                true
            }
        };
        if let Event::Drift { stack } = event {
            *next.objects.get_mut(stack)? = format!("{DRIFT}{}", next.setup.changes);
        }
        applies.then_some(next)
    }

    /// The digests of the PlanApprovals that the event creates.
    pub(super) fn decided_plans(&self, event: &Event) -> BTreeMap<Stack, &str> {
        let mut plans = BTreeMap::new();
        match *event {
            Event::ApprovePreview { number, stack } | Event::RejectPreview { number, stack } => {
                for candidate in Stack::ALL {
                    if stack.is_none_or(|stack| stack == candidate)
                        && let Some(preview) = self.planned_preview(number, candidate)
                    {
                        plans.insert(candidate, preview.digest.as_str());
                    }
                }
            }
            Event::Approve { stack } => {
                let workspace = self.workspace(stack);
                if matches!(workspace.reason.as_str(), "AwaitingApproval" | "ApprovalRejected") {
                    plans.insert(stack, workspace.digest.as_str());
                }
            }
            _ => {}
        }
        plans
    }

    /// Whether a plan of the Workspace would start immediately, and succeed.
    pub(super) fn can_plan(&self, stack: Stack) -> bool {
        self.setup.can_fetch(stack)
            && self.setup.failure.is_none()
            && !self.workspace(stack).awaits_host
            && !self.awaits_dependency(stack)
    }

    /// Whether the stack has a reason to wait for `net`.
    pub(super) fn awaits_dependency(&self, stack: Stack) -> bool {
        let net = self.workspace(Stack::Net);
        stack == Stack::App
            && self.setup.dependency.is_some()
            && (!net.is_ready() || net.revision != self.main_commit || self.setup.main.lacks_output())
    }

    pub(super) fn workspace(&self, stack: Stack) -> &Workspace {
        &self.workspaces[stack as usize]
    }

    /// The ID of a pull request's head commit.
    pub(super) fn head(&self, number: usize) -> &str {
        self.pages.get(&number).map_or("", |page| page.head.as_str())
    }

    pub(super) fn preview(&self, number: usize, stack: Stack) -> Option<&Preview> {
        self.pull_requests.get(&number)?.previews.get(&stack)
    }

    /// The preview of an open pull request's head commit, if it can be approved.
    pub(super) fn planned_preview(&self, number: usize, stack: Stack) -> Option<&Preview> {
        let is_open = self.setup.state(number) == Some(State::Open);
        self.preview(number, stack)
            .filter(|preview| is_open && preview.phase == "Planned" && preview.head == self.head(number))
            .filter(|preview| !preview.digest.starts_with("provisional:"))
    }

    /// Whether the stack's object is as `tree` describes it.
    pub(super) fn conforms(&self, tree: &Tree, stack: Stack) -> bool {
        tree.content(stack).as_ref() == self.objects.get(&stack)
    }

    pub(super) fn has_drifted(&self, stack: Stack) -> bool {
        let object = self.objects.get(&stack);
        object.is_some_and(|value| value.starts_with(DRIFT))
    }

    /// Whether the policy denies the stack's plan for `tree`.
    pub(super) fn is_denied(&self, tree: &Tree, stack: Stack) -> bool {
        self.setup.denies_deletions && self.objects.contains_key(&stack) && tree.content(stack).is_none()
    }

    /// Describes work that the operator has announced, and that must end without another event.
    pub(super) fn work(&self) -> Option<String> {
        for stack in Stack::ALL {
            let workspace = self.workspace(stack);
            if workspace.is_working
                || (workspace.has_open_request
                    && self.setup.can_fetch(stack)
                    && !self.awaits_dependency(stack))
                || (workspace.awaits_host && self.setup.is_host_up())
            {
                return Some(format!("{} is {:?}", stack.name(), workspace.reason));
            }
        }
        if !self.setup.is_host_up() {
            return None;
        }
        for (number, request) in &self.pull_requests {
            // A preview waits for as long as the branches conflict. The judge decides whether a dependent may wait.
            let may_wait = |stack| {
                self.setup.has_conflict(*number) || (stack == Stack::App && self.setup.dependency.is_some())
            };
            let is_planning = request.previews.iter().any(|(stack, preview)| {
                preview.phase == "Pending" || (preview.phase == "Waiting" && !may_wait(*stack))
            });
            if request.state == "Open" && is_planning {
                return Some(format!("PullRequest {number} is being previewed"));
            }
        }
        self.repository_problem.clone()
    }
}
