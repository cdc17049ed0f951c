//! Obstacles: the reasons for which a plan is not applied, each with its remedy.
//!
//! An obstacle denies a plan, needs approval or delays it. Front ends render the list that the operator publishes.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::settings::dependency::WorkspaceKey;

/// Stands for the ID of an object in a suggested command. The plugin rejects a command in which the user has not replaced it.
pub const ID_PLACEHOLDER: &str = "<ID>";

/// One reason for which a plan is not applied.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct Obstacle {
    /// `Deny` (no approval helps, so something must change), `NeedsApproval`, or `Delay` (the work continues when the
    /// obstacle ends).
    pub effect: ObstacleEffect,
    /// Condition reason, such as `PolicyDenied` or `AwaitingWindow`.
    pub reason: String,
    /// Description of the obstacle.
    pub message: String,
    /// Who can remove the obstacle: an `Editor` of the Workspace or its source, an `Approver`, a `StateAdmin`, a cluster
    /// `Administrator`, a `Dependency` by becoming ready, or the `Operator` if it ends without a person.
    pub removed_by: Remover,
    /// What to do or to edit.
    pub remedy: String,
    /// Shell commands for the remedy. None of them skips a review or a check.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub commands: Vec<String>,
    /// Time at which the obstacle ends, or at which the operator tries again. Absent if unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<Time>,
    /// The approvals that would remove the obstacle.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub approvals: Option<ApprovalProgress>,
}

/// What an obstacle means for the plan.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum ObstacleEffect {
    /// Something must change.
    Deny,
    /// The plan can be approved.
    NeedsApproval,
    /// The work continues when the obstacle ends.
    Delay,
}

/// Who can remove an obstacle.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
#[non_exhaustive]
pub enum Remover {
    /// A user who can edit the Workspace, its source or its inputs.
    Editor,
    /// A user who can approve plans.
    Approver,
    /// A user who can repair the state.
    StateAdmin,
    /// A user who can edit PlanPolicies and permissions.
    Administrator,
    /// Another Workspace, by becoming ready.
    Dependency,
    /// The operator continues by itself.
    Operator,
}

/// How far a requirement for approvals is met.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ApprovalProgress {
    /// Number of approvals that count.
    pub present: i32,
    /// Number of approvals that are required.
    pub required: i32,
    /// Groups whose members may approve. If empty, every approver may.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub groups: Vec<String>,
    /// Authors of the change whose approvals would not count now.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub excluded_users: Vec<String>,
}

/// The requirement that lacks the most approvals.
pub fn approval_progress(obstacles: &[Obstacle]) -> Option<&ApprovalProgress> {
    let requirements = obstacles
        .iter()
        .filter_map(|obstacle| obstacle.approvals.as_ref());
    requirements.max_by_key(|progress| progress.required.saturating_sub(progress.present))
}

/// Formats `kubectl ashlar VERB NAME ARGUMENTS -n NAMESPACE` for a POSIX shell.
pub fn plugin_command(verb: &str, workspace: &WorkspaceKey, arguments: &[&str]) -> String {
    let mut words = vec![shell_word(&workspace.name)];
    words.extend(arguments.iter().copied().map(shell_word));
    words.extend(["-n".to_owned(), shell_word(&workspace.namespace)]);
    format!("kubectl ashlar {verb} {}", words.join(" "))
}

/// Quotes `text` as one word for a POSIX shell, unless it needs no quotes.
pub fn shell_word(text: &str) -> String {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.:/@".contains(&byte);
    if !text.is_empty() && text.bytes().all(is_plain) {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_is_that_of_the_requirement_with_the_most_missing_approvals() {
        let obstacles = [None, Some((4, 5)), Some((1, 3)), Some((0, 1))].map(|counts| Obstacle {
            effect: ObstacleEffect::NeedsApproval,
            reason: String::new(),
            message: String::new(),
            removed_by: Remover::Approver,
            remedy: String::new(),
            commands: Vec::new(),
            until: None,
            approvals: counts.map(|(present, required)| ApprovalProgress {
                present,
                required,
                ..ApprovalProgress::default()
            }),
        });
        assert_eq!(approval_progress(&obstacles), obstacles[2].approvals.as_ref());
        assert_eq!(approval_progress(&obstacles[..1]), None);
    }

    #[test]
    fn a_command_names_its_workspace_and_quotes_its_arguments() {
        let workspace = WorkspaceKey::new("app", None, "team");
        for (argument, expected) in [
            ("a.b", "a.b"),
            ("a.b[0]", "'a.b[0]'"),
            (r#"a.b["it's $(id)"]"#, r#"'a.b["it'\''s $(id)"]'"#),
            ("", "''"),
        ] {
            assert_eq!(
                plugin_command("taint", &workspace, &[argument]),
                format!("kubectl ashlar taint app {expected} -n team")
            );
        }
    }
}
