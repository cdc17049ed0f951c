//! `kubectl ashlar logs`.

use std::time::Duration;

use anyhow::{Context, bail, ensure};
use ashlar_api::{
    CheckResult, PULL_REQUEST_LABEL, Run, RunCheck, RunOutcome, RunReport, RunSpec, RunType, escape_line,
    escape_message,
};
use ashlar_status::{ReasonClass, StatusView, Work, released_text::omitted_errors};
use kube::{Api, Client, ResourceExt};

use crate::{
    cluster::{self, Scope, api_error},
    names,
    printer::Printer,
    review::{checks, explain, pull_request::lookup, selection::parse_number},
    run_records,
};

const POLL_INTERVAL: Duration = Duration::from_secs(1);

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Name of the Workspace.
    #[arg(value_parser = names::parse)]
    name: String,
    /// Wait for a plan in progress, or follow an apply until it ends. The log is updated every three seconds.
    #[arg(short, long)]
    follow: bool,
    /// Name of an earlier Run, from `kubectl ashlar runs`.
    #[arg(long, value_parser = names::parse)]
    run: Option<String>,
    /// Number of a pull request, to show the Run of its preview.
    #[arg(long, value_name = "NUMBER", value_parser = parse_number, conflicts_with = "run")]
    pull_request: Option<i64>,
}

pub(crate) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let name = match (&args.run, args.pull_request) {
        (Some(name), _) => name.clone(),
        (None, Some(number)) => preview(&client, number, args, printer).await?,
        (None, None) => latest(&client, args, printer).await?,
    };

    let api: Api<Run> = Api::default_namespaced(client.clone());
    let mut run = api
        .get(&name)
        .await
        .map_err(api_error)
        .context("Failed to read the Run")?;
    ensure!(
        run.spec.workspace == args.name,
        "Run {name:?} belongs to Workspace {:?}.",
        run.spec.workspace
    );

    printer.note(&if run.labels().contains_key(PULL_REQUEST_LABEL) {
        format!("Run {name} (preview of a pull request)")
    } else {
        format!("Run {name}")
    });

    let mut printed = 0;
    loop {
        let report = run.status.unwrap_or_default();
        print_new_lines(&report, &mut printed, printer);
        if report.outcome != RunOutcome::Running || !args.follow {
            print_checks(&client, &run.spec, &report, printer).await;
            printer.result(&conclusion(&report));

            // After a failed apply, the latest Run is usually a successful plan. Name the failed apply too.
            let is_latest = args.run.is_none() && args.pull_request.is_none();
            if is_latest
                && run.spec.ty == RunType::Plan
                && let Ok(workspace) = cluster::workspace(&client, &args.name).await
            {
                explain::print_failed_apply(&client, &workspace, printer).await;
            }
            return Ok(());
        }

        tokio::time::sleep(POLL_INTERVAL).await;
        let Some(update) = api.get_opt(&name).await.map_err(api_error)? else {
            printer.note("The Run was deleted, which happens when its Workspace is deleted.");
            return Ok(());
        };
        run = update;
    }
}

/// Returns the name of the Workspace's latest Run. With `--follow`, it waits for the record of a run that is in progress or
/// about to start.
async fn latest(client: &Client, args: &Args, printer: &Printer) -> anyhow::Result<String> {
    let mut is_announced = false;
    loop {
        let workspace = cluster::workspace(client, &args.name).await?;
        let latest = run_records::list(client, workspace.uid().as_deref(), Scope::Namespace)
            .await?
            .pop();
        let is_working = matches!(
            StatusView::of(&workspace).current_class(),
            None | Some(ReasonClass::Working(Work::Planning | Work::Applying))
        );
        let waits = args.follow && is_working;

        match latest {
            Some((run, _)) if !waits || run.status.outcome == RunOutcome::Running => {
                return Ok(run.metadata.name);
            }
            None if !waits => bail!(
                "Workspace {:?} has no Runs. Status: {}",
                args.name,
                cluster::describe(&workspace)
            ),
            _ => {}
        }

        if !is_announced {
            printer.note("Waiting for the operator.");
            is_announced = true;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Returns the name of the Run of a pull request's preview. With `--follow`, it waits until the preview has finished.
async fn preview(client: &Client, number: i64, args: &Args, printer: &Printer) -> anyhow::Result<String> {
    let timeout = if args.follow {
        Duration::MAX
    } else {
        Duration::ZERO
    };
    let names = std::slice::from_ref(&args.name);
    let (previews, _) = lookup::find(client, names, number, timeout, printer).await?;
    let entry = previews.entry(&args.name)?;
    let run = entry.run.clone();
    run.with_context(|| format!("The preview has no Run. {}", previews.describe(entry)))
}

/// Prints the lines of the log that are new since the last call. `printed` counts the lines of the whole log that were printed
/// or skipped.
fn print_new_lines(report: &RunReport, printed: &mut i64, printer: &Printer) {
    if report.omitted_lines > *printed {
        printer.note(&format!(
            "({} lines were not retained)",
            report.omitted_lines - *printed
        ));
        *printed = report.omitted_lines;
    }

    let known = usize::try_from(*printed - report.omitted_lines).unwrap_or(0);
    for line in report.log.iter().skip(known) {
        printer.result(&format!("{}\n", escape_line(line)));
        *printed += 1;
    }
}

/// Prints the results of the run's policy checks. Showing their output requires the permission to read Plans.
async fn print_checks(client: &Client, spec: &RunSpec, report: &RunReport, printer: &Printer) {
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
    let results: Vec<_> = report.checks.iter().map(to_result).collect();

    let results: Vec<_> = results.iter().collect();
    checks::print(client, &results, printer).await;
}

/// The diagnostics, followed by the outcome of a run that has ended.
fn conclusion(report: &RunReport) -> String {
    let mut text: String = report
        .diagnostics
        .iter()
        .map(|diagnostic| escape_message(&format!("{}: {}", diagnostic.severity, diagnostic.message)) + "\n")
        .collect();
    if report.outcome != RunOutcome::Running {
        let message = without_shown(report.message.as_deref().unwrap_or_default(), &text);
        let outcome = format!("{:?}. {message}", report.outcome);
        text += &escape_message(outcome.trim_end());
        text.push('\n');
    }
    text
}

/// Removes from a failure message the diagnostics that `shown` already contains. The message can repeat a diagnostic in
/// truncated form, or count several as `(and 2 more errors)`.
fn without_shown(message: &str, shown: &str) -> String {
    let is_shown = |entry: &str| {
        !shown.is_empty() && (shown.contains(entry.trim_end_matches('…')) || omitted_errors::is_count(entry))
    };

    // A diagnostic continues on indented lines.
    let lines: Vec<_> = message.lines().collect();
    let entries = lines
        .chunk_by(|_, next| next.starts_with(' '))
        .map(|entry| entry.join("\n"));
    let remaining: Vec<_> = entries.filter(|entry| !is_shown(entry)).collect();
    remaining.join("\n")
}

#[cfg(test)]
mod tests {
    use ashlar_api::RunDiagnostic;

    use super::*;

    const ERROR: &str = "No.\nSucceeded.\nEnd.";

    #[track_caller]
    fn check(message: &str, outcome: &str) {
        let text = conclusion(&RunReport {
            outcome: RunOutcome::Failed,
            message: Some(message.to_owned()),
            diagnostics: vec![RunDiagnostic {
                severity: "Error".to_owned(),
                message: ERROR.to_owned(),
                source: None,
                file: None,
                line: None,
            }],
            ..RunReport::default()
        });
        assert_eq!(text, format!("Error: No.\n  Succeeded.\n  End.\n{outcome}\n"));
    }

    #[test]
    fn an_error_is_printed_once() {
        // The operator indents the message, but not the diagnostics. Earlier releases indented neither.
        let message = escape_message(ERROR);
        check(&message, "Failed.");
        check(ERROR, "Failed.");
        check("No.\n  Succ…", "Failed.");
        check(&format!("{message}\n(and 2 more errors)"), "Failed.");
        check(
            &format!("{message}\nSource revision: abc"),
            "Failed. Source revision: abc",
        );
    }

    #[test]
    fn only_severities_and_the_outcome_start_a_line() {
        check(
            &escape_message("Other.\nSucceeded."),
            "Failed. Other.\n    Succeeded.",
        );
        check("Other.\nCancelled.", "Failed. Other.\n  Cancelled.");
    }
}
