//! `kubectl ashlar plan`: prints the diff that a Workspace's status refers to, after verifying it.

use std::{
    io::IsTerminal,
    time::{Duration, Instant},
};

use anyhow::Context;
use ashlar_api::{
    Hold, Obstacle, PlanDiff, PlanReview, PlanStatus, RuleResult, Standing, Variable, Workspace,
    escape_controls, escape_line, escape_message,
};
use ashlar_client::{
    checks::{are_running, of_plan},
    diff, obstacles,
    plan::{current, last_full_check, other_results, unlisted_holds},
};
use ashlar_review::ChangeList;
use ashlar_status::{ReasonClass, StatusView, Work};
use clap::builder::ArgPredicate;
use kube::Client;

use super::{checks, differences, explain, plan_request, selection::Selection};
use crate::{
    cluster::{self, EDIT_TIMEOUT},
    output::yaml_text,
    printer::Printer,
};

#[derive(clap::Args)]
#[command(mut_arg("name", |name| name.required_unless_present("filename")))]
pub(crate) struct Args {
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// Output format. `markdown` needs --source-dir or -f.
    #[arg(short, long, value_enum, default_value = "text")]
    pub(crate) output: Format,
    /// How long to wait if the operator is still creating or checking the plan. With `0s`, the command does not wait.
    /// With --source-dir or -f, the default is `1h`.
    #[arg(long, default_value = "5m", value_parser = cluster::parse_timeout)]
    #[arg(default_value_ifs = ["source_dir", "filename"].map(|id| (id, ArgPredicate::IsPresent, "1h")))]
    pub(crate) timeout: Duration,
}

#[derive(clap::ValueEnum, Clone, Copy, PartialEq)]
pub(crate) enum Format {
    Text,
    Json,
    Yaml,
    Markdown,
}

/// Reads the Workspace once the operator has created and checked the plan for the latest edit or request, or after `timeout`.
pub(super) async fn wait_for_plan(
    client: &Client,
    name: &str,
    timeout: Duration,
    printer: &Printer,
) -> anyhow::Result<Workspace> {
    let start = Instant::now();
    let is_planned = |workspace: &Workspace| is_plan_settled(workspace, start.elapsed());
    let workspace = cluster::wait_until(client, name, timeout, printer, is_planned).await?;

    if plan_request::unhandled(&workspace).is_some() {
        printer.note(
            "Warning: the operator has not created the requested plan yet. The current plan may be out of date.",
        );
    }
    Ok(workspace)
}

/// Whether the status has the plan that the user should see, after the command has waited for this long.
fn is_plan_settled(workspace: &Workspace, waited: Duration) -> bool {
    if plan_request::is_plan_expected(workspace, waited) {
        return false;
    }

    match StatusView::of(workspace).current_class() {
        // The status can still show the apply of an Operation that has just succeeded. Wait for the plan that follows it.
        Some(ReasonClass::Working(Work::Applying)) => {
            !current(workspace).is_ok_and(|plan| plan.operation.is_some())
        }
        Some(_) => !cluster::is_working(workspace) && !are_running(workspace),
        // The operator has not responded to the latest edit.
        None => current(workspace).is_ok() && waited >= EDIT_TIMEOUT,
    }
}

pub(crate) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let name = args.selection.single()?;
    let workspace = wait_for_plan(&client, name, args.timeout, printer).await?;
    explain::print_failed_apply(&client, &workspace, printer).await;

    let print_obstacles = |_: &anyhow::Error| explain::print_current(&workspace, printer);
    let plan = current(&workspace).inspect_err(print_obstacles)?;
    let diff = read_diff(&client, name, plan).await;
    if diff.is_err() {
        checks::print(&client, &of_plan(&workspace, &plan.digest), printer).await;
    }
    let diff = diff.inspect_err(print_obstacles)?;

    printer.result(&match args.output {
        Format::Text => review_text(&workspace, &diff),
        format => encode(&diff.json, format)?,
    });
    print_context(&client, &workspace, plan, printer).await;
    differences::print(&client, &workspace, plan, &diff, printer).await;
    Ok(())
}

/// Formats a JSON document for `-o json` or `-o yaml`.
pub(crate) fn encode(json: &str, format: Format) -> anyhow::Result<String> {
    if format != Format::Yaml {
        return Ok(escape_controls(json) + "\n");
    }
    let json = serde_json::from_str(json).context("Failed to convert the diff; use -o json")?;
    Ok(yaml_text(&json))
}

/// The text for standard output. A long plan begins with an overview, which groups the instances that have equal or
/// similar changes.
pub(crate) fn review_text(workspace: &Workspace, diff: &PlanDiff) -> String {
    let list = ChangeList::of(diff.clone()).ok();
    let (review, changes) = match &list {
        Some(list) => (list.review.clone(), list.changes()),
        None => PlanReview::split(diff),
    };
    let overview = list.as_ref().and_then(ChangeList::overview);
    let review = review.map(|review| describe_review(current_review(workspace, review)));

    let mut text = String::new();
    for paragraph in overview.iter().chain(&review) {
        text.extend([paragraph.as_str(), "\n"]);
    }
    push_escaped(&mut text, changes);

    // In a terminal, repeat the overview, because only the end of a long plan remains on the screen.
    if let Some(overview) = overview.filter(|_| std::io::stdout().is_terminal()) {
        text.extend(["\n", overview.as_str()]);
    }
    text
}

/// Formats the *review*: the context that is published with a diff, such as the revision and the changed inputs.
///
/// Without a record of earlier inputs, every input would appear as an addition, which would be misleading. The inputs
/// are then listed as current values instead.
fn describe_review(mut review: PlanReview) -> String {
    if review.has_earlier_inputs || review.inputs.is_empty() {
        return review.to_string();
    }

    let inputs = std::mem::take(&mut review.inputs);
    let mut text = format!("{review}Current inputs (no record of an earlier apply to compare with):\n");
    for input in inputs {
        let line = escape_line(&format!("{} = {}", input.name, input.after.unwrap_or_default()));
        text.extend(["  ", line.as_str(), "\n"]);
    }
    text
}

/// Appends the diff with its control characters escaped. Most lines are printable ASCII and are copied, which is much faster.
fn push_escaped(text: &mut String, changes: &str) {
    text.reserve(changes.len());
    for line in changes.split_inclusive('\n') {
        if line.bytes().all(|byte| matches!(byte, b' '..=b'~' | b'\n')) {
            text.push_str(line);
        } else {
            text.push_str(&escape_controls(line));
        }
    }
}

/// Updates the two parts of a review that can change after it is published: the reasons why the apply is delayed, and
/// the time at which a plan last read all objects.
fn current_review(workspace: &Workspace, mut review: PlanReview) -> PlanReview {
    review
        .delays
        .clone_from(&StatusView::of(workspace).fields().delays);

    let plan = current(workspace).ok().filter(|_| review.pull_request.is_none());
    review.last_full_refresh_at =
        last_full_check(workspace, plan, Some(&review)).map(|time| time.to_string());
    review
}

/// Prints what a reviewer needs to know in addition to the diff.
pub(super) async fn print_context(
    client: &Client,
    workspace: &Workspace,
    plan: &PlanStatus,
    printer: &Printer,
) {
    printer.note("");
    checks::print(client, &of_plan(workspace, &plan.digest), printer).await;

    if let Some(attribution) = &plan.attribution {
        printer.note(attribution.to_string().trim_end());
        for variable in &workspace.spec.variables {
            if let Some(line) = describe_dependency(variable, &attribution.changed_inputs) {
                printer.note(&line);
            }
        }
    }

    for warning in &plan.warnings {
        printer.note(&format!("Warning: {}", escape_message(warning)));
    }
    let results = plan.rules.as_ref().map_or(&[][..], |rules| &rules.results);
    print_rules_and_holds(results, workspace, obstacles::current(workspace), printer);

    if plan.standing == Standing::Applied {
        printer.note("This plan has already been applied.");
    } else if StatusView::of(workspace).has_apply_started(&plan.digest) {
        printer.note("An apply of this plan has started, so some of its changes may already be applied. It is not applied again.");
    }
    printer.note(&escape_line(&format!("Digest: {}", plan.digest)));
    printer.note(&format!("\n{}", explain::describe(workspace).trim_end()));
}

/// Names the output that a changed variable reads.
fn describe_dependency(variable: &Variable, changed_inputs: &[String]) -> Option<String> {
    let reference = variable.value_from.as_ref()?.output_ref.as_ref()?;
    let input = format!("var.{}", variable.name);
    let dependency = match &reference.namespace {
        Some(namespace) => format!("{namespace}/{}", reference.name),
        None => reference.name.clone(),
    };
    let line = format!(
        "  {input} reads output {} of Workspace {dependency}",
        reference.output
    );
    changed_inputs.contains(&input).then(|| escape_line(&line))
}

/// Prints the rule results and the holds that `obstacles` may not mention. An *obstacle* is a reason why the plan is
/// not applied, so a rule's warning is not one. A *hold* makes certain changes need approval.
pub(crate) fn print_rules_and_holds(
    results: &[RuleResult],
    workspace: &Workspace,
    obstacles: &[Obstacle],
    printer: &Printer,
) {
    for result in other_results(results, obstacles) {
        printer.note(&escape_line(&format!("{:?}: {}", result.effect, result.message)));
    }
    for hold in unlisted_holds(workspace, obstacles) {
        printer.note(&escape_line(&describe_hold(hold)));
    }
}

fn describe_hold(hold: &Hold) -> String {
    let mut changes = Vec::new();
    for (action, addresses) in &hold.changes {
        let addresses: Vec<_> = addresses.iter().map(String::as_str).collect();
        changes.push(format!("{action} {}", addresses.join(", ")));
    }

    let user = hold
        .user
        .as_ref()
        .map(|user| format!(", {user}"))
        .unwrap_or_default();
    format!("Hold ({}{user}): {}", hold.reason, changes.join("; "))
}

pub(super) async fn read_diff(
    client: &Client,
    workspace: &str,
    plan: &PlanStatus,
) -> anyhow::Result<PlanDiff> {
    if plan.standing == Standing::Empty {
        return Ok(diff::empty("No changes."));
    }

    let replan = format!(
        "To request a new plan, run: kubectl ashlar reconcile -n {} {workspace}",
        client.default_namespace()
    );
    let reference = plan.diff.as_ref().with_context(|| {
        let warning = plan
            .warnings
            .first()
            .map(|warning| format!(" Warning: {warning}"))
            .unwrap_or_default();
        format!(
            "This plan has no published diff; check spec.history.plans. In a terminating namespace, only status.plan lists the changes.{warning} {replan}"
        )
    })?;
    diff::read(client, reference, &plan.digest, &replan).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_are_changes_only_if_earlier_inputs_are_recorded() {
        let describe = |has_earlier_inputs: bool| {
            let review = serde_json::json!({
                "has_earlier_inputs": has_earlier_inputs, "inputs": [{"name": "env.A", "after": "1\n2"}],
            });
            describe_review(serde_json::from_value(review).unwrap())
        };
        assert!(describe(true).ends_with("since the last apply:\n  + env.A = 1\\u000a2\n"));
        assert_eq!(
            describe(false),
            "Cause: unknown\nCurrent inputs (no record of an earlier apply to compare with):\n  env.A = 1\\u000a2\n"
        );
    }

    #[test]
    fn only_lines_that_need_no_escaping_are_copied() {
        let changes = String::from_iter(('\0'..='\u{2070}').flat_map(|character| ['\n', character]));
        let mut text = String::new();
        push_escaped(&mut text, &changes);
        assert_eq!(text, escape_controls(&changes));
    }

    #[test]
    fn a_changed_input_names_its_dependency() {
        let describe = |name: &str, namespace: Option<&str>| {
            let reference = serde_json::json!({"name": "network", "namespace": namespace, "output": "range"});
            let variable = serde_json::json!({"name": name, "valueFrom": {"outputRef": reference}});
            describe_dependency(
                &serde_json::from_value(variable).unwrap(),
                &["var.cidr".to_owned()],
            )
        };
        assert_eq!(
            describe("cidr", None).unwrap(),
            "  var.cidr reads output range of Workspace network"
        );
        assert!(describe("cidr", Some("core")).unwrap().ends_with(" core/network"));
        assert_eq!(describe("unchanged", None), None);
    }

    #[test]
    fn a_hold_names_its_origin_and_its_changes() {
        let hold = serde_json::json!({
            "reason": "Cancelled", "user": "bob", "since": "2026-01-01T00:00:00Z",
            "changes": {"create": ["a.b", "a.c"], "delete": ["a.d"]},
        });
        assert_eq!(
            describe_hold(&serde_json::from_value(hold).unwrap()),
            "Hold (Cancelled, bob): create a.b, a.c; delete a.d"
        );
    }
}
