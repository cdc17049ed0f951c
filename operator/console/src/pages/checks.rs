//! Reads the output of a plan's checks. The user needs the same permission as for reading the plan's diff.

use ashlar_api::{CheckPhase, CheckResult, RunCheck, RunReport, RunSpec};
use ashlar_client::checks;

use crate::{
    cluster::{access::Access, diffs::authorize},
    problem::Result,
};

pub(super) struct CheckView<'a> {
    pub(super) result: &'a CheckResult,
    /// The check's output, or the reason why it cannot be read. It is empty if none was published.
    pub(super) output: Result<String>,
}

impl CheckView<'_> {
    pub(super) fn masked(&self) -> Option<String> {
        self.result.masked.as_ref().map(checks::describe_masked)
    }

    pub(super) fn has_passed(&self) -> bool {
        self.result.phase == CheckPhase::Passed
    }
}

/// The results that a Run has recorded.
pub(super) fn of_run(spec: &RunSpec, report: &RunReport) -> Vec<CheckResult> {
    let to_result = |check: &RunCheck| CheckResult {
        rule: check.rule.clone(),
        effect: check.effect,
        digest: spec.digest.clone().unwrap_or_default(),
        phase: check.phase,
        message: check.message.clone(),
        masked: check.masked.clone(),
        output: check.output.clone(),
        ..CheckResult::default()
    };
    report.checks.iter().map(to_result).collect()
}

/// Reads the output of each check. The checks that passed are sorted last.
pub(super) async fn read<'a>(
    access: &Access,
    namespace: &str,
    results: &[&'a CheckResult],
) -> Vec<CheckView<'a>> {
    let mut views = Vec::new();
    for &result in results {
        let output = read_output(access, namespace, result).await;
        views.push(CheckView { result, output });
    }
    views.sort_by_key(CheckView::has_passed);
    views
}

async fn read_output(access: &Access, namespace: &str, result: &CheckResult) -> Result<String> {
    let Some(reference) = &result.output else {
        return Ok(String::new());
    };
    authorize(access, namespace, &reference.name).await?;
    let output = checks::read_output(&access.client(namespace), reference, &result.digest).await?;
    Ok(output.trim_matches('\n').to_owned())
}
