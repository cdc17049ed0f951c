//! One Repository's task on fakes. `step` feeds the decision as `observe` does, and carries it out as `act` does.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_api::{
    CheckPhase, CheckResult, PolicyRule, PreviewResult, PullRequest, PullRequestState, PullRequestStatus,
    Repository, RuleEffect, SourceStatus, WorkspaceStatus,
};
use ashlar_clock::Instant;
use ashlar_controller_model::gate::check::{CheckProgress, CheckRequest, CheckRule};
use ashlar_githost::{HostError, HostErrorKind, Request, StatusState};
use ashlar_report::comment::{CheckOutputs, Extracts};
use jiff::Timestamp;
use serde_json::json;

use super::{
    executor::{Effect, FakeExecutor, RunningPreview},
    host::FakeHost,
    judge::{DEPENDENT, FakeCluster, FakeWorkspace, Judge, UPSTREAM},
};
use crate::{
    preview::{self, checks::CheckRules, tracker::DuePreview},
    repository::{
        decide::decide,
        examples,
        model::{
            decision::{Report, Reporting, RepositoryDecision, StatusUpdate},
            expectations::Expectations,
            memory::Memory,
            observation::{RepositoryObservation, RequestFacts},
            omissions::Links,
            request::TrackedRequest,
            target::Targets,
        },
    },
};

/// The effect of a commit on a Workspace, given the commit, the Workspace's name and its number of edits.
pub(super) type Effects = Box<dyn Fn(&str, &str, u32) -> Effect>;

pub(super) struct Simulation {
    pub(super) repository: Repository,
    pub(super) host: FakeHost,
    pub(super) cluster: FakeCluster,
    pub(super) executor: FakeExecutor,
    pub(super) effects: Effects,
    /// The commits of forks that a user has allowed for all Workspaces.
    pub(super) allowed_commits: BTreeSet<String>,
    /// The phase that the checker reports for a plan whose check has not passed.
    pub(super) check_phase: CheckPhase,
    pub(super) stored: BTreeMap<i64, PullRequest>,
    /// Whether the next step cannot store a status.
    pub(super) fails_next_write: bool,
    /// Counts the successes that were posted, so that a test can tell that it has judged some.
    pub(super) posted_successes: usize,
    memory: Memory,
    reported: BTreeMap<i64, Request>,
    is_host_available: bool,
    started_at: Instant,
    elapsed: Duration,
}

impl Simulation {
    /// Workspaces with these names follow `main`, and every commit changes each of them.
    pub(super) fn new(workspaces: &[&str]) -> Self {
        let spec =
            json!({"provider": "Gitea", "url": "https://h.test/o/r", "pullRequests": {"forks": "Approved"}});
        let mut repository = Repository::new("infra", serde_json::from_value(spec).unwrap());
        repository.metadata.namespace = Some("team".to_owned());

        let mut simulation = Self {
            repository,
            host: FakeHost::default(),
            cluster: FakeCluster::default(),
            executor: FakeExecutor::default(),
            effects: Box::new(|_, _, _| Effect::Changes),
            allowed_commits: BTreeSet::new(),
            check_phase: CheckPhase::Passed,
            stored: BTreeMap::new(),
            fails_next_write: false,
            posted_successes: 0,
            memory: Memory::default(),
            reported: BTreeMap::new(),
            is_host_available: false,
            started_at: Instant::now(),
            elapsed: Duration::ZERO,
        };
        for name in workspaces {
            simulation.put_workspace(name, "main", 0);
        }
        simulation
    }

    pub(super) fn put_workspace(&mut self, name: &str, branch: &str, edits: u32) {
        let workspace = FakeWorkspace {
            branch: branch.to_owned(),
            edits,
            applies: 0,
        };
        self.cluster.workspaces.insert(name.to_owned(), workspace);
    }

    pub(super) fn pass_time(&mut self, duration: Duration) {
        self.elapsed += duration;
    }

    pub(super) fn status(&self, number: i64) -> &PullRequestStatus {
        self.stored[&number].status.as_ref().unwrap()
    }

    /// Only the stored objects survive.
    pub(super) fn restart(&mut self) {
        let requests = self
            .stored
            .iter()
            .map(|(number, object)| (*number, TrackedRequest::of_verified(object.clone())));
        self.memory = Memory {
            requests: requests.collect(),
            ..Memory::default()
        };
        self.executor.running.clear();
        self.executor.results.clear();
        self.is_host_available = false;

        // The new process knows only what was stored.
        for (number, report) in &mut self.reported {
            let stored = self.stored.get(number).and_then(|object| object.status.as_ref());
            report.state = stored.map_or(PullRequestState::Closed, |status| status.state);
            if let Some(status) = stored {
                report.head_commit.clone_from(&status.head_commit);
                report.target_branch.clone_from(&status.target_branch);
                report.merge_base.clone_from(&status.merge_base);
            }
        }
    }

    /// Polls and steps until nothing is left to do. The previews end without a mishap.
    pub(super) fn settle(&mut self) {
        let mut quiet_rounds = 0;
        for _ in 0..100 {
            self.poll();
            let is_busy = self.step() || !self.executor.running.is_empty();
            quiet_rounds = if is_busy { 0 } else { quiet_rounds + 1 };
            if quiet_rounds == 2 {
                return;
            }

            while !self.executor.running.is_empty() {
                self.executor.finish(0, None);
            }
            // This ends the short delays. An invalid configuration is retried only after an hour.
            self.pass_time(Duration::from_secs(90));
        }
        panic!("the task does not come to rest");
    }

    pub(super) fn poll(&mut self) {
        self.is_host_available = !self.host.is_down;
        if self.host.is_down {
            return;
        }

        let targets = self.targets();
        for report in self.host.requests.clone().into_values() {
            let is_open = report.state == PullRequestState::Open;
            let is_read = match self.memory.requests.get(&report.number) {
                Some(tracked) => is_open || tracked.status.state != report.state,
                None => is_open && !report.draft,
            };
            if is_read {
                self.record_report(report, &targets);
            }
        }
    }

    fn record_report(&mut self, mut report: Request, targets: &Targets) {
        let now = self.now();
        let instant = self.instant();
        let number = report.number;
        self.reported.insert(number, report.clone());

        let object = self
            .stored
            .entry(number)
            .or_insert_with(|| examples::pull_request(number));
        let request = self
            .memory
            .requests
            .entry(number)
            .or_insert_with(|| TrackedRequest::of_verified(object.clone()));

        let left_head = Some(request.status.head_commit.clone()).filter(|head| {
            request.is_open() && (report.state != PullRequestState::Open || *head != report.head_commit)
        });
        if report.state == PullRequestState::Open {
            let comparison = request.begin_comparison(&report, targets, instant);
            let answer = match self.host.fails_comparisons {
                true => Err(HostError::new(HostErrorKind::Unavailable, "Timeout.")),
                false => Ok(report.merge_base.clone()),
            };
            report.merge_base = match comparison.due_for {
                Some(_) => request.end_comparison(comparison, answer, instant).unwrap(),
                None => comparison.merge_base,
            };
        }
        request.record_report(report, &self.repository.spec, targets, now);

        if let Some(head) = left_head {
            self.memory.outdate_statuses_of(&head);
        }
    }

    /// Returns whether the step changed or posted anything.
    pub(super) fn step(&mut self) -> bool {
        let targets = self.targets();
        let repository = self.repository.clone();
        let now = self.now();

        self.memory.adopt_checks(&targets);
        for (key, evaluation) in std::mem::take(&mut self.executor.results) {
            self.memory.record_result(&key, evaluation, &targets, now);
        }

        let mut observed = RepositoryObservation {
            namespace: "team",
            expected: Expectations::new(&repository, &targets, &self.cluster.policy_edits.to_string()),
            console: None,
            now,
            instant: self.instant(),
            is_host_available: self.is_host_available,
            has_rival: false,
            check_rules: Some(self.check_rules()),
            links: Links::default(),
            forecasts: None,
            requests: BTreeMap::new(),
        };
        let open: Vec<i64> = self.memory.open().map(TrackedRequest::number).collect();
        for number in open {
            let facts = self.request_facts(number, &observed.expected);
            observed.requests.insert(number, facts);
        }

        let decision = decide(&mut self.memory, &observed);
        assert!(
            decision.wake_at.is_some() || !self.has_scheduled_work(),
            "the task would sleep through its work"
        );
        self.act(decision)
    }

    /// Whether a report or a retry is outstanding, which no event would start.
    fn has_scheduled_work(&self) -> bool {
        let has_report = self
            .memory
            .requests
            .values()
            .any(|request| !request.report.is_current);

        let compared = self.memory.open().filter(|request| request.is_compared());
        let mut retries = compared
            .flat_map(|request| &request.status.workspaces)
            .flat_map(|entry| &entry.retry_at);
        self.is_host_available && (has_report || retries.any(|time| time.0 > self.now()))
    }

    fn request_facts(&mut self, number: i64, expected: &Expectations<'_>) -> RequestFacts {
        let request = &self.memory.requests[&number];
        let mut facts = RequestFacts::default();
        if request.status.fork && self.allowed_commits.contains(&request.status.head_commit) {
            let names = self.cluster.workspaces.keys();
            facts.permissions = names.map(|name| (name.clone(), "reviewer".to_owned())).collect();
        }

        let tracker = &self.memory.trackers[&number];
        for due in tracker.due_checks(
            &expected.listing(request),
            &request.status.workspaces,
            &self.check_rules(),
        ) {
            facts
                .check_answers
                .insert(due.scope.workspace.name.clone(), self.check(&due));
        }
        facts
    }

    fn check(&mut self, request: &CheckRequest) -> CheckProgress {
        let identity = (request.digest.clone(), self.cluster.check_edits);
        if self.check_phase == CheckPhase::Passed {
            self.cluster.passed_checks.insert(identity.clone());
        }

        let phase = if self.cluster.passed_checks.contains(&identity) {
            CheckPhase::Passed
        } else {
            self.check_phase
        };
        let result = CheckResult {
            digest: request.digest.clone(),
            ..preview::examples::check(RuleEffect::Deny, phase)
        };
        CheckProgress {
            results: vec![result],
            is_export_missing: false,
        }
    }

    fn act(&mut self, decision: RepositoryDecision) -> bool {
        for preview in &mut self.executor.running {
            preview.is_cancelled |= decision.cancelled.contains(&preview.subject.key);
        }
        for (number, previews) in decision.started {
            previews
                .into_iter()
                .for_each(|preview| self.start(number, preview));
        }

        if std::mem::take(&mut self.fails_next_write) {
            return true;
        }
        let has_changed = self.store();

        let is_reporting = matches!(decision.reporting, Reporting::Due(_));
        if let Reporting::Due(report) = decision.reporting {
            self.report(report);
        }
        for number in decision.expired {
            self.memory.requests.remove(&number);
            self.stored.remove(&number);
        }
        has_changed || is_reporting
    }

    fn start(&mut self, number: i64, preview: DuePreview) {
        let name = &preview.workspace;
        let request = &self.memory.requests[&number];
        let upstream_outputs = preview
            .upstream_outputs
            .into_iter()
            .map(|(name, outputs)| (name, outputs.fingerprint));
        let mut subject = self
            .cluster
            .subject(&self.reported[&number], name, upstream_outputs.collect());
        subject.merge_base.clone_from(&request.status.merge_base);

        let is_allowed = !request.status.fork || preview.has_permission;
        assert!(!preview.has_permission || self.allowed_commits.contains(&subject.head));
        self.executor.start(RunningPreview {
            effect: (self.effects)(&subject.head, name, subject.edits),
            subject,
            is_allowed,
            has_place: request.has_place,
            needs_check: self.cluster.has_check_rule,
            read_outputs: preview.read_outputs,
            is_cancelled: false,
        });
    }

    /// Stores the statuses, and judges each success. Returns whether any had changed.
    fn store(&mut self) -> bool {
        let mut has_changed = false;
        for (number, request) in self
            .memory
            .requests
            .iter_mut()
            .filter(|(_, request)| request.has_unsaved_status())
        {
            request.object.status = Some(request.status.clone());
            self.stored.insert(*number, request.object.clone());
            has_changed = true;
        }

        for request in self
            .memory
            .open()
            .filter(|request| request.status.result == PreviewResult::Succeeded)
        {
            let is_proven = self.judge().is_proven(&self.reported[&request.number()]);
            assert!(
                is_proven,
                "a success was stored without its previews: {:#?}",
                request.status
            );
        }
        has_changed
    }

    fn report(&mut self, report: Report) {
        let number = report.number;
        if self.host.is_down {
            self.is_host_available = false;
            return;
        }

        let now = self.now();
        let request = self.memory.requests.get_mut(&number).unwrap();
        if let Some(draft) = report.comment {
            let text = request.render(&draft, &Extracts::new(), &CheckOutputs::new());
            self.host.comments.insert(number, text);
            request.status.report.comment_id = Some(number);
            request.status.report.comment_hash = Some(draft.hash);
            request.record_publication(now);
        }

        if report.statuses.is_none_or(|update| self.post(number, update)) {
            let instant = self.instant();
            self.memory
                .requests
                .get_mut(&number)
                .unwrap()
                .report
                .complete(instant);
        }
        self.store();
    }

    /// Judges each success. Returns false if a response was lost.
    fn post(&mut self, number: i64, update: StatusUpdate) -> bool {
        let request = self.memory.requests.get_mut(&number).unwrap();
        request.status.report.status_hash = None;
        let head = request.status.head_commit.clone();

        for wanted in &update.statuses {
            let context = &wanted.status.context;
            let earlier = self.host.status(&head, context);
            if wanted.is_replacement && !earlier.is_some_and(|earlier| wanted.replaces(earlier)) {
                continue;
            }

            if wanted.status.state == StatusState::Success {
                assert!(
                    self.judge().may_succeed(&head, context),
                    "{context} succeeded for {head} without its previews"
                );
                self.posted_successes += 1;
            }
            self.host
                .statuses
                .entry(head.clone())
                .or_default()
                .insert(context.clone(), wanted.status.state);

            if std::mem::take(&mut self.host.loses_next_response) {
                self.is_host_available = false;
                return false;
            }
        }

        self.memory
            .requests
            .get_mut(&number)
            .unwrap()
            .record_statuses(update.hash);
        true
    }

    pub(super) fn judge(&self) -> Judge<'_> {
        Judge {
            cluster: &self.cluster,
            proofs: &self.executor.proofs,
            reported: &self.reported,
        }
    }

    fn targets(&self) -> Targets {
        let mut targets = Targets::default();
        for (name, fake) in &self.cluster.workspaces {
            let reads = if name == DEPENDENT {
                format!("{UPSTREAM}.id")
            } else {
                String::new()
            };
            let mut workspace = preview::examples::workspaces(&format!("{name} {reads}")).remove(0);
            workspace.status = Some(WorkspaceStatus {
                source: Some(SourceStatus {
                    revision: Some(format!("commit{}", fake.edits)),
                    config_digest: Some(fake.edits.to_string()),
                    ..SourceStatus::default()
                }),
                spent_plans: vec![fake.applies.to_string()],
                ..WorkspaceStatus::default()
            });
            targets
                .by_name
                .insert(name.clone(), examples::target(workspace, &fake.branch));
        }
        targets
    }

    fn check_rules(&self) -> CheckRules {
        let rule = CheckRule {
            name: "org/scan".to_owned(),
            rule: PolicyRule::default(),
        };
        CheckRules {
            rules: Vec::from_iter(self.cluster.has_check_rule.then_some(rule)),
            version: self.cluster.check_edits.to_string(),
        }
    }

    fn now(&self) -> Timestamp {
        Timestamp::UNIX_EPOCH + self.elapsed
    }

    fn instant(&self) -> Instant {
        self.started_at + self.elapsed
    }
}
