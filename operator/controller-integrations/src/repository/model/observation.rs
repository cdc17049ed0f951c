//! The facts on which one decision of a Repository's task is based, in addition to the task's `Memory` of earlier
//! decisions. A fact that is absent counts as unknown.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{ApprovalDecision, ConsoleUrl, WorkspaceKey};
use ashlar_clock::Instant;
use ashlar_controller_model::gate::{check::CheckProgress, policies::Policies};
use ashlar_controller_reconciler::{policy::Admission, workspace::proposal::Upstream};
use ashlar_policy::Review;
use jiff::Timestamp;

use super::{expectations::Expectations, omissions::Links};
use crate::preview::checks::CheckRules;

pub(crate) struct RepositoryObservation<'a> {
    pub(crate) namespace: &'a str,
    /// The Repository and its Workspaces.
    pub(crate) expected: Expectations<'a>,
    pub(crate) console: Option<&'a ConsoleUrl>,
    /// The time of day, for statuses.
    pub(crate) now: Timestamp,
    /// The monotonic time, for schedules that are not stored.
    pub(crate) instant: Instant,
    /// Whether a poll has succeeded, and no request has failed since.
    pub(crate) is_host_available: bool,
    /// Whether another Repository of the namespace posts the same commit status.
    pub(crate) has_rival: bool,
    /// `None` if the PlanPolicies are unreadable or invalid.
    pub(crate) check_rules: Option<CheckRules>,
    /// How the Workspaces depend on each other. This is read only to find a pull request's *omissions*: the Workspaces
    /// that its merge may change without a preview.
    pub(crate) links: Links,
    /// The inputs of *forecasts*, which predict how the gate will treat a previewed plan after the merge. `None` if no
    /// preview needs one.
    pub(crate) forecasts: Option<ForecastInputs<'a>>,
    /// By the number of the pull request.
    pub(crate) requests: BTreeMap<i64, RequestFacts>,
}

/// What was read about one pull request.
#[derive(Default)]
pub(crate) struct RequestFacts {
    /// By Workspace name, the user who allowed that Workspace to preview a fork's head commit.
    pub(crate) permissions: BTreeMap<String, String>,
    /// By Workspace name, the user who accepted the edits that cannot be previewed.
    pub(crate) acceptances: BTreeMap<String, String>,
    /// The plan digest and the decision of each of the pull request's PlanApprovals. They determine which earlier
    /// previewed plans are retained, so they are read only if such a plan could be dropped.
    pub(crate) decisions: Option<Vec<(String, ApprovalDecision)>>,
    /// By Workspace name, the progress of the PlanPolicy checks on that Workspace's previewed plan. A Workspace is
    /// absent if no check is due.
    pub(crate) check_answers: BTreeMap<String, CheckProgress>,
    /// The dependencies in other namespaces whose outputs the merge may change.
    pub(crate) changed_upstreams: BTreeSet<WorkspaceKey>,
    /// By Workspace name, the facts about each Workspace that is known to have fetched the merge.
    pub(crate) merges: BTreeMap<String, MergeFacts>,
}

/// The facts about a Workspace that has *fetched the merge*: its source is at a commit that contains the merged pull
/// request.
///
/// A fact is read only if the merge's outcome in this Workspace depends on it, and is `None` otherwise.
#[derive(Clone, Copy, Default)]
pub(crate) struct MergeFacts {
    /// Whether the Workspace's status reflects the current outputs of its dependencies.
    pub(crate) has_current_inputs: Option<bool>,
    pub(crate) last_apply: Option<LastApply>,
}

/// Whether the revision that a Workspace last applied contains the merge.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum LastApply {
    AfterMerge,
    BeforeMerge,
    /// No Run records the revision of the last applied plan.
    Unrecorded,
}

pub(crate) struct ForecastInputs<'a> {
    pub(crate) admission: &'a Admission,
    pub(crate) policies: Result<Policies, String>,
    /// By name.
    pub(crate) workspaces: BTreeMap<String, WorkspaceForecastInputs>,
    /// The dependencies of each submitted manifest, by the number of the pull request and the name.
    pub(crate) submitted: BTreeMap<(i64, String), Result<Upstream, String>>,
}

/// What the gate would read for one Workspace. Each error is the message of a failed read.
pub(crate) struct WorkspaceForecastInputs {
    pub(crate) reviews: Result<Vec<Review>, String>,
    pub(crate) upstream: Result<Upstream, String>,
    /// Whether the Workspace has a Flux source, but its state was last applied without one. A Flux artifact can
    /// lack files of the repository, so the gate then requires approval of a plan that deletes objects.
    ///
    /// It is determined only if a preview deletes objects, and is false otherwise.
    pub(crate) is_new_to_flux: Result<bool, String>,
}

impl RepositoryObservation<'_> {
    pub(crate) fn of_request(&self, number: i64) -> &RequestFacts {
        static NOTHING: RequestFacts = RequestFacts {
            permissions: BTreeMap::new(),
            acceptances: BTreeMap::new(),
            decisions: None,
            check_answers: BTreeMap::new(),
            changed_upstreams: BTreeSet::new(),
            merges: BTreeMap::new(),
        };
        self.requests.get(&number).unwrap_or(&NOTHING)
    }
}
