//! Checks a plan or apply again when it leaves the queue. An apply holds the state lock during this check.
//!
//! A run can wait a long time for its turn. Meanwhile the approval can be revoked, an input can change, or another replica can
//! do the same work. The commit can also be reverted. An unconfirmed run releases the lock and changes nothing.
//!
//! For an apply, the reconciler reads everything again without its cache, and decides again. It then either records a Run and
//! confirms, or cancels. A run that gets no answer in two minutes releases the lock.
//!
//! *Later revisions* are those that appeared in the source after the fetched one. Such a revision is *unrelated* if it
//! has the same files for this Workspace. The gate first assumes that all of them are unrelated, and that assumption is
//! then checked with the source's server.

use ashlar_api::{PlanKind, Workspace};
use ashlar_controller_model::run::request::{Precondition, RunInfo, RunKind};
use ashlar_controller_runs::executor::ExecutorError;
use kube::Api;

use super::{
    request::{run_request, unchanged},
    source_check::LaterRevisions,
};
use crate::workspace::{
    checks,
    context::Context,
    decide::{decide_under_lock, with_checked_source},
    memo::Memo,
    observe::{Observed, observe},
    read::{Contents, Snapshot, Uncached, pull_requests, read_snapshot},
    status::history,
};

/// Confirms or cancels a run that waits for confirmation. `cached` is the Workspace as the reconciler has read it.
///
/// An apply must pass the gate again. For a plan, it suffices that the Workspace has not changed since the request.
pub(crate) async fn answer(
    context: &Context,
    cached: Workspace,
    run: &RunInfo,
    is_job: bool,
) -> Result<(), ExecutorError> {
    let is_confirmed = match &run.precondition {
        Some(Precondition::Approved { .. }) => Box::pin(confirm_apply(context, run, is_job)).await.is_some(),
        expected => expected.as_ref() == Some(&unchanged(&cached)),
    };

    if is_confirmed {
        context.executor.confirm(run).await
    } else {
        tracing::debug!(kind = ?run.kind, "cancelling an outdated run");
        context.executor.cancel(run).await
    }
}

/// Evaluates the gate again, and records the apply in a Run object if it may start. Returns `None` if the precondition
/// has changed or anything cannot be read.
async fn confirm_apply(context: &Context, run: &RunInfo, is_job: bool) -> Option<()> {
    context.memos.expire_source_check(&run.workspace.uid);
    let mut passed = Box::pin(evaluate_gate(context, run, is_job)).await?;

    if passed.later_revisions.need_check() {
        let checked = std::mem::take(&mut passed.later_revisions);
        if !Box::pin(checked.are_unrelated(context, &passed.observed, &passed.memo)).await {
            return None;
        }

        // The source's server can be slow enough for a user to revoke an approval or suspend the Workspace meanwhile,
        // so evaluate the gate once more. The result must not depend on a revision that was not checked.
        passed = Box::pin(evaluate_gate(context, run, is_job)).await?;
        if !checked.include(&passed.later_revisions) {
            return None;
        }
    }

    // For a deleted Workspace, the gate lists the Argo CD Applications, which can be slow. Meanwhile a user can hand
    // the state over, or a sync can apply the Workspace again. Both change the resource version.
    let metadata = &passed.observed.workspace.metadata;
    if metadata.deletion_timestamp.is_some() {
        let latest = Box::pin(read_workspace(context, run)).await?;
        if latest.metadata.resource_version != metadata.resource_version {
            return None;
        }
    }

    // Record the approvers before anything changes.
    Box::pin(history::begin_apply(context, &passed.observed, run)).await;
    Some(())
}

/// The facts on which the gate decides. They assume that the later revisions of the source have the same files for this
/// Workspace. See [`super::source_check`].
struct GateInput {
    observed: Observed,
    memo: Memo,
    later_revisions: LaterRevisions,
}

/// Evaluates the gate on uncached reads. Returns what was read, or `None` unless the gate allows the same apply again.
///
/// The result is boxed because it is large: each copy of it in the caller would take stack space.
async fn evaluate_gate(context: &Context, run: &RunInfo, is_job: bool) -> Option<Box<GateInput>> {
    let workspace = read_workspace(context, run).await?;
    let now = ashlar_clock::now();
    let memo = context.memos.update(&workspace, None, now);
    let uncached = Uncached::Confirmation { is_job };
    let mut snapshot = Box::pin(read_snapshot(context, uncached, workspace, None, &memo, now)).await;

    let reviews = run.approval().and_then(|approval| approval.reviews.as_ref());
    if let Contents::Read {
        decisions, neighbors, ..
    } = &mut snapshot.contents
    {
        // A dependency that follows the same branch must be applied first. After a restart, only a fetch can find out
        // whether a dependency does, so cancel the apply while that is unknown.
        if waits_for_dependencies(run)
            && neighbors
                .as_ref()
                .is_ok_and(|neighbors| !neighbors.possible_peers.is_empty())
        {
            return None;
        }

        // If reviews on the Git host have approved the plan, the host must still have them.
        if let Some(reviews) = reviews {
            pull_requests::read_again(context, &mut decisions.merged, reviews).await;
        }
    }

    let mut passed = observe_assuming_unrelated(snapshot, memo.clone(), run);
    Box::pin(checks::confirm(context, &mut passed.observed)).await;
    if reviews.is_some() && reviews != passed.observed.observation.findings.host.reviews.as_ref() {
        context.memos.distrust_reviews(&run.workspace.uid, now);
    }

    requests_same_apply(&mut passed, run).then_some(passed)
}

/// Whether the gate delays `run` for its dependencies. It delays neither a destroy nor an Operation for them.
fn waits_for_dependencies(run: &RunInfo) -> bool {
    matches!(run.kind, RunKind::Apply(PlanKind::Apply | PlanKind::Refresh))
}

/// Observes the snapshot as if no later revision of the source affected the Workspace.
fn observe_assuming_unrelated(mut snapshot: Snapshot<'_>, memo: Memo, run: &RunInfo) -> Box<GateInput> {
    let mut later_revisions = LaterRevisions::new(&snapshot);
    // Check only what the gate depends on. If anything else cancelled the run, the reconciler would request it again at once.
    if waits_for_dependencies(run) {
        later_revisions.add_peers(&mut snapshot);
    }

    Box::new(GateInput {
        observed: observe(snapshot),
        memo,
        later_revisions,
    })
}

/// Whether the reconciler would request `run` again, assuming that the source has no relevant new revision.
///
/// A check of the source is due after a restart, a wait in the queue or for the lock, or a request such as a webhook. A
/// due check can stop the apply, so this function decides twice: on the actual observation, and as if the check had
/// found nothing. It returns the result of the second decision. If the two differ, the apply depends on the check, and
/// `includes_latest` makes the caller check the latest revision.
fn requests_same_apply(input: &mut GateInput, run: &RunInfo) -> bool {
    let observed = &mut input.observed;
    let unchecked = decide_under_lock(&observed.observation);
    observed.observation = with_checked_source(&observed.observation);
    let decision = decide_under_lock(&observed.observation);
    input.later_revisions.includes_latest = unchecked != decision;

    run_request(observed, &decision).is_some_and(|request| request.info.precondition == run.precondition)
}

/// Bypasses the cache. Returns `None` if the Workspace is unreadable, or was replaced.
async fn read_workspace(context: &Context, run: &RunInfo) -> Option<Workspace> {
    let api: Api<Workspace> = Api::namespaced(context.client.clone(), &run.workspace.namespace);
    let workspace = api.get(&run.workspace.name).await.ok()?;
    (workspace.metadata.uid.as_ref() == Some(&run.workspace.uid)).then_some(workspace)
}
