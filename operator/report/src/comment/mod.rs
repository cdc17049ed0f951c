//! Renders a pull request's comment, as Markdown for GitHub, GitLab and Gitea, and the text of its commit status. The plugin
//! prints the same Markdown for a submitted plan.
//!
//! Anyone who can push a branch controls the strings in a status and a diff, so `markdown` escapes each of them.
//! Neither a comment nor a commit status approves anything.
//!
//! The modules use these terms:
//!
//! - An *entry* is the preview for one Workspace, in the status of the PullRequest.
//! - A *group* is a set of equal or similar changes in one Workspace's plan, and a *row* combines groups across Workspaces.
//! - An *outlier* is a change that is unlike the others of its resource block.
//! - A *detailed* comment also shows attributes, diffs, error messages and the output of checks.
//! - A *budget* is the number of bytes that a part of the comment may use.
//! - An *extract* is the part of a Workspace's diff that a comment can use.
//!
//! | Module | Purpose |
//! |---|---|
//! | `extract`, `blocks` | Reduce a diff to an extract, and split its text into blocks that can be omitted separately |
//! | `rows` | Combines groups into rows, and finds the outliers across Workspaces |
//! | `tally` | Orders and counts the entries, for the headline and the commit status |
//! | `changes`, `diffs` | The lists of changes, and the collapsed diffs |
//! | `sections`, `checks`, `forecast` | Policy rules, checks, errors, notes, and what a merge would do |
//! | `merge` | The outcomes after the merge |
//! | `commands` | The suggested `kubectl ashlar` commands |
//! | `markdown`, `table`, `repeats`, `budget` | Escaping, tables, combining equal items, and the size limit |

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

use ashlar_api::{PullRequestState, PullRequestStatus, WorkspacePreview};

use self::{
    budget::{MAX_BYTES, Section},
    commands::Commands,
    rows::Row,
};
pub use self::{
    checks::{CheckOutputs, ranked_checks},
    extract::{Extract, Extracts},
    sections::MAX_RULES,
    tally::{affected, summarize},
};
use crate::{
    forecast::Forecast,
    omissions::{ManifestCoverage, Omissions},
};

/// The maximum number of lines with which a list of destructions or merge outcomes is placed first. A longer list is
/// placed after the outliers and the suggested commands, so that it does not push them off the first screen.
const MAX_LEADING_LINES: usize = 12;

/// The facts in a comment.
pub struct Report<'a> {
    /// The HTML comment with which the text starts.
    pub marker: &'a str,
    pub namespace: &'a str,
    /// `None` if the entries are the results of PlanRequests that belong to no pull request.
    pub number: Option<i64>,
    pub status: &'a PullRequestStatus,
    /// Whether the comment shows attributes, diffs, error messages and the output of checks.
    pub is_detailed: bool,
    pub extracts: &'a Extracts,
    pub check_outputs: &'a CheckOutputs,
    /// What the merge would do in each Workspace, by name. Not every Workspace has a forecast.
    pub forecasts: &'a BTreeMap<String, Forecast>,
    pub omissions: &'a Omissions,
    /// The pull request's page in the console.
    pub link: Option<&'a str>,
}

/// Renders the comment, in at most 60,000 bytes. The summary is rendered first. The output of checks gets up to half of
/// the remaining space, and the diffs get the rest.
pub fn render(report: &Report<'_>) -> String {
    let Report { marker, status, .. } = report;
    let entries = affected(&status.workspaces);
    let commit = markdown::short_hash(&status.head_commit);
    let namespace = markdown::name(report.namespace);

    if status.state == PullRequestState::Closed {
        return format!(
            "{marker}\n\n### Ashlar: closed without a merge\n\n\
             This pull request was closed at commit {commit}. Its approvals in namespace {namespace} were withdrawn.\n"
        );
    }
    if entries.is_empty() && report.omissions.is_empty() {
        let text = match (report.number, report.omissions.manifests) {
            (None, _) => format!("no Workspace changes in namespace {namespace}."),
            (_, ManifestCoverage::Previewed) => {
                format!("commit {commit} affects no Workspace in namespace {namespace}.")
            }
            (_, ManifestCoverage::Ignored) => {
                format!(
                    "commit {commit} affects no module in namespace {namespace}. Manifests are not previewed."
                )
            }
        };
        return format!("{marker}\n\n**Ashlar:** {text}\n");
    }

    let commands = Commands::new(report.namespace, report.number);
    let rows = rows::rows(&entries, report.extracts);
    let mut summary = opening(report, &entries, &commands);
    summary.extend(findings(report, &entries, &rows, &commands));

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

/// The sections at the top, starting with the title. After a merge, they also show each Workspace's *outcome*, which is
/// what it has done with the merge, and the commands that a user should run next.
fn opening(report: &Report<'_>, entries: &[&WorkspacePreview], commands: &Commands) -> Vec<Section> {
    let status = report.status;
    let commit = markdown::short_hash(&status.head_commit);
    let namespace = markdown::name(report.namespace);
    if entries.is_empty() {
        let text =
            format!("**Ashlar:** commit {commit} changes no previewed Workspace in namespace {namespace}.\n");
        return vec![Section::text(text)];
    }

    let link = match report.link {
        Some(link) => format!(" [Review in the console]({link})"),
        None => String::new(),
    };
    let total = markdown::count(status.workspaces.len(), "Workspace");
    let scope = match report.number {
        Some(_) => format!(
            "Preview of commit {commit} for {} of {total} in namespace {namespace}.{link}",
            entries.len()
        ),
        None => format!("Submitted plan for {total} in namespace {namespace}."),
    };
    if status.state == PullRequestState::Open {
        let title = format!("### Ashlar: {}\n\n{scope}\n", tally::headline(entries));
        return vec![Section::text(title)];
    }

    let title = Section::text(merge::title(entries, status.merge_commit.as_deref()));
    let [outcomes, full_outcomes] = merge::outcomes(entries);
    let next_steps = commands.after_merge(entries);
    let preview_title = Section::text(format!("### Before the merge\n\n{scope}\n"));
    if outcomes.height() <= MAX_LEADING_LINES {
        vec![title, outcomes, next_steps, full_outcomes, preview_title]
    } else {
        vec![title, next_steps, outcomes, full_outcomes, preview_title]
    }
}

/// The sections that report what the previews found, the most urgent first.
fn findings(
    report: &Report<'_>,
    entries: &[&WorkspacePreview],
    rows: &[Row<'_>],
    commands: &Commands,
) -> Vec<Section> {
    let state = report.status.state;
    let changes = changes::sections(entries, report.extracts, rows, report.is_detailed);
    let next_steps = if state == PullRequestState::Open {
        commands.before_merge(entries)
    } else {
        Section::empty()
    };
    let errors = if report.is_detailed {
        sections::errors(entries)
    } else {
        sections::failures(entries, commands)
    };

    let mut findings = if changes.destructions.height() <= MAX_LEADING_LINES {
        vec![changes.destructions, changes.outliers, next_steps]
    } else {
        vec![changes.outliers, next_steps, changes.destructions]
    };
    findings.push(sections::rules(entries, state, report.is_detailed));
    findings.push(errors);
    findings.extend(changes.others);
    findings.extend(sections::workspaces(entries, state));
    findings.push(sections::notes(entries, report.forecasts));
    if state == PullRequestState::Open {
        findings.push(commands.acceptances(entries, &report.status.head_commit));
    }
    findings.push(sections::omissions(report.omissions));
    findings
}

#[cfg(test)]
mod tests;
