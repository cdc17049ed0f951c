//! How a reconcile or a preview obtains the results of checks.
//!
//! A rule's *check* is a container that examines the plan. If a rule needs one, the plan run stores an *export*: the plan in
//! Terraform's JSON format, masked and encrypted. After the run, the reconciler or a Repository's task calls a [`Checker`]
//! with the results that it has recorded, and records the answer. No call waits for a container, so a waiting plan holds
//! no lock or worker.

use ashlar_api::{CheckResult, MaskedAttributes, PlanRef, PolicyRule};
use async_trait::async_trait;

use crate::kubernetes::workspace_ref::WorkspaceRef;

/// Whose plan is checked: that of a Workspace, or that of one of its previews. A scope has one plan at a time.
#[derive(Clone, Debug)]
pub struct CheckScope {
    pub workspace: WorkspaceRef,
    /// For a preview, the name of the PullRequest or PlanRequest.
    pub pull_request: Option<String>,
}

/// A rule that has a check.
#[derive(Clone, Debug)]
pub struct CheckRule {
    /// The name of the rule with that of its policy, as `POLICY/RULE`.
    pub name: String,
    pub rule: PolicyRule,
}

/// The checks that one plan needs.
#[derive(Clone, Debug)]
pub struct CheckRequest {
    pub scope: CheckScope,
    /// The digest of the plan.
    pub digest: String,
    /// Identifies one execution of the checks. A user's request to reconcile begins a new round, and the results of
    /// other rounds do not count.
    pub round: String,
    pub rules: Vec<CheckRule>,
    /// The attributes that masking hides from the checks, if there are any.
    pub masked: Option<MaskedAttributes>,
    /// The plan's published diff. The output of a check is published only if there is a diff, and is deleted with it.
    pub diff: Option<PlanRef>,
    /// The results that the caller has recorded. A result is ignored unless it is *authentic*, which means that the
    /// operator produced it, and *current*, which means that it is for this plan, round and rule.
    pub recorded: Vec<CheckResult>,
}

#[derive(Clone, Debug, Default)]
pub struct CheckProgress {
    /// One authentic result for each rule of the request, in the same order.
    pub results: Vec<CheckResult>,
    /// Whether a check cannot start because the exported plan is gone. Only a new plan can resolve that.
    pub is_export_missing: bool,
}

/// Runs checks. No call waits for a container, and repeating a call is harmless.
#[async_trait]
pub trait Checker: Send + Sync {
    /// Starts the checks of the request, and collects their results. Stops all other checks of the request's scope.
    ///
    /// A finished Job is deleted only when a request lists the Job's result in `recorded`, so that no result is lost.
    async fn advance(&self, request: &CheckRequest) -> CheckProgress;

    /// Returns the recorded results that are authentic and current, and `Pending` for the other rules.
    ///
    /// Reads the checks' files and variables from the API server instead of a cache, and writes nothing.
    async fn confirm(&self, request: &CheckRequest) -> CheckProgress;

    /// Stops the checks of a scope, and deletes the exported plan with this digest.
    async fn release(&self, scope: &CheckScope, digest: &str);

    /// Returns a keyed hash of the rules, and of their checks' files and variables. The files and variables are read
    /// from a cache.
    async fn version(&self, rules: &[CheckRule]) -> String;
}
