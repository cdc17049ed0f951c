//! Queues the objects other than Workspaces whose status or annotations must be updated, such as PlanPolicies and
//! provider configurations. Watches and reconciles add to this queue, and `manager/validation` in `ashlar-controller`
//! works through it.
//!
//! The queue also counts *matches*, which are plans that a rule of a PlanPolicy has matched. The counts are written to
//! the policy's status.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{CheckPhase, CheckResult, PlanStatus, WorkspaceStatus};
use ashlar_clock::Instant;
use parking_lot::Mutex;

use super::index::{ObjectKey, ReferenceIndex};

/// Matches are collected for this long before they are written, so that a busy cluster updates each policy rarely.
const MATCH_DELAY: Duration = Duration::from_secs(10);

/// The objects to validate.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Task {
    Policies,
    ClusterConfigs,
    Configs { namespace: String },
    Operations { namespace: String, workspace: String },
    Approvals { namespace: String, workspace: String },
}

/// The number of matched plans, by the name of the policy and then of the rule.
pub type Matches = BTreeMap<String, BTreeMap<String, i64>>;

#[derive(Default)]
pub struct ValidationQueue {
    due: Mutex<BTreeMap<Task, Instant>>,
    /// The matches that are not in the status of their policies yet.
    matches: Mutex<Matches>,
    /// The objects that provider configurations refer to. Each object's *readers* are the namespaces whose
    /// ProviderConfigs refer to it. The empty namespace stands for the ClusterProviderConfigs.
    pub references: ReferenceIndex,
}

impl ValidationQueue {
    /// A task that is already scheduled runs once, at the earlier time.
    pub fn schedule(&self, task: Task, delay: Duration) {
        let time = Instant::now() + delay;
        let mut due = self.due.lock();
        let scheduled = due.entry(task).or_insert(time);
        *scheduled = time.min(*scheduled);
    }

    /// Schedules the provider configurations that refer to a changed object.
    pub fn schedule_readers(&self, object: &ObjectKey) {
        for (namespace, _) in self.references.readers(object) {
            let task = if namespace.is_empty() {
                Task::ClusterConfigs
            } else {
                Task::Configs { namespace }
            };
            self.schedule(task, Duration::ZERO);
        }
    }

    pub fn take_due(&self, now: Instant) -> Vec<Task> {
        let mut due = self.due.lock();
        due.extract_if(.., |_, time| *time <= now)
            .map(|(task, _)| task)
            .collect()
    }

    /// Counts one match for each rule that matches the plan in the `new` status. A rule is skipped if the `old` status
    /// already showed it matching the same plan.
    pub(crate) fn count_matches(&self, old: &WorkspaceStatus, new: &WorkspaceStatus) {
        let Some(plan) = &new.plan else { return };
        let counted = old.plan.as_ref().filter(|old| old.digest == plan.digest);
        let counted = counted
            .map(|plan| matching_rules(plan, &old.checks))
            .unwrap_or_default();

        for (policy, rule) in matching_rules(plan, &new.checks) {
            if !counted.contains(&(policy, rule)) {
                let rules = BTreeMap::from([(rule.to_owned(), 1)]);
                self.add_matches(Matches::from([(policy.to_owned(), rules)]));
                self.schedule(Task::Policies, MATCH_DELAY);
            }
        }
    }

    pub fn add_matches(&self, more: Matches) {
        let mut matches = self.matches.lock();
        for (policy, rules) in more {
            let counts = matches.entry(policy).or_default();
            for (rule, count) in rules {
                *counts.entry(rule).or_default() += count;
            }
        }
    }

    pub fn take_matches(&self) -> Matches {
        std::mem::take(&mut *self.matches.lock())
    }
}

/// The names of the policy and of the rule, for each CEL rule and check that matches the plan.
fn matching_rules<'a>(plan: &'a PlanStatus, checks: &'a [CheckResult]) -> Vec<(&'a str, &'a str)> {
    let matched = checks
        .iter()
        .filter(|check| check.digest == plan.digest && check.phase == CheckPhase::Matched);
    let results = plan.rules.iter().flat_map(|rules| &rules.results);
    results
        .filter(|result| !result.inconclusive)
        .filter_map(|result| Some((result.policy.as_deref()?, &*result.rule)))
        .chain(matched.filter_map(|check| check.rule.split_once('/')))
        .collect()
}
