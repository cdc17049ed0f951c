//! Turns a *snapshot*, the data that a reconcile has read, into an *observation*, the facts on which the gate decides.
//! Pure: it reads no clock and changes nothing outside its result.
//!
//! The modules in `stages` run in order. Each adds to the *draft status*, which the reconcile publishes at its end, and
//! returns what the later stages need. The stages call the other modules:
//!
//! | Module | Subject |
//! |---|---|
//! | `stored` | The stored state: its owner, conflicts, and edits by other tools |
//! | `protections` | The protections in which a Workspace differs from the current owner of its state |
//! | `backend` | A state that is still in the module's backend |
//! | `replica` | The copy of the state in an external backend |
//! | `comparison` | The first comparison of a restored state with that copy |
//! | `annotations` | Requests to reconcile |
//! | `freshness` | When the source must be fetched again |
//! | `drift` | When drift is checked, and whether its correction needs approval |
//! | `minimal_refresh` | Whether a plan may skip the refresh of some objects |
//! | `holds` | The changes that need approval in every plan, for example after a rejection |
//! | `continuation` | The approval of an interrupted apply, which covers its remaining changes |
//! | `contradiction` | An apply identity that reads other values than the plan did |
//! | `ordering` | `status.dependencies`, and the wait for dependencies with the same source |
//! | `warnings`, `lossy_variables` | Mistakes in a spec that block nothing |
//!
//! `of_preview` is separate from the stages. It builds the observation that a Workspace would have after a merge.

pub(super) mod annotations;
mod backend;
pub(super) mod comparison;
pub(super) mod continuation;
mod contradiction;
pub(super) mod drift;
pub(super) mod freshness;
pub(super) mod holds;
pub(super) mod lossy_variables;
pub(super) mod minimal_refresh;
pub(super) mod of_preview;
pub(super) mod ordering;
mod protections;
pub(super) mod replica;
mod stages;
mod stored;
pub(super) mod warnings;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_api::{ApprovalDecision, PlanKind, Standing, Workspace, WorkspaceKey, WorkspaceStatus};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    run::{request::HandledAnnotations, result::RunResult, run_state::Run},
    sources::branch::Branch,
};
use ashlar_policy::Rules;
use ashlar_state::OutputState;
use ashlar_store::kube::WorkspaceKeys;

use self::{
    ordering::SourceCheck,
    stages::{contents, facts, finished_run, requests, tracking},
};
use super::{
    observation::{Correction, Observation, task::Task},
    operations::queue::Queue,
    read::{Decisions, Snapshot, state_keys::StateKeys},
};
use crate::resolve::{Resolution, ResolvedInputs, retained::RetainedInputs};

/// An observation, and the data that is needed to act on it.
pub(super) struct Observed {
    pub(super) observation: Observation,
    /// The object as it was read.
    pub(super) workspace: Workspace,
    pub(super) reference: WorkspaceRef,
    /// A copy of the referenced objects, to be stored for a later destroy. `None` if they could not be read.
    pub(super) retainable: Option<RetainedInputs>,
    /// The status to publish, without its conditions updated yet.
    pub(super) status: WorkspaceStatus,
    /// The resolved source and inputs. `None` if the referenced objects were not read.
    pub(super) resolution: Option<Resolution>,
    /// The rules that a plan would be checked against if it started now.
    pub(super) rules: Rules,
    /// This replica's run, whether it is active or finished.
    pub(super) run: Option<Run>,
    /// The operator's keys for this Workspace's hashes and MACs.
    pub(super) keys: WorkspaceKeys,
    /// The keys of the state, if it was read.
    pub(super) state_keys: StateKeys,
    pub(super) operations: Queue,
    /// Set if dependencies with the same source are at another revision.
    pub(super) source_check: Option<SourceCheck>,
    /// The dependencies that keep the Workspace from planning or applying.
    pub(super) awaited_dependencies: Vec<WorkspaceKey>,
    /// Whether the dependencies or dependents that the Workspace waits for show the cause in their own statuses.
    pub(super) is_wait_explained: bool,
    /// The branches of dependencies that may be the Workspace's own branch under another name. A fetch compares them.
    pub(super) possible_aliases: BTreeSet<Branch>,
    /// The namespaces that `spec.outputs.shareWith` lists or has listed.
    pub(super) consents: Vec<String>,
    /// The outputs in the state, if they are to be published now.
    pub(super) outputs: Option<BTreeMap<Arc<str>, OutputState>>,
    /// The outputs that a ConfigMap must not contain, although they are not sensitive.
    pub(super) withheld_outputs: BTreeSet<String>,
    pub(super) ended_rejections: holds::EndedRejections,
    /// The annotations that a run would handle if it started now.
    pub(super) annotations: HandledAnnotations,
    /// The digests that approvals or reviews may name.
    pub(super) known_digests: BTreeSet<String>,
}

impl Observed {
    /// The result of a finished run that is not in the stored status yet.
    pub(super) fn result(&self) -> Option<&RunResult> {
        self.run.as_ref()?.result()
    }

    /// The inputs of the current spec, if they are complete.
    pub(super) fn current_inputs(&self) -> Option<&ResolvedInputs> {
        self.resolution.as_ref()?.current.as_ref().ok()
    }
}

pub(super) fn observe(snapshot: Snapshot<'_>) -> Observed {
    let subject = snapshot.subject;

    let mut status = finished_run::merge(&subject);
    let mut resolved = contents::merge(&subject, &mut status, snapshot.contents);
    let operations = requests::merge(&subject, &mut status, &mut resolved, snapshot.operations);
    let known_digests = known_digests(&subject.workspace, &status, resolved.decisions.as_ref());
    let mut tracked = tracking::update(&subject, &mut status, &mut resolved, &operations);
    let observation = facts::collect(&subject, &mut status, &resolved, &operations, &mut tracked);

    // After a failed update, an output can have a value that never took effect. A plan that leaves the Workspace ready has
    // confirmed the update.
    let is_confirmed =
        observation.state.unconfirmed.is_empty() || observation.correction == Correction::Withheld;
    let publishes = publishes_outputs(&observation)
        && is_confirmed
        && !backend::delays_outputs(&subject.workspace.spec, &status, &observation.state);

    Observed {
        is_wait_explained: resolved.neighbors.is_wait_explained(),
        observation,
        status,
        operations,
        consents: ordering::consents(&subject.workspace.spec, &resolved.stored.record),
        workspace: subject.workspace,
        reference: subject.reference,
        run: subject.run,
        keys: subject.keys,
        ended_rejections: resolved.ended_rejections,
        retainable: resolved.retainable,
        resolution: resolved.resolution,
        outputs: resolved.stored.outputs.filter(|_| publishes),
        withheld_outputs: resolved.stored.withheld_outputs,
        state_keys: resolved.stored.keys,
        rules: tracked.rules,
        source_check: tracked.source_check,
        awaited_dependencies: resolved.neighbors.awaited_dependencies,
        possible_aliases: resolved.neighbors.possible_aliases,
        annotations: tracked.annotations,
        known_digests,
    }
}

/// The digests that approvals or rejections may already name. They belong to the latest plan that was not applied, the
/// plan that the spec approves, the previews of open and merged pull requests, and rejected plans.
///
/// Releases of Ashlar compute digests differently. If an earlier release would have given a new plan one of these
/// digests, the plan keeps that digest. Its approvals and rejections then still count after an upgrade.
fn known_digests(
    workspace: &Workspace,
    status: &WorkspaceStatus,
    decisions: Option<&Decisions>,
) -> BTreeSet<String> {
    let mut unapplied = status.unapplied_plans.iter().map(|plan| &plan.digest);
    let latest = unapplied.next();
    let replaced: BTreeSet<_> = unapplied.collect();

    let mut known = BTreeSet::new();
    known.extend(latest.cloned());
    known.extend(workspace.spec.approval.approved_plan.clone());
    if let Some(decisions) = decisions {
        known.extend(decisions.merged.preview_digests.iter().cloned());
    }

    // Omit the digests of plans that a later plan has replaced. The later plan may use another destination, such as
    // another account, and the old digest may not cover that. An old approval must then not count. Rejected digests are
    // added afterwards, so a rejection always counts.
    known.retain(|digest| !replaced.contains(digest));
    if let Some(decisions) = decisions {
        known.extend(rejected_digests(decisions).cloned());
    }
    known
}

fn rejected_digests(decisions: &Decisions) -> impl Iterator<Item = &String> {
    let reviews = decisions.reviews.iter().flatten();
    reviews
        .filter(|review| review.spec.decision == ApprovalDecision::Reject)
        .map(|review| &review.spec.digest)
}

/// Whether to publish the outputs. If the Workspace does not own the state, a plan must first show that the state
/// matches the configuration.
fn publishes_outputs(observed: &Observation) -> bool {
    let is_in_sync = observed
        .plan
        .as_ref()
        .is_some_and(|plan| plan.standing != Standing::Pending);
    let is_wanted = if observed.deleting {
        observed.task() == Task::Converge(PlanKind::Destroy) && !observed.is_namespace_terminating
    } else {
        observed.state.is_own() || is_in_sync
    };

    observed.is_reliable() && !observed.suspended && !observed.awaits_comparison && is_wanted
}

#[cfg(test)]
mod tests {
    use ashlar_controller_model::states::state_record::StateRecord;
    use ashlar_store::kube::OperatorKey;
    use jiff::Timestamp;
    use serde_json::json;

    use super::*;
    use crate::workspace::{memo::Memos, read::Subject, schedule::Schedule};

    #[test]
    fn a_workspace_is_new_to_flux_only_after_applying_another_source() {
        let flux = json!({"sourceRef": {"kind": "GitRepository", "name": "all"}});
        let git = json!({"git": {"url": "https://git.test/all.git"}});
        for (was_from_flux, source, expected) in [
            (Some(false), &flux, true),
            (Some(false), &git, false),
            (Some(true), &flux, false),
            // An earlier release recorded no source.
            (None, &flux, false),
        ] {
            let workspace = Workspace::new("app", serde_json::from_value(json!({"source": source})).unwrap());
            let now = Timestamp::UNIX_EPOCH;
            let subject = Subject {
                schedule: Schedule::of(&workspace),
                now,
                reference: WorkspaceRef::of(&workspace),
                run: None,
                memo: Memos::default().update(&workspace, None, now),
                draining: false,
                keys: OperatorKey::new([1; 32]).workspace("uid"),
                capabilities: &Default::default(),
                service_accounts: &Default::default(),
                admission: &Default::default(),
                workspace,
            };
            let (mut status, mut resolved) = (WorkspaceStatus::default(), contents::Resolved::default());
            let record = json!({"baseline": {"is_from_flux": was_from_flux}}).to_string();
            resolved.stored.record = StateRecord::parse(Some(&record));
            let operations = requests::merge(&subject, &mut status, &mut resolved, Ok(Vec::new()));
            let mut tracked = tracking::update(&subject, &mut status, &mut resolved, &operations);
            let observed = facts::collect(&subject, &mut status, &resolved, &operations, &mut tracked);
            assert_eq!(observed.is_new_to_flux, expected, "{was_from_flux:?} {source}");
        }
    }
}
