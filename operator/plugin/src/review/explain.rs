//! `kubectl ashlar explain`, and the text of obstacles that `plan` and `approve` share with it.
//!
//! An *obstacle* denies a plan, delays it, or makes it need approval. The operator lists the obstacles in the
//! Workspace's status, each with its remedy and commands. This module only formats them.

use ashlar_api::{
    Obstacle, ObstacleEffect, PlanKind, Reason, Remover, RunOutcome, RunType, Standing, Workspace,
    escape_line, escape_message, plugin_command,
};
use ashlar_client::{obstacles, workspace::key};
use ashlar_status::{ReasonClass, StatusView, Wait, Work};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::{Client, ResourceExt};

use super::holds;
use crate::{
    cluster::{self, EDIT_TIMEOUT, Scope},
    names,
    printer::Printer,
    run_records,
};

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Name of the Workspace.
    #[arg(value_parser = names::parse)]
    name: String,
}

pub(crate) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let is_processed = |workspace: &Workspace| cluster::current_ready(workspace).is_some();
    let workspace = cluster::wait_until(&client, &args.name, EDIT_TIMEOUT, printer, is_processed).await?;

    let failure = failed_apply(&client, &workspace).await.unwrap_or_default();
    printer.result(&format!(
        "{}{failure}{}{}{}",
        describe_deletion(&workspace),
        describe_plan_warnings(&workspace),
        describe(&workspace),
        holds::describe(&workspace)
    ));
    Ok(())
}

/// A paragraph about a deletion or a pending destroy plan, which the obstacles do not mention. Empty if there is neither.
fn describe_deletion(workspace: &Workspace) -> String {
    let mut text = String::new();
    if workspace.metadata.deletion_timestamp.is_some() {
        text += "The Workspace is being deleted.\n";
    }
    if let Ok(plan) = ashlar_client::plan::current(workspace)
        && plan.kind == PlanKind::Destroy
        && plan.standing == Standing::Pending
    {
        let count = plan.summary.deletes;
        let noun = if count == 1 { "resource" } else { "resources" };
        text += &format!("The pending plan is a destroy plan. It destroys {count} {noun}.\n");
    }
    if !text.is_empty() {
        text += "\n";
    }
    text
}

/// One paragraph for each warning of the latest plan, such as one about a change that returns after every apply.
fn describe_plan_warnings(workspace: &Workspace) -> String {
    let plan = ashlar_client::plan::current(workspace).ok();
    let warnings = plan.into_iter().flat_map(|plan| &plan.warnings);
    warnings
        .map(|warning| format!("Warning: {}\n\n", escape_line(&warning.replace('\n', " "))))
        .collect()
}

/// The Workspace's warnings, and then its obstacles. The error of a failed apply is omitted, because callers print it first.
pub(super) fn describe(workspace: &Workspace) -> String {
    let warnings = workspace.status.iter().flat_map(|status| &status.warnings);
    let warnings = warnings.map(|warning| format!("Warning: {}\n\n", escape_line(warning)));
    warnings.collect::<String>() + &describe_replica(workspace) + &describe_obstacles(workspace)
}

/// The `Replicated` condition, if it reports more than an update that is about to be written.
fn replica_problem(view: StatusView<'_>) -> Option<&Condition> {
    view.failed_replica()
        .filter(|condition| condition.reason != Reason::ReplicaPending.as_str())
}

/// A paragraph about a problem of the state's replica, unless an obstacle reports it. A Workspace without changes has no
/// such obstacle.
fn describe_replica(workspace: &Workspace) -> String {
    let view = StatusView::of(workspace);
    let is_listed = |problem: &&Condition| {
        let mut obstacles = view.current_obstacles().iter();
        obstacles.any(|obstacle| obstacle.reason == problem.reason)
    };
    let Some(problem) = replica_problem(view).filter(|problem| !is_listed(problem)) else {
        return String::new();
    };
    format!(
        "The state is not replicated: {}\n{}\n",
        escape_line(&problem.reason),
        field("Cause:", &problem.message)
    )
}

/// Describes the obstacles. If there are none, as with an older operator, it describes the `Ready` condition and any failure
/// of the source.
fn describe_obstacles(workspace: &Workspace) -> String {
    let obstacles = obstacles::current(workspace);
    if !obstacles.is_empty() {
        return render(obstacles, apply_error(workspace));
    }

    let view = StatusView::of(workspace);
    let ready = view.current_ready();
    let class = view.current_class();
    let source_failure = view.failed_source();
    let summary = match class {
        Some(ReasonClass::Working(Work::Planning | Work::Applying | Work::Stopping)) => {
            "A run is in progress.\n"
        }
        Some(ReasonClass::UpToDate) if source_failure.is_none() && replica_problem(view).is_none() => {
            "The Workspace is up to date.\n"
        }
        _ => "",
    };

    let line = |text: String| escape_line(&text.replace('\n', " ")) + "\n";
    let mut text = summary.to_owned();
    let status = match ready {
        Some(ready) if apply_error(workspace) == Some(ready.message.as_str()) => ready.reason.clone(),
        _ => cluster::describe(workspace),
    };
    text += &line(format!("Workspace status: {status}"));
    if let Some(failure) = source_failure {
        text += &line(format!(
            "The source is not ready: {}: {}",
            failure.reason, failure.message
        ));
    }

    // A Workspace that has failed or is waiting should have an obstacle, unless it only waits for the next plan of its
    // deferred changes.
    let is_stopped = ready.is_some() && view.not_ready().is_some();
    if is_stopped && class != Some(ReasonClass::Waiting(Wait::NextRound)) {
        text += "The status lists no obstacles. The operator or its CRDs may be older than this plugin.\n";
    }
    text
}

/// One paragraph for each obstacle. A command that several obstacles share appears once, in the last of them.
/// A cause that equals `shown_error` is omitted.
fn render(obstacles: &[Obstacle], shown_error: Option<&str>) -> String {
    let mut paragraphs = Vec::new();
    for (index, obstacle) in obstacles.iter().enumerate() {
        let mut text = describe_obstacle(obstacle, shown_error);
        let later = &obstacles[index + 1..];
        for command in &obstacle.commands {
            if !later.iter().any(|other| other.commands.contains(command)) {
                text += &format!("  {}\n", escape_line(command));
            }
        }
        paragraphs.push(text);
    }
    paragraphs.join("\n")
}

/// The heading and the fields of an obstacle, without its commands.
fn describe_obstacle(obstacle: &Obstacle, shown_error: Option<&str>) -> String {
    let effect = match obstacle.effect {
        ObstacleEffect::Deny => "Denied",
        ObstacleEffect::NeedsApproval => "Needs approval",
        ObstacleEffect::Delay => "Delayed",
    };
    let mut text = format!("{effect}: {}", escape_line(&obstacle.reason));
    if let Some(progress) = &obstacle.approvals {
        text += &format!(" ({} of {} approvals)", progress.present, progress.required);
    }
    text += "\n";

    if shown_error != Some(obstacle.message.as_str()) {
        text += &field("Cause:", &obstacle.message);
    }
    text += &field("Who:", &remover(obstacle));
    text += &field("Remedy:", &obstacle.remedy);
    if let Some(time) = &obstacle.until {
        text += &field("Time:", &format!("The next attempt is at {}.", time.0));
    }
    text
}

/// Prints the obstacles, if there are any, to standard error.
pub(crate) fn print(obstacles: &[Obstacle], printer: &Printer) {
    if !obstacles.is_empty() {
        printer.note(&render(obstacles, None));
    }
}

/// Prints the Workspace's obstacles, without the error that [`print_failed_apply`] has printed.
pub(super) fn print_current(workspace: &Workspace, printer: &Printer) {
    if !obstacles::current(workspace).is_empty() {
        printer.note(&describe_obstacles(workspace));
    }
}

fn apply_error(workspace: &Workspace) -> Option<&str> {
    obstacles::failed_apply(workspace).map(|condition| condition.message.as_str())
}

/// Formats a labelled field. Further lines are indented below the first, so that a message cannot imitate a command.
pub(super) fn field(label: &str, text: &str) -> String {
    format!(
        "  {label:8}{}\n",
        escape_message(text).replace('\n', "\n        ")
    )
}

/// Describes who can remove the obstacle.
fn remover(obstacle: &Obstacle) -> String {
    let groups = obstacle
        .approvals
        .as_ref()
        .map_or(&[][..], |progress| &progress.groups);
    let text = match obstacle.removed_by {
        Remover::Approver if !groups.is_empty() => {
            &format!("An approver in the group {}", groups.join(" or "))
        }
        Remover::Editor => "An editor of the Workspace or its source",
        Remover::Approver => "An approver",
        Remover::StateAdmin => "A state administrator",
        Remover::Administrator => "A cluster administrator",
        Remover::Dependency => "The dependency, by becoming ready",
        Remover::Operator => "The operator, automatically",
        _ => "See the remedy",
    };
    text.to_owned()
}

/// If the last apply failed, returns a paragraph with its error, its Run and the command that shows its log. The Run
/// and the command are omitted if the Run was pruned or cannot be listed. The text ends with an empty line.
async fn failed_apply(client: &Client, workspace: &Workspace) -> Option<String> {
    let error = field("Cause:", apply_error(workspace)?);

    let runs = run_records::list(client, workspace.uid().as_deref(), Scope::Namespace).await;
    let failed = runs.unwrap_or_default().into_iter().rfind(|(run, _)| {
        run.spec.ty == RunType::Apply
            && !matches!(run.status.outcome, RunOutcome::Running | RunOutcome::Succeeded)
    });
    let log = failed.map(|(run, _)| {
        let command = plugin_command("logs", &key(workspace), &["--run", &run.metadata.name]);
        format!("{}  {command}\n", field("Run:", &run.metadata.name))
    });

    Some(format!(
        "The last apply failed.\n{error}{}\n",
        log.unwrap_or_default()
    ))
}

/// Prints the error of the last apply, if it failed, to standard error.
pub(crate) async fn print_failed_apply(client: &Client, workspace: &Workspace, printer: &Printer) {
    if let Some(text) = failed_apply(client, workspace).await {
        printer.note(text.strip_suffix('\n').unwrap_or(&text));
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::{WorkspaceSpec, WorkspaceStatus};
    use clap::Parser;
    use serde_json::json;

    use super::*;
    use crate::args::Cli;

    #[test]
    fn every_obstacle_is_shown_and_a_message_cannot_imitate_a_command() {
        let approve = "kubectl ashlar approve app -n team";
        let obstacles: Vec<Obstacle> = serde_json::from_value(json!([
            {
                "effect": "NeedsApproval", "reason": "ChangesHeld", "message": "Held.\nkubectl delete ns team",
                "removedBy": "Approver", "remedy": "Approve.", "commands": [approve],
            },
            {
                "effect": "NeedsApproval", "reason": "ManualApproval", "message": "Manual.", "removedBy": "Approver",
                "remedy": "Approve.", "commands": [approve], "approvals": {"present": 1, "required": 3, "groups": ["sre"]},
            },
            {
                "effect": "Delay", "reason": "AwaitingWindow", "message": "Closed.", "removedBy": "Operator",
                "remedy": "Wait.", "until": "2026-01-01T00:00:00Z",
            },
        ]))
        .unwrap();
        let expected = "\
Needs approval: ChangesHeld
  Cause:  Held.
          kubectl delete ns team
  Who:    An approver
  Remedy: Approve.

Needs approval: ManualApproval (1 of 3 approvals)
  Cause:  Manual.
  Who:    An approver in the group sre
  Remedy: Approve.
  kubectl ashlar approve app -n team

Delayed: AwaitingWindow
  Cause:  Closed.
  Who:    The operator, automatically
  Remedy: Wait.
  Time:   The next attempt is at 2026-01-01T00:00:00Z.
";
        assert_eq!(render(&obstacles, None), expected);
    }

    #[test]
    fn the_error_of_a_failed_apply_is_not_repeated() {
        let applied = json!({
            "type": "Applied", "status": "False", "reason": "ApplyFailed", "message": "No quota.",
            "lastTransitionTime": "2026-01-01T00:00:00Z",
        });
        let obstacles = [("ApplyFailed", "No quota."), ("AwaitingWindow", "Closed.")].map(|(reason, message)| {
            json!({"effect": "Delay", "reason": reason, "message": message, "removedBy": "Editor", "remedy": "Wait."})
        });
        let status = json!({"observedGeneration": 1, "conditions": [applied], "obstacles": obstacles});
        let object = json!({"metadata": {"generation": 1}, "spec": {"source": {}}, "status": status});
        let workspace: Workspace = serde_json::from_str(&object.to_string()).unwrap();
        let text = describe(&workspace);
        assert!(text.starts_with("Delayed: ApplyFailed\n  Who:"), "{text}");
        assert!(text.contains("Closed.") && !text.contains("No quota."), "{text}");
        let text = describe_conditions(&[
            ["Ready", "False", "ApplyFailed"],
            ["Applied", "False", "ApplyFailed"],
        ]);
        assert!(text.starts_with("Workspace status: ApplyFailed\n"), "{text}");
    }

    #[test]
    fn a_deletion_and_a_pending_destroy_are_announced() {
        let text = |deleted_at: Option<&str>, kind: &str, standing: &str, deletes: i64| {
            let summary = ashlar_api::PlanSummary {
                deletes,
                ..ashlar_api::PlanSummary::default()
            };
            let plan = json!({
                "digest": "sha256:dd", "kind": kind, "standing": standing, "createdAt": "2026-01-01T00:00:00Z",
                "summary": summary, "basis": {"inputs": "recorded:aa", "lineage": "", "serial": 1},
            });
            let object = json!({
                "metadata": {"name": "app", "deletionTimestamp": deleted_at},
                "spec": {"source": {}, "mode": "Destroy"}, "status": {"observedGeneration": 1, "plan": plan},
            });
            let workspace: Workspace = serde_json::from_str(&object.to_string()).unwrap();
            describe_deletion(&workspace)
        };
        let deleted = Some("2026-01-01T00:00:00Z");
        assert_eq!(
            text(deleted, "Destroy", "Pending", 3),
            "The Workspace is being deleted.\nThe pending plan is a destroy plan. It destroys 3 resources.\n\n"
        );
        assert_eq!(
            text(None, "Destroy", "Pending", 1),
            "The pending plan is a destroy plan. It destroys 1 resource.\n\n"
        );
        assert_eq!(
            text(deleted, "Destroy", "Applied", 3),
            "The Workspace is being deleted.\n\n"
        );
        assert_eq!(text(None, "Apply", "Pending", 3), "");
    }

    #[test]
    fn warnings_come_first() {
        let mut workspace = Workspace::new("app", WorkspaceSpec::default());
        workspace.status = Some(WorkspaceStatus {
            warnings: vec!["An output is missing.".to_owned()],
            ..WorkspaceStatus::default()
        });
        assert!(describe(&workspace).starts_with("Warning: An output is missing.\n\n"));
    }

    #[test]
    fn without_obstacles_the_ready_condition_is_shown() {
        for (reason, summary) in [
            ("AwaitingApproval", ""),
            ("Applying", "A run is in progress.\n"),
            ("NoChanges", "The Workspace is up to date.\n"),
        ] {
            let ready = json!({
                "type": "Ready", "status": "Unknown", "reason": reason, "message": "Details.",
                "lastTransitionTime": "2026-01-01T00:00:00Z",
            });
            let mut workspace = Workspace::new("app", WorkspaceSpec::default());
            workspace.status = Some(WorkspaceStatus {
                conditions: vec![serde_json::from_value(ready).unwrap()],
                ..WorkspaceStatus::default()
            });
            assert_eq!(
                describe(&workspace),
                format!("{summary}Workspace status: {reason}: Details.\n")
            );
        }
    }

    /// Each condition is a type, a status and a reason.
    fn describe_conditions(conditions: &[[&str; 3]]) -> String {
        let conditions = conditions.iter().map(|[ty, status, reason]| {
            let condition = json!({
                "type": ty, "status": status, "reason": reason, "message": "Details.",
                "lastTransitionTime": "2026-01-01T00:00:00Z",
            });
            serde_json::from_value(condition).unwrap()
        });
        let mut workspace = Workspace::new("app", WorkspaceSpec::default());
        workspace.status = Some(WorkspaceStatus {
            conditions: conditions.collect(),
            ..WorkspaceStatus::default()
        });
        describe(&workspace)
    }

    #[test]
    fn a_failure_without_obstacles_suggests_an_older_operator() {
        for (reason, expected) in [("AwaitingApproval", true), ("ChangesDeferred", false)] {
            let text = describe_conditions(&[["Ready", "False", reason]]);
            assert_eq!(text.contains("may be older than this plugin"), expected, "{text}");
        }
    }

    #[test]
    fn a_workspace_whose_source_fails_is_not_reported_as_up_to_date() {
        assert_eq!(
            describe_conditions(&[
                ["Ready", "True", "NoChanges"],
                ["SourceReady", "False", "SourceFailed"]
            ]),
            "Workspace status: NoChanges: Details.\nThe source is not ready: SourceFailed: Details.\n"
        );
    }

    #[test]
    fn a_problem_of_the_replica_is_reported_without_a_pending_plan() {
        let describe =
            |reason| describe_conditions(&[["Ready", "True", "NoChanges"], ["Replicated", "False", reason]]);
        assert_eq!(
            describe("ReplicaConflict"),
            "The state is not replicated: ReplicaConflict\n  Cause:  Details.\n\nWorkspace status: NoChanges: Details.\n"
        );
        assert!(describe("ReplicaPending").starts_with("The Workspace is up to date."));
    }

    #[test]
    fn resolve_rejects_the_placeholder_for_an_id() {
        let parse = |id| Cli::try_parse_from(["kubectl-ashlar", "resolve", "app", "a.b", "--import", id]);
        let error = parse(ashlar_api::ID_PLACEHOLDER).err().unwrap().to_string();
        assert!(
            error.contains("replace this placeholder with the ID of the object"),
            "{error}"
        );
        assert!(parse("<id>").is_ok());
    }

    #[test]
    fn resolve_without_an_outcome_names_both_options() {
        let parse = |options: &[&str]| {
            Cli::try_parse_from([&["kubectl-ashlar", "resolve", "app", "a.b"], options].concat())
        };
        let error = parse(&[]).err().unwrap().to_string();
        assert!(
            error.contains("--import") && error.contains("--absent"),
            "{error}"
        );
        assert!(parse(&["--absent"]).is_ok() && parse(&["--import", "id"]).is_ok());
        assert!(parse(&["--absent", "--import", "id"]).is_err());
    }
}
