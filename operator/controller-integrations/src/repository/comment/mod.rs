//! Renders a pull request's comment, as Markdown for GitHub, GitLab and Gitea, and the text of its commit status. Pure.
//!
//! Everyone who can push a branch controls the strings in a status and a diff, so each passes through `markdown`.

mod blocks;
mod budget;
mod changes;
mod checks;
mod commands;
mod diffs;
mod extract;
mod forecast;
mod markdown;
mod merge;
mod repeats;
mod rows;
mod sections;
mod table;
mod tally;

use std::collections::BTreeMap;

use ashlar_api::{PullRequestState, PullRequestStatus};
use ashlar_controller_reconciler::workspace::proposal::Forecast;

use self::{
    budget::{MAX_BYTES, Section},
    commands::Commands,
};
pub(super) use self::{
    checks::{CheckOutputs, ranked_checks},
    extract::{Extract, Extracts},
    tally::{affected, summarize},
};
use super::model::{decision::CommentDraft, omissions::Omissions, request::TrackedRequest};

/// A longer list of destructions or outcomes follows the outliers and the commands, so that those stay on the first screen.
const MAX_LEADING_LINES: usize = 12;

/// The facts in a comment.
pub(super) struct Report<'a> {
    /// The HTML comment with which the text starts.
    pub(super) marker: &'a str,
    pub(super) namespace: &'a str,
    pub(super) number: i64,
    pub(super) status: &'a PullRequestStatus,
    /// Whether the comment shows attributes, diffs, error messages and the output of checks.
    pub(super) is_detailed: bool,
    pub(super) extracts: &'a Extracts,
    pub(super) check_outputs: &'a CheckOutputs,
    /// By Workspace name. An entry can be missing.
    pub(super) forecasts: &'a BTreeMap<String, Forecast>,
    pub(super) omissions: &'a Omissions,
    /// The pull request's page in the console.
    pub(super) link: Option<&'a str>,
}

/// The comment of a pull request. Without the `extracts` and `check_outputs`, it shows no diffs and no output of checks.
pub(super) fn render_draft(
    draft: &CommentDraft,
    request: &TrackedRequest,
    extracts: &Extracts,
    check_outputs: &CheckOutputs,
) -> String {
    render(&Report {
        marker: &draft.marker,
        namespace: request.object.metadata.namespace.as_deref().unwrap_or_default(),
        number: request.number(),
        status: &request.status,
        is_detailed: draft.is_detailed,
        extracts,
        check_outputs,
        forecasts: &request.forecasts,
        omissions: &request.omissions,
        link: draft.link.as_deref(),
    })
}

/// Returns at most 60,000 bytes. The output of checks gets up to half of the space that the summary leaves, and diffs get the rest.
pub(super) fn render(report: &Report<'_>) -> String {
    let Report { marker, status, .. } = report;
    let entries = affected(&status.workspaces);
    let commit = markdown::short_hash(&status.head_commit);
    let namespace = markdown::name(report.namespace);
    let commands = Commands::new(report.namespace, report.number);
    let link = String::from_iter(
        report
            .link
            .map(|link| format!(" [Review in the console]({link})")),
    );
    let scope = format!(
        "Preview of commit {commit} for {} of {} in namespace {namespace}.{link}",
        entries.len(),
        markdown::count(status.workspaces.len(), "Workspace")
    );
    let (mut summary, next_steps) = match status.state {
        PullRequestState::Closed => {
            return format!(
                "{marker}\n\n### Ashlar: closed without a merge\n\n\
                 This pull request was closed at commit {commit}. Its approvals in namespace {namespace} were withdrawn.\n"
            );
        }
        _ if entries.is_empty() && !report.omissions.is_empty() => {
            let text = format!(
                "**Ashlar:** commit {commit} changes no previewed Workspace in namespace {namespace}.\n"
            );
            (vec![Section::text(text)], Section::new("", Vec::new()))
        }
        _ if entries.is_empty() => {
            return format!(
                "{marker}\n\n**Ashlar:** commit {commit} affects no Workspace in namespace {namespace}.\n"
            );
        }
        PullRequestState::Open => {
            let title = format!("### Ashlar: {}\n\n{scope}\n", tally::headline(&entries));
            (vec![Section::text(title)], commands.before_merge(&entries))
        }
        PullRequestState::Merged => {
            let title = merge::title(&entries, status.merge_commit.as_deref());
            let ([outcomes, each], next_steps) = (merge::outcomes(&entries), commands.after_merge(&entries));
            let mut summary = match outcomes.height() {
                0..=MAX_LEADING_LINES => vec![Section::text(title), outcomes, next_steps, each],
                _ => vec![Section::text(title), next_steps, outcomes, each],
            };
            summary.push(Section::text(format!("### Before the merge\n\n{scope}\n")));
            (summary, Section::new("", Vec::new()))
        }
    };
    let rows = rows::rows(&entries, report.extracts);
    let changes = changes::sections(&entries, report.extracts, &rows, report.is_detailed);
    summary.extend(match changes.destructions.height() {
        0..=MAX_LEADING_LINES => [changes.destructions, changes.outliers, next_steps],
        _ => [changes.outliers, next_steps, changes.destructions],
    });
    let is_open = status.state == PullRequestState::Open;
    summary.push(sections::rules(&entries, is_open, report.is_detailed));
    summary.push(match report.is_detailed {
        true => sections::errors(&entries),
        false => sections::failures(&entries, &commands),
    });
    summary.extend(changes.others);
    summary.extend(sections::workspaces(&entries, is_open));
    summary.extend([
        sections::notes(&entries, report.forecasts),
        sections::omissions(report.omissions),
    ]);

    let mut text = format!("{marker}\n");
    let available = MAX_BYTES.saturating_sub(text.len() + budget::NOTICE_BYTES);
    text.extend(budget::share(&summary, available, Section::size, Section::render));
    if report.is_detailed {
        let available = MAX_BYTES.saturating_sub(text.len() + budget::NOTICE_BYTES);
        text += &checks::output(&entries, report.check_outputs, &commands).render(available / 2);
        let available = MAX_BYTES.saturating_sub(text.len());
        text += &diffs::render(&entries, report.extracts, &rows, &commands, available);
    }
    text
}

#[cfg(test)]
mod tests;
