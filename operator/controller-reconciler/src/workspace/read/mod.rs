//! Reads everything that a decision depends on into a [`Snapshot`]. Taking a snapshot writes nothing.
//!
//! Reads go through the [cache](crate::cluster::requests::cache), except as [`Uncached`] selects. A deletion and the confirmation of an
//! apply bypass it.
//!
//! | Module | Reads |
//! |---|---|
//! | `undecodable` | The Workspace itself, even if it does not match the schema |
//! | `inputs` | The referenced objects, provider configurations and outputs of dependencies |
//! | `state_keys` | The keys of an encrypted state |
//! | `owner` | Another Workspace that owns the state |
//! | `neighbors` | Dependencies, dependents, and Workspaces that name the same state |
//! | `pull_requests` | PullRequests, and what the Git host knows about their merges |
//! | `gitops` | What Argo CD, Flux and Helm intend for the Workspace |

pub(super) mod gitops;
pub(super) mod inputs;
pub(super) mod neighbors;
pub(super) mod owner;
pub(crate) mod pull_requests;
pub(super) mod state_keys;
pub(super) mod undecodable;

use std::{collections::BTreeSet, sync::atomic::Ordering};

use ashlar_api::{FINALIZER, Hold, Mode, Operation, PlanKind, PlanStatus, Standing, Workspace};
use ashlar_controller_model::{
    gate::policies::Policies,
    kubernetes::workspace_ref::{Relocation, WorkspaceRef},
    reporting::message::format_errors,
    run::{job, result::Outcome, run_state::Run},
};
use ashlar_policy::Review;
use ashlar_store::{
    Recovered,
    kube::{Slot, WorkspaceKeys, peek},
};
use jiff::Timestamp;
use kube::{Client, ResourceExt};

use self::{
    gitops::Purpose,
    inputs::read_objects,
    neighbors::Neighbors,
    owner::{OtherOwner, other_owner},
    state_keys::StateKeys,
};
use super::{context::Context, memo::Memo, schedule::Schedule, status::conditions::STALLED};
use crate::{
    cluster::{
        decisions::{approvals, operations, policies},
        dependencies,
        inputs::service_accounts::ServiceAccounts,
        namespaces::terminating_uid,
        requests::api_errors::failed_to,
        watches::index::ObjectKey,
    },
    policy::pull_requests::MergedRequests,
    resolve::{
        Capabilities,
        objects::{ReadError, ReferencedObjects, referenced_keys},
        provider_configs::SharedConfigs,
    },
};

/// The input of `observe`.
pub(super) struct Snapshot<'a> {
    pub(super) subject: Subject<'a>,
    pub(super) contents: Contents,
    pub(super) operations: Result<Vec<Operation>, String>,
}

/// The Workspace, and what the operator itself knows about it.
pub(crate) struct Subject<'a> {
    pub(super) schedule: Schedule,
    pub(super) now: Timestamp,
    pub(super) workspace: Workspace,
    pub(super) reference: WorkspaceRef,
    pub(super) run: Option<Run>,
    pub(super) memo: Memo,
    /// Whether this replica starts no more runs, because it is shutting down or has lost the Workspace.
    pub(super) draining: bool,
    pub(super) keys: WorkspaceKeys,
    pub(super) capabilities: &'a Capabilities,
    pub(super) service_accounts: &'a ServiceAccounts,
    pub(super) admission: &'a crate::policy::Admission,
}

/// The state of a Workspace and the objects that it depends on.
#[expect(clippy::large_enum_variant, reason = "one value exists per reconcile")]
pub(crate) enum Contents {
    /// Nothing was read, because a run is active or the Workspace is already finalized.
    Skipped,
    /// The Workspace's name or settings do not form a valid state name.
    InvalidStateName(String),
    Read {
        state: Result<Box<StoredState>, String>,
        objects: Result<(ReferencedObjects, SharedConfigs), ReadError>,
        neighbors: Result<Neighbors, String>,
        decisions: Decisions,
        /// The name in `spec.pullRequests.repositoryRef`, if that Repository does not exist.
        missing_repository: Option<String>,
    },
}

/// What administrators and reviewers have decided.
pub(crate) struct Decisions {
    pub(super) policies: Result<Policies, String>,
    /// The PlanApprovals of the pending plan, and those of earlier plans that are not completely applied.
    pub(super) reviews: Result<Vec<Review>, String>,
    pub(super) merged: MergedRequests,
}

/// A state that was read and decrypted.
pub(crate) struct StoredState {
    pub(super) slot: Slot,
    pub(super) keys: StateKeys,
    pub(super) stored: Recovered,
    /// Set if another existing Workspace owns the state, or if that could not be ruled out.
    pub(super) other_owner: Option<OtherOwner>,
    /// Whether the state is still in a terminating namespace.
    pub(super) awaits_move: bool,
}

impl StoredState {
    /// Whether anything is stored. A missing Secret is read as an empty state without an owner.
    fn exists(&self) -> bool {
        self.stored.owner.is_some() || !self.stored.state.lineage.is_empty()
    }
}

pub(super) fn has_finalizer(workspace: &Workspace) -> bool {
    workspace
        .finalizers()
        .iter()
        .any(|finalizer| finalizer == FINALIZER)
}

/// Which reads of a snapshot bypass the cache.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Uncached {
    Nothing,
    All,
    /// The reads that confirm an apply. This is like `All`, with two differences:
    ///
    /// - The lists of Argo CD Applications and Flux Kustomizations, which all Workspaces share, must be recent.
    /// - The state comes from the cache unless `is_job` is set, because a run of this process has just read the state
    ///   under its lock.
    Confirmation {
        is_job: bool,
    },
}

impl Uncached {
    /// The client for most reads.
    fn client(self, context: &Context) -> &Client {
        match self {
            Self::Nothing => &context.cached_client,
            Self::All | Self::Confirmation { .. } => &context.client,
        }
    }

    /// The client for the state of a Workspace that is not being deleted.
    fn state_client(self, context: &Context) -> &Client {
        match self {
            Self::Nothing | Self::Confirmation { is_job: false } => &context.cached_client,
            Self::All | Self::Confirmation { is_job: true } => &context.client,
        }
    }

    fn purpose(self) -> Purpose {
        match self {
            Self::Nothing | Self::All => Purpose::Decision,
            Self::Confirmation { .. } => Purpose::Confirmation,
        }
    }
}

/// Reads everything that `observe` needs. It never fails: the snapshot has the error of each read.
pub(super) async fn read_snapshot<'a>(
    context: &'a Context,
    uncached: Uncached,
    workspace: Workspace,
    run: Option<Run>,
    memo: &Memo,
    now: Timestamp,
) -> Snapshot<'a> {
    let mut reference = WorkspaceRef::of(&workspace);
    let is_running = run.as_ref().is_some_and(|run| run.result().is_none());
    let is_finalized = workspace.metadata.deletion_timestamp.is_some() && !has_finalizer(&workspace);
    let contents = if is_running || is_finalized {
        Contents::Skipped
    } else {
        read_contents(
            context,
            uncached,
            &workspace,
            &mut reference,
            run.as_ref(),
            memo,
            now,
        )
        .await
    };

    // Deleting an Operation withdraws it, and the cache may not show the deletion yet. So if the pending plan is an
    // Operation's, `uncached` also applies to the list of Operations.
    let is_operation =
        pending_plan(&workspace, run.as_ref()).is_some_and(|plan| plan.kind == PlanKind::Operation);
    let client = if is_operation {
        uncached.client(context)
    } else {
        &context.cached_client
    };
    let operations = context.operations.list(client, &reference).await;

    // A replica has *lost* a Workspace if it no longer owns it. It completes its run and reports the result, but starts
    // nothing more. During a shutdown, an active Job is not cancelled, because it does not depend on this process.
    let is_lost =
        !is_running && run.is_some() && !context.ownership.owns(&reference.namespace, &reference.name);
    let is_running_as_job = is_running && run.as_ref().is_some_and(|run| run.is_job);
    let draining = is_lost || (context.draining.load(Ordering::SeqCst) && !is_running_as_job);

    // Drift checks can share provider processes or a Job only if they are due at the same time.
    let mut schedule = Schedule::of(&workspace);
    if context.options.capabilities.groups_checks(&workspace.spec) {
        schedule = schedule.aligned(&workspace);
    }

    let subject = Subject {
        schedule,
        now,
        workspace,
        run,
        memo: memo.clone(),
        draining,
        keys: context.key.workspace(&reference.uid),
        capabilities: &context.options.capabilities,
        service_accounts: &context.options.service_accounts,
        admission: &context.options.admission,
        reference,
    };
    Snapshot {
        subject,
        contents,
        operations,
    }
}

/// Reads the contents of a snapshot. If the state has left a terminating namespace, `reference` receives its new location.
async fn read_contents(
    context: &Context,
    uncached: Uncached,
    workspace: &Workspace,
    reference: &mut WorkspaceRef,
    run: Option<&Run>,
    memo: &Memo,
    now: Timestamp,
) -> Contents {
    let slot = match reference.slot() {
        Ok(slot) => slot,
        Err(diags) => return Contents::InvalidStateName(format_errors(&diags)),
    };

    let dependencies = dependencies::read(uncached.client(context), workspace, &memo.branches).await;
    // If `status.dependencies` names a Workspace that is no longer used, this reconcile may remove that entry. Bypass
    // the cache in that case, because the cached outputs of a dependency can be older than its status.
    let may_release = dependencies.as_ref().is_ok_and(|current| {
        let mut recorded = workspace.status.iter().flat_map(|status| &status.dependencies);
        recorded.any(|name| !current.used.contains(name))
    });
    let client = if may_release {
        &context.client
    } else {
        uncached.client(context)
    };
    let mut objects = read_objects(context, client, reference, workspace, dependencies.as_ref().ok()).await;

    let referenced = objects
        .as_ref()
        .map(|(objects, _)| objects)
        .map_err(ToString::to_string);
    let state = match state_keys::read(context, client, workspace, &slot, referenced).await {
        Err(message) => Err(message),
        Ok(keys) if workspace.metadata.deletion_timestamp.is_some() => {
            read_state_for_deletion(context, reference, &slot, keys).await
        }
        Ok(keys) => match read_state(context, uncached.state_client(context), reference, keys).await {
            Ok(state) if has_left_namespace(context, workspace, &state).await => Err(STATE_MOVED.to_owned()),
            result => result,
        },
    };
    if let Ok((objects, _)) = &mut objects {
        objects.is_namespace_terminating = reference.relocation.is_some();
    }

    let (reviews, mut merged) = match read_decisions(context, client, workspace, run).await {
        Ok((reviews, merged)) => (Ok(reviews), merged),
        Err(error) => (Err(error), MergedRequests::default()),
    };
    merged.unconfirmed_until = memo.unconfirmed_reviews.filter(|until| *until > now);

    let stored = state.as_ref().ok().map(|state| &state.stored);
    let owner = state.as_ref().ok().and_then(|state| state.other_owner.as_ref());
    let mut neighbors = neighbors::read(context, workspace, dependencies, stored, owner).await;
    if let Ok(neighbors) = &mut neighbors {
        let read = gitops::complete(context, workspace, neighbors, memo, now, uncached.purpose());
        Box::pin(read).await;
    }

    let policies = context.policies.read(client, &reference.namespace).await;
    let missing_repository = pull_requests::missing_repository(context, workspace).await;
    Contents::Read {
        state,
        objects,
        neighbors,
        decisions: Decisions {
            policies,
            reviews,
            merged,
        },
        missing_repository,
    }
}

/// Reads the PlanApprovals and the merged pull requests that can matter.
async fn read_decisions(
    context: &Context,
    client: &Client,
    workspace: &Workspace,
    run: Option<&Run>,
) -> Result<(Vec<Review>, MergedRequests), String> {
    if !has_decisions(workspace, run) {
        return Ok(Default::default());
    }

    // The hold of a rejected preview has its own digest. A PlanApproval of that digest *dismisses* the hold.
    let dismissals: Vec<_> = preview_holds(workspace).map(Hold::digest).collect();
    let mut digests = reviewable_plans(workspace, run);
    digests.extend(dismissals.iter().map(String::as_str));
    let mut reviews = context
        .approvals
        .read(client, &WorkspaceRef::of(workspace), &digests)
        .await?;

    let plan = pending_plan(workspace, run);
    let merged = pull_requests::read(context, client, workspace, plan, &mut reviews).await?;
    Ok((reviews, merged))
}

/// Whether a PlanApproval can matter. A preview can be rejected while the Workspace has no plan of its own.
fn has_decisions(workspace: &Workspace, run: Option<&Run>) -> bool {
    workspace.spec.pull_requests.is_some()
        || preview_holds(workspace).next().is_some()
        || !reviewable_plans(workspace, run).is_empty()
}

fn preview_holds(workspace: &Workspace) -> impl Iterator<Item = &Hold> {
    let holds = workspace.status.iter().flat_map(|status| &status.holds);
    holds.filter(|hold| hold.is_of_preview())
}

/// The plan that is at the gate, including one that `run` has just created.
fn pending_plan<'a>(workspace: &'a Workspace, run: Option<&'a Run>) -> Option<&'a PlanStatus> {
    let plan = match run.and_then(Run::result).map(|result| &result.outcome) {
        Some(Ok(Outcome::Planned { plan, .. })) => plan,
        _ => workspace.status.as_ref()?.plan.as_ref()?,
    };
    let can_apply = workspace.spec.mode != Mode::PlanOnly || plan.kind == PlanKind::Operation;
    (plan.standing == Standing::Pending && can_apply).then_some(plan)
}

/// The digests of the plans whose PlanApprovals matter. A rejection of an earlier plan holds its changes.
fn reviewable_plans<'a>(workspace: &'a Workspace, run: Option<&'a Run>) -> Vec<&'a str> {
    let mut digests = Vec::new();
    if let Some(plan) = pending_plan(workspace, run) {
        digests.push(plan.digest.as_str());
    }

    if let Some(status) = &workspace.status {
        digests.extend(status.unapplied_plans.iter().map(|plan| plan.digest.as_str()));
        if let Some(continuation) = &status.continuation {
            digests.extend(continuation.plans.iter().map(String::as_str));
        }
    }
    digests
}

const STATE_MOVED: &str = "The namespace is being deleted, and its states are moved to the operator's namespace. \
                           Waiting until Kubernetes deletes the Workspace.";

/// Whether the state of a Workspace that is not deleted yet is missing because its namespace is terminating.
///
/// Kubernetes deletes the objects of such a namespace only after several seconds, and the operator can move the state
/// sooner. That must not be reported as a lost state.
async fn has_left_namespace(context: &Context, workspace: &Workspace, state: &StoredState) -> bool {
    let recorded = workspace.status.as_ref().and_then(|status| status.state.as_ref());
    let had_state = recorded.is_some_and(|recorded| !recorded.lineage.is_empty());
    if !context.options.protects_namespaces || !had_state || state.exists() {
        return false;
    }

    let namespace = workspace.namespace().unwrap_or_default();
    let uid = terminating_uid(&context.client, &namespace).await;
    namespace != context.options.operator_namespace && uid.is_ok_and(|uid| uid.is_some())
}

/// Reads the state of a deleted Workspace, without the cache.
///
/// The state of a terminating namespace is moved to the operator's namespace. Until then, the result has `awaits_move`.
/// Afterwards, this function points `workspace` to the new location, and reads the state from there.
async fn read_state_for_deletion(
    context: &Context,
    workspace: &mut WorkspaceRef,
    slot: &Slot,
    keys: StateKeys,
) -> Result<Box<StoredState>, String> {
    let client = &context.client;
    let options = &context.options;

    // Read the state before the namespace. In the other order, the namespace could begin to terminate and the state
    // could be moved between the two reads, and the state would look missing.
    let mut original = read_state(context, client, workspace, keys.clone()).await?;
    if !options.protects_namespaces || workspace.namespace == options.operator_namespace {
        return Ok(original);
    }

    let uid = terminating_uid(client, &workspace.namespace).await;
    let Some(uid) = uid.map_err(failed_to("read the namespace"))? else {
        return Ok(original);
    };

    if original.exists() {
        original.awaits_move = true;
        return Ok(original);
    }

    workspace.relocation = Some(Relocation::of(&options.operator_namespace, &uid, slot));
    read_state(context, client, workspace, keys).await
}

/// Reads and decrypts the state without locking it, and finds out whether another Workspace owns it.
pub(super) async fn read_state(
    context: &Context,
    client: &Client,
    workspace: &WorkspaceRef,
    keys: StateKeys,
) -> Result<Box<StoredState>, String> {
    let slot = workspace
        .keyed_slot(&keys.keyring)
        .map_err(|diags| format_errors(&diags))?;

    let permit = context.state_reads.acquire().await;
    let stored = peek(client, &slot).await.map_err(|diags| format_errors(&diags))?;
    drop(permit);

    let other_owner = match &stored.owner {
        Some(owner) => other_owner(context, workspace, &slot, owner).await,
        None => None,
    };
    Ok(Box::new(StoredState {
        slot,
        keys,
        stored,
        other_owner,
        awaits_move: false,
    }))
}

/// The objects whose changes trigger a reconcile.
pub(super) fn watched_objects(workspace: &Workspace) -> BTreeSet<ObjectKey> {
    let reference = WorkspaceRef::of(workspace);
    let WorkspaceRef { namespace, name, .. } = &reference;
    let spec = &workspace.spec;
    let secret = |name: &str| ObjectKey::new("Secret", namespace, name);

    let mut objects = referenced_keys(namespace, spec);
    objects.insert(secret(&job::secret_name(name)));
    objects.insert(operations::watch_key(namespace, name));
    objects.extend(spec.dependencies(namespace).iter().map(dependencies::watch_key));

    if let Some(outputs) = &spec.outputs {
        let output = |kind, name| ObjectKey::new(kind, outputs.namespace_or(namespace), name);
        objects.extend(
            outputs
                .secret_ref
                .iter()
                .map(|target| output("Secret", &target.name)),
        );
        objects.extend(
            outputs
                .config_map_ref
                .iter()
                .map(|map| output("ConfigMap", &map.name)),
        );
    }

    // Watch the state: restoring, migrating or adopting it unblocks the Workspace, or invalidates its first plan.
    let awaits_state = workspace.status.as_ref().is_some_and(|status| {
        let has_first_plan = status.state.is_none() && status.plan.is_some();
        has_first_plan
            || status
                .conditions
                .iter()
                .any(|condition| condition.type_ == STALLED)
    });
    if awaits_state && let Ok(slot) = reference.slot() {
        objects.insert(secret(&slot.secret()));
    }

    // Watch the policies even without a pending plan if the Workspace has obstacles, because the status then also lists
    // the freezes and windows of those policies.
    let has_obstacles = workspace.status.iter().any(|status| !status.obstacles.is_empty());
    let needs_policies = spec.approval.require.is_some() || spec.apply_identity.is_some();
    if has_obstacles || pending_plan(workspace, None).is_some() || needs_policies {
        objects.extend([policies::policy_key(), policies::namespace_key(namespace)]);
    }
    if has_decisions(workspace, None) {
        objects.insert(approvals::watch_key(namespace, name));
    }
    objects
}
