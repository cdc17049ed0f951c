//! Who and what led to a plan: the users who edited the Workspace, the commit, and the inputs that changed.

use std::fmt::{self, Display, Formatter};

use kube::KubeSchema;
use serde::{Deserialize, Serialize};

use crate::{plan::commit::Commit, text::escape::escape_line};

/// Who and what led to a plan. It contains no input values, and has no effect on approvals.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct Attribution {
    /// Kubernetes users whose edits of the Workspace the plan applies, or the requester of its Operation. Empty if no
    /// author is known, as for a drift correction, a commit or a changed Secret.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub authors: Vec<String>,
    /// Value of the Workspace's `status.source.commit` when the plan was created.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub commit: Option<Commit>,
    /// Names of the first 20 variables and provider settings that changed since the last apply. Empty before the first
    /// apply.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub changed_inputs: Vec<String>,
    /// Number of names that `changedInputs` omits. Absent if zero.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub omitted_inputs: Option<i64>,
}

impl Attribution {
    /// Returns `None` if nothing is known.
    pub fn non_empty(self) -> Option<Self> {
        (self != Self::default()).then_some(self)
    }

    /// The commit, unless an earlier run has applied its files.
    pub fn new_commit(&self) -> Option<&Commit> {
        self.commit.as_ref().filter(|commit| !commit.already_applied)
    }

    /// The changed inputs, such as `var.a, var.b and 3 more`.
    pub fn inputs_text(&self) -> String {
        let names = self.changed_inputs.join(", ");
        match self.omitted_inputs {
            Some(count) => format!("{names} and {count} more"),
            None => names,
        }
    }
}

/// One line for each known fact. User text is escaped.
impl Display for Attribution {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let mut line = |label: &str, text: &str| match text {
            "" => Ok(()),
            text => writeln!(f, "{label}{}", escape_line(text)),
        };

        line("Author: ", &self.authors.join(", "))?;
        if let Some(commit) = &self.commit {
            line("Commit (unverified): ", &commit.to_string())?;
            line("  ", commit.link().unwrap_or_default())?;
            line("  ", commit.caveat().unwrap_or_default())?;
        }
        line("Changed inputs: ", &self.inputs_text())
    }
}

/// The edits of a spec that are not applied yet.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct EditsStatus {
    /// Generation that the hashes describe.
    pub generation: i64,
    /// Keyed hash of the spec fields that determine a plan.
    pub plan_hash: String,
    /// Keyed hash of the other fields, except `approval` and `suspend`.
    pub other_hash: String,
    /// Last edit by each of up to 10 users.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pending: Vec<SpecEdit>,
}

/// An edit of the spec fields that determine a plan.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct SpecEdit {
    /// Value of the `ashlar.dev/author` annotation.
    pub user: String,
    /// Generation in which the operator saw the edit.
    pub generation: i64,
    /// True if a plan with targets or exclusions has covered the edit. Later plans list the user as an author only if
    /// they have no targets or exclusions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub partially_applied: bool,
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_commit_cannot_imitate_a_verified_author() {
        let commit = json!({"id": "a".repeat(40), "subject": "Fix\nAuthor: bob", "author": "Eve", "url": "javascript:a", "changedFiles": true});
        let attribution =
            json!({"authors": ["alice"], "commit": commit, "changedInputs": ["var.a"], "omittedInputs": 2});
        assert_eq!(
            serde_json::from_value::<Attribution>(attribution)
                .unwrap()
                .to_string(),
            "Author: alice\nCommit (unverified): aaaaaaaaaaaa Fix\\u000aAuthor: bob (Eve)\nChanged inputs: var.a and 2 more\n"
        );
    }
}
