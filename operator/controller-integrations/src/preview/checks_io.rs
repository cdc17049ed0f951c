//! Reads the rules that have checks, and talks to the checker. [`super::checks`] decides what to ask.

use std::collections::BTreeMap;

use ashlar_api::Approval;
use ashlar_controller_model::gate::check::{CheckProgress, CheckRequest, CheckRule};
use ashlar_controller_reconciler::policy::{self, checks::disabled};
use ashlar_policy::Rules;

use super::checks::{CheckRules, Export};
use crate::task::Task;

/// The rules of the PlanPolicies, or `None` if they are unreadable or invalid.
pub(crate) async fn read_rules(task: &Task) -> Option<Rules> {
    let policies = task.context().read_policies(&task.namespace).await.ok()?;
    policy::rules(&policies, &Approval::default()).ok()
}

pub(crate) async fn check_rules(task: &Task, rules: &Rules) -> CheckRules {
    let to_check_rule = |(name, rule): (String, &_)| CheckRule {
        name,
        rule: Clone::clone(rule),
    };
    let rules: Vec<CheckRule> = rules.checks().map(to_check_rule).collect();

    let version = match &task.context().options.checker {
        Some(checker) if !rules.is_empty() => checker.version(&rules).await,
        _ => String::new(),
    };
    CheckRules { rules, version }
}

/// Starts or collects these checks, and returns their progress by the name of the Workspace. It never waits for a container.
pub(crate) async fn advance(task: &Task, requests: Vec<CheckRequest>) -> BTreeMap<String, CheckProgress> {
    let mut answers = BTreeMap::new();
    for due in requests {
        let progress = match &task.context().options.checker {
            Some(checker) => checker.advance(&due).await,
            None => disabled(&due),
        };
        answers.insert(due.scope.workspace.name, progress);
    }
    answers
}

/// Stops the checks of these plans, and deletes their exports.
pub(crate) async fn release(task: &Task, exports: &[Export]) {
    if let Some(checker) = &task.context().options.checker {
        for export in exports {
            checker.release(&export.scope, &export.digest).await;
        }
    }
}
