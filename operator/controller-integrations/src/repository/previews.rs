//! Starts the previews that are due, cancels those that are outdated, and records their results.

use std::{
    collections::{BTreeMap, BTreeSet},
    panic::AssertUnwindSafe,
};

use ashlar_api::{
    Approval, Operation, OperationPhase, OperationType, PreviewPhase, Reason, Repository, WorkspacePreview,
};
use ashlar_clock::Instant;
use ashlar_controller_model::{preview::PreviewInfo, workspace_ref::WorkspaceRef};
use ashlar_controller_reconciler::{
    cluster::{
        operations::{ACCEPTED_BY, ORIGINAL_UID},
        output_states::OutputStates,
    },
    policy::{self, Problem},
};
use ashlar_policy::Rules;
use futures::FutureExt;
use jiff::Timestamp;
use kube::ResourceExt;
use serde_json::json;
use tokio::{sync::watch, task::JoinSet};
use tracing::Instrument;

use super::{
    basis::{WorkspaceBasis, hash},
    chain::Chain,
    check_state::CheckState,
    checks::{CheckRules, Checks},
    connection::Connection,
    coverage, entry,
    evaluate::{self, Subject},
    evaluation::Evaluation,
    failure::HostFailure,
    listing::{DRAFT, Listing},
    places::{self, AT_LIMIT, is_at_limit},
    planned_outputs::OutputCache,
    store::{Store, Tracked},
    supply::Supplies,
    target::{Following, Target, Targets},
    trees::Downloads,
    verdict::{Evidence, judge},
};
use crate::task::Task;

const RIVAL: &str =
    "Another Repository in the namespace posts this status. Set spec.pullRequests.statusContext.";
const REJECTED: &str = "The Git host rejected a request for this pull request. See the Repository's status.";
const UNCOMPARED: &str = "The Git host has not compared this pull request with its target yet.";
const OUTDATED: &str = "The previews could not be updated. See the Repository's status.";

/// The number of a pull request, and the name of a Workspace.
type Key = (i64, String);

struct Active {
    basis: String,
    /// Dropped to cancel the preview. Its successor starts only after it has ended.
    cancel: Option<watch::Sender<()>>,
}

pub(super) struct Previews {
    active: BTreeMap<Key, Active>,
    tasks: JoinSet<(Key, Evaluation)>,
    results: Vec<(Key, Evaluation)>,
    downloads: Downloads,
    /// By the number of the pull request.
    outputs: BTreeMap<i64, OutputCache>,
    pub(super) checks: Checks,
}

impl Previews {
    pub(super) fn new(task: &Task) -> Self {
        Self {
            active: BTreeMap::new(),
            tasks: JoinSet::new(),
            results: Vec::new(),
            downloads: Downloads::default(),
            outputs: BTreeMap::new(),
            checks: Checks::new(task.context().options.checker.clone()),
        }
    }

    /// Waits until a preview has ended. It is safe to cancel.
    pub(super) async fn finished(&mut self) {
        match self.tasks.join_next().await {
            Some(result) => self.results.extend(result.ok()),
            None => std::future::pending().await,
        }
    }

    pub(super) fn cancel_all(&mut self) {
        self.active.values_mut().for_each(|active| active.cancel = None);
    }

    pub(super) async fn shut_down(&mut self) {
        self.cancel_all();
        while self.tasks.join_next().await.is_some() {}
    }

    pub(super) fn active_requests(&self) -> BTreeSet<i64> {
        self.active.keys().map(|(number, _)| *number).collect()
    }

    /// Returns when the next retry is due.
    pub(super) async fn update(
        &mut self,
        task: &Task,
        repository: &Repository,
        connection: &Connection,
        targets: &Targets,
        store: &mut Store,
    ) -> kube::Result<Option<Instant>> {
        self.collect(task, targets, store);
        if store.open().next().is_none() {
            self.cancel_outdated(store).await;
            coverage::update(task, &repository.spec.url, targets, store).await;
            return Ok(None);
        }
        let host = connection.healthy_host();
        let policies = task.context().read_policies(&task.namespace).await.ok();
        let rules = policies.and_then(|policies| policy::rules(&policies, &Approval::default()).ok());
        let policies = rules.as_ref().map(Rules::fingerprint).unwrap_or_default();
        let all = targets.by_name.values();
        let bases = Vec::from_iter(all.map(|target| (target, WorkspaceBasis::of(target, &policies))));
        let listings = Vec::from_iter(
            store
                .open()
                .map(|tracked| listing(repository, targets, &bases, tracked)),
        );
        if let Some(rules) = &rules {
            let rules = self.checks.rules(rules).await;
            for (tracked, listing) in store.open_mut().zip(&listings) {
                self.advance_checks(task, listing, &rules, tracked).await;
            }
        }
        for (tracked, listing) in store.open_mut().zip(&listings) {
            // Without the host, a Workspace may have fetched an unnoticed merge, so only a changed pull request loses its results.
            if host.is_some() || (targets.are_resolved() && !is_listed(repository, tracked)) {
                let outputs = self.outputs.entry(tracked.object.spec.number).or_default();
                list_entries(task, targets, listing, outputs, tracked).await?;
            }
        }
        places::assign(
            store,
            usize::try_from(repository.spec.pull_requests.max_open).unwrap_or(0),
        );
        coverage::update(task, &repository.spec.url, targets, store).await;
        self.cancel_outdated(store).await;
        let (now, mut next_retry) = (ashlar_clock::now(), None::<Timestamp>);
        let (downloads, states) = (self.downloads.for_step(), OutputStates::default());
        for (tracked, listing) in store.open_mut().zip(&listings) {
            let verdict = judge(
                &evidence(connection, targets, listing, tracked),
                &tracked.omissions,
            );
            (tracked.status.result, tracked.status.message) = verdict;
            let Some(host) = host.filter(|_| tracked.is_compared()) else {
                continue;
            };
            let downloads = downloads.for_request();
            let entries = &tracked.status.workspaces;
            let supplies = Supplies::of(&listing.chain, entries);
            for entry in entries.iter().filter(|entry| entry::is_unfinished(entry)) {
                let key = (tracked.object.spec.number, entry.name.clone());
                let target = targets.by_name.get(&entry.name);
                let Some(target) = target.filter(|_| !self.active.contains_key(&key)) else {
                    continue;
                };
                let status = target.workspace.status.as_ref();
                let is_locked = status.is_some_and(|status| status.lock.is_some());
                match entry.retry_at.as_ref().map(|time| time.0) {
                    Some(time) if time > now => {
                        next_retry = Some(next_retry.map_or(time, |next| next.min(time)))
                    }
                    Some(_) if entry.phase == PreviewPhase::Waiting && is_locked => {}
                    _ => {
                        let outputs = self.outputs.entry(key.0).or_default();
                        let Some(upstream_outputs) = outputs.resolve(supplies.get(&entry.name)) else {
                            continue;
                        };
                        let source = (repository.spec.url.clone(), host.git_secret());
                        let subject = Subject {
                            upstream_outputs,
                            read_outputs: listing.chain.read_outputs(&entry.name).cloned().collect(),
                            ..Self::subject((&downloads, &states), task, tracked, entry, target, source)
                        };
                        self.start(key, &entry.basis, subject);
                    }
                }
            }
        }
        Ok(next_retry.map(|time| Instant::now() + time.duration_since(now).unsigned_abs()))
    }

    /// Skips the outdated entries, whose checks are about to be stopped.
    async fn advance_checks(
        &mut self,
        task: &Task,
        listing: &Listing<'_>,
        rules: &CheckRules,
        tracked: &mut Tracked,
    ) {
        let entries = &mut tracked.status.workspaces;
        if entries.iter().all(|entry| entry.checks.is_empty()) {
            return;
        }
        let current = BTreeSet::from_iter(
            listing
                .current(entries)
                .into_iter()
                .flatten()
                .map(|entry| entry.name.clone()),
        );
        for entry in entries {
            if current.contains(&entry.name) {
                let was_decided = CheckState::of(entry) == CheckState::Decided;
                self.checks
                    .advance(tracked.object.spec.number, entry, rules)
                    .await;
                if !was_decided {
                    count_result(task, entry);
                }
            }
        }
    }

    fn collect(&mut self, task: &Task, targets: &Targets, store: &mut Store) {
        while let Some(result) = self.tasks.try_join_next() {
            self.results.extend(result.ok());
        }
        for (key, evaluation) in self.results.drain(..) {
            let (active, (number, name)) = (self.active.remove(&key), key);
            let Some(tracked) = store.requests.get_mut(&number) else {
                continue;
            };
            tracked.needs_pruning |= matches!(evaluation, Evaluation::Planned(_) | Evaluation::Failed(..));
            let allow = format!(
                "kubectl ashlar preview {name} -n {} --pull-request {number} --commit {}",
                task.namespace, tracked.status.head_commit
            );
            let is_open = tracked.is_open();
            let entries = &mut tracked.status.workspaces;
            if is_open
                && let Some(entry) = entry::position(entries, &name).and_then(|index| entries.get_mut(index))
                && active.is_some_and(|active| active.cancel.is_some() && active.basis == entry.basis)
            {
                let outputs = evaluation.planned_outputs().cloned();
                entry::record(entry, evaluation, &allow, ashlar_clock::now());
                if let Some(outputs) = outputs {
                    self.outputs.entry(number).or_default().insert(entry, outputs);
                }
                count_result(task, entry);
            } else if let Some(digest) = evaluation.exported_digest() {
                self.checks.discard(targets, tracked, name, digest);
            }
        }
        self.checks.adopt(targets, store);
    }

    /// Also discards the planned outputs of outdated previews, and stops their checks.
    async fn cancel_outdated(&mut self, store: &Store) {
        self.outputs.retain(|number, outputs| {
            let open = store.requests.get(number).filter(|tracked| tracked.is_open());
            open.inspect(|tracked| outputs.prune(&tracked.status.workspaces))
                .is_some()
        });
        for ((number, name), active) in &mut self.active {
            let open = store.requests.get(number).filter(|tracked| tracked.is_open());
            let entries = open.map_or(&[][..], |tracked| &tracked.status.workspaces);
            if entry::position(entries, name).is_none_or(|index| entries[index].basis != active.basis) {
                active.cancel = None;
            }
        }
        self.checks.release_outdated(store).await;
    }

    fn subject(
        (downloads, states): (&Downloads, &OutputStates),
        task: &Task,
        tracked: &Tracked,
        entry: &WorkspacePreview,
        target: &Target,
        repository: (String, BTreeMap<String, Vec<u8>>),
    ) -> Subject {
        let status = &tracked.status;
        Subject {
            services: task.services.clone(),
            downloads: downloads.clone(),
            states: states.clone(),
            target: target.clone(),
            preview: PreviewInfo {
                name: tracked.object.name_any(),
                uid: tracked.object.uid().unwrap_or_default(),
                number: tracked.object.spec.number,
                workspace_account: target.workspace.spec.service_account_name.clone(),
                is_untrusted: status.fork || task.context().options.capabilities.previews.requires_identity,
            },
            earlier_digest: entry.plans().next().map(|plan| plan.digest.clone()),
            target_branch: status.target_branch.clone(),
            head: status.head_commit.clone(),
            merge_base: status.merge_base.clone(),
            is_fork: status.fork,
            is_allowed: !status.fork || entry.allowed_by.is_some(),
            has_place: tracked.has_place,
            repository,
            upstream_outputs: BTreeMap::new(),
            read_outputs: Vec::new(),
        }
    }

    fn start(&mut self, key: Key, basis: &str, subject: Subject) {
        let (cancel, cancelled) = watch::channel(());
        let active = Active {
            basis: basis.to_owned(),
            cancel: Some(cancel),
        };
        self.active.insert(key.clone(), active);
        let work = AssertUnwindSafe(evaluate::run(subject, cancelled)).catch_unwind();
        let message = "The preview failed because of an internal error. See the operator's log.";
        let crashed = Problem::new(Reason::Interrupted, message);
        let work = async move { (key, work.await.unwrap_or_else(|_| crashed.into())) };
        self.tasks.spawn(work.in_current_span());
    }
}

/// The metric counts a preview only when no check can still deny it.
fn count_result(task: &Task, entry: &WorkspacePreview) {
    if CheckState::of(entry) == CheckState::Decided {
        task.context().metrics().integrations.record_preview(entry.phase);
    }
}

fn is_ignored_draft(repository: &Repository, tracked: &Tracked) -> bool {
    tracked.status.draft && !repository.spec.pull_requests.drafts
}

/// The start of every entry's basis.
fn request_hash(repository: &Repository, tracked: &Tracked) -> String {
    let status = &tracked.status;
    hash(&json!([
        status.head_commit,
        status.merge_base,
        status.target_branch,
        is_ignored_draft(repository, tracked)
    ]))
}

/// Whether the pull request has entries, and they are for its current commits and target.
fn is_listed(repository: &Repository, tracked: &Tracked) -> bool {
    let (entries, request) = (&tracked.status.workspaces, request_hash(repository, tracked));
    !entries.is_empty() && entries.iter().all(|entry| entry.basis.starts_with(&request))
}

fn listing<'a>(
    repository: &Repository,
    targets: &Targets,
    bases: &'a [(&Target, WorkspaceBasis)],
    tracked: &Tracked,
) -> Listing<'a> {
    let branch = &tracked.status.target_branch;
    let followers = bases.iter().filter(|(target, _)| target.follows(branch));
    let named = followers.map(|(target, basis)| {
        (
            target.workspace.metadata.name.as_deref().unwrap_or_default(),
            basis,
        )
    });
    Listing {
        request: request_hash(repository, tracked),
        is_ignored_draft: is_ignored_draft(repository, tracked),
        bases: named.collect(),
        chain: Chain::for_previews(targets, branch),
    }
}

/// Everything that the result depends on. It starts from the Workspaces, so that a missing entry is unknown.
fn evidence<'a>(
    connection: &Connection,
    targets: &Targets,
    listing: &Listing<'_>,
    tracked: &'a Tracked,
) -> Vec<Evidence<'a>> {
    let status = &tracked.status;
    let following = targets.following(&status.target_branch);
    let is_followed = !targets.followers(&status.target_branch).is_empty();
    let is_rejected = tracked.failure.as_ref().is_some_and(HostFailure::is_rejection);
    let facts = [
        (connection.rival.is_some(), Evidence::Unknown(RIVAL)),
        (listing.is_ignored_draft, Evidence::Unknown(DRAFT)),
        (!targets.are_resolved(), Evidence::Unknown(OUTDATED)),
        (is_followed && is_rejected, Evidence::Error(REJECTED)),
        (
            is_followed && !tracked.is_compared(),
            Evidence::Unknown(UNCOMPARED),
        ),
        (
            status.workspaces.iter().any(is_at_limit),
            Evidence::Unknown(AT_LIMIT),
        ),
        (following == Following::Others, Evidence::Unfollowed),
    ];
    let mut evidence = Vec::from_iter(
        facts
            .into_iter()
            .filter_map(|(applies, fact)| applies.then_some(fact)),
    );
    for current in listing.current(&status.workspaces) {
        evidence.push(current.map_or(Evidence::Unknown(OUTDATED), Evidence::Current));
    }
    evidence
}

/// Gives a pull request one entry for each Workspace on its target branch, and resets those that are outdated.
async fn list_entries(
    task: &Task,
    targets: &Targets,
    listing: &Listing<'_>,
    outputs: &OutputCache,
    tracked: &mut Tracked,
) -> kube::Result<()> {
    let status = &tracked.status;
    let earlier = BTreeMap::from_iter(status.workspaces.iter().map(|entry| (&*entry.name, entry)));
    let mut listed = Vec::new();
    for target in targets.followers(&status.target_branch) {
        let name = target.workspace.name_any();
        let mut entry = earlier.get(&*name).copied().cloned().unwrap_or_default();
        entry.name = name;
        if status.fork && entry.allowed_by.is_none() {
            entry.allowed_by = permission(task, tracked, target).await;
        }
        listed.push(entry);
    }
    let mut entries = listed.clone();
    listing.update(&mut entries, outputs, &[]);
    // The PlanApprovals are read only if an earlier plan would be dropped.
    if count_plans(&entries) < count_plans(&listed) {
        let approvals = tracked.approvals(task).await?;
        let specs = approvals.iter().map(|approval| &approval.spec);
        let decisions = Vec::from_iter(specs.map(|spec| (&*spec.digest, spec.decision)));
        entries = listed;
        listing.update(&mut entries, outputs, &decisions);
    }
    let has_records = |entry: &WorkspacePreview| entry.run.is_some() || entry.plans().next().is_some();
    tracked.needs_pruning |= entries != status.workspaces && status.workspaces.iter().any(has_records);
    tracked.status.workspaces = entries;
    Ok(())
}

fn count_plans(entries: &[WorkspacePreview]) -> usize {
    entries.iter().map(|entry| entry.plans().count()).sum()
}

/// The user who allowed the head commit. The Workspace's reconciler completes only Operations that it has verified.
async fn permission(task: &Task, tracked: &Tracked, target: &Target) -> Option<String> {
    let (context, workspace) = (task.context(), WorkspaceRef::of(&target.workspace));
    let allows = |operation: &Operation| {
        let (spec, annotations) = (&operation.spec, operation.annotations());
        spec.ty == OperationType::Preview
            && spec.pull_request == tracked.object.metadata.name
            && spec.commit.as_ref() == Some(&tracked.status.head_commit)
            && (operation.status.as_ref()).is_some_and(|status| status.phase == OperationPhase::Succeeded)
            && annotations.get(ORIGINAL_UID) == operation.metadata.uid.as_ref()
            && annotations.get(ACCEPTED_BY) == Some(&workspace.uid)
    };
    let operations = context.operations.list(&context.cached_client, &workspace).await;
    let operation = operations.ok()?.into_iter().find(allows)?;
    Some(operation.spec.requester)
}

#[cfg(test)]
mod tests {
    use ashlar_api::{PreviewResult, Workspace, WorkspaceSpec};

    use super::*;
    use crate::repository::{examples, origin::Branch};

    #[test]
    fn a_missing_or_outdated_entry_leaves_the_result_pending() {
        let (repository, mut tracked) = (examples::repository(), examples::tracked());
        let (connection, mut targets) = (Connection::new(&repository), Targets::new(&repository));
        let target = Target {
            workspace: Workspace::new("app", WorkspaceSpec::default()).into(),
            branch: Branch::Named("main".to_owned()),
            flux: None,
            unavailable: None,
            is_stalled: false,
            unfetched: None,
        };
        targets.by_name.insert("app".to_owned(), target.clone());
        let bases = [(&target, WorkspaceBasis::of(&target, ""))];
        let result = |tracked: &Tracked| {
            let listing = listing(&repository, &targets, &bases, tracked);
            let evidence = evidence(&connection, &targets, &listing, tracked);
            judge(&evidence, &tracked.omissions).0
        };
        assert_eq!(result(&tracked), PreviewResult::Pending);

        let basis = bases[0].1.with(&request_hash(&repository, &tracked), false);
        tracked.status.workspaces.push(WorkspacePreview {
            name: "app".to_owned(),
            phase: PreviewPhase::Unaffected,
            basis,
            ..WorkspacePreview::default()
        });
        assert_eq!(result(&tracked), PreviewResult::Succeeded);

        tracked.status.head_commit = "pushed".to_owned();
        assert_eq!(result(&tracked), PreviewResult::Pending);
    }
}
