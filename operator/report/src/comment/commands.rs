//! The `kubectl ashlar` commands that a comment suggests.

use ashlar_api::{MergePhase, PreviewPhase, WorkspacePreview};

use super::{budget::Section, forecast::is_approvable, markdown::plain_name, repeats};
use crate::finding::awaits_acceptance;

/// The maximum total length of several Workspace names in a command. Above it, the command omits the names, and so
/// selects all Workspaces that the pull request affects.
const MAX_NAMES_BYTES: usize = 60;
/// If more Workspaces than this await approval after the merge, commands are shown only for the first one.
const MAX_WAITING: usize = 5;

/// Formats the commands for one pull request.
pub(super) struct Commands {
    namespace: String,
    /// `None` for a submitted plan that belongs to no pull request. Its objects are deleted when its command ends.
    number: Option<i64>,
}

impl Commands {
    pub(super) fn new(namespace: &str, number: Option<i64>) -> Self {
        Self {
            namespace: plain_name(namespace),
            number,
        }
    }

    /// The command that shows these previews, as a code span.
    pub(super) fn plan(&self, entries: &[&WorkspacePreview]) -> String {
        match self.number {
            Some(number) => format!("`{}`", self.for_previews("plan", entries, number)),
            None => "this command without `-o markdown`".to_owned(),
        }
    }

    /// The commands with which users read and approve the previews of an open pull request.
    pub(super) fn before_merge(&self, entries: &[&WorkspacePreview]) -> Section {
        let mut plans = entries.to_vec();
        plans.retain(|entry| matches!(entry.phase, PreviewPhase::Planned | PreviewPhase::Denied));
        let Some(number) = self.number.filter(|_| !plans.is_empty()) else {
            return Section::empty();
        };

        let approvable: Vec<_> = plans
            .iter()
            .copied()
            .filter(|entry| is_approvable(entry))
            .collect();
        let plan = self.for_previews("plan", &plans, number);
        let text = if approvable.is_empty() {
            format!("```shell\n{plan}\n```\n")
        } else {
            let approve = self.for_previews("approve", &approvable, number);
            format!(
                "```shell\n{plan}\n{approve}\n```\n\nAn approval counts after the merge if the plan is still the same.\n"
            )
        };
        Section::new("#### Review\n\n", [text])
    }

    /// The commands with which an approver accepts the edits that cannot be previewed, so that the commit status can succeed.
    pub(super) fn acceptances(&self, entries: &[&WorkspacePreview], commit: &str) -> Section {
        let Some(number) = self.number else {
            return Section::empty();
        };
        let waiting = entries.iter().filter(|entry| awaits_acceptance(entry));
        let items = waiting.map(|entry| {
            let (name, commit) = (plain_name(&entry.name), plain_name(commit));
            format!(
                "```shell\nkubectl ashlar preview {name} -n {} --pull-request {number} --commit {commit}\n```\n",
                self.namespace
            )
        });
        Section::new(
            "#### Edits without a preview\n\nThe commit status is pending until an approver has read them, and runs:\n\n",
            items,
        )
    }

    /// The commands for the Workspaces that await approval after the merge. They refer to the Workspace's
    /// own plan, not the preview.
    pub(super) fn after_merge(&self, entries: &[&WorkspacePreview]) -> Section {
        let waiting = entries.iter().filter(|entry| {
            entry.outcome.as_ref().map(|outcome| outcome.phase) == Some(MergePhase::AwaitingApproval)
        });
        let waiting: Vec<_> = waiting.map(|entry| entry.name.as_str()).collect();
        let shown_count = if waiting.len() > MAX_WAITING {
            1
        } else {
            waiting.len()
        };
        let (shown, others) = waiting.split_at(shown_count);

        let rest = (!others.is_empty()).then(|| format!("\nDo the same for {}.\n", repeats::names(others)));
        let items = shown.iter().map(|name| {
            let target = format!("{} -n {}", plain_name(name), self.namespace);
            format!("```shell\nkubectl ashlar plan {target}\nkubectl ashlar approve {target}\n```\n")
        });
        Section::new("#### Review the plan after the merge\n\n", items.chain(rest))
    }

    fn for_previews(&self, verb: &str, entries: &[&WorkspacePreview], number: i64) -> String {
        let mut names: String = entries
            .iter()
            .map(|entry| plain_name(&entry.name) + " ")
            .collect();
        if entries.len() > 1 && names.len() > MAX_NAMES_BYTES {
            names.clear();
        }
        format!(
            "kubectl ashlar {verb} {names}-n {} --pull-request {number}",
            self.namespace
        )
    }
}
