//! Checks a plan or apply again when it leaves the queue. An apply holds the state lock during this check.
//!
//! A run can wait a long time for its turn. Meanwhile the approval can be revoked, an input can change, or another replica can
//! do the same work. The commit can also be reverted. An unconfirmed run releases the lock and changes nothing.
//!
//! For an apply, the reconciler reads everything again without its cache, and decides again. It then either records a Run and
//! confirms, or cancels. A run that gets no answer in two minutes releases the lock.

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
    read::{Contents, Uncached, pull_requests, read_snapshot},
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
        let checked = passed.later_revisions;
        if !checked
            .are_unrelated(context, &passed.observed, &passed.memo)
            .await
        {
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
        let latest = read_workspace(context, run).await?;
        if latest.metadata.resource_version != metadata.resource_version {
            return None;
        }
    }

    // Record the approvers before anything changes.
    history::begin_apply(context, &passed.observed, run).await;
    Some(())
}

/// An apply that the gate allows, provided that the later revisions of its source have the same files for this
/// Workspace. See [`super::source_check`].
struct PassedGate {
    observed: Observed,
    memo: Memo,
    later_revisions: LaterRevisions,
}

/// Evaluates the gate on uncached reads. Returns `None` unless it would request the same apply again.
async fn evaluate_gate(context: &Context, run: &RunInfo, is_job: bool) -> Option<PassedGate> {
    let workspace = read_workspace(context, run).await?;
    let now = ashlar_clock::now();
    let memo = context.memos.update(&workspace, None, now);
    let uncached = Uncached::Confirmation { is_job };
    let mut snapshot = read_snapshot(context, uncached, workspace, None, &memo, now).await;

    let reviews = run.approval().and_then(|approval| approval.reviews.as_ref());
    if let Contents::Read {
        decisions, neighbors, ..
    } = &mut snapshot.contents
    {
        // A dependency that follows the same branch must be applied first. After a restart, only a fetch can find out
        // whether a dependency does, so cancel the apply while that is unknown.
        let is_ordered = matches!(run.kind, RunKind::Apply(PlanKind::Apply | PlanKind::Refresh));
        if is_ordered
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

    let mut later_revisions = LaterRevisions::assume_unrelated(&mut snapshot);
    let mut observed = observe(snapshot);
    checks::confirm(context, &mut observed).await;
    if reviews.is_some() && reviews != observed.observation.findings.host.reviews.as_ref() {
        context.memos.distrust_reviews(&run.workspace.uid, now);
    }

    // A check of the source for newer revisions is due after a restart, a wait in the queue or for the lock, or a
    // request such as a webhook. Decide twice: as things are, and as if that check had found nothing new. The second
    // decision counts. If the two differ, the caller must make the check.
    let unchecked = decide_under_lock(&observed.observation);
    observed.observation = with_checked_source(&observed.observation);
    let decision = decide_under_lock(&observed.observation);
    later_revisions.includes_latest = unchecked != decision;

    let is_same_apply = run_request(&observed, &decision)?.info.precondition == run.precondition;
    is_same_apply.then_some(PassedGate {
        observed,
        memo,
        later_revisions,
    })
}

/// Bypasses the cache. Returns `None` if the Workspace is unreadable, or was replaced.
async fn read_workspace(context: &Context, run: &RunInfo) -> Option<Workspace> {
    let api: Api<Workspace> = Api::namespaced(context.client.clone(), &run.workspace.namespace);
    let workspace = api.get(&run.workspace.name).await.ok()?;
    (workspace.metadata.uid.as_ref() == Some(&run.workspace.uid)).then_some(workspace)
}
