//! Selects the results of a plan's checks, and reads their output.

use anyhow::{Context, anyhow};
use ashlar_api::{CheckResult, MaskedAttributes, Plan, PlanDiff, PlanRef, Workspace, WorkspacePreview};
use ashlar_status::{ReasonClass, Ruling, StatusView, Work};
use kube::{Api, Client};

use crate::{error::needs_role, plan};

/// The limit for unpacking a check's output. The operator publishes up to 64 KiB, and escaping can turn one byte into six.
const MAX_OUTPUT_BYTES: usize = 512 << 10;

/// The results for the Workspace's plan with this digest. Results of an earlier plan, which can remain in the status,
/// are left out.
pub fn of_plan<'a>(workspace: &'a Workspace, digest: &str) -> Vec<&'a CheckResult> {
    StatusView::of(workspace).checks_of(digest).collect()
}

/// The results for the latest plan of a preview.
pub fn of_preview(entry: &WorkspacePreview) -> Vec<&CheckResult> {
    let digest = entry.plan.as_ref().map(|plan| &plan.digest);
    entry
        .checks
        .iter()
        .filter(|result| Some(&result.digest) == digest)
        .collect()
}

/// Whether a check is queued or in its first attempt.
pub fn has_pending(results: &[&CheckResult]) -> bool {
    results
        .iter()
        .any(|result| Ruling::of_check(result) == Ruling::Pending)
}

/// Whether the current plan is waiting for the result of a check.
///
/// This reads the *obstacles*, which are all the reasons why the plan is not applied. The `Ready` condition shows only
/// one reason, which can be an unrelated one such as `PlanOnly` while checks run.
pub fn are_running(workspace: &Workspace) -> bool {
    let mut obstacles = StatusView::of(workspace).current_obstacles().iter();
    let awaits_check = obstacles
        .any(|obstacle| ReasonClass::parse(&obstacle.reason) == ReasonClass::Working(Work::Checking));

    awaits_check
        && !workspace.is_suspended()
        && plan::current(workspace).is_ok_and(|plan| has_pending(&of_plan(workspace, &plan.digest)))
}

/// Lists the changed attributes that are masked in a check's input, such as `a, b and 3 more`. The status has only the
/// first names, so the rest are counted. The text is not escaped.
pub fn describe_masked(masked: &MaskedAttributes) -> String {
    let names = masked.attributes.join(", ");
    let count = usize::try_from(masked.count).unwrap_or_default();
    match count.saturating_sub(masked.attributes.len()) {
        0 => names,
        1 if names.is_empty() => "1 attribute".to_owned(),
        omitted if names.is_empty() => format!("{omitted} attributes"),
        omitted => format!("{names} and {omitted} more"),
    }
}

/// Reads and verifies the output of a check of the plan with this digest. The text is not escaped.
pub async fn read_output(client: &Client, reference: &PlanRef, digest: &str) -> anyhow::Result<String> {
    let api = Api::<Plan>::default_namespaced(client.clone());
    let name = &reference.name;
    let object = api.get_opt(name).await.map_err(needs_role("plan-viewer"))?;
    let object = object.with_context(|| format!("Plan {name:?} was deleted."))?;
    let output = PlanDiff::unpack_within(reference, digest, &[object.spec], MAX_OUTPUT_BYTES)
        .map_err(|error| anyhow!("Do not rely on Plan {name:?}: {error}."))?;
    Ok(output.text)
}

#[cfg(test)]
mod tests {
    use ashlar_api::{PreviewPlan, WorkspaceSpec, WorkspaceStatus};

    use super::*;

    #[test]
    fn the_results_of_another_plan_are_omitted() {
        let results = ["old", "new"].map(|digest| CheckResult {
            digest: digest.to_owned(),
            ..CheckResult::default()
        });
        let mut workspace = Workspace::new("app", WorkspaceSpec::default());
        workspace.status = Some(WorkspaceStatus {
            checks: results.to_vec(),
            ..WorkspaceStatus::default()
        });
        assert_eq!(of_plan(&workspace, "new"), [&results[1]]);
        assert!(!are_running(&workspace));

        let mut entry = WorkspacePreview {
            checks: results.to_vec(),
            ..WorkspacePreview::default()
        };
        assert!(of_preview(&entry).is_empty());
        entry.plan = Some(PreviewPlan {
            digest: "new".to_owned(),
            ..PreviewPlan::default()
        });
        assert_eq!(of_preview(&entry), [&results[1]]);
    }

    #[test]
    fn masked_attributes_without_a_name_are_counted() {
        for (count, names, expected) in [
            (2, "a b", "a, b"),
            (5, "a b", "a, b and 3 more"),
            (1, "", "1 attribute"),
            (5, "", "5 attributes"),
        ] {
            let attributes = names.split_whitespace().map(str::to_owned).collect();
            assert_eq!(describe_masked(&MaskedAttributes { count, attributes }), expected);
        }
    }
}
